// Texts that are embedded into the program at build time (CMakeLists.txt).
#pragma once
#include <map>
#include <string_view>

namespace endstate::kubectl {

std::map<std::string_view, std::string_view> chart_files();  // those of charts/endstate, by their paths in it
std::string_view bootstrap_values_yaml();

}  // namespace endstate::kubectl
