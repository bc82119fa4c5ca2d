// The makers of single workloads, for workload() (children.hpp).
#pragma once
#include "apis/v1alpha1/names.hpp"
#include "controllers/cluster/hosted/children/child_parts.hpp"

namespace endstate::cluster {

inline constexpr int etcd_metrics_port = 2382;

ChildObject etcd(const Site& site, const PartVersion& version);
ChildObject api_server(const Site& site, const PartVersion& version);
// The port on which the tunnel's server waits for agents, in its pod.
int tunnel_server_port(const Site& site);
// Adds the tunnel's server to the pod template of the API server, whose flags must contain tunnel_flags().
void add_tunnel_server(const Site& site, const PartVersion& version, Object& pod);
std::vector<std::string> tunnel_flags();
ChildObject controller_manager(const Site& site, const PartVersion& version);
ChildObject scheduler(const Site& site, const PartVersion& version);

}  // namespace endstate::cluster
