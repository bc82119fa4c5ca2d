// The edits that take one Cluster and its sets to a release of the catalog. Pure.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "apis/v1alpha1/packages.hpp"
#include "controllers/model/turn.hpp"
#include "reconcile/base/result.hpp"

namespace endstate::kubectl {

struct UpgradeInput {
  reconcile::Ref<v1alpha1::Cluster> cluster;
  std::vector<reconcile::Ref<v1alpha1::MachineSet>> sets;                         // of that Cluster
  std::vector<reconcile::Ref<v1alpha1::MachinePackageVersion>> packages{};        // that exist
  std::vector<reconcile::Ref<v1alpha1::ClusterPackageVersion>> control_planes{};  // the same
  reconcile::Ref<v1alpha1::ClusterPackageVersion> target{};                       // null: only kubeadm's nodes change
  std::vector<reconcile::Ref<v1alpha1::MachinePackageVersion>> target_packages{};
  std::string version{};                            // the one of Kubernetes, if there is no target
  std::map<std::string, std::string> successors{};  // of the packages kubeadm and kubelet of adopted nodes, by their names
};

struct UpgradeEdit {
  bool is_set = false;
  std::string name, change;  // change: for people
  std::string patch;         // a JSON patch that holds only for the versions that were read
};
struct UpgradeEdits {
  std::vector<UpgradeEdit> edits;  // that of the control plane first
  std::vector<std::string> notes;
  bool leaves_kubelets = false;  // a set keeps a kubelet of another version
};
// The error says why the upgrade is refused.
reconcile::Result<UpgradeEdits> upgrade_edits(const UpgradeInput& in);

}  // namespace endstate::kubectl
