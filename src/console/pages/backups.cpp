// The BackupTargets, and the restores.
#include "src/console/pages/pages.hpp"

namespace endstate::console {

json backups_page(const FleetPicture& p) {
  json out{{"targets", json::array()}, {"restores", json::array()}, {"hidden", p.hidden}};
  for (const auto& target : p.all<api::BackupTarget>()) out["targets"].push_back(object_json(*target));
  for (const auto& restore : p.all<api::ClusterRestore>()) out["restores"].push_back(object_json(*restore));
  return out;
}

}  // namespace endstate::console
