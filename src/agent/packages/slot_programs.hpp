// Finds the packages of the distribution whose programs another slot stands for. Patches leave them alone.
#pragma once
#include "src/agent/packages/patches.hpp"

namespace endstate::agent {

// Adds the paths at which the distribution would have what this package installs, or only names.
void add_program_paths(const api::MachinePackageVersionSpec& spec, std::set<std::string>& paths);
void add_program_paths(const PackageManifest& manifest, std::set<std::string>& paths);

Result<PackageNames> packages_with(HostSystem& host, const std::set<std::string>& paths);  // as dpkg or rpm says

}  // namespace endstate::agent
