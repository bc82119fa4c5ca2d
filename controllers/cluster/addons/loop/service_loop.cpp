#include "controllers/cluster/addons/loop/service_loop.hpp"

#include "apis/v1alpha1/reasons/addons.hpp"
#include "controllers/cluster/addons/loop/in_hosted.hpp"
#include "controllers/cluster/hosted/children/site.hpp"
#include "controllers/common/machine_state.hpp"
#include "reconcile/kube/workloads.hpp"

namespace endstate::addons {
namespace {

bool needs_endpoints(const v1alpha1::Cluster& c) {
  return c.spec.control_plane.type == v1alpha1::ControlPlaneType::hosted && c.status.control_plane.endpoint && !is_paused(c);
}

bool same_for_endpoints(const v1alpha1::Cluster& a, const v1alpha1::Cluster& b) {
  const auto reported = [](const v1alpha1::Cluster& c) {
    return reconcile::find_condition(c.status.conditions, v1alpha1::condition::kubernetes_service_ready) != nullptr;
  };
  const auto &x = a.status.control_plane, &y = b.status.control_plane;
  return needs_endpoints(a) == needs_endpoints(b) && a.metadata.uid == b.metadata.uid && a.metadata.generation == b.metadata.generation &&
         x.endpoint == y.endpoint && x.package_version == y.package_version && reported(a) == reported(b);
}

// The cluster loop's cache has the Deployment, if this operator runs Hosted control planes.
bool server_reconciles(const reconcile::View& view, const v1alpha1::Cluster& c) {
  const auto name = cluster::site_of(c).child(cluster::suffix(cluster::ControlPlanePart::api_server));
  const auto servers = view.get<reconcile::Deployment>("", c.metadata.name_space, name);
  return servers && servers->spec.raw.view().find("--endpoint-reconciler-type=none") == std::string_view::npos;
}

}  // namespace

const reconcile::Kind& KubernetesServiceLoop::kind() const { return reconcile::kind_of<v1alpha1::Cluster>; }

std::function<reconcile::Plan()> KubernetesServiceLoop::observe(const reconcile::Snapshot& given, const reconcile::Key& key) const {
  const auto& view = given.view;
  KubernetesServiceSnapshot s{.cluster = view.get<v1alpha1::Cluster>("", key.name_space, key.name)};
  if (!s.cluster || !needs_endpoints(*s.cluster)) return nullptr;
  const auto connection = connection_of(*s.cluster);
  if (given.connection(connection).reachable != v1alpha1::ConditionStatus::true_) return nullptr;
  // The first list causes no event if it is empty.
  if (!view.synced<KubernetesSlice>(connection) || !view.synced<KubernetesEndpoints>(connection))
    return [] { return reconcile::Plan{.again = std::chrono::seconds(1)}; };
  s.slice = view.get<KubernetesSlice>(connection, "default", "kubernetes");
  s.endpoints = view.get<KubernetesEndpoints>(connection, "default", "kubernetes");
  if (const auto host = name_to_resolve(*s.cluster); !host.empty() && resolve_) s.name = resolve_(host, given.now.mono);
  s.server_reconciles = server_reconciles(view, *s.cluster);
  s.failures = given.memory.failures;
  s.now = given.now.wall;
  return [s = std::move(s)] { return plan_kubernetes_service(s); };
}

std::vector<reconcile::Source> KubernetesServiceLoop::sources() const {
  const auto changed = [](const reconcile::View&, std::string_view, const v1alpha1::Cluster* before, const v1alpha1::Cluster* after,
                          const reconcile::Enqueue& enqueue) {
    const auto& c = *(after ? after : before);
    if (c.spec.control_plane.type == v1alpha1::ControlPlaneType::hosted && !(before && after && same_for_endpoints(*before, *after)))
      enqueue(c.metadata.key());
  };
  return {reconcile::source<v1alpha1::Cluster>(changed), in_hosted_clusters<KubernetesSlice>("default", "kubernetes"),
          in_hosted_clusters<KubernetesEndpoints>("default", "kubernetes")};
}

}  // namespace endstate::addons
