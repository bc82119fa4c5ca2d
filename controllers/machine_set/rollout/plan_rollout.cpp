#include "controllers/machine_set/rollout/plan_rollout.hpp"

#include <algorithm>
#include <utility>

#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/common/elapsed.hpp"
#include "controllers/machine_set/rollout/refusals.hpp"
#include "controllers/machine_set/rollout/requests.hpp"
#include "controllers/machine_set/rollout/rollout_state.hpp"
#include "controllers/machine_set/rollout/steps.hpp"
#include "controllers/model/consent.hpp"

namespace endstate::machine_set {
namespace {

// Returns the plan as the last pass left it in the status.
RolloutPlan stored_rollout(const MachineSetSnapshot& s, const Revisions& revisions) {
  const auto& status = s.set->status;
  RolloutPlan plan;
  if (status.rollout && (!is_past_unknown(s) || status.current_revision == revisions.current)) plan.status = *status.rollout;
  plan.status.aborted_in_pause.reset();
  plan.current = revisions.current;
  plan.rejected = revisions.rejected;
  plan.history = status.history;
  plan.handled = status.handled;
  plan.new_machines = plan.current;
  return plan;
}

// If the clock was set back, some stored times are in the future. They are set to now: otherwise no pause would end and no failure would
// count until the clock reaches them again.
void clamp_future_times(RolloutState& r) {
  const auto not_after_now = [&](WallTime& t) { t = std::min(t, r.s.now); };
  auto& st = r.plan.status;
  for (auto* t : {&st.start_time, &st.step_start_time, &st.pause_start_time, &st.last_progress_time}) not_after_now(*t);
  if (st.analysis)
    for (auto& p : st.analysis->probes) not_after_now(p.start_time);
}

// Sets the time that progressDeadlineSeconds counts from. The end of a pause is progress too, because the phase changes. plan_status adds
// the end of a closed budget.
void note_progress(RolloutState& r, const api::RolloutStatus& before) {
  auto& st = r.plan.status;
  if (st.updated != before.updated || st.failed != before.failed || st.lost != before.lost || !(st.step == before.step) ||
      st.phase != before.phase || !(st.revision == before.revision))
    st.last_progress_time = r.s.now;
}

void choose_direction(RolloutState& r, bool asked_to_reject) {
  auto& plan = r.plan;
  if (plan.current == r.update) return restore_current(r);
  if (plan.is_rejected(r.update)) {
    // A user asks for it, so it doesn't matter what onFailure allows.
    if (asked_to_reject && plan.status.phase == api::RolloutPhase::paused) plan.status.phase = api::RolloutPhase::rolling_back;
    return go_back(r);
  }
  if (!asked_to_reject) return go_forward(r);
  begin_change(r);
  reject_update(r, api::reason::rejected_by_user, std::string(rejected_by_user_message), true);
}

}  // namespace

void skip_pause(const MachineSetSnapshot& s, api::RolloutStatus& st) {
  const auto* paused = reconcile::find_condition(s.set->status.conditions, api::condition::paused);
  if (!paused || paused->status != api::ConditionStatus::true_ || paused->last_transition_time > s.now) return;
  // To add the length of the pause could move a start over a time in which the cluster wasn't seen, and that would count then.
  const auto skip = [&](WallTime& start) {
    if (start != WallTime{}) start = began(elapsed(start, paused->last_transition_time, s.cluster.gaps), s.now, s.cluster.gaps);
  };
  skip(st.pause_start_time);
  skip(st.last_progress_time);
  if (!st.analysis) return;
  for (auto& p : st.analysis->probes)
    if (p.end_time == WallTime{}) skip(p.start_time);
}

RolloutPlan plan_rollout(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts,
                         const std::optional<Problem>& blocked) {
  const auto& rollout = s.set->spec.rollout;
  const auto replicas = api::replicas(s.set->spec);
  RolloutState r{.s = s,
                 .rollout = rollout,
                 .revisions = revisions,
                 .update = revisions.update,
                 .facts = facts,
                 .blocked = blocked,
                 .replicas = replicas,
                 .steps = resolve_steps(rollout, replicas),
                 .refusal = refusal_of(s),
                 .plan = stored_rollout(s, revisions)};
  clamp_future_times(r);
  if (!is_paused(*s.set)) skip_pause(s, r.plan.status);
  const bool asked_to_reject = apply_requests(s, revisions, r.steps, r.plan);
  const auto before = r.plan.status;
  choose_direction(r, asked_to_reject);
  r.count_permits();
  note_progress(r, before);
  return std::move(r.plan);
}

}  // namespace endstate::machine_set
