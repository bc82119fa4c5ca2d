// The flags by which endstate protects a control plane. A flag of a package replaces ours, so these need care: a list of admission plugins
// is added to ours, and any other one that takes a protection away is reported. Pure.
#pragma once
#include <string>
#include <string_view>

#include "apis/v1alpha1/packages.hpp"

namespace endstate::cluster {

inline constexpr std::string_view admission_flag = "--enable-admission-plugins", node_restriction = "NodeRestriction";

// Says whether the comma-separated list has that item.
bool lists(std::string_view list, std::string_view item);

// Says whether ours must stand beside the component's own admission plugins. The API server adds up the lists of a repeated flag.
bool needs_our_admission_flag(const v1alpha1::Component& api_server);

// Returns which protections the package's flags take away, for people. Empty: none.
std::string lost_safeguards(const v1alpha1::Components& components);

}  // namespace endstate::cluster
