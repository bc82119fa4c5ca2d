#include "src/kubectl/commands/machine_rows.hpp"

#include <map>

#include "controllers/model/problems.hpp"
#include "reconcile/json/pointer.hpp"
#include "reconcile/json/untrusted.hpp"

namespace endstate::kubectl {

reconcile::Result<std::vector<MachineRow>> machine_rows(std::string_view table) {
  constexpr int deepest_table = 8;
  const auto all = reconcile::parse_untrusted(table, deepest_table);
  std::map<std::string, std::size_t> columns;
  for (const auto& column : reconcile::list_at(all, "/columnDefinitions"))
    columns.emplace(reconcile::text_at(column, "name"), columns.size());
  for (const std::string name : {"Name", "Cluster", "Host", "Phase", "Signs"})
    if (!columns.contains(name)) return reconcile::fail(reconcile::Code::invalid, "the table of Machines has no column " + name);
  std::vector<MachineRow> out;
  for (const auto& row : reconcile::list_at(all, "/rows")) {
    const auto& cells = reconcile::list_at(row, "/cells");
    const auto cell = [&](const char* name) {
      const auto at = columns.at(name);
      return at < cells.size() && cells[at].is_string() ? cells[at].get<std::string>() : "";
    };
    const auto is_in = [phase = cell("Phase")](v1alpha1::MachinePhase one) { return phase == reconcile::name_of(one); };
    const bool serves = is_in(v1alpha1::MachinePhase::running) || is_in(v1alpha1::MachinePhase::updating);
    out.push_back({cell("Name"), cell("Cluster"), cell("Host"), serves && cell("Signs").empty()});
  }
  return out;
}

std::set<std::string> suspects_among(const std::vector<MachineRow>& rows) {
  std::set<std::string> out;
  for (const auto& row : rows)
    if (!row.looks_well) out.insert(row.name);
  return out;
}

// A row has no namespace, so each well Host vouches for one row.
std::set<std::string> suspects_among(const std::vector<MachineRow>& rows, const std::vector<reconcile::Ref<v1alpha1::Host>>& hosts) {
  std::multiset<std::pair<std::string_view, std::string_view>> well;
  for (const auto& host : hosts)
    if (host->spec.consumer_ref && host->status.problem.empty() &&
        !problem_of_server(host.get(), nullptr, nullptr, reconcile::WallTime::max()))
      well.emplace(host->spec.consumer_ref->name.view(), host->metadata.name.view());
  auto out = suspects_among(rows);
  for (const auto& row : rows)
    if (row.looks_well && !well.extract({row.name, row.host})) out.insert(row.name);
  return out;
}

}  // namespace endstate::kubectl
