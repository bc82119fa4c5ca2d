// A meta cluster that `bootstrap` has made needs no load balancer: its hosts hold one address, and each Hosted cluster gets two node ports.
#pragma once
#include "src/kubectl/args/cluster_args.hpp"
#include "src/kubectl/client/client.hpp"

namespace endstate::kubectl {

inline constexpr std::string_view node_port_address = "endstate.dev/node-port-address";  // annotation of the Cluster endstate-system/meta
inline constexpr const char* add_expose = "add --expose LoadBalancer|NodePort";

// Fills in --expose and --endpoint if the first is absent. Fails with Code::invalid if the meta cluster has no such address.
Result<CreateClusterArgs> with_node_ports(Client& client, const std::string& name_space, CreateClusterArgs args);

}  // namespace endstate::kubectl
