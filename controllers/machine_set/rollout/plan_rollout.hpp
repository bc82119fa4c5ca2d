// plan_rollout() decides how a rollout goes on: which step it is at, what may change now, and what users have asked for by annotations. It
// is a state machine whose whole state is MachineSet.status. It only decides; plan_updates (updates.hpp) chooses the machines.
//
//   forward    The template's revision is new. Machines get it step by step.
//   restore    The template's revision is the current one. Every machine without it gets it, without steps.
//   rollback   The template's revision is rejected. Machines go back to the current one, or the rollout pauses until a person decides.
#pragma once
#include <optional>

#include "controllers/machine_set/facts.hpp"
#include "controllers/machine_set/problem.hpp"
#include "controllers/machine_set/revisions.hpp"
#include "controllers/machine_set/rollout_plan.hpp"
#include "controllers/machine_set/snapshot.hpp"

namespace endstate::machine_set {

// Moves the rollout's times if the set or its cluster was paused until now, because that time doesn't count. The stored condition Paused
// says when the pause began. A new status doesn't have that condition, so it must have the moved times.
void skip_pause(const MachineSetSnapshot& s, api::RolloutStatus& st);

// `blocked` says why no machine may get the update revision now (an unknown package, the cluster). It never blocks a rollback.
RolloutPlan plan_rollout(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts,
                         const std::optional<Problem>& blocked);

}  // namespace endstate::machine_set
