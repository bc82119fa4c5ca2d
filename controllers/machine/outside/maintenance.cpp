// The maintenance of a Machine's Host. Updates and reboots wait for its end (pause.cpp), and repairs are stopped by their own loop. This
// file drains the Node if the maintenance asks for that, and reports when people may begin.
#include <algorithm>

#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/machine/pass.hpp"

namespace endstate::machine {

namespace {

// On a Host: what an unset spec.maintenance.drain means for the maintenance with that reason. It outlives the Machine's status.
constexpr std::string_view drain_note = "endstate.dev/maintenance-drain";

std::string note_for(const api::Maintenance& maintenance, bool drains) {
  return (drains ? "true: " : "false: ") + maintenance.reason.str();
}

bool has_pods_to_move(const Pass& p) { return wants_maintenance_drain(p) && p.in_service && p.node_is == NodeIs::ours; }

// Pods may have come back if somebody has removed the taint.
bool is_drained_for_maintenance(const Pass& p) {
  const auto* shown = find_condition(p.machine.status.conditions, api::condition::maintenance);
  return shown && (shown->reason == reason::drained || shown->reason == reason::pods_come_back) && isolated_by_us(*p.in.node);
}

void confirm_maintenance(Pass& p) { p.status.host_generation = p.in.host->metadata.generation; }

// Each request is an edit of the Host, and whoever has made it is about to switch the host off. So what an earlier drain has found isn't
// passed on without a look at the pods. That needs no permit, and the condition stays True meanwhile, because people may be at work.
// Returns whether the Node must be drained again.
bool has_got_pods_again(Pass& p) {
  if (p.machine.status.host_generation == p.in.host->metadata.generation) return false;
  const auto has_pods = has_pods_to_evict(p, maintenance_query(*p.in.host));
  if (!has_pods)
    p.again(std::chrono::seconds(5));
  else if (*has_pods)
    p.condition(api::condition::maintenance, ConditionStatus::false_, reason::draining, "pods have come since its drain");
  else
    confirm_maintenance(p);
  return has_pods.value_or(false);
}

// The set judges its revision by the last operation, so the failure of an update stays there.
void end_maintenance_drain(Pass& p, const api::Operation& op, api::OperationResult result, std::string_view why) {
  if (has_failed(p))
    p.status.operation.reset();
  else
    end_operation(p, op, result, why, {});
  p.status.phase = api::MachinePhase::running;
}

}  // namespace

std::string maintenance_of(const MachineInput& in) {
  if (!in.host || !is_in_maintenance(*in.host) || in.machine->metadata.deleting()) return {};
  return "Host " + in.host->metadata.name.str() + " is in maintenance: " + std::string(cut(maintenance_reasons(*in.host), 800));
}

// Format 5 didn't drain by default, and the upgrade must not evict pods while people are at work. So the default needs proof that the
// maintenance is younger: a status from before it, with the field hostAddress, which that format lacks.
std::optional<reconcile::Action> note_maintenance(const MachineInput& in) {
  if (!in.host) return std::nullopt;
  const auto& meta = in.host->metadata;
  const auto& first = in.host->spec.maintenance;
  const auto noted = meta.annotations.get(drain_note);
  const bool needs_note = first && !first->drain.has_value();
  if (needs_note ? noted == note_for(*first, true) || noted == note_for(*first, false) : noted.empty()) return std::nullopt;
  Pass p(in);
  assess(p);
  p.check_namespace(*in.host);
  const bool drains = !p.in_service || !p.machine.status.host_address.empty();
  return reconcile::write::annotate(reconcile::kind_of<api::Host>, meta, drain_note,
                                    needs_note ? reconcile::Value(note_for(*first, drains)) : reconcile::Value(),
                                    "note whether the maintenance of host " + meta.name.str() + " drains");
}

bool wants_maintenance_drain(const Pass& p) {
  if (!p.in.host) return false;
  const auto noted = p.in.host->metadata.annotations.get(drain_note);
  return std::ranges::any_of(maintenances_of(*p.in.host),
                             [&](const auto& one) { return one.drain.value_or(noted != note_for(one, false)); });
}

bool begin_maintenance(Pass& p) {
  if (!has_pods_to_move(p) || p.machine.status.operation || carries_operator_alone(p)) return false;
  if (is_drained_for_maintenance(p)) return has_got_pods_again(p);
  auto op = next_operation(p, api::OperationType::repair, maintenance_owner, maintenance_owner);
  op.drain_start_time = p.now;
  if (!p.hold(op)) return true;
  set_deadline(p, op);
  p.status.phase = api::MachinePhase::draining;
  p.status.operation = std::move(op);
  p.lock();
  p.note(reason::draining, "Drain", maintenance_of(p.in));
  close_for_drain(p, 1);
  return true;
}

bool continue_maintenance(Pass& p) {
  const auto& op = p.machine.status.operation;
  if (!op || !(op->owner == maintenance_owner)) return false;
  if (!has_pods_to_move(p)) {
    end_maintenance_drain(p, *op, api::OperationResult::superseded, reason::superseded);
  } else if (p.hold(*op) && drain(p, *op)) {
    end_maintenance_drain(p, *op, api::OperationResult::succeeded, reason::drained);
    const auto drained = *find_condition(p.status.conditions, api::condition::drained);
    const bool has_pods = drained.reason == reason::pods_come_back;
    p.condition(api::condition::maintenance, ConditionStatus::true_, has_pods ? reason::pods_come_back : reason::drained,
                has_pods ? drained.message.str() : maintenance_of(p.in));
    confirm_maintenance(p);
  }
  return true;
}

void show_maintenance(Pass& p) {
  const auto text = maintenance_of(p.in);
  const auto show = [&](bool is_ready, std::string_view why, std::string_view message) {
    p.condition(api::condition::maintenance, is_ready ? ConditionStatus::true_ : ConditionStatus::false_, why, message);
    if (is_ready) confirm_maintenance(p);
  };
  if (text.empty()) return p.status.host_generation.reset();
  const auto& op = p.status.operation;
  if (wants_maintenance_drain(p) && !p.seen())
    show(false, reason::connection_lost, "its cluster can't be seen");
  else if (has_pods_to_move(p) && carries_operator_alone(p))
    show(false, reason::drain_skipped, "the only member of the meta cluster isn't drained, because endstate itself runs there");
  else if ((p.updating() || !p.in_service) && p.status.phase != api::MachinePhase::draining && is_reboot_due(p))
    show(true, reason::reboot_required, text);  // its Node was drained for that reboot, or has never been open
  else if (op && !(op->owner == maintenance_owner))
    show(false, reason::progressing, "an operation that has reached the host must end first");
  else if (!has_pods_to_move(p))
    show(true, wants_maintenance_drain(p) ? reason::drain_not_needed : reason::in_maintenance, text);
  else if (const auto* shown = find_condition(p.machine.status.conditions, api::condition::maintenance); is_drained_for_maintenance(p))
    p.condition(api::condition::maintenance, ConditionStatus::true_, shown->reason,
                shown->reason == reason::drained ? text : shown->message.str());
  else
    show(false, reason::draining, op ? "its pods are being evicted" : "its drain waits for a permit");
}

}  // namespace endstate::machine
