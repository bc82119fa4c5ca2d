#include "controllers/model/addons.hpp"

#include "reconcile/json/encode.hpp"

namespace endstate::addons {

std::string revision_of(const v1alpha1::ClusterAddon& addon) {
  return reconcile::hash_of(reconcile::encode(v1alpha1::ClusterAddon{.name = addon.name,
                                                                     .enabled = {},
                                                                     .values = addon.values,
                                                                     .version_ref = addon.version_ref,
                                                                     .take_ownership = addon.take_ownership,
                                                                     .attempt = addon.attempt}));
}

bool follows_channel(const v1alpha1::Cluster& cluster) {
  return std::ranges::any_of(cluster.spec.addons, [](const auto& addon) { return is_from_channel(addon); });
}

bool follows_channel(const v1alpha1::Cluster& cluster, std::string_view addon) {
  const auto* found = entry_named(cluster.spec.addons, addon);
  return found != nullptr && is_from_channel(*found);
}

const v1alpha1::ClusterAddon* in_force(const v1alpha1::Cluster& cluster, std::string_view addon) {
  return entry_named(cluster.status.control_plane.addons, addon);
}

reconcile::Text version_in_force(const v1alpha1::Cluster& cluster, std::string_view addon) {
  const auto* found = in_force(cluster, addon);
  return found != nullptr ? version_of(*found) : reconcile::Text();
}

v1alpha1::AddonResult result_of(const v1alpha1::Cluster& cluster, const v1alpha1::ClusterAddon& addon) {
  const auto* status = entry_named(cluster.status.addons, addon.name);
  const bool is_about_it = status != nullptr && status->rollout && status->rollout->revision == revision_of(addon);
  return is_about_it ? status->rollout->result : v1alpha1::AddonResult::none;
}

bool has_addon(const v1alpha1::Cluster& cluster, const v1alpha1::PackageSlot& slot) {
  const auto* addon = in_force(cluster, slot.name);
  return addon != nullptr && version_of(*addon) == slot.version_ref.name && result_of(cluster, *addon) == v1alpha1::AddonResult::complete;
}

const v1alpha1::PackageSlot* lacking_addon(const v1alpha1::Cluster& cluster, const std::vector<v1alpha1::PackageSlot>& release) {
  for (const auto& slot : release)
    if (follows_channel(cluster, slot.name) && !has_addon(cluster, slot)) return &slot;
  return nullptr;
}

std::string rejection_text(const v1alpha1::AddonRollout& rollout) {
  if (!rollout.rejected) return {};
  return "add-on " + rollout.name.str() + " failed with " + version_of(*rollout.rejected).str() +
         (rollout.last_good ? ", and is rolled back to " + version_of(*rollout.last_good).str() : "") + ": " + rollout.message.str();
}

}  // namespace endstate::addons
