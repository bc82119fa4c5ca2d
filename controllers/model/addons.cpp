#include "controllers/model/addons.hpp"

#include "apis/v1alpha1/names.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::addons {

reconcile::Text package_of(const v1alpha1::Cluster& cluster) {
  const auto& now = cluster.status.control_plane.package_version;
  if (now.empty() || (cluster.spec.package_version && cluster.spec.package_version->name == now)) return now;
  const auto& history = cluster.status.history;
  const auto last =
      std::find_if(history.rbegin(), history.rend(), [](const auto& r) { return r.result == v1alpha1::ReleaseResult::complete; });
  return last == history.rend() ? now : last->package_version;
}

std::string revision_of(const v1alpha1::ClusterAddon& addon) {
  return reconcile::hash_of(reconcile::encode(v1alpha1::ClusterAddon{.name = addon.name,
                                                                     .enabled = {},
                                                                     .values = addon.values,
                                                                     .version_ref = addon.version_ref,
                                                                     .take_ownership = addon.take_ownership,
                                                                     .attempt = addon.attempt,
                                                                     .chart_values = addon.chart_values,
                                                                     .secret_ref = addon.secret_ref}));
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
  const auto failed = version_of(*rollout.rejected), good = rollout.last_good ? version_of(*rollout.last_good) : reconcile::Text();
  return "add-on " + rollout.name.str() + " failed with " + failed.str() +
         (rollout.last_good               ? ", and is rolled back to " + good.str() + (good == failed ? " with its former settings" : "")
          : rollout.left_for_good.empty() ? ""
                                          : ", which is irreversible and stays") +
         ": " + rollout.message.str();
}

// endstate 0.2 read the Secrets of all AddonVersions in endstate-system, and gave a rollout no start time.
std::vector<reconcile::Text> versions_with_system_secret(const v1alpha1::Cluster& cluster, std::string_view addon) {
  const auto* status = entry_named(cluster.status.addons, addon);
  if (status == nullptr || !status->rollout || cluster.metadata.name_space == v1alpha1::system_namespace) return {};
  const auto* past = entry_named(cluster.status.control_plane.addon_rollouts, addon);
  const auto last_good = past != nullptr && past->last_good ? version_of(*past->last_good) : reconcile::Text();
  auto out = status->system_secrets;
  if (status->rollout->start_time == reconcile::WallTime{}) out = {status->rollout->version, last_good};
  out.erase(std::unique(out.begin(), out.end()), out.end());
  std::erase_if(out, [&](const auto& name) { return name.empty() || (name != last_good && name != version_in_force(cluster, addon)); });
  return out;
}

bool has_workload(const v1alpha1::Cluster& cluster, std::string_view addon, std::string_view name) {
  const auto* applied = entry_named(cluster.status.addons, addon);
  const auto version = version_in_force(cluster, addon);
  return applied != nullptr && (version.empty() || is_catalog_version(addon, version)) &&
         std::ranges::any_of(applied->objects, [&](const auto& o) { return o.name == name && o.api_version == "apps/v1"; });
}

int reflectors_in(const v1alpha1::ClusterAddon* network) {
  const auto text = network != nullptr && enabled(*network) ? network->values.get(reflectors_value) : "";
  return text.size() == 1 && text[0] >= '2' && text[0] <= '9' ? text[0] - '0' : 0;
}

int wanted_reflectors(const v1alpha1::Cluster& cluster) {
  return has_workload(cluster, network_addon, reflector_daemons) ? reflectors_in(in_force(cluster, network_addon)) : 0;
}

}  // namespace endstate::addons
