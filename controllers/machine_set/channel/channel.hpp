// A set whose template has packages that say fromChannel, or is edited for a release's number. Pure.
#pragma once
#include <optional>

#include "apis/v1alpha1/release_channel.hpp"
#include "controllers/machine_set/facts.hpp"
#include "controllers/machine_set/revisions.hpp"
#include "controllers/machine_set/snapshot.hpp"

namespace endstate::machine_set {

// Replaces s.set by one whose template names all versions, and fills s.channel. It needs s.machines and s.orphans; `cluster` and `channel`
// are null if they don't exist. A version is that of the Cluster's turn. Without one, the set keeps what it has, and never guesses.
void follow_channel(MachineSetSnapshot& s, const api::Cluster* cluster, const api::ReleaseChannel* channel);

// Fills s.number. It must come before follow_channel.
void follow_number(MachineSetSnapshot& s, const api::Cluster& cluster, const api::ReleaseChannel* channel);

// Returns why no further machine may get the template's revision, or null. Only one that brings versions of the channel is held.
const Problem* hold_by_channel(const MachineSetSnapshot& s, const Revisions& revisions);
// Returns who has asked for the template's revision. The channel knows by this whether a rejection is about its number.
const std::optional<Editor>& editor_of_update(const MachineSetSnapshot& s, const Revisions& revisions);
// Says whether a turn that began after this time asks for the versions that the template's revision brings.
bool is_asked_for_since(const MachineSetSnapshot& s, const Revisions& revisions, WallTime time);

// While the channel takes a release back, an edit of the set's own waits: it has steps, and the way back must not wait for them. Returns
// the template that the set follows until then, or nothing if that is its own.
std::optional<api::MachineTemplate> template_of_way_back(const MachineSetSnapshot& s);

// Returns status.channel. `next` is the rest of the new status.
std::optional<api::ChannelPackages> channel_status(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts,
                                                   const api::MachineSetStatus& next);

// Returns the whole status while ChannelFacts::unknown is set.
api::MachineSetStatus status_without_versions(const MachineSetSnapshot& s);

}  // namespace endstate::machine_set
