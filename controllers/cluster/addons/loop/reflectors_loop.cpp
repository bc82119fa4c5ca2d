#include "controllers/cluster/addons/loop/reflectors_loop.hpp"

#include "controllers/cluster/addons/reflectors.hpp"
#include "controllers/common/cluster_sight.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/addons.hpp"

namespace endstate::addons {
namespace {

// A pause doesn't stop it: a cluster that has lost its reflectors would lose its routes.
int reflectors_of(const v1alpha1::Cluster* cluster) { return cluster == nullptr ? 0 : wanted_reflectors(*cluster); }

void reflectors_changed(const reconcile::View&, std::string_view, const v1alpha1::Cluster* before, const v1alpha1::Cluster* after,
                        const reconcile::Enqueue& enqueue) {
  if (after != nullptr && looks_after_roles(*after) &&
      (before == nullptr || !looks_after_roles(*before) || reflectors_of(after) != reflectors_of(before)))
    enqueue(after->metadata.key());
}

void role_changed(const reconcile::View& view, std::string_view connection, const reconcile::Node* before, const reconcile::Node* after,
                  const reconcile::Enqueue& enqueue) {
  const auto slash = connection.find('/');  // connection_of()
  if (slash == std::string_view::npos) return;
  const auto cluster = view.get<v1alpha1::Cluster>("", connection.substr(0, slash), connection.substr(slash + 1));
  if (reflectors_of(cluster.get()) > 0 && (before == nullptr || after == nullptr || !is_alike_for_reflectors(*before, *after)))
    enqueue(cluster->metadata.key());
}

void deletion_began(const reconcile::View& view, std::string_view, const v1alpha1::Machine* before, const v1alpha1::Machine* after,
                    const reconcile::Enqueue& enqueue) {
  if (after == nullptr || !is_leaving(*after) || (before != nullptr && is_leaving(*before))) return;
  const auto cluster = view.get<v1alpha1::Cluster>("", after->metadata.name_space, after->spec.cluster_name);
  if (reflectors_of(cluster.get()) > 0) enqueue(cluster->metadata.key());
}

}  // namespace

const reconcile::Kind& ReflectorsLoop::kind() const { return reconcile::kind_of<v1alpha1::Cluster>; }

std::function<reconcile::Plan()> ReflectorsLoop::observe(const reconcile::Snapshot& given, const reconcile::Key& key) const {
  ReflectorsSnapshot s{.cluster = given.view.get<v1alpha1::Cluster>("", key.name_space, key.name), .now = given.now.wall};
  if (!s.cluster || !looks_after_roles(*s.cluster)) return nullptr;
  const auto connection = connection_of(*s.cluster);
  if (!cluster_sight(given, connection).seen) return [] { return reconcile::Plan{.again = std::chrono::seconds(5)}; };
  s.nodes = given.view.list<reconcile::Node>(connection);
  s.machines = given.view.by_index<v1alpha1::Machine>("", machines_by_cluster, key.str());
  return [s = std::move(s)] { return plan_reflectors(s); };
}

std::vector<reconcile::Source> ReflectorsLoop::sources() const {
  return {reconcile::source<v1alpha1::Cluster>(reflectors_changed), reconcile::source<reconcile::Node>(role_changed, {.remote = true}),
          reconcile::source<v1alpha1::Machine>(deletion_began)};
}

}  // namespace endstate::addons
