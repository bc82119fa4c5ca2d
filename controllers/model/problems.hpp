// What is wrong in a fleet, the cause before its effects. `status`, `describe`, the console, the Host's status and the alerts' metrics read
// it, and have no list of their own. It is made from statuses alone, so it is only as new as the operator. Pure.
//
// A server has one problem at most, servers that fail alike have one together, and planned work is none.
#pragma once
#include <optional>

#include "controllers/model/problem.hpp"
#include "controllers/model/records.hpp"

namespace endstate {

// The worst first. Kinds that the reader may not list are simply missing. `leaderless_since` is set if no operator leads.
FleetProblems problems_of(const FleetRecords& records, reconcile::WallTime now, std::optional<reconcile::WallTime> leaderless_since = {});

// Either may be null. `cluster` is that of the Machine, if it is known.
std::optional<FleetProblem> problem_of_server(const v1alpha1::Host* host, const v1alpha1::Machine* machine,
                                              const v1alpha1::Cluster* cluster, reconcile::WallTime now);

// Returns when the cluster was last seen, or nullopt if it is in sight or was never connected.
std::optional<reconcile::WallTime> out_of_sight_since(const v1alpha1::Cluster& cluster);

}  // namespace endstate
