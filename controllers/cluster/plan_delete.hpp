// Decides how a Cluster is deleted: only when no machines belong to it, unless an annotation allows deleting them with it. Pure.
#pragma once
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "controllers/cluster/snapshot.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::cluster {

inline constexpr std::size_t max_actions = 100;  // per pass

struct ClusterDeletionPlan {
  std::vector<reconcile::Action> actions;
  bool done = false;  // nothing is left: the cluster is disconnected, and the finalizer is removed
  std::string_view reason;
  std::string message;                               // what the deletion waits for
  bool stalled = false;                              // whether a user must act before it continues
  std::optional<reconcile::PermitRequest> permit{};  // for the guarded actions
  bool waits = false;                                // whether it waits for objects that are being deleted
};

// The annotation endstate.dev/delete-protection decides:
//   Always      Nothing is deleted. The admission policy already refuses the DELETE; this is for clusters without that policy.
//   Cascading   First the MachineSets are deleted, then the Machines, then the Cluster.
//   (absent)    The Cluster waits until a user has deleted its MachineSets and Machines.
ClusterDeletionPlan plan_delete(const ClusterSnapshot& s);

}  // namespace endstate::cluster
