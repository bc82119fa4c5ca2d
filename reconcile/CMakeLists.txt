# Pure: no I/O, no clock, no curl, no simdjson. Plans link only this, so impurity is a link error.
folder_sources(pure base json kube plan)
add_library(reconcile_pure STATIC ${pure})
optimize(-O2 reconcile_pure)

# The runtime.
folder_sources(runtime parse tls transport cache facts queue telemetry fence run transport/curl)
add_library(reconcile STATIC ${runtime})
# Every byte from an API server goes through this one.
set_source_files_properties(parse/decode.cpp PROPERTIES COMPILE_OPTIONS $<$<CONFIG:Release>:-O2> SKIP_PRECOMPILE_HEADERS ON)
# By itself, so that a program without an HTTP server doesn't need cpp-httplib.
set_source_files_properties(telemetry/http.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
target_link_libraries(reconcile PUBLIC reconcile_pure Threads::Threads
  PRIVATE PkgConfig::CURL PkgConfig::SIMDJSON PkgConfig::HTTPLIB nlohmann_json::nlohmann_json yaml-cpp spdlog::spdlog
          OpenSSL::SSL OpenSSL::Crypto prometheus-cpp::core)

# The runtime's world in tests: virtual time, seeded faults.
folder_sources(sim sim)
add_library(reconcile_sim STATIC ${sim})
target_link_libraries(reconcile_sim PUBLIC reconcile_pure PRIVATE nlohmann_json::nlohmann_json)

unit_test(base_tests FOLDERS base LINK reconcile_pure)
unit_test(reconcile_tests FOLDERS json kube plan parse tls transport cache facts queue telemetry fence run sim
  LINK reconcile reconcile_sim endstate_plans PkgConfig::HTTPLIB nlohmann_json::nlohmann_json OpenSSL::SSL)
