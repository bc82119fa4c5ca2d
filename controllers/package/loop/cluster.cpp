#include "controllers/package/loop/cluster.hpp"

#include <set>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/names.hpp"
#include "controllers/common/fresh.hpp"
#include "controllers/model/addons.hpp"
#include "controllers/model/turn.hpp"
#include "controllers/package/loop/bundle.hpp"
#include "controllers/package/loop/channels.hpp"
#include "controllers/package/plan.hpp"

namespace endstate::package {
namespace {

using reconcile::Enqueue, reconcile::Key, reconcile::kind_of, reconcile::View;

std::set<std::string> versions_of(const api::Cluster& c) {
  const auto& plane = c.status.control_plane;
  std::set<std::string> names;
  const auto add = [&](const Text& name) {
    if (!name.empty()) names.insert(name.str());
  };
  if (c.spec.control_plane.machine_set_ref) return names;  // its steps name packages of machines
  if (c.spec.package_version) add(c.spec.package_version->name);
  add(plane.package_version);
  if (const auto* turn = channel::turn_of(c); turn && channel::follows(c))
    add(turn->release.control_plane), add(turn->previous.control_plane);
  for (const auto& step : plane.upgrade_plan) {
    if (step.state == api::PlanStepState::done && !(step.to == plane.package_version)) add(step.to);  // pods may still have this version
    if (step.state != api::PlanStepState::done) add(step.to), add(step.from);
  }
  return names;
}

std::set<std::string> addon_versions_of(const api::Cluster& c) {
  std::set<std::string> names;
  for (const auto* list : {&c.spec.addons, &c.status.control_plane.addons})
    for (const auto& addon : *list) names.insert(version_of(addon).str());
  for (const auto& rollout : c.status.control_plane.addon_rollouts)
    if (rollout.last_good) names.insert(version_of(*rollout.last_good).str());
  if (const auto* turn = channel::turn_of(c))
    for (const auto* content : {&turn->release, &turn->previous})
      for (const auto& slot : content->addons)
        if (addons::follows_channel(c, slot.name)) names.insert(slot.version_ref.name.str());
  names.erase("");
  return names;
}

template <class Version>
constexpr bool is_addon = std::is_same_v<Version, api::AddonVersion>;

template <class Version>
std::set<std::string> used_by(const api::Cluster* c) {
  return c == nullptr ? std::set<std::string>() : is_addon<Version> ? addon_versions_of(*c) : versions_of(*c);
}

template <class Version>
constexpr reconcile::Index clusters_by_version = reconcile::index<api::Cluster>(is_addon<Version> ? "addon-version" : "cluster-package",
                                                                                [](const api::Cluster& c, auto& emit) {
                                                                                  for (const auto& name : used_by<Version>(&c)) emit(name);
                                                                                });

template <class Version>
void cluster_changed(const View&, std::string_view, const api::Cluster* before, const api::Cluster* after, const Enqueue& enqueue) {
  const auto old_names = used_by<Version>(before), new_names = used_by<Version>(after);
  for (const auto& n : old_names)
    if (!new_names.contains(n)) enqueue({{}, n});
  for (const auto& n : new_names)
    if (!old_names.contains(n)) enqueue({{}, n});
}

void bundled_package_changed(const View& view, std::string_view, const api::MachinePackageVersion* before,
                             const api::MachinePackageVersion* after, const Enqueue& enqueue) {
  if (before != nullptr && after != nullptr) return;
  for (const auto& version : view.list<api::ClusterPackageVersion>(""))
    if (version->metadata.annotations.has(api::annotation::bundled_packages)) enqueue(version->metadata.key());
}

}  // namespace

template <class Version>
std::string_view ClusterVersionLoop<Version>::name() const {
  return is_addon<Version> ? "addon_version" : "cluster_package";
}

template <class Version>
const reconcile::Kind& ClusterVersionLoop<Version>::kind() const {
  return kind_of<Version>;
}

template <class Version>
std::function<reconcile::Plan()> ClusterVersionLoop<Version>::observe(const reconcile::Snapshot& given, const Key& key) const {
  const auto version = given.view.get<Version>("", {}, key.name);
  if (!version) return nullptr;
  auto s = snapshot_of(version, std::chrono::floor<std::chrono::seconds>(given.now.wall));
  for (const auto& c : given.view.by_index<api::Cluster>("", clusters_by_version<Version>, key.name)) {
    ++s.users;
    if (s.first_users.size() < max_users)
      s.first_users.push_back({.kind = "Cluster", .name_space = c->metadata.name_space, .name = c->metadata.name});
  }
  add_channels(given.view, s);
  s.complete = is_fresh<api::Cluster, api::ReleaseChannel>(given.view);
  if (!s.complete) s.unknown = "the meta cluster's caches are not up to date";
  if (!is_addon<Version>) read_bundle(given.view.list<api::MachinePackageVersion>(""), s);
  return [s = std::move(s)] { return plan(s); };
}

template <class Version>
std::vector<reconcile::Source> ClusterVersionLoop<Version>::sources() const {
  std::vector<reconcile::Source> out{reconcile::own_kind<Version>(), reconcile::source<api::Cluster>(cluster_changed<Version>),
                                     channel_source(kind())};
  if (!is_addon<Version>) out.push_back(reconcile::source<api::MachinePackageVersion>(bundled_package_changed));
  return out;
}

template class ClusterVersionLoop<api::ClusterPackageVersion>;
template class ClusterVersionLoop<api::AddonVersion>;

}  // namespace endstate::package
