// Shows the parts of a Hosted cluster as branches of its tree. Pure.
#pragma once
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "reconcile/kube/workloads.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {

// `workloads` are the cluster's Deployments and StatefulSet, or null if the user has no right to read them.
void add_control_plane(const v1alpha1::Cluster& cluster, const std::vector<reconcile::Workload>* workloads, reconcile::WallTime now,
                       TextTree& root);

}  // namespace endstate::kubectl
