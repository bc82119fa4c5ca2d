// Reads the manifests given with -f: files, folders or standard input, in YAML or JSON, with any number of documents. Lists are expanded.
#pragma once
#include <istream>
#include <string>
#include <vector>

#include "reconcile/base/result.hpp"

namespace endstate::kubectl {

struct ManifestDocument {
  std::string where;  // the file name, for messages
  std::string api_version, kind, name, name_space;
  std::string json;
};
inline constexpr std::size_t max_manifests = 1'000;

reconcile::Result<std::vector<ManifestDocument>> read_manifests(const std::vector<std::string>& names, std::istream& standard_input);

}  // namespace endstate::kubectl
