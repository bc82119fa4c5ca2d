// The fuzz targets: one function for each parser. Each takes any bytes, and aborts if the result breaks what the parser promises.
#pragma once
#include <string_view>

namespace endstate::fuzz {

using Target = void (*)(std::string_view input);

Target find_target(std::string_view name);  // null if there is none

}  // namespace endstate::fuzz
