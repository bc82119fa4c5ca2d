// The AddonVersions of a new cluster, and their entries in its spec.addons.
#pragma once
#include "src/catalog/fields.hpp"

namespace endstate::kubectl {

struct OwnAddons {
  std::vector<Json> versions{}, entries{};
};

}  // namespace endstate::kubectl
