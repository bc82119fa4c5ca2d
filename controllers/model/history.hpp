// A channel's history is its memory: the last record is the release in flight, and the others say which versions are good. Pure.
#pragma once
#include <vector>

#include "apis/v1alpha1/release_channel.hpp"

namespace endstate::channel {

using ReleaseHistory = std::vector<v1alpha1::ReleaseRecord>;

v1alpha1::ReleaseContent content_of(const v1alpha1::ChannelRelease& release);

inline bool has_failed(const v1alpha1::ReleaseRecord& r) {
  return r.result == v1alpha1::ChannelResult::failed || r.result == v1alpha1::ChannelResult::rolled_back;
}

// Says whether nothing may get its versions before a person asks for another attempt.
inline bool is_condemned(const v1alpha1::ReleaseRecord& r) { return has_failed(r) || r.undone.value_or(false); }

// Each returns the newest record of its kind, or null. A release that was taken back doesn't count as complete.
const v1alpha1::ReleaseRecord* last_record_of(const ReleaseHistory& history, const v1alpha1::ReleaseContent& versions);
const v1alpha1::ReleaseRecord* last_completion_of(const ReleaseHistory& history, const v1alpha1::ReleaseContent& versions);
const v1alpha1::ReleaseRecord* last_complete(const ReleaseHistory& history);
const v1alpha1::ReleaseRecord* way_back_from(const ReleaseHistory& history,
                                             const v1alpha1::ReleaseContent& versions);  // a complete other one

// Says whether these versions were taken back, or the spec asks for that and the channel's loop hasn't seen it yet.
bool is_undone(const v1alpha1::ReleaseChannel& channel, const v1alpha1::ReleaseContent& versions);

// Makes the last record that of this release. Returns whether it is a new one. Versions that have failed or were taken back get a record
// that has failed, unless their attempt is higher: a GitOps tool that applies them again isn't a person who asks for that.
bool open_record(ReleaseHistory& history, const v1alpha1::ChannelRelease& release, reconcile::WallTime now);

}  // namespace endstate::channel
