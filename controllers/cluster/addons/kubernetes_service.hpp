// Plans the EndpointSlice and the Endpoints of the Service default/kubernetes in a Hosted cluster, by which pods reach their API server.
// Pure.
//
// kube-apiserver's own reconciler (k8s.io/kubernetes pkg/controlplane/reconcilers) can't do that here: the replicas share one address, so
// each one that stops erases it, and it knows nothing of DNS names. The objects have the same names, labels and port as it gives them.
//
// An API server that still runs its reconciler keeps the last word: then the objects are only written while they have no addresses.
#pragma once
#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "reconcile/kube/kind.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::addons {

struct ServedPort {
  reconcile::Text name, protocol;
  std::int64_t port = 0;
  friend bool operator==(const ServedPort&, const ServedPort&) = default;
};
consteval auto describe(const ServedPort*) {
  return reconcile::object("A port.", reconcile::field<&ServedPort::name>("name", "That of the Service's port."),
                           reconcile::field<&ServedPort::protocol>("protocol", "TCP, UDP or SCTP."),
                           reconcile::field<&ServedPort::port>("port", "Its number."));
}

struct ServedAddress {
  reconcile::Text ip;
  friend bool operator==(const ServedAddress&, const ServedAddress&) = default;
};
consteval auto describe(const ServedAddress*) {
  return reconcile::object("An address.", reconcile::field<&ServedAddress::ip>("ip", "The IP address."));
}
struct ServedSubset {
  std::vector<ServedAddress> addresses;
  std::vector<ServedPort> ports;
  friend bool operator==(const ServedSubset&, const ServedSubset&) = default;
};
consteval auto describe(const ServedSubset*) {
  return reconcile::object("Addresses with the same ports.", reconcile::field<&ServedSubset::addresses>("addresses", "The ready ones."),
                           reconcile::field<&ServedSubset::ports>("ports", "Their ports."));
}
struct KubernetesEndpoints {
  reconcile::ObjectMeta metadata;
  std::vector<ServedSubset> subsets;
  friend bool operator==(const KubernetesEndpoints&, const KubernetesEndpoints&) = default;
};
consteval auto describe(const KubernetesEndpoints*) {
  using S = KubernetesEndpoints;
  return reconcile::object("Where a Service leads.", reconcile::field<&S::metadata>("metadata", "Standard object metadata."),
                           reconcile::field<&S::subsets>("subsets", "The addresses."));
}
constexpr reconcile::Resource resource(const KubernetesEndpoints*) { return {"", "v1", "endpoints", "Endpoints", true, "kubernetes"}; }

struct ServedConditions {
  std::optional<bool> ready;
  friend bool operator==(const ServedConditions&, const ServedConditions&) = default;
};
consteval auto describe(const ServedConditions*) {
  return reconcile::object("The state of an endpoint.", reconcile::field<&ServedConditions::ready>("ready", "Whether it gets traffic."));
}
struct ServedEndpoint {
  std::vector<reconcile::Text> addresses;
  ServedConditions conditions;
  friend bool operator==(const ServedEndpoint&, const ServedEndpoint&) = default;
};
consteval auto describe(const ServedEndpoint*) {
  return reconcile::object("One server.", reconcile::field<&ServedEndpoint::addresses>("addresses", "Its IP addresses."),
                           reconcile::field<&ServedEndpoint::conditions>("conditions", "Its state."));
}
struct KubernetesSlice {
  reconcile::ObjectMeta metadata;
  reconcile::Text address_type;
  std::vector<ServedEndpoint> endpoints;
  std::vector<ServedPort> ports;
  friend bool operator==(const KubernetesSlice&, const KubernetesSlice&) = default;
};
consteval auto describe(const KubernetesSlice*) {
  using S = KubernetesSlice;
  return reconcile::object("Where a Service leads.", reconcile::field<&S::metadata>("metadata", "Standard object metadata."),
                           reconcile::field<&S::address_type>("addressType", "IPv4 or IPv6. It can't be changed."),
                           reconcile::field<&S::endpoints>("endpoints", "The servers."),
                           reconcile::field<&S::ports>("ports", "Their ports."));
}
constexpr reconcile::Resource resource(const KubernetesSlice*) {
  return {"discovery.k8s.io", "v1", "endpointslices", "EndpointSlice", true, "kubernetes"};
}

inline constexpr std::chrono::seconds resolve_period{30};  // between two look-ups of a name

struct NameAnswer {
  std::vector<std::string> addresses{};  // of the last look-up that succeeded; empty: none has
  std::string error{};                   // why the last one failed; empty: it didn't, or none has ended yet
  bool asking = false;                   // one is under way
};

struct KubernetesServiceSnapshot {
  reconcile::Ref<v1alpha1::Cluster> cluster;  // it has a status.controlPlane.endpoint
  reconcile::Ref<KubernetesEndpoints> endpoints;
  reconcile::Ref<KubernetesSlice> slice;
  NameAnswer name;                 // of name_to_resolve()
  bool server_reconciles = false;  // kube-apiserver has its own reconciler switched on
  std::vector<reconcile::Outcome> failures;
  reconcile::WallTime now{};
};

// Returns the name that the plan needs the addresses of, or "" if there is none.
std::string name_to_resolve(const v1alpha1::Cluster& cluster);

reconcile::Plan plan_kubernetes_service(const KubernetesServiceSnapshot& snapshot);

}  // namespace endstate::addons
