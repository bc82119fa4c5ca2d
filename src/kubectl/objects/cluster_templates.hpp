// The objects with which each new cluster begins. Pure.
#pragma once
#include "src/catalog/fields.hpp"

namespace endstate::kubectl {

struct ClusterTemplates {
  Json budget, cluster, set, policy;
};
ClusterTemplates cluster_templates(const std::string& name, const std::string& name_space);  // manifests/catalog/cluster.yaml

}  // namespace endstate::kubectl
