// RolloutState is what the parts of plan_rollout (plan_rollout.hpp) share while they plan one pass. plan_rollout.cpp begins and ends the
// pass; forward.cpp, back.cpp and pause.cpp decide what happens in it. No other file includes this header.
#pragma once
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/machine_set/checks/audit.hpp"
#include "controllers/machine_set/facts.hpp"
#include "controllers/machine_set/problem.hpp"
#include "controllers/machine_set/revisions.hpp"
#include "controllers/machine_set/rollout/steps.hpp"
#include "controllers/machine_set/rollout_plan.hpp"
#include "controllers/machine_set/snapshot.hpp"

namespace endstate::machine_set {

struct RolloutState {
  const MachineSetSnapshot& s;
  const api::Rollout& rollout;
  const Revisions& revisions;
  const Text& update;  // the revision of the template
  const Facts& facts;
  const std::optional<Problem>& blocked;  // why nothing may get the update revision now
  const std::int64_t replicas;
  const std::vector<ResolvedStep> steps;
  const std::optional<Problem> refusal;  // why the API server refuses writes of machines
  RolloutPlan plan;                      // what is decided so far; it begins as the last pass left it
  bool steps_edited = false;             // a user has edited the steps since the last pass

  // ---- questions ----

  // Says whether the rollout is at the first of several steps, whose machines are the canaries.
  bool is_at_first_step() const { return !steps.empty() && !steps.front().last && steps.front().name == plan.status.step; }
  RevisionTally count(const Text& revision) const {
    return tally_of(facts, revision,
                    {.since = plan.status.start_time,
                     .lost_since = plan.status.step_start_time,
                     .creations = api::type(rollout) == api::RolloutType::recreate,
                     .canaries = is_at_first_step()});
  }
  // Counts the machines that don't have the current revision.
  std::int64_t count_off() const {
    return std::count_if(facts.live.begin(), facts.live.end(), [&](const MachineFact& f) { return !(f.revision == plan.current); });
  }
  // Says whether machines are missing because the API server refuses to create them.
  bool is_creation_refused() const { return refusal && refusal->reason == api::reason::failed_create && facts.live_count() < replicas; }
  // Returns who asked for the update revision, as a part of a sentence; it is empty if that isn't known.
  std::string asked_by() const {
    return plan.history.empty() || !(plan.history.back().revision == update) ? "" : by_whom(plan.history.back());
  }

  std::string who_has(const Text& revision) const {
    const auto behind = std::ranges::count_if(facts.live, [](const MachineFact& f) { return f.has_node && !f.settled; });
    return "every machine has revision " + revision.str() +
           (behind == 0 ? "" : ", except " + std::to_string(behind) + " that are out of service");
  }

  // ---- changes of the plan ----

  void start(api::RolloutPhase phase) {
    plan.status = {};
    plan.status.revision = update;
    plan.status.phase = phase;
    plan.status.start_time = plan.status.last_progress_time = s.now;
  }
  void set_counts(const RevisionTally& tally, std::int64_t target) {
    auto& st = plan.status;
    st.updated = tally[Standing::good];
    st.failed = tally[Standing::failed];
    st.lost = tally[Standing::lost];
    st.target = target;
  }
  void note(bool warning, std::string_view reason, const std::string& text) {
    plan.events.push_back({.warning = warning, .reason = reason, .action = event_action(plan.status), .note = text});
  }
  // Returns the record of the change that is under way, or null if there is none.
  api::ChangeRecord* open_record() {
    if (plan.history.empty()) return nullptr;
    auto& last = plan.history.back();
    return last.revision == update && last.result == api::ChangeResult::none ? &last : nullptr;
  }
  // Grants are counted in every pass, because a machine that goes back no longer shows the revision that it was granted.
  void count_permits() {
    if (auto* change = open_record()) change->permits = std::max(change->permits, permits_seen(facts, update, change->start_time));
  }
};

// ---- forward.cpp ----

void begin_change(RolloutState& r);  // does nothing if the change to the update revision has begun already
void go_forward(RolloutState& r);    // brings the update revision to more machines

// ---- back.cpp ----

void restore_current(RolloutState& r);  // brings every machine to the update revision, which is the current one
void go_back(RolloutState& r);          // takes the update revision, which is rejected, from all machines
// Rejects the update revision and begins the way back. `by_hand` means that a person asked for it; then spec.rollout.onFailure doesn't
// matter.
void reject_update(RolloutState& r, std::string_view reason, const std::string& what, bool by_hand);
void reject_for_failures(RolloutState& r, const RevisionTally& tally);

// ---- pause.cpp ----

// Pauses the rollout. `needs_person` means that it can't go on by itself.
void pause_rollout(RolloutState& r, Problem problem, bool needs_person);
void pause_for_lost_hosts(RolloutState& r, const RevisionTally& tally);
// Says whether the first machine may get the revision. If another set or a pre-flight check is in the way, this pauses the rollout.
bool may_begin(RolloutState& r);
// Says whether the pause of a step is over. If it isn't, this pauses the rollout; if no one promoted it in time, this rejects the revision.
bool is_pause_over(RolloutState& r, const ResolvedStep& step);

}  // namespace endstate::machine_set
