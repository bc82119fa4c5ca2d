// Makes an AddonVersion of manifests, and refuses by name what only a chart can have. Both functions fail with Code::invalid.
#pragma once
#include "src/kubectl/addon/version.hpp"

namespace endstate::kubectl {

reconcile::Result<std::vector<Json>> read_manifest_files(const std::vector<std::string>& files_and_folders);
reconcile::Result<MadeAddon> make_manifest_addon(const AddonSource& source, const std::vector<Json>& objects);  // pure

}  // namespace endstate::kubectl
