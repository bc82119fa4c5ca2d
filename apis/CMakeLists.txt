# The resources: what every program knows that reads or writes them.
folder_sources(apis v1alpha1 v1alpha1/all)
add_library(endstate_apis STATIC ${apis})
target_link_libraries(endstate_apis PUBLIC reconcile_pure)
