// The one answer to whether a Cluster runs the versions of its turn: control plane, add-ons and machines together. Pure.
#pragma once
#include <span>
#include <string>

#include "controllers/model/turn.hpp"

namespace endstate::channel {

struct ClusterRun {
  bool reached = false;  // every part has ended its change
  WallTime reached_time{};
  // Of a Cluster that has reached them. Each is for people, and empty if there is nothing to say.
  std::string behind{};   // the machines that have other versions all the same
  std::string unwell{};   // what has become unwell since the first attempt began
  WallTime well_since{};  // when that began or, if nothing is unwell, when it ended
};

// The turn must exist. `sets` are those of the Cluster.
ClusterRun run_of(const api::Cluster& cluster, std::span<const api::MachineSet* const> sets);

// Says whether the add-on still has the objects of another ClusterPackageVersion than this one.
inline bool is_behind(const api::AddonStatus& addon, const Text& version) {
  return !addon.package_version.empty() && !(addon.package_version == version);
}

// Each says whether the part shows that the versions of the Cluster's turn work: it follows the channel, and they run there.
bool is_witness(const api::Cluster& cluster, bool with_addons);
bool is_witness(const api::Cluster& cluster, const api::PackageSlot& addon);
bool is_witness(const api::MachineSet& set);            // on at least half of its machines
bool is_witness_of_number(const api::MachineSet& set);  // the same, for a set of kubeadm's nodes in a Cluster that takes the number

}  // namespace endstate::channel
