// Reasons of Clusters: their connection and rights.
#pragma once
#include <string_view>

namespace endstate::v1alpha1::reason {

inline constexpr std::string_view connected = "Connected";
inline constexpr std::string_view connecting = "Connecting";
inline constexpr std::string_view connection_lost = "ConnectionLost";
inline constexpr std::string_view waiting_for_connection = "WaitingForConnection";  // the cluster is out of sight: nothing is changed there
inline constexpr std::string_view too_many_objects = "TooManyObjects";              // it has more objects than one cluster may have
inline constexpr std::string_view rights_complete = "RightsComplete";
inline constexpr std::string_view rights_missing = "RightsMissing";
inline constexpr std::string_view rights_unknown = "RightsUnknown";
inline constexpr std::string_view agents_not_isolated = "AgentsNotIsolated";  // it doesn't have the policy that isolates agents
inline constexpr std::string_view clock_jump = "ClockJump";                   // of an event: the operator's clock was moved
inline constexpr std::string_view break_glass = "BreakGlass";                 // a user has suspended the budgets
inline constexpr std::string_view break_glass_ended = "BreakGlassEnded";
inline constexpr std::string_view break_glass_refused = "BreakGlassRefused";
inline constexpr std::string_view version_not_found = "VersionNotFound";  // kubernetesVersion stands for no package version
inline constexpr std::string_view class_not_found = "ClassNotFound";
inline constexpr std::string_view class_refused = "ClassRefused";  // it would change what can't be changed
inline constexpr std::string_view pool_refused = "PoolRefused";    // the MachineSet of a pool can't be made, changed or deleted
inline constexpr std::string_view machines_remain = "MachinesRemain";
inline constexpr std::string_view secret_not_usable = "SecretNotUsable";

}  // namespace endstate::v1alpha1::reason
