#include "controllers/machine_set/plan.hpp"

#include <algorithm>
#include <memory>

#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/machine_set/adoption.hpp"
#include "controllers/machine_set/channel/channel.hpp"
#include "controllers/machine_set/consent/deletions.hpp"
#include "controllers/machine_set/consent/local_volumes.hpp"
#include "controllers/machine_set/consent/withdrawal.hpp"
#include "controllers/machine_set/facts.hpp"
#include "controllers/machine_set/revisions.hpp"
#include "controllers/machine_set/rollout/catch_up.hpp"
#include "controllers/machine_set/rollout/plan_rollout.hpp"
#include "controllers/machine_set/rollout/refusals.hpp"
#include "controllers/machine_set/rollout/replicas.hpp"
#include "controllers/machine_set/rollout/updates.hpp"
#include "controllers/machine_set/settings/in_place.hpp"
#include "controllers/machine_set/settings/record.hpp"
#include "controllers/machine_set/settings/size.hpp"
#include "controllers/machine_set/status.hpp"
#include "controllers/machine_set/waiting.hpp"
#include "controllers/machine_set/write.hpp"
#include "controllers/model/consent.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::machine_set {
namespace {

using reconcile::Action;
using namespace std::chrono_literals;

constexpr std::chrono::milliseconds stale_again{1'000};
constexpr std::chrono::seconds blind_again{5};           // in case no event says that the cluster can be seen again
constexpr std::string_view orphan_finalizer = "orphan";  // metav1.FinalizerOrphanDependents: the garbage collector removes owner references

bool stands_still(const MachineSetSnapshot& s) { return is_paused(*s.set) || s.cluster.paused; }

// Checks the objects that the spec names, which CEL rules can't see, and the selector, which they should have checked.
std::optional<Problem> check_references(const MachineSetSnapshot& s) {
  const auto& spec = s.set->spec;
  const auto cluster = [&](std::string_view reason, const std::string& what) {
    return Problem{reason, "Cluster " + spec.cluster_name.str() + " " + what, "Cluster", spec.cluster_name};
  };
  if (spec.selector.match_labels.empty() || !spec.template_.metadata.labels.contains(spec.selector.match_labels))
    return Problem{api::reason::invalid_spec, "spec.selector doesn't match spec.template.metadata.labels: give the template these labels",
                   "MachineSet", s.set->metadata.name};
  if (!s.cluster.found) return cluster(api::reason::cluster_not_found, "doesn't exist in namespace " + s.set->metadata.name_space.str());
  if (s.cluster.deleting) return cluster(api::reason::cluster_deleting, "is being deleted: no machines are made for it");
  if (!s.cluster.waits_for.empty())
    return cluster(api::reason::waiting_for_control_plane, "can't take machines yet: " + s.cluster.waits_for);
  if (s.unknown_packages.empty()) return std::nullopt;
  std::string names;
  for (const auto& name : s.unknown_packages) names.append(names.empty() ? "" : ", ").append(name.view());
  return Problem{api::reason::package_not_found, "MachinePackageVersion " + names + " doesn't exist: create it, or edit the template",
                 "MachinePackageVersion", s.unknown_packages.front()};
}

// Answers and the state of Jobs must be stored at once, so that none is counted twice. The health of the machines may settle first.
bool has_analysis_changed(const std::optional<api::AnalysisStatus>& old, const std::optional<api::AnalysisStatus>& now) {
  if (!old || !now) return old.has_value() != now.has_value();
  return !(old->step == now->step) || old->start_time != now->start_time || !(old->checks == now->checks) || !(old->probes == now->probes);
}

// The results of the pre-flight checks, and who asked for the change. An event reports each of them when it is found.
bool has_audit_changed(const api::MachineSetStatus& old, const api::MachineSetStatus& now) {
  const auto result = [](const api::PreflightStatus& c) { return std::pair(c.check, c.result); };
  const auto editor = [](const api::MachineSetStatus& st) { return st.history.empty() ? Text() : st.history.back().field_manager; };
  return !(editor(old) == editor(now)) || !std::ranges::equal(old.rollout->preflight, now.rollout->preflight, {}, result, result);
}

// Machines wait until the status shows that an edit or the end of a pause was seen (controllers/model/consent.hpp).
bool has_consent_changed(const api::MachineSetStatus& old, const api::MachineSetStatus& now) {
  const auto paused = [](const api::MachineSetStatus& st) { return reconcile::is_true(st.conditions, api::condition::paused); };
  return old.observed_generation != now.observed_generation || paused(old) != paused(now) ||
         old.rollout->aborted_in_pause != now.rollout->aborted_in_pause;
}

// Says whether the status must be stored before any action. After a restart no rejection may be forgotten, and no step begun twice. The
// same holds for what events report: without a stored status the next pass would send them again.
bool must_be_stored_first(const api::MachineSetStatus& old, const api::MachineSetStatus& now) {
  if (!old.rollout || has_consent_changed(old, now) || (!old.next_ordinal && now.next_ordinal)) return true;
  return !(old.current_revision == now.current_revision) || !(old.update_revision == now.update_revision) ||
         !(old.rejected_revisions == now.rejected_revisions) || !(old.handled == now.handled) ||
         !(old.rollout->revision == now.rollout->revision) || old.rollout->phase != now.rollout->phase ||
         !(old.rollout->step == now.rollout->step) || !(old.rollout->promoted_step == now.rollout->promoted_step) ||
         old.rollout->start_time != now.rollout->start_time || old.rollout->step_start_time != now.rollout->step_start_time ||
         old.rollout->pause_start_time != now.rollout->pause_start_time ||
         has_analysis_changed(old.rollout->analysis, now.rollout->analysis) || has_audit_changed(old, now);
}

void write_status(const MachineSetSnapshot& s, api::MachineSetStatus status, MachineSetPlan& out, bool at_once = false) {
  const auto& set = *s.set;
  status.next_ordinal = s.next_ordinal;
  const bool changed = !(status == set.status);
  auto& next = out.plan.status.emplace(reconcile::new_status(reconcile::kind_of<api::MachineSet>, set.metadata, status, changed));
  next.first = changed && (at_once || must_be_stored_first(set.status, status));
  next.settle = next.first || status.next_ordinal != set.status.next_ordinal ? 0ms : settle;
  out.status = std::move(status);
}

void plan_again(reconcile::Plan& plan, std::optional<std::chrono::seconds> after) {
  if (after) reconcile::look_again(plan.again, std::max<std::chrono::milliseconds>(*after, 1s));
}

// Adds what the API server refused in the last pass, if such writes are still needed. Returns true if the refusal is new: then this pass
// only reports it, and writes no machine.
bool report_refusal(const MachineSetSnapshot& s, const ReplicasPlan& replicas, Findings& findings, reconcile::Plan& plan,
                    const Text& about) {
  WantedWrites wanted{.creations = replicas.missing > 0, .deletions = replicas.surplus > 0, .edits = false};
  for (const auto& a : plan.actions) {
    if (a.kind != &reconcile::kind_of<api::Machine>) continue;
    (a.get<reconcile::write::Create>() ? wanted.creations : a.get<reconcile::write::Delete>() ? wanted.deletions : wanted.edits) = true;
  }
  findings.refusal = remaining_refusal(s, wanted);
  const auto hold = [&] {
    std::erase_if(plan.actions, [](const Action& a) { return a.kind == &reconcile::kind_of<api::Machine>; });
    plan_again(plan, 1s);
  };
  if (findings.refusal && is_new_refusal(s, *findings.refusal)) {
    hold();
    plan.events.push_back({.warning = true, .reason = findings.refusal->reason, .action = about, .note = findings.refusal->message});
    return true;
  }
  if (findings.refusal && !plan.events.empty()) {  // if a write failed now, these events wouldn't be sent
    hold();
  } else if (findings.refusal) {
    if (!s.refused.empty()) try_one(plan.actions, findings.refusal->reason.view());
    plan_again(plan, refused_again);
  }
  for (auto& e : success_events(plan.actions, about)) plan.events.push_back(std::move(e));
  return false;
}

void add(reconcile::Plan& plan, std::vector<Action> actions) {
  for (auto& a : actions) plan.actions.push_back(std::move(a));
}
std::size_t room(const reconcile::Plan& plan) { return max_actions - std::min(max_actions, plan.actions.size()); }

void add_settings(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts, InPlaceScope scope, Findings& findings,
                  reconcile::Plan& plan) {
  findings.in_place = plan_in_place(s, revisions, facts, s.cluster.paused ? InPlaceScope::nothing : scope, plan.actions);
  add(plan, std::move(findings.in_place.actions));
}

// Returns the rollout as the status has it, for passes that change no machine.
RolloutPlan unchanged_rollout(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts) {
  RolloutPlan rollout;
  if (s.set->status.rollout) {
    rollout.status = *s.set->status.rollout;
  } else {
    rollout.status.revision = revisions.current;
    const auto off = std::ranges::count_if(facts.live, [&](const MachineFact& f) { return !(f.revision == revisions.current); });
    rollout.status.phase = off == 0 ? api::RolloutPhase::complete : api::RolloutPhase::paused;
    if (off > 0) rollout.status.message = std::to_string(off) + " machines don't have revision " + revisions.current.str();
  }
  rollout.current = revisions.current;
  rollout.rejected = revisions.rejected;
  rollout.history = s.set->status.history;
  rollout.handled = s.set->status.handled;
  return rollout;
}

MachineSetPlan stay_paused(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts) {
  MachineSetPlan out;
  Findings findings;
  findings.paused = true;
  add_settings(s, revisions, facts, InPlaceScope::timeouts, findings, out.plan);
  auto rollout = unchanged_rollout(s, revisions, facts);
  if (!(rollout.status.revision == revisions.update)) rollout.status.aborted_in_pause.reset();
  write_status(s, plan_status(s, revisions, facts, std::move(rollout), findings).status, out);
  return out;
}

// Says whether this pass would change machines if the cluster could be seen.
bool has_work(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts, const api::RolloutStatus& rollout) {
  if (rollout.phase != api::RolloutPhase::complete && rollout.phase != api::RolloutPhase::rolled_back) return true;
  if (!(rollout.revision == revisions.update) || facts.live_count() != api::replicas(s.set->spec)) return true;
  return std::any_of(facts.live.begin(), facts.live.end(), [&](const MachineFact& f) { return !(f.revision == revisions.current); });
}

// The cluster can't be seen, so no machine is updated, taken back, created or deleted. The rollout doesn't change either, because what is
// known of its machines is old. What users ask for meanwhile is done when the cluster can be seen again.
MachineSetPlan wait_for_sight(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts) {
  MachineSetPlan out;
  Findings findings;
  findings.blocked = check_references(s);
  auto rollout = unchanged_rollout(s, revisions, facts);
  skip_pause(s, rollout.status);
  rollout.status.aborted_in_pause.reset();
  add_settings(s, revisions, facts, InPlaceScope::timeouts, findings, out.plan);
  bool is_new = false;
  if (!findings.blocked && has_work(s, revisions, facts, rollout.status)) {
    const auto& sight = s.cluster.sight;
    rollout.waiting = Problem{
        api::reason::waiting_for_connection,
        "Cluster " + s.set->spec.cluster_name.str() + " can't be seen" +
            (sight.since == WallTime{} ? ""
                                       : " since " + reconcile::format_rfc3339(std::chrono::floor<std::chrono::seconds>(sight.since))) +
            (sight.why.empty() ? "" : " (" + sight.why + ")") + ": no machine is changed before it is",
        "Cluster", s.set->spec.cluster_name};
    const auto& old = rollout.status.blocked_by;
    is_new = !old || !(old->reason == rollout.waiting->reason);
    if (is_new)
      out.plan.events.push_back(
          {.warning = true, .reason = rollout.waiting->reason, .action = event_action(rollout.status), .note = rollout.waiting->message});
  }
  write_status(s, plan_status(s, revisions, facts, std::move(rollout), findings).status, out, is_new);
  plan_again(out.plan, blind_again);
  return out;
}

// Takes the deletions that must wait out of the plan. Those that wait for a person make the set Stalled.
void hold_back(const MachineSetSnapshot& s, const Facts& facts, const RolloutPlan& rollout, Findings& findings, reconcile::Plan& plan) {
  const auto kept = hold_for_volumes(s, facts, plan);
  if (kept.why) findings.updates.held = findings.replicas.problem = kept.why;
  plan_again(plan, kept.again);
  const auto held = hold_deletions(s, facts, rollout, plan.actions);
  if (held.why) findings.updates.held = held.why;
  plan_again(plan, held.again);
}

// Deletes the set's machines, at most max_deleting at a time, and then removes the finalizer. The garbage collector deletes the revisions.
// A deletion in the foreground asks for the Machines themselves, and overrules an earlier pause. A later pause stops it.
bool is_deleted_in_pause(const api::MachineSet& set) {
  const auto* pause = reconcile::find_condition(set.status.conditions, api::condition::paused);
  return set.metadata.has_finalizer("foregroundDeletion") && pause && pause->last_transition_time <= set.metadata.deletion_timestamp;
}

// This also goes on while the cluster can't be seen: the machine loop waits where it must, and with force-delete the deletion ends even if
// the cluster never comes back.
MachineSetPlan tear_down(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts) {
  MachineSetPlan out;
  auto& plan = out.plan;
  const auto& meta = s.set->metadata;
  if (!meta.has_finalizer(api::finalizer::machine_set)) return out;
  if (meta.has_finalizer(orphan_finalizer)) {
    // The user keeps the machines (--cascade=orphan), so none of them is touched. Our finalizer is removed at once. After the garbage
    // collector has removed its own one, an old cache could still show the machines as the set's.
    plan.actions = let_revisions_go(s);
    plan.actions.push_back(remove_finalizer(*s.set));
    plan.actions.back().stage = 1;
    return out;
  }
  if (s.machines.empty()) {
    plan.actions.push_back(remove_finalizer(*s.set));
    return out;
  }
  Findings findings;
  findings.deleting = true;
  findings.paused = stands_still(s);
  const bool kept = meta.annotations.get(api::annotation::delete_protection) == api::protection::always;
  auto rollout = unchanged_rollout(s, revisions, facts);
  if (kept)
    rollout.stalled = Problem{api::reason::delete_protected,
                              "the annotation endstate.dev/delete-protection: Always keeps its machines: take it off to let them go",
                              "MachineSet", meta.name};
  if (!kept && (!findings.paused || is_deleted_in_pause(*s.set))) {
    auto may_go = max_deleting - static_cast<std::int64_t>(facts.deleting.size());
    std::int64_t kept_machines = 0;
    for (const auto& f : facts.live) {
      kept_machines += f.protected_;
      if (f.protected_ || may_go-- <= 0) continue;
      plan.actions.push_back(delete_machine(*f.machine, "its set is being deleted"));
      // The write fails if the machine has changed since, because it may have lost its owner reference (--cascade=orphan).
      plan.actions.back().resource_version = f.machine->metadata.resource_version;
    }
    if (kept_machines > 0 && facts.deleting.empty() && plan.actions.empty())
      rollout.stalled =
          Problem{api::reason::machines_protected,
                  std::to_string(kept_machines) + " machines carry the annotation endstate.dev/delete-protection: take it off",
                  "MachineSet", meta.name};
    // The Machines that still wait can be kept (docs/protection.md). Members are deleted together, so that the quorum rule holds them all.
    if (s.cluster.found && !s.cluster.takes_machines_along && !(s.cluster.member_set == meta.name))
      hold_back(s, facts, rollout, findings, plan);
  }
  add_settings(s, revisions, facts, findings.paused ? InPlaceScope::timeouts : InPlaceScope::all, findings, plan);
  const bool is_new = report_refusal(s, {}, findings, plan, event_action(rollout.status));
  write_status(s, plan_status(s, revisions, facts, std::move(rollout), findings).status, out, is_new);
  return out;
}

// The API server refuses to store the template as a revision. No machine is made of it, and the status says why.
MachineSetPlan report_unrecorded(const MachineSetSnapshot& s, Revisions revisions) {
  MachineSetPlan out;
  auto status = unrecorded_status(s);
  const bool is_new = !(status == s.set->status);
  if (is_new)
    out.plan.events.push_back({.warning = true,
                               .reason = api::reason::failed_create,
                               .action = "Record",
                               .note = reconcile::find_condition(status.conditions, api::condition::replica_failure)->message});
  else
    out.plan.actions = std::move(revisions.actions);
  out.plan.again = is_new ? 1s : refused_again;
  write_status(s, std::move(status), out, true);
  return out;
}

void add_replicas(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts, const RolloutPlan& rollout,
                  Adoption& adoption, Findings& findings, reconcile::Plan& plan) {
  const auto& blocked = findings.blocked;
  // The current revision's packages are in use, so they exist. Only machines of the template's revision wait for an unknown package.
  const bool for_template = blocked && blocked->reason == api::reason::package_not_found;
  const auto no_new = for_template && !(rollout.new_machines == revisions.update) ? std::nullopt : blocked;
  if (!blocked) adoption = plan_adoption(s, facts.total(), event_action(rollout.status), room(plan));
  findings.replicas =
      plan_replicas(s, revisions, facts, rollout, adoption.problem ? adoption.problem : no_new, adoption.places, room(plan));
  if (adoption.problem) findings.replicas.problem = adoption.problem;
  add(plan, std::move(findings.replicas.actions));
  add(plan, std::move(adoption.actions));
}

// If the set is paused, this only takes an aborted rollout back. Recreate needs new machines for that.
MachineSetPlan plan_machines(const MachineSetSnapshot& s, Revisions revisions, const Facts& facts) {
  MachineSetPlan out;
  auto& plan = out.plan;
  Findings findings;
  findings.blocked = check_references(s);
  findings.paused = stands_still(s);
  auto rollout = plan_rollout(s, revisions, facts, findings.blocked);
  plan.actions = plan_withdrawals(s, revisions, facts, rollout);
  if (!plan.actions.empty()) return out;
  add(plan, std::move(revisions.actions));
  for (auto& a : rollout.actions) {
    a.stage = 2;  // annotations are removed last, when what they ask for is done
    plan.actions.push_back(std::move(a));
  }
  Adoption adoption;
  const bool may_scale = !findings.paused || api::type(s.set->spec.rollout) == api::RolloutType::recreate;
  if (may_scale) add_replicas(s, revisions, facts, rollout, adoption, findings, plan);
  if (findings.paused && (rollout.status.phase == api::RolloutPhase::rolling_back || findings.replicas.missing > 0))
    rollout.status.aborted_in_pause = true;
  findings.updates = plan_updates(s, revisions, facts, rollout, findings.replicas.going, room(plan));
  add(plan, std::move(findings.updates.actions));
  hold_back(s, facts, rollout, findings, plan);
  add_settings(s, revisions, facts, findings.paused ? InPlaceScope::timeouts : InPlaceScope::all, findings, plan);
  if (plan.actions.empty()) plan.actions = plan_history_trim(s, revisions);
  plan.events = std::move(rollout.events);
  for (auto& q : adoption.queries) plan.queries.push_back(std::move(q));
  const bool is_new = report_refusal(s, findings.replicas, findings, plan, event_action(rollout.status));
  if (!findings.refusal)  // otherwise this pass may not carry out all adoptions
    for (auto& e : adoption.events) plan.events.push_back(std::move(e));
  plan.metrics = std::move(rollout.metrics);
  for (auto& q : rollout.queries) plan.queries.push_back(std::move(q));
  plan_again(plan, rollout.again);
  plan_again(plan, facts.next_available);
  auto next = plan_status(s, revisions, facts, std::move(rollout), findings);
  plan_again(plan, next.again);
  write_status(s, std::move(next.status), out, is_new);
  return out;
}

MachineSetPlan only(std::vector<Action> actions) {
  MachineSetPlan out;
  out.plan.actions = std::move(actions);
  return out;
}

// spec.replicas is set here.
MachineSetPlan plan_sized(const MachineSetSnapshot& s) {
  const bool deleting = s.set->metadata.deleting();
  if (s.channel && s.channel->unknown && !deleting) {
    MachineSetPlan waiting;
    write_status(s, status_without_versions(s), waiting, true);
    return waiting;
  }
  auto revisions = plan_revisions(s);
  if (revisions.undecided && !deleting && s.orphan_revisions.empty()) {
    MachineSetPlan waiting;
    write_status(s, status_while_waiting(s, *revisions.undecided), waiting, true);
    return waiting;
  }
  const bool acts = !deleting && (!stands_still(s) || is_aborted_in_pause(s, revisions));
  if (acts && !s.orphan_revisions.empty()) return only(adopt_revisions(s));
  if (acts && revisions.is_new()) {
    // The revision is stored before the status names it, so that the status never names one that doesn't exist.
    if (s.refused_revision) return report_unrecorded(s, std::move(revisions));
    return only(std::move(revisions.actions));
  }
  const auto facts = judge(s, revisions);
  if (deleting) return tear_down(s, revisions, facts);
  if (!acts) return stay_paused(s, revisions, facts);
  if (!s.cluster.sight.seen) return wait_for_sight(s, revisions, facts);
  auto planned = plan_machines(s, std::move(revisions), facts);
  if (auto first = catch_up(s, planned.plan)) return {.plan = std::move(*first), .status = {}};
  return planned;
}

MachineSetSnapshot with_template(MachineSetSnapshot s, api::MachineTemplate t) {
  auto set = std::make_shared<api::MachineSet>(*s.set);
  set->spec.template_ = std::move(t);
  s.set = std::move(set);
  return s;
}

MachineSetSnapshot with_replicas(MachineSetSnapshot s, std::int64_t replicas) {
  auto set = std::make_shared<api::MachineSet>(*s.set);
  set->spec.replicas = replicas;
  s.set = std::move(set);
  return s;
}

}  // namespace

MachineSetPlan plan_in_full(const MachineSetSnapshot& s) {
  if (!s.fresh) {
    MachineSetPlan wait;
    wait.plan.again = stale_again;
    return wait;
  }
  const auto& set = *s.set;
  if (!set.metadata.deleting() && !set.metadata.has_finalizer(api::finalizer::machine_set)) return only({add_finalizer(set)});
  if (auto fill = fill_in_replicas(s)) return only({std::move(*fill)});
  if (auto back = template_of_way_back(s)) return plan_in_full(with_template(s, std::move(*back)));
  if (!set.spec.replicas) return plan_sized(with_replicas(s, replicas_of(s)));
  // An abort during a pause doesn't carry out a scaling that waits for its end.
  const auto& before = set.status.desired_replicas;
  if (stands_still(s) && before && before != set.spec.replicas && is_aborted_in_pause(s, plan_revisions(s)))
    return plan_sized(with_replicas(s, *before));
  return plan_sized(s);
}

reconcile::Plan plan(const MachineSetSnapshot& snapshot) {
  auto out = plan_in_full(snapshot);
  if (out.status) record_decisions(snapshot, *out.status, out.plan.actions);
  mark_deletions(snapshot, out.plan.actions);
  out.plan.rest = reconcile::rest_after(snapshot.machines.size());
  return std::move(out.plan);
}

}  // namespace endstate::machine_set
