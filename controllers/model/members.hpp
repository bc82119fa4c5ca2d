// The members of a control plane on machines: the Machines of the set that the Cluster names. Pure.
#pragma once
#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/machine.hpp"

namespace endstate {

// Annotation of a MachineSet until `adopt` has ended. Whoever deletes it meanwhile gets the nodes back as they are.
inline constexpr std::string_view unfinished_adoption = "endstate.dev/adopting";

inline bool is_member(const v1alpha1::Machine& m, const reconcile::Text& member_set) {
  return !member_set.empty() && m.metadata.labels.get(v1alpha1::label::set_name) == member_set.view();
}
inline bool is_member(const v1alpha1::Machine& m, const v1alpha1::Cluster* cluster) {
  return cluster != nullptr && is_member(m, member_set_of(cluster->spec.control_plane));
}

// Returns whether the Machine's deletion leaves its node running. A Cluster's deletion never destroys its etcd: the workers need it to
// the end, and the last member couldn't report its wipe.
inline bool is_given_back(const v1alpha1::Machine& m, const reconcile::Text& member_set, bool is_cluster_deleted) {
  return m.metadata.annotations.has(v1alpha1::kubeadm::orphan) || (is_cluster_deleted && is_member(m, member_set));
}

// Returns the uid of the existing Node that the Machine takes over, or "". A kubelet can write to neither of the two objects.
inline std::string_view adopted_node(const v1alpha1::Machine& m, const v1alpha1::Host* host) {
  const auto own = m.metadata.annotations.get(v1alpha1::annotation::adopt_node);
  return own.empty() && host != nullptr ? host->metadata.annotations.get(v1alpha1::annotation::adopt_node) : own;
}

}  // namespace endstate
