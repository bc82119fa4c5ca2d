// Puts an edit of a Cluster's spec.addons into force, by copying it to status.controlPlane.addons, which the add-ons' loop follows. A part
// of the cluster loop's plan. Pure.
//
// An edit can replace or delete the pods of every node, and no release's permit covers it. So it needs the permit ControlPlaneUpdate, and
// is stored together with that operation's lock (controllers/cluster/operations.hpp). A cluster that is being created needs none.
#pragma once
#include <string_view>

#include "apis/v1alpha1/cluster.hpp"
#include "controllers/cluster/hosted/plan_hosted.hpp"

namespace endstate::addons {

inline constexpr std::string_view settings_component = "addons";  // of the permit and the lock

bool settings_in_force(const v1alpha1::Cluster& cluster);  // another order of the list is no edit

// If the plan requests another permit already, the edit waits for a later pass.
void plan_settings(const v1alpha1::Cluster& cluster, cluster::HostedPlan& plan);

}  // namespace endstate::addons
