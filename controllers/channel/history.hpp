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

// Each returns the newest record of its kind, or null.
const v1alpha1::ReleaseRecord* last_record_of(const ReleaseHistory& history, const v1alpha1::ReleaseContent& versions);
const v1alpha1::ReleaseRecord* last_completion_of(const ReleaseHistory& history, const v1alpha1::ReleaseContent& versions);
const v1alpha1::ReleaseRecord* last_complete(const ReleaseHistory& history);
const v1alpha1::ReleaseRecord* way_back_from(const ReleaseHistory& history,
                                             const v1alpha1::ReleaseContent& versions);  // a complete other one

// Makes the last record that of this release. Returns whether it is a new one. Versions that have failed get a record that has failed
// too, unless their attempt is higher: a GitOps tool that applies them again isn't a person who asks for that.
bool open_record(ReleaseHistory& history, const v1alpha1::ChannelRelease& release, reconcile::WallTime now);

}  // namespace endstate::channel
