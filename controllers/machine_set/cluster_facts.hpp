// What the plans of a MachineSet need to know about its Cluster. The preview reads it the same way.
#pragma once
#include "apis/v1alpha1/cluster.hpp"
#include "controllers/machine_set/snapshot.hpp"

namespace endstate::machine_set {

// `sight` says whether the cluster's connection works at `now`.
ClusterFacts facts_of(const api::Cluster& cluster, const reconcile::Sight& sight, WallTime now, const api::MachineSet* members = nullptr);
// The same from the Cluster's own status alone, for callers without a connection to it.
ClusterFacts facts_of(const api::Cluster& cluster, WallTime now);

}  // namespace endstate::machine_set
