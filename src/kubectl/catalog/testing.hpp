// A lock for tests, whose checksums and digests are those of its own addresses.
#pragma once
#include "src/catalog/sources.hpp"
#include "src/catalog/web.hpp"

namespace endstate::kubectl {

inline CatalogRelease made_up_lock(const std::string& version, const std::vector<std::string>& archs = {}) {
  auto lock = catalog_sources(version, archs);
  for (auto& file : lock.files) file.sha256 = sha256_of_text(file.url);
  for (auto& image : lock.images) image.digest = "sha256:" + sha256_of_text(image.reference);
  return lock;
}

}  // namespace endstate::kubectl
