#include "controllers/cluster/addons/settings.hpp"

#include <algorithm>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/addons.hpp"
#include "controllers/cluster/operations.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/addons.hpp"
#include "controllers/model/catalog_addons.hpp"
#include "controllers/model/turn.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::addons {

namespace {

using reconcile::Text;
using v1alpha1::AddonResult, v1alpha1::AddonRollout, v1alpha1::ClusterAddon;
using AddonList = std::vector<ClusterAddon>;
using AddonSlots = std::vector<v1alpha1::PackageSlot>;

bool is_same_list(const AddonList& a, const AddonList& b) { return std::is_permutation(a.begin(), a.end(), b.begin(), b.end()); }
bool is_revision(const std::optional<ClusterAddon>& a, const ClusterAddon& b) { return a && revision_of(*a) == revision_of(b); }

// Nodes that have started as clients of reflectors would lose their routes in a full mesh.
void keep_reflectors(const v1alpha1::Cluster& cluster, AddonList& addons) {
  const int count = wanted_reflectors(cluster);
  if (count == 0) return;
  auto network = std::ranges::find_if(addons, [](const ClusterAddon& a) { return a.name == network_addon; });
  if (network == addons.end() && addons.size() < v1alpha1::max_cluster_addons) network = addons.insert(network, {.name = network_addon});
  if (network != addons.end() && enabled(*network) && !has_own_versions(*network) && reflectors_in(&*network) == 0)
    network->values.set(reflectors_value, std::to_string(count));
}
bool asks_for_full_mesh(const v1alpha1::Cluster& cluster) {
  const auto* network = entry_named(cluster.spec.addons, network_addon);
  return network != nullptr && enabled(*network) && network->values.has(reflectors_value) && reflectors_in(network) == 0;
}

AddonSlots catalog_slots_so_far(const v1alpha1::Cluster& cluster) {
  AddonSlots out;
  for (const auto& addon : cluster.status.control_plane.addons) {
    const auto* rollout = entry_named(cluster.status.control_plane.addon_rollouts, addon.name);
    const auto& last = rollout != nullptr && rollout->rejected && has_catalog_version(*rollout->rejected) ? *rollout->rejected : addon;
    if (has_catalog_version(last)) out.push_back({addon.name, {version_of(last)}});
  }
  return out;
}
AddonSlots catalog_slots(const cluster::ClusterSnapshot& s) {
  const auto package = s.hosted.packages.find(package_of(*s.cluster).view());
  if (package == s.hosted.packages.end()) return catalog_slots_so_far(*s.cluster);
  AddonSlots out;
  for (const auto& version : catalog_versions(*package->second)) out.push_back({version.spec.addon_name, {version.metadata.name}});
  return out;
}
void give_catalog_version(const v1alpha1::PackageSlot& slot, AddonList& addons) {
  auto entry = std::ranges::find(addons, slot.name, &ClusterAddon::name);
  if (entry == addons.end() && addons.size() < v1alpha1::max_cluster_addons) entry = addons.insert(entry, {.name = slot.name});
  if (entry != addons.end() && enabled(*entry) && !has_own_versions(*entry)) entry->version_ref = slot.version_ref;
}

// Returns the spec's list with the versions of the channel and of the catalog. If the channel gives none now, an add-on keeps its own, or
// the one that it has lost.
AddonList requested_addons(const v1alpha1::Cluster& cluster, const AddonSlots& of_channel, const AddonSlots& of_catalog) {
  const auto& plane = cluster.status.control_plane;
  auto out = cluster.spec.addons;
  for (auto& addon : out) {
    if (!is_from_channel(addon)) continue;
    auto version = v1alpha1::version_in(of_channel, addon.name);
    const auto* rollout = entry_named(plane.addon_rollouts, addon.name);
    if (version.empty()) version = rollout != nullptr && rollout->rejected ? version_of(*rollout->rejected) : Text();
    if (version.empty()) version = version_in_force(cluster, addon.name);
    if (!version.empty()) addon.version_ref = {version};
  }
  // A disabled add-on may have been replaced by the user's own, which its objects would overwrite. One with versions goes only on request.
  for (const auto& had : plane.addons)
    if (entry_named(out, had.name) == nullptr && (!enabled(had) || (has_own_versions(had) && !has_catalog_version(had))) &&
        out.size() < v1alpha1::max_cluster_addons)
      out.push_back(had);
  keep_reflectors(cluster, out);
  for (const auto& slot : of_catalog) give_catalog_version(slot, out);
  return out;
}

// The permit of the control plane's upgrade also holds for the versions that its package brings, but for no edit of their values, and for
// no second try.
AddonList with_package_versions(const v1alpha1::Cluster& cluster, const AddonList& wanted, const AddonSlots& of_catalog) {
  auto present = cluster.status.control_plane.addons;
  const auto upgraded = cluster.status.history.empty() ? reconcile::WallTime{} : cluster.status.history.back().end_time;
  const auto is_dropped = [&](const ClusterAddon& a) { return has_catalog_version(a) && entry_named(of_catalog, a.name) == nullptr; };
  for (auto& addon : present)
    if (is_dropped(addon) && std::ranges::count(wanted, addon) == 0) addon.version_ref.reset();
  std::erase_if(present, [&](const auto& a) { return a == ClusterAddon{.name = a.name} && entry_named(wanted, a.name) == nullptr; });
  for (const auto& slot : of_catalog) {
    const auto* status = entry_named(cluster.status.addons, slot.name);
    const auto* now = entry_named(present, slot.name);
    if (now != nullptr && has_catalog_version(*now) && status != nullptr && status->rollout && upgraded != reconcile::WallTime{} &&
        status->rollout->start_time > upgraded)
      continue;
    auto next = present;
    for (auto& addon : next)
      if (addon.name == slot.name && has_catalog_version(addon)) addon.version_ref.reset();
    give_catalog_version(slot, next);
    if (const auto* entry = entry_named(next, slot.name); entry != nullptr && std::ranges::count(wanted, *entry) > 0) present = next;
  }
  return present;
}

bool is_left_for_good(const AddonRollout& rollout, const ClusterAddon& addon) {
  return std::ranges::count(rollout.left_for_good, version_of(addon)) > 0;
}

AddonList without_rejected(const v1alpha1::Cluster& cluster, AddonList addons, const std::vector<AddonRollout>& rollouts) {
  for (auto& addon : addons) {
    const auto* rollout = entry_named(rollouts, addon.name);
    const auto* present = in_force(cluster, addon.name);
    if (rollout != nullptr && rollout->last_good && is_revision(rollout->rejected, addon)) addon = *rollout->last_good;
    if (rollout != nullptr && present != nullptr && is_left_for_good(*rollout, addon)) addon = *present;
  }
  return addons;
}

// A later turn with the same version is the channel's next attempt.
bool is_tried_again(const v1alpha1::Cluster& cluster, const ClusterAddon& requested, const AddonRollout& rollout) {
  const auto* turn = channel::turn_of(cluster);
  if (turn == nullptr || turn->start_time <= rollout.rejected_time) return false;
  return is_from_channel(requested) || (blames_catalog(rollout) && channel::follows(cluster) && !turn->rollback.value_or(false) &&
                                        turn->release.control_plane == package_of(cluster));
}

bool is_past_return(const v1alpha1::Cluster& cluster, const ClusterAddon& present) {
  const auto* status = entry_named(cluster.status.addons, present.name);
  return status != nullptr && status->rollout && status->rollout->revision == revision_of(present) && status->rollout->irreversible;
}
// Other values of the same version can still be taken back.
void give_up_way_back(AddonRollout& rollout, const ClusterAddon& present) {
  if (!rollout.last_good || version_of(*rollout.last_good) == version_of(present)) return;
  auto& left = rollout.left_for_good;
  if (left.size() >= v1alpha1::max_left_for_good) left.erase(left.begin());
  left.push_back(version_of(*rollout.last_good));
  rollout.last_good.reset();
}

AddonRollout judge_rollout(const cluster::ClusterSnapshot& s, const ClusterAddon& requested, reconcile::Plan& plan) {
  const auto& cluster = *s.cluster;
  const auto* stored = entry_named(cluster.status.control_plane.addon_rollouts, requested.name);
  auto out = stored != nullptr ? *stored : AddonRollout{.name = requested.name};
  const auto* present = in_force(cluster, requested.name);
  const bool has_version = present != nullptr && !version_of(*present).empty();
  const auto result = has_version ? result_of(cluster, *present) : AddonResult::none;
  const bool runs_rejected = has_version && is_revision(out.rejected, *present);
  if (has_version && is_past_return(cluster, *present)) give_up_way_back(out, *present);
  if (result == AddonResult::complete) out.last_good = *present;
  if (requested.name == network_addon && wanted_reflectors(cluster) > 0 && out.last_good && reflectors_in(&*out.last_good) == 0)
    out.last_good.reset();  // there is no way back to a full mesh
  if (!is_revision(out.rejected, requested) || (runs_rejected ? result == AddonResult::complete : is_tried_again(cluster, requested, out)))
    out = {.name = out.name, .last_good = out.last_good, .left_for_good = out.left_for_good};
  if (result != AddonResult::failed || out.rejected || !is_revision(*present, requested) || is_revision(out.last_good, requested))
    return out;
  out.rejected = *present;
  out.rejected_time = s.now;
  out.message = entry_named(cluster.status.addons, requested.name)->health.problem;
  plan.events.push_back({.warning = true, .reason = v1alpha1::reason::addon_rejected, .action = "Reject", .note = rejection_text(out)});
  return out;
}

// Returns the list in force with only those changes that take something back: no freeze holds them, and no other edit comes with them.
AddonList with_rollbacks(const v1alpha1::Cluster& cluster, AddonList present, const AddonList& wanted,
                         const std::vector<AddonRollout>& rollouts) {
  for (auto& addon : present) {
    const auto* next = entry_named(wanted, addon.name);
    if (next == nullptr || version_of(addon).empty() || version_of(*next).empty() || is_revision(addon, *next)) continue;
    const auto* rollout = entry_named(rollouts, addon.name);
    const bool can_go_back = rollout != nullptr && rollout->last_good && !is_revision(rollout->last_good, addon);
    if (can_go_back && (is_revision(rollout->last_good, *next) || result_of(cluster, addon) == AddonResult::failed))
      addon = *rollout->last_good;
    else if (is_from_channel(*next) && channel::goes_back(cluster))
      addon.version_ref = next->version_ref;
  }
  return present;
}

}  // namespace

bool settings_in_force(const v1alpha1::Cluster& cluster) {
  const auto& plane = cluster.status.control_plane;
  const auto requested = requested_addons(cluster, {}, catalog_slots_so_far(cluster));
  return is_same_list(without_rejected(cluster, requested, plane.addon_rollouts), plane.addons);
}

bool is_rolling_out(const v1alpha1::Cluster& cluster) {
  return std::ranges::any_of(cluster.status.control_plane.addons, [&](const ClusterAddon& addon) {
    const auto* status = entry_named(cluster.status.addons, addon.name);
    if (has_catalog_version(addon) && (status == nullptr || !is_on_trial(cluster, *status))) return false;
    return !version_of(addon).empty() && result_of(cluster, addon) == AddonResult::none;
  });
}

SettingsPlan plan_settings(const cluster::ClusterSnapshot& s, const v1alpha1::ControlPlaneStatus& status, reconcile::Plan& plan) {
  const auto& cluster = *s.cluster;
  if (std::ranges::any_of(cluster.status.operations, [](const auto& op) { return op.component == settings_component; }))
    reconcile::look_again(plan.again, cluster::lock_shortest);  // nothing else ends the lock
  SettingsPlan out{.addons = status.addons};
  const auto of_catalog = catalog_slots(s);
  const auto requested = requested_addons(cluster, s.channel_addons, of_catalog);
  for (const auto& addon : requested) {
    if (!has_own_versions(addon)) continue;
    auto rollout = judge_rollout(s, addon, plan);
    if (out.rejection.empty()) out.rejection = rejection_text(rollout);
    if ((rollout.rejected && !blames_catalog(rollout)) || is_left_for_good(rollout, addon)) out.blames_settings = true;
    if (is_left_for_good(rollout, addon))
      out.rejection = "add-on " + addon.name.str() + " can't return to " + version_of(addon).str() + ", because it has had a version " +
                      "that is irreversible. It keeps " + version_in_force(cluster, addon.name).str();
    if (rollout.last_good || rollout.rejected || !rollout.left_for_good.empty()) out.rollouts.push_back(std::move(rollout));
  }
  for (const auto& addon : cluster.status.addons)
    if (!addon.unconfirmed.empty()) out.unconfirmed = "add-on " + addon.name.str() + " " + addon.message.str();
  if (wanted_reflectors(cluster) > 0 && asks_for_full_mesh(cluster)) {
    out.rejection = "the add-on network can't go back to a full mesh: set its value reflectors to a number from 2 to 9";
    out.blames_settings = true;
  }
  const auto wanted = without_rejected(cluster, requested, out.rollouts);
  if (is_paused(cluster)) return out;
  const auto present = with_package_versions(cluster, wanted, of_catalog);
  if (present != cluster.status.control_plane.addons) {
    out.addons = present;
    return out;
  }
  if (is_same_list(wanted, present)) return out;
  const bool exists =
      cluster.spec.control_plane.type != v1alpha1::ControlPlaneType::hosted || !cluster.status.control_plane.package_version.empty();
  const auto taken_back = with_rollbacks(cluster, present, wanted, out.rollouts);
  const bool is_rollback = taken_back != present;
  if (exists && plan.permit) {
    // A freeze may hold an update of the control plane for days.
    if (!is_rollback || plan.permit->operation != v1alpha1::operation::control_plane_update) return out;
    std::erase_if(plan.actions, [](const reconcile::Action& a) { return a.guarded; });
  }
  out.addons = is_rollback ? taken_back : wanted;
  if (!exists) return out;
  const auto& meta = cluster.metadata;
  const auto* turn = channel::turn_of(cluster);
  auto change = turn != nullptr ? reconcile::format_rfc3339(turn->start_time) : "";
  for (const auto& addon : out.addons) change += revision_of(addon);
  plan.permit = {.cluster = meta.key(),
                 .operation = is_rollback ? v1alpha1::operation::control_plane_rollback : v1alpha1::operation::control_plane_update,
                 .subject = meta.key(),
                 .subject_uid = meta.uid,
                 .revision = reconcile::hash_of(change),
                 .attempt = meta.generation.value_or(0),
                 .component = settings_component,
                 .lasts = std::chrono::seconds(60)};  // its lock may end before the guard has seen it
  return out;
}

}  // namespace endstate::addons
