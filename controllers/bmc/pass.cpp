#include "controllers/bmc/pass.hpp"

#include <algorithm>

#include "controllers/common/cut.hpp"
#include "controllers/common/marks.hpp"

namespace endstate::bmc {
namespace {

std::string mark_of(const api::BmcStatus& status, std::string_view type, bool undoes) {
  return std::string(undoes ? power_back_mark : "") + status.operation_id.str() + "/" + std::string(type) + "/";
}

}  // namespace

PowerPass::PowerPass(const BmcSnapshot& snapshot)
    : s(snapshot), host(*s.host), known(host.status.bmc.value_or(api::BmcStatus())), bmc(known) {
  const auto it = std::find_if(s.failures.begin(), s.failures.end(), [](const auto& f) { return f.resource == device_kind.resource; });
  if (it != s.failures.end()) failure = &it->error;
}

std::optional<reconcile::Result<System>> PowerPass::read(BmcReader reader) {
  auto system = reader.system();
  out.queries = std::move(reader.queries);
  read_at = reader.at;
  read_time = reader.time;
  return system;
}

AcceptedRequests PowerPass::accepted(std::string_view type, bool undoes) const {
  AcceptedRequests all;
  const auto mark = mark_of(bmc, type, undoes);
  for (auto it = s.accepted.lower_bound(mark); it != s.accepted.end() && it->first.starts_with(mark); ++it) {
    ++all.count;
    all.last = std::max(all.last, it->second);
  }
  return all;
}

// With the count, the status differs each time, so it is always stored at the version that was read before anything is sent.
void PowerPass::send(reconcile::Action request, std::string_view type, bool undoes) {
  auto& count = type == force_off || type == power_on ? bmc.requests : bmc.boot_requests;
  count = count.value_or(0) + 1;
  std::get<reconcile::write::HttpRequest>(request.operation).to.reserved = cluster_networks(s);
  request.stage = 1;
  request.guarded = !undoes;
  request.mark = mark_of(bmc, type, undoes) + std::to_string(accepted(type, undoes).count + 1);
  out.actions.push_back(std::move(request));
}

bool PowerPass::is_too_early() const {
  if (s.now.mono - read_at > fresh_for) return true;
  return s.failed && (s.now.mono < *s.failed + after_failure || read_at <= *s.failed);
}

void PowerPass::explain(std::string_view why, std::string_view message) {
  if (!why.empty() && bmc.reason == why) return;
  bmc.reason = why;
  bmc.message = cut(message, 1'024);
}

void PowerPass::warn() {
  out.events.push_back({.warning = true, .reason = bmc.reason, .action = "SwitchPower", .note = bmc.message, .regarding = {}});
}

}  // namespace endstate::bmc
