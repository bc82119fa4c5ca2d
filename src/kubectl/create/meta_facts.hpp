// What `create cluster` reads of the meta cluster before it writes. What the user may not read is nullopt.
#pragma once
#include <optional>

#include "apis/v1alpha1/machine.hpp"
#include "controllers/topology/ranges.hpp"
#include "src/kubectl/create/request.hpp"
#include "src/kubectl/versions/stored.hpp"

namespace endstate::kubectl {

struct MetaFacts {
  std::optional<bool> installed, hosts_control_planes, has_namespace, has_node_port_address;
  std::optional<Json> operator_deployment;  // null: the operator doesn't run in this cluster
  std::optional<std::vector<Json>> storage_classes, nodes;
  std::optional<std::vector<Ref<v1alpha1::Host>>> hosts;  // of the namespace
  std::vector<UsedRange> service_ranges;
  Json cluster, set;           // the Cluster of that name and the set of its workers, or null
  std::vector<Json> machines;  // of that set
  std::vector<StoredRelease> releases;
  StoredControlPlanes control_planes;
  Json effective_spec;                       // of that Cluster
  std::vector<std::string> unread;           // "the nodes"
  std::vector<UsedRange> balancer_ranges{};  // of other Clusters
  std::vector<std::string> retained{};       // of a deleted Cluster of that name, like "secret/prod-ca"
};

// Fails if the API server doesn't answer.
Result<MetaFacts> read_meta_facts(Client& client, const ClusterRequest& request);

// Asks the API server whether it would create those of the objects that don't exist, and returns a line for each refusal.
Result<std::vector<std::string>> refusals_to_create(Client& client, const std::vector<Json>& objects);
// Returns a line if a node port that the flags give is taken. A dry run doesn't show whether it is in the meta cluster's range.
std::vector<std::string> node_port_refusals(Client& client, const ClusterRequest& request);

}  // namespace endstate::kubectl
