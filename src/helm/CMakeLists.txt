# Helm for add-ons. The operator installs charts, and the plugin shows what they make, with the same code.
folder_sources(files .)
add_library(endstate_helm STATIC ${files})
target_link_libraries(endstate_helm PUBLIC endstate_addon_reader endstate_catalog endstate_common nlohmann_json::nlohmann_json)

unit_test(helm_tests FOLDERS . LINK endstate_helm)
