// The files of manifests/addons, embedded into the program at build time (CMakeLists.txt).
#pragma once
#include <string_view>

namespace endstate::kubectl {

std::string_view addon_addresses_yaml();
std::string_view addon_rights_yaml();

}  // namespace endstate::kubectl
