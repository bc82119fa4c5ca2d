// Decides what to do about a Cluster. Pure.
//
// External: the operator connects to its API server with the kubeconfig from a Secret (without a Secret, the Cluster is the meta cluster
// itself), reports the state of the connection, counts the machines, and removes its finalizer only when nothing belongs to the Cluster any
// more. Several Clusters may share an API server.
// Hosted: the operator also runs the control plane as pods of the meta cluster (plan_hosted.hpp). If that is disabled
// (--hosted-control-planes), it changes nothing, reports that, and keeps the existing connection.
#pragma once
#include <chrono>
#include <optional>

#include "apis/v1alpha1/cluster.hpp"
#include "controllers/cluster/snapshot.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::cluster {

inline constexpr std::chrono::milliseconds settle{5'000};  // a status in which only counters of machines changed is written this late

reconcile::Plan plan(const ClusterSnapshot& snapshot);

// Like plan(), but also returns the status as a value, for tests and previews.
struct ClusterPlan {
  reconcile::Plan plan;
  std::optional<api::ClusterStatus> status;
};
ClusterPlan plan_in_full(const ClusterSnapshot& snapshot);

// Returns the connection that a process needs while it isn't the leader (reconcile::ManagerOptions::follow), so that its caches are filled
// when it takes over. It depends only on the Cluster itself.
reconcile::ConnectionRequest standby_connection(const api::Cluster& cluster);

}  // namespace endstate::cluster
