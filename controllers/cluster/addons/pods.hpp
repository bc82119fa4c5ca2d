// Looks at the pods of an AddonVersion's workload that lacks some. Pure.
#pragma once
#include "controllers/cluster/addons/snapshot.hpp"
#include "controllers/cluster/addons/workloads.hpp"
#include "reconcile/kube/core.hpp"

namespace endstate::addons {

std::string why_not_running(const reconcile::Pod& pod);  // in the words of its kubelet or of the scheduler; "": they give none

// Adds the reason of a pod to the first serious fault of each add-on. It also deletes the pods that a failed version has left in a
// StatefulSet, which would wait for them for ever.
void explain_by_pods(const AddonsSnapshot& s, const std::vector<api::AddonStatus>& addons, WorkloadsReport& report, reconcile::Plan& plan);

}  // namespace endstate::addons
