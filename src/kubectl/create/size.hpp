// Gives a new Cluster the settings for the number of nodes that its user expects (controllers/model/cluster_size.hpp). Pure.
#pragma once
#include <cstdint>

#include "src/kubectl/objects/fields.hpp"

namespace endstate::kubectl {

// What the flags have set stays. If the Cluster exists, `stored` is its spec, whose values count instead of the computed ones.
void size_cluster(Json& spec, std::int64_t nodes, const Json& package, const Json& stored);

}  // namespace endstate::kubectl
