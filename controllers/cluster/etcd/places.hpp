// forget_places frees the space of snapshots that are no longer kept after `snapshots.keep` was reduced. Pure; a part of plan_snapshots.
//
// etcd's image has no `rm`. But `etcdctl snapshot save X` truncates X.part before it connects to a server. So a Job runs it with the old
// file mounted as X.part and an endpoint where no server listens, which leaves an empty file. That Job is expected to fail. Afterwards the
// Job that took the snapshot is deleted, too.
#pragma once
#include <cstdint>
#include <string>

#include "controllers/cluster/etcd/input.hpp"

namespace endstate::cluster {

inline constexpr std::int64_t most_places = 10;  // the maximum of `keep`

std::string snapshot_place(std::int64_t i);
void forget_places(const SnapshotInput& input, SnapshotPlan& out);

}  // namespace endstate::cluster
