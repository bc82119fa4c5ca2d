// Makes the package versions of a locked release from the templates in manifests/catalog/. Pure.
#pragma once
#include "controllers/model/catalog.hpp"
#include "src/catalog/fields.hpp"
#include "src/catalog/sources.hpp"

namespace endstate {

struct CatalogPackages {
  std::vector<Json> machine;  // MachinePackageVersions, in the order of installation
  Json cluster;               // the ClusterPackageVersion

  // In the order of creation: the ClusterPackageVersion is last, so a release that has one is complete.
  std::vector<Json> objects() const;
  // Returns the ClusterPackageVersion with the others in an annotation, from which the operator creates them. Versions share packages,
  // and kustomize refuses an object that comes twice.
  Json bundle() const;
  // Returns spec.packages of a Machine.
  Json slots() const;
};

// Each name ends in a hash of the spec; that of the ClusterPackageVersion also covers its annotations.
CatalogPackages catalog_packages(const CatalogRelease& lock, const CatalogOptions& options);
// Returns the flags that change the objects, as in "--arch amd64 --mirror https://m.example.com".
std::string source_of(const CatalogOptions& options, const std::vector<std::string>& archs);

}  // namespace endstate
