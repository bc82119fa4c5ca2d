// Functions about a Machine or a Cluster that several loops use. How a machine is doing is said in controllers/model/verdict.hpp. Pure.
#pragma once
#include <string>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate {

// Returns the connection to the cluster that has the Cluster's Nodes, Pods, HostAssignments and agents' Leases. "" is the meta cluster
// itself. A Hosted cluster is never the meta cluster.
inline std::string connection_of(const v1alpha1::Cluster& c) {
  const auto& plane = c.spec.control_plane;
  if (plane.type != v1alpha1::ControlPlaneType::hosted && reconcile::is_known(plane.type) && !plane.kubeconfig_secret) return {};
  return c.metadata.name_space.str() + "/" + c.metadata.name.str();
}

// Returns whether machines can join the cluster. A Hosted cluster needs endstate's own add-on first (controllers/cluster/addons/).
inline bool takes_machines(const v1alpha1::Cluster& c) {
  if (c.spec.control_plane.type != v1alpha1::ControlPlaneType::hosted) return true;
  for (const auto& a : c.status.addons)
    if (a.name == v1alpha1::builtin_addon) return !a.hash.empty();
  return false;
}

// Returns whether no pod can run in the cluster. Only a Hosted one has no other nodes than its Machines.
inline bool has_no_nodes(const v1alpha1::Cluster& c) {
  return c.spec.control_plane.type == v1alpha1::ControlPlaneType::hosted && (!c.status.machines || c.status.machines->ready_replicas == 0);
}

// Returns the revision that a Machine should have: that of its MachineSet or, without a set, a hash of its packages.
inline std::string desired_revision(const v1alpha1::Machine& m) {
  if (const auto given = m.metadata.labels.get(v1alpha1::label::revision); !given.empty()) return std::string(given);
  std::string canonical;
  reconcile::encode_to(canonical, reconcile::type_of<std::vector<v1alpha1::PackageSlot>>, &m.spec.packages.items());
  return reconcile::hash_of(canonical);
}

inline bool is_paused(const v1alpha1::Machine& m) {
  return m.spec.paused.value_or(false) || m.metadata.annotations.has(v1alpha1::annotation::paused);
}
inline bool is_paused(const v1alpha1::Cluster& c) {
  return c.spec.paused.value_or(false) || c.metadata.annotations.has(v1alpha1::annotation::paused);
}

// ---- the protocol with the agents ----

// Returns whether the agent ignores the spec because it has followed a later one, as after a restore of the cluster's etcd.
inline bool is_ignored(const v1alpha1::HostAssignment& a) {
  return a.status.kept && a.status.kept->sequence >= a.spec.sequence.value_or(0);
}

// Returns whether the agent of an assignment that it ignores says what the host has now. That report, too, may be from a backup.
inline bool reports_kept(const v1alpha1::HostAssignment& a, const v1alpha1::Machine& m) {
  return is_ignored(a) && a.status.kept->sequence >= m.status.assignment_sequence.value_or(0);
}

// Returns whether the agent has observed the current spec. If it doesn't write observedGeneration, only the revision is compared.
inline bool is_observed(const v1alpha1::HostAssignment& a) {
  if (is_ignored(a)) return true;
  if (!(a.status.observed_revision == a.spec.revision)) return false;
  return !a.status.observed_generation || !a.metadata.generation || *a.status.observed_generation >= *a.metadata.generation;
}

// Returns whether the agent manages nothing of the machine any more: it has observed the state Released or Orphaned, and has no packages.
inline bool is_wiped(const v1alpha1::HostAssignment& a) {
  return has_ended(a.spec.state) && a.status.observed_generation && a.metadata.generation &&
         *a.status.observed_generation >= *a.metadata.generation && a.status.packages.empty();
}

}  // namespace endstate
