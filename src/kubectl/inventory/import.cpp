#include "src/kubectl/inventory/import.hpp"

#include <nlohmann/json.hpp>

#include "controllers/common/network.hpp"
#include "controllers/common/twins.hpp"
#include "reconcile/json/untrusted.hpp"
#include "src/kubectl/client/decision.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

struct ImportedField {
  std::string title;
  std::vector<std::string> path;
  std::string value;
};

std::vector<ImportedField> imported_fields(const InventoryHost& host, const std::string& bmc_secret, const std::string& network) {
  std::vector<ImportedField> all{{"address", {"spec", "address"}, host.address},
                                 {"network", {"spec", "network"}, network},
                                 {"idc", {"spec", "hardware", "idc"}, host.idc},
                                 {"room", {"spec", "hardware", "room"}, host.room},
                                 {"rack", {"spec", "hardware", "rack"}, host.rack},
                                 {"serialNumber", {"spec", "hardware", "serialNumber"}, host.serial_number},
                                 {"vendor", {"spec", "hardware", "vendor"}, host.vendor},
                                 {"model", {"spec", "hardware", "model"}, host.model},
                                 {"bmc", {"spec", "bmc", "address"}, host.bmc},
                                 {"BMC Secret", {"spec", "bmc", "secretRef", "name"}, host.bmc.empty() ? "" : bmc_secret}};
  std::erase_if(all, [](const ImportedField& field) { return field.value.empty(); });
  for (const auto& [key, value] : host.labels) all.push_back({"label " + key, {"metadata", "labels", key}, value});
  return all;
}

void set_imported(nlohmann::ordered_json& object, const ImportedField& field) {
  auto* at = &object;
  for (const auto& key : field.path) at = &(*at)[key];
  *at = field.value;
}

// Returns null if there is nothing at the path. In managedFields, each key has the prefix "f:".
const nlohmann::json* stored_at(const nlohmann::json& object, const std::vector<std::string>& path, const std::string& prefix = {}) {
  const auto* at = &object;
  for (const auto& key : path) {
    const auto next = at->find(prefix + key);
    if (next == at->end()) return nullptr;
    at = &*next;
  }
  return at;
}
std::string stored_text(const nlohmann::json& object, const std::vector<std::string>& path) {
  const auto* value = stored_at(object, path);
  return value != nullptr && value->is_string() ? value->get<std::string>() : std::string();
}

// Returns a manager of the field other than this plugin, or "".
std::string other_manager(const nlohmann::json& host, const ImportedField& field) {
  const auto* entries = stored_at(host, {"metadata", "managedFields"});
  if (entries == nullptr) return {};
  for (const auto& entry : *entries) {
    const auto* fields = stored_at(entry, {"fieldsV1"});
    auto manager = reconcile::text_at(entry, "manager");
    if (manager != field_manager && manager != former_field_manager && fields != nullptr && stored_at(*fields, field.path, "f:") != nullptr)
      return manager;
  }
  return {};
}

std::string comparable_address(const std::string& address) { return canonical_address(address).value_or(address); }
std::string row_problem(const InventoryHost& host, const std::string& what) {
  return "row " + std::to_string(host.row) + ": " + plain(what);
}

// Returns why a value of the Host isn't replaced without --overwrite, or "".
std::string why_kept(const nlohmann::json& stored, const ImportedField& field) {
  if (const auto manager = other_manager(stored, field); !manager.empty()) return "which " + manager + " has set";
  const auto machine = stored_text(stored, {"spec", "consumerRef", "name"});
  return field.title == "address" && !machine.empty() ? "and Machine " + machine + " uses it" : "";
}

ImportWrite plan_host_update(const InventoryHost& host, const nlohmann::json& stored, const ImportArgs& args, ImportPlan& plan) {
  ImportWrite write{.row = host.row, .name = host.name};
  if (stored_at(stored, {"metadata", "deletionTimestamp"}) != nullptr)
    plan.problems.push_back(row_problem(host, "Host " + host.name + " is being deleted: wait until it is gone, or remove the row"));
  nlohmann::ordered_json patch{{"metadata", {{"uid", stored_text(stored, {"metadata", "uid"})}}}};
  for (const auto& field : imported_fields(host, args.bmc_secret, args.network)) {
    const bool is_set = stored_at(stored, field.path) != nullptr;
    const auto before = stored_text(stored, field.path);
    if (is_set && (field.title == "address" ? comparable_address(before) : before) == field.value) continue;
    if (const auto why = is_set && !args.overwrite ? why_kept(stored, field) : ""; !why.empty()) {
      std::string what = field.title + " \"" + field.value + "\": Host " + host.name;
      what.append(" has \"").append(before).append("\", ").append(why).append(": correct the file, or give --overwrite");
      plan.problems.push_back(row_problem(host, what));
    }
    set_imported(patch, field);
    write.changes.append(write.changes.empty() ? "" : ", ").append(field.title).append(" ");
    write.changes.append(is_set ? plain(before) + " -> " : "").append(field.value);
  }
  if (!write.changes.empty()) write.body = patch.dump();
  return write;
}

std::string stored_server(const nlohmann::json& host) {
  return server_at(stored_text(host, {"spec", "address"}), stored_text(host, {"spec", "network"}));
}

}  // namespace

std::string host_manifest(const InventoryHost& host, const std::string& name_space, const std::string& bmc_secret,
                          const std::string& network) {
  nlohmann::ordered_json object{{"apiVersion", "endstate.dev/v1alpha1"}, {"kind", "Host"}, {"metadata", {{"name", host.name}}}};
  if (!name_space.empty()) object["metadata"]["namespace"] = name_space;
  for (const auto& field : imported_fields(host, bmc_secret, network)) set_imported(object, field);
  return object.dump();
}

ImportPlan plan_import(const std::vector<InventoryHost>& hosts, const std::vector<std::string>& existing, const ImportArgs& args,
                       const std::vector<reconcile::Ref<v1alpha1::Host>>& foreign) {
  std::map<std::string, nlohmann::json> stored;
  for (const auto& text : existing) {
    auto host = reconcile::parse_untrusted(text, 100);
    const auto name = stored_text(host, {"metadata", "name"});
    stored[name] = std::move(host);
  }
  std::map<std::string, reconcile::Key> taken;
  for (const auto& host : foreign)
    if (!taken.contains(server_of(*host)) || is_established(*host)) taken[server_of(*host)] = host->metadata.key();
  ImportPlan plan;
  std::vector<std::string> servers;  // of the rows
  for (const auto& host : hosts) {
    const auto found = stored.extract(host.name);
    const auto network = found && args.network.empty() ? stored_text(found.mapped(), {"spec", "network"}) : args.network;
    const auto& server = servers.emplace_back(server_at(host.address, network));
    const auto other = found && stored_server(found.mapped()) == server ? taken.end() : taken.find(server);
    if (other != taken.end() && (found || !(other->second.name == host.name)))
      plan.problems.push_back(
          row_problem(host, "address \"" + host.address + "\" belongs to Host " + other->second.str() +
                                ": correct or remove the row. For another server, in a separate network, give --network"));
    if (found)
      plan.writes.push_back(plan_host_update(host, found.mapped(), args, plan));
    else if (other != taken.end())
      plan.writes.push_back({.row = host.row, .name = host.name, .elsewhere = other->second.str()});
    else
      plan.writes.push_back(
          {.row = host.row, .name = host.name, .creates = true, .body = host_manifest(host, {}, args.bmc_secret, args.network)});
  }
  // The Hosts that are left keep their addresses. Those of the file may swap theirs.
  plan.others = stored.size();
  std::map<std::string, std::string> owners;
  for (const auto& [name, host] : stored) owners[stored_server(host)] = name;
  for (std::size_t i = 0; i < hosts.size(); ++i)
    if (const auto owner = owners.find(servers[i]); owner != owners.end())
      plan.problems.push_back(row_problem(hosts[i], "address \"" + hosts[i].address + "\" belongs to Host " + owner->second +
                                                        " of this namespace, which isn't in the file: correct the row's address or name"));
  return plan;
}

}  // namespace endstate::kubectl
