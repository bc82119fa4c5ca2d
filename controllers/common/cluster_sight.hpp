// Returns whether the cluster of a connection is in sight, for loops. Both its watches and the runtime's probe count: if the API server
// doesn't answer, the cluster is out of sight, even if its watches haven't noticed that yet.
#pragma once
#include <algorithm>
#include <string>

#include "reconcile/run/loop.hpp"

namespace endstate {

inline reconcile::Sight cluster_sight(const reconcile::Snapshot& s, const std::string& connection) {
  auto sight = s.view.sight(connection);
  if (!s.connection) return sight;
  const auto state = s.connection(connection);
  if (!state.known || state.reachable != reconcile::ConditionStatus::false_) return sight;
  if (sight.seen)
    sight = {.seen = false,
             .since = std::chrono::floor<std::chrono::microseconds>(s.now.wall - (s.now.mono - std::min(state.since, s.now.mono)))};
  if (!state.message.empty()) sight.why = state.message;
  return sight;
}

// All Machines are stored in the meta cluster. While that is out of sight, nothing is granted in any cluster, so no deadline may run.
inline reconcile::Sight with_meta(const reconcile::View& view, reconcile::Sight own) {
  const auto meta = view.sight("");
  if (!own.seen) return own;
  if (!meta.seen) return {.seen = false, .since = meta.since, .why = "the meta cluster: " + meta.why};
  own.since = std::max(own.since, meta.since);
  return own;
}

}  // namespace endstate
