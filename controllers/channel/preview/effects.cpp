#include "controllers/channel/preview/effects.hpp"

#include <algorithm>
#include <memory>

#include "controllers/model/addons.hpp"

namespace endstate::channel {
namespace {

template <class T>
T& own_copy(Ref<T>& object) {
  auto copy = std::make_shared<T>(*object);
  object = copy;
  return *copy;
}

Ref<api::Cluster>& cluster_in(ChannelSnapshot& s, const reconcile::Key& key) {
  return *std::ranges::find_if(s.clusters,
                               [&](const auto& c) { return c->metadata.name == key.name && c->metadata.name_space == key.name_space; });
}

bool is_set_of(const api::MachineSet& set, const reconcile::Key& cluster) {
  return set.spec.cluster_name == cluster.name && set.metadata.name_space == cluster.name_space;
}

void reach_addon(const api::PackageSlot& slot, WallTime now, api::Cluster& cluster) {
  const auto is_it = [&](const auto& entry) { return entry.name == slot.name; };
  auto addon = *addons::entry_named(cluster.spec.addons, slot.name);
  addon.version_ref = slot.version_ref;
  api::AddonStatus status;
  status.name = slot.name;
  status.rollout = {slot.version_ref.name, addons::revision_of(addon), api::AddonResult::complete, 0, now};
  std::erase_if(cluster.status.addons, is_it);
  std::erase_if(cluster.status.control_plane.addons, is_it);
  cluster.status.addons.push_back(std::move(status));
  cluster.status.control_plane.addons.push_back(std::move(addon));
}

}  // namespace

std::vector<Ref<api::MachineSet>> sets_in(const ChannelSnapshot& s, const reconcile::Key& cluster) {
  std::vector<Ref<api::MachineSet>> out;
  std::ranges::copy_if(s.sets, std::back_inserter(out), [&](const auto& set) { return is_set_of(*set, cluster); });
  return out;
}

std::vector<reconcile::Key> carry_out(const ChannelPlan& plan, ChannelSnapshot& s) {
  std::vector<reconcile::Key> begun;
  if (plan.plan.status) own_copy(s.channel).status = plan.status;
  for (const auto& action : plan.plan.actions) {
    if (action.get<reconcile::write::Delete>() != nullptr)
      std::erase_if(s.approvals, [&](const auto& a) { return a->metadata.name == action.name; });
    const auto* write = action.get<reconcile::write::ApplyStatus>();
    if (write == nullptr) continue;
    const auto& part = *write->status.as<ClusterChannelStatus>();
    auto& cluster = own_copy(cluster_in(s, action.key()));
    const bool is_new = part.channel != cluster.status.channel;
    cluster.status.channel = part.channel;
    std::erase_if(cluster.status.conditions, [](const auto& c) { return c.type == api::condition::subscribed; });
    std::ranges::copy(part.conditions, std::back_inserter(cluster.status.conditions));
    if (is_new && turn_of(cluster) != nullptr && turn_of(cluster)->result == api::TurnResult::none) begun.push_back(action.key());
  }
  std::erase_if(s.clusters, [](const auto& c) { return !c->spec.channel_ref && !c->status.channel; });
  return begun;
}

void reach_turn(const reconcile::Key& key, ChannelSnapshot& s) {
  auto& cluster = own_copy(cluster_in(s, key));
  const auto& release = turn_of(cluster)->release;
  if (!has_control_plane(cluster)) {
    auto& plane = cluster.status.control_plane;
    plane.package_version = release.control_plane;
    plane.upgrade_plan.clear();
    std::erase_if(cluster.status.addons, [](const api::AddonStatus& addon) { return !addon.rollout; });
    for (auto& addon : cluster.status.addons) addon.package_version = release.control_plane;
    cluster.status.history.push_back({.package_version = release.control_plane, .end_time = s.now, .result = api::ReleaseResult::complete});
  }
  if (!has_class(cluster)) {
    auto resolved = cluster.status.resolved ? *cluster.status.resolved : api::Resolved();
    resolved.cluster_class = turn_of(cluster)->cluster_class->name;
    cluster.status.class_rollout = api::ClassRollout{resolved.cluster_class, api::ClassResult::complete, s.now};
    cluster.status.resolved = std::move(resolved);
  }
  if (!has_number(cluster)) {
    auto resolved = cluster.status.resolved ? *cluster.status.resolved : api::Resolved();
    resolved.kubernetes_version = given_number(cluster);
    resolved.progress = {};
    cluster.status.resolved = std::move(resolved);
  }
  while (const auto* slot = addons::lacking_addon(cluster, release.addons)) reach_addon(*slot, s.now, cluster);
  for (auto& set : s.sets) {
    if (!is_set_of(*set, key) || has_packages(*set, release)) continue;
    api::ChannelPackages has{.reached = true, .reached_time = s.now};
    for (const auto& slot : set->spec.template_.spec.packages)
      if (auto version = api::version_in(release.packages, slot.name); is_from_channel(slot) && !version.empty())
        has.packages.push_back({slot.name, {std::move(version)}});
    has.current_packages = has.packages;
    auto& status = own_copy(set).status;
    status.channel = std::move(has);
    if (status.replicas == 0) status.replicas = status.ready_replicas = set->spec.replicas.value_or(0);  // it has waited for its versions
    status.rollout = api::RolloutStatus{.phase = api::RolloutPhase::complete};
  }
}

}  // namespace endstate::channel
