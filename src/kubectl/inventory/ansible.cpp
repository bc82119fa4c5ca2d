#include "src/kubectl/inventory/ansible.hpp"

#include <algorithm>
#include <cstdlib>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <tuple>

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

// Ansible wraps a text that it won't use as a template.
const nlohmann::json& unwrapped(const nlohmann::json& value) {
  return value.contains("__ansible_unsafe") ? value["__ansible_unsafe"] : value;
}

std::string ansible_text(const nlohmann::json& value) {
  const auto& inner = unwrapped(value);
  auto text = inner.is_string() ? plain(inner.get<std::string>()) : inner.is_number_integer() ? inner.dump() : "";
  text.erase(text.find_last_not_of(' ') + 1);
  return text.erase(0, text.find_first_not_of(' '));
}

// Returns why a value isn't what its author wrote, or "". Ansible has made `no` a boolean by now, and 1.10 the number 1.1.
std::string why_no_text(const nlohmann::json& value) {
  const auto& inner = unwrapped(value);
  if (inner.contains("__ansible_vault")) return "is encrypted by Ansible's vault: give it as plain text";
  if (inner.is_structured()) return "is a list or a map: give one text";
  if (inner.is_boolean() || inner.is_number_float())
    return std::string("has become a ") + (inner.is_boolean() ? "boolean" : "fraction") +
           R"( in Ansible: put it into quotes, and behind a host in an INI file into both kinds, like "'1.10'")";
  return {};
}

// The script of a dynamic inventory may give a group as the list of its hosts.
const nlohmann::json& hosts_in_group(const nlohmann::json& group) { return group.is_array() ? group : member_of(group, "hosts"); }

// With --export, the variables of groups aren't merged into those of the hosts. Returns the groups that have any, the one that wins first:
// children before their parents, then by priority and name (ansible/inventory/helpers.py, sort_groups).
std::vector<std::string> groups_by_precedence(const nlohmann::json& inventory) {
  std::map<std::string, int> depths;
  for (const auto& [group, unused] : inventory.items()) depths[group] = group == "all" ? 0 : 1;
  for (int round = 0, changes = 1; changes > 0 && round < deepest_inventory; ++round) {
    changes = 0;
    for (const auto& [group, content] : inventory.items())
      for (const auto& child : member_of(content, "children"))
        if (auto& depth = depths[ansible_text(child)]; ansible_text(child) != group && depth <= depths[group])
          depth = depths[group] + 1, ++changes;
  }
  std::set<std::tuple<int, long, std::string>, std::greater<>> ranked;
  for (const auto& [group, content] : inventory.items())
    if (const auto& own = member_of(content, "vars"); own.is_object()) {
      const auto priority = ansible_text(member_of(own, "ansible_group_priority"));
      ranked.emplace(depths[group], priority.empty() ? 1 : std::strtol(priority.c_str(), nullptr, 10), group);
    }
  std::vector<std::string> out;
  out.reserve(ranked.size());
  for (const auto& one : ranked) out.push_back(std::get<std::string>(one));
  return out;
}

// Returns the first of these variables that has a value. `layers` are the host's own variables, and then those of its groups.
reconcile::Result<std::string> first_variable(const std::vector<const nlohmann::json*>& layers, std::initializer_list<const char*> names) {
  for (const char* name : names) {
    const auto layer = std::ranges::find_if(layers, [&](const auto* one) { return one->contains(name); });
    if (layer == layers.end()) continue;
    const auto& value = member_of(**layer, name);
    if (const auto why = why_no_text(value); !why.empty()) return reconcile::fail(reconcile::Code::invalid, name + (" " + why));
    if (auto text = ansible_text(value); !text.empty()) return text;
  }
  return std::string();
}

// Returns each host with its groups, and the groups that have those as children.
std::map<std::string, std::set<std::string>> groups_of_hosts(const nlohmann::json& inventory) {
  std::map<std::string, std::set<std::string>> out;
  for (const auto& [group, unused] : inventory.items()) {
    std::set<std::string> seen{group};
    for (std::vector<std::string> open{group}; !open.empty();) {
      const auto& one = member_of(inventory, open.back());
      open.pop_back();
      for (const auto& host : hosts_in_group(one)) out[ansible_text(host)].insert(group);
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

reconcile::Result<AnsibleTable> ansible_table(std::string_view json, const std::vector<std::string>& chosen) {
  const auto inventory = reconcile::parse_untrusted(json, deepest_inventory);
  const auto& variables = member_of(member_of(inventory, "_meta"), "hostvars");
  if (!variables.is_object())
    return reconcile::fail(reconcile::Code::invalid, "it is neither a table nor the whole JSON of `ansible-inventory --list`");
  if (const auto problem = group_problem(inventory, chosen); !problem.empty()) return reconcile::fail(reconcile::Code::invalid, problem);
  std::vector<CsvRow> rows{{.cells = {"name", "address", "idc", "room", "rack", "serialNumber", "vendor", "model", "bmc", "labels"}}};
  std::vector<std::string> problems;
  const auto with_variables = groups_by_precedence(inventory);
  for (const auto& entry : groups_of_hosts(inventory)) {
    const auto& name = entry.first;
    const auto& groups = entry.second;
    bool is_chosen = false;
    for (const auto& group : chosen) is_chosen = is_chosen || group == "all" || groups.contains(group);
    if (!is_chosen) continue;
    std::vector layers{&member_of(variables, name)};
    for (const auto& group : with_variables)
      if (group == "all" || groups.contains(group)) layers.push_back(&member_of(inventory[group], "vars"));
    const auto variable = [&](std::initializer_list<const char*> names) {
      const auto text = first_variable(layers, names);
      if (!text) problems.push_back("host \"" + name + "\": the variable " + text.error().message);
      return text.value_or("");
    };
    std::string labels;
    for (const auto& group : groups)
      if (group != "all" && group != "ungrouped" && reconcile::matches_pattern("^[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$", group))
        labels.append("ansible-group/").append(group).append("=true ");
    const auto address = variable({"ip", "ansible_host", "ansible_ssh_host"});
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
  return AnsibleTable{std::move(rows), std::move(problems)};
}

}  // namespace endstate::kubectl
