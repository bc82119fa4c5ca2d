// Reads label selectors in the syntax of kubectl's -l, for objects that no API server selects. Pure.
#pragma once
#include <string_view>

#include "apis/v1alpha1/common.hpp"
#include "reconcile/base/result.hpp"

namespace endstate::kubectl {

// Reads a=b, a==b, a!=b, a in (b,c), a notin (b,c), a and !a, separated by commas. "" selects everything.
reconcile::Result<v1alpha1::LabelSelector> parse_selector(std::string_view text);

}  // namespace endstate::kubectl
