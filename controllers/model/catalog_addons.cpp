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

bool is_being_tried(const v1alpha1::Cluster& cluster, const v1alpha1::AddonStatus& addon) {
  return is_on_trial(cluster, addon) && addon.rollout->result == v1alpha1::AddonResult::none;
}

bool blames_catalog(const v1alpha1::AddonRollout& rollout) {
  const auto &bad = rollout.rejected, &good = rollout.last_good;
  return bad && good && has_catalog_version(*bad) && version_of(*bad) != version_of(*good) && bad->values == good->values;
}

bool lacks_catalog_version(const v1alpha1::Cluster& cluster, const v1alpha1::AddonStatus& addon, const reconcile::Text& version) {
  const auto present = version_in_force(cluster, addon.name);
  const auto* own = entry_named(cluster.spec.addons, addon.name);
  if (!is_catalog_version(addon.name.view(), present) || (own != nullptr && has_own_versions(*own))) return false;
  const auto* past = entry_named(cluster.status.control_plane.addon_rollouts, addon.name);
  if (present != version) return past == nullptr || !past->rejected || version_of(*past->rejected) != version || blames_catalog(*past);
  return past != nullptr && past->last_good && version_of(*past->last_good) != version && is_on_trial(cluster, addon) &&
         addon.rollout->result != v1alpha1::AddonResult::complete;
}

}  // namespace endstate::addons
