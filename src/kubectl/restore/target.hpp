// The bucket that a user gives to `restore --from` may be a copy of the one that the state names, and have other credentials.
#pragma once
#include "src/kubectl/archive/saved_state.hpp"
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

inline constexpr std::string_view paused_for_bucket = "not-restored-from";  // value of annotation::paused

// The saved BackupTarget that has written the state.
struct SourceTarget {
  v1alpha1::BackupTarget saved;
  std::string drill_key;
};
Result<SourceTarget> source_target(const SavedState& state, const BackupBucket& bucket, const BackupIndex& index);

// Returns the given bucket. On the same server, it keeps the region, the options, the proxy and the CAs that no flag replaces.
BucketAccess access_for_jobs(const SavedState& state, const SourceTarget& source, BucketAccess given);
// Fails if the Jobs couldn't use the given credentials.
Result<void> check_lasting(const SourceTarget& source, const BucketAccess& given);

// Points the restored target at the given bucket, and gives it its own key back. `server` is the new meta cluster's address.
Result<void> point_target(const Session& session, const SavedState& state, const SourceTarget& source, const BucketAccess& given,
                          const std::string& server);
// Their first backup would take their buckets from a meta cluster that may still need them.
Result<void> pause_other_targets(Client& client, const SavedState& state, const SourceTarget& source, const std::string& server);

}  // namespace endstate::kubectl
