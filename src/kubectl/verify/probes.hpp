// The objects of one run of `verify`. Pure.
//
// Each chosen node gets a server with a Service, and a client that connects to the server of the next node. A client has a container for
// each connection, whose startup probe is `agnhost connect`: the kubelet tries it until it works, and the pod's status shows the result.
#pragma once
#include "src/catalog/fields.hpp"

namespace endstate::kubectl {

inline constexpr std::size_t most_probed_nodes = 20;

struct VerifySite {
  std::string name_space, image;
  std::vector<std::string> nodes{};

  std::size_t next(std::size_t i) const { return (i + 1) % nodes.size(); }
};

inline std::string probe_server_name(std::size_t i) { return "server-" + std::to_string(i); }
inline std::string probe_client_name(std::size_t i) { return "client-" + std::to_string(i); }

// Returns whether the node is Ready, and endstate has opened it.
bool is_open_node(const Json& node);
// Returns the names of the nodes that take new pods; of more than most_probed_nodes, evenly spaced ones.
std::vector<std::string> nodes_to_probe(const std::vector<Json>& nodes);

Json probe_server(const VerifySite& site, std::size_t i);
Json probe_service(const VerifySite& site, const std::string& pod);
// The addresses are those of the next node's server, of its Service, and of the Service `kubernetes`.
Json probe_client(const VerifySite& site, std::size_t i, const std::string& pod_ip, const std::string& service_ip, const std::string& api);

// The webhook denies the ConfigMap of probe_config_map(), and is asked about nothing else.
Json probe_webhook_secret(const VerifySite& site, const std::string& certificate, const std::string& key);
Json probe_webhook_pod(const VerifySite& site);
Json probe_webhook_configuration(const VerifySite& site, const std::string& namespace_uid, const std::string& ca);
Json probe_config_map(const VerifySite& site);

// For the add-ons local-path and metallb-addresses.
Json probe_claim(const VerifySite& site);
Json probe_storage_pod(const VerifySite& site);
Json probe_balancer(const VerifySite& site);
Json probe_balancer_client(const VerifySite& site, const std::string& address);

// Returns "10.0.0.1:80" or "[fd00::1]:80".
std::string host_and_port(const std::string& host, int port);

}  // namespace endstate::kubectl
