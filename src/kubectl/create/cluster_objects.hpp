// Makes the objects of `create cluster`. Pure.
#pragma once
#include "src/kubectl/create/request.hpp"

namespace endstate::kubectl {

inline constexpr const char* created_pool = "workers";

struct ClusterObjects {
  Json budget, cluster, policy;
  Json authentication{};          // a ConfigMap, or null
  std::vector<Json> all() const;  // in the order of creation: the Cluster never exists without its budget
};
// The Cluster has only what the flags say. The operator chooses the rest (controllers/topology/).
ClusterObjects cluster_objects(const ClusterRequest& request);

}  // namespace endstate::kubectl
