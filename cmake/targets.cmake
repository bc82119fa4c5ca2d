# How this project's CMakeLists.txt files make libraries, programs and tests.

# folder_files(OUT PATTERN FOLDER...): the files of these folders, not of those within them, that match.
function(folder_files out pattern)
  set(all)
  foreach(folder IN LISTS ARGN)  # one after the other: their order decides what is compiled together
    file(GLOB found CONFIGURE_DEPENDS "${CMAKE_CURRENT_SOURCE_DIR}/${folder}/${pattern}")
    list(APPEND all ${found})
  endforeach()
  set(${out} ${all} PARENT_SCOPE)
endfunction()

# folder_sources(OUT FOLDER...): all .cpp files of these folders; tests and mains are apart.
function(folder_sources out)
  folder_files(all "*.cpp" ${ARGN})
  list(FILTER all EXCLUDE REGEX "(_test|/main|/catch_main)\\.cpp$")
  set(${out} ${all} PARENT_SCOPE)
endfunction()

# program(NAME LIBRARY...): an executable that users run, from main.cpp of this folder.
function(program name)
  add_executable(${name} main.cpp)
  target_link_libraries(${name} PRIVATE ${ARGN})
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${ENDSTATE_BIN_DIR})
  add_dependencies(programs ${name})
  install(PROGRAMS $<TARGET_FILE:${name}> TYPE BIN)  # install(TARGETS) would pad the RPATH of the build with empty entries
endfunction()

# group_tests(OUT NAME FILE...): sources that include twenty of these tests each (group_tests.cmake). Alone, each takes thrice the time, for headers.
function(group_tests out name)
  set(groups)
  set(files ${ARGN})
  while(files)
    list(SUBLIST files 0 20 group)
    list(REMOVE_ITEM files ${group})
    list(LENGTH groups number)
    set(source ${CMAKE_BINARY_DIR}/generated/${name}_${number}_test.cpp)
    add_custom_command(OUTPUT ${source}
      COMMAND ${CMAKE_COMMAND} -DOUT=${source} "-DFILES=${group}" -P ${CMAKE_SOURCE_DIR}/cmake/group_tests.cmake
      DEPENDS ${group} ${CMAKE_SOURCE_DIR}/cmake/group_tests.cmake VERBATIM)
    list(APPEND groups ${source})
  endwhile()
  set(${out} ${groups} PARENT_SCOPE)
endfunction()

# test_options(NAME): how tests are compiled. Their code runs once, so what counts is how long they take to compile.
function(test_options name)
  # Not -O0: the linker would take its slow copies of templates for what is tested, too.
  optimize(-Og ${name})
  if(ENDSTATE_SANITIZE STREQUAL "asan")
    # Checks of undefined behaviour and line numbers in reports are for what is tested; here they would cost half of the time.
    target_compile_options(${name} PRIVATE -g0 -fno-sanitize=${undefined} -fno-sanitize-address-use-after-scope)
  endif()
endfunction()

# link_for_speed(NAME): for a test or simulation that mostly parses JSON and allocates. Of a template's copies the linker takes the first, which
# would be that of a test, so an optimized one comes before all objects. With mimalloc, which the sanitizers can't have, plans take 40 % less time.
function(link_for_speed name)
  if(ENDSTATE_SANITIZE)
    return()
  endif()
  add_dependencies(${name} fast_json)
  target_link_options(${name} PRIVATE $<TARGET_OBJECTS:fast_json>)
  set_property(TARGET ${name} APPEND PROPERTY LINK_DEPENDS $<TARGET_OBJECTS:fast_json>)
  find_library(MIMALLOC mimalloc)
  if(MIMALLOC)
    target_link_libraries(${name} PRIVATE ${MIMALLOC})
  endif()
endfunction()

# unit_test(NAME FOLDERS FOLDER... LINK LIBRARY...): one executable of all *_test.cpp of these folders.
function(unit_test name)
  if(NOT TARGET catch_main)
    return()
  endif()
  cmake_parse_arguments(T "" "" "FOLDERS;LINK" ${ARGN})
  folder_files(files "*_test.cpp" ${T_FOLDERS})
  if(CMAKE_UNITY_BUILD)
    group_tests(files ${name} ${files})
  endif()
  add_executable(${name} EXCLUDE_FROM_ALL ${files})
  set_target_properties(${name} PROPERTIES UNITY_BUILD OFF)  # group_tests.cmake does that for tests
  target_link_libraries(${name} PRIVATE catch_main ${T_LINK})
  test_options(${name})
  link_for_speed(${name})
  target_precompile_headers(${name} REUSE_FROM test_headers)
  add_test(NAME ${name} COMMAND ${name} --durations no WORKING_DIRECTORY ${CMAKE_BINARY_DIR})
  set_tests_properties(${name} PROPERTIES LABELS unit TIMEOUT 2400)
  add_dependencies(unit_tests ${name})
endfunction()

# embed(OUT HEADER FUNCTION FILE...): a source that defines FUNCTION (declared in HEADER): these files, one after the other, as one string.
function(embed out header function)
  set(source ${CMAKE_BINARY_DIR}/generated/${out})
  add_custom_command(OUTPUT ${source}
    COMMAND ${CMAKE_COMMAND} -DOUT=${source} "-DFILES=${ARGN}" -DHEADER=${header} -DFUNCTION=${function} -P ${CMAKE_SOURCE_DIR}/cmake/embed.cmake
    DEPENDS ${ARGN} ${CMAKE_SOURCE_DIR}/cmake/embed.cmake VERBATIM)
  set(${out} ${source} PARENT_SCOPE)
endfunction()

# embed_folder(OUT HEADER FUNCTION FOLDER): the same for all files below a folder, as a map from their paths to their contents.
function(embed_folder out header function folder)
  set(source ${CMAKE_BINARY_DIR}/generated/${out})
  file(GLOB_RECURSE files CONFIGURE_DEPENDS ${folder}/*)
  add_custom_command(OUTPUT ${source}
    COMMAND ${CMAKE_COMMAND} -DOUT=${source} -DFOLDER=${folder} -DHEADER=${header} -DFUNCTION=${function} -P ${CMAKE_SOURCE_DIR}/cmake/embed_folder.cmake
    DEPENDS ${files} ${CMAKE_SOURCE_DIR}/cmake/embed_folder.cmake VERBATIM)
  set(${out} ${source} PARENT_SCOPE)
endfunction()

# optimize(LEVEL TARGET...): how a release compiles these targets. Generating code is most of a build's time, so only what needs it gets more.
#   -O2  what runs over all machines of a fleet in each pass, or over each byte from an API server. `make bench` shows it.
#   -O1  the rest of the operator. It is the default, and takes two thirds of the time.
#   -Og  what waits for people, servers or disks: the plugin, the agent, tools and tests. Nothing that the operator links: the linker could take
#        its copy of a template for all.
function(optimize level)
  set_target_properties(${ARGN} PROPERTIES OPTIMIZATION ${level})
endfunction()

# apply_optimization(FOLDER...): gives each target of these folders its level, and the standard headers that most files include, which are parsed
# once for each level. None of the project's own: an edit of one would compile everything again.
function(apply_optimization)
  foreach(folder IN LISTS ARGN)
    get_property(targets DIRECTORY ${CMAKE_SOURCE_DIR}/${folder} PROPERTY BUILDSYSTEM_TARGETS)
    foreach(target IN LISTS targets)
      get_target_property(type ${target} TYPE)
      if(NOT type MATCHES "EXECUTABLE|STATIC_LIBRARY|OBJECT_LIBRARY")
        continue()
      endif()
      get_target_property(level ${target} OPTIMIZATION)
      if(NOT level OR NOT CMAKE_BUILD_TYPE STREQUAL "Release")
        set(level -O1)
      endif()
      target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:${level}>)
      get_target_property(own ${target} PRECOMPILE_HEADERS)
      get_target_property(other ${target} PRECOMPILE_HEADERS_REUSE_FROM)
      if(own OR other)
        continue()
      endif()
      set(owner standard_headers${level})
      if(NOT TARGET ${owner})
        add_library(${owner} OBJECT ${CMAKE_BINARY_DIR}/generated/empty.cpp)
        target_compile_options(${owner} PRIVATE $<$<CONFIG:Release>:${level}>)
        target_precompile_headers(${owner} PRIVATE <algorithm> <chrono> <functional> <map> <memory> <optional> <set> <span> <string> <vector>)
      endif()
      target_precompile_headers(${target} REUSE_FROM ${owner})
    endforeach()
  endforeach()
endfunction()
