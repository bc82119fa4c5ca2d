// local-path-provisioner, as the default StorageClass. Pure.
#pragma once
#include "src/catalog/fields.hpp"

namespace endstate::kubectl {

std::string_view local_path_yaml();  // manifests/bootstrap/storage.yaml, embedded at build time
std::vector<Json> storage_objects(const std::string& registry);

}  // namespace endstate::kubectl
