// The desired children of a Hosted cluster: the objects in the meta cluster that its control plane consists of. Pure functions from a Site
// (and, for pods, one version of a component) to whole objects, for server-side apply by one field manager. The same input gives the same
// text, and a change reaches only the pods that it concerns: a new image of the scheduler changes only the scheduler's Deployment.
//
//   <c>-apiserver                    Service: where clients reach the API server in the meta cluster
//   <c>-etcd, <c>-etcd-<i>           Services: the members' names; one each, whose address stays when its pod goes
//   <c>-etcd                         StatefulSet
//   <c>-apiserver, <c>-controller-manager, <c>-scheduler     Deployments
//   the same four names              PodDisruptionBudgets and NetworkPolicies
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "controllers/hosted/children/child.hpp"
#include "controllers/hosted/children/site.hpp"
#include "reconcile/kube/kind.hpp"
#include "reconcile/kube/workloads.hpp"

namespace endstate::cluster {

// What the pods of a component run.
struct PartVersion {
  std::string package;  // name of the ClusterPackageVersion
  v1alpha1::Component component;
  std::string trust;  // hash of the CA bundles that its programs read only when they start
};

std::vector<ChildObject> services(const Site& site);                                        // need no address
std::vector<ChildObject> guards(const Site& site);                                          // PodDisruptionBudgets, NetworkPolicies
ChildObject workload(const Site& site, ControlPlanePart part, const PartVersion& version);  // needs the addresses

// Labels that every child carries; `component` is "etcd", "apiserver", ...
reconcile::Labels child_labels(const Site& site, std::string_view component);

// Adds the flags of a package to ours. A flag of the package replaces all of ours with the same name, as a flag may be given several times.
// The order is kept, so that the same input gives the same text.
std::vector<std::string> merge_flags(std::vector<std::string> ours, const std::vector<reconcile::Text>& theirs);

}  // namespace endstate::cluster
