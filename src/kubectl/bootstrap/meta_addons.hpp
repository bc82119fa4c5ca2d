// The meta cluster's network and storage. `bootstrap` starts them, and the operator then keeps them as add-ons of the Cluster meta. Pure.
//
// Their namespaces, accounts and roles stay with `bootstrap`, because an operator that may write roles could give itself any right.
#pragma once
#include "apis/v1alpha1/cluster.hpp"
#include "src/kubectl/bootstrap/meta_plan.hpp"
#include "src/kubectl/wait/watch.hpp"

namespace endstate::kubectl {

struct MetaAddon {
  std::string name;
  std::vector<Json> access{}, objects{};

  Json version() const;  // with the objects
};

// For a cluster with this ClusterConfiguration.
std::vector<MetaAddon> meta_addons(const MetaRequest& request, const MetaSources& sources, const Json& config);
// Returns what `bootstrap` applies before the chart. `cluster` is the Cluster meta, or null.
std::vector<Json> meta_objects(const std::vector<MetaAddon>& all, const Json& cluster = {}, bool has_operator = false);
// Returns the Cluster's spec.addons with these versions, and with another attempt of one that was rejected. An entry that a user has given
// another source, or has disabled, stays.
Json with_meta_addons(const std::vector<MetaAddon>& all, const Json& cluster);
Awaited look_at_meta_addons(const std::vector<MetaAddon>& all, const v1alpha1::Cluster& cluster, std::string& failure);

}  // namespace endstate::kubectl
