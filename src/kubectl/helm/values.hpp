// The values of endstate's chart. Pure.
#pragma once
#include "src/catalog/fields.hpp"

namespace endstate::kubectl {

Json bootstrap_values();  // what a meta cluster of bare servers needs, without the image
// Returns those of the values that `base` doesn't have, or has otherwise. Lists are compared as a whole, as Helm replaces them.
Json values_beyond(const Json& values, const Json& base);
// Returns what the chart's Secret of values has beyond the chart's defaults, without the image.
Json chosen_values(const Json& secret);

}  // namespace endstate::kubectl
