// Keeps pods away from a machine that is being repaired.
//
// The isolation is the taint endstate.dev/isolated=machine, which drains use, too. It begins by the same evidence as an order, because a
// watch can be minutes late and the machine be well by now. It stays as long as the machine's Repair wants it, also through an update or a
// rollback of the machine (plan_node.cpp), and needs no evidence to end.
//
// If a host is off, its pods stay on the Node for ever, and their volumes attached to it, because its kubelet can't confirm that they have
// ended. With the taint node.kubernetes.io/out-of-service, Kubernetes deletes them all the same (KEP-2268). That would corrupt data if they
// still ran. So the taint is set only when the BMC has read twice that the power is off, and goes before the power is switched on.
#include <algorithm>

#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/bmc/fenced_host.hpp"
#include "controllers/common/repairs.hpp"
#include "controllers/machine/repair/evidence.hpp"

namespace endstate::machine {

namespace {

constexpr std::chrono::seconds isolation_again{3};

bool is_switched_on_next(const Pass& p) {
  const auto* order = due_order(p);
  return order && (order->step == api::RepairStepType::reboot || order->step == api::RepairStepType::reinstall);
}

// The taint has the time at which the host was proved to be off. That tells it from a person's, if the Machine has lost its record.
WallTime proved_off_at(const Pass& p) { return std::chrono::floor<std::chrono::seconds>(p.in.host->status.bmc->off_again_time); }

bool has_unrecorded_fence(const Pass& p) {
  const auto is_ours = [&](const reconcile::Taint& t) { return t.key == out_of_service_taint && t.time_added == proved_off_at(p); };
  return p.in.host && is_fenced(*p.in.host) && !owns_taint(p, out_of_service_taint, "NoExecute") &&
         std::ranges::any_of(p.in.node->spec.taints, is_ours);
}

}  // namespace

// When pods have been evicted, none may come back before the Repair goes on with its next step.
bool is_isolated_for_repair(const Pass& p) {
  if (!p.in.repair) return false;
  const auto& status = p.in.repair->status;
  if (status.isolated || !status.order) return status.isolated;
  return status.order->step == api::RepairStepType::isolate || (status.order->step == api::RepairStepType::evict && !due_order(p));
}

// No pods come to a Node that doesn't exist, or that has never been opened.
void report_isolation(Pass& p) {
  const bool is_closed = !p.in_service || p.node_is != NodeIs::ours || has_taint(*p.in.node, api::taint::isolated);
  const bool is_isolated = is_closed && is_isolated_for_repair(p);
  if (is_isolated)
    p.condition(api::condition::isolated, ConditionStatus::true_, reason::repairing,
                "Repair " + p.in.repair->metadata.name.str() + " keeps new pods away");
  if (is_isolated != is_true(p.machine.status.conditions, api::condition::isolated)) p.write_now = true;
}

bool isolate_for_repair(Pass& p) {
  if (!p.in_service || p.node_is != NodeIs::ours || !is_isolated_for_repair(p) || has_taint(*p.in.node, api::taint::isolated)) return false;
  // The taint was there, and has gone with a deleted Node, a restore or an edit. A new Node also lacks the signs for a while.
  const bool is_lost = p.in.repair->status.isolated;
  const bool is_new_node = is_lost && p.machine.status.node_ref && !(p.machine.status.node_ref->uid == p.in.node->metadata.uid);
  if ((is_new_node ? why_stopped(p).has_value() : !may_begin(p)) || node_waits(p)) return false;
  // The last refusal may be that of the Repair's next order, which can wait for days. Neither that nor the Node's opening may go ahead.
  const bool is_first = is_new_node || (is_lost && due_order(p) != nullptr);
  if (is_first && p.refused_wait) {
    p.refused_wait = p.in.now.mono < p.in.refused_at + isolation_again;
    p.again(isolation_again);
  }
  if (!is_new_node && !p.refused_wait && !has_newest_evidence(p)) return false;
  // One permit for each Repair: it is known by the time of its first sign, so after a restart the same one is asked for.
  const auto onset = std::chrono::floor<std::chrono::seconds>(p.in.repair->status.start_time).time_since_epoch();
  auto request = p.request(api::operation::close_scheduling, {}, onset.count());
  request.lasts = std::chrono::seconds(300);
  request.begin_within = grant_comes;
  if (!p.ask(std::move(request))) {
    if (is_first) return true;
    p.refused_wait = false;  // the guard has refused this, and not what else the machine may need
    return false;
  }
  isolate(p, 0);
  return true;
}

bool enter_out_of_service(Pass& p, const api::Operation& op) {
  if (p.node_is != NodeIs::ours || has_taint(*p.in.node, out_of_service_taint)) return true;
  if (!is_switched_off(p) || !(p.in.host->status.bmc->operation_id == op.id)) return false;  // a change of the Host wakes the machine
  // The record must be stored first, as for the taints of the spec.
  if (!record_taint(p, out_of_service_taint, api::TaintEffect::no_execute)) return false;
  add_taint(p, {.key = out_of_service_taint, .value = "nodeshutdown", .effect = "NoExecute", .time_added = proved_off_at(p)}, 0,
            "the host is off: Kubernetes may delete its pods and detach their volumes");
  return false;
}

bool leave_out_of_service(Pass& p) {
  if (p.node_is != NodeIs::ours || !has_taint(*p.in.node, out_of_service_taint)) return false;
  if (has_unrecorded_fence(p)) {
    record_taint(p, out_of_service_taint, api::TaintEffect::no_execute);
    return true;
  }
  if (is_switched_off(p) && !is_switched_on_next(p)) return false;
  return remove_taint(p, out_of_service_taint, "the host comes back: pods may run there again");
}

}  // namespace endstate::machine
