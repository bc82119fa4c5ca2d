#include "controllers/enrolment/serving.hpp"

#include <algorithm>

#include "controllers/common/network.hpp"
#include "reconcile/base/strings.hpp"
#include "reconcile/kube/kind.hpp"
#include "reconcile/kube/workloads.hpp"

namespace endstate::enrolment {

// Where a Service leads (k8s.io/api/discovery/v1/types.go).
struct SliceEndpoint {
  std::vector<reconcile::Text> addresses;
};
consteval auto describe(const SliceEndpoint*) {
  return reconcile::object("A place.", reconcile::field<&SliceEndpoint::addresses>("addresses", "Its addresses."));
}
struct EndpointSlice {
  reconcile::ObjectMeta metadata;
  std::vector<SliceEndpoint> endpoints;
};
consteval auto describe(const EndpointSlice*) {
  return reconcile::object("Where a Service leads.", reconcile::field<&EndpointSlice::metadata>("metadata", "Standard object metadata."),
                           reconcile::field<&EndpointSlice::endpoints>("endpoints", "The places."));
}
constexpr reconcile::Resource resource(const EndpointSlice*) { return {"discovery.k8s.io", "v1", "endpointslices", "EndpointSlice", true}; }

namespace {

using reconcile::kind_of, reconcile::Query, reconcile::resource_of, reconcile::Service;

constexpr std::string_view api_servers = "api-servers";  // Query::id
constexpr std::chrono::milliseconds answer_age = std::chrono::seconds(60);

// The id contains the address, so the answer for one address isn't used for another.
std::string service_id(std::string_view address) { return "service " + std::string(address); }

bool leads_to(const EndpointSlice& slice, const std::string& address) {
  return std::any_of(slice.endpoints.begin(), slice.endpoints.end(), [&](const SliceEndpoint& e) {
    return std::any_of(e.addresses.begin(), e.addresses.end(), [&](const auto& one) { return canonical_address(one) == address; });
  });
}

}  // namespace

std::string owner_of_name(std::string_view name, const std::vector<std::string>& api_server) {
  if (name == "localhost") return "every machine's name for itself";
  const bool reached = std::any_of(api_server.begin(), api_server.end(), [&](const auto& host) { return reconcile::lower(host) == name; });
  if (reached || name == "kubernetes" || name == "kubernetes.default") return "the name of the API server";
  return name.ends_with(".svc") || name.find(".svc.") != std::string_view::npos ? "the name of a Service" : "";
}

std::string owner_of_address(std::string_view text, const v1alpha1::Cluster& cluster, const std::vector<std::string>& api_server) {
  const auto address = canonical_address(text);
  if (!address) return {};
  if (!is_global_unicast(*address)) return "not the address of one machine alone (it is loopback, link-local, multicast or unspecified)";
  if (std::any_of(api_server.begin(), api_server.end(), [&](const auto& host) { return canonical_address(host) == address; }))
    return "the address of the API server";
  if (cluster.spec.cluster_network)
    for (const auto& range : cluster.spec.cluster_network->services.cidr_blocks)
      if (in_range(range, *address)) return "in the range of the cluster's Services";
  return {};
}

std::vector<Query> address_queries(const std::string& connection, std::string_view text) {
  const auto address = canonical_address(text);
  if (!address) return {};
  // The API server has a selector for a Service's first address only.
  Query service{.id = service_id(*address), .cluster = connection, .resource = &resource_of<Service>};
  service.query = "fieldSelector=spec.clusterIP%3D" + *address;
  service.max_age = answer_age;
  service.items = &kind_of<Service>;
  // Each API server writes its address into this EndpointSlice (k8s.io/kubernetes pkg/controlplane/reconcilers). It is read by a list,
  // because it may not exist, and by its name, because endstate may read only this one.
  Query servers{.id = std::string(api_servers), .cluster = connection, .resource = &resource_of<EndpointSlice>, .name_space = "default"};
  servers.query = "fieldSelector=metadata.name%3Dkubernetes";
  servers.max_age = answer_age;
  servers.items = &kind_of<EndpointSlice>;
  return {std::move(service), std::move(servers)};
}

AddressOwner owner_from_facts(const reconcile::Memory& memory, std::string_view text) {
  const auto address = canonical_address(text);
  if (!address) return {};
  const auto service = memory.facts.find(service_id(*address)), servers = memory.facts.find(api_servers);
  if (service == memory.facts.end() || servers == memory.facts.end()) return {.unknown = "its cluster hasn't been asked yet whose it is"};
  for (const auto* answer : {&service->second, &servers->second})
    if (!answer->body)
      return {.unknown = "its cluster doesn't say whose it is (" + answer->body.error().message +
                         "): give endstate the rules on services and endpointslices of manifests/rbac/operator.yaml"};
  if (!service->second.items.empty()) {
    const auto& found = std::static_pointer_cast<const Service>(service->second.items.front())->metadata;
    return {.owner = "the address of Service " + found.key().str()};
  }
  const auto& slices = servers->second.items;
  const bool listens = std::any_of(slices.begin(), slices.end(), [&](const auto& slice) {
    return leads_to(*std::static_pointer_cast<const EndpointSlice>(slice), *address);
  });
  return {.owner = listens ? "the address of the API server" : ""};
}

}  // namespace endstate::enrolment
