#include "controllers/bmc/reading.hpp"

#include <algorithm>

#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/bmc/ranges.hpp"
#include "controllers/common/network.hpp"

namespace endstate::bmc {

using reconcile::Fact, reconcile::Result;

namespace {

constexpr std::chrono::milliseconds list_lasts{3'600'000};   // the collection, and its members that aren't the Host
constexpr std::chrono::milliseconds answer_is_early{1'000};  // an answer is a little younger than the period when the next query is due

Result<System> no_system(std::string_view why, std::string message) {
  return reconcile::fail({reconcile::Code::invalid, std::move(message), {}, std::string(why)});
}

// Returns why no BMC can be at that IP address, or "". The runtime would refuse it, too, but doesn't know what the network is for.
std::string refused_address(const BmcSnapshot& s) {
  if (s.ranges.empty()) return "this operator has no --bmc-ranges, so it calls no BMC";
  const auto address = host_in(s.host->spec.bmc->address);
  for (const auto& block : cluster_networks(s))
    if (in_range(block, address) && !is_allowed(address, s.ranges, {block}))
      return "the address " + std::string(address) + " is in " + block +
             ", a network of the cluster's pods or Services: --bmc-ranges must name a part of that network if a BMC is really there";
  return {};
}

}  // namespace

std::vector<std::string> cluster_networks(const BmcSnapshot& s) {
  std::vector<std::string> out;
  if (!s.cluster || !s.cluster->spec.cluster_network) return out;
  const auto& network = *s.cluster->spec.cluster_network;
  for (const auto* blocks : {&network.pods.cidr_blocks, &network.services.cidr_blocks})
    for (const auto& block : *blocks) out.push_back(block.str());
  return out;
}

std::chrono::milliseconds BmcReader::retry() const { return std::max<std::chrono::milliseconds>(period_, after_failure) - answer_is_early; }

const Fact* BmcReader::ask(std::string_view path) {
  reconcile::Query query;
  query.http = request(*s_.host, "GET", path);
  query.http->reserved = cluster_networks(s_);
  if (query.http->login) query.http->login->rest_after_refusal = rest_;
  query.id = query.http->url;
  const auto known = s_.facts.find(query.id);
  const bool is_bad = known != s_.facts.end() && (!known->second.body || known->second.status != 200);
  query.max_age = is_bad ? retry() : period_ - answer_is_early;
  queries.push_back(std::move(query));
  return known == s_.facts.end() ? nullptr : &known->second;
}

void BmcReader::remember(const Fact& answer) {
  at = answer.at;
  time = std::chrono::floor<std::chrono::seconds>(answer.time);
}

Result<System> BmcReader::own_system(const Fact& answer) const {
  auto found = read_system(answer);
  if (!found) return found;
  auto why = mismatch(*found, *s_.host);
  return why.empty() ? found : no_system(api::reason::bmc_mismatch, std::move(why));
}

std::optional<Result<System>> BmcReader::system() {
  if (auto why = refused_address(s_); !why.empty()) {
    time = s_.now.wall;
    return no_system(api::reason::bmc_not_allowed, std::move(why));
  }
  if (const auto& id = s_.host->spec.bmc->system_id; !id.empty()) return choose({std::string(systems_path) + "/" + id.str()});
  const auto* list = ask(systems_path);
  if (!list) return std::nullopt;
  const auto paths = read_members(*list);
  if (!paths) remember(*list);
  auto found = paths ? choose(*paths) : std::optional(Result<System>(reconcile::fail(paths.error())));
  // The list may be what is wrong: a BMC that is starting has no systems yet, and a firmware update can rename them.
  const bool is_good = paths && (!found || *found || found->error().reason == api::reason::bmc_unreachable);
  queries.front().max_age = is_good ? list_lasts : retry();
  return found;
}

// The Host must be exactly one of the systems. One that can't be read doesn't count, because the GPU board beside a host that is off often
// doesn't answer.
std::optional<Result<System>> BmcReader::choose(const std::vector<std::string>& paths) {
  const auto first = queries.size();
  std::vector<const Fact*> answers;
  answers.reserve(paths.size());
  for (const auto& path : paths) answers.push_back(ask(path));
  if (std::find(answers.begin(), answers.end(), nullptr) != answers.end()) {
    for (std::size_t i = 0; i < paths.size(); ++i) queries[first + i].max_age = list_lasts;
    return std::nullopt;
  }
  std::vector<Result<System>> systems;
  systems.reserve(paths.size());
  for (const auto* answer : answers) systems.push_back(own_system(*answer));
  const auto is_own = [](const Result<System>& system) { return system.has_value(); };
  const auto matches = std::count_if(systems.begin(), systems.end(), is_own);
  if (matches == 1) {
    const auto own = static_cast<std::size_t>(std::find_if(systems.begin(), systems.end(), is_own) - systems.begin());
    for (std::size_t i = 0; i < paths.size(); ++i)
      if (i != own) queries[first + i].max_age = list_lasts;
    remember(*answers[own]);
    return systems[own];
  }
  remember(**std::min_element(answers.begin(), answers.end(), [](const Fact* a, const Fact* b) { return a->at < b->at; }));
  if (paths.size() == 1) return systems.front();
  for (std::size_t i = 0; i < paths.size(); ++i) queries[first + i].max_age = retry();
  const auto all = "the BMC has " + std::to_string(paths.size()) + " systems, ";
  if (matches > 1) return no_system(api::reason::bmc_mismatch, all + "and several have the Host's number: set spec.bmc.systemID");
  for (const auto& system : systems)
    if (system.error().reason != api::reason::bmc_mismatch) return system;  // it may be the Host's
  return no_system(api::reason::bmc_mismatch, all + "and none is the Host; for the first one: " + systems.front().error().message);
}

}  // namespace endstate::bmc
