// The objects of a cluster that kubeadm has made, as `adopt` and `bootstrap` both write them. Pure.
#pragma once
#include "src/catalog/fields.hpp"

namespace endstate::kubectl {

struct GroundObjects {
  Json budget, cluster, policy;  // the Cluster is External, and names no kubeconfig
};
// `config` is kubeadm's ClusterConfiguration.
GroundObjects ground_objects(const std::string& name, const std::string& name_space, const Json& config);

// It has one replica, and takes the Hosts that are reserved for it.
Json ground_set(const Json& cluster, const std::string& name, const std::vector<Json>& packages, bool of_members);

// `keys` is the fact that inspect.sh prints. The name ends in a hash of it.
Json keys_secret(const Json& cluster, const std::string& keys);

// Merge patches: of a Host that is reserved for a set, and whose Node, if it isn't null, the set takes over; of a Cluster whose control
// plane a set runs, or none if the name is "".
Json reserving(const std::string& set, const Json& node);
Json naming_members(const std::string& set);

}  // namespace endstate::kubectl
