// Texts that are embedded into the program at build time (CMakeLists.txt): seed.sh, and the files of manifests/bootstrap.
#pragma once
#include <string_view>

namespace endstate::kubectl {

std::string_view seed_source();
std::string_view bootstrap_packages_yaml();
std::string_view bootstrap_kubeadm_yaml();
std::string_view bootstrap_admission_yaml();
std::string_view bootstrap_addon_rights_yaml();
std::string_view system_namespace_yaml();

}  // namespace endstate::kubectl
