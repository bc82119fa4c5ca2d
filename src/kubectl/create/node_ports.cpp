#include "src/kubectl/create/node_ports.hpp"

#include <set>

#include "apis/v1alpha1/cluster.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/installation.hpp"
#include "src/kubectl/objects/resources.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail, reconcile::resource_of;

// Kubernetes gives other Services the ports from 30086 on first, so the lowest stay free longest.
constexpr int lowest_node_port = 30'000, highest_node_port = 32'767;

Result<int> free_pair_of_ports(Client& client) {
  const auto services = list_json(client, core_resource::service, "");
  const auto clusters = services ? list_json(client, resource_of<v1alpha1::Cluster>, "") : services;
  if (!clusters) return fail(clusters.error());
  std::set<Json> taken;
  for (const auto& service : *services)
    for (const auto& port : dig_items(service, "spec.ports")) taken.insert(dig(port, "nodePort"));
  for (const auto& cluster : *clusters)
    taken.insert({dig(cluster, "spec.controlPlane.endpoint.port"), dig(cluster, "spec.controlPlane.tunnel.port")});
  for (int port = lowest_node_port; port < highest_node_port; port += 2)
    if (!taken.contains(port) && !taken.contains(port + 1)) return port;
  return fail(Code::conflict, "the meta cluster has no two free node ports left");
}

}  // namespace

Result<CreateClusterArgs> with_node_ports(Client& client, const std::string& name_space, CreateClusterArgs args) {
  if (!args.expose.empty()) return args;
  const auto meta = get_json(client, resource_of<v1alpha1::Cluster>, std::string(v1alpha1::system_namespace), meta_cluster_name);
  const auto address = annotation_in(meta.value_or(Json()), node_port_address);
  if (address.empty()) return fail(Code::invalid, add_expose);
  args.expose = "NodePort";
  if (args.endpoint.find(':') != std::string::npos) return args;
  const auto existing = get_json(client, resource_of<v1alpha1::Cluster>, name_space, args.name);
  if (!existing) return fail(existing.error());
  const auto& has = dig(*existing, "spec.controlPlane.endpoint.port");
  const auto port = has.is_number_integer() ? Result<int>(has.get<int>()) : free_pair_of_ports(client);
  if (!port) return fail(port.error());
  args.endpoint = (args.endpoint.empty() ? address : args.endpoint) + ":" + std::to_string(*port);
  return args;
}

}  // namespace endstate::kubectl
