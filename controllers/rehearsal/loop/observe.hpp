// Collects the input of a Cluster's rehearsal, for the cluster loop.
#pragma once
#include "controllers/backup/options.hpp"
#include "controllers/cluster/loop/loop.hpp"

namespace endstate::rehearsal {

// With an image in the options, the loop of ClusterRestores must run: it watches the Jobs and their pods.
cluster::ObserveRehearsal observer(backup::JobOptions options);

}  // namespace endstate::rehearsal
