// RolloutPlan is what one pass decides about a rollout. plan_rollout (rollout/plan_rollout.hpp) makes it; the plans of updates, replicas
// and status follow it. It has a header of its own, so that its readers don't depend on the code that makes it.
#pragma once
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "controllers/machine_set/problem.hpp"
#include "controllers/machine_set/snapshot.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::machine_set {

struct RolloutPlan {
  enum class Direction : std::uint8_t { forward, restore, rollback };  // rollout/plan_rollout.hpp explains them
  Direction direction = Direction::restore;
  api::RolloutStatus status;
  Text current;  // the current revision, as it is after this pass
  std::vector<api::RejectedRevision> rejected;
  std::vector<api::ChangeRecord> history;
  api::HandledWords handled;

  // What may change now.
  std::int64_t need = 0;         // so many more machines may get the update revision
  std::int64_t quota = 0;        // so many machines may have it in all; Recreate uses this number
  std::int64_t unwell_need = 0;  // so many of `need` may be unavailable ones, which may never show whether it works
  bool first_step = false;       // canaries: available machines are updated first
  bool last_step = false;        // machines without a host and unresponsive ones are updated too
  std::int64_t excess = 0;       // so many machines with the update revision go back: by a partition, or as replaced canaries
  std::int64_t beyond_step = 0;  // so many more machines have been given the update revision than the step asks for
  bool all_back = false;         // every machine without the current revision goes back to it
  Text new_machines;             // revision of new machines
  Text rejected_mark;            // the update revision is rejected: what machines that go back are marked with (settings/settings.hpp)

  std::optional<std::chrono::seconds> again;
  std::optional<Problem> waiting;          // for a pause, a promotion or another set: nothing is wrong
  std::optional<Problem> stalled;          // needs a person, or a change elsewhere
  std::vector<reconcile::Action> actions;  // annotations to remove, retries of machines, Jobs of probes
  std::vector<reconcile::Query> queries;   // of the pre-flight, of a step's analysis, and who asked for the change
  std::vector<reconcile::EventNote> events;
  std::vector<reconcile::MetricNote> metrics;

  bool is_way_back() const { return all_back && status.phase == api::RolloutPhase::rolling_back; }
  bool is_rejected(const Text& revision) const {
    for (const auto& r : rejected)
      if (r.revision == revision) return true;
    return false;
  }
};

// Returns the `action` of a rollout's events. Events of one reason and one action become a series that shows only the first one's note, so
// each step of each revision has an action of its own.
inline std::string event_action(const api::RolloutStatus& at) {
  return "Rollout" + (at.revision.empty() ? "" : "/" + at.revision.str()) + (at.step.empty() ? "" : "/" + at.step.str());
}

}  // namespace endstate::machine_set
