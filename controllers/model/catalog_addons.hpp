// The add-ons of the catalog's ClusterPackageVersions are rolled out as AddonVersions, which the operator makes of them. Pure.
#pragma once
#include "apis/v1alpha1/addon_version.hpp"
#include "apis/v1alpha1/cluster.hpp"

namespace endstate::addons {

// Their names follow from their content. A hand-written package has none.
std::vector<v1alpha1::AddonVersion> catalog_versions(const v1alpha1::ClusterPackageVersion& package);

// Says whether the rollout can fail. Nobody has chosen a version of the catalog, so it is blamed only if the add-on has worked until then.
bool is_on_trial(const v1alpha1::Cluster& cluster, const v1alpha1::AddonStatus& addon);

}  // namespace endstate::addons
