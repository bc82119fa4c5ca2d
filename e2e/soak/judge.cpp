#include "e2e/soak/judge.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <utility>

#include "controllers/common/elapsed.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/common/repairs.hpp"

namespace endstate::soak {
namespace {

namespace api = v1alpha1;
using reconcile::WallTime;

constexpr std::chrono::minutes diagnose_within{5};
// A Repair that waits must say for what. The pass that begins a step, and the one that asks for its permit, may leave it open for so long.
constexpr std::chrono::seconds mute_patience{60};

std::string percent(double share) {
  char text[16];
  std::snprintf(text, sizeof text, "%.1f%%", share * 100);
  return text;
}

struct Share {
  std::size_t good = 0, all = 0;
  void add(bool is_good) {
    ++all;
    if (is_good) ++good;
  }
};
// Without a single case, nothing is shown.
Claim share_claim(std::string what, const Share& share, double wanted) {
  const auto value = share.all == 0 ? 0 : static_cast<double>(share.good) / static_cast<double>(share.all);
  return {std::move(what), percent(value) + ", " + std::to_string(share.good) + " of " + std::to_string(share.all),
          percent(wanted) + " at least", share.all > 0 && value >= wanted};
}
Claim count_claim(std::string what, std::size_t seen, std::size_t wanted) {
  return {std::move(what), std::to_string(seen), std::to_string(wanted) + " at least", seen >= wanted};
}
Claim none_claim(std::string what, std::size_t seen) { return {std::move(what), std::to_string(seen), "none", seen == 0}; }

std::string host_of(const api::Machine& m) {
  return m.status.host_ref ? m.metadata.name_space.str() + "/" + m.status.host_ref->name.str() : std::string();
}

// The other steps are over at once.
bool gives_order(api::RepairStepType step) {
  using Type = api::RepairStepType;
  return step != Type::isolate && step != Type::reopen && step != Type::hardware_repair && step != Type::escalate;
}
// Returns how long all tries of all steps may take.
std::chrono::seconds length_of(const std::vector<api::WorkflowStep>& workflow) {
  std::chrono::seconds sum{0};
  for (const auto& step : workflow) {
    if (!gives_order(step.step)) continue;
    auto pause = api::backoff(step);
    for (std::int64_t n = 0; n < api::tries(step); ++n) {
      if (n > 0) sum += std::exchange(pause, 2 * pause);
      sum += api::timeout(step);
    }
  }
  return sum;
}

bool says_why(const api::RepairStatus& s) {
  if (is_final(s.phase)) return true;
  return s.phase == api::RepairPhase::running ? s.order.has_value() : s.blocked_by.has_value();
}

std::string_view scope_of(Fault fault) { return fault == Fault::rack_off ? "Rack" : fault == Fault::revision ? "Revision" : "Machine"; }

}  // namespace

Limits short_limits() {
  Limits limits;
  limits.reached = 2;
  limits.for_seconds = std::chrono::seconds(15);
  limits.faults = 55;
  limits.decoys = 8;
  limits.of_kind = of_every_kind(3);
  limits.of_kind[static_cast<std::size_t>(Fault::silent)] = 0;
  return limits;
}

Limits with_mix(Limits limits, const SoakPlan& plan) {
  const auto asked = counts_of(plan);
  for (std::size_t i = 0; i < asked.size(); ++i) limits.of_kind[i] = std::min(limits.of_kind[i], asked[i]);
  return limits;
}

std::string report(const std::vector<Claim>& claims) {
  std::string out;
  for (const auto& c : claims) out += (c.holds ? "ok - " : "not ok - ") + c.what + ": " + c.seen + " (wanted: " + c.wanted + ")\n";
  return out;
}

void Judge::Gauge::add(int difference, std::int64_t limit) {
  const auto before = std::exchange(now, now + difference);
  most = std::max(most, now);
  if (before < limit && now >= limit) ++reached;
}

// ---- what is injected ----

void Judge::breaks(Fault fault, const std::string& host, WallTime at) {
  auto& truth = truths_[host];
  truth.fault = fault;
  if (truth.began == WallTime{}) truth.began = at;
  if (truth.on_since == WallTime{}) truth.on_since = at;
  if (const auto machine = by_host_.find(host); machine != by_host_.end()) consider(machines_.at(machine->second), truth, at);
}

void Judge::heals(const std::string& host, WallTime at) {
  const auto truth = truths_.find(host);
  if (truth == truths_.end() || truth->second.on_since == WallTime{}) return;
  truth->second.longest = std::max(truth->second.longest, at - std::exchange(truth->second.on_since, WallTime{}));
}

void Judge::disturbed(WallTime from, WallTime to) {
  if (!disturbances_.empty() && from <= disturbances_.back().end_time)
    disturbances_.back().end_time = std::max(disturbances_.back().end_time, to);
  else
    disturbances_.push_back({from, to});
}

std::chrono::microseconds Judge::waited(WallTime from, WallTime to) const { return elapsed(from, to, disturbances_); }

// ---- what the API shows ----

void Judge::saw(const api::Machine& machine, WallTime at) {
  const auto key = machine.metadata.key().str();
  auto& seen = machines_[key];
  const auto before = seen;
  seen.cluster = machine.metadata.name_space.str() + "/" + machine.spec.cluster_name.str();
  seen.set = machine.metadata.labels.get(api::label::set_name);
  seen.domain = machine.status.failure_domain.str();
  seen.revision = machine.metadata.labels.get(api::label::revision);
  if (auto host = host_of(machine); host != seen.host) {
    by_host_.erase(seen.host);
    seen.host = std::move(host);
    if (!seen.host.empty()) by_host_[seen.host] = key;
  }
  const auto& operation = machine.status.operation;
  seen.in_repair = seen.set == narrow_set && operation && is_repair(*operation);
  seen.unavailable = seen.cluster == limited_cluster && machine.status.node_ref && !machine.metadata.deleting() &&
                     (operation || !reconcile::is_true(machine.status.conditions, api::condition::ready));
  active_.add(static_cast<int>(seen.in_repair) - static_cast<int>(before.in_repair), limits_.active);
  unavailable_.add(static_cast<int>(seen.unavailable) - static_cast<int>(before.unavailable), limits_.unavailable);
  if (operation && is_repair(*operation)) ordered_.insert(seen.host);
  if (const auto truth = truths_.find(seen.host); truth != truths_.end()) consider(seen, truth->second, at);
}

void Judge::gone(const api::Machine& machine) {
  const auto found = machines_.find(machine.metadata.key().str());
  if (found == machines_.end()) return;
  ++deleted_;
  active_.add(-static_cast<int>(found->second.in_repair), limits_.active);
  unavailable_.add(-static_cast<int>(found->second.unavailable), limits_.unavailable);
  by_host_.erase(found->second.host);
  machines_.erase(found);
}

void Judge::saw(const api::Repair& repair, WallTime at) {
  const auto name = repair.metadata.key().str();
  const auto& status = repair.status;
  if (is_final(status.phase)) {
    end_repair(name, at);
  } else {
    auto& mute_since = open_[name];
    if (says_why(status)) {
      if (mute_since != WallTime{}) mutes_.emplace_back(std::exchange(mute_since, WallTime{}), at);
    } else if (mute_since == WallTime{}) {
      mute_since = at;
    }
  }
  const auto machine = machines_.find(repair.metadata.name_space.str() + "/" + repair.spec.subject.name.str());
  if (machine == machines_.end()) return;
  const auto& host = machine->second.host;
  if (status.orders > 0 && !host.empty()) ordered_.insert(host);
  const auto found = truths_.find(host);
  if (found == truths_.end()) return;
  auto& truth = found->second;
  if (truth.detected == WallTime{}) truth.detected = at;
  if (truth.repair != name) {  // another one means that the one before had ended too early
    truth.repair = name;
    truth.recovered = {};
    truth.workflow = length_of(repair.spec.workflow);
  }
  if (status.phase == api::RepairPhase::needs_human && truth.told == WallTime{}) truth.told = at;
  if (status.phase == api::RepairPhase::recovered && truth.recovered == WallTime{}) truth.recovered = at;
}

void Judge::gone(const api::Repair& repair, WallTime at) {
  if (!is_final(repair.status.phase)) ++lost_;
  end_repair(repair.metadata.key().str(), at);
}

void Judge::end_repair(const std::string& name, WallTime at) {
  const auto found = open_.find(name);
  if (found == open_.end()) return;
  if (found->second != WallTime{}) mutes_.emplace_back(found->second, at);
  open_.erase(found);
}

void Judge::saw(const api::Host& host) {
  if (const auto& agent = host.status.agent) software_[host.metadata.key().str()] = {agent->kernel_version.str(), agent->version.str()};
}

void Judge::saw(const api::Cluster& cluster, WallTime at) {
  const auto key = cluster.metadata.key().str();
  auto& known = suspects_[key];
  known = cluster.status.suspects;
  if (known.empty()) return;
  for (auto& [host, truth] : truths_)
    if (const auto machine = by_host_.find(host); machine != by_host_.end() && machines_.at(machine->second).cluster == key)
      consider(machines_.at(machine->second), truth, at);
}

void Judge::consider(const Seen& machine, Truth& truth, WallTime at) const {
  const auto known = suspects_.find(machine.cluster);
  if (known == suspects_.end() || at - truth.began > diagnose_within) return;
  for (const auto& group : known->second)
    if (is_in(machine, group) && (!truth.suspected || group.scope < *truth.suspected)) truth.suspected = group.scope;
}

bool Judge::is_in(const Seen& machine, const api::Suspect& group) const {
  const auto software = software_.find(machine.host);
  switch (group.scope) {
    case api::SuspectScope::cluster: return true;
    case api::SuspectScope::zone: return group.value == machine.domain.substr(0, machine.domain.find('/'));
    case api::SuspectScope::rack: return group.value == machine.domain;
    case api::SuspectScope::revision: return group.value == machine.revision;
    case api::SuspectScope::kernel: return software != software_.end() && group.value == software->second.first;
    case api::SuspectScope::agent: return software != software_.end() && group.value == software->second.second;
  }
  return false;
}

// ---- the verdict ----

std::vector<Claim> Judge::verdict(WallTime end) const {
  std::vector<Claim> out;
  judge_counts(out, end);
  judge_times(out, end);
  judge_scopes(out);
  judge_hardware(out);
  judge_harm(out, end);
  return out;
}

// An outage of the API server can keep a fault from being taken away in time. A decoy that lasted too long for that reason isn't one.
bool Judge::is_void(const Truth& truth, WallTime end) const {
  if (truth.fault != Fault::blip && truth.fault != Fault::flap) return false;
  const auto last = truth.on_since == WallTime{} ? std::chrono::microseconds(0) : end - truth.on_since;
  return std::max(truth.longest, last) > limits_.for_seconds * 3 / 5;
}

void Judge::judge_counts(std::vector<Claim>& out, WallTime end) const {
  std::array<std::size_t, fault_kinds> of{};
  std::size_t faults = 0, decoys = 0;
  for (const auto& [host, truth] : truths_) {
    if (is_void(truth, end)) continue;
    ++of[static_cast<std::size_t>(truth.fault)];
    ++(is_decoy(truth.fault) ? decoys : faults);
  }
  out.push_back(count_claim("machines broke", faults, limits_.faults));
  out.push_back(count_claim("decoys", decoys, limits_.decoys));
  for (std::size_t i = 0; i < of.size(); ++i)
    if (limits_.of_kind[i] > 0)
      out.push_back(count_claim("machines with the fault \"" + std::string(fault_names[i]) + "\"", of[i], limits_.of_kind[i]));
}

void Judge::judge_times(std::vector<Claim>& out, WallTime end) const {
  const auto in_time = [&](WallTime from, WallTime to, std::chrono::seconds most) {
    return from != WallTime{} && to != WallTime{} && waited(from, to) <= most;
  };
  Share detected, repaired, told;
  for (const auto& [host, truth] : truths_) {
    if (is_decoy(truth.fault) || is_common(truth.fault) || is_of_hardware(truth.fault) || is_void(truth, end)) continue;
    detected.add(in_time(truth.began, truth.detected, limits_.for_seconds + limits_.detect_within));
    if (truth.fault == Fault::broken)
      told.add(in_time(truth.detected, truth.told, 2 * truth.workflow));
    else
      repaired.add(truth.recovered != WallTime{} && truth.told == WallTime{});
  }
  const auto most = std::to_string(limits_.detect_within.count());
  out.push_back(share_claim("faults got a Repair within " + most + " s after their timeout", detected, limits_.detected));
  out.push_back(share_claim("machines that can be healed were, without people", repaired, limits_.repaired));
  if (limits_.of_kind[static_cast<std::size_t>(Fault::broken)] > 0)
    out.push_back(share_claim("for the others a person was called within twice their workflow's time", told, limits_.told));
}

void Judge::judge_scopes(std::vector<Claim>& out) const {
  std::map<std::string, Share, std::less<>> precision, recall;
  for (const auto& [host, truth] : truths_) {
    if (is_decoy(truth.fault) || is_of_hardware(truth.fault)) continue;
    const std::string is(scope_of(truth.fault)), said(truth.suspected ? reconcile::name_of(*truth.suspected) : "Machine");
    precision[said].add(is == said);
    recall[is].add(is == said);
  }
  for (const auto& [scope, share] : precision) out.push_back(share_claim("precision of the scope " + scope, share, limits_.precision));
  for (const auto& [scope, share] : recall) out.push_back(share_claim("recall of the scope " + scope, share, limits_.recall));
}

void Judge::judge_hardware(std::vector<Claim>& out) const {
  Share named;
  std::size_t treated = 0;
  for (const auto& [host, truth] : truths_) {
    if (!is_of_hardware(truth.fault)) continue;
    const bool was_told = truth.told != WallTime{} && waited(truth.began, truth.told) <= limits_.detect_within;
    named.add(was_told || (truth.fault == Fault::rack_disks && truth.suspected == api::SuspectScope::rack));
    treated += ordered_.count(host);
  }
  out.push_back(share_claim("for failed disks a person was called in time, or their rack was suspected", named, limits_.told));
  out.push_back(none_claim("hosts with a failed disk to which something was done", treated));
}

void Judge::judge_harm(std::vector<Claim>& out, WallTime end) const {
  std::size_t wrong = 0, mute = 0;
  for (const auto& host : ordered_) {
    const auto truth = truths_.find(host);
    if (truth == truths_.end() || (is_decoy(truth->second.fault) && !is_void(truth->second, end))) ++wrong;
  }
  for (const auto& [from, to] : mutes_)
    if (waited(from, to) > mute_patience) ++mute;
  for (const auto& [name, since] : open_)
    if (since != WallTime{} && waited(since, end) > mute_patience) ++mute;
  out.push_back(none_claim("decoys and well machines that were repaired", wrong));
  out.push_back(none_claim("Repairs that didn't say what they wait for", mute));
  out.push_back(none_claim("Repairs that were deleted before their end", lost_));
  out.push_back(none_claim("Machines that were deleted", deleted_));
  const auto add_gauge = [&](const std::string& what, const Gauge& gauge, std::int64_t most) {
    out.push_back({what, std::to_string(gauge.most), std::to_string(most) + " at most", gauge.most <= most});
    out.push_back(count_claim("times at this limit", gauge.reached, limits_.reached));
  };
  add_gauge("machines of the narrow set in repair at once", active_, limits_.active);
  add_gauge("unavailable machines of the limited cluster", unavailable_, limits_.unavailable);
}

}  // namespace endstate::soak
