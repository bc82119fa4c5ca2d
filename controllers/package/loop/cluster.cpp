#include "controllers/package/loop/cluster.hpp"

#include <set>

#include "apis/v1alpha1/cluster.hpp"
#include "controllers/common/fresh.hpp"
#include "controllers/model/turn.hpp"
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

constexpr reconcile::Index clusters_by_version = reconcile::index<api::Cluster>("cluster-package", [](const api::Cluster& c, auto& emit) {
  for (const auto& name : versions_of(c)) emit(name);
});

void cluster_changed(const View&, std::string_view, const api::Cluster* before, const api::Cluster* after, const Enqueue& enqueue) {
  const auto names = [](const api::Cluster* c) { return c ? versions_of(*c) : std::set<std::string>(); };
  const auto old_names = names(before), new_names = names(after);
  for (const auto& n : old_names)
    if (!new_names.contains(n)) enqueue({{}, n});
  for (const auto& n : new_names)
    if (!old_names.contains(n)) enqueue({{}, n});
}

}  // namespace

const reconcile::Kind& ClusterPackageLoop::kind() const { return kind_of<api::ClusterPackageVersion>; }

std::function<reconcile::Plan()> ClusterPackageLoop::observe(const reconcile::Snapshot& given, const Key& key) const {
  const auto version = given.view.get<api::ClusterPackageVersion>("", {}, key.name);
  if (!version) return nullptr;
  auto s = snapshot_of(version, std::chrono::floor<std::chrono::seconds>(given.now.wall));
  for (const auto& c : given.view.by_index<api::Cluster>("", clusters_by_version, key.name)) {
    ++s.users;
    if (s.first_users.size() < max_users)
      s.first_users.push_back({.kind = "Cluster", .name_space = c->metadata.name_space, .name = c->metadata.name});
  }
  add_channels(given.view, s);
  s.complete = is_fresh<api::Cluster, api::ReleaseChannel>(given.view);
  if (!s.complete) s.unknown = "the meta cluster's caches are not up to date";
  return [s = std::move(s)] { return plan(s); };
}

std::vector<reconcile::Source> ClusterPackageLoop::sources() const {
  return {reconcile::own_kind<api::ClusterPackageVersion>(), reconcile::source<api::Cluster>(cluster_changed), channel_source(kind())};
}

}  // namespace endstate::package
