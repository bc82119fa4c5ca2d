// Texts that are embedded into the program at build time (CMakeLists.txt).
#pragma once
#include <string_view>

namespace endstate::kubectl {

std::string_view inspect_source();     // inspect.sh
std::string_view business_manifest();  // what a cluster needs for agents, and the operator's rights with their limits

}  // namespace endstate::kubectl
