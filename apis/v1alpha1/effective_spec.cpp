#include "apis/v1alpha1/effective_spec.hpp"

#include <algorithm>

#include "apis/v1alpha1/release_channel.hpp"
#include "reconcile/json/fill_in.hpp"

namespace endstate::v1alpha1 {
namespace {

void add_flags(std::vector<Text>& own, const std::vector<Text>& defaults) {
  const auto name_of_flag = [](const Text& flag) { return flag.view().substr(0, flag.view().find('=')); };
  std::vector<Text> all;
  std::ranges::copy_if(defaults, std::back_inserter(all),
                       [&](const Text& flag) { return std::ranges::count(own, name_of_flag(flag), name_of_flag) == 0; });
  own.insert(own.begin(), all.begin(), all.end());
}

// The fields of exposure, authentication, audit and encryption depend on each other, so each of these is taken as a whole.
void fill_in_control_plane(ControlPlane& plane, ControlPlane defaults) {
  if (plane.exposure) defaults.exposure.reset();
  if (plane.authentication) defaults.authentication.reset();
  if (plane.audit) defaults.audit.reset();
  if (plane.encryption) defaults.encryption.reset();
  if (plane.components && defaults.components)
    for (const auto part : {&ClusterComponents::etcd, &ClusterComponents::kube_api_server, &ClusterComponents::kube_controller_manager,
                            &ClusterComponents::kube_scheduler})
      add_flags((*plane.components.*part).args, (*defaults.components.*part).args);
  reconcile::fill_in(plane, defaults);
}

// Only a Hosted control plane's package version has add-ons.
void fill_in_addons(ClusterSpec& spec, const std::vector<ClusterAddon>& defaults) {
  for (auto addon : defaults) {
    const auto own = std::ranges::find(spec.addons, addon.name, &ClusterAddon::name);
    if (own == spec.addons.end()) {
      const bool can_have_it = spec.control_plane.type == ControlPlaneType::hosted || addon.version_ref || addon.from_channel;
      if (can_have_it) spec.addons.push_back(std::move(addon));
      continue;
    }
    if (own->version_ref || own->from_channel) addon.version_ref.reset(), addon.from_channel.reset();
    reconcile::fill_in(*own, addon);
  }
}

ControlPlane chosen_control_plane(const ChosenValues& chosen, const ControlPlane& given) {
  ControlPlane out;
  out.replicas = chosen.replicas;
  out.components = chosen.components;
  if (chosen.etcd_replicas || !chosen.etcd_size.empty()) out.etcd = {chosen.etcd_replicas, {{}, chosen.etcd_size, {}}, {}};
  if (!chosen.priority_class.empty()) out.placement.emplace().priority_class_name = chosen.priority_class;
  if (chosen.tunnel_port) out.tunnel = {chosen.tunnel_port};
  if (chosen.exposure) out.exposure.emplace().type = *chosen.exposure;
  const auto& exposure = given.exposure ? given.exposure : out.exposure;
  if (chosen.port && exposure && exposure->type == ExposureType::node_port) out.endpoint = {chosen.host, chosen.port};
  return out;
}

void fill_in_network(ClusterSpec& spec, const ChosenValues& chosen) {
  if (chosen.pods.empty() && chosen.services.empty()) return;
  auto& network = spec.cluster_network ? *spec.cluster_network : spec.cluster_network.emplace();
  if (network.pods.cidr_blocks.empty() && !chosen.pods.empty()) network.pods.cidr_blocks = {chosen.pods};
  if (network.services.cidr_blocks.empty() && !chosen.services.empty()) network.services.cidr_blocks = {chosen.services};
}

}  // namespace

// A partition stands in the place of steps, and a selector that was merged would select neither's hosts.
void fill_in_pool(PoolSettings& pool, PoolSettings defaults) {
  std::erase_if(defaults.packages, [&](const auto& slot) { return std::ranges::count(pool.packages, slot.name, &TemplateSlot::name) > 0; });
  if (pool.host_selector) defaults.host_selector.reset();
  if (pool.validation) defaults.validation.reset();
  if (!pool.rollout.steps.empty() || pool.rollout.partition) defaults.rollout.steps.clear(), defaults.rollout.partition.reset();
  if (pool.rollout.type && pool.rollout.type != defaults.rollout.type) defaults.rollout.max_surge.reset();
  reconcile::fill_in(pool, defaults);
}

ClusterSpec effective_spec(const ClusterSpec& written, const Resolved& resolved) {
  auto spec = written;
  if (awaits_class(written, resolved) && resolved.own_settings) {
    spec.addons = resolved.own_settings->addons;
    if (spec.control_plane.type == ControlPlaneType::hosted) spec.control_plane = resolved.own_settings->control_plane;
  }
  for (auto& pool : spec.workers) fill_in_pool(pool, resolved.class_spec.workers);
  fill_in_addons(spec, resolved.class_spec.addons);
  if (spec.control_plane.type != ControlPlaneType::hosted) return spec;
  for (const auto& addon : resolved.chosen.addons) {  // they are values of the catalog's add-ons
    const auto own = std::ranges::find(spec.addons, addon.name, &ClusterAddon::name);
    if (own == spec.addons.end() || (enabled(*own) && !has_own_versions(*own))) fill_in_addons(spec, {addon});
  }
  fill_in_control_plane(spec.control_plane, resolved.class_spec.control_plane);
  fill_in_control_plane(spec.control_plane, chosen_control_plane(resolved.chosen, spec.control_plane));
  fill_in_network(spec, resolved.chosen);
  if (takes_version_from_channel(written))
    spec.package_version = {{}, true};
  else if (!written.kubernetes_version.empty() && !resolved.package_version.empty())
    spec.package_version = {resolved.package_version};
  return spec;
}

bool needs_resolving(const Cluster& cluster) {
  const auto& written = written_spec(cluster);
  const auto& turn = cluster.status.channel;
  const auto& plane = written.control_plane;
  const bool encrypts = plane.encryption || cluster.status.control_plane.encryption;
  if (plane.type == ControlPlaneType::machines && (plane.components || plane.authentication || plane.audit || encrypts)) return true;
  return cluster.status.resolved || is_short(written) || !written.kubernetes_version.empty() || written.class_ref ||
         written.expected_nodes || !written.workers.empty() || (turn && (turn->cluster_class || turn->kubernetes_version)) ||
         cluster.metadata.annotations.has(annotation::resolved);
}

bool is_resolved(const Cluster& cluster) {
  const auto& resolved = cluster.status.resolved;
  return !needs_resolving(cluster) ||
         (resolved && resolved->complete.value_or(false) && resolved->observed_generation == cluster.metadata.generation);
}

Text set_name_of(const Cluster& cluster, const WorkerPool& pool) {
  return pool.machine_set_name.empty() ? Text(cluster.metadata.name.str() + "-" + pool.name.str()) : pool.machine_set_name;
}

void complete(Cluster& cluster) {
  if (!needs_resolving(cluster)) return;
  if (!cluster.written) cluster.written = std::make_shared<const ClusterSpec>(cluster.spec);
  cluster.spec = effective_spec(*cluster.written, cluster.status.resolved ? *cluster.status.resolved : Resolved());
}

// While the number stands for nothing yet, it is taken as the name of a package version, which doesn't exist.
void complete(ReleaseChannel& channel) {
  auto& release = channel.spec.release;
  if (release.kubernetes_version.empty()) return;
  const auto& found = channel.status.resolved;
  const bool is_found = found && found->kubernetes_version == release.kubernetes_version && !found->control_plane.empty();
  release.control_plane = {{is_found ? found->control_plane : release.kubernetes_version}};
  if (!is_found) return;
  for (const auto& slot : found->packages)
    if (version_in(release.packages, slot.name).empty()) release.packages.push_back(slot);
}

}  // namespace endstate::v1alpha1
