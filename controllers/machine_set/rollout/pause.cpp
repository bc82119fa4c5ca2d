// A rollout waits for another set, for the pre-flight, for the end of a step's pause, and for a person if hosts were lost.
#include <algorithm>
#include <chrono>
#include <utility>

#include "apis/v1alpha1/reasons/backup.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/machine_set/checks/preflight.hpp"
#include "controllers/machine_set/rollout/rollout_state.hpp"
#include "controllers/model/turn.hpp"

namespace endstate::machine_set {
namespace {

using std::chrono::seconds;

// Says whether the sets that this one waits for wait for this one. If none of them is Complete, no rollout of them would ever begin.
bool waits_in_a_ring(const MachineSetSnapshot& s) {
  if (!s.after) return false;
  const auto is_through = [](const Ref<api::MachineSet>& set) {
    return !set->status.rollout || set->status.rollout->phase == api::RolloutPhase::complete;
  };
  const auto& last = s.after_that.empty() ? s.after : s.after_that.back();
  const auto& back_to = last->spec.rollout.after;
  return back_to && back_to->name == s.set->metadata.name && !is_through(s.after) &&
         std::none_of(s.after_that.begin(), s.after_that.end(), is_through);
}

std::string ring_text(const MachineSetSnapshot& s) {
  if (s.after_that.empty())
    return "this set and MachineSet " + s.after->metadata.name.str() + " wait for each other: take rollout.after out of one of them";
  std::string names = s.after->metadata.name.str();
  for (const auto& set : s.after_that) names += " for " + set->metadata.name.str();
  return "MachineSets wait for each other in a ring: this one for " + names + " for this one; take rollout.after out of one of them";
}

// Returns nothing if the other set is Complete and has our version in every slot that both have.
std::optional<Problem> waits_for_set(const MachineSetSnapshot& s) {
  const auto& after = s.set->spec.rollout.after;
  if (!after) return std::nullopt;
  const auto& name = after->name;
  const auto problem_with = [&](const std::string& why) { return Problem{api::reason::waiting_for_set, why, "MachineSet", name}; };
  if (name == s.set->metadata.name) return problem_with("rollout.after names this set itself");
  if (!s.after) return problem_with("MachineSet " + name.str() + ", which rollout.after names, doesn't exist");
  const auto& other = *s.after;
  const auto& st = other.status;
  const bool is_complete = st.rollout && st.rollout->phase == api::RolloutPhase::complete && st.current_revision == st.update_revision &&
                           st.observed_generation == other.metadata.generation;
  if (!is_complete && waits_in_a_ring(s)) return problem_with(ring_text(s));
  if (!is_complete) return problem_with("MachineSet " + name.str() + " isn't Complete yet");
  for (const auto& slot : s.set->spec.template_.spec.packages)
    for (const auto& theirs : channel::packages_of(other))
      if (theirs.name == slot.name && !(theirs.version_ref == slot.version_ref))
        return problem_with("MachineSet " + name.str() + " has " + theirs.version_ref.name.str() + " in slot " + slot.name.str() +
                            ", not " + slot.version_ref.name.str());
  return std::nullopt;
}

bool has_failed_check(const std::vector<api::PreflightStatus>& checks) {
  return std::any_of(checks.begin(), checks.end(), [](const auto& c) { return c.result == api::PreflightResult::failed; });
}

void report_skipped_checks(RolloutState& r, const std::vector<api::PreflightCheck>& skipped) {
  std::string names;
  for (const auto check : skipped) names.append(names.empty() ? "" : ", ").append(reconcile::name_of(check));
  auto& history = r.plan.history;
  if (!history.empty() && history.back().revision == r.update) history.back().skipped_preflight = skipped;
  r.note(false, api::reason::preflight_skipped, "a user had these pre-flight checks of revision " + r.update.str() + " skipped: " + names);
}

// The members of a control plane get another kubeadm only when their Cluster has its backup, and kubelets that fit.
bool waits_for_cluster(RolloutState& r) {
  const auto& cluster = r.s.cluster;
  if (cluster.member_set != r.s.set->metadata.name || !cluster.cleared_kubeadm) return false;
  const auto kubeadm = kubeadm_of(*r.s.set);
  if (kubeadm == *cluster.cleared_kubeadm || std::ranges::none_of(r.s.machines, [&](const auto& m) { return is_upgraded_by(*m, kubeadm); }))
    return false;
  const auto& by = cluster.blocked_by;
  reconcile::look_again(r.plan.again, seconds(5));
  pause_rollout(r,
                {api::reason::waiting_for_control_plane, by ? by->message.str() : "the Cluster prepares its upgrade", "Cluster",
                 r.s.set->spec.cluster_name},
                by && by->reason != api::reason::backup_pending);
  return true;
}

bool passes_preflight(RolloutState& r) {
  const auto* to = r.revisions.find(r.update);
  if (!to) return false;  // can't happen: the template's own revision is always there
  auto preflight = plan_preflight(r.s, r.revisions.find(r.plan.current), *to);
  const auto before = std::exchange(r.plan.status.preflight, std::move(preflight.checks));
  for (auto& q : preflight.queries) r.plan.queries.push_back(std::move(q));
  if (before.empty())
    for (const auto& name : preflight.unknown)
      r.note(true, api::reason::unknown_preflight_check,
             "the annotation " + std::string(api::annotation::skip_preflight) + " names " + name +
                 ", which is no pre-flight check: it skips nothing. The checks are " + preflight_check_names());
  if (preflight.problem) {
    reconcile::look_again(r.plan.again, std::chrono::ceil<seconds>(preflight.again));
    pause_rollout(r, *preflight.problem, preflight.needs_person);
    if (preflight.problem->reason == api::reason::preflight_failed && !has_failed_check(before))
      r.note(true, api::reason::preflight_failed, preflight.problem->message);
    return false;
  }
  if (waits_for_cluster(r)) return false;
  if (!preflight.skipped.empty()) report_skipped_checks(r, preflight.skipped);
  return true;
}

}  // namespace

void pause_rollout(RolloutState& r, Problem problem, bool needs_person) {
  auto& plan = r.plan;
  plan.status.phase = api::RolloutPhase::paused;
  plan.status.message = problem.message;
  plan.need = 0;
  (needs_person ? plan.stalled : plan.waiting) = std::move(problem);
}

void pause_for_lost_hosts(RolloutState& r, const RevisionTally& tally) {
  const auto& name = tally.lost->machine->metadata.name;
  pause_rollout(r,
                {api::reason::machines_lost,
                 std::to_string(tally[Standing::lost]) + " machines were lost with their hosts while they got revision " + r.update.str() +
                     ", the first is " + name.str() + ": repair or delete them, or annotate endstate.dev/promote: " + r.update.str(),
                 "Machine", name},
                true);
}

bool may_begin(RolloutState& r) {
  if (const auto before_us = waits_for_set(r.s)) {
    pause_rollout(r, *before_us, waits_in_a_ring(r.s));
    return false;
  }
  return passes_preflight(r);
}

bool is_pause_over(RolloutState& r, const ResolvedStep& step) {
  const auto& pause = *step.spec->pause;
  const auto waited = r.s.since(r.plan.status.pause_start_time);
  const bool promotion = pause.type == api::PauseType::promotion;
  const auto limit = promotion ? api::promotion_timeout(pause) : pause.seconds.value_or(seconds(0));
  if (waited >= limit) {
    if (promotion)
      reject_update(r, api::reason::promotion_timed_out, "no one promoted it within " + reconcile::format_duration(limit), false);
    return !promotion;
  }
  reconcile::look_again(r.plan.again, limit - waited);
  const auto what = promotion ? "waits for the annotation endstate.dev/promote: " + r.update.str() + "/" + step.name.str()
                              : "pauses until " + reconcile::format_rfc3339(r.s.now + limit - waited);
  pause_rollout(
      r, {promotion ? api::reason::waiting_for_promotion : api::reason::step_pause, "step " + step.name.str() + " " + what, {}, {}}, false);
  return false;
}

}  // namespace endstate::machine_set
