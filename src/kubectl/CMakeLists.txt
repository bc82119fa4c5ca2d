file(GLOB policy_manifests CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/manifests/policies/*.yaml)  # what `kubectl endstate doctor` looks for
embed(policies.cpp src/kubectl/objects/policies.hpp endstate::kubectl::policies_manifest ${policy_manifests})
embed(local_path.cpp src/kubectl/objects/local_path.hpp endstate::kubectl::local_path_yaml ${CMAKE_SOURCE_DIR}/manifests/bootstrap/storage.yaml)
embed(setup.cpp src/kubectl/ssh/script.hpp endstate::kubectl::setup_source ${CMAKE_CURRENT_SOURCE_DIR}/ssh/setup.sh)
embed(settle.cpp src/kubectl/ssh/script.hpp endstate::kubectl::settle_source ${CMAKE_CURRENT_SOURCE_DIR}/ssh/settle.sh)
add_library(endstate_kubectl_policies STATIC ${policies.cpp} ${local_path.cpp} ${setup.cpp} ${settle.cpp})

set(folders . args client commands enrolment hosts input inventory previews release repair rollout ssh steering text objects wait)
folder_sources(files ${folders})
add_library(endstate_kubectl_parts STATIC ${files})
target_link_libraries(endstate_kubectl_parts PUBLIC endstate_kubectl_policies endstate_plans endstate_addon_reader endstate_helm endstate_zones reconcile endstate_common
  endstate_catalog endstate_keys nlohmann_json::nlohmann_json PRIVATE CLI11::CLI11 OpenSSL::Crypto)

# The commands that set up a cluster.
set(manifests ${CMAKE_SOURCE_DIR}/manifests)
set(cluster_folders access versions catalog verify create upgrade settings)
folder_sources(files ${cluster_folders})
add_library(endstate_kubectl_clusters STATIC ${files})
target_link_libraries(endstate_kubectl_clusters PUBLIC endstate_kubectl_parts PRIVATE PkgConfig::CURL OpenSSL::Crypto)

embed_folder(chart.cpp src/kubectl/helm/embedded.hpp endstate::kubectl::chart_files ${CMAKE_SOURCE_DIR}/charts/endstate)
embed(bootstrap_values.cpp src/kubectl/helm/embedded.hpp endstate::kubectl::bootstrap_values_yaml ${manifests}/bootstrap/values.yaml)
add_library(endstate_kubectl_chart STATIC ${chart.cpp} ${bootstrap_values.cpp})
set(backup_folders archive jobs backup helm kubeadm restore)
folder_sources(files ${backup_folders})
add_library(endstate_kubectl_backups STATIC ${files})
target_link_libraries(endstate_kubectl_backups PUBLIC endstate_kubectl_clusters endstate_kubectl_chart endstate_kubectl_ground_texts
  endstate_addon_reader PRIVATE OpenSSL::Crypto)

# The commands for clusters that kubeadm makes.
set(business rbac/namespace.yaml crds/endstate.dev_hostassignments.yaml rbac/agent.yaml policies/agents.yaml policies/nodes.yaml
  policies/operator.yaml rbac/operator.yaml kubeadm/token.yaml kubeadm/metrics.yaml)
list(TRANSFORM business PREPEND ${manifests}/)
embed(business.cpp src/kubectl/kubeadm/embedded.hpp endstate::kubectl::business_manifest ${business})
embed(inspect.cpp src/kubectl/kubeadm/embedded.hpp endstate::kubectl::inspect_source ${CMAKE_CURRENT_SOURCE_DIR}/kubeadm/inspect.sh)
embed(restore_step.cpp src/kubectl/restore/embedded.hpp endstate::kubectl::restore_step_source ${CMAKE_CURRENT_SOURCE_DIR}/restore/step.sh)
set(embedded src/kubectl/bootstrap/embedded.hpp)
embed(seed.cpp ${embedded} endstate::kubectl::seed_source ${CMAKE_CURRENT_SOURCE_DIR}/bootstrap/seed.sh)
embed(bootstrap_packages.cpp ${embedded} endstate::kubectl::bootstrap_packages_yaml ${manifests}/bootstrap/packages.yaml)
embed(bootstrap_kubeadm.cpp ${embedded} endstate::kubectl::bootstrap_kubeadm_yaml ${manifests}/bootstrap/kubeadm.yaml)
embed(bootstrap_admission.cpp ${embedded} endstate::kubectl::bootstrap_admission_yaml ${manifests}/bootstrap/admission.yaml)
embed(bootstrap_rights.cpp ${embedded} endstate::kubectl::bootstrap_addon_rights_yaml ${manifests}/bootstrap/addon-rights.yaml)
embed(system_namespace.cpp ${embedded} endstate::kubectl::system_namespace_yaml ${manifests}/rbac/namespace.yaml)
embed(reset.cpp src/kubectl/reset/embedded.hpp endstate::kubectl::reset_source ${CMAKE_CURRENT_SOURCE_DIR}/reset/reset.sh)
add_library(endstate_kubectl_ground_texts STATIC ${business.cpp} ${inspect.cpp} ${restore_step.cpp} ${seed.cpp}
  ${bootstrap_packages.cpp} ${bootstrap_kubeadm.cpp} ${bootstrap_admission.cpp} ${bootstrap_rights.cpp}
  ${system_namespace.cpp} ${reset.cpp})
set(ground_folders adopt bootstrap maintenance reset support export delete servers)
folder_sources(files ${ground_folders})
add_library(endstate_kubectl_ground STATIC ${files})
target_link_libraries(endstate_kubectl_ground PUBLIC endstate_kubectl_backups)

set(embedded src/kubectl/addon/embedded.hpp)
embed(addon_addresses.cpp ${embedded} endstate::kubectl::addon_addresses_yaml ${manifests}/addons/metallb-addresses.yaml)
embed(addon_rights.cpp ${embedded} endstate::kubectl::addon_rights_yaml ${manifests}/addons/rights.yaml)
add_library(endstate_kubectl_addon_texts STATIC ${addon_addresses.cpp} ${addon_rights.cpp})
folder_sources(files addon)
add_library(endstate_kubectl_addons STATIC ${files})
target_link_libraries(endstate_kubectl_addons PUBLIC endstate_kubectl_ground endstate_kubectl_addon_texts)

program(kubectl-endstate endstate_kubectl_addons endstate_kubectl_ground endstate_kubectl_backups endstate_console)
# hack/release/tarball.sh puts its libraries there. DT_RPATH, not RUNPATH, because those that they need are there, too.
target_link_options(kubectl-endstate PRIVATE -Wl,--disable-new-dtags)
set_target_properties(kubectl-endstate PROPERTIES BUILD_RPATH "$ORIGIN/../lib/kubectl-endstate" BUILD_RPATH_USE_ORIGIN ON)
configure_file(kubectl_complete-endstate ${ENDSTATE_BIN_DIR}/kubectl_complete-endstate COPYONLY)
# The plugin looks there for the Helm that `make build` fetches.
file(MAKE_DIRECTORY ${ENDSTATE_BIN_DIR}/../libexec/endstate)
file(CREATE_LINK ${CMAKE_SOURCE_DIR}/.cache/kubernetes/bin/helm ${ENDSTATE_BIN_DIR}/../libexec/endstate/helm SYMBOLIC)
install(PROGRAMS kubectl_complete-endstate TYPE BIN)
install(DIRECTORY ${CMAKE_SOURCE_DIR}/charts/endstate/ DESTINATION share/endstate/chart)

unit_test(kubectl_tests FOLDERS ${folders} ${cluster_folders} ${backup_folders} ${ground_folders} addon
  LINK endstate_kubectl_addons endstate_kubectl_ground endstate_kubectl_backups endstate_loops PkgConfig::HTTPLIB)  # previews must agree with the loops

optimize(-Og endstate_kubectl_parts endstate_kubectl_clusters endstate_kubectl_backups endstate_kubectl_ground endstate_kubectl_addons
  kubectl-endstate)
