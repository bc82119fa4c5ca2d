#include "controllers/cluster/hosted/reach/tunnel.hpp"

#include <charconv>

#include "apis/v1alpha1/reasons/exposure.hpp"
#include "controllers/cluster/hosted/hosted_facts.hpp"
#include "controllers/cluster/hosted/reach/exposure_facts.hpp"

namespace endstate::cluster {
namespace {

namespace api = v1alpha1;

// Returns nullopt if the pods have no tunnel, and 0 if a user has removed the annotation with its port.
std::optional<int> served_tunnel(const reconcile::ObjectMeta& meta, const reconcile::Json& spec) {
  if (pod_annotation(spec, tunnel_certificate).empty()) return std::nullopt;
  const auto text = meta.annotations.get(tunnel_port_note);
  int port = 0;
  std::from_chars(text.data(), text.data() + text.size(), port);
  return port > 0 && port <= 65'535 ? port : 0;
}

bool lets_kubelets_be_called(const HostedFacts& facts, const Site& site) {
  const auto* policy = find_child(facts, reconcile::kind_of<reconcile::NetworkPolicy>, site.child("apiserver"));
  return !policy || policy->spec.raw.view().find("\"port\":10250") != std::string_view::npos;
}

}  // namespace

std::optional<api::Tunnel> fill_tunnel(const HostedInput& in, Site& site) {
  const int wanted = site.tunnel_port;
  const auto* there = find_workload(in.facts, site, ControlPlanePart::api_server);
  const auto served = there ? served_tunnel(there->metadata, there->spec) : std::nullopt;
  const bool settled = there && is_rolled_out(*there, site.replicas, Readiness::ready);
  auto status = in.cluster.status.control_plane.tunnel;
  if (served.value_or(0) != 0) status = api::Tunnel{.port = served};
  if (!served && settled) status.reset();
  const int in_use = status ? static_cast<int>(api::port(*status)) : 0;
  if (wanted != 0) site.tunnel_ports.push_back(wanted);
  if (in_use != 0 && in_use != wanted) site.tunnel_ports.push_back(in_use);
  // Agents must not be sent to a port that the meta cluster has refused.
  if (wanted != 0 && there && !is_exposed_at(in.facts, site, PortUse::tunnel, wanted)) site.tunnel_port = served ? in_use : 0;
  site.tunnel_only = wanted != 0 && (!there || (served && (settled || !lets_kubelets_be_called(in.facts, site))));
  return status;
}

PartVersion part_version(const HostedFacts& facts, const Site& site, ControlPlanePart part, const std::string& name,
                         const api::Components& package) {
  PartVersion out{.package = name, .component = component(package, part), .trust = wanted_trust(facts, part)};
  const auto leaf = facts.leaves.find(tunnel_leaf);
  if (part != ControlPlanePart::api_server || site.tunnel_port == 0 || leaf == facts.leaves.end()) return out;
  out.tunnel_server = package.konnectivity_server;
  if (const auto& certificate = leaf->second.certificate) out.tunnel_certificate = certificate->fingerprint;
  return out;
}

bool changes_tunnel(const reconcile::Workload& there, const ChildObject& wanted) {
  return served_tunnel(there.metadata, there.spec) != served_tunnel(wanted.metadata, wanted.spec);
}

std::optional<HostedProblem> missing_tunnel_server(const HostedInput& in, std::string_view package) {
  const auto found = in.facts.packages.find(package);
  if (!in.cluster.spec.control_plane.tunnel || found == in.facts.packages.end() || found->second->spec.components.konnectivity_server)
    return std::nullopt;
  return HostedProblem{api::reason::tunnel_server_missing, "ClusterPackageVersion", std::string(package),
                       "controlPlane.tunnel needs components.konnectivityServer, and ClusterPackageVersion " + std::string(package) +
                           " has none: name a version that has it, or remove the tunnel",
                       in.cluster.status.control_plane.package_version.empty()};
}

}  // namespace endstate::cluster
