// Matches the values of add-ons against their patterns. Users write both, so time and stack are bounded for every input. Pure.
#pragma once
#include <string_view>

#include "reconcile/base/result.hpp"

namespace endstate::addons {

// Returns whether the whole value matches. The syntax is ECMAScript's, without backreferences and lookaheads. The error says why the
// pattern can't be used.
reconcile::Result<bool> matches_pattern(std::string_view pattern, std::string_view value);

}  // namespace endstate::addons
