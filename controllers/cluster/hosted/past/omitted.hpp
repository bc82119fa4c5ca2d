// A field that the spec leaves out has its default, unless that would take something away from the control plane that exists. Pure.
#pragma once
#include <cstdint>

#include "controllers/cluster/hosted/children/found.hpp"
#include "controllers/cluster/hosted/children/site.hpp"

namespace endstate::cluster {

// Keeps more replicas and more snapshots than the defaults, the size of etcd's volumes, and the token with which etcd was created.
void keep_omitted(const HostedInput& input, Site& site);

std::int64_t replicas_in(const reconcile::Workload& workload);  // spec.replicas

}  // namespace endstate::cluster
