// What a control plane runs, what it is to run, and whether it is changing, wherever it runs. Pure.
#pragma once
#include <algorithm>
#include <string>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/machine_set.hpp"

namespace endstate {

struct ControlPlaneState {
  std::string oldest, newest;  // the Kubernetes versions that its API servers run or are getting; empty: unknown
  std::string wanted{};        // that of the upgrade under way; empty: there is none
  bool is_changing = false;    // new kubelets wait for the end
  bool has_failed = false;     // the wanted version was rejected

  bool is_between_minors() const;  // then it can only go on
  std::string summary() const;     // for people
};
// `members` is the set that the Cluster names. An edit shows there before it does in the Cluster's status. Null: it wasn't read.
ControlPlaneState control_plane_of(const v1alpha1::Cluster& cluster, const v1alpha1::MachineSet* members = nullptr);

template <class Sets>
const v1alpha1::MachineSet* members_among(const Sets& sets, const v1alpha1::Cluster& cluster) {
  const auto name = member_set_of(cluster.spec.control_plane);
  const auto found = std::ranges::find(sets, name, [](const auto& set) { return set->metadata.name; });
  return found == sets.end() ? nullptr : &**found;
}

// ---- a control plane on machines: its version is that of its members' package kubeadm ----

inline constexpr std::string_view backup_step = "backup", members_step = "members";  // of status.controlPlane.upgradePlan

struct MemberKubeadm {  // names of MachinePackageVersions; empty: none
  reconcile::Text installed{}, coming{};
  friend bool operator==(const MemberKubeadm&, const MemberKubeadm&) = default;
};
MemberKubeadm kubeadm_of(const v1alpha1::Machine& machine);
reconcile::Text kubeadm_of(const v1alpha1::MachineSet& set);
// Returns whether the Machine runs a control plane that this package would upgrade.
bool is_upgraded_by(const v1alpha1::Machine& machine, const reconcile::Text& kubeadm);
bool is_rejected(const v1alpha1::MachineSet& set);  // the revision of its template
// Returns the package kubeadm whose upgrade has passed the Cluster's gates (controllers/cluster/members/upgrade.hpp), or "".
reconcile::Text cleared_kubeadm(const v1alpha1::Cluster& cluster);

}  // namespace endstate
