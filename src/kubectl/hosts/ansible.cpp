#include "src/kubectl/hosts/ansible.hpp"

#include <map>
#include <set>

#include "reconcile/json/bounds.hpp"
#include "reconcile/json/untrusted.hpp"
#include "src/kubectl/client/plain.hpp"

namespace endstate::kubectl {
namespace {

constexpr int deepest_inventory = 64;

const nlohmann::json& member_of(const nlohmann::json& object, const std::string& key) {
  static const nlohmann::json none;
  const auto found = object.find(key);
  return found == object.end() ? none : *found;
}

// Ansible wraps a text that it won't use as a template. What its vault has encrypted isn't read.
std::string ansible_text(const nlohmann::json& value) {
  const auto& inner = value.is_object() ? member_of(value, "__ansible_unsafe") : value;
  return inner.is_string() ? plain(inner.get<std::string>()) : inner.is_number() ? inner.dump() : "";
}

std::string first_variable(const nlohmann::json& variables, std::initializer_list<const char*> names) {
  for (const char* name : names)
    if (auto text = ansible_text(member_of(variables, name)); !text.empty()) return text;
  return {};
}

// Returns each host with its groups, and the groups that have those as children.
std::map<std::string, std::set<std::string>> groups_of_hosts(const nlohmann::json& inventory) {
  std::map<std::string, std::set<std::string>> out;
  for (const auto& [group, unused] : inventory.items()) {
    std::set<std::string> seen{group};
    for (std::vector<std::string> open{group}; !open.empty();) {
      const auto& one = member_of(inventory, open.back());
      open.pop_back();
      for (const auto& host : member_of(one, "hosts")) out[ansible_text(host)].insert(group);
      for (const auto& child : member_of(one, "children"))
        if (seen.insert(ansible_text(child)).second) open.push_back(ansible_text(child));
    }
  }
  return out;
}

std::string group_problem(const nlohmann::json& inventory, const std::vector<std::string>& chosen) {
  std::string known;
  for (const auto& [group, unused] : inventory.items())
    if (group != "_meta") known.append(known.empty() ? "; it has " : ", ").append(plain(group));
  if (chosen.empty()) return "give --group with the groups of Ansible whose servers are meant for Kubernetes" + known;
  for (const auto& group : chosen)
    if (group != "all" && !inventory.contains(group)) return "--group: the inventory has no hosts in " + plain(group).append(known);
  return {};
}

}  // namespace

reconcile::Result<std::vector<CsvRow>> ansible_rows(std::string_view json, const std::vector<std::string>& chosen) {
  const auto inventory = reconcile::parse_untrusted(json, deepest_inventory);
  const auto& variables = member_of(member_of(inventory, "_meta"), "hostvars");
  if (!variables.is_object())
    return reconcile::fail(reconcile::Code::invalid, "it is neither a table nor the whole JSON of `ansible-inventory --list`");
  if (const auto problem = group_problem(inventory, chosen); !problem.empty()) return reconcile::fail(reconcile::Code::invalid, problem);
  std::vector<CsvRow> rows{{.cells = {"name", "address", "idc", "room", "rack", "serialNumber", "vendor", "model", "bmc", "labels"}}};
  for (const auto& [name, groups] : groups_of_hosts(inventory)) {
    bool is_chosen = false;
    for (const auto& group : chosen) is_chosen = is_chosen || group == "all" || groups.contains(group);
    if (!is_chosen) continue;
    const auto& own = member_of(variables, name);
    const auto variable = [&](std::initializer_list<const char*> names) { return first_variable(own, names); };
    std::string labels;
    for (const auto& group : groups)
      if (group != "all" && group != "ungrouped" && reconcile::matches_pattern("^[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$", group))
        labels.append("ansible-group/").append(group).append("=true ");
    const auto address = variable({"ip", "ansible_host"});
    auto short_name = name;
    if (reconcile::matches_pattern("^[0-9.]+$", name))
      std::ranges::replace(short_name.insert(0, "host-"), '.', '-');
    else
      short_name.erase(std::min(name.find('.'), name.size()));
    rows.push_back({.number = rows.size(),
                    .cells = {short_name, address.empty() ? name : address, variable({"idc", "datacenter", "site"}), variable({"room"}),
                              variable({"rack"}), variable({"serial_number", "serial"}), variable({"vendor"}), variable({"model"}),
                              variable({"bmc", "bmc_address"}), labels}});
  }
  return rows;
}

}  // namespace endstate::kubectl
