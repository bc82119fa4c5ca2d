#include "src/kubectl/repair/run.hpp"

#include "reconcile/json/encode.hpp"
#include "reconcile/transport/url.hpp"
#include "src/kubectl/repair/repairs.hpp"
#include "src/kubectl/repair/requests.hpp"
#include "src/kubectl/repair/what_if.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Code, reconcile::Result;

constexpr int max_conflicts = 8;  // of a write that needs the newest version of an object
constexpr const char* where_listed = "kubectl endstate repair list shows the Repairs";

int list_repairs(const Session& s, const RepairArgs& args) {
  auto all = s.client.list<api::Repair>(s.name_space);
  if (!all) return s.fail(all.error());
  if (!args.all) std::erase_if(*all, [](const auto& r) { return is_final(r->status.phase); });
  sort_repairs(*all);
  if (args.output == "json") {
    const auto& kind = reconcile::kind_of<api::Repair>;
    std::string items;
    for (const auto& r : *all)
      items += (items.empty() ? "" : ",") +
               reconcile::encode_object(reconcile::api_version(*kind.resource), kind.resource->kind, *kind.type, r.get());
    s.out << "{\"items\":[" << items << "]}\n";
  } else if (all->empty()) {
    s.err << "No Repair is " << (args.all ? "recorded" : "open") << " in the namespace " << s.name_space << ".\n";
  } else {
    s.out << repair_table(*all, s.client.now());
  }
  return exit_code::good;
}

// Sends the write of a decision, unless it is a dry run by the client.
template <class T>
Result<void> send_request(const Session& s, const RepairArgs& args, const reconcile::ObjectMeta& meta, const std::string& body,
                          const char* subresource = "") {
  if (args.dry_run == DryRun::client) return {};
  auto done = s.client.send(
      {.verb = reconcile::Verb::merge_patch,
       .resource = &reconcile::resource_of<T>,
       .name_space = meta.name_space.str(),
       .name = meta.name.str(),
       .subresource = subresource,
       .query = reconcile::encode_query({{"fieldManager", field_manager}, {"dryRun", args.dry_run == DryRun::server ? "All" : ""}}),
       .body = body});
  if (!done) return reconcile::fail(std::move(done.error()));
  return {};
}

// Prints what was decided, after its write was sent if there was one.
int print_decision(const Session& s, const RepairArgs& args, const WriteDecision& decision) {
  if (decision.what == WriteDecision::What::refused) return s.fail(plain(decision.message), exit_code::no);
  s.out << plain(decision.message);
  if (decision.what == WriteDecision::What::nothing)
    s.out << "; nothing to do";
  else if (args.dry_run != DryRun::none)
    s.out << (args.dry_run == DryRun::server ? " (server dry run: nothing is stored)" : " (client dry run: nothing was sent)");
  s.out << "\n";
  return exit_code::good;
}

// Prints what the operator would do then.
int print_preview(const Session& s, const RepairArgs& args) {
  std::vector<std::string> notes;
  const auto what = what_if_started(s.client, s.name_space, args.name, args.rule, notes);
  if (!what) return s.fail(what.error());
  s.out << "then: " << what_if_text(*what) << "\n";
  for (const auto& n : notes) s.err << "note: " << plain(n) << "\n";
  return exit_code::good;
}

// A user who may ask for repairs needn't be allowed to read all of these.
MachineSurroundings surroundings_of(const Session& s, const api::Machine& machine) {
  MachineSurroundings out;
  if (auto cluster = s.client.get<api::Cluster>(s.name_space, machine.spec.cluster_name.str())) out.cluster = std::move(*cluster);
  if (const auto* owner = machine.metadata.controller(); owner && owner->kind == "MachineSet")
    if (auto set = s.client.get<api::MachineSet>(s.name_space, owner->name.str())) out.set = std::move(*set);
  if (const auto& claimed = machine.status.host_ref)
    if (auto host = s.client.get<api::Host>(s.name_space, claimed->name.str())) out.host = std::move(*host);
  return out;
}

int request_repair(const Session& s, const RepairArgs& args) {
  const auto machine = s.client.get<api::Machine>(s.name_space, args.name);
  if (!machine) return s.fail(machine.error());
  const auto policies = s.client.list<api::RepairPolicy>(s.name_space);
  if (!policies) return s.fail(policies.error());
  const auto repairs = s.client.list<api::Repair>(s.name_space);
  if (!repairs) return s.fail(repairs.error());
  const auto decision = start_repair(**machine, *policies, open_repair_in(*repairs, **machine), args.rule, surroundings_of(s, **machine));
  if (decision.what == WriteDecision::What::write)
    if (const auto done = send_request<api::Machine>(s, args, (*machine)->metadata, decision.body); !done) return s.fail(done.error());
  const int code = print_decision(s, args, decision);
  return decision.what == WriteDecision::What::write && args.dry_run != DryRun::none ? print_preview(s, args) : code;
}

int steer_repair(const Session& s, const RepairArgs& args, const api::Repair& repair) {
  const auto decision = args.verb == RepairVerb::ack       ? acknowledge_repair(repair, args.text)
                        : args.verb == RepairVerb::release ? release_repair(repair, args.text)
                                                           : cancel_repair(repair, args.text);
  if (decision.what == WriteDecision::What::write)
    if (const auto done = send_request<api::Repair>(s, args, repair.metadata, decision.body); !done) return s.fail(done.error());
  return print_decision(s, args, decision);
}

int end_quarantine(const Session& s, const RepairArgs& args) {
  for (int conflicts = 0;; ++conflicts) {
    const auto host = s.client.get<api::Host>(s.name_space, args.name);
    if (!host && host.error().code == Code::not_found && args.kind.empty())
      return s.fail("there is neither a Repair nor a Host " + args.name + " in the namespace " + s.name_space + "; " + where_listed,
                    exit_code::server);
    if (!host) return s.fail(host.error());
    const auto decision = release_host(**host);
    if (decision.what != WriteDecision::What::write) return print_decision(s, args, decision);
    const auto done = send_request<api::Host>(s, args, (*host)->metadata, decision.body, "status");
    if (done && !args.text.empty()) s.err << "note: a Host keeps no reason, so yours isn't stored\n";
    if (done) return print_decision(s, args, decision);
    if (done.error().code != Code::conflict || conflicts == max_conflicts) return s.fail(done.error());
  }
}

}  // namespace

int run_repair(const Session& s, const RepairArgs& args) {
  if (args.verb == RepairVerb::list) return list_repairs(s, args);
  if (args.verb == RepairVerb::start) return request_repair(s, args);
  if (args.kind == "Host") return end_quarantine(s, args);
  const auto repair = s.client.get<api::Repair>(s.name_space, args.name);
  if (repair) return steer_repair(s, args, **repair);
  const auto& error = repair.error();
  if (error.code != Code::not_found || error.reason.empty()) return s.fail(error);
  return args.kind.empty() ? end_quarantine(s, args) : s.fail(error.message + "; " + where_listed, exit_code::server);
}

}  // namespace endstate::kubectl
