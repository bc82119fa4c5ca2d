// Makes the package versions of nodes that kubeadm has made, from the templates in manifests/kubeadm/. Each name ends in a hash of all that
// the version says. Pure.
#pragma once
#include <map>

#include "apis/v1alpha1/kubeadm.hpp"
#include "src/catalog/fields.hpp"
#include "src/catalog/sources.hpp"

namespace endstate {

using v1alpha1::kubeadm::layout_label;

struct KubeadmProgram {
  std::string name, path;  // kubeadm or kubelet
  std::string unit{};      // the text of kubelet.service, if the host has none of its own
};
// `lock` must have the layout kubeadm.
Json kubeadm_program(const KubeadmProgram& program, const CatalogRelease& lock, const CatalogOptions& options);
// Returns all package versions of a lock of either layout, in the order of creation.
std::vector<Json> catalog_objects(const CatalogRelease& lock, const CatalogOptions& options);
// These two install nothing: they name what the host has. `source` is source_of() for later versions.
Json found_program(const KubeadmProgram& program, const std::string& version, const std::string& source);
Json found_runtime(const std::string& name, const std::string& version);

struct MemberSettings {
  std::string endpoint, port;
  Json taints = Json::array();  // with which a new member's Node registers
  std::string keys_secret{};    // "": the first member makes the keys
  std::string shared_address{};
};
struct KubeadmSettings {
  std::vector<std::string> folders;  // of kubeadm and the kubelet
  std::string ignored_checks{};
  std::map<std::string, std::string> patches{};  // by the file's name
  std::optional<MemberSettings> member{};
};
Json kubeadm_settings(const KubeadmSettings& settings);

// Wraps a spec into a MachinePackageVersion.
Json kubeadm_package(const Json& spec, const Json& annotations = {});
// Returns spec.packages of a Machine.
Json slots_of(const std::vector<Json>& packages);

}  // namespace endstate
