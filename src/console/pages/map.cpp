#include "src/console/pages/map.hpp"

#include <span>

#include "controllers/common/machine_state.hpp"
#include "controllers/model/verdict.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::console {
namespace {

using reconcile::quote;

std::string row_text(const MachineMap::Row& row) {
  const auto& m = *row.machine;
  const auto kernel = row.host && row.host->status.agent ? row.host->status.agent->kernel_version.view() : "";
  return "[" + quote(m.metadata.name) + "," + quote(m.status.failure_domain) + "," + quote(reconcile::name_of(health_of(m))) + "," +
         quote(m.status.revision) + "," + quote(kernel) + "]";
}

void add_item(std::string& list, const std::string& item) { list.append(list.empty() ? "" : ",").append(item); }

}  // namespace

MachineHealth health_of(const api::Machine& m) {
  const auto& status = m.status;
  const auto verdict = verdict_of(m);
  if (verdict.in_maintenance) return MachineHealth::maintenance;
  const bool is_repaired = status.operation && status.operation->step && !m.metadata.annotations.has(api::annotation::remediate_machine);
  if (status.phase == api::MachinePhase::failed || is_repaired) return MachineHealth::down;
  if (verdict.causes.has(MachineCause::operation) || verdict.state == MachineState::never_opened || m.metadata.deleting())
    return MachineHealth::changing;
  if (verdict.state != MachineState::serving) return verdict.state == MachineState::out ? MachineHealth::down : MachineHealth::unknown;
  return status.signs.empty() ? MachineHealth::ready : MachineHealth::ailing;
}

Ref<MachineMap> map_of(const FleetPicture& picture, const reconcile::Key& cluster, const MachineMap* earlier) {
  return picture.once<MachineMap>("map " + cluster.str(), [&] {
    const auto& hosts = picture.all<api::Host>();
    auto map = std::make_shared<MachineMap>();
    const auto known = earlier != nullptr ? std::span(earlier->rows) : std::span<const MachineMap::Row>();
    map->rows.reserve(known.size());
    auto old = known.begin();
    for (const auto& m : picture.all<api::Machine>()) {
      if (old != known.end() && old->machine == m && old->host_at < hosts.size() && hosts[old->host_at] == old->host) {
        map->rows.push_back(*old++);
      } else if (m->spec.cluster_name == cluster.name && m->metadata.name_space == cluster.name_space) {
        while (old != known.end() && !(m->metadata.name < old->machine->metadata.name)) ++old;
        const auto at = m->status.host_ref ? picture.place_of<api::Host>(cluster.name_space, m->status.host_ref->name) : hosts.size();
        map->rows.push_back({m, at < hosts.size() ? hosts[at] : nullptr, at});
      }
    }
    return map;
  });
}

std::string whole_map(const MachineMap& map) {
  std::string rows;
  for (const auto& row : map.rows) add_item(rows, row_text(row));
  return R"({"machines":[)" + rows + "]}";
}

std::string map_changes(const MachineMap& before, const MachineMap& after) {
  std::string rows, gone;
  auto old = before.rows.begin();
  for (const auto& row : after.rows) {
    if (old != before.rows.end() && *old == row) {
      ++old;
      continue;
    }
    const auto& name = row.machine->metadata.name;
    for (; old != before.rows.end() && old->machine->metadata.name < name; ++old) add_item(gone, quote(old->machine->metadata.name));
    const bool was_there = old != before.rows.end() && old->machine->metadata.name == name;
    if (const auto text = row_text(row); !was_there || text != row_text(*old)) add_item(rows, text);
    if (was_there) ++old;
  }
  for (; old != before.rows.end(); ++old) add_item(gone, quote(old->machine->metadata.name));
  return rows.empty() && gone.empty() ? "" : R"({"machines":[)" + rows + R"(],"gone":[)" + gone + "]}";
}

}  // namespace endstate::console
