cmake_minimum_required(VERSION 4.4)
project(endstate VERSION 0.3.0 LANGUAGES CXX)

if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16 AND NOT CMAKE_CROSSCOMPILING)
  message(FATAL_ERROR "endstate needs GCC 16, and ${CMAKE_CXX_COMPILER} is ${CMAKE_CXX_COMPILER_VERSION}: see docs/contributing.md")
endif()

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # there are none, and a source that is scanned isn't compiled in a group
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_CXX_FLAGS_RELEASE "-DNDEBUG")  # each target has its own level of optimization: optimize() in cmake/targets.cmake
if(NOT CMAKE_BUILD_TYPE)
  set(CMAKE_BUILD_TYPE Release)
endif()
set(ENDSTATE_SANITIZE "" CACHE STRING "asan (address and undefined) or tsan; empty: none")
option(BUILD_TESTING "the tools of e2e/, and the tests if Catch2 is installed" ON)
set(ENDSTATE_BIN_DIR "${CMAKE_BINARY_DIR}/bin" CACHE PATH "where the programs go")
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR})  # tests and tools; what users run goes to ENDSTATE_BIN_DIR

find_program(CCACHE ccache)
if(CCACHE)
  # Several build folders of one checkout share objects: the folder is not part of what an object depends on.
  # What it asks for to serve files that use a precompiled header: -fpch-preprocess and the sloppiness; that header was written a moment ago.
  set(CMAKE_CXX_COMPILER_LAUNCHER ${CMAKE_COMMAND} -E env CCACHE_NOHASHDIR=1 CCACHE_BASEDIR=${CMAKE_SOURCE_DIR}
    CCACHE_SLOPPINESS=pch_defines,time_macros,include_file_mtime,include_file_ctime ${CCACHE})
  add_compile_options(-fpch-preprocess)
endif()
find_program(MOLD ld.mold)
if(MOLD AND NOT CMAKE_CROSSCOMPILING)
  add_link_options(-fuse-ld=mold)  # docs/contributing.md has what it saves
endif()
# -Wno-missing-field-initializers: designated initializers leave out what is absent.
# -Wno-subobject-linkage: it takes a source within a group (unity build) for a header.
add_compile_options(-Wall -Wextra -Wpedantic -Wshadow -Wno-missing-field-initializers -Wno-subobject-linkage -Werror=return-type -fno-omit-frame-pointer)
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  # The compiler collects garbage from 700 MB on, not from 128: a tenth of its time.
  add_compile_options("SHELL:--param ggc-min-expand=300" "SHELL:--param ggc-min-heapsize=700000")
  # False alarms: for a lookup whose key is a temporary, and for std::sort in a short array.
  add_compile_options(-Wno-dangling-reference -Wno-array-bounds)
endif()
if(ENDSTATE_SANITIZE STREQUAL "asan")
  # Those of UBSan's checks that find what we could get wrong; the others (null, alignment, pointer-overflow, ...) cost a third of the build's time.
  # Checks of memory are calls, not code in every place: that is another quarter.
  set(undefined signed-integer-overflow,shift,bounds,integer-divide-by-zero,return,unreachable,float-cast-overflow,bool,enum)
  add_compile_options(-fsanitize=address,${undefined} -fno-sanitize-recover=${undefined} --param=asan-instrumentation-with-call-threshold=0)
  add_link_options(-fsanitize=address,undefined)
elseif(ENDSTATE_SANITIZE STREQUAL "tsan")
  add_compile_options(-fsanitize=thread)
  add_link_options(-fsanitize=thread)
endif()
include_directories(${CMAKE_SOURCE_DIR})

find_package(Threads REQUIRED)
find_package(PkgConfig REQUIRED)
find_package(nlohmann_json 3.11 REQUIRED)
find_package(yaml-cpp REQUIRED)
find_package(spdlog REQUIRED)
find_package(fmt REQUIRED)
find_package(CLI11 REQUIRED)
find_package(OpenSSL 3 REQUIRED)
find_package(prometheus-cpp REQUIRED COMPONENTS core)
pkg_check_modules(CURL REQUIRED IMPORTED_TARGET libcurl)
pkg_check_modules(ZLIB REQUIRED IMPORTED_TARGET zlib)
pkg_check_modules(SIMDJSON REQUIRED IMPORTED_TARGET simdjson)
pkg_check_modules(HTTPLIB REQUIRED IMPORTED_TARGET cpp-httplib)
pkg_check_modules(ARCHIVE REQUIRED IMPORTED_TARGET libarchive)  # the agent: packages
pkg_check_modules(SYSTEMD REQUIRED IMPORTED_TARGET libsystemd)  # the agent: services, by D-Bus

include(cmake/targets.cmake)

# One CMakeLists.txt a library's folder. What is in which folder: README.md of each, and docs/design.md.
enable_testing()
file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/generated/empty.cpp CONTENT "")
if(BUILD_TESTING)
  find_package(Catch2 QUIET)
  add_library(fast_json OBJECT EXCLUDE_FROM_ALL cmake/fast_json.cpp)  # link_for_speed() in cmake/targets.cmake
  set_target_properties(fast_json PROPERTIES UNITY_BUILD OFF)
  optimize(-O2 fast_json)
endif()
if(BUILD_TESTING AND Catch2_FOUND)
  include(cmake/catch.cmake)
else()
  message(STATUS "The tests aren't built: they need BUILD_TESTING and Catch2")
endif()
add_custom_target(programs)    # what users run: `make up` needs no test
add_custom_target(unit_tests)  # what ctest runs; no part of `all`, since `make test` and CI say with which preset they want them
add_subdirectory(reconcile)
add_subdirectory(apis)
add_subdirectory(controllers)
add_subdirectory(src)
apply_optimization(. reconcile apis controllers src src/common src/catalog src/helm src/operator src/agent src/fleet src/kubectl src/console src/generate)
if(BUILD_TESTING)
  add_subdirectory(e2e)
  apply_optimization(e2e)
endif()
