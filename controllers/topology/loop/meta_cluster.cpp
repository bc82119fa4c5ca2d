#include "controllers/topology/loop/meta_cluster.hpp"

#include <algorithm>

#include "apis/v1alpha1/names.hpp"
#include "reconcile/kube/workloads.hpp"
#include "reconcile/parse/decode.hpp"

namespace endstate::topology {

struct ServicePort {
  std::optional<std::int64_t> node_port;
};
consteval auto describe(const ServicePort*) {
  return reconcile::object("A port of a Service.", reconcile::field<&ServicePort::node_port>("nodePort", "Its node port."));
}
// What the spec of a Node, a Service or a ServiceCIDR takes of the meta cluster's addresses and ports.
struct TakenSpec {
  std::vector<Text> pod_ranges, service_ranges, addresses;
  std::vector<ServicePort> ports;
};
consteval auto describe(const TakenSpec*) {
  using reconcile::field;
  return reconcile::object("Addresses and ports.", field<&TakenSpec::pod_ranges>("podCIDRs", "Of a Node."),
                           field<&TakenSpec::service_ranges>("cidrs", "Of a ServiceCIDR."),
                           field<&TakenSpec::addresses>("clusterIPs", "Of a Service."), field<&TakenSpec::ports>("ports", "Of a Service."));
}
struct Taker {
  reconcile::ObjectMeta metadata;
  TakenSpec spec;
};
consteval auto describe(const Taker*) {
  using reconcile::field;
  return reconcile::object("An object that takes them.", field<&Taker::metadata>("metadata", "Its metadata."),
                           field<&Taker::spec>("spec", "Its spec."));
}
constexpr reconcile::Resource resource(const Taker*) { return {"networking.k8s.io", "v1", "servicecidrs", "ServiceCIDR", false}; }

namespace {

constexpr reconcile::Resource priority_classes{"scheduling.k8s.io", "v1", "priorityclasses", "PriorityClass", false};

std::vector<reconcile::Query> meta_queries() {
  constexpr std::chrono::seconds age{5};
  std::vector<reconcile::Query> out;
  for (const auto* listed :
       {&reconcile::resource_of<reconcile::Node>, &reconcile::resource_of<reconcile::Service>, &reconcile::resource_of<Taker>})
    out.push_back({.id = std::string(listed->plural), .resource = listed, .max_age = age, .items = &reconcile::kind_of<Taker>});
  out.push_back({.id = "priority", .resource = &priority_classes, .name = std::string(plane_priority_class), .max_age = age});
  return out;
}

// Kubernetes' own taints, such as that of a cordon, pass.
bool is_meant_for_pods(const reconcile::Node& node) {
  return std::ranges::all_of(
      node.spec.taints, [](const auto& t) { return t.effect == "PreferNoSchedule" || t.key.view().starts_with("node.kubernetes.io/"); });
}

void add_taken(const Taker& taker, const api::Cluster& cluster, MetaCluster& out) {
  for (const auto* ranges : {&taker.spec.pod_ranges, &taker.spec.service_ranges})
    for (const auto& range : *ranges) out.used_ranges.push_back({range.str(), {}});
  if (taker.metadata.name == "kubernetes" && !taker.spec.addresses.empty())  // ServiceCIDRs are served from Kubernetes 1.33 on
    out.used_ranges.push_back({range_of_address(taker.spec.addresses.front().str()), {}});
  const bool is_its_own = taker.metadata.name_space == cluster.metadata.name_space &&
                          taker.metadata.labels.get(api::label::cluster_name) == cluster.metadata.name.view();
  for (const auto& port : taker.spec.ports)
    if (port.node_port && !is_its_own) out.taken_ports.insert(*port.node_port);
}

void add_other_cluster(const api::Cluster& other, const api::Cluster& cluster, MetaCluster& out) {
  const auto& plane = other.spec.control_plane;
  if (plane.exposure && plane.exposure->type == api::ExposureType::node_port) {
    if (plane.endpoint) out.taken_ports.insert(port(*plane.endpoint));
    if (plane.tunnel) out.taken_ports.insert(port(*plane.tunnel));
  }
  if (!is_choosing(other)) return;
  if (const auto record = record_in(other.metadata, other); record && record->resolved.chosen.port)
    out.taken_ports.insert({*record->resolved.chosen.port, *record->resolved.chosen.port + 1});
  const bool is_stalled = other.status.resolved && other.status.resolved->problem;
  if (!is_stalled && other.metadata.key() < cluster.metadata.key()) ++out.choosing_before;
}

}  // namespace

std::optional<Record> record_in(const reconcile::ObjectMeta& object, const api::Cluster& cluster) {
  const auto text = object.annotations.get(api::annotation::resolved);
  if (text.empty()) return std::nullopt;
  reconcile::Pool pool;
  auto record = reconcile::decode<Record>(text, pool);
  return record && record->cluster == cluster.metadata.key().str() ? std::optional(std::move(*record)) : std::nullopt;
}

void read_meta_cluster(const reconcile::Snapshot& given, TopologySnapshot& s) {
  s.meta_queries = meta_queries();
  MetaCluster out;
  for (const auto& query : s.meta_queries) {
    const auto fact = given.memory.facts.find(query.id);
    if (fact == given.memory.facts.end()) return;
    const auto& body = fact->second.body;
    if (!body && body.error().code == reconcile::Code::forbidden) s.meta_error = "its values can't be chosen: " + body.error().message;
    if (!body && body.error().code != reconcile::Code::not_found) return;
    if (query.items == nullptr) out.has_priority_class = body.has_value();
    for (const auto& item : fact->second.items) add_taken(*static_cast<const Taker*>(item.get()), *s.cluster, out);
  }
  if (!given.view.synced<reconcile::Node>("")) return;
  for (const auto& node : given.view.list<reconcile::Node>("")) {
    out.nodes_for_pods += is_meant_for_pods(*node) ? 1 : 0;
    for (const auto& address : node->status.addresses) out.used_ranges.push_back({range_of_address(address.address.str()), {}});
  }
  for (const auto& host : given.view.list<api::Host>("", s.cluster->metadata.name_space))
    out.used_ranges.push_back({range_of_address(host->spec.address.str()), {}});
  for (const auto& other : given.view.list<api::Cluster>(""))
    if (other != s.cluster) add_other_cluster(*other, *s.cluster, out);
  s.meta = std::move(out);
}

}  // namespace endstate::topology
