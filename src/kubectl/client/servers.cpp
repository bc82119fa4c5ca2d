#include "src/kubectl/client/servers.hpp"

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/repair.hpp"
#include "controllers/common/indexes.hpp"

namespace endstate::kubectl {
namespace {

NamedServer server_of_host(const Session& s, const Ref<v1alpha1::Host>& host) {
  const auto* claim = claim_of(*host);
  auto machine = claim != nullptr ? s.client.get<v1alpha1::Machine>(s.name_space, claim->name).value_or(nullptr) : nullptr;
  return {host, machine && belongs_to(*host, *machine) ? machine : nullptr};
}

Result<void> use_host_names(const Session& s, std::span<std::string> names) {
  for (auto& name : names) {
    const bool has_kind = name.contains('/');
    if (name.starts_with("host/")) {
      name.erase(0, name.find('/') + 1);
      continue;
    }
    if (!has_kind)
      if (const auto host = s.client.get<v1alpha1::Host>(s.name_space, name); host || host.error().code != reconcile::Code::not_found)
        continue;
    const auto server = server_named(s, name);
    if (server && server->host)
      name = server->host->metadata.name.str();
    else if (has_kind)
      return server ? reconcile::fail(reconcile::Code::invalid, name + " has no Host that you may read") : reconcile::fail(server.error());
  }
  return {};
}

void use_repair_names(const Session& s, RepairArgs& args) {
  if (args.verb == RepairVerb::list || (args.verb != RepairVerb::start && s.client.get<v1alpha1::Repair>(s.name_space, args.name))) return;
  if (args.verb == RepairVerb::start && s.client.get<v1alpha1::Machine>(s.name_space, args.name)) return;
  const auto server = server_named(s, args.name);
  if (!server || !server->machine) return;
  if (args.verb == RepairVerb::start) return void(args.name = server->machine->metadata.name.str());
  if (args.kind == "Host" || (args.verb == RepairVerb::release && server->host && is_quarantined(*server->host))) return;
  for (const auto& r : s.client.list<v1alpha1::Repair>(s.name_space).value_or(std::vector<Ref<v1alpha1::Repair>>()))
    if (!is_final(r->status.phase) && r->spec.subject.uid == v1alpha1::identity_of(server->machine->metadata))
      args.name = r->metadata.name.str();
}

}  // namespace

Result<NamedServer> server_named(const Session& s, const std::string& word) {
  using reconcile::Code;
  const auto name = word.substr(word.find('/') + 1), kind = word.substr(0, word.size() - name.size());
  const reconcile::Error none{
      Code::not_found,
      "there is no " + (kind.empty() ? "Host, Machine or Node " + name : word) + " in the namespace " + s.name_space,
      {},
      "NotFound"};
  const auto host = kind.empty() || kind == "host/" ? s.client.get<v1alpha1::Host>(s.name_space, name) : reconcile::fail(none);
  const auto machine = kind.empty() || kind == "machine/" ? s.client.get<v1alpha1::Machine>(s.name_space, name) : reconcile::fail(none);
  if (host && machine && !belongs_to(**host, **machine))
    return reconcile::fail(Code::invalid, "two servers have the name " + name + ": say host/" + name + " or machine/" + name);
  if (host) return server_of_host(s, *host);
  if (machine) {
    const auto& ref = (*machine)->status.host_ref;
    auto its = ref ? s.client.get<v1alpha1::Host>(s.name_space, ref->name).value_or(nullptr) : nullptr;
    return NamedServer{its && belongs_to(*its, **machine) ? its : nullptr, *machine};
  }
  for (const auto* error : {&host.error(), &machine.error()})
    if (error->code != Code::not_found || error->reason.empty()) return reconcile::fail(*error);
  if (!kind.empty() && kind != "node/") return reconcile::fail(none);
  const auto hosts = s.client.list<v1alpha1::Host>(s.name_space);
  if (!hosts) return reconcile::fail(hosts.error());
  for (const auto& one : *hosts)
    if (node_name_of(*one) == name) return server_of_host(s, one);
  return reconcile::fail(none);
}

Result<void> use_own_names(const Session& s, Args& args) {
  if (auto* maintenance = std::get_if<MaintenanceArgs>(&args.command)) return use_host_names(s, maintenance->hosts);
  if (auto* support = std::get_if<SupportArgs>(&args.command)) return use_host_names(s, support->hosts);
  if (auto* accepted = std::get_if<AcceptHostArgs>(&args.command)) return use_host_names(s, {&accepted->host, 1});
  if (auto* removed = std::get_if<RemoveHostArgs>(&args.command)) return use_host_names(s, {&removed->host, 1});
  if (auto* repair = std::get_if<RepairArgs>(&args.command)) use_repair_names(s, *repair);
  return {};
}

}  // namespace endstate::kubectl
