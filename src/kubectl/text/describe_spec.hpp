// Shows a Cluster's effective spec by where its values come from, and a ClusterClass. Pure.
#pragma once
#include "apis/v1alpha1/cluster.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {

// Adds what status.resolved says is under way or wrong, the pools, and the spec.
void add_effective_spec(const v1alpha1::Cluster& cluster, TextTree& root);
TextTree tree_of(const v1alpha1::ClusterClass& of, reconcile::WallTime now);

}  // namespace endstate::kubectl
