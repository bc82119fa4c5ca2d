// plan_replicas() keeps the number of machines: it creates missing ones, in parallel, and deletes surplus ones. If none is missing or too
// many, it deletes those that their Repairs want to have replaced by machines on other hosts.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "controllers/machine_set/facts.hpp"
#include "controllers/machine_set/problem.hpp"
#include "controllers/machine_set/revisions.hpp"
#include "controllers/machine_set/rollout_plan.hpp"
#include "controllers/machine_set/snapshot.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::machine_set {

struct ReplicasPlan {
  std::vector<reconcile::Action> actions;
  std::vector<const MachineFact*> going;  // deleted by this pass: no other plan edits them any more
  std::int64_t missing = 0, surplus = 0;
  std::optional<Problem> problem;  // why it can't make or delete them
};

// There is a hard cap: the set never has more machines than replicas plus maxSurge (for Recreate, while it replaces machines). Machines
// that are being deleted count, because they still have their hosts.
//
// `blocked` says why no machine may be created now (no cluster, an unknown package). `kept` places are reserved for machines that are being
// adopted. At most `room` actions.
ReplicasPlan plan_replicas(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts, const RolloutPlan& rollout,
                           const std::optional<Problem>& blocked, std::int64_t kept, std::size_t room);

}  // namespace endstate::machine_set
