// The add-ons that the plugin knows by name.
#pragma once
#include "controllers/model/addons.hpp"

namespace endstate::kubectl {

using addons::storage_addon;
inline constexpr const char *balancer_addon = "metallb", *addresses_addon_name = "metallb-addresses";

}  // namespace endstate::kubectl
