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
    friend bool operator==(const Row&, const Row&) = default;
  };
  std::vector<Row> rows;  // by name
};
Ref<MachineMap> map_of(const FleetPicture& picture, const reconcile::Key& cluster);

// {"machines":[[name, failure domain, health, revision, kernel], ...]}
std::string whole_map(const MachineMap& map);
// {"machines":[rows that are new or differ],"gone":[names]}, or "" if there are none.
std::string map_changes(const MachineMap& before, const MachineMap& after);

}  // namespace endstate::console
