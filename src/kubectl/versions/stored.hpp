// Finds the releases of the catalog that a meta cluster has.
#pragma once
#include "src/catalog/packages.hpp"
#include "src/kubectl/client/client.hpp"

namespace endstate::kubectl {

struct StoredRelease {
  std::string version, source, created;  // source: source_of(); created: RFC 3339
  CatalogPackages packages;              // as manifests: without what the API server and the operator have added
  bool complete = false;                 // all its package versions exist, and none is being deleted
  std::int64_t clusters = 0;             // that use it
};

// Returns them with the newest one first. `selector` is for the labels of their ClusterPackageVersions.
Result<std::vector<StoredRelease>> stored_releases(Client& client, const std::string& selector = {});

// Adds a manifest to the stored versions of its kind, as if it had been created just now.
template <class Version>
void add_as_stored(Client& client, const Json& manifest, std::vector<Ref<Version>>& all) {
  auto version = *client.read<Version>(manifest.dump()).value();
  version.metadata.creation_timestamp = std::chrono::floor<std::chrono::seconds>(client.now());
  if (stored_version(all, version.metadata.name) == nullptr) all.push_back(std::make_shared<const Version>(std::move(version)));
}

}  // namespace endstate::kubectl
