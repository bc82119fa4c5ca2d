// Reasons of Hosted control planes and their releases that only few files need.
#pragma once
#include <string_view>

namespace endstate::v1alpha1::reason {

inline constexpr std::string_view pods_not_running = "PodsNotRunning";  // the message says why pods of a control plane don't run
inline constexpr std::string_view abort_ignored = "AbortIgnored";       // of an event

}  // namespace endstate::v1alpha1::reason
