# The browser's part, the runbook and the API's description, as a table in C++.
file(GLOB_RECURSE web_sources CONFIGURE_DEPENDS web/src/* ${CMAKE_SOURCE_DIR}/docs/runbook/*.md ${CMAKE_SOURCE_DIR}/manifests/crds/*.yaml)
set(assets ${CMAKE_BINARY_DIR}/generated/console_assets.cpp)
add_custom_command(OUTPUT ${assets}
  COMMAND web/install.sh
  COMMAND node web/build/bundle.js ${assets}
  DEPENDS ${web_sources} openapi.yaml web/build/bundle.js web/build/openapi.js web/build/runbook.js ${CMAKE_SOURCE_DIR}/package-lock.json
  WORKING_DIRECTORY ${CMAKE_CURRENT_SOURCE_DIR} VERBATIM)
add_library(endstate_console_assets STATIC ${assets})

set(folders . model pages actions)
folder_sources(files ${folders})
add_library(endstate_console STATIC ${files})
set_source_files_properties(server.cpp PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)  # the only one with httplib's header
target_link_libraries(endstate_console PUBLIC endstate_kubectl_ground nlohmann_json::nlohmann_json
  PRIVATE endstate_console_assets PkgConfig::HTTPLIB OpenSSL::Crypto)

embed_folder(runbook.cpp src/console/pages/testing.hpp endstate::console::runbook_files ${CMAKE_SOURCE_DIR}/docs/runbook)
add_library(endstate_console_runbook STATIC EXCLUDE_FROM_ALL ${runbook.cpp})
set_target_properties(endstate_console_runbook PROPERTIES UNITY_BUILD OFF)
unit_test(console_tests FOLDERS ${folders} LINK endstate_console endstate_console_runbook)
