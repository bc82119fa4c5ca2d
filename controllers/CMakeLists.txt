# Purity goes by folder. `loop` (observes, speaks to the runtime) and `keys` (makes and reads keys) may do what they need; `zones` asks the system's
# tzdata; `testing` has only headers, for tests; everything else is plans, and links nothing that does I/O.
set(plans addons bmc channel channel/preview cluster cluster_info common enrolment etcd guard guard/schedule guard/windows host hosted hosted/children hosted/past
  hosted/reach hosted/release machine machine/outside machine/reboot machine/repair machine_set machine_set/channel
  machine_set/checks machine_set/consent
  machine_set/preview machine_set/rollout machine_set/settings metric_source observe package pki repair repair/diagnosis repair/stops
  repair/writes)
set(loops addons/loop bmc/loop channel/loop cluster/loop enrolment/loop guard/loop host/loop machine/loop machine_set/loop metric_source/loop
  observe/loop package/loop repair/loop)

folder_sources(files ${plans})
add_library(endstate_plans STATIC ${files})
target_link_libraries(endstate_plans PUBLIC endstate_apis)

folder_sources(files guard/zones)
add_library(endstate_zones STATIC ${files})
target_link_libraries(endstate_zones PUBLIC endstate_plans PRIVATE date::date-tz)

# What the operator brings into hosted clusters.
set(builtin_manifests rbac/namespace.yaml crds/endstate.dev_hostassignments.yaml crds/endstate.dev_fences.yaml rbac/agent.yaml
  policies/agents.yaml policies/nodes.yaml policies/fence.yaml)
list(TRANSFORM builtin_manifests PREPEND ${CMAKE_SOURCE_DIR}/manifests/)
embed(builtin.cpp controllers/addons/loop/builtin.hpp endstate::addons::builtin_manifest ${builtin_manifests})
add_library(endstate_builtin STATIC ${builtin.cpp})  # apart: what is generated within a library holds up all of its files

folder_sources(files pki/keys)
add_library(endstate_keys STATIC ${files})  # apart: the plugin makes a certificate, too
target_link_libraries(endstate_keys PUBLIC endstate_plans reconcile PRIVATE nlohmann_json::nlohmann_json OpenSSL::Crypto)
target_compile_definitions(endstate_keys PRIVATE OPENSSL_NO_FILENAMES)

folder_sources(files ${loops})
add_library(endstate_loops STATIC ${files})
target_link_libraries(endstate_loops PUBLIC endstate_plans endstate_zones endstate_keys endstate_builtin reconcile PRIVATE nlohmann_json::nlohmann_json OpenSSL::Crypto)
target_compile_definitions(endstate_loops PRIVATE OPENSSL_NO_FILENAMES)  # with the clone's path in an object, ccache serves no other clone

file(GLOB catalog_addons CONFIGURE_DEPENDS ${CMAKE_SOURCE_DIR}/manifests/catalog/addons/*.yaml)
embed(catalog_addons.cpp controllers/addons/loop/testing.hpp endstate::addons::catalog_addons ${catalog_addons})
add_library(endstate_test_addons STATIC EXCLUDE_FROM_ALL ${catalog_addons.cpp})
set_target_properties(endstate_test_addons PROPERTIES UNITY_BUILD OFF)  # clang-tidy would read a group whose source isn't generated yet

unit_test(plan_tests FOLDERS ${plans} ../apis/v1alpha1/all LINK endstate_plans reconcile_sim)  # and nothing impure: plans are pure
unit_test(loop_tests FOLDERS ${loops} pki/keys guard/zones LINK endstate_loops endstate_test_addons reconcile_sim nlohmann_json::nlohmann_json)
