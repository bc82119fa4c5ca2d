// The map of a cluster's machines: one short row for each, and after that only the rows that change. Pure.
#pragma once
#include <string>

#include "src/console/model/picture.hpp"

namespace endstate::console {

enum class MachineHealth : std::uint8_t { down, ailing, unknown, changing, maintenance, ready };  // the worst first
consteval auto describe(const MachineHealth*) {
  return reconcile::names("How a machine is.", "Down", "Ailing", "Unknown", "Changing", "Maintenance", "Ready");
}
MachineHealth health_of(const api::Machine& machine);

struct MachineMap {
  struct Row {
    Ref<api::Machine> machine;
    Ref<api::Host> host;
    std::size_t host_at = 0;  // in the picture's list
    friend bool operator==(const Row& a, const Row& b) { return a.machine == b.machine && a.host == b.host; }
  };
  std::vector<Row> rows;  // by name
};
// An earlier map of the same cluster only saves time.
Ref<MachineMap> map_of(const FleetPicture& picture, const reconcile::Key& cluster, const MachineMap* earlier = nullptr);

// {"machines":[[name, failure domain, health, revision, kernel], ...]}
std::string whole_map(const MachineMap& map);
// {"machines":[rows that are new or differ],"gone":[names]}, or "" if there are none.
std::string map_changes(const MachineMap& before, const MachineMap& after);

}  // namespace endstate::console
