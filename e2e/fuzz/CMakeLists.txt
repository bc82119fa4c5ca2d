# A project of its own, because libFuzzer needs Clang. It compiles only the parsers and what they call; run.sh configures it.
cmake_minimum_required(VERSION 4.4)
project(endstate_fuzz LANGUAGES CXX)
set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
get_filename_component(root ${CMAKE_SOURCE_DIR}/../.. ABSOLUTE)
find_package(PkgConfig REQUIRED)
pkg_check_modules(SIMDJSON REQUIRED IMPORTED_TARGET simdjson)
find_program(CMAKE_CXX_COMPILER_LAUNCHER ccache)
include_directories(${root})
add_compile_options(-O1 -gline-tables-only -ffunction-sections -fdata-sections -Wno-undefined-var-template)

set(sanitizers -fsanitize=address,undefined -fno-sanitize=vptr,function -fno-sanitize-recover=undefined)
set(parsers reconcile/transport/frames.cpp reconcile/transport/api_error.cpp reconcile/parse/decode.cpp reconcile/facts/http_answers.cpp
  reconcile/base/time.cpp reconcile/base/text.cpp reconcile/json/encode.cpp reconcile/json/untrusted.cpp controllers/bmc/redfish.cpp
  controllers/metric_source/metric_answer.cpp controllers/repair/alerts.cpp controllers/guard/schedule/cron.cpp
  controllers/common/network.cpp src/agent/state/journal_file.cpp src/kubectl/input/csv.cpp src/kubectl/inventory/cells.cpp
  src/kubectl/inventory/inventory.cpp)
set(others e2e/fuzz/main.cpp e2e/fuzz/targets.cpp apis/v1alpha1/all/described.cpp reconcile/kube/described.cpp reconcile/base/describe.cpp
  reconcile/base/words.cpp reconcile/json/bounds.cpp reconcile/json/value.cpp reconcile/json/patch.cpp reconcile/kube/meta.cpp
  reconcile/plan/writes.cpp src/agent/types/types.cpp src/kubectl/text/text.cpp)
list(TRANSFORM parsers PREPEND ${root}/)
list(TRANSFORM others PREPEND ${root}/)
# Only their branches guide the fuzzer, and only their lines are counted.
set_source_files_properties(${parsers} PROPERTIES COMPILE_OPTIONS "-fsanitize=fuzzer-no-link;-fprofile-instr-generate;-fcoverage-mapping")
add_executable(fuzzer ${parsers} ${others})
target_compile_options(fuzzer PRIVATE ${sanitizers})
target_link_options(fuzzer PRIVATE ${sanitizers} -fsanitize=fuzzer -fprofile-instr-generate -fuse-ld=lld-22 -Wl,--gc-sections)
target_link_libraries(fuzzer PRIVATE PkgConfig::SIMDJSON)
