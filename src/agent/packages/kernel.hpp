// Whether a host runs the kernel of a package.
#pragma once
#include <string>

#include "src/agent/host/host.hpp"
#include "src/agent/types/types.hpp"

namespace endstate::agent {

// Returns the release of the kernel in a package, as `uname -r` prints it but without Red Hat's architecture, or "" if it has none.
std::string kernel_in(const PackageManifest& manifest);

Result<void> check_kernel(HostSystem& host, const PackageManifest& manifest);  // succeeds if the package has no kernel

bool brings_kernel(const PatchPlan& plan);
std::string newest_kernel(HostSystem& host);  // the release of the newest in /boot, or ""

}  // namespace endstate::agent
