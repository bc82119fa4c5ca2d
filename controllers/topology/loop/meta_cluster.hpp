// Reads what the values of a new control plane are chosen by: the meta cluster's nodes, ranges and ports, and the other Clusters' records.
#pragma once
#include "controllers/topology/snapshot.hpp"
#include "reconcile/run/loop.hpp"

namespace endstate::topology {

// Returns the record of that Cluster in the annotations of an object.
std::optional<Record> record_in(const reconcile::ObjectMeta& object, const api::Cluster& cluster);
void read_meta_cluster(const reconcile::Snapshot& given, TopologySnapshot& s);

}  // namespace endstate::topology
