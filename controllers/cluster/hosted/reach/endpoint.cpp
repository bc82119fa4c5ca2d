#include "controllers/cluster/hosted/reach/endpoint.hpp"

#include <algorithm>

#include "apis/v1alpha1/names.hpp"
#include "controllers/cluster/hosted/hosted_facts.hpp"
#include "controllers/cluster/hosted/reach/exposure_facts.hpp"
#include "controllers/cluster_info/cluster_info.hpp"
#include "reconcile/tls/server_info.hpp"

namespace endstate::cluster {
namespace {

namespace api = v1alpha1;

// Longer than an agent needs to look for its cluster in the meta cluster (docs/decisions/0013-cluster-info.md).
constexpr std::chrono::minutes host_is_away{10};

std::string url_of(const api::Endpoint& e) { return https_url(e.host.view(), static_cast<int>(api::port(e))); }

// A load balancer may have several addresses, in any order. The one in use is kept, and else one is preferred that pods can be led to.
std::string balancer_address(const HostedInput& in, const Site& site) {
  std::vector<std::string> all;
  for (const auto& one : in.facts.balancer)
    if (const auto address = canonical_address(one.ip)) all.push_back(*address);
  const auto is_v6 = [](const std::string& text) { return text.find(':') != std::string::npos; };
  std::stable_partition(all.begin(), all.end(), [&](const std::string& a) { return is_v6(a) == is_v6(site.service_range); });
  for (const auto& one : in.facts.balancer)
    if (!one.hostname.empty()) all.push_back(one.hostname.str());
  const auto& recorded = in.cluster.status.control_plane.endpoint;
  if (recorded && std::find(all.begin(), all.end(), recorded->host.str()) != all.end()) return recorded->host.str();
  return all.empty() ? std::string() : all.front();
}

bool is_served_by_name(const HostedInput& in, const std::string& host) {
  const auto leaf = in.facts.leaves.find("apiserver");
  if (leaf == in.facts.leaves.end() || !leaf->second.certificate) return false;
  const auto& c = *leaf->second.certificate;
  const auto& names = canonical_address(host) ? c.addresses : c.dns_names;
  return std::find(names.begin(), names.end(), host) != names.end() && in.now >= c.not_before + backdate + certificate_loaded_after;
}

// The operator would lose its connection if it asked for a name that the API servers don't have yet.
Site::Served endpoint_to_offer(const HostedInput& in, const Site& site) {
  Site::Served wanted{site.client_endpoint(), site.port};
  const auto& recorded = in.cluster.status.control_plane.endpoint;
  if (!recorded || !find_workload(in.facts, site, ControlPlanePart::api_server)) return wanted;
  const auto inner = in.facts.leaves.find(inner_kubeconfig);
  if (inner != in.facts.leaves.end() && inner->second.made_for.starts_with(site.server_url(site.service_address) + " ") &&
      inner->second.made_for.ends_with(" " + wanted.address))
    return wanted;
  if (is_served_by_name(in, wanted.address) && is_exposed_at(in.facts, site, PortUse::api, site.port)) return wanted;
  return {recorded->host.str(), static_cast<int>(api::port(*recorded))};
}

// An address that the package makes the API server advertise is meant for the pods.
std::vector<reconcile::Text> package_addresses(const HostedFacts& facts, const reconcile::Workload& api_server) {
  constexpr std::string_view flag = "--advertise-address=";
  const auto package = facts.packages.find(api_server.metadata.annotations.get(api::annotation::package_version));
  if (package == facts.packages.end()) return {};
  for (const auto& arg : package->second->spec.components.kube_api_server.args)
    if (const auto address = arg.view().starts_with(flag) ? canonical_address(arg.view().substr(flag.size())) : std::nullopt)
      return {reconcile::Text(*address)};
  return {};
}

}  // namespace

void fill_endpoint(const HostedInput& in, Site& site) {
  if (site.exposure && site.endpoint.empty()) {
    site.endpoint = balancer_address(in, site);
    // A load balancer that has lost its address, or is made anew, doesn't change the endpoint.
    if (const auto& recorded = in.cluster.status.control_plane.endpoint; recorded && site.endpoint.empty()) {
      site.endpoint = recorded->host.str();
      site.port = static_cast<int>(api::port(*recorded));
    }
    site.awaits_balancer = site.endpoint.empty();
  }
  if (site.exposure || !former_exposures(in.facts, site).empty()) site.offered = endpoint_to_offer(in, site);
}

std::optional<HostsMoved> hosts_moved(const HostedInput& in, const Site& site) {
  const auto info = cluster_info(in.cluster, in.connection);
  if (!info || info->server != site.server_url(site.client_endpoint()) || !in.facts.users) return std::nullopt;
  HostsMoved out;
  for (const auto& host : in.facts.users->hosts) {
    const auto& report = host.assignment->status.cluster_info;
    if (!report || report->hash.empty()) continue;
    if (has_taken(*host.assignment, *info)) {
      ++out.moved;
    } else if (in.now - host.heard < host_is_away) {
      ++out.waiting;
      if (!report->reason.empty() && out.refusing++ == 0) out.example = host.assignment->spec.node_name.str();
    }
  }
  return out;
}

bool is_reached(const HostedInput& in, const Site& site) {
  const auto& server = in.connection.server;
  const auto wanted = site.server_url(site.client_endpoint());
  if (!server) return false;
  if (server->tls_server_name.empty()) return server->server == wanted;
  if (const auto& recorded = in.cluster.status.control_plane.endpoint; recorded && url_of(*recorded) == wanted) return true;
  const auto hosts = hosts_moved(in, site);
  return hosts && (hosts->moved > 0 || hosts->waiting == 0);
}

std::optional<api::Endpoint> endpoint_status(const HostedInput& in, const Site& site) {
  const auto& recorded = in.cluster.status.control_plane.endpoint;
  if (site.awaits_balancer || site.client_endpoint().empty()) return recorded;
  api::Endpoint out{.host = site.client_endpoint(), .port = site.port};
  const auto* there = find_workload(in.facts, site, ControlPlanePart::api_server);
  if (there && site.created && recorded && url_of(*recorded) != url_of(out) && !is_reached(in, site)) return recorded;
  const auto advertised = there ? flag_of(*there, "--advertise-address") : std::nullopt;
  if (advertised && flag_of(*there, "--endpoint-reconciler-type") != "none") {
    // These API servers write the endpoints of the Service `kubernetes` themselves (former.hpp). The addons loop must want the same.
    if (recorded && recorded->host == *advertised && flag_of(*there, "--secure-port") == std::to_string(api::port(*recorded)))
      out = {.host = recorded->host, .port = recorded->port};
    if (out.host != *advertised && canonical_address(*advertised)) out.addresses = {reconcile::Text(*advertised)};
    return out;
  }
  out.addresses.assign(site.endpoint_addresses.begin(), site.endpoint_addresses.end());
  if (out.addresses.empty() && there) out.addresses = package_addresses(in.facts, *there);
  return out;
}

bool is_moving(const api::Cluster& cluster, const HostedFacts& facts, const reconcile::ConnectionState& connection) {
  if (!connection.server || connection.server->tls_server_name.empty()) return false;
  const auto info = cluster_info(cluster, connection);
  const auto& recorded = cluster.status.control_plane.endpoint;
  return (info && recorded && info->server != url_of(*recorded)) || !former_exposures(facts, site_of(cluster)).empty();
}

}  // namespace endstate::cluster
