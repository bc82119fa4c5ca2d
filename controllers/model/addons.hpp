// What a Cluster says about its add-ons that have AddonVersions: which one is in force, and how its rollout has ended. Pure.
#pragma once
#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"

namespace endstate::addons {

// Returns null if the list has no such entry.
template <class Entry>
const Entry* entry_named(const std::vector<Entry>& list, std::string_view name) {
  const auto found = std::ranges::find_if(list, [&](const Entry& entry) { return entry.name.view() == name; });
  return found == list.end() ? nullptr : &*found;
}

inline constexpr const char *storage_addon = "local-path", *network_addon = "network", *reflectors_value = "reflectors";
inline constexpr std::string_view reflector_daemons = "kube-router-reflector";
inline constexpr std::string_view reflector_label = "endstate.dev/route-reflector";  // of a Node: since when, in seconds of Unix time
inline constexpr std::chrono::minutes reflector_settles{5};                          // until all clients have a session with a new one

// Says whether the add-on of the ClusterPackageVersion has a Deployment or a DaemonSet of this name.
bool has_workload(const v1alpha1::Cluster& cluster, std::string_view addon, std::string_view name);
// Returns the number of route reflectors that these settings of the add-on network ask for; 0: none, or the value is wrong.
int reflectors_in(const v1alpha1::ClusterAddon* network);
// The same for the settings in force, if the add-on has reflectors at all.
int wanted_reflectors(const v1alpha1::Cluster& cluster);

// Returns the ClusterPackageVersion whose add-ons a cluster has: the last one that a user requested and that was released successfully. The
// versions in between, which a release over several minor versions passes through, don't count.
reconcile::Text package_of(const v1alpha1::Cluster& cluster);

// The names of the versions that the operator makes of the catalog's add-ons (catalog_addons.hpp).
inline std::string catalog_prefix(std::string_view addon) { return std::string("catalog.").append(addon).append("."); }
inline bool is_catalog_version(std::string_view addon, const reconcile::Text& name) {
  return name.view().starts_with(catalog_prefix(addon));
}
inline bool has_catalog_version(const v1alpha1::ClusterAddon& addon) { return is_catalog_version(addon.name.view(), version_of(addon)); }

// Identifies what is rolled out: the version, the values and the attempt.
std::string revision_of(const v1alpha1::ClusterAddon& addon);

bool follows_channel(const v1alpha1::Cluster& cluster);
bool follows_channel(const v1alpha1::Cluster& cluster, std::string_view addon);

const v1alpha1::ClusterAddon* in_force(const v1alpha1::Cluster& cluster, std::string_view addon);
reconcile::Text version_in_force(const v1alpha1::Cluster& cluster, std::string_view addon);
// Returns how the rollout of exactly this revision has ended.
v1alpha1::AddonResult result_of(const v1alpha1::Cluster& cluster, const v1alpha1::ClusterAddon& addon);
// Says whether the rollout of this version is complete.
bool has_addon(const v1alpha1::Cluster& cluster, const v1alpha1::PackageSlot& slot);
// Returns the first of these that the Cluster follows and doesn't have yet, or null.
const v1alpha1::PackageSlot* lacking_addon(const v1alpha1::Cluster& cluster, const std::vector<v1alpha1::PackageSlot>& release);

// Returns those versions of the add-on whose Secret the Cluster may go on reading outside of its own namespace.
std::vector<reconcile::Text> versions_with_system_secret(const v1alpha1::Cluster& cluster, std::string_view addon);

// These objects are never deleted, because that would delete other people's objects and data, too.
inline bool holds_data(std::string_view kind) {
  return kind == "Namespace" || kind == "CustomResourceDefinition" || kind == "PersistentVolumeClaim" || kind == "PersistentVolume";
}
inline bool stays(const v1alpha1::AddonObject& o) { return holds_data(o.kind.view()) || o.kept.value_or(false); }
inline std::string text_of(const v1alpha1::AddonObject& o) {
  return o.kind.str() + " " + (o.name_space.empty() ? "" : o.name_space.str() + "/") + o.name.str();
}

// Returns "" if nothing is rejected.
std::string rejection_text(const v1alpha1::AddonRollout& rollout);

}  // namespace endstate::addons
