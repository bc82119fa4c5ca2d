// Silence isn't death. When a Node is deleted, Kubernetes starts its pods elsewhere and gives them their volumes. If its host is only cut
// off, they then run twice. So that happens only if the host is proved to be off, or a person has said so.
#include "apis/v1alpha1/reasons/machine.hpp"
#include "controllers/bmc/fenced_host.hpp"
#include "controllers/machine/pass.hpp"
#include "controllers/model/verdict.hpp"

namespace endstate::machine {

namespace {

bool is_unreachable(const Pass& p) { return p.node_is == NodeIs::ours && p.node_ready().status == ConditionStatus::unknown; }

// Nobody has looked at the machines of a set that shrinks, replaces them or goes, or at those that go with their namespace.
bool is_deleted_by_person(const Pass& p) {
  const auto& meta = p.machine.metadata;
  if (p.in.cluster->metadata.deleting() || meta.annotations.has(api::annotation::deleted_by_set)) return false;
  return p.in.set ? !p.in.set->metadata.deleting() : meta.controller() == nullptr;
}

bool is_given_up(const Pass& p) {
  return is_deleted_by_person(p) || is_drain_skipped(p) || goes_with_cluster(p) || on_drain_timeout(p) == api::OnDrainTimeout::force ||
         has_taint(*p.in.node, out_of_service_taint);
}

}  // namespace

bool is_switched_off(const Pass& p) { return p.in.host && p.silent() && is_fenced(*p.in.host); }

// A kubelet that is away for a moment must not end a drain that a PodDisruptionBudget has held for hours.
bool is_known_dead(const Pass& p) {
  if (p.gates.empty() || !is_unreachable(p)) return false;  // deadlines are moved before the gates are judged
  const auto* shown = find_condition(p.machine.status.conditions, api::condition::node_ready);
  const bool is_long_gone =
      shown != nullptr && shown->status == ConditionStatus::unknown && p.elapsed(shown->last_transition_time) >= drain_timeout(p.limits());
  return is_switched_off(p) || (is_long_gone && is_given_up(p));
}

bool waits_for_silent_host(Pass& p) {
  constexpr std::chrono::seconds look_again{10};
  if (!p.seen() || !is_unreachable(p) || is_switched_off(p) || is_given_up(p)) return false;
  const auto pods = pods_in_the_way(p, false);
  if (pods && pods->empty()) return false;
  p.again(look_again);
  const auto* before = held_drain(p.machine.status);
  if (!pods && before == nullptr) {
    p.status.blocked_by = p.machine.status.blocked_by;  // the wait for local volumes is timed by it
    return true;
  }
  const auto message = !pods ? before->message.str()
                             : "its host can't be reached, and may still run " + *pods +
                                   ". Make sure that it is off, and then annotate the Machine endstate.dev/force-delete=WHY";
  p.block("Node", p.in.node->metadata.name, reason::drain_held, message);
  p.condition(api::condition::drained, ConditionStatus::false_, reason::drain_held, message);
  if (before == nullptr) p.warn(reason::drain_held, "Delete", message);
  return true;
}

}  // namespace endstate::machine
