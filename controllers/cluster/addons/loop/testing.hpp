// Only for tests.
#pragma once
#include <string_view>

namespace endstate::addons {

// The files of manifests/catalog/addons as YAML documents. The build embeds them (controllers/CMakeLists.txt).
std::string_view catalog_addons();

}  // namespace endstate::addons
