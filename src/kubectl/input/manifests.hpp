// Reads the manifests given with -f: files, folders or standard input, in YAML or JSON, with any number of documents. Lists are expanded.
// A mistyped kind of endstate is an error, and so is a non-breaking space or its kin in a key of such an object.
#pragma once
#include <istream>
#include <string>
#include <vector>

#include "reconcile/base/result.hpp"
#include "reconcile/kube/meta.hpp"

namespace endstate::kubectl {

struct ManifestDocument {
  std::string where;  // the file name, for messages
  std::string api_version, kind, name, name_space;
  std::string json;
  reconcile::Labels labels{};
  std::string oddity{};  // names a non-breaking space or its kin in a value of the document, where it seems to be a mistake
};
inline constexpr std::size_t max_manifests = 1'000;

reconcile::Result<std::vector<ManifestDocument>> read_manifests(const std::vector<std::string>& names, std::istream& standard_input,
                                                                bool recursive = false);

}  // namespace endstate::kubectl
