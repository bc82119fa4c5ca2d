// Plans the add-ons of a cluster: its AddonVersions that are in force and, in a Hosted cluster, endstate's own one, which machines and
// their agents need, and those of the ClusterPackageVersion that was last released successfully (package_of). Pure.
//
//   gate     Nothing of an AddonVersion is changed before it is known what that deletes (gate.hpp).
//   apply    endstate applies manifests itself (applier.hpp), and Helm installs charts (release.hpp).
//   prune    An object that the add-on no longer has is deleted after the others were applied (pruner.hpp).
//
// A Cluster's settings (settings.hpp) give the values of the add-ons. One that they disable is removed.
//
// An AddonVersion waits for no other add-on. Those of the ClusterPackageVersion may pass objects to each other, so they are pruned only
// when all of them are applied.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "controllers/cluster/addons/snapshot.hpp"

namespace endstate::addons {

bool has_templates(const api::ClusterPackageVersion& version);

reconcile::Plan plan(const AddonsSnapshot& snapshot);

struct AddonsPlan {
  reconcile::Plan plan;
  std::vector<api::AddonStatus> addons;
  std::vector<api::Condition> conditions;
};
AddonsPlan plan_in_full(const AddonsSnapshot& snapshot);

}  // namespace endstate::addons
