// The add-ons that endstate knows by name.
#pragma once

namespace endstate::kubectl {

inline constexpr const char *storage_addon = "local-path", *balancer_addon = "metallb", *addresses_addon_name = "metallb-addresses";

}  // namespace endstate::kubectl
