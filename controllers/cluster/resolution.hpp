// What status.resolved (controllers/topology/) means for the rest of a Cluster's status. Pure.
#pragma once
#include "apis/v1alpha1/effective_spec.hpp"
#include "controllers/cluster/snapshot.hpp"

namespace endstate::cluster {

// Sets one condition in a status that is otherwise the stored one.
void show_line(const v1alpha1::Cluster& cluster, std::string_view type, const HostedLine& line, reconcile::WallTime now,
               v1alpha1::ClusterStatus& own);
// Returns the status of a Cluster whose effective spec isn't known. `own` is the stored one: it stays, and says what is waited for.
v1alpha1::ClusterStatus status_while_unresolved(const v1alpha1::Cluster& cluster, v1alpha1::ClusterStatus own, reconcile::WallTime now);

// Returns what is under way in the pools, for the condition Reconciling, or "".
std::string progress_of_pools(const ClusterSnapshot& s);

// Returns whether the class in force has yet to reach the whole cluster.
bool is_class_rolling_out(const v1alpha1::Cluster& cluster);
// Returns status.class. The two flags are about the settings of the control plane and the add-ons.
std::optional<v1alpha1::ClassRollout> class_rollout_of(const v1alpha1::Cluster& cluster, bool are_rejected, bool are_in_force,
                                                       reconcile::WallTime now);

}  // namespace endstate::cluster
