// Values of PackageReport::reason: why a package is not Ready; and the reasons of HealthMonitor's conditions, which are also their types.
// Each has a page docs/runbook/<Reason>.md.
#pragma once
#include <string_view>

namespace endstate::agent {

namespace reason {
inline constexpr std::string_view agent_not_confirmed = "AgentNotConfirmed";
inline constexpr std::string_view artifact_unavailable = "ArtifactUnavailable";
inline constexpr std::string_view artifact_rejected = "ArtifactRejected";
inline constexpr std::string_view disk_full = "DiskFull";
inline constexpr std::string_view hook_failed = "HookFailed";
inline constexpr std::string_view install_failed = "InstallFailed";
inline constexpr std::string_view interrupted = "Interrupted";
inline constexpr std::string_view no_boot_once = "NoBootOnce";  // of an event
inline constexpr std::string_view order_not_understood = "OrderNotUnderstood";
inline constexpr std::string_view order_refused = "OrderRefused";
inline constexpr std::string_view other_kernel_booted = "OtherKernelBooted";
inline constexpr std::string_view package_probe_failed = "PackageProbeFailed";
inline constexpr std::string_view patch_failed = "PatchFailed";
inline constexpr std::string_view secret_unavailable = "SecretUnavailable";
inline constexpr std::string_view service_failed = "ServiceFailed";
inline constexpr std::string_view package_not_usable = "PackageNotUsable";
inline constexpr std::string_view waiting_for_package = "WaitingForPackage";
inline constexpr std::string_view removing = "Removing";
inline constexpr std::string_view drifted = "Drifted";
inline constexpr std::string_view drift_contested = "DriftContested";
// Problems of the host itself (health.hpp).
inline constexpr std::string_view clock_off = "ClockOff";
inline constexpr std::string_view disk_almost_full = "DiskAlmostFull";
inline constexpr std::string_view filesystem_read_only = "FilesystemReadOnly";
inline constexpr std::string_view out_of_memory = "OutOfMemory";
inline constexpr std::string_view task_hung = "TaskHung";
inline constexpr std::string_view unit_failed = "UnitFailed";
}  // namespace reason

}  // namespace endstate::agent
