// What the operator makes of a Cluster's number, by its own functions (controllers/topology/). Pure.
#pragma once
#include "controllers/topology/snapshot.hpp"
#include "reconcile/base/result.hpp"

namespace endstate::kubectl {

struct UpgradePreview {
  std::string named{};                  // what spec.packageVersion must say; "": the number is enough
  std::string version{};                // the ClusterPackageVersion that a Hosted control plane gets, if that is known
  std::string lacking{};                // what the operator will add, as arguments of `catalog add`
  std::vector<std::string> behind{};    // sets that the operator leaves alone unless it is asked again
  std::vector<std::string> kept{};      // sets whose kubelets won't get the number
  std::vector<std::string> from_git{};  // sets that the operator doesn't edit, because a tool would take that back
};
// `meant` names the ClusterPackageVersion of the catalog's flags, or is "". The error says why the upgrade is refused.
reconcile::Result<UpgradePreview> preview_upgrade(const topology::TopologySnapshot& s, const std::string& number, const std::string& meant);

// The edits of the sets that are no pools, for whoever keeps these in Git. The version must be in the snapshot.
struct MovedSets {
  std::vector<std::pair<std::string, std::string>> sets{};  // a name, and its packages as JSON
  std::vector<std::string> packages{};                      // as JSON: those that they name, and that aren't stored
};
MovedSets moved_sets(const topology::TopologySnapshot& s, const std::string& number, const UpgradePreview& preview);

// Returns what the operator has still to do for the Cluster's sets, or "".
std::string work_left(const topology::TopologySnapshot& s);

}  // namespace endstate::kubectl
