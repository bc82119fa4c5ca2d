// Updates a machine in service to another revision: grant and lock, drain if the changed packages need it, assign, wait, reopen. If yet
// another revision is requested meanwhile, it replaces the update in progress at once: the agent finishes its current step, and then
// follows the new assignment.
#include <algorithm>

#include "apis/v1alpha1/reasons/hosted.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/machine/pass.hpp"

namespace endstate::machine {

namespace {

// Schedules, metrics and full windows never hold up a rollback, so it must be distinguished from an update. Only the set decides that:
// either it has rejected the revision that the host has, or it takes the machine back to just this revision. A machine that comes late to
// the current revision of its set is updated.
bool is_rollback(const Pass& p) {
  if (!p.in.set || !p.assignment || p.readdresses) return false;
  if (p.machine.metadata.annotations.get(api::annotation::rollback_to) == p.revision) return true;
  const auto& rejected = p.in.set->status.rejected_revisions;
  // A revision that was reached without an operation is only in the status.
  const auto& reached = p.machine.status.revision;
  const auto& has = reached.empty() || p.machine.status.operation || has_failed(p) ? p.assignment->spec.revision : reached;
  return std::any_of(rejected.begin(), rejected.end(), [&](const auto& r) { return r.revision == has; });
}

bool needs_drain(const Pass& p) {
  return p.disruption >= api::Disruption::drain && p.node_is == NodeIs::ours && !carries_operator_alone(p);
}

std::string_view owner(const Pass& p) { return p.machine.metadata.controller() ? "machineset" : "user"; }

std::string name_operation(const api::Operation& op) {
  if (op.step) return std::string(reconcile::name_of(*op.step)) + " by order " + op.revision.str() + " of its Repair";
  return std::string(reconcile::name_of(op.type)) + " to revision " + op.revision.str();
}

bool is_assigned(const Pass& p, const Package& package) {
  return std::ranges::any_of(p.assignment->spec.packages, [&](const auto& assigned) { return assigned.version.name == package.name; });
}

// Returns whether the host doesn't have the package yet, and its hooks start steps that the agent of 0.2 lacks.
bool needs_steps_of_agent(const Pass& p, const Package& package) {
  constexpr std::string_view flag = "--kubeadm ";
  if (package.version == nullptr || is_assigned(p, package)) return false;
  const auto& spec = package.version->spec;
  return std::ranges::any_of(spec.files, [&](const auto& file) { return file.content.view().contains(flag); }) ||
         std::ranges::any_of(spec.hooks,
                             [&](const auto& hook) { return !hook.command.empty() && hook.command.back().view().contains(flag); });
}

// endstate works with its own agents and those of the previous release. All earlier ones report 0.1.0. Their hosts keep what they have.
bool has_old_agent(Pass& p) {
  if (!p.assignment || !p.assignment->status.agent) return false;
  const auto& version = p.assignment->status.agent->version;
  const auto block = [&](const std::string& why) {
    p.block("Host", p.in.host->metadata.name, reason::version_skew, "its agent has version " + version.str() + ", and " + why);
    return true;
  };
  if (version.view().starts_with("0.1."))
    return block("endstate needs 0.2.0 or newer: upgrade the agent with endstate 0.2.0, or delete the Machine and enrol its host again");
  if (!version.view().starts_with("0.2.")) return false;
  for (const auto& package : p.in.packages) {  // the agent installs them in this order
    if (package.slot == "endstate-agent" && !is_assigned(p, package)) break;
    if (needs_steps_of_agent(p, package))
      return block("the package " + package.name + " needs 0.3.0 or newer: list the new agent's package before it");
  }
  return false;
}

// A machine that is being created isn't in service yet. So it needs no lock, and the grant of the creation covers the new assignment.
void reassign_new(Pass& p) {
  auto request = p.creation_request();
  const std::string grant = request.id();
  p.status.phase = api::MachinePhase::provisioning;
  if (has_old_agent(p) || is_withheld(p, api::OperationType::create) || !p.ask(std::move(request))) return;
  p.keep_claim(0, grant);  // the lock of a creation
  p.assign(1, grant);
  p.accept_retry(2);
}

// Returns whether the change may not be made now. An update in progress ends then, unless the host is still at work on it, and its
// Node is opened again (open_while_waiting).
bool is_called_off(Pass& p, api::OperationType type) {
  if (!has_old_agent(p) && !is_withheld(p, type)) return false;
  const auto& op = p.machine.status.operation;
  if (!p.updating()) return true;
  if (op->id == p.assignment->spec.grant_id && p.gates_status != ConditionStatus::true_ && p.packages.failed.empty()) {
    if (const auto left = p.left(*op); left > left.zero()) {
      p.again(left);
      return true;
    }
  }
  end_operation(p, *op, api::OperationResult::superseded, reason::superseded, p.status.blocked_by->message);
  p.status.phase = api::MachinePhase::running;
  return true;
}

// The update in progress is for a revision that isn't wanted any more, and the next one can't begin. Budgets count it only until its
// deadline, so it ends then. Returns whether it has.
bool end_if_overdue(Pass& p) {
  if (!p.updating()) return false;
  const auto& op = *p.machine.status.operation;
  if (const auto left = p.left(op); left > left.zero()) {
    p.again(left);
    return false;
  }
  end_operation(p, op, api::OperationResult::superseded, reason::superseded,
                "its deadline has passed, and the update to revision " + p.revision + " still waits");
  p.status.phase = api::MachinePhase::running;
  return true;
}

void begin_update(Pass& p) {
  const auto type = is_rollback(p) ? api::OperationType::rollback : api::OperationType::update;
  auto op = next_operation(p, type, owner(p), p.revision);
  const Text id = op.id;
  const auto before = p.machine.status.operation;
  if (before)
    p.status.phase = api::MachinePhase::updating;
  else if (p.status.phase != api::MachinePhase::failed || (p.gates_status == ConditionStatus::true_ && is_open(p)))  // it serves again
    p.status.phase = api::MachinePhase::running;
  if (is_called_off(p, type)) return;
  if (!before && type == api::OperationType::update && needs_drain(p) && !prefetched(p)) return;
  if (p.in.refused && end_if_overdue(p)) return;  // before it asks again: a pass that is refused writes nothing
  if (!p.hold(op)) return;
  if (before) end_operation(p, *before, api::OperationResult::superseded, reason::superseded, "revision " + p.revision + " is wanted now");
  const bool drains = needs_drain(p);
  if (drains) op.drain_start_time = p.now;
  if (p.disruption == api::Disruption::reboot) op.reboot = true;
  set_deadline(p, op);
  if (p.disruption == api::Disruption::reboot_if_needed) op.deadline += p.timeout();
  p.status.phase = drains ? api::MachinePhase::draining : api::MachinePhase::updating;
  p.status.operation = std::move(op);
  p.lock();
  p.note(type == api::OperationType::rollback ? "RollingBack" : "Updating", "Update",
         p.readdresses ? "to the address " + p.in.host->spec.address.str() : "to revision " + p.revision);
  p.keep_claim(1, {});
  if (drains)
    close_for_drain(p, 1);
  else
    p.assign(1, id);
  p.accept_retry(2);
}

void fail_if_late(Pass& p, const api::Operation& op) {
  if (p.node_is == NodeIs::ours && (node_waits(p), node_refusal(p))) return fail_for_node(p, op);  // it can't be closed for the drain
  const bool lost = p.silent() || p.node_ready().status == ConditionStatus::unknown;
  end_operation(p, op, lost ? api::OperationResult::lost : api::OperationResult::failed,
                lost ? reason::host_lost : reason::machine_timed_out,
                p.worst().type.str() + " is not True at the deadline: " + p.worst().message.str());
  p.status.phase = api::MachinePhase::failed;
}

// Returns whether the operation is over, or only the Node is left to be brought to the desired state.
bool wait_for_gates(Pass& p, const api::Operation& op) {
  p.status.phase = api::MachinePhase::updating;
  if (!p.packages.failed.empty()) {
    end_operation(p, op, api::OperationResult::failed, reason::package_failed, p.packages_ready().message);
    p.status.phase = api::MachinePhase::failed;
    return true;
  }
  if (p.gates_status != ConditionStatus::true_) return false;
  if (complete_node(p)) {
    end_operation(p, op, api::OperationResult::succeeded, reason::succeeded, {});
    p.status.node_ref = {p.in.node->metadata.name, p.in.node->metadata.uid};
    judge_signs(p);  // the set judges the revision by this status, which must not have the signs that the update has cured
    p.status.phase = api::MachinePhase::running;
  } else if (is_late_for_node(p, op)) {
    fail_for_node(p, op);
  } else if (const auto left = p.left(op); left > left.zero()) {
    p.again(left);
  }
  return true;
}

// The deadline also has time for a drain and an installation. A host that stays away after its reboot needs its repair sooner.
std::chrono::microseconds left_of(const Pass& p, const api::Operation& op) {
  if ((!op.reboot.value_or(false) && !includes_reboot(p)) || !p.in.agent_silence || !p.silent()) return p.left(op);
  const auto silent = std::min(std::chrono::ceil<std::chrono::microseconds>(*p.in.agent_silence), p.elapsed(op.start_time));
  return std::min(p.left(op), p.left_of_settling(p.timeout() - silent));
}

void carry_on(Pass& p, const api::Operation& op) {
  p.status.phase = api::MachinePhase::updating;
  // This comes before the deadline: if the operator was away for a while, an update that has succeeded meanwhile must not fail.
  if (p.differs ? is_called_off(p, op.type) : wait_for_gates(p, op)) return;
  const auto left = left_of(p, op);
  if (left <= left.zero()) return fail_if_late(p, op);
  p.again(left);
  if (is_reboot_due(p) && p.hold(op)) ask_for_reboot(p);
  if (!p.differs || !p.resolved) return;
  const bool drains = needs_drain(p);
  if (drains) p.status.phase = api::MachinePhase::draining;
  if (!p.hold(op)) return;
  if (drains && !drain(p, op)) return;
  p.assign(0, op.id);
}

constexpr std::chrono::seconds node_grace{300};  // after the deadline, if the API server has refused nothing

}  // namespace

// Called when all gates are True, but the Node isn't in the desired state. An update whose labels were never set must fail. But if the
// operator was away for a while, it needs some time after the deadline to set them.
bool is_late_for_node(const Pass& p, const api::Operation& op) {
  return p.left(op) <= (node_refusal(p) ? std::chrono::seconds(0) : -node_grace);
}

void fail_for_node(Pass& p, const api::Operation& op) {
  const auto* refusal = node_refusal(p);
  const std::string name = p.in.node ? p.in.node->metadata.name.str() : "";
  end_operation(p, op, api::OperationResult::failed, refusal ? refusal->reason.view() : reason::machine_timed_out,
                refusal ? refusal->message.view()
                        : std::string_view("Node " + name + " is not open with the labels and taints of the spec at the deadline"));
  p.status.phase = api::MachinePhase::failed;
}

void end_operation(Pass& p, const api::Operation& op, api::OperationResult result, std::string_view why, std::string_view message) {
  p.status.last_operation = {.id = op.id,
                             .type = op.type,
                             .revision = op.revision,
                             .attempt = op.attempt,
                             .result = result,
                             .reason = why,
                             .message = cut(message, 1024),
                             .start_time = op.start_time,
                             .end_time = p.now,
                             .number = op.number};
  p.status.operation.reset();
  if (result == api::OperationResult::failed || result == api::OperationResult::lost)
    p.warn(why, op.step ? "Repair" : "Update", name_operation(op) + ": " + std::string(message));
}

bool wants_rollback(const Pass& p) { return p.differs && p.resolved && is_rollback(p); }

bool plan_update(Pass& p) {
  const auto& op = p.machine.status.operation;
  const bool under_way = p.updating();
  if (under_way && op->revision == p.revision) {
    carry_on(p, *op);
    return true;
  }
  if (!p.differs) {
    // The revision that the host still has is requested again. Nothing was assigned yet, so only the isolation must be undone
    // (plan_settle).
    if (under_way)
      end_operation(p, *op, api::OperationResult::superseded, reason::superseded, "revision " + p.revision + " is wanted again");
    return false;
  }
  if (!p.resolved) {
    if (under_way) p.status.phase = api::MachinePhase::updating;
    end_if_overdue(p);
    return under_way;  // the gate reports it
  }
  if (!p.in_service)
    reassign_new(p);
  else
    begin_update(p);
  return true;
}

}  // namespace endstate::machine
