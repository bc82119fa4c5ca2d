// The endpoint of a Hosted control plane, and the order in which a change of it reaches its users. Pure.
//
//   wanted    Site::endpoint: that of the spec, else the load balancer's address, else the inner Service's. Certificates, Services and the
//             users' kubeconfig get it at once
//   offered   hosts get the endpoint by which the operator's connection works (cluster_info). Without an exposure the operator connects to
//             it. With one it connects to the inner Service and verifies the endpoint's name there (Site::offered)
//   reached   the operator has used it, or, with an exposure, a host has. Only then status.controlPlane.endpoint changes, and with it the
//             Service `kubernetes` and the add-ons. Pods can't test an address first, as hosts do
#pragma once
#include <chrono>
#include <optional>

#include "controllers/cluster/hosted/children/found.hpp"
#include "controllers/cluster/hosted/children/site.hpp"

namespace endstate::cluster {

// A kubelet updates the files of a Secret within 90 s, and the API server then loads the certificate.
inline constexpr std::chrono::seconds certificate_loaded_after{120};

// Sets the endpoint of a site with a load balancer, and Site::offered. The site must have its service_address.
void fill_endpoint(const HostedInput& in, Site& site);
bool is_reached(const HostedInput& in, const Site& site);
// Returns the endpoint for the status, or nullopt if there is none yet.
std::optional<v1alpha1::Endpoint> endpoint_status(const HostedInput& in, const Site& site);

// How far the hosts are with the wanted endpoint. Those that are silent, or whose agents don't report, aren't counted.
struct HostsMoved {
  std::int64_t moved = 0, waiting = 0, refusing = 0;  // refusing: those of `waiting` that have tried it in vain
  std::string example;                                // one that refuses
};
// Returns nullopt while the hosts aren't offered that endpoint yet, or can't be seen.
std::optional<HostsMoved> hosts_moved(const HostedInput& in, const Site& site);
// Returns whether the plan needs HostedFacts::users for this. `facts` must have the children.
bool is_moving(const v1alpha1::Cluster& cluster, const HostedFacts& facts, const reconcile::ConnectionState& connection);

}  // namespace endstate::cluster
