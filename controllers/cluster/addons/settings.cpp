#include "controllers/cluster/addons/settings.hpp"

#include <algorithm>

#include "apis/v1alpha1/names.hpp"
#include "controllers/cluster/operations.hpp"
#include "controllers/common/machine_state.hpp"

namespace endstate::addons {

namespace {

// A disabled add-on may have been replaced by the user's own, which its objects would overwrite.
std::vector<v1alpha1::ClusterAddon> wanted_settings(const v1alpha1::Cluster& cluster) {
  constexpr std::size_t most = 16;  // as the CRD says
  auto out = cluster.spec.addons;
  for (const auto& had : cluster.status.control_plane.addons) {
    const bool listed = std::any_of(out.begin(), out.end(), [&](const auto& one) { return one.name == had.name; });
    if (!listed && !v1alpha1::enabled(had) && out.size() < most) out.push_back(had);
  }
  return out;
}

}  // namespace

bool settings_in_force(const v1alpha1::Cluster& cluster) {
  const auto wanted = wanted_settings(cluster);
  const auto& in_force = cluster.status.control_plane.addons;
  return std::is_permutation(wanted.begin(), wanted.end(), in_force.begin(), in_force.end());
}

void plan_settings(const v1alpha1::Cluster& cluster, cluster::HostedPlan& plan) {
  const auto& running = cluster.status.operations;
  if (std::any_of(running.begin(), running.end(), [](const auto& op) { return op.component == settings_component; }))
    reconcile::look_again(plan.again, cluster::lock_shortest);  // nothing else ends the lock
  if (is_paused(cluster) || settings_in_force(cluster)) return;
  const bool exists = !cluster.status.control_plane.package_version.empty();
  if (exists && plan.permit) return;
  plan.status.addons = wanted_settings(cluster);
  if (!exists) return;
  const auto& meta = cluster.metadata;
  plan.permit = {.cluster = meta.key(),
                 .operation = v1alpha1::operation::control_plane_update,
                 .subject = meta.key(),
                 .subject_uid = meta.uid,
                 .revision = settings_component,
                 .attempt = meta.generation.value_or(0),
                 .component = settings_component};
}

}  // namespace endstate::addons
