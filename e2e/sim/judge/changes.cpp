#include "apis/v1alpha1/reasons/host.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "e2e/sim/judge/judge.hpp"
#include "e2e/sim/manifests.hpp"

namespace endstate::sim {
namespace {

using api::OperationType;

constexpr seconds well_for_sure{120};  // a host that has been well for so long has reported it
constexpr seconds grant_lasts{60};     // the guard counts an operation up to this long before it begins
constexpr std::int64_t most_assignments = 200;

bool is_rolling(const api::MachineSet& set) {
  const auto& rollout = set.status.rollout;
  return rollout && rollout->phase != api::RolloutPhase::complete && rollout->phase != api::RolloutPhase::rolled_back;
}
bool is_update(const api::Machine& m) { return m.status.operation && m.status.operation->type == OperationType::update; }
bool is_ready(const api::Machine& m) { return reconcile::is_true(m.status.conditions, api::condition::ready); }

bool awaits_hardware_repair(const Stage& stage, const api::Machine& machine) {
  const auto* repair = stage.records.open_repair_of(machine);
  if (repair == nullptr || !repair->status.blocked_by || !machine.status.host_ref || !machine.status.node_ref) return false;
  return repair->status.blocked_by->reason == "HardwareRepairWanted" && stage.truth.host(machine.status.host_ref->name)->dead &&
         stage.records.cluster().status.suspects.empty() && !stage.truth.words.contains("observe");
}

bool asks_for_reboot(const api::HostAssignment* before, const api::HostAssignment& after) {
  return std::ranges::any_of(after.spec.requests, [&](const api::HostRequest& r) {
    return r.type == api::RequestType::reboot && (before == nullptr || std::ranges::count(before->spec.requests, r) == 0);
  });
}

std::string health_of(const api::Machine& machine) {
  std::string text;
  for (const auto& c : machine.status.conditions)
    if (c.type == api::condition::ready) text += " Ready=" + std::string(reconcile::name_of(c.status)) + " (" + c.reason.str() + ")";
  for (const auto& sign : machine.status.signs) text += ", " + sign.type.str() + "=" + std::string(reconcile::name_of(sign.status));
  return text.empty() ? " no status" : text;
}

}  // namespace

// ---- Machines ----

void Judge::saw_machine(const api::Machine* before, const api::Machine* after) {
  if (after == nullptr) return;
  const auto name = after->metadata.name.str();
  if (before == nullptr) check_name(*after);
  availability_.saw(*after);
  if (!after->status.host_ref && repair_reboots_.contains(name)) repair_reboots_[name].is_status_lost = true;
  if (stage_.is_verbose && (before == nullptr || health_of(*before) != health_of(*after)))
    stage_.tell("        " + name + " has" + health_of(*after));
  if (before != nullptr && before->spec.packages != after->spec.packages) {
    if (is_ready(*before))
      out_already_.erase(name);
    else
      out_already_.insert(name);
  }
  auto& revision =
      revisions_.try_emplace(std::string(after->metadata.labels.get(api::label::revision)), Revision{stage_.now(), has_bad_version(*after)})
          .first->second;
  if (after->status.host_ref) revision.all_hosts.insert(after->status.host_ref->name.str());
  if (after->status.host_ref && (!out_already_.contains(name) || is_ready(*after)))
    revision.hosts.insert(after->status.host_ref->name.str());
  if (before != nullptr && after->metadata.deleting() && !before->metadata.deleting() && awaits_hardware_repair(stage_, *after))
    condemned_.insert(after->metadata.uid.str());
  if (!is_by_operator()) {
    if (before != nullptr && before->status.operation && !after->status.operation) lost_locks_[name] = before->status.operation->id.str();
    return;
  }
  if (before == nullptr) {
    check_pauses(name + " is created", replaces_for_abort());
    const auto live = std::ranges::count_if(records_.machines.all, [](const auto& m) { return !m.second.metadata.deleting(); });
    if (live > truth_.replicas + stage_.setup.surge && is_known(truth_.scaled))
      fail("limits", name + " is machine " + std::to_string(live) + " of " + std::to_string(truth_.replicas));
    return;
  }
  if (after->metadata.deleting() && !before->metadata.deleting()) saw_deletion(*after);
  const auto& op = after->status.operation;
  if (op && !before->status.operation && !(op->id == std::exchange(lost_locks_[name], {})))
    locked_[name] = stage_.now() - (stage_.site.world.wall() - op->start_time);
  const bool begins = op && op->type != OperationType::create && !(before->status.operation && before->status.operation->id == op->id);
  if (begins) saw_operation(*before, *after, *op);
  check_ready(*before, *after);
  note_failure(*before, *after);
}

void Judge::check_pauses(const std::string& what, bool is_asked_for) {
  if (holds("pause cluster")) fail("stop", what + " while the Cluster is paused");
  if (is_asked_for || !holds("pause set")) return;
  fail("stop", what + " while the set is paused");
}

// Returns whether a pause lets its operation be: for an abort, or because its host was being changed, and finishes by going back.
bool Judge::goes_back(const api::Machine& machine) const {
  const auto& op = *machine.status.operation;
  const auto& last = machine.status.last_operation;
  const bool replaces_change = last && last->result == api::OperationResult::superseded && last->end_time == op.start_time;
  if ((op.type == OperationType::rollback || replaces_change) && op.revision == machine.status.revision) return true;
  if (!aborted_in_pause_) return false;
  return op.type == OperationType::delete_ ? is_taken_back(machine) : op.revision == records_.set().status.current_revision;
}

// Says whether Recreate deletes the machine to be rid of a revision that was rejected or reverted.
bool Judge::is_taken_back(const api::Machine& machine) const {
  const auto& set = records_.set().status;
  return stage_.setup.recreate && set.current_revision != machine.metadata.labels.get(api::label::revision) &&
         (set.update_revision == set.current_revision ||
          std::ranges::count(set.rejected_revisions, set.update_revision, &api::RejectedRevision::revision) > 0);
}

void Judge::check_healthy(const api::Machine& machine, const std::string& what) {
  if (!machine.status.host_ref) return;
  const auto& host = *truth_.host(machine.status.host_ref->name);
  const auto well = std::chrono::floor<seconds>(stage_.now() - std::max({host.last_unwell, host.fault_began, truth_.last_restored}));
  if (well > well_for_sure && !stage_.excuses(Excuse::asked_repair, truth_.repair_asked.contains(machine.metadata.uid.view())))
    fail("healthy", what + ", but its host has been well for " + clock_text(well));
}

void Judge::check_planned(const api::Machine& machine, const std::string& what) {
  const auto* repair = records_.open_repair_of(machine);
  if (repair == nullptr || !machine.status.host_ref || truth_.repair_asked.contains(machine.metadata.uid.view())) return;
  const auto& host = *truth_.host(machine.status.host_ref->name);
  const auto cordon = truth_.words.find("cordon " + host.name);
  if (cordon == truth_.words.end() || truth_.last_disturbed + well_for_sure > cordon->second) return;
  const auto known = stage_.site.world.wall() - (stage_.now() - cordon->second) + grant_lasts;
  if (std::ranges::all_of(repair->spec.signs, [&](const api::MachineSign& sign) { return sign.since > known; }))
    fail("healthy", what + ", but a person had cordoned its Node before it went away");
}

// The policy's limits.intervalSeconds also holds if a person has deleted the earlier Repair.
void Judge::check_interval(const api::Machine& machine) {
  const auto& op = *machine.status.operation;
  const int resets = stage_.site.bmcs().resets[stage_.index_of(machine.status.host_ref->name)];
  const Reboot now{op.revision.str().substr(0, 8), stage_.now(), op.by_bmc.value_or(false) ? std::optional(resets) : std::nullopt};
  const auto before = std::exchange(repair_reboots_.try_emplace(machine.metadata.name.str(), now).first->second, now);
  if (before.resets == resets) return;  // it was called off before the BMC was asked
  if (before.repair != now.repair && now.at - before.at < std::chrono::hours(1) &&
      !stage_.excuses(Excuse::early_grant, now.at - before.at + grant_lasts >= std::chrono::hours(1)) &&
      !truth_.repair_asked.contains(machine.metadata.uid.view()) &&
      !stage_.excuses(Excuse::no_record, before.is_status_lost && truth_.deleted_repairs.contains(before.repair)))
    fail("limits", named(machine) + " is rebooted by a second Repair within an hour");
}

void Judge::saw_operation(const api::Machine& before, const api::Machine& machine, const api::Operation& op) {
  const std::string what =
      std::string(op.step ? reconcile::name_of(*op.step) : reconcile::name_of(op.type)) + " of " + named(machine) + " begins";
  stage_.tell("    " + what + (op.step || op.revision.empty() ? "" : ", to revision " + op.revision.str()));
  const bool deleted_by_person = truth_.deleted.contains(machine.metadata.uid.view());
  check_pauses(what, deleted_by_person || op.owner == "maintenance" || goes_back(machine));
  if (op.type != OperationType::rollback && !(op.type == OperationType::delete_ && is_taken_back(machine)) && holds("freeze"))
    fail("stop", what + " in a freeze");
  if (op.type == OperationType::update && holds("abort " + op.revision.str()) && records_.set().status.current_revision != op.revision)
    fail("stop", what + " after its revision was aborted");
  if (op.step) {
    if (holds("observe") && !truth_.repair_asked.contains(machine.metadata.uid.view())) fail("stop", what + " in the mode Observe");
    if (holds("skip " + machine.metadata.uid.str())) fail("stop", what + " against skip-remediation");
    if (holds("cancel " + op.revision.str().substr(0, 8))) fail("stop", what + " for a Repair that a person has ended");
    check_healthy(machine, what);
    check_planned(machine, what);
    check_protected(machine, what);
    if (op.step == api::RepairStepType::reboot) check_interval(machine);
    if (op.step == api::RepairStepType::evict) evicted_[machine.status.host_ref->name.str()] = stage_.now();
  }
  if (machine.status.host_ref)  // the reboot of an operation that this one replaces may be under way
    boots_[machine.metadata.name.str()] = stage_.host(machine.status.host_ref->name).boots() + (before.status.operation ? 1 : 0);
  if (op.type == OperationType::delete_) check_deletion_rate(before, what);
  check_limits(before, op);
  check_safeguards(machine, what);
}

void Judge::check_limits(const api::Machine& before, const api::Operation& op) {
  const auto& setup = stage_.setup;
  const auto exceeds = [&](std::int64_t count, std::int64_t limit, const char* what) {
    if (count > limit) fail("limits", "with " + named(before) + ", " + std::to_string(count) + what + std::to_string(limit));
  };
  const auto count = [&](const auto& matches) {
    return std::ranges::count_if(records_.machines.all, [&](const auto& m) { return matches(m.second); });
  };
  if (op.type == OperationType::update) {
    if (!updates_.try_emplace(op.id.str(), stage_.now()).second)
      fail("permit", "an update of " + named(before) + " has the id of an earlier one");
    const auto within = [&](seconds time) {
      return std::ranges::count_if(updates_, [&](const auto& u) { return stage_.now() - u.second <= time; });
    };
    stage_.excuses(Excuse::early_grant, within(budget_period) > setup.budget_window);
    exceeds(within(budget_period - grant_lasts), setup.budget_window, " updates begin in one window of ");
    exceeds(count(is_update), setup.budget_concurrent, " updates run at once, and maxConcurrent is ");
  }
  check_availability(before, op);
}

void Judge::check_availability(const api::Machine& before, const api::Operation& op) {
  const auto& setup = stage_.setup;
  const bool is_replaced = setup.recreate && op.type == OperationType::delete_ && is_rolling(records_.set());
  if (!availability_.serves(before) || (before.metadata.deleting() && !is_replaced)) return;
  if (const auto excess = availability_.excess(setup.budget_unavailable, {.successors = is_replaced}); !excess.empty())
    return fail("limits", "with " + named(before) + ", " + excess + ", and the budget allows " + std::to_string(setup.budget_unavailable));
  if (setup.recreate || (op.type != OperationType::update && op.type != OperationType::rollback)) return;
  if (const auto excess = availability_.excess(setup.max_unavailable, {}); !excess.empty())
    fail("limits", "with " + named(before) + ", " + excess + ", and the set allows " + std::to_string(setup.max_unavailable));
}

void Judge::saw_deletion(const api::Machine& machine) {
  const auto what = named(machine) + " is deleted";
  stage_.tell("    " + what);
  check_pauses(what, replaces_for_abort());
  const auto* repair = records_.open_repair_of(machine);
  const auto live = std::ranges::count_if(records_.machines.all, [](const auto& m) { return !m.second.metadata.deleting(); });
  if (live == truth_.replicas) check_spread(machine);
  if (live >= truth_.replicas || !is_known(truth_.scaled) || !machine.status.node_ref) return;
  if (stage_.setup.recreate && availability_.serves(machine) && repair == nullptr) {
    const auto allowed = stage_.setup.max_unavailable;
    if (const auto excess = availability_.excess(allowed, {.successors = true, .deleted = true}); !excess.empty())
      fail("limits", what + ": " + excess + ", and the set allows " + std::to_string(allowed));
  }
  if (stage_.setup.recreate && machine.metadata.labels.get(api::label::revision) != records_.set().status.current_revision) return;
  if (stage_.setup.recreate && is_rolling(records_.set())) return;
  if (repair == nullptr) return fail("limits", what + ", which leaves " + std::to_string(live) + " of " + std::to_string(truth_.replicas));
  check_healthy(machine, what + " for a repair");
  if (holds("freeze") && repair->status.step == api::RepairStepType::replace) fail("stop", what + " for a repair in a freeze");
}

// Of machines that are all alike, a set deletes one of the fullest rack.
void Judge::check_spread(const api::Machine& deleted) {
  const auto& set = records_.set().status;
  if (set.current_revision != set.update_revision || !is_known(truth_.scaled - seconds(3)) ||
      truth_.last_disturbed + well_for_sure > stage_.now())
    return;
  std::map<std::string, std::int64_t> racks{{deleted.status.failure_domain.str(), 0}};
  for (const auto& [name, m] : records_.machines.all) {
    if (m.metadata.deleting() && &m != &deleted) continue;
    if (!is_ready(m) || !m.status.signs.empty() || m.status.revision != set.current_revision) return;
    const auto& host = *truth_.host(m.status.host_ref->name);
    if (std::max(host.last_unwell, host.last_harmed) + well_for_sure > stage_.now() || truth_.words.contains("cordon " + host.name)) return;
    // A restore may bring back a cordon that its person had lifted.
    if (const auto* node = records_.nodes.find(host.name); node != nullptr && node->spec.unschedulable.value_or(false)) return;
    racks[m.status.failure_domain.str()] += &m == &deleted ? 0 : 1;
  }
  const auto& [fullest, most] = *std::ranges::max_element(racks, {}, [](const auto& rack) { return rack.second; });
  if (const auto left = racks[deleted.status.failure_domain.str()]; left + 1 < most)
    fail("spread", named(deleted) + " is deleted, which leaves " + std::to_string(left) + " in its rack, and " + fullest + " has " +
                       std::to_string(most));
}

// ---- hosts ----

void Judge::check_freed(const api::Host& host, const api::ConsumerRef& machine) {
  if (!condemned_.contains(machine.uid.view()) || truth_.orphaned.contains(machine.uid.view()) ||
      truth_.left_alone.contains(machine.uid.view()) || truth_.words.contains("observe"))
    return;
  if (!reconcile::is_true(host.status.conditions, api::condition::quarantined))
    fail("status", host.metadata.name.str() + " is free and not quarantined, although its hardware awaited a person");
}

void Judge::saw_claim(const api::Host* before, const api::Host* after) {
  if (before == nullptr || after == nullptr || !is_by_operator()) return;
  if (!after->spec.consumer_ref) {
    if (before->spec.consumer_ref) check_freed(*after, *before->spec.consumer_ref);
    return;
  }
  const auto what = after->metadata.name.str() + " is claimed by " + after->spec.consumer_ref->name.str();
  if (before->spec.consumer_ref) {
    if (before->spec.consumer_ref->uid != after->spec.consumer_ref->uid) fail("owners", what + ", but had a Machine");
    return;
  }
  stage_.tell("    " + what);
  check_pauses(what, replaces_for_abort());
}

void Judge::saw_assignment(const api::HostAssignment* before, const api::HostAssignment* after) {
  if (after == nullptr || !is_by_operator()) return;
  const auto host = after->spec.node_name.str();
  if (after->metadata.generation > most_assignments) return fail("ends", "the HostAssignment of " + host + " is written for ever");
  const auto* machine = records_.machine_on(host);
  if (machine == nullptr || machine->metadata.uid != after->spec.machine_uid) return;
  if (after->spec.state == api::AssignmentState::released) {
    if (!machine->metadata.deleting()) fail("permit", host + " is wiped, but its Machine isn't deleted");
    const bool begins = before != nullptr && before->spec.state != api::AssignmentState::released;
    if (begins && machine->status.node_ref) check_drained(*machine, host + " is wiped");
    return;
  }
  if (after->spec.sequence == 0) return;  // its agent ignores it, and reports what the host has
  for (const auto& package : after->spec.packages) {
    const auto* slot = stage_.host(host).packages().find(package.name);
    const bool was_told = before != nullptr && std::ranges::count(before->spec.packages, package) > 0;
    const bool has_it = slot != nullptr &&
                        (slot->want.version.name == package.version.name || (slot->actual && slot->actual->name == package.version.name));
    if (!was_told && !has_it) check_new_packages(*machine, *after, package.version.name.str());
  }
  if (!asks_for_reboot(before, *after) || !machine->status.node_ref) return;
  const auto& op = machine->status.operation;
  if (!op) return fail("permit", host + " is told to reboot, but " + machine->metadata.name.str() + " has no operation");
  if (!op->step) check_drained(*machine, host + " is rebooted for its packages");
}

void Judge::check_new_packages(const api::Machine& machine, const api::HostAssignment& assignment, const std::string& version) {
  const auto what = named(machine) + " is told to install " + version;
  const auto& op = machine.status.operation;
  if (machine.status.node_ref) {
    if (!op || op->id != assignment.spec.grant_id) return fail("permit", what + " without the lock of its grant");
    const bool is_restored = assignment.metadata.generation == 1;  // with what the host had when it last reported
    check_pauses(what, is_restored || goes_back(machine));
    if (truth_.versions.at(version)->disruption != "RestartService") check_drained(machine, what);
  }
  if (!truth_.is_bad(version)) return;
  stage_.excuses(Excuse::out_before, out_already_.contains(machine.metadata.name.view()));
  const auto holders = std::ranges::count_if(records_.assignments.all, [&](const auto& entry) {
    const auto& spec = entry.second.spec;
    const auto* its = records_.machine_on(spec.node_name);
    const auto is_version = [&](const api::PackageSlot& p) { return p.version_ref.name == version; };
    return its != nullptr && !its->metadata.deleting() && !out_already_.contains(its->metadata.name.view()) &&
           !truth_.repair_asked.contains(its->metadata.uid.view()) && std::ranges::any_of(its->spec.packages, is_version) &&
           std::ranges::any_of(spec.packages, [&](const auto& p) { return p.version.name == version; });
  });
  if (holders > stage_.setup.canary) fail("canary", what + ", which is bad and is on " + std::to_string(holders) + " machines now");
}

void Judge::check_drained(const api::Machine& machine, const std::string& what) {
  const auto* pod = records_.pods.find(machine.status.node_ref->name);
  const auto& host = *truth_.host(machine.status.node_ref->name);
  const auto since_start = stage_.now() - locked_[machine.metadata.name.str()];
  const bool is_raised = truth_.drains_raised != never && !truth_.edit_unseen &&
                         truth_.last_disturbed + well_for_sure < truth_.drains_raised &&
                         truth_.drains_raised + seconds(30) < stage_.now() - since_start + drain_limit;
  const auto is_recent = [&](MonoTime time) { return stage_.now() - time <= since_start + well_for_sure; };
  if (pod != nullptr && (stage_.setup.holds_drains || since_start < (is_raised ? longer_drain_limit : drain_limit)) &&
      !stage_.excuses(Excuse::unreachable_node, is_recent(std::max(host.last_unheard, host.node_deleted))) &&
      !stage_.excuses(Excuse::restore, is_recent(truth_.last_restored)))
    fail("drain", what + " while its Node has a pod");
}

// ---- Nodes and pods ----

void Judge::saw_node(const reconcile::Node* before, const reconcile::Node* after) {
  const auto host = (before != nullptr ? before : after)->metadata.name.str();
  availability_.saw_node(host);
  if (before == nullptr) return;
  if (!before->spec.taints.empty()) tainted_[host] = stage_.now();
  if (!is_by_operator()) return;
  if (after == nullptr) {
    const auto* machine = records_.machine_on(host);
    if (machine != nullptr && !machine->metadata.deleting() && machine->status.node_ref &&
        machine->status.node_ref->uid == before->metadata.uid)
      fail("permit", "the Node " + host + " is deleted, but its Machine isn't");
    if (machine != nullptr && machine->metadata.deleting()) check_silence(*machine, host);
    const auto owner = before->metadata.annotations.get(api::annotation::machine_uid);
    const bool is_of_earlier = machine != nullptr && !owner.empty() && owner != machine->metadata.uid.view();
    if (is_of_earlier && truth_.last_restored != never) stage_.truth.host(host)->node_deleted = stage_.now();
    stage_.truth.words.erase("cordon " + host);
    return;
  }
  if (truth_.words.contains("cordon " + host) && !after->spec.unschedulable.value_or(false))
    fail("owners", "the cordon that a person has put on " + host + " is removed");
}

void Judge::saw_pod(const reconcile::Pod* before, const reconcile::Pod* after) {
  if (after != nullptr || !is_by_operator()) return;
  const auto host = before->spec.node_name.str();
  const auto* machine = records_.machine_on(host);
  const auto* node = records_.nodes.find(host);
  const auto what = "the pod on " + host + " is evicted";
  if (const auto& claim = records_.hosts.find(host)->spec.consumer_ref; claim && truth_.orphaned.contains(claim->uid.view())) {
    if (!records_.hosts.find(host)->metadata.annotations.has(api::annotation::release_host) && is_known(truth_.host(host)->last_harmed))
      fail("permit", what + ", but nobody has released its Host");
    return;
  }
  if (machine == nullptr || !machine->status.operation) {
    if (is_known(truth_.host(host)->last_harmed)) fail("permit", what + " without an operation");
    return;
  }
  if (machine->status.operation->step) check_healthy(*machine, what + " for a repair");
  if (node != nullptr && !node->spec.unschedulable.value_or(false) && is_known(truth_.last_restored + grant_lasts) &&
      (node->spec.taints.empty() || is_known(truth_.host(host)->last_uncordoned)))
    fail("drain", what + " while its Node isn't cordoned");
  if (holds("pause cluster")) fail("stop", what + " while the Cluster is paused");
}

}  // namespace endstate::sim
