// A channel's decisions outlive its status, and the channel itself: they are also kept in a ControllerRevision in endstate-system, which
// has no owner. Only administrators can write there, so nobody gains a way back that has no gates. Pure.
#pragma once
#include <optional>
#include <string>

#include "controllers/channel/snapshot.hpp"
#include "controllers/model/history.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::channel {

inline constexpr std::string_view record_prefix = "releasechannel.";         // of its name; the channel's name follows
inline constexpr std::string_view decisions_key = "endstate.dev/decisions";  // its annotation: a ReleaseChannelStatus with only a history

// Takes the recorded history if the stored one is missing, or is from before it.
void recall_decisions(const ChannelSnapshot& s, ReleaseHistory& history);
// Returns the write that brings the record up to date, if one is needed.
std::optional<reconcile::Action> record_decisions(const ChannelSnapshot& s, const ReleaseHistory& history);

}  // namespace endstate::channel
