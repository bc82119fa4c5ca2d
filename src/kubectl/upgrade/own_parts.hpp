// Carries what a user's own ClusterPackageVersion has over to the catalog's next one: add-ons, flags and resources. Pure.
#pragma once
#include "src/kubectl/objects/fields.hpp"

namespace endstate::kubectl {

// Says whether the name ends as the catalog's do, in the stem and a hash. A copy has another name, but may have the catalog's labels.
bool has_catalog_name(std::string_view name, const std::string& stem);
bool is_catalog_version(const Json& control_plane);

struct CarriedVersion {
  Json version;
  std::vector<std::string> notes{};
};
// `originals` are the catalog's stored versions. An add-on that one of them has just so wasn't edited.
CarriedVersion with_own_parts(const Json& present, const Json& target, const std::vector<Json>& originals);

}  // namespace endstate::kubectl
