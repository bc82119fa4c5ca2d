# The test library: Catch2 2 or 3.
add_library(catch_main STATIC reconcile/base/catch_main.cpp)  # Catch2's main is compiled once
target_link_libraries(catch_main PUBLIC Catch2::Catch2)
if(Catch2_VERSION VERSION_GREATER_EQUAL 3)
  target_include_directories(catch_main SYSTEM PUBLIC ${CMAKE_SOURCE_DIR}/cmake/catch3)
endif()
optimize(-Og catch_main)
target_compile_definitions(catch_main PUBLIC CATCH_CONFIG_FAST_COMPILE)  # a sixth less time; an exception in CHECK() ends its test case
# So are the headers that most tests include. They need a target with a source, and Catch2's main needs more of Catch2 than these have.
add_library(test_headers OBJECT ${CMAKE_BINARY_DIR}/generated/empty.cpp)
target_link_libraries(test_headers PRIVATE catch_main)  # for its definitions, which a precompiled header must share with its users
test_options(test_headers)
target_precompile_headers(test_headers PRIVATE <algorithm> <chrono> <functional> <map> <memory> <optional> <set> <span> <string> <vector>
  <catch2/catch.hpp> <nlohmann/json.hpp>)
