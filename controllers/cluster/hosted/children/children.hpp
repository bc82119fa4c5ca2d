// The desired children of a Hosted cluster: the objects in the meta cluster that its control plane consists of. Pure functions from a Site
// (and, for pods, one version of a component) to whole objects, for server-side apply by one field manager. The same input gives the same
// text, and a change reaches only the pods that it concerns: a new image of the scheduler changes only the scheduler's Deployment.
//
//   <c>-apiserver                    Service: where clients reach the API server in the meta cluster
//   <c>-loadbalancer, <c>-nodeport   Service, if the Cluster has that exposure: where clients reach it from outside
//   <c>-etcd, <c>-etcd-<i>           Services: the members' names; one each, whose address stays when its pod goes
//   <c>-etcd                         StatefulSet
//   <c>-apiserver, <c>-controller-manager, <c>-scheduler     Deployments
//   the same four names              PodDisruptionBudgets and NetworkPolicies
#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "controllers/cluster/hosted/children/child.hpp"
#include "controllers/cluster/hosted/children/site.hpp"
#include "reconcile/kube/kind.hpp"
#include "reconcile/kube/workloads.hpp"

namespace endstate::cluster {

// What the pods of a component run.
struct PartVersion {
  std::string package;  // name of the ClusterPackageVersion
  v1alpha1::Component component;
  std::string trust;                                   // hash of the CA bundles that its programs read only when they start
  std::optional<v1alpha1::Component> tunnel_server{};  // of the API server: what runs beside it; unset: it has no tunnel
  std::string tunnel_certificate{};                    // the fingerprint of that server's certificate, which it reads only when it starts
  v1alpha1::ComponentResources own_resources{};        // the Cluster's (own_settings.hpp)
};

// Annotations of the API server's pod template. The first tells it from the former template (former.hpp), the second says that it has the
// tunnel's server.
inline constexpr std::string_view template_generation = "endstate.dev/template", tunnel_certificate = "endstate.dev/tunnel-certificate";
// Annotation of the API server's Deployment, so that another port needs a permit but no restart.
inline constexpr std::string_view tunnel_port_note = "endstate.dev/tunnel-port";
// Annotation of the Service of an exposure: the keys of the Cluster's annotations that it has, separated by commas; "-": none.
inline constexpr std::string_view exposure_keys = "endstate.dev/exposure-annotations";

std::vector<ChildObject> services(const Site& site);                                        // need no address
std::vector<ChildObject> guards(const Site& site);                                          // PodDisruptionBudgets, NetworkPolicies
ChildObject workload(const Site& site, ControlPlanePart part, const PartVersion& version);  // needs the addresses

std::string exposure_name(const Site& site, v1alpha1::ExposureType type);
// The Service of an exposure. It keeps the former ports of the existing one (`there`; null: there is none).
ChildObject exposure_service(Site site, const v1alpha1::Exposure& exposure, const ChildObject* there);
// Returns the ports of a Service for the API server, or those for the tunnel, in their order.
enum class PortUse : std::uint8_t { api, tunnel };
std::vector<int> ports_of(std::string_view service_spec, PortUse use);
// Sets the former ports of the site to the other ones that this Service has, the newest first: four for the API server, one for the tunnel.
void keep_ports(std::string_view service_spec, Site& site);

// Labels that every child carries; `component` is "etcd", "apiserver", ...
reconcile::Labels child_labels(const Site& site, std::string_view component);

// Adds the flags of a package to ours. A flag of the package replaces all of ours with the same name, as a flag may be given several times.
// The order is kept, so that the same input gives the same text.
std::vector<std::string> merge_flags(std::vector<std::string> ours, const std::vector<reconcile::Text>& theirs);

}  // namespace endstate::cluster
