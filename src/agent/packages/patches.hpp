// The method Distribution: packages and upgrades from the host's own repositories, with apt or dnf. Blocking.
//
// What a host will install is decided and downloaded before its Node is drained, and kept as a PatchPlan. Later just that is installed,
// however the repositories have moved on.
#pragma once
#include <set>

#include "src/agent/host/host.hpp"
#include "src/agent/types/types.hpp"

namespace endstate::agent {

using PackageNames = std::set<std::string, std::less<>>;

// Changes nothing but the package manager's cache. `left_alone` belong to other slots. Fails if the package manager is locked or broken, if
// it would remove a package, if a security fix is held back, and if /boot has too little room.
Result<PatchPlan> plan_patches(HostSystem& host, const api::Install& wanted, const PackageNames& left_alone);
Result<void> apply_patches(HostSystem& host, const PatchPlan& plan);  // may be repeated, also after a loss of power
bool wants_reboot(HostSystem& host);                                  // as the distribution says, or because a newer kernel is installed

// ---- for apt.cpp and dnf.cpp ----

Result<PatchPlan> plan_with_apt(HostSystem& host, const api::Install& wanted, const PackageNames& left_alone);
Result<PatchPlan> plan_with_dnf(HostSystem& host, const api::Install& wanted, const PackageNames& left_alone);
std::vector<std::string> apt_install(const PatchPlan& plan);  // the command
std::vector<std::string> dnf_install(const PatchPlan& plan);
// Returns the output, and fails unless the exit code is 0. The command gets the host's proxy.
Result<std::string> run_package_manager(HostSystem& host, std::vector<std::string> argv);
Error patch_error(std::string message);

}  // namespace endstate::agent
