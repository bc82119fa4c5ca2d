// Chooses the route reflectors of the add-on network, and tells kube-router on each Node which role it has (docs/sizes.md). Pure.
//
// Each Node is annotated as a client, and a reflector also as a server, which wins for its own role. So no peer of a running reflector ever
// changes its kind, which kube-router wouldn't notice. A reflector's label moves it to the other DaemonSet, whose pod reads the new role.
#pragma once
#include <string_view>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::addons {

struct ReflectorsSnapshot {
  reconcile::Ref<v1alpha1::Cluster> cluster;
  std::vector<reconcile::Ref<reconcile::Node>> nodes;
  std::vector<reconcile::Ref<v1alpha1::Machine>> machines;  // for their racks, and their deletions
  reconcile::WallTime now{};
};

// Returns whether the cluster has reflectors, or no add-on network, whose roles are then removed.
bool looks_after_roles(const v1alpha1::Cluster& cluster);
// Returns whether the Machine's deletion has begun. It then waits until its Node is no reflector.
bool is_leaving(const v1alpha1::Machine& machine);
// Returns whether the plan sees no difference between the two.
bool is_alike_for_reflectors(const reconcile::Node& a, const reconcile::Node& b);

reconcile::Plan plan_reflectors(const ReflectorsSnapshot& snapshot);

}  // namespace endstate::addons
