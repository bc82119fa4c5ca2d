// endstate's own add-on for Hosted clusters: the CRDs of HostAssignment and Fence, the namespace endstate-system, the agents' roles and
// policies, and the policies of the Fence. The build embeds the files from manifests/ (controllers/CMakeLists.txt).
#pragma once
#include <string_view>

namespace endstate::addons {

std::string_view builtin_manifest();

}  // namespace endstate::addons
