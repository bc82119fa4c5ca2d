// Lets a command foresee what the operator makes of a Cluster's short fields, with the operator's own functions.
#pragma once
#include "controllers/topology/pass.hpp"
#include "src/kubectl/client/world.hpp"

namespace endstate::kubectl {

Result<topology::TopologySnapshot> read_topology(Client& client, Ref<v1alpha1::Cluster> cluster, const Overrides& files = {});
// Returns a pass that has found the class and the version. It refers to the snapshot. Pure.
topology::TopologyPass resolving_pass(const topology::TopologySnapshot& s);
// Adds what the machines of its unfinished rollouts have.
Result<void> read_rollouts(Client& client, topology::TopologySnapshot& s);

}  // namespace endstate::kubectl
