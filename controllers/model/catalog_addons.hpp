// The add-ons of the catalog's ClusterPackageVersions are rolled out as AddonVersions, which the operator makes of them. Pure.
#pragma once
#include "apis/v1alpha1/addon_version.hpp"
#include "apis/v1alpha1/cluster.hpp"

namespace endstate::addons {

// Their names follow from their content. A hand-written package has none.
std::vector<v1alpha1::AddonVersion> catalog_versions(const v1alpha1::ClusterPackageVersion& package);

// Says whether the rollout can fail. Nobody has chosen a version of the catalog, so it is blamed only if the add-on has worked until then.
bool is_on_trial(const v1alpha1::Cluster& cluster, const v1alpha1::AddonStatus& addon);
// Says whether it is on trial, and has no result yet.
bool is_being_tried(const v1alpha1::Cluster& cluster, const v1alpha1::AddonStatus& addon);
// Says whether a version of the catalog was rejected with values that have worked with the former one.
bool blames_catalog(const v1alpha1::AddonRollout& rollout);
// Says whether the add-on still lacks its version of the package: that isn't in force, hasn't proved itself yet, or was rolled back.
bool lacks_catalog_version(const v1alpha1::Cluster& cluster, const v1alpha1::AddonStatus& addon, const reconcile::Text& version);

}  // namespace endstate::addons
