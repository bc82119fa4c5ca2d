// Reasons of ReleaseChannels, and of the Clusters and MachineSets that follow them.
#pragma once
#include <string_view>

namespace endstate::v1alpha1::reason {

// The condition Subscribed of a Cluster or a MachineSet.
inline constexpr std::string_view subscribed = "Subscribed";
inline constexpr std::string_view channel_not_found = "ChannelNotFound";  // also: a set says fromChannel, and its Cluster has no channelRef
inline constexpr std::string_view not_permitted = "NotPermitted";         // the channel doesn't list the Cluster's namespace
inline constexpr std::string_view no_wave = "NoWave";                     // no wave selects the Cluster
inline constexpr std::string_view nothing_follows = "NothingFollows";     // neither its control plane nor a set says fromChannel
inline constexpr std::string_view ahead_of_release = "AheadOfRelease";    // it joins with newer versions than it would get
inline constexpr std::string_view not_in_release = "NotInRelease";        // it asks for a package that the release lacks
inline constexpr std::string_view one_way = "OneWay";                     // its control plane couldn't go back
inline constexpr std::string_view waiting_for_channel = "WaitingForChannel";
// The conditions of a channel.
inline constexpr std::string_view waiting_for_approval = "WaitingForApproval";
inline constexpr std::string_view approvals_not_enforced = "ApprovalsNotEnforced";  // the admission policies are missing
inline constexpr std::string_view soaking = "Soaking";
inline constexpr std::string_view empty_wave = "EmptyWave";
inline constexpr std::string_view cluster_failed = "ClusterFailed";
inline constexpr std::string_view release_undone = "ReleaseUndone";
inline constexpr std::string_view not_taken_back = "NotTakenBack";
inline constexpr std::string_view unwell_with_release = "UnwellWithRelease";
// Of events.
inline constexpr std::string_view release_started = "ReleaseStarted";
inline constexpr std::string_view wave_started = "WaveStarted";
inline constexpr std::string_view gate_passed = "GatePassed";
inline constexpr std::string_view release_complete = "ReleaseComplete";

}  // namespace endstate::v1alpha1::reason
