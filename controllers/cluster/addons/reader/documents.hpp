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
  std::size_t lines_before = 0;
  std::string text;

  // After an error, `read` gets the text again behind empty lines, so that its message has the line numbers of the manifest.
  template <class Read>
  auto read_by(const Read& read) const {
    auto out = read(text);
    return out ? out : read(std::string(lines_before, '\n') + text);
  }
};
std::vector<Document> split_documents(std::string_view yaml);

std::string compressed_manifest(std::string_view yaml);  // gzip, in Base64
reconcile::Result<std::string> manifest_of(const v1alpha1::AddonVersionSpec& spec);

}  // namespace endstate::addons
