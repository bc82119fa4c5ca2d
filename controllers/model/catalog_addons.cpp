#include "controllers/model/catalog_addons.hpp"

#include "apis/v1alpha1/names.hpp"
#include "controllers/model/addons.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::addons {

std::vector<v1alpha1::AddonVersion> catalog_versions(const v1alpha1::ClusterPackageVersion& package) {
  std::vector<v1alpha1::AddonVersion> out;
  if (!package.metadata.labels.has(v1alpha1::label::catalog)) return out;
  for (const auto& addon : package.spec.addons) {
    if (addon.name == v1alpha1::builtin_addon || addon.manifest.view().size() > v1alpha1::max_plain_addon) continue;
    auto& version = out.emplace_back();
    version.spec = {.addon_name = addon.name,
                    .source = "the catalog",
                    .manifest = addon.manifest,
                    .templated = addon.templated,
                    .values = addon.values};
    version.metadata.name = catalog_prefix(addon.name.view()) + reconcile::hash_of(reconcile::encode(version.spec));
  }
  return out;
}

bool is_on_trial(const v1alpha1::Cluster& cluster, const v1alpha1::AddonStatus& addon) {
  if (!addon.rollout || !is_catalog_version(addon.name.view(), addon.rollout->version)) return addon.rollout.has_value();
  const auto* past = entry_named(cluster.status.control_plane.addon_rollouts, addon.name);
  const bool was_unwell = !addon.health.problem.empty() && addon.health.since < addon.rollout->start_time;
  return past != nullptr && past->last_good && !was_unwell && cluster.status.machines && cluster.status.machines->replicas > 0;
}

}  // namespace endstate::addons
