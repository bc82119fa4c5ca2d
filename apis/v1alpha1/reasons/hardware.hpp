// The names for broken hardware, and for the check of a host before it takes pods (docs/hardware.md).
#pragma once
#include <array>
#include <string>
#include <string_view>

namespace endstate::v1alpha1 {

namespace reason {
// Each of these is also the type of a Host's condition that exists only while it is True, and of its Machine's symptom.
inline constexpr std::string_view hardware_failed = "HardwareFailed";
inline constexpr std::string_view hardware_degraded = "HardwareDegraded";
inline constexpr std::string_view part_lost = "PartLost";
inline constexpr std::string_view repeated_failures = "RepeatedFailures";
// Of the condition ValidationOK.
inline constexpr std::string_view validating = "Validating";
inline constexpr std::string_view validation_failed = "ValidationFailed";
inline constexpr std::string_view validation_refused = "ValidationRefused";  // says nothing about the host
inline constexpr std::string_view validated = "Validated";
// Of an event.
inline constexpr std::string_view bmc_warns = "BmcWarns";
}  // namespace reason

inline constexpr std::array hardware_conditions{reason::hardware_failed, reason::part_lost, reason::hardware_degraded,
                                                reason::repeated_failures};

namespace annotation {
inline constexpr std::string_view host_report = "endstate.dev/report";  // an agent's Lease: a HostReport as JSON
// Host: each time another text. The parts that it has now are the right ones, and its earlier failures no longer count.
inline constexpr std::string_view accept_hardware = "endstate.dev/accept-hardware";
}  // namespace annotation

namespace validation {
// HostAssignment: the id of a check that the host must pass. Like a Prefetch, it is no part of the spec.
inline constexpr std::string_view annotation = "endstate.dev/validate";
// An agent that can check its host always reports this condition.
inline constexpr std::string_view condition = "ValidationOK";
// Returns how its message begins.
inline std::string about(std::string_view id) { return id.empty() ? "no check was asked for" : "check " + std::string(id); }
}  // namespace validation

}  // namespace endstate::v1alpha1
