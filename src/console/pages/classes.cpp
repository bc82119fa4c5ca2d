// The ClusterClasses that are in force. Each Cluster has a copy of its own, so viewers need no right to the classes.
#include "src/console/pages/pages.hpp"

namespace endstate::console {

json classes_page(const FleetPicture& p) {
  std::map<Text, json> classes;
  for (const auto& c : p.all<api::Cluster>()) {
    const auto& resolved = c->status.resolved;
    if (!resolved || resolved->cluster_class.empty()) continue;
    auto& row = classes[resolved->cluster_class];
    if (row.is_null()) row = {{"name", resolved->cluster_class.view()}, {"spec", described_json(resolved->class_spec)}};
    row["clusters"].push_back(
        {{"namespace", c->metadata.name_space.view()}, {"name", c->metadata.name.view()}, {"failedClass", resolved->failed_class.view()}});
  }
  json out{{"classes", json::array()}, {"hidden", p.hidden}};
  for (auto& [name, row] : classes) out["classes"].push_back(std::move(row));
  return out;
}

}  // namespace endstate::console
