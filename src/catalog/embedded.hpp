// The files of manifests/catalog/ as YAML texts, embedded into the program at build time (CMakeLists.txt).
#pragma once
#include <string_view>

namespace endstate {

std::string_view catalog_versions_yaml();
std::string_view catalog_machine_packages_yaml();
std::string_view catalog_control_plane_yaml();  // followed by the add-ons, one document each
std::string_view catalog_cluster_yaml();
// Of manifests/kubeadm/.
std::string_view kubeadm_packages_yaml();
std::string_view kubeadm_steps_source();

}  // namespace endstate
