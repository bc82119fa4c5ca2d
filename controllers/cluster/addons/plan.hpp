// Plans the add-ons of a cluster: its AddonVersions that are in force and, in a Hosted cluster, endstate's own one, which machines and
// their agents need, and those of the ClusterPackageVersion that was last released successfully (package_of). Pure.
//
//   apply    Objects are applied by server-side apply, phase by phase (addon.hpp), with the label endstate.dev/addon. Each object is added
//            to status.addons before it is applied, so none is ever forgotten.
//            Nothing of an AddonVersion is applied before all its new objects are known to belong to no other tool (ownership.hpp).
//   repair   All objects are applied again every 10 minutes, because these kinds are not cached. If nothing has changed, the API server
//            doesn't write anything. While no machine is Ready, endstate's own objects are applied more often: they may be what is missing.
//   prune    An object is deleted if its package no longer contains it, everything else has been applied, and it still has the label.
//            Namespaces, CRDs and volumes are never deleted, because they may contain other people's data. If status.addons has no place
//            for the add-on's new objects, its old ones are deleted before that.
//
// A Cluster's settings (settings.hpp) give the values of templated add-ons. One that they disable is pruned.
//
// An error in one add-on doesn't delay the others, but nothing is pruned until it is fixed.
#pragma once
#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "controllers/cluster/addons/snapshot.hpp"

namespace endstate::addons {

inline constexpr std::chrono::minutes period{10};         // between two applies of an object
inline constexpr std::chrono::seconds urgent_period{30};  // the same for endstate's own, while no machine is Ready
inline constexpr std::chrono::seconds settles{2};         // how long after the apply of a CRD its kind is served
inline constexpr std::size_t max_owner_checks = 12;

// Returns the ClusterPackageVersion whose add-ons a cluster has: the last one that a user requested and that was released successfully. The
// versions in between, which a release over several minor versions passes through, don't count.
reconcile::Text package_of(const api::Cluster& cluster);

bool has_no_ready_machine(const api::Cluster& cluster);  // although it has machines

bool has_templates(const api::ClusterPackageVersion& version);

reconcile::Plan plan(const AddonsSnapshot& snapshot);

struct AddonsPlan {
  reconcile::Plan plan;
  std::vector<api::AddonStatus> addons;
  std::vector<api::Condition> conditions;
};
AddonsPlan plan_in_full(const AddonsSnapshot& snapshot);

}  // namespace endstate::addons
