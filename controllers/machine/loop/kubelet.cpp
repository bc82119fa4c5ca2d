#include "controllers/machine/loop/kubelet.hpp"

#include <algorithm>

#include "reconcile/parse/decode.hpp"

namespace endstate::machine {
namespace {

constexpr std::chrono::seconds kubelet_lasts{40};  // the Lease of a kubelet, unless it says more

std::optional<reconcile::Lease> renewed_lease(const reconcile::Fact& fact) {
  if (!fact.body) return std::nullopt;
  reconcile::Pool pool;
  auto lease = reconcile::decode<reconcile::Lease>(*fact.body, pool);
  if (!lease || lease->spec.renew_time.time == WallTime{}) return std::nullopt;
  return std::move(*lease);
}

bool can_tell_nothing(const reconcile::Fact& fact) {
  return fact.body ? !renewed_lease(fact)
                   : fact.body.error().code == reconcile::Code::not_found || fact.body.error().code == reconcile::Code::forbidden;
}

bool shows_same_work(const api::HostAssignment& a, const api::HostAssignment& b) {
  return a.metadata.uid == b.metadata.uid && a.metadata.generation == b.metadata.generation && a.status.packages == b.status.packages;
}

}  // namespace

// While the API server is away, no Lease can be renewed.
void KubeletLeases::read_beside_silent_agent(const reconcile::Snapshot& s, MachineInput& in) {
  const auto key = in.machine->metadata.key();
  if (!in.agent_silence || *in.agent_silence <= in.agent_lasts) {
    renewals_.erase(key);
    return;
  }
  const auto fact = s.memory.facts.find(kubelet_query);
  const auto lease = fact == s.memory.facts.end() ? std::nullopt : renewed_lease(fact->second);
  if (!lease) return;
  const Renewal read{.renewed = lease->spec.renew_time.time, .found = fact->second.at};
  auto& last = renewals_.try_emplace(key, read).first->second;
  if (last.renewed != read.renewed) last = read;
  std::chrono::nanoseconds unchanged = read.found - last.found;
  if (in.sight.since != WallTime{}) unchanged = std::min<std::chrono::nanoseconds>(unchanged, fact->second.time - in.sight.since);
  const auto lasts = std::max(lease->spec.lease_duration.value_or(kubelet_lasts), kubelet_lasts);
  in.kubelet_lease = {.renewed = read.renewed, .is_expired = unchanged >= 2 * lasts};
}

// Both reads must be younger than the agent's last report of a package, because the kubelet before the update has renewed the Lease, too.
void KubeletLeases::read_after_update(const reconcile::Snapshot& s, MachineInput& in) {
  const auto key = in.machine->metadata.key();
  const auto& status = in.machine->status;
  if (!in.assignment ||
      (!status.operation && (!status.last_operation || status.last_operation->result == api::OperationResult::succeeded))) {
    hearings_.erase(key);
    return;
  }
  auto& hearing = hearings_[key];
  if (!hearing.of || !shows_same_work(*hearing.of, *in.assignment)) hearing = {.of = in.assignment, .since = s.now.mono};
  if (const auto fact = s.memory.facts.find(renewal_query); fact != s.memory.facts.end() && fact->second.at >= hearing.since) {
    const auto lease = renewed_lease(fact->second);
    if (lease && !hearing.first) hearing.first = lease->spec.renew_time.time;
    if (can_tell_nothing(fact->second) || (lease && lease->spec.renew_time.time != hearing.first)) hearing.is_over = true;
  }
  if (!hearing.is_over) in.kubelet_unheard = s.now.mono - hearing.since;
}

}  // namespace endstate::machine
