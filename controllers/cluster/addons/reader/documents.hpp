// Splits a manifest into its YAML documents, and compresses it for an AddonVersion.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "apis/v1alpha1/addon_version.hpp"
#include "reconcile/base/result.hpp"

namespace endstate::addons {

struct Document {
  std::size_t number = 0, line = 0;  // both count from 1; line: the first line with content
  std::string text;                  // begins with empty lines, so that errors contain the line numbers of the manifest
};
std::vector<Document> split_documents(std::string_view yaml);

std::string compressed_manifest(std::string_view yaml);  // gzip, in Base64
reconcile::Result<std::string> manifest_of(const v1alpha1::AddonVersionSpec& spec);

}  // namespace endstate::addons
