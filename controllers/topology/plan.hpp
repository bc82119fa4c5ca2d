// Plans what a Cluster's kubernetesVersion, class and workers stand for. Pure.
#pragma once
#include "controllers/topology/snapshot.hpp"

namespace endstate::topology {

// The part of a Cluster's status that this loop owns.
struct ResolvedStatus {
  std::optional<api::Resolved> resolved;
};
consteval auto describe(const ResolvedStatus*) {
  return reconcile::object("A part of a Cluster's status.", reconcile::field<&ResolvedStatus::resolved>("resolved", "See Cluster."));
}

reconcile::Plan plan(const TopologySnapshot& s);

}  // namespace endstate::topology
