// Reads what the plan needs to know of one object of an add-on, whether a manifest or a chart has it.
#pragma once
#include <string>
#include <string_view>

#include "controllers/cluster/addons/addon.hpp"

namespace endstate::addons {

// Fills in all but the place, the body and its hash. Returns why this is no object, or "".
std::string identify(std::string_view json, WantedObject& out);

}  // namespace endstate::addons
