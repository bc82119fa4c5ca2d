// The set's new status.
#pragma once
#include <optional>

#include "controllers/machine_set/facts.hpp"
#include "controllers/machine_set/problem.hpp"
#include "controllers/machine_set/revisions.hpp"
#include "controllers/machine_set/rollout/replicas.hpp"
#include "controllers/machine_set/rollout/updates.hpp"
#include "controllers/machine_set/rollout_plan.hpp"
#include "controllers/machine_set/settings/in_place.hpp"
#include "controllers/machine_set/snapshot.hpp"

namespace endstate::machine_set {

struct Findings {                  // what the other plans found
  std::optional<Problem> blocked;  // why no machine may get the template's revision now
  ReplicasPlan replicas;
  Updates updates;
  InPlacePlan in_place;
  std::optional<Problem> refusal;  // by the API server: ReplicaFailure
  bool paused = false;             // the set or its cluster is paused
  bool deleting = false;           // the set is being deleted
};

struct NewStatus {
  api::MachineSetStatus status;
  std::optional<std::chrono::seconds> again;  // a deadline that the status depends on
};
NewStatus plan_status(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts, RolloutPlan rollout,
                      const Findings& findings);

// "a=b,c=d", as the scale subresource wants it.
Text selector_text(const api::Labels& match_labels);

}  // namespace endstate::machine_set
