// The checks of `create cluster`. Each returns a line for each obstacle, which also says what to do. Pure.
#pragma once
#include "src/kubectl/create/cluster_objects.hpp"
#include "src/kubectl/create/meta_facts.hpp"

namespace endstate::kubectl {

// What the meta cluster lacks: endstate, the namespace, storage, nodes, free Hosts and free ranges.
std::vector<std::string> meta_obstacles(const ClusterRequest& request, const MetaFacts& facts);
// How the existing Cluster differs from `wanted`, in the fields that this has.
std::vector<std::string> existing_differences(const Json& wanted, const MetaFacts& facts);
// Returns whether the control plane gets node ports, as far as that is known.
bool has_node_ports(const ClusterRequest& request, const MetaFacts& facts);
// The add-ons and values of --addon and --set that the ClusterPackageVersion doesn't have or accept.
std::vector<std::string> wrong_addons(const Json& cluster_addons, const Json& package);

}  // namespace endstate::kubectl
