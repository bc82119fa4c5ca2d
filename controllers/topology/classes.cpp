// Which class a Cluster has: the one that it names, else that of its channel, else the one that it had. A new one begins with the default.
#include <algorithm>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "controllers/model/addons.hpp"
#include "controllers/model/turn.hpp"
#include "controllers/topology/pass.hpp"
#include "controllers/topology/pool_set.hpp"

namespace endstate::topology {
namespace {

constexpr std::string_view standard_class = "standard";

// Returns the first field that differs and can't be changed, or "".
std::string immutable_difference(const api::ControlPlane& a, const api::ControlPlane& b) {
  const auto x = a.etcd.value_or(api::Etcd()), y = b.etcd.value_or(api::Etcd());
  const auto exposure_of = [](const api::ControlPlane& c) { return c.exposure ? std::optional(c.exposure->type) : std::nullopt; };
  if (replicas(x) != replicas(y)) return "etcd.replicas";
  if (!(x.storage.size == y.storage.size)) return "etcd.storage.size";
  if (!(x.storage.storage_class_name == y.storage.storage_class_name)) return "etcd.storage.storageClassName";
  return exposure_of(a) != exposure_of(b) ? "exposure.type" : "";
}

// An empty name takes the class away. Returns whether the Cluster has that class now.
bool take_class(TopologyPass& p, const Text& name) {
  if (name == p.next.cluster_class) return true;
  const auto* found = stored_version(p.s.classes, name);
  auto with = p.next;
  with.cluster_class = name;
  with.class_spec = found != nullptr ? found->spec : api::ClusterClassSpec();
  if (found == nullptr && !name.empty()) {
    p.problem(api::reason::class_not_found, "ClusterClass", name,
              "there is no ClusterClass " + name.str() + ": create it, or name another");
    return false;
  }
  const auto field = immutable_difference(p.spec().control_plane, effective_spec(p.written, with).control_plane);
  if (!field.empty() && (!is_choosing(p.cluster) || p.is_plane_unknown())) {
    p.next.failed_class = name;
    p.problem(api::reason::class_refused, "ClusterClass", name,
              "ClusterClass " + name.str() + " would change controlPlane." + field +
                  " of a control plane that exists: give the Cluster a class with the value that it has");
    return false;
  }
  p.next = std::move(with);
  return true;
}

// An add-on that a list leaves out stays as it is. So a rollback lists the opposite of what only the undone class has said.
void undo_addons_of(TopologyPass& p, const api::ClusterClass& undone) {
  const auto* running = stored_version(p.s.control_planes, p.cluster.status.control_plane.package_version);
  auto& listed = p.next.class_spec.addons;
  for (auto addon : undone.spec.addons) {
    if (addons::entry_named(listed, addon.name) != nullptr || addons::entry_named(p.written.addons, addon.name) != nullptr) continue;
    const bool is_of_version = running != nullptr && addons::entry_named(running->spec.addons, addon.name) != nullptr;
    if (is_of_version && !enabled(addon)) {
      listed.push_back({.name = addon.name, .enabled = {}, .values = {}});
    } else if (!is_of_version && has_own_versions(addon)) {
      addon.enabled = false;
      listed.push_back(std::move(addon));
    }
  }
}

// A Cluster whose former settings aren't known can't go on with them.
void take_named_class(TopologyPass& p, const Text& name) {
  if (take_class(p, name))
    p.next.own_class = name;
  else
    p.is_incomplete = is_choosing(p.cluster) || !p.next.own_settings;
}

}  // namespace

const api::ClusterClass* default_class(TopologyPass& p) {
  const auto rank = [](const Ref<api::ClusterClass>& c) {
    const bool is_default = c->metadata.annotations.get(api::annotation::default_class) == "true";
    return std::tuple(is_default, is_default != (c->metadata.name == standard_class), c->metadata.creation_timestamp);
  };
  const auto best = std::ranges::max_element(p.s.classes, {}, rank);
  if (best != p.s.classes.end() && (std::get<0>(rank(*best)) || (*best)->metadata.name == standard_class)) return best->get();
  if (p.s.restoring) return nullptr;
  api::ClusterClass standard{.metadata = {}, .spec = {.workers = usual_pool_settings()}};
  standard.metadata.name = standard_class;
  standard.metadata.annotations.set(api::annotation::default_class, "true");
  auto action = reconcile::write::create(standard, "there is no default class");
  std::get<reconcile::write::Create>(action.operation).or_exists = true;
  p.plan.actions.push_back(std::move(action));
  return nullptr;
}

void resolve_class(TopologyPass& p) {
  if (p.written.class_ref) return take_named_class(p, p.written.class_ref->name);
  if (is_choosing(p.cluster) && p.next.own_class.empty() && !(p.s.record && p.s.record->settled)) {
    const auto* usual = default_class(p);
    if (usual == nullptr) {
      p.is_incomplete = true;
      return p.progress("the default ClusterClass is being created");
    }
    take_named_class(p, usual->metadata.name);
  }
  const auto* turn = channel::turn_of(p.cluster);
  if (turn == nullptr || !turn->cluster_class || channel::why_held(p.cluster, p.s.channel.get())) return;
  const auto* former = stored_version(p.s.classes, p.next.cluster_class);
  if (!take_class(p, turn->cluster_class->name))
    p.is_incomplete = p.is_incomplete || is_choosing(p.cluster);
  else if (turn->rollback.value_or(false) && former != nullptr && !(former->metadata.name == p.next.cluster_class))
    undo_addons_of(p, *former);
}

}  // namespace endstate::topology
