# The operator's wiring is tested too, with a simulated fleet.
folder_sources(files .)
add_library(endstate_operator_parts STATIC ${files})
target_link_libraries(endstate_operator_parts PUBLIC endstate_loops endstate_common PRIVATE CLI11::CLI11)
program(endstate-operator endstate_operator_parts endstate_catalog endstate_helm)

unit_test(operator_tests FOLDERS . LINK endstate_operator_parts endstate_fleet_parts reconcile_sim nlohmann_json::nlohmann_json)
