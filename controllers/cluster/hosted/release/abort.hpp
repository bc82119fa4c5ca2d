// A user aborts a release with the annotation endstate.dev/reject=<ClusterPackageVersion>. The version is then rejected like one that has
// failed. An abort of a paused Cluster starts the rollback, too, while everything else stays paused; a pause that comes later stops it.
// Pure.
#pragma once
#include <string>
#include <string_view>

#include "controllers/cluster/hosted/release/release_input.hpp"

namespace endstate::cluster {

// Returns why the release of `version` can't be aborted, for users, or "" if it can.
std::string why_no_abort(const ReleaseInput& input, std::string_view version);
// Returns whether the control plane should have its last completed version: the wanted one is that, or was rejected.
inline bool leads_back(const ReleaseInput& input) { return input.wanted == input.current || input.wanted == input.rejected; }

}  // namespace endstate::cluster
