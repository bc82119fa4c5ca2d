#include "e2e/sim/judge/deadlines.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "e2e/sim/judge/judge.hpp"

namespace endstate::sim {
namespace {

using std::chrono::minutes;

constexpr minutes until_repair{8};  // a silent agent takes longest: three periods of its Lease, and then its rule's forSeconds
constexpr minutes until_well{10};   // the sample policy's promise
constexpr minutes until_hold_ends{3}, until_heard{1};
constexpr minutes seems_ill{5};  // for so long after its host was unwell, a Machine may count as ill

bool has_evicted(const api::Repair& repair) {
  return std::ranges::any_of(repair.status.history, [](const api::RepairRecord& record) {
    return record.step == api::RepairStepType::evict && record.result == api::StepResult::succeeded;
  });
}

// No other rule takes over a Repair that a person has asked for, but its call names the Node.
bool tells_who_asked(const api::Repair& repair) {
  const auto& by = repair.status.blocked_by;
  return !repair.spec.requested_by.empty() && by && by->message.view().find("NodeReady") != std::string_view::npos;
}

}  // namespace

bool Deadlines::can_act() {
  const bool same_leader = std::exchange(leader_, stage_.site.holder) == stage_.site.holder && stage_.site.leader();
  const auto pause = truth_.words.find("pause cluster");
  const bool is_paused = pause != truth_.words.end();
  if (is_paused && truth_.last_restored + minutes(2) > pause->second) restore_waited_ = stage_.now();
  return same_leader && !is_paused && stage_.now() > std::max({truth_.last_disturbed, truth_.last_restored, restore_waited_}) + minutes(2);
}

bool Deadlines::lasts(MonoTime& since, bool holds, seconds limit) const {
  if (!holds || since == MonoTime{}) since = stage_.now();
  return stage_.now() - since > limit;
}

bool Deadlines::is_in_rack(const std::vector<api::Suspect>& suspects, std::string_view host) const {
  return std::ranges::any_of(suspects, [&](const api::Suspect& suspect) {
    return suspect.scope == api::SuspectScope::rack && suspect.value.view().ends_with(stage_.host(host).facts().rack);
  });
}

// All hosts of a story are in one zone, and have one agent. One that has left a suspected revision or kernel isn't looked into.
bool Deadlines::is_suspected(const api::Machine& machine) const {
  return is_in_rack(suspects_, machine.status.host_ref->name) || std::ranges::any_of(suspects_, [&](const api::Suspect& suspect) {
           if (suspect.scope != api::SuspectScope::revision) return suspect.scope != api::SuspectScope::rack;
           const auto& last = machine.status.last_operation;
           const auto is_it = [&](std::string_view revision) { return !revision.empty() && suspect.value.view().ends_with(revision); };
           return is_it(machine.status.revision) || is_it(machine.metadata.labels.get(api::label::revision)) ||
                  (last && is_it(last->revision));
         });
}

bool Deadlines::was_ill_lately(const api::Machine& machine) const {
  if (!machine.status.host_ref) return false;
  const auto& host = *truth_.host(machine.status.host_ref->name);
  return stage_.now() - std::max(host.last_unwell, host.last_harmed) < seems_ill;
}

std::int64_t Deadlines::count_ill_outside_racks() const {
  return std::ranges::count_if(records_.machines.all, [&](const auto& entry) {
    return was_ill_lately(entry.second) && !is_in_rack(suspects_, entry.second.status.host_ref->name);
  });
}

// Returns whether nothing else could take the place of its repair, or have a reason to hold it.
bool Deadlines::is_only_trouble(const api::Machine& machine) const {
  const auto& set = records_.set().status;
  if (stage_.site.troubles.pods_protected > 0 || stage_.setup.slow_pods || !records_.cluster().status.suspects.empty()) return false;
  if (set.update_revision != set.current_revision || truth_.words.contains("cordon " + machine.status.host_ref->name.str())) return false;
  const auto is_another = [&](const auto& entry) {
    const api::Machine& m = entry.second;
    return &m != &machine && (m.status.operation || !reconcile::is_true(m.status.conditions, api::condition::ready));
  };
  const auto has_ended = [&](const auto& entry) {
    return entry.second.spec.subject.uid == machine.metadata.uid && is_final(entry.second.status.phase);
  };
  return std::ranges::none_of(records_.machines.all, is_another) && std::ranges::none_of(records_.repairs.all, has_ended);
}

bool Deadlines::is_wrongly_held(const api::Repair& repair) const {
  const auto& by = repair.status.blocked_by;
  if (!by || repair.status.phase != api::RepairPhase::held) return false;
  const auto& rollout = records_.set().status.rollout;
  if (by->reason == "RevisionJudged" && by->kind == "MachineSet" && rollout)
    return stage_.site.world.wall() - std::max({rollout->last_progress_time, rollout->step_start_time, by->since}) > minutes(50);
  if (by->reason != "TooManyUnhealthy") return false;
  const auto in_service = std::ranges::count_if(
      records_.machines.all, [](const auto& entry) { return entry.second.status.node_ref && !entry.second.metadata.deleting(); });
  const bool has_all = truth_.scaled == never && in_service == truth_.replicas;  // else the limit may be lower than at its beginning
  return (has_evicted(repair) && has_all) || count_ill_outside_racks() <= in_service / 5;
}

Deadlines::Problem Deadlines::look_at(const api::Machine& machine, bool calm) {
  const auto now = stage_.now();
  auto& clocks = clocks_[machine.metadata.name.str()];
  const auto* host = machine.status.host_ref ? truth_.host(machine.status.host_ref->name) : nullptr;
  if (host == nullptr || host->well || stage_.excuses(Excuse::unquiet, !calm) || machine.metadata.deleting() ||
      truth_.words.contains("maintenance " + host->name) || truth_.left_alone.contains(machine.metadata.uid.view()) ||
      truth_.words.contains("skip " + machine.metadata.uid.str())) {
    clocks = {now, now, now, now, clocks.needless, clocks.disk};
    return std::nullopt;
  }
  const auto* repair = records_.open_repair_of(machine);
  const auto& op = machine.status.operation;
  const auto* ready = reconcile::find_condition(machine.status.conditions, api::condition::ready);
  const auto& by = machine.status.blocked_by;
  const bool awaits_reboot =
      ready && ready->reason == "RebootRequired" && by && (by->kind == "ChangeBudget" || by->kind == "MachineSet");  // its lock was lost
  const bool is_covered = repair != nullptr || op || awaits_reboot || is_suspected(machine) || names_restored_object(truth_, machine);
  if (lasts(clocks.unattended, !is_covered, until_repair)) return "is broken and has no Repair";
  const auto& model = stage_.host(host->name);
  const auto is_bad = [&](const auto& slot) { return slot.actual && truth_.is_bad(slot.actual->name); };
  const bool cannot_boot = model.has(fleet::FaultKind::host_down) && std::ranges::any_of(model.packages().slots(), is_bad);
  const bool is_curable = host->reboot_heals && host->faults == 1 && host->fault_began < host->last_well + seconds(30) && !cannot_boot;
  if (lasts(clocks.alone, is_curable && machine.status.node_ref && (!op || op->step) && is_only_trouble(machine), until_well))
    return "isn't well after 10 minutes, although a reboot heals it and nothing else is going on";
  const bool is_idle = repair != nullptr && repair->spec.rule == "agent" && !op && !is_suspected(machine) && !tells_who_asked(*repair);
  const bool is_worse =
      !model.serves() && (machine.status.node_ref || model.has(fleet::FaultKind::node_not_ready) || model.has(fleet::FaultKind::host_down));
  if (lasts(clocks.hidden, is_idle && is_worse, until_repair))  // a new machine doesn't serve merely because its agent is silent
    return "doesn't serve, and its Repair is still only about its agent";
  if (lasts(clocks.wrongly_held, repair != nullptr && is_wrongly_held(*repair), until_hold_ends))
    return "has a Repair that is held for no true reason: " + repair->status.blocked_by->message.str();
  return std::nullopt;
}

Deadlines::Problem Deadlines::look_at_eviction(const api::Machine& machine, bool acts) {
  const auto& op = machine.status.operation;
  const bool is_needless = acts && op && op->step == api::RepairStepType::evict && truth_.host(machine.status.host_ref->name)->well &&
                           !truth_.repair_asked.contains(machine.metadata.uid.view()) && !truth_.words.contains("pause set");
  if (!lasts(clocks_[machine.metadata.name.str()].needless, is_needless, until_heard)) return std::nullopt;
  return "is well, and is still drained for its Repair";
}

// Also a paused set hears an abort.
Deadlines::Problem Deadlines::look_at_abort(bool acts) {
  const auto& set = records_.set();
  const auto& revision = set.status.update_revision;
  const auto said = truth_.words.find("abort " + revision.str());
  // A paused set whose status was lost names its current revision only in its rollout.
  const auto& current =
      set.status.current_revision.empty() && set.status.rollout ? set.status.rollout->revision : set.status.current_revision;
  const bool waits = acts && said != truth_.words.end() && stage_.now() - said->second < 2 * until_heard && revision != current &&
                     set.status.observed_generation == set.metadata.generation &&
                     std::ranges::count(set.status.rejected_revisions, revision, &api::RejectedRevision::revision) == 0;
  if (!lasts(abort_waits_, waits, until_heard)) return std::nullopt;
  return "revision " + revision.str() + " was aborted, and isn't rejected";
}

// A suspected rack explains its machines, so they are no evidence against the whole cluster.
Deadlines::Problem Deadlines::look_at_suspicion(bool calm) {
  const auto& suspects = records_.cluster().status.suspects;
  const auto before = std::exchange(suspects_, suspects);
  const auto has_cluster = [](const auto& all) { return std::ranges::count(all, api::SuspectScope::cluster, &api::Suspect::scope) > 0; };
  if (!calm || !has_cluster(suspects) || has_cluster(before)) return std::nullopt;
  std::int64_t ill = 0, others = 0;
  for (const auto& [name, machine] : records_.machines.all) {
    if (!machine.status.node_ref || !machine.status.host_ref || is_in_rack(before, machine.status.host_ref->name)) continue;
    ill += was_ill_lately(machine) ? 1 : 0;
    others += reconcile::is_true(machine.status.conditions, api::condition::ready) && !machine.metadata.deleting() ? 1 : 0;
  }
  if (ill >= 3 && 4 * ill > others) return std::nullopt;
  return "the whole cluster is suspected, but outside of suspected racks only " + std::to_string(ill) + " machines are ill";
}

// Such a host still counts as well, so the invariant `healthy` keeps every repair away from it.
Deadlines::Problem Deadlines::look_at_disk(const api::Machine& machine, bool calm) {
  if (!stage_.setup.hardware || !machine.status.host_ref) return std::nullopt;
  const auto& host = *truth_.host(machine.status.host_ref->name);
  const auto uid = machine.metadata.uid.str();
  const bool is_due = calm && host.well && stage_.host(host.name).has(fleet::FaultKind::disk_fails) && !machine.metadata.deleting() &&
                      !machine.status.operation && !truth_.left_alone.contains(uid) && !truth_.words.contains("skip " + uid);
  const bool is_covered = records_.open_repair_of(machine) != nullptr || is_suspected(machine);
  if (!lasts(clocks_[machine.metadata.name.str()].disk, is_due && !is_covered, until_hold_ends)) return std::nullopt;
  return "has a failed disk and no Repair";
}

std::optional<std::string> Deadlines::look() {
  const auto forbids = [&](const char* word) { return truth_.words.contains(word); };
  const auto is_open = [](const api::BreakerStatus& breaker) { return breaker.state != api::BreakerState::closed; };
  const auto* budget = records_.budgets.find(the_budget);
  const bool is_tripped = budget != nullptr && std::ranges::any_of(budget->status.breakers, is_open);
  stage_.truth.has_breaker_opened = truth_.has_breaker_opened || is_tripped;
  const bool acts = can_act(), calm = acts && !is_tripped && std::ranges::none_of(std::array{"pause set", "freeze", "observe"}, forbids);
  for (const auto& [name, machine] : records_.machines.all) {
    if (const auto problem = look_at(machine, calm)) return named(machine) + " " + *problem;
    if (const auto problem = look_at_disk(machine, calm)) return named(machine) + " " + *problem;
    if (const auto problem = look_at_eviction(machine, acts)) return named(machine) + " " + *problem;
  }
  if (auto problem = look_at_abort(acts)) return problem;
  return look_at_suspicion(calm);
}

}  // namespace endstate::sim
