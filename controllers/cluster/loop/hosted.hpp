// Collects the objects of a Hosted cluster's control plane from the caches, and defines which of their changes trigger a pass of the loop.
#pragma once
#include "controllers/cluster/hosted/children/found.hpp"
#include "reconcile/run/loop.hpp"

namespace endstate::cluster {

HostedFacts observe_hosted(const reconcile::Snapshot& given, const v1alpha1::Cluster& cluster);
std::vector<reconcile::Source> hosted_sources();

}  // namespace endstate::cluster
