// The conditions of a Cluster that say whether its add-ons run: AddonsAvailable, and AddonsRestarted while a CA is replaced. Pure.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "controllers/cluster/addons/snapshot.hpp"

namespace endstate::addons {

// Returns a condition of the Cluster with its times. It keeps the stored lastTransitionTime if the status is the same.
api::Condition cluster_condition(const api::Cluster& cluster, std::string_view type, api::ConditionStatus status, std::string_view reason,
                                 std::string_view message, reconcile::WallTime now);

// Returns whether all pods of the control plane trust the cluster's next CA, which doesn't sign yet.
bool awaits_next_ca(const api::Cluster& cluster);

// Returns the two conditions, and adds the queries for them to the plan. `addons` is the status that this pass writes, which gets their
// health, and `changed` the last time at which a workload was applied. A stored condition stays until there is a newer answer.
std::vector<api::Condition> pod_conditions(const AddonsSnapshot& snapshot, std::vector<api::AddonStatus>& addons,
                                           reconcile::MonoTime changed, reconcile::Plan& plan);

}  // namespace endstate::addons
