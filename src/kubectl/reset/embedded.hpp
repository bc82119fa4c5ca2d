// reset.sh, which is embedded into the program at build time (CMakeLists.txt).
#pragma once
#include <string_view>

namespace endstate::kubectl {

std::string_view reset_source();

}  // namespace endstate::kubectl
