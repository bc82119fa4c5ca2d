// Texts that are embedded into the program at build time (CMakeLists.txt).
#pragma once
#include <string_view>

namespace endstate::kubectl {

std::string_view restore_source();  // restore.sh
std::string_view revive_source();   // revive.sh

}  // namespace endstate::kubectl
