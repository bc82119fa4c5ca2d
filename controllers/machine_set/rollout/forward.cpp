// The template's revision is new, and machines get it step by step.
#include <algorithm>
#include <utility>

#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "apis/v1alpha1/reasons/replica_failure.hpp"
#include "controllers/machine_set/channel/channel.hpp"
#include "controllers/machine_set/checks/analysis.hpp"
#include "controllers/machine_set/checks/audit.hpp"
#include "controllers/machine_set/rollout/refusals.hpp"
#include "controllers/machine_set/rollout/rollout_state.hpp"
#include "controllers/model/consent.hpp"

namespace endstate::machine_set {
namespace {

using api::RolloutPhase;

// Finds out who asked for the change. The API server knows that only until the next edit of the set, so it is asked at the beginning.
void learn_editor(RolloutState& r) {
  auto* change = r.open_record();
  if (!change || !change->field_manager.empty() || r.s.now - change->start_time > ask_editor_for) return;
  const auto& editor = editor_of_update(r.s, r.revisions);
  if (!editor) return r.plan.queries.push_back(ask_editor(*r.s.set));
  if (editor->manager.empty()) return;
  change->field_manager = editor->manager;
  change->request_time = editor->time;
  r.note(false, api::reason::rollout_requested,
         "revision " + r.update.str() + " was asked for by " + change->field_manager.str() + " at " +
             reconcile::format_rfc3339(change->request_time));
}

void enter_step(RolloutState& r, std::size_t index, std::int64_t reached) {
  auto& st = r.plan.status;
  st.step = r.steps[index].name;
  st.step_start_time = r.s.now;
  st.pause_start_time = {};
  st.analysis.reset();
  st.last_progress_time = r.s.now;
  r.note(false, api::reason::step_started,
         "step " + st.step.str() + " of revision " + r.update.str() + ", " + std::to_string(reached) + " machines have it" + r.asked_by());
}

void complete_rollout(RolloutState& r) {
  auto& plan = r.plan;
  plan.status.phase = RolloutPhase::complete;
  plan.status.step = {};
  plan.status.analysis.reset();
  plan.status.message = {};
  plan.current = r.update;
  plan.new_machines = r.update;
  plan.need = 0;
  r.count_permits();
  r.note(false, api::reason::rollout_complete, r.who_has(r.update) + r.asked_by());
  end_change(plan, api::ChangeResult::complete, {}, r.s.now);
}

// Says whether there is no machine to try the revision on. A set that wants machines and couldn't make any doesn't begin with its old
// revision, which may be the cause: machines with a package that doesn't exist would get no hosts, and the first step would never end.
bool has_no_machine(const RolloutState& r) {
  if (r.replicas == 0) return r.facts.live.empty();
  const auto& before = r.s.set->status;
  return r.facts.total() == 0 && r.s.orphans.empty() && before.replicas == 0 && before.rollout &&
         before.rollout->revision == r.plan.current && !reconcile::is_true(before.conditions, api::condition::ready);
}

// ---- the machines of a step ----

// Returns the end of a message: the first unhealthy machine and what is wrong with it, or nothing.
std::string name_unhealthy(const RevisionTally& tally) {
  if (!tally.unhealthy) return {};
  const auto& m = *tally.unhealthy->machine;
  std::string signs;
  for (const auto& sign : m.status.signs)
    signs.append(signs.empty() ? ": " : ", ").append(sign.type.view()).append("=").append(reconcile::name_of(sign.status));
  return "; machine " + m.metadata.name.str() + " is unhealthy" + signs;
}

// Judges the health of the updated machines, which counts from the beginning of the step.
bool is_health_good(RolloutState& r, const ResolvedStep& step, const RevisionTally& tally) {
  if (!step.spec || !step.spec->analysis || !step.spec->analysis->health) return true;
  auto& analysis = r.plan.status.analysis;
  if (!analysis) analysis.emplace();
  analysis->step = step.name;
  analysis->unhealthy = tally[Standing::unhealthy];
  analysis->restarts = tally.restarts;
  const auto bad = judge_health(*step.spec, tally[Standing::unhealthy], tally.at, tally.restarts);
  if (bad) reject_update(r, api::reason::health_degraded, "step " + step.name.str() + ": " + *bad + name_unhealthy(tally), false);
  return !bad;
}

// Says whether the API server refuses the writes that this rollout needs. An in-place rollout needs no new machines, so a quota that
// refuses them says nothing against its revision.
bool are_updates_refused(const RolloutState& r) {
  if (!r.refusal) return false;
  const bool in_place = api::type(r.rollout) == api::RolloutType::in_place;
  return (r.refusal->reason == api::reason::failed_update) == in_place;
}

// Returns false if the state of the machines has paused the rollout or rejected the revision.
bool may_go_on(RolloutState& r, const ResolvedStep& step, const RevisionTally& tally) {
  if (tally[Standing::failed] > step.max_failed) {
    reject_for_failures(r, tally);
    return false;
  }
  if (tally[Standing::lost] > 0 && tally[Standing::failed] + tally[Standing::lost] > step.max_failed) {
    pause_for_lost_hosts(r, tally);
    return false;
  }
  if (!is_health_good(r, step, tally)) return false;
  if (are_updates_refused(r) &&
      r.s.since(std::max(r.plan.status.last_progress_time, refused_since(r.s))) >= api::progress_deadline(r.rollout)) {
    reject_update(
        r, r.refusal->reason.view(),
        "the API server has refused it for " + reconcile::format_duration(api::progress_deadline(r.rollout)) + ": " + r.refusal->message,
        false);
    return false;
  }
  return true;
}

// Before the last step the revision is tried only on machines that can show whether it works: they have a host, respond and aren't paused.
bool has_candidates(const RolloutState& r) {
  if (api::type(r.rollout) == api::RolloutType::recreate) return true;
  return std::any_of(r.facts.live.begin(), r.facts.live.end(),
                     [&](const MachineFact& f) { return !(f.revision == r.update) && f.reachable && !f.paused; });
}

// Returns a canary that still has a fault from before its update, if only such ones serve. That fault could hide one of the revision, so
// they prove nothing. In a set whose other machines have faults too, there is no better proof.
const MachineFact* doubtful_canary(const RolloutState& r) {
  if (!r.plan.first_step) return nullptr;
  const MachineFact* doubtful = nullptr;
  bool has_better = false;
  for (const auto& f : r.facts.live) {
    if (!f.steady) continue;
    if (!(f.revision == r.update))
      has_better = has_better || !f.has_faults;
    else if (f.has_faults)
      doubtful = &f;
    else
      return nullptr;
  }
  return has_better ? doubtful : nullptr;
}

bool is_step_reached(const RolloutState& r, const ResolvedStep& step, const RevisionTally& tally) {
  const auto& plan = r.plan;
  if (step.last && r.is_creation_refused()) return false;
  if (tally[Standing::pending] > 0 || plan.excess > 0) return false;
  if (plan.need > 0 && (step.last || has_candidates(r))) return false;
  const bool recreates = api::type(r.rollout) == api::RolloutType::recreate;
  if (recreates && r.facts.live_count() - tally.at > r.replicas - plan.quota) return false;
  if (recreates && step.last && r.facts.live_count() < r.replicas) return false;  // the last old machines have no successors yet
  // A large fleet always has some unhealthy machines. So the updated ones may be unhealthy to the share that maxUnavailable allows.
  const auto tolerated = allowed_unavailable(r.rollout, r.replicas) * tally.at / std::max<std::int64_t>(1, r.replicas);
  return tally[Standing::unhealthy] <= tolerated && (tally[Standing::good] > 0 || step.target == 0);
}

// ---- the end of a step ----

bool is_analysis_over(RolloutState& r, const ResolvedStep& step) {
  auto& plan = r.plan;
  auto& analysis = plan.status.analysis;
  if (!analysis) analysis.emplace();
  auto found = advance_analysis(r.s, *step.spec, r.update, r.steps_edited, *analysis);
  if (found.again) reconcile::look_again(plan.again, *found.again);
  if (found.result == AnalysisPlan::Result::passed) return true;
  if (found.result == AnalysisPlan::Result::failed) {
    reject_update(r, found.reason.view(), found.message, false);
    return false;
  }
  for (auto& q : found.queries) plan.queries.push_back(std::move(q));
  for (auto& a : found.actions) plan.actions.push_back(std::move(a));
  pause_rollout(r, {found.reason, std::move(found.message), found.kind, found.name}, found.result == AnalysisPlan::Result::inconclusive);
  return false;
}

// Says whether the pause and the analysis of a step are over. They begin when its machines are available. A promotion ends the pause, and
// another one ends the analysis (requests.cpp: end_wait).
bool is_gate_open(RolloutState& r, const ResolvedStep& step) {
  const bool promoted = r.plan.status.promoted_step == step.name;
  if (!step.spec || (promoted && !has_begun(r.plan.status.analysis))) return true;
  if (step.spec->pause && !promoted && !is_pause_over(r, step)) return false;
  if (r.plan.is_rejected(r.update)) return false;
  return !has_analysis(*step.spec) || is_analysis_over(r, step);
}

// A timed pause tries the revision only while a machine serves with it. If none does any more, the pause begins again when one is back.
void void_empty_pause(RolloutState& r, const ResolvedStep& step, const RevisionTally& tally) {
  const bool is_timed = step.spec && step.spec->pause && step.spec->pause->type != api::PauseType::promotion;
  if (is_timed && !has_begun(r.plan.status.analysis) && tally[Standing::good] == 0 &&
      tally[Standing::unhealthy] + tally[Standing::lost] + tally[Standing::resting] > 0)
    r.plan.status.pause_start_time = {};
}

// Returns whether there is another step.
bool leave_step(RolloutState& r, std::size_t index) {
  const auto& step = r.steps[index];
  record_step(r.plan, "Passed", r.s.now);
  if (step.last) {
    complete_rollout(r);
    return false;
  }
  if (index + 1 < r.steps.size()) return true;
  pause_rollout(r,
                {api::reason::partition_reached,
                 "the partition keeps " + std::to_string(r.replicas - step.target) + " machines from revision " + r.update.str(),
                 {},
                 {}},
                false);
  return false;
}

// ---- a step ----

// Sets how many machines may be updated. `shrinks` means that the step may also take the revision from machines.
void allow_updates(RolloutState& r, const ResolvedStep& step, const RevisionTally& tally, std::int64_t target, bool shrinks) {
  auto& plan = r.plan;
  // A machine that is ignored takes no place in a step: another one is updated as well. A partition counts all machines.
  const auto places = step.last ? r.facts.live_count() : target;
  plan.need = std::max<std::int64_t>(0, places - (step.last || shrinks ? tally.at : tally.counted()));
  plan.quota = step.last ? std::max(r.replicas, tally.at) : std::min(r.replicas, target + (shrinks ? 0 : tally[Standing::ignored]));
  plan.unwell_need = step.last ? plan.need : std::max<std::int64_t>(0, step.target - tally.at);
  plan.excess = shrinks ? std::max<std::int64_t>(0, tally.at - target) : 0;
  // A canary that was unavailable, and that another one has replaced, would return to service with a revision that nobody has judged.
  if (plan.first_step && !shrinks) plan.excess = std::clamp<std::int64_t>(tally.at - step.target, 0, tally.were_unavailable);
}

// Returns true if the step is passed and there is another one.
bool take_step(RolloutState& r, std::size_t index) {
  const auto& step = r.steps[index];
  auto& plan = r.plan;
  auto& st = plan.status;
  const auto tally = r.count(r.update);
  const bool shrinks = api::steps(r.rollout).empty();  // only a partition takes machines back
  const auto target = shrinks ? step.target : std::max(step.target, std::min(tally.counted(), r.replicas));
  r.set_counts(tally, target);
  plan.first_step = r.is_at_first_step();
  plan.last_step = step.last;
  plan.beyond_step = step.last ? 0 : (shrinks ? tally.at : tally.counted()) - step.target;
  if (step.last) plan.new_machines = r.update;
  void_empty_pause(r, step, tally);
  if (!may_go_on(r, step, tally)) return false;
  allow_updates(r, step, tally, target, shrinks);
  st.phase = RolloutPhase::progressing;
  st.message = "step " + step.name.str() + ": " + std::to_string(tally[Standing::good]) + " of " + std::to_string(target) +
               " machines have revision " + r.update.str() + " and are available";
  if (!is_step_reached(r, step, tally)) {
    st.message = st.message.str() + name_unhealthy(tally);
    if (tally.at == 0 && plan.need > 0 && !step.last && !has_candidates(r))
      plan.waiting =
          Problem{api::reason::no_machine_to_update,
                  "step " + step.name.str() + ": no machine with a host that answers is there to try revision " + r.update.str() + " on",
                  {},
                  {}};
    if (tally.resting && tally[Standing::resting] == tally.counted() && plan.need == 0)
      plan.waiting = host_in_maintenance(tally.resting->machine->status.host_ref->name, "no machine in service has the new revision");
    return false;
  }
  if (const auto* canary = doubtful_canary(r)) {
    st.message = st.message.str() + "; machine " + canary->machine->metadata.name.str() +
                 " has a fault that could hide one of the revision: repair or delete it";
    return false;
  }
  if (st.pause_start_time == WallTime{}) st.pause_start_time = r.s.now;
  return is_gate_open(r, step) && leave_step(r, index);
}

}  // namespace

void begin_change(RolloutState& r) {
  auto& plan = r.plan;
  if (plan.status.revision == r.update) return;
  end_change(plan, api::ChangeResult::superseded, "revision " + r.update.str() + " took its place", r.s.now);
  r.start(RolloutPhase::progressing);
  api::ChangeRecord record;
  record.revision = r.update;
  record.from = plan.current;
  record.start_time = r.s.now;
  if (const auto* to = r.revisions.find(r.update)) record.change = Text(change_text(r.revisions.find(plan.current), *to));
  r.note(false, api::reason::rollout_started, "from revision " + plan.current.str() + " to " + r.update.str() + ": " + record.change.str());
  plan.history.push_back(std::move(record));
  trim_history(plan.history);
}

void go_forward(RolloutState& r) {
  auto& st = r.plan.status;
  r.plan.direction = RolloutPlan::Direction::forward;
  begin_change(r);
  learn_editor(r);
  if (const auto* hold = hold_by_channel(r.s, r.revisions)) {
    st.pause_start_time = {};  // a step's pause begins again, so no promotion times out meanwhile
    return pause_rollout(r, *hold, false);
  }
  if (has_no_machine(r)) return complete_rollout(r);
  if (r.blocked) return pause_rollout(r, *r.blocked, false);
  if (st.step.empty()) {
    if (!may_begin(r)) return;
    enter_step(r, 0, r.count(r.update).at);
  }
  const auto at = locate_step(r.steps, st.step, st.updated);
  if (!(r.steps[at].name == st.step)) enter_step(r, at, r.count(r.update).at);
  auto hash = hash_of_steps(r.rollout);
  r.steps_edited = !st.steps_hash.empty() && !(st.steps_hash == hash);
  st.steps_hash = hash;
  for (std::size_t i = at; i < r.steps.size(); ++i) {
    if (i != at) enter_step(r, i, st.updated);
    if (!take_step(r, i)) return;
  }
}

}  // namespace endstate::machine_set
