// plan() decides what to do about a MachineSet now. It is pure, takes O(machines), and is level-triggered: if only some of its actions are
// carried out, the next pass goes on from there. Its parts are in revisions.hpp and in the folder rollout: plan_rollout.hpp (the steps),
// updates.hpp (which machines are updated) and replicas.hpp (how many there are). The folders consent and settings say what a
// person's word stops, and what needs no rollout.
#pragma once
#include "controllers/machine_set/snapshot.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::machine_set {

reconcile::Plan plan(const MachineSetSnapshot& snapshot);

// The same with the status as a value, for tests and for the preview of a change. Without a status none is written.
struct MachineSetPlan {
  reconcile::Plan plan;
  std::optional<v1alpha1::MachineSetStatus> status;
};
MachineSetPlan plan_in_full(const MachineSetSnapshot& snapshot);

// Counters in the status are written at most so often, so that 2,000 machines that become Ready cost a few status writes, not 2,000.
inline constexpr std::chrono::milliseconds settle{1'500};

}  // namespace endstate::machine_set
