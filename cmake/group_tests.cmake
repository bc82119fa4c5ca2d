# cmake -DOUT=FILE "-DFILES=A_test.cpp;B_test.cpp" -P group_tests.cmake: one source that includes these tests, each in a namespace of its own,
# because worlds of tests have the same names. What they include comes first, outside of these namespaces (the second time, #pragma once and
# include guards leave it out). A test that defines something in a named namespace can't be put into another one, and stays outside.
# Paths begin at the root: Catch2 compiles __FILE__ into each assertion, and with an absolute one ccache would serve no other clone.
get_filename_component(root ${CMAKE_CURRENT_LIST_DIR} DIRECTORY)
set(headers)
set(tests)
foreach(file IN LISTS FILES)
  file(STRINGS ${file} lines REGEX "^#include ")
  list(APPEND headers ${lines})
  file(STRINGS ${file} named REGEX "^namespace [a-z_:]+ {")
  file(RELATIVE_PATH path ${root} ${file})
  if(named)
    string(APPEND tests "#include \"${path}\"\n")
  else()
    string(MAKE_C_IDENTIFIER ${path} name)  # the whole path: several folders have a loop/loop_test.cpp
    string(APPEND tests "namespace ${name} {\n#include \"${path}\"\n}\n")
  endif()
endforeach()
list(REMOVE_DUPLICATES headers)
list(JOIN headers "\n" headers)
file(WRITE ${OUT} "${headers}\n\n${tests}")
