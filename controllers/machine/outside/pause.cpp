// A pause of the Machine or of its Cluster stops everything. A pause or an abort of its set stops what hasn't reached the host yet: an
// update or a rollback ends and its Node is opened again, and a deletion, which can't be taken back, waits with its clocks stopped.
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/machine/pass.hpp"
#include "controllers/model/consent.hpp"

namespace endstate::machine {

namespace {

// Returns whether the set's pause holds up an operation whose clocks run.
bool is_held_by_set(const MachineInput& in) {
  if (!in.set || !is_paused(*in.set)) return false;
  Pass p(in);
  assess(p);
  if (p.operation(api::OperationType::delete_))
    return p.assignment && p.assignment->spec.state == api::AssignmentState::active && is_withheld(p, api::OperationType::delete_);
  return !p.in_service && p.differs && !p.machine.metadata.deleting() && is_withheld(p, api::OperationType::create);
}

// Only the operation knows of some reboots, so it stays, with its clocks stopped.
bool is_reboot_held_by_host(const MachineInput& in) {
  if (maintenance_of(in).empty()) return false;
  Pass p(in);
  assess(p);
  return (p.updating() || !p.in_service) && is_reboot_due(p);
}

// Then the Node stays closed until the reboot, so the machine doesn't wait for a set that has merely gone on to another revision.
bool lacks_only_reboot(const Pass& p) { return p.assignment && p.assignment->spec.revision == p.revision && resumes_reboot(p); }

// A pause lets a machine return to the revision that it has. If a restore has left that in doubt, all is installed again, and that waits.
std::optional<api::BlockedBy> ask_set(const Pass& p, api::OperationType type) {
  if (!p.in.set) return std::nullopt;
  if (!is_paused(*p.in.set) || !p.outdated || p.machine.status.operation || can_restore(p))
    return withheld_by_set(*p.in.set, p.machine, type);
  api::Machine in_doubt = p.machine;
  in_doubt.status.revision = {};
  return withheld_by_set(*p.in.set, in_doubt, type);
}

}  // namespace

bool is_withheld(Pass& p, api::OperationType type) {
  constexpr std::chrono::seconds channel_look{5};  // no change of a channel wakes a machine
  if (const auto text = maintenance_of(p.in); !text.empty()) {
    p.block("Host", p.in.host->metadata.name, reason::in_maintenance, text);
    return true;
  }
  auto no = ask_set(p, type);
  if (no && no->reason == reason::waiting_for_set && lacks_only_reboot(p)) no.reset();
  if (!no && p.in.undone && !lacks_only_reboot(p)) {
    no = p.in.undone;
    p.again(channel_look);
  }
  if (!no) return false;
  p.block(no->kind, no->name, no->reason, no->message);
  return true;
}

std::string who_pauses(const MachineInput& in) {
  if (in.cluster && is_paused(*in.cluster)) return "Cluster " + in.machine->spec.cluster_name.str() + " is paused";
  if (is_paused(*in.machine)) return "spec.paused or the annotation endstate.dev/paused is set";
  if (is_reboot_held_by_host(in)) return maintenance_of(in);
  return is_held_by_set(in) ? "MachineSet " + in.set->metadata.name.str() + " is paused" : "";
}

void show_paused_work(Pass& p) {
  p.keep_conditions();
  if (!p.status.operation && !p.in_service) p.status.operation = running_creation(p);  // its start is moved after the pause
  if (!find_condition(p.status.conditions, api::condition::ready))
    p.condition(api::condition::ready, ConditionStatus::false_, reason::paused);
  // The status has the new generation, so tools that wait for it would take the work for done (sigs.k8s.io/cli-utils: kstatus).
  const bool is_behind = p.differs || !(p.status.revision == p.revision) || p.machine.metadata.deleting() || !node_follows_spec(p);
  if (is_behind && !is_true(p.status.conditions, api::condition::stalled))
    p.condition(api::condition::reconciling, ConditionStatus::true_, reason::paused);
}

// The condition Paused says how long the pause was. The status that is written now doesn't have it any more, so the times are moved only
// once. The deadline of a creation is counted from its start.
std::optional<MachineInput> after_pause(const MachineInput& in) {
  const auto* paused = reconcile::find_condition(in.machine->status.conditions, api::condition::paused);
  const auto now = std::chrono::floor<std::chrono::seconds>(in.now.wall);
  if (!in.machine->status.operation || !paused || paused->status != ConditionStatus::true_ || paused->last_transition_time >= now)
    return std::nullopt;
  const WallTime since = paused->last_transition_time;
  auto machine = std::make_shared<api::Machine>(*in.machine);
  auto& op = *machine->status.operation;
  // After the pause, as much time has elapsed as before it. Blind gaps are left out as always.
  const auto resume = [&](WallTime& t) {
    if (t != WallTime{}) t = began(elapsed(t, since, in.gaps), now, in.gaps);
  };
  if (op.deadline != WallTime{}) op.deadline += elapsed(since, now, in.gaps);
  resume(op.drain_start_time);
  resume(op.node_deletion_start_time);
  if (op.type == api::OperationType::create) resume(op.start_time);
  for (Condition& c : machine->status.conditions)
    if (c.type == api::condition::drained) resume(c.last_transition_time);  // the wait for volumes begins with it
  MachineInput out = in;
  out.machine = std::move(machine);
  return out;
}

}  // namespace endstate::machine
