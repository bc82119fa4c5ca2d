// Texts that are embedded into the program at build time (CMakeLists.txt).
#pragma once
#include <string_view>

namespace endstate::kubectl {

std::string_view restore_step_source();  // step.sh

}  // namespace endstate::kubectl
