// Makes the objects of `create cluster`. Pure.
#pragma once
#include "src/kubectl/create/meta_facts.hpp"

namespace endstate::kubectl {

// What the flags may leave open.
struct ClusterChoices {
  ClusterRanges ranges;
  std::int64_t replicas = 3, etcd_members = 3;
  Json encryption{}, audit{}, authentication{};  // as in the Cluster; null: it has none
  std::string priority_class{};
  Json stored_spec{};  // null: the Cluster is new
};

// Takes what the flags don't say from the existing Cluster. For a new one, it chooses free ranges, and three replicas unless the meta
// cluster has fewer nodes.
ClusterChoices cluster_choices(const ClusterRequest& request, const MetaFacts& facts);
// Returns the addresses that a new cluster's ranges must avoid.
std::vector<UsedRange> used_ranges(const ClusterRequest& request, const MetaFacts& facts);
// Returns the number of the meta cluster's nodes that take a pod without tolerations.
std::int64_t open_nodes(const std::vector<Json>& nodes);

// Returns --arch, or else those of the namespace's Hosts. One without the label counts as amd64.
std::vector<std::string> wanted_architectures(const ClusterRequest& request, const MetaFacts& facts);
// Returns the release that needs no `catalog add`, or null: that of the existing Cluster, else the newest one that fits the flags.
const StoredRelease* usable_release(const ClusterRequest& request, const MetaFacts& facts);

struct ClusterObjects {
  Json budget, cluster, set, policy;
  Json authentication{};          // a ConfigMap, or null
  std::vector<Json> all() const;  // in the order of creation: the Cluster never exists without its budget
};
ClusterObjects cluster_templates(const std::string& name, const std::string& name_space);  // manifests/catalog/cluster.yaml
ClusterObjects cluster_objects(const ClusterRequest& request, const ClusterChoices& choices, const CatalogPackages& packages);

}  // namespace endstate::kubectl
