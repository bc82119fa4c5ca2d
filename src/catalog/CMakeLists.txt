# What a version of Kubernetes consists of. The plugin and the operator add versions with the same code.
set(manifests ${CMAKE_SOURCE_DIR}/manifests)
set(catalog ${manifests}/catalog)
file(GLOB catalog_addons CONFIGURE_DEPENDS ${catalog}/addons/*.yaml)
set(embedded src/catalog/embedded.hpp)
embed(catalog_versions.cpp ${embedded} endstate::catalog_versions_yaml ${catalog}/versions.yaml)
embed(catalog_machines.cpp ${embedded} endstate::catalog_machine_packages_yaml ${catalog}/machine_packages.yaml)
embed(catalog_plane.cpp ${embedded} endstate::catalog_control_plane_yaml ${catalog}/control_plane.yaml ${catalog_addons})
embed(catalog_cluster.cpp ${embedded} endstate::catalog_cluster_yaml ${catalog}/cluster.yaml)
embed(kubeadm_packages.cpp ${embedded} endstate::kubeadm_packages_yaml ${manifests}/kubeadm/packages.yaml)
embed(kubeadm_steps.cpp ${embedded} endstate::kubeadm_steps_source ${manifests}/kubeadm/steps.sh)
add_library(endstate_catalog_texts STATIC ${catalog_versions.cpp} ${catalog_machines.cpp} ${catalog_plane.cpp} ${catalog_cluster.cpp}
  ${kubeadm_packages.cpp} ${kubeadm_steps.cpp})

folder_sources(files .)
add_library(endstate_catalog STATIC ${files})
target_link_libraries(endstate_catalog PUBLIC endstate_catalog_texts endstate_plans reconcile nlohmann_json::nlohmann_json
  PRIVATE endstate_common PkgConfig::CURL OpenSSL::Crypto)
