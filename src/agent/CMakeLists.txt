folder_sources(files kubeadm)
add_library(endstate_kubeadm_steps STATIC ${files})
target_link_libraries(endstate_kubeadm_steps PUBLIC endstate_apis endstate_minor reconcile endstate_common nlohmann_json::nlohmann_json)
unit_test(member_tests FOLDERS kubeadm LINK endstate_kubeadm_steps endstate_plans PkgConfig::HTTPLIB)

set(folders . converge health state host identity packages services types)
folder_sources(files ${folders})
add_library(endstate_agent_parts STATIC ${files})
target_link_libraries(endstate_agent_parts PUBLIC endstate_kubeadm_steps endstate_apis reconcile endstate_common
  PRIVATE PkgConfig::CURL PkgConfig::SYSTEMD OpenSSL::Crypto CLI11::CLI11)
target_compile_definitions(endstate_agent_parts PRIVATE OPENSSL_NO_FILENAMES)  # as for endstate_loops
program(endstate-agent endstate_agent_parts)
# The bundle is made of Debian's packages. Elsewhere the agent is linked with the system's libraries.
find_library(STATIC_ARCHIVE libarchive.a)
if(NOT ENDSTATE_SANITIZE AND STATIC_ARCHIVE AND EXISTS /etc/debian_version)
  # A host has next to nothing: libarchive, which is a part of Debian as a static library, too, is a part of the program (the shared one needs
  # libxml2 and 31 MB of ICU). hack/agent_bundle.sh puts the other libraries into ../lib/endstate.
  # Not libstdc++: shared libraries here have it, too, and exceptions go from them to us.
  # DT_RPATH, not RUNPATH, because the libraries that these ones need are there, too.
  target_link_options(endstate-agent PRIVATE -Wl,--as-needed -Wl,--disable-new-dtags)
  target_link_libraries(endstate-agent PRIVATE -l:libarchive.a -l:libnettle.a -l:liblzma.a -l:libzstd.a -l:libbz2.a -l:libz.a)
  set_target_properties(endstate-agent PROPERTIES BUILD_RPATH "$ORIGIN/../lib/endstate" BUILD_RPATH_USE_ORIGIN ON)

  # The bundle, where `kubectl endstate enrol` looks for it.
  string(REPLACE x86_64 amd64 architecture ${CMAKE_SYSTEM_PROCESSOR})
  string(REPLACE aarch64 arm64 architecture ${architecture})
  set(bundle ${ENDSTATE_BIN_DIR}/endstate-agent-linux-${architecture}.tar.gz)
  add_custom_command(OUTPUT ${bundle}
    COMMAND ${CMAKE_COMMAND} -E env TARGET_ARCH=${architecture} ${CMAKE_SOURCE_DIR}/hack/agent_bundle.sh ${bundle} $<TARGET_FILE:endstate-agent>
    DEPENDS endstate-agent ${CMAKE_SOURCE_DIR}/hack/agent_bundle.sh ${CMAKE_SOURCE_DIR}/manifests/agent/endstate-agent.service VERBATIM)
  add_custom_target(agent_bundle ALL DEPENDS ${bundle})
  add_dependencies(programs agent_bundle)
  install(FILES ${bundle} DESTINATION share/endstate)
else()
  target_link_libraries(endstate-agent PRIVATE PkgConfig::ARCHIVE)
endif()

# With the operator's loops: a host's way to its cluster and back is played with both.
unit_test(agent_tests FOLDERS ${folders}
  LINK endstate_agent_parts endstate_loops reconcile_sim PkgConfig::ARCHIVE PkgConfig::HTTPLIB nlohmann_json::nlohmann_json OpenSSL::Crypto)

# The cases that need systemd, by themselves: the lane `hosts` runs them inside a machine.
if(TARGET catch_main)
  add_executable(systemd_tests EXCLUDE_FROM_ALL services/systemd_test.cpp world_test.cpp)
  target_link_libraries(systemd_tests PRIVATE catch_main endstate_agent_parts PkgConfig::ARCHIVE nlohmann_json::nlohmann_json OpenSSL::Crypto)
  test_options(systemd_tests)
endif()

optimize(-Og endstate_kubeadm_steps endstate_agent_parts endstate-agent)
