// Whether a host runs the kernel of a package.
#pragma once
#include <string>

#include "src/agent/host/host.hpp"
#include "src/agent/types/types.hpp"

namespace endstate::agent {

// Returns the release of the kernel in a package, as `uname -r` prints it but without Red Hat's architecture, or "" if it has none.
std::string kernel_in(const PackageManifest& manifest);

// Returns the kernel that the host runs with this package, or "" for any. Patches leave the choice to a slot that brings one: `pinned` is
// its kernel_in(), or empty.
Result<std::string> wanted_kernel(HostSystem& host, const PackageManifest& manifest, const std::string& pinned);
// Succeeds if the host runs that one.
Result<void> check_kernel(HostSystem& host, const PackageManifest& manifest, const std::string& pinned);

bool brings_kernel(const PatchPlan& plan);
// Returns the release of the newest kernel in /boot, or "". Those of the running one's flavour, such as cloud-amd64, go before all others.
Result<std::string> newest_kernel(HostSystem& host, const std::string& running);

}  // namespace endstate::agent
