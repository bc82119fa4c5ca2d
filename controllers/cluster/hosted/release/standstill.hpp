// Kubernetes replaces the pods of a workload by itself, so a pause of the Cluster must stop that, too: a Deployment gets spec.paused, and
// etcd's StatefulSet a partition. The pod that is being replaced finishes, and no other one begins. Pure.
#pragma once
#include <optional>

#include "controllers/cluster/hosted/children/site.hpp"
#include "reconcile/kube/workloads.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::cluster {

// Each returns nullopt if there is nothing to do. Neither needs a permit: the change of the template had one.
std::optional<reconcile::Action> stop_replacing(ControlPlanePart part, const reconcile::Workload& workload);
std::optional<reconcile::Action> go_on_replacing(ControlPlanePart part, const reconcile::Workload& workload);

}  // namespace endstate::cluster
