// A field that the spec leaves out has its default, unless that would take something away from the control plane that exists. Pure.
#pragma once
#include <cstdint>

#include "controllers/cluster/hosted/children/found.hpp"
#include "controllers/cluster/hosted/children/site.hpp"

namespace endstate::cluster {

// Returns whether the control plane has neither run nor left any data, so that no default can take something away from it.
bool is_new(const HostedInput& input);

// Keeps more replicas and more snapshots than the defaults, the sizes that etcd was created with, and its token. Gives a new control plane
// sizes that fit each other.
void keep_omitted(const HostedInput& input, Site& site);
// Raises the number of snapshots to keep, so that it covers all that exist.
void keep_snapshots(const HostedInput& input, Site& site);

std::int64_t replicas_in(const reconcile::Workload& workload);  // spec.replicas

}  // namespace endstate::cluster
