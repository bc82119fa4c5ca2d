// Chooses for a new control plane what neither its Cluster nor its class says: ranges, the endpoint, replicas and sizes.
//
// Two Clusters may choose the same node ports at once. So a choice is first only recorded. Whoever then reads its own record has also read
// all earlier ones, and chooses again if one of them has its ports.
#include <algorithm>

#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/cluster/hosted/children/sizes.hpp"
#include "controllers/model/cluster_size.hpp"
#include "controllers/model/turn.hpp"
#include "controllers/topology/pass.hpp"

namespace endstate::topology {
namespace {

// Kubernetes gives other Services the ports from 30086 on first, so the lowest stay free longest.
constexpr std::int64_t lowest_node_port = 30'000, highest_node_port = 32'767;
constexpr std::int64_t available_replicas = 3, nodes_in_usual_volume = 500;

std::int64_t nodes_of(const api::ClusterSpec& spec) {
  std::int64_t all = 0;
  for (const auto& pool : spec.workers) all += pool.replicas.value_or(1);
  return spec.expected_nodes.value_or(all);
}

std::string node_port_address(const TopologyPass& p) {
  const auto& of_class = p.next.class_spec.node_port_address;
  return of_class.empty() ? p.s.bootstrap_address : of_class.str();
}

const api::ClusterPackageVersion* first_version(const TopologyPass& p) {
  const auto* turn = channel::turn_of(p.cluster);
  const auto named = p.spec().package_version.value_or(api::PackageVersionRef()).name;
  return stored_version(p.s.control_planes, named.empty() && turn != nullptr ? turn->release.control_plane : named);
}

std::optional<std::int64_t> free_pair_of_ports(const MetaCluster& meta) {
  auto skipped = meta.choosing_before;
  for (auto port = lowest_node_port; port < highest_node_port; port += 2)
    if (!meta.taken_ports.contains(port) && !meta.taken_ports.contains(port + 1) && skipped-- == 0) return port;
  return std::nullopt;
}

// These two return what can't be chosen, or "".
std::string choose_endpoint(const TopologyPass& p, const api::ControlPlane& given, api::ChosenValues& out) {
  const auto& allowed = p.s.exposure_types;
  const auto allows = [&](api::ExposureType type) { return std::ranges::count(allowed, reconcile::name_of(type)) > 0; };
  const bool has_address = !node_port_address(p).empty();
  const auto own_port = given.endpoint ? given.endpoint->port : std::nullopt;
  const bool suits_node_ports = has_address && (!own_port || (*own_port >= lowest_node_port && *own_port < highest_node_port));
  if (given.exposure)
    out.exposure = given.exposure->type;
  else if (allows(api::ExposureType::node_port) && (suits_node_ports || !allows(api::ExposureType::load_balancer)))
    out.exposure = api::ExposureType::node_port;
  else if (allows(api::ExposureType::load_balancer))
    out.exposure = api::ExposureType::load_balancer;
  if (!out.exposure) return {};
  const auto* version = first_version(p);
  const bool has_tunnel = version != nullptr && version->spec.components.konnectivity_server;
  if (has_tunnel) out.tunnel_port = port(api::Tunnel());
  if (out.exposure != api::ExposureType::node_port) return {};
  if (!given.endpoint && !has_address)
    return "node ports need an address of the meta cluster's nodes: give the Cluster an endpoint, or its class a nodePortAddress";
  if (!own_port) out.port = free_pair_of_ports(*p.s.meta);
  if (!own_port && !out.port) return "the meta cluster has no two free node ports left";
  if (has_tunnel) out.tunnel_port = (own_port ? *own_port : *out.port) + 1;
  return {};
}

std::string choose_ranges(const TopologyPass& p, const api::ClusterSpec& given, api::ChosenValues& out) {
  const auto network = given.cluster_network.value_or(api::ClusterNetwork());
  const auto first = [](const api::CidrBlocks& all) { return all.cidr_blocks.empty() ? "" : all.cidr_blocks.front().str(); };
  auto used = p.s.meta->used_ranges;
  if (const auto& endpoint = given.control_plane.endpoint) used.push_back({range_of_address(endpoint->host.str()), {}});
  used.push_back({range_of_address(node_port_address(p)), {}});
  const auto ranges = chosen_ranges({first(network.pods), first(network.services)}, nodes_of(given), used);
  if (ranges.pods.empty() || ranges.services.empty()) return "no private range of addresses is free: give the Cluster a clusterNetwork";
  if (network.pods.cidr_blocks.empty()) out.pods = ranges.pods;
  if (network.services.cidr_blocks.empty()) out.services = ranges.services;
  return {};
}

// The members of etcd are noted also if they are given, so that a later class may leave them out.
void choose_replicas(const TopologyPass& p, const api::ClusterSpec& given, api::ChosenValues& out) {
  const auto& plane = given.control_plane;
  const auto& meta = *p.s.meta;
  const bool is_small = meta.nodes_for_pods > 0 && meta.nodes_for_pods < available_replicas;
  out.replicas = plane.replicas.value_or(is_small ? 1 : available_replicas);
  const auto etcd = plane.etcd.value_or(api::Etcd());
  out.etcd_replicas = etcd.replicas.value_or(*out.replicas < available_replicas ? 1 : available_replicas);
  if (etcd.storage.size.empty() && sizing::with_room(nodes_of(given)) > nodes_in_usual_volume)
    out.etcd_size = cluster::in_gibibytes(sizing::member_volume(sizing::largest_database));
  // A kubelet evicts no critical pod when its disk fills. Others than bootstrap's meta clusters may have a quota for these.
  if (meta.has_priority_class) out.priority_class = p.s.bootstrap_address.empty() ? plane_priority_class : "system-cluster-critical";
}

void choose_for_new(TopologyPass& p) {
  p.is_incomplete = true;
  p.plan.queries = p.s.meta_queries;
  if (!p.s.meta) {
    if (!p.s.meta_error.empty()) p.problem(api::reason::invalid_spec, "Cluster", p.cluster.metadata.name, p.s.meta_error);
    reconcile::look_again(p.plan.again, std::chrono::seconds(1));
    return p.progress("its ranges and its endpoint are being chosen");
  }
  const auto given = p.spec();
  api::ChosenValues chosen;
  auto why = choose_ranges(p, given, chosen);
  if (why.empty()) why = choose_endpoint(p, given.control_plane, chosen);
  if (!why.empty()) {
    reconcile::look_again(p.plan.again, std::chrono::seconds(30));
    return p.problem(api::reason::invalid_spec, "Cluster", p.cluster.metadata.name, why);
  }
  choose_replicas(p, given, chosen);
  const auto recorded = p.s.record ? p.s.record->resolved.chosen.port : std::nullopt;
  if (chosen.port && (!recorded || p.s.meta->taken_ports.contains(*recorded) || p.s.meta->taken_ports.contains(*recorded + 1))) {
    p.proposed = std::move(chosen);
    return p.progress("its ranges and its endpoint are being chosen");
  }
  if (chosen.port && chosen.tunnel_port) chosen.tunnel_port = *recorded + 1;
  if (chosen.port) {
    chosen.port = recorded;
    chosen.host = node_port_address(p);
  }
  p.next.chosen = std::move(chosen);
  p.next.sized_for = nodes_of(given);
  choose_sizes(*p.next.sized_for, first_version(p), p.next.chosen);
  p.is_incomplete = false;
}

}  // namespace

void choose_values(TopologyPass& p) {
  if (!p.is_hosted()) return;
  auto& chosen = p.next.chosen;
  if (!p.is_incomplete && is_choosing(p.cluster) && !chosen.etcd_replicas && !p.is_plane_unknown()) choose_for_new(p);
  if (chosen.port && chosen.host.empty() && !p.written.control_plane.endpoint) {
    p.is_incomplete = true;
    p.problem(api::reason::invalid_spec, "Cluster", p.cluster.metadata.name,
              "the address of its node ports was lost with its status: write it as controlPlane.endpoint.host");
  }
  if (const auto nodes = p.written.expected_nodes;
      nodes && nodes != p.next.sized_for && !p.is_incomplete && !awaits_class(p.written, p.next)) {
    p.next.sized_for = nodes;
    choose_sizes(*nodes, first_version(p), chosen);
  }
}

}  // namespace endstate::topology
