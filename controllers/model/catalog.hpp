// Which stored package versions a number of Kubernetes stands for, and where an installation gets further ones. Pure.
#pragma once
#include <array>
#include <string>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/packages.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/kube/kind.hpp"

namespace endstate {

using StoredControlPlanes = std::vector<reconcile::Ref<v1alpha1::ClusterPackageVersion>>;
using StoredPackages = std::vector<reconcile::Ref<v1alpha1::MachinePackageVersion>>;

template <class T>
const T* stored_version(const std::vector<reconcile::Ref<T>>& all, std::string_view name) {
  const auto at = std::ranges::find(all, name, [](const auto& one) { return one->metadata.name.view(); });
  return at == all.end() ? nullptr : at->get();
}

inline constexpr std::array<std::string_view, 4> catalog_slots{"runc", "cni-plugins", "containerd", "kubelet"};

// A copy has another name, but may have the catalog's labels. The catalog's names end in the version and a hash.
bool is_of_catalog(const v1alpha1::ClusterPackageVersion& version);
bool is_of_catalog(const v1alpha1::MachinePackageVersion& version);
bool has_catalog_name(std::string_view name, const std::string& stem);

struct FoundVersion {
  const v1alpha1::ClusterPackageVersion* version = nullptr;
  std::string doubt{};  // why a person must name one; without either, the catalog may add it
};
// `running` is the version that is to be followed, or null; `before` lists those that it has followed.
FoundVersion find_version(const StoredControlPlanes& all, std::string_view number, const v1alpha1::ClusterPackageVersion* running = nullptr,
                          const std::vector<v1alpha1::Release>& before = {});

struct WorkerPackages {
  std::vector<v1alpha1::PackageSlot> slots{};  // in the order of installation
  std::string missing{};                       // the name of one that doesn't exist
};
WorkerPackages worker_packages_of(const v1alpha1::ClusterPackageVersion& version, const StoredPackages& packages);

// ---- the source ----

// The ConfigMap in endstate's namespace that has the installation's source, and its keys.
inline constexpr std::string_view catalog_config_map = "endstate-catalog";
inline constexpr std::string_view mirror_key = "mirror", registry_key = "registry", ca_key = "ca.crt", architectures_key = "architectures";

struct CatalogSource {
  std::string mirror{}, registry{}, ca{};  // empty: the publishers, and the system's CAs
  std::vector<std::string> architectures{};
  friend auto operator<=>(const CatalogSource&, const CatalogSource&) = default;
};
CatalogSource source_in(const reconcile::ConfigMap& stored);
CatalogSource source_in_flags(std::string_view flags);  // of the annotation endstate.dev/catalog-source
// An installation that has stored no source gets a version from where it got the last one.
CatalogSource source_of_newest(const StoredControlPlanes& control_planes, const StoredPackages& packages);
// Returns those that the labels of the Hosts name, sorted.
std::vector<std::string> architectures_of(const std::vector<reconcile::Ref<v1alpha1::Host>>& hosts);
// Returns whether a version has files for all these architectures. One that doesn't name its source counts as if it had.
bool serves(const reconcile::ObjectMeta& version, const std::vector<std::string>& architectures);
// Returns a flag's value in such a text, or "".
std::string flag_in_source(std::string_view flags, std::string_view flag);

}  // namespace endstate
