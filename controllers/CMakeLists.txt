# Purity goes by folder. `loop` (observes, speaks to the runtime) and `keys` (makes and reads keys) may do what they need; `zones` asks the system's
# tzdata; `testing` has only headers, for tests; everything else is plans, and links nothing that does I/O.
set(set_plans machine_set machine_set/channel machine_set/checks machine_set/consent machine_set/rollout machine_set/settings)
set(fleet_plans channel common guard guard/schedule guard/windows model repair repair/diagnosis repair/stops repair/writes)
set(cluster_plans cluster cluster/addons cluster/etcd cluster/hosted cluster/hosted/children cluster/hosted/past cluster/hosted/reach
  cluster/hosted/release cluster/hosted/server cluster/members cluster_info metric_source package pki)
set(other_plans bmc channel/preview enrolment host machine machine/outside machine/reboot machine/repair machine_set/preview observe)
set(backup_plans backup rehearsal restore topology)
set(plans ${set_plans} ${fleet_plans} ${cluster_plans} ${other_plans} ${backup_plans})
set(loops bmc/loop channel/loop cluster/addons/loop cluster/loop enrolment/loop guard/loop host/loop machine/loop machine_set/loop
  metric_source/loop observe/loop package/loop repair/loop backup/loop rehearsal/loop restore/loop topology/loop)

add_library(endstate_minor STATIC common/minor.cpp)  # apart: the agent needs no other plan
foreach(part set fleet cluster other backup)  # each is compiled as one group
  folder_sources(files ${${part}_plans})
  list(FILTER files EXCLUDE REGEX "common/minor[.]cpp$")
  add_library(endstate_${part}_plans OBJECT ${files})
  list(APPEND objects $<TARGET_OBJECTS:endstate_${part}_plans>)
endforeach()
optimize(-O2 endstate_set_plans endstate_fleet_plans)
add_library(endstate_plans STATIC ${objects})
target_link_libraries(endstate_plans PUBLIC endstate_apis endstate_minor)

folder_sources(files guard/zones)
add_library(endstate_zones STATIC ${files})
target_link_libraries(endstate_zones PUBLIC endstate_plans)

# What the operator brings into hosted clusters.
set(builtin_manifests rbac/namespace.yaml crds/endstate.dev_hostassignments.yaml crds/endstate.dev_fences.yaml rbac/agent.yaml
  policies/agents.yaml policies/nodes.yaml policies/fence.yaml)
list(TRANSFORM builtin_manifests PREPEND ${CMAKE_SOURCE_DIR}/manifests/)
embed(builtin.cpp controllers/cluster/addons/loop/builtin.hpp endstate::addons::builtin_manifest ${builtin_manifests})
add_library(endstate_builtin STATIC ${builtin.cpp})  # apart: what is generated within a library holds up all of its files

folder_sources(files pki/keys)
add_library(endstate_keys STATIC ${files})  # apart: the plugin makes a certificate, too
target_link_libraries(endstate_keys PUBLIC endstate_plans reconcile PRIVATE nlohmann_json::nlohmann_json OpenSSL::Crypto)
target_compile_definitions(endstate_keys PRIVATE OPENSSL_NO_FILENAMES)

folder_sources(files cluster/addons/reader)
add_library(endstate_addon_reader STATIC ${files})  # apart: a rehearsal's step in the plugin reads add-ons, too
target_link_libraries(endstate_addon_reader PUBLIC endstate_plans reconcile PRIVATE nlohmann_json::nlohmann_json PkgConfig::ZLIB)

folder_sources(files ${loops})
add_library(endstate_loops STATIC ${files})
target_link_libraries(endstate_loops PUBLIC endstate_plans endstate_zones endstate_keys endstate_addon_reader endstate_builtin reconcile PRIVATE nlohmann_json::nlohmann_json OpenSSL::Crypto)
target_compile_definitions(endstate_loops PRIVATE OPENSSL_NO_FILENAMES)  # with the clone's path in an object, ccache serves no other clone

file(GLOB catalog_addons CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/manifests/catalog/addons/*.yaml)
embed(catalog_addons.cpp controllers/cluster/addons/loop/testing.hpp endstate::addons::catalog_addons ${catalog_addons})
add_library(endstate_test_addons STATIC EXCLUDE_FROM_ALL ${catalog_addons.cpp})
set_target_properties(endstate_test_addons PROPERTIES UNITY_BUILD OFF)  # clang-tidy would read a group whose source isn't generated yet

unit_test(plan_tests FOLDERS ${plans} ../apis/v1alpha1/all LINK endstate_plans reconcile_sim)  # and nothing impure: plans are pure
unit_test(loop_tests FOLDERS ${loops} pki/keys guard/zones LINK endstate_loops endstate_test_addons reconcile_sim nlohmann_json::nlohmann_json)
