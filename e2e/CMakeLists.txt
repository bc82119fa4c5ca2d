# The outside observer of e2e/chaos: what judges is pure, the program is its wiring.
add_library(chaos_judge STATIC chaos/judge.cpp)
target_link_libraries(chaos_judge PUBLIC endstate_plans)
add_executable(chaos_recorder chaos/recorder.cpp)
target_link_libraries(chaos_recorder PRIVATE chaos_judge reconcile endstate_common CLI11::CLI11)
unit_test(chaos_tests FOLDERS chaos LINK chaos_judge)

# The soak of repairs: its faults and its judge are pure, the program is their wiring. The tests read the faults as the fleet simulator does.
add_library(soak_judge STATIC soak/judge.cpp soak/schedule.cpp)
target_link_libraries(soak_judge PUBLIC endstate_plans)
add_executable(soak_recorder soak/recorder.cpp)
target_link_libraries(soak_recorder PRIVATE soak_judge reconcile endstate_common CLI11::CLI11)
unit_test(soak_tests FOLDERS soak LINK soak_judge endstate_fleet_parts)

# The whole operator in a simulated world (`make sim`).
embed(sample_policy.cpp e2e/sim/manifests.hpp endstate::sim::sample_policy_yaml ${CMAKE_SOURCE_DIR}/manifests/samples/repair_policy.yaml)
folder_sources(world sim)
folder_sources(judge sim/judge sim/members sim/pools sim/releases)
add_library(sim_judge STATIC ${judge})
add_executable(whole_sim sim/main.cpp ${world} ${sample_policy.cpp})
set_source_files_properties(sim/main.cpp ${sample_policy.cpp} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
target_link_libraries(sim_judge PUBLIC endstate_operator_parts endstate_fleet_parts reconcile_sim nlohmann_json::nlohmann_json)
target_link_libraries(whole_sim PRIVATE sim_judge CLI11::CLI11)
link_for_speed(whole_sim)

# fuzz/CMakeLists.txt builds them with libFuzzer (`make fuzz`). They are compiled here, too, so that no change breaks them unseen.
add_library(fuzz_targets STATIC fuzz/targets.cpp fuzz/main.cpp)
target_link_libraries(fuzz_targets PRIVATE endstate_plans reconcile)

# A lying API server for e2e/trouble.
add_executable(trouble_flood trouble/flood.cpp)
target_link_libraries(trouble_flood PRIVATE PkgConfig::HTTPLIB CLI11::CLI11 OpenSSL::SSL OpenSSL::Crypto Threads::Threads)

# What planning costs (`make bench`).
add_executable(plan_bench bench/plans.cpp bench/table_rows.cpp bench/table_world.cpp)
target_link_libraries(plan_bench PRIVATE endstate_plans reconcile nlohmann_json::nlohmann_json)

# On a real kube-apiserver (ENDSTATE_TEST_KUBECONFIG): not part of ctest's default; `make test` starts one and calls it.
if(TARGET catch_main)
  file(GLOB integration CONFIGURE_DEPENDS conformance/*_test.cpp)
  add_executable(integration_tests ${integration})
  set_target_properties(integration_tests PROPERTIES UNITY_BUILD OFF)
  target_link_libraries(integration_tests PRIVATE catch_main reconcile reconcile_sim endstate_loops nlohmann_json::nlohmann_json)
  optimize(-Og integration_tests)
endif()

optimize(-O2 plan_bench)
optimize(-Og chaos_judge chaos_recorder soak_judge soak_recorder fuzz_targets trouble_flood)
