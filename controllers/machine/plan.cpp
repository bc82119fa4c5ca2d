#include "controllers/machine/plan.hpp"

#include <algorithm>
#include <functional>
#include <iterator>

#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "controllers/machine/pass.hpp"
#include "controllers/model/verdict.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::machine {

using reconcile::Action, reconcile::kind_of;

namespace {

// The guard judges by the stored status. If that says for too long that a machine is out of service, it is changed beyond the budget.
bool has_news(const Pass& p) {
  const auto& stored = p.machine.status;
  const auto has_turned = [&](std::string_view type) { return is_true(stored.conditions, type) != is_true(p.status.conditions, type); };
  const bool enters_maintenance = !maintenance_of(p.in).empty() && !verdict_of(p.machine).in_maintenance;
  return enters_maintenance || stored.observed_generation != p.machine.metadata.generation || !same_signs(stored.signs, p.status.signs) ||
         has_turned(api::condition::scheduling_open) || std::ranges::any_of(p.gates, [&](const Gate& g) { return has_turned(g.type); });
}

reconcile::Plan finished(Pass& p, std::chrono::milliseconds settle) {
  if (p.lock_written) {
    const auto why = "lock: " + std::string(reconcile::name_of(p.status.operation->type));
    p.out.actions.insert(p.out.actions.begin(), reconcile::write::lock(p.machine, p.status, why));
    // If the guard refuses again, nothing of this pass is written, and no other pass would follow before the next request.
    if (p.in.refused && has_news(p)) p.again(std::chrono::milliseconds(200));
    return std::move(p.out);
  }
  if (p.is_last) return std::move(p.out);
  const bool changed = !(p.status == p.machine.status);
  p.out.status = reconcile::new_status(kind_of<api::Machine>, p.machine.metadata, p.status, changed);
  if (!p.write_now) p.out.status->settle = settle;
  return std::move(p.out);
}

// Does nothing but report why: the status keeps what was known, and gets one more condition.
reconcile::Plan report_only(Pass& p, std::string_view type, ConditionStatus value, std::string_view why, std::string_view message,
                            std::chrono::milliseconds settle) {
  if (p.status.conditions.empty()) p.keep_conditions();
  p.condition(type, value, why, message);
  if (p.machine.metadata.deleting()) report_deleting(p, message);
  return finished(p, settle);
}

reconcile::Plan plan_paused(const MachineInput& in, std::string_view message) {
  Pass p(in);
  assess(p);
  show_paused_work(p);
  std::erase_if(p.status.conditions, [](const Condition& c) { return c.type == api::condition::maintenance; });
  show_maintenance(p);
  return report_only(p, api::condition::paused, ConditionStatus::true_, reason::paused, message, {});
}

bool never_hosted(const Pass& p) { return !p.in.host && !p.machine.status.host_ref; }

// For a machine whose cluster is gone or can't be seen. Plans its deletion if it never had a host, because then there is nothing to undo,
// or if it is abandoned. Returns whether it did.
bool delete_unseen(Pass& p) {
  if (!p.machine.metadata.deleting() || !(never_hosted(p) || p.is_abandoned())) return false;
  plan_delete(p);
  return true;
}

reconcile::Plan no_cluster(Pass& p) {
  if (delete_unseen(p)) return finished(p, {});
  const auto& meta = p.machine.metadata;
  std::string message = "Cluster " + p.machine.spec.cluster_name.str() + " does not exist: ";
  if (meta.deleting()) {
    p.again(*meta.deletion_timestamp + abandon_after - p.now);
    message += "15 min after its deletion this Machine goes without undoing anything there, at once if it is forced";
  } else {
    message += "create it, or delete the Machine";
  }
  p.block("Cluster", p.machine.spec.cluster_name, reason::cluster_not_found, message);
  p.keep_conditions();
  p.condition(api::condition::ready, p.in_service ? ConditionStatus::unknown : ConditionStatus::false_, reason::cluster_not_found, message);
  p.condition(api::condition::reconciling, ConditionStatus::false_, reason::cluster_not_found);
  return report_only(p, api::condition::stalled, ConditionStatus::true_, reason::cluster_not_found, message, {});
}

// Returns when a machine reports that its cluster can't be seen: after 5 min, and not all machines at once. Users may be waiting for a
// machine that was never in service, so it reports this sooner.
WallTime blind_report_time(const Pass& p) {
  if (!p.in_service) return p.blind_since() + link_settle;
  const auto& counted = p.in.cluster->status.machines;
  const auto seconds = std::max<std::int64_t>(1, (counted ? counted->replicas : 0) / blind_writes);
  const auto place = std::hash<std::string>{}(p.key()) % static_cast<std::size_t>(seconds);
  return p.blind_since() + blind_settle + std::chrono::seconds(place);
}

reconcile::Plan keep_status(Pass& p) {
  p.status = p.machine.status;
  return finished(p, {});
}

// While the business cluster can't be seen, nothing in it counts as healthy or broken, and nothing there is changed. The status is written
// only if this lasts. That is for users only: no plan reads it, and it doesn't replace a problem that the machine itself had reported.
reconcile::Plan out_of_sight(Pass& p) {
  if (delete_unseen(p)) return finished(p, {});
  p.again(reopen_wait);
  const bool deleting = p.machine.metadata.deleting();
  if (const auto at = blind_report_time(p); !deleting && p.now < at) {
    p.again(at - p.now);
    return keep_status(p);
  }
  std::string message = p.in.blind_message;
  if (deleting)
    message +=
        p.in.cluster->metadata.deleting()
            ? "; its Cluster is being deleted: after 15 min this Machine goes without undoing anything there, at once if it is forced"
            : "; annotate endstate.dev/force-delete if that cluster is lost for good";
  p.block("Cluster", p.machine.spec.cluster_name, reason::connection_lost, message);
  p.keep_conditions();
  p.condition(api::condition::node_ready, ConditionStatus::unknown, reason::connection_lost, p.in.blind_message);
  p.condition(api::condition::agent_alive, ConditionStatus::unknown, reason::connection_lost, p.in.blind_message);
  if (!p.in_service)
    p.condition(api::condition::ready, ConditionStatus::false_, reason::connection_lost, p.in.blind_message);
  else if (!verdict_of(p.machine).fails)
    p.condition(api::condition::ready, ConditionStatus::unknown, reason::connection_lost, p.in.blind_message);
  if (deleting) report_deleting(p, message);
  return finished(p, {});
}

// While an update waits (for a schedule, or for its artifacts), the host can still be informed how it reaches its cluster, and repaired.
bool waits_for_update(const Pass& p) {
  const auto& op = p.machine.status.operation;
  return (!op || op->type == api::OperationType::create) && !p.lock_written && !p.out.permit && p.out.actions.empty();
}

void work(Pass& p) {
  if (continue_info(p) || continue_repair(p) || continue_maintenance(p) || leave_out_of_service(p) || begin_maintenance(p)) return;
  const bool updates = plan_update(p);
  if (updates && !waits_for_update(p)) return;
  if (updates) p.refused_wait = false;          // the guard has refused the update, and not this change
  const bool isolates = isolate_for_repair(p);  // before an order, so that no pods come meanwhile; also while an update waits
  if (!isolates && (begin_info(p) || begin_repair(p))) return;
  if (updates)
    follow_gates_while_waiting(p);
  else if (!isolates)
    plan_settle(p);
  inform_idle(p);
}

void act(Pass& p) {
  if (p.machine.metadata.deleting()) {
    plan_delete(p);
    return inform_idle(p);
  }
  if (!p.in.host) return plan_claim(p);
  if (leave_silent_host(p)) return;
  if (!p.assignment) return plan_assign(p);
  if (p.outdated && can_restore(p)) return restore_assignment(p);
  work(p);
  for (const auto& host : p.in.more_hosts) p.free_host(*host, 0);  // the reply to the first claim was lost, and a second Host was claimed
}

// When the Host has enrolled again, its agent reports with the new identity, and nobody can use the old certificate any more. This patch
// doesn't change what the host does, so it needs no permit.
void keep_identity(Pass& p) {
  if (!p.assignment || p.outdated || !p.in.host || p.assignment->spec.identity == p.in.host->status.identity) return;
  for (const Action& a : p.out.actions)
    if (a.kind == &kind_of<api::HostAssignment>) return;  // that write has the new identity, too
  const auto& meta = p.assignment->metadata;
  const auto& number = p.in.host->status.identity;
  Action a = reconcile::write::patch(kind_of<api::HostAssignment>, meta, reconcile::MergePatch().set({"spec", "identity"}, number),
                                     "host " + p.in.host->metadata.name.str() + " has enrolled again and reports with its new certificate");
  a.cluster = p.in.connection;
  p.out.actions.push_back(std::move(a));
}

reconcile::Plan plan_active(const MachineInput& in) {
  Pass p(in);
  assess(p);
  if (!in.cluster) return no_cluster(p);
  if (!p.machine.metadata.deleting() && !p.machine.metadata.has_finalizer(api::finalizer::machine)) {
    p.add_finalizer();
    return std::move(p.out);
  }
  if (!in.sight.seen) return out_of_sight(p);
  follow_timeouts(p);
  judge_gates(p);
  judge_signs(p);
  restore_trace(p);
  report_isolation(p);
  report_replacement(p);
  act(p);
  number_patches(p);
  keep_identity(p);
  ask_for_validation(p);
  keep_node_spec(p);
  end_quarantine(p);
  remove_restored_node(p);
  finish_status(p);
  return finished(p, settle_for(p));
}

}  // namespace

namespace {

reconcile::Plan plan_own(const MachineInput& in) {
  if (auto note = note_maintenance(in)) {
    reconcile::Plan out;
    out.actions.push_back(std::move(*note));
    return out;
  }
  if (const auto message = who_pauses(in); !message.empty()) return plan_paused(in, message);
  const auto resumed = after_pause(in);
  return plan_active(resumed ? *resumed : in);
}

}  // namespace

// A pass has only one permit. So what an earlier machine of the same name left behind waits until this machine needs nothing itself.
reconcile::Plan plan(const MachineInput& in) {
  auto out = plan_own(in);
  if (in.remains.empty() || out.permit || !out.actions.empty()) return out;
  auto left = plan_remains(in.remains, std::chrono::floor<std::chrono::seconds>(in.now.wall));
  out.permit = std::move(left.permit);
  out.actions = std::move(left.actions);
  std::ranges::move(left.queries, std::back_inserter(out.queries));
  if (left.again) reconcile::look_again(out.again, *left.again);
  return out;
}

}  // namespace endstate::machine
