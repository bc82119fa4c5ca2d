// Makes the package versions of a locked release from the templates in manifests/catalog/. Pure.
#pragma once
#include "src/kubectl/catalog/sources.hpp"
#include "src/kubectl/objects/fields.hpp"

namespace endstate::kubectl {

// Annotations of the ClusterPackageVersion. The first names its MachinePackageVersions, separated by commas: their label can't say that,
// because one containerd serves several releases. The second is source_of() of the flags that it was added with.
inline constexpr std::string_view machine_packages_annotation = "endstate.dev/machine-packages";
inline constexpr std::string_view catalog_source_annotation = "endstate.dev/catalog-source";

struct CatalogPackages {
  std::vector<Json> machine;  // MachinePackageVersions, in the order of installation
  Json cluster;               // the ClusterPackageVersion

  // In the order of creation: the ClusterPackageVersion is last, so a release that has one is complete.
  std::vector<Json> objects() const;
  // Returns spec.packages of a Machine.
  Json slots() const;
};

// Each name ends in a hash of the spec; that of the ClusterPackageVersion also covers its annotations.
CatalogPackages catalog_packages(const CatalogRelease& lock, const CatalogOptions& options);
// Returns the flags that change the objects, as in "--arch amd64 --mirror https://m.example.com".
std::string source_of(const CatalogOptions& options, const std::vector<std::string>& archs);
std::string flag_in_source(const std::string& source, std::string_view flag);  // its value in such a text, or ""

}  // namespace endstate::kubectl
