#include "e2e/sim/judge/judge.hpp"

namespace endstate::sim {
namespace {

// An agent counts as silent after three periods of its Lease, and this is a little more.
constexpr seconds noticed_within{240};

bool is_complete(const api::MachineSet& set) {
  return set.status.rollout && set.status.rollout->phase == api::RolloutPhase::complete &&
         set.status.rollout->revision == set.status.update_revision && set.status.observed_generation == set.metadata.generation;
}

}  // namespace

void Judge::check_ready(const api::Machine& before, const api::Machine& machine) {
  const auto& status = machine.status;
  if (!status.host_ref || machine.metadata.deleting()) return;
  const auto& model = stage_.host(status.host_ref->name);
  const auto& host = *truth_.host(status.host_ref->name);
  const auto& op = before.status.operation;
  const auto& last = status.last_operation;
  if (op && !status.operation && last && last->id == op->id) {
    stage_.tell("    " + named(machine) + " ends: " + std::string(reconcile::name_of(last->result)) + " " + last->message.str());
    const auto boots = boots_.find(machine.metadata.name.view());
    const bool undisturbed = host.last_harmed < stage_.now() - (stage_.site.world.wall() - op->start_time) && !has_bad_version(machine);
    if (op->type == api::OperationType::update && boots != boots_.end() && model.boots() > boots->second + 1 && undisturbed &&
        stage_.now() - host.last_panicked > std::chrono::hours(1))
      fail("reboot", named(machine) + " was rebooted " + std::to_string(model.boots() - boots->second) + " times for one update");
  }
  if (!reconcile::is_true(status.conditions, api::condition::ready) || reconcile::is_true(before.status.conditions, api::condition::ready))
    return;
  if (stage_.excuses(Excuse::restore, !is_known(truth_.last_restored + noticed_within))) return;
  if (!model.serves() && model.state() != fleet::HostState::ready && stage_.now() - host.last_served > noticed_within &&
      is_known(stage_.now() - seconds(5)))
    fail("status", named(machine) + " is Ready, but its host has not served for " +
                       clock_text(std::chrono::floor<seconds>(stage_.now() - host.last_served)));
  for (const auto& slot : model.packages().slots())
    if (slot.awaits_boot) fail("reboot", named(machine) + " is Ready, but has not booted " + slot.actual->name.str());
}

// An abort that the set hasn't handled when a pause comes counts as said in it, because nothing tells their order.
void Judge::note_pause(const api::MachineSet& before, const api::MachineSet& after) {
  const auto is_paused = [](const api::MachineSet& set) { return set.metadata.annotations.has(api::annotation::paused); };
  if (!is_paused(before) && !reconcile::is_true(after.status.conditions, api::condition::paused)) aborted_in_pause_ = false;
  const auto abort = after.metadata.annotations.get(api::annotation::reject);
  if (is_paused(after) && !abort.empty() && after.status.handled.reject != abort) aborted_in_pause_ = true;
}

void Judge::saw_set(const api::MachineSet* before, const api::MachineSet* after) {
  if (before == nullptr || after == nullptr) return;
  note_pause(*before, *after);
  if (!is_by_operator()) return;
  auto spec = after->spec;
  if (!before->spec.replicas) spec.replicas.reset();
  if (!(spec == before->spec)) fail("owners", "the operator has changed the set's spec");
  const auto& status = after->status;
  // An abort that an edit has overtaken is ignored, and the person is told so.
  if (const auto aborted = before->metadata.annotations.get(api::annotation::reject);
      !after->metadata.annotations.has(api::annotation::reject) && status.handled.reject != aborted &&
      !aborted.starts_with(status.update_revision.view()))
    stage_.truth.words.erase("abort " + std::string(aborted.substr(0, aborted.find('@'))));
  const auto phase = [](const api::MachineSet& s) {
    const auto& r = s.status.rollout;
    return r ? r->revision.str() + " is " + std::string(reconcile::name_of(r->phase)) + " " + r->step.str() : std::string();
  };
  if (status.rollout && phase(*before) != phase(*after))
    stage_.tell("    the rollout of " + phase(*after) + " " + status.rollout->message.str());
  for (const auto& rejected : status.rejected_revisions)
    if (std::ranges::count(before->status.rejected_revisions, rejected.revision, &api::RejectedRevision::revision) == 0)
      check_rejection(rejected);
  if (const auto current = revisions_.find(status.current_revision.view()); current != revisions_.end() && current->second.bad)
    fail("canary", "the bad revision " + current->first + " has become the current one");
  // Machines that were out of reach catch up later, and the rollout stays Complete meanwhile.
  if (!is_complete(*after) || phase(*before) == phase(*after)) return;
  for (const auto& [name, machine] : records_.machines.all) {
    if (machine.metadata.deleting() || !reconcile::is_true(machine.status.conditions, api::condition::ready)) continue;
    for (const auto& [slot, version] : truth_.wanted)
      if (!stage_.host(machine.status.host_ref->name).packages().installed(version))
        fail("status", "the rollout is Complete, but " + named(machine) + " doesn't run " + version);
  }
}

// A fault that a host gets while it has a revision can't be told from one of the revision.
void Judge::check_rejection(const api::RejectedRevision& rejected) {
  const auto text = "revision " + rejected.revision.str() + " is rejected: " + rejected.reason.str() + ", " + rejected.message.str();
  if (!rejections_.insert(text).second) return;  // it is written again after the loss of a status
  stage_.tell("    " + text);
  const auto revision = revisions_.find(rejected.revision.view());
  if (revision == revisions_.end() || revision->second.bad || truth_.ever_aborted.contains(rejected.revision.view())) return;
  const auto is_harmed = [&](const std::string& host) { return truth_.host(host)->last_harmed >= revision->second.first_seen; };
  std::set<std::string> blamed;
  for (const auto& [name, machine] : records_.machines.all)
    if (machine.status.host_ref && rejected.message.view().find(name) != std::string_view::npos)
      blamed.insert(machine.status.host_ref->name.str());
  if (!stage_.excuses(Excuse::own_fault, std::ranges::any_of(blamed.empty() ? revision->second.hosts : blamed, is_harmed)))
    fail("good-revision", "the good " + text);
}

void Judge::check_isolation(const api::Repair& before, const api::Repair& repair) {
  const auto isolations = [](const api::Repair& r) {
    return std::ranges::count_if(r.status.history, [](const api::RepairRecord& record) {
      return record.step == api::RepairStepType::isolate && record.result == api::StepResult::succeeded;
    });
  };
  const auto* machine = records_.machines.find(repair.spec.subject.name);
  if (isolations(repair) <= isolations(before) || machine == nullptr || !machine->status.node_ref) return;
  const auto* node = records_.nodes.find(machine->status.node_ref->name);
  if (node == nullptr || node->metadata.uid != machine->status.node_ref->uid || !is_known(truth_.last_restored + noticed_within)) return;
  if (node->spec.taints.empty() && is_known(tainted_[node->metadata.name.str()]))
    fail("status", "Repair " + repair.metadata.name.str() + " has isolated a Node that has no taint");
}

// A request that names no rule gets one that fits.
void Judge::check_rule(const api::Repair& repair) {
  const auto* machine = records_.machines.find(repair.spec.subject.name);
  if (machine == nullptr || !machine->status.host_ref || !repair.spec.requested_by.view().starts_with("@")) return;
  const auto& host = *truth_.host(machine->status.host_ref->name);
  if (repair.spec.rule == "unreachable" && stage_.now() - std::max(host.last_unheard, truth_.last_restored) > noticed_within)
    fail("status", "Repair " + repair.metadata.name.str() + " is for a Node that can't be reached, but " + named(*machine) + " answers");
}

// After a treatment it isn't enough that the first signs are gone.
void Judge::check_gates(const api::Repair& repair, const api::Machine& machine) {
  constexpr seconds reported_within{45};
  const bool was_rebooted = std::ranges::any_of(repair.status.history, [](const api::RepairRecord& record) {
    return record.step == api::RepairStepType::reboot && record.result != api::StepResult::skipped;
  });
  const auto& host = *truth_.host(machine.status.host_ref->name);
  const bool is_changed = machine.metadata.deleting() || machine.status.operation;  // what that does to it isn't the Repair's matter
  if (was_rebooted && stage_.host(host.name).has(fleet::FaultKind::node_not_ready) && !is_changed &&
      is_known(std::max(host.last_served, truth_.last_restored) + reported_within))
    fail("status", "Repair " + repair.metadata.name.str() + " has Recovered, but the Node of " + named(machine) + " isn't Ready");
}

void Judge::saw_repair(const api::Repair* before, const api::Repair* after) {
  if (after == nullptr || !is_by_operator()) return;
  const auto state = [](const api::Repair& r) {
    return std::string(reconcile::name_of(r.status.phase)) + (r.status.blocked_by ? ", " + r.status.blocked_by->reason.str() : "");
  };
  if (before != nullptr)
    check_isolation(*before, *after);
  else
    check_rule(*after);
  if (const auto& known = after->status.acknowledged; known && known->text == after->status.released)
    fail("status", "Repair " + after->metadata.name.str() + " is still acknowledged, although that person has released it");
  if (before == nullptr || state(*before) == state(*after)) return;
  stage_.tell("    Repair " + after->metadata.name.str() + " (" + after->spec.rule.str() + ") is " + state(*after));
  const auto* machine = records_.machines.find(after->spec.subject.name);
  if (after->status.phase != api::RepairPhase::recovered || machine == nullptr || !machine->status.host_ref) return;
  const auto& model = stage_.host(machine->status.host_ref->name);
  check_gates(*after, *machine);
  // A Repair that a person asks for borrows a rule's steps, but is about the signs that the machine had then.
  const auto is_about = [&](std::string_view rule, std::string_view sign) {
    const auto& signs = after->spec.signs;
    return after->spec.rule == rule &&
           (after->spec.requested_by.empty() || std::ranges::count(signs, sign, [](const auto& s) { return s.type.view(); }) > 0);
  };
  const bool is_away = !model.runs_pods() && !machine->metadata.deleting();  // a wipe stops the kubelet, too
  const bool stays = (is_about("kernel", "KernelDeadlock") && model.has(fleet::FaultKind::kernel_deadlock)) ||
                     (is_about("unreachable", "NodeReady") && is_away);
  const auto& host = *truth_.host(machine->status.host_ref->name);
  if (stays && stage_.now() - std::max({host.last_well, host.last_harmed, truth_.last_restored}) > noticed_within &&
      !model.has(fleet::FaultKind::host_down))
    fail("status", "Repair " + after->metadata.name.str() + " has Recovered, but " + named(*machine) + " still has its fault");
}

}  // namespace endstate::sim
