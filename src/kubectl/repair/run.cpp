#include "src/kubectl/repair/run.hpp"

#include <set>

#include "reconcile/json/encode.hpp"
#include "reconcile/transport/url.hpp"
#include "src/kubectl/client/scope.hpp"
#include "src/kubectl/objects/repair_requests.hpp"
#include "src/kubectl/previews/what_if.hpp"
#include "src/kubectl/repair/effects.hpp"
#include "src/kubectl/text/repairs.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Code, reconcile::Result;

constexpr int max_conflicts = 8;  // of a write that needs the newest version of an object
constexpr const char* where_listed = "kubectl endstate repair list shows the Repairs";

// The operator gives Repairs no labels, so those of their Machines count, too.
Result<std::vector<Ref<api::Repair>>> selected_repairs(const Session& s, const ListScope& scope) {
  const auto name_space = scope.all_namespaces ? "" : s.name_space;
  auto all = s.client.list<api::Repair>(name_space);
  if (!all || scope.selector.empty()) return all;
  const auto selected = objects_in(s, {{"Repair", ""}, {"Machine", ""}}, scope);
  if (!selected) return reconcile::fail(selected.error());
  std::set<std::string> keys;
  for (const auto& o : *selected) keys.insert(o.kind + " " + o.name_space + "/" + o.name);
  std::erase_if(*all, [&](const Ref<api::Repair>& r) {
    return !keys.contains("Repair " + r->metadata.key().str()) &&
           !keys.contains("Machine " + r->metadata.name_space.str() + "/" + r->spec.subject.name.str());
  });
  return all;
}

int list_repairs(const Session& s, const RepairArgs& args) {
  auto all = selected_repairs(s, args.scope);
  if (!all) return fail_to_list(s, args.scope, all.error());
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
    s.err << "No Repair is " << (args.all ? "recorded" : "open") << scope_text(s, args.scope) << ".\n";
  } else {
    s.out << repair_table(*all, s.client.now(), args.scope.all_namespaces);
  }
  return exit_code::good;
}

// Sends the write of a decision, if it has one and it is no dry run by the client. Returns the object as it is then.
template <class T>
Result<Ref<T>> send_request(const Session& s, const RepairArgs& args, const Ref<T>& object, const WriteDecision& decision,
                            const char* subresource = "") {
  if (decision.what != WriteDecision::What::write || args.dry_run == DryRun::client) return object;
  const auto reply = s.client.send(
      {.verb = reconcile::Verb::merge_patch,
       .resource = &reconcile::resource_of<T>,
       .name_space = s.name_space,
       .name = object->metadata.name.str(),
       .subresource = subresource,
       .query = reconcile::encode_query({{"fieldManager", field_manager}, {"dryRun", args.dry_run == DryRun::server ? "All" : ""}}),
       .body = decision.body});
  if (!reply) return reconcile::fail(reply.error());
  return s.client.read<T>(*reply);
}

int print_decision(const Session& s, const RepairArgs& args, const WriteDecision& decision, const LookAtEffect& look = {}) {
  return report_decision(s, decision, args.dry_run, args.wait, s.client.mono(), look);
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
  auto decision = start_repair(**machine, *policies, open_repair_in(*repairs, **machine), args.rule, surroundings_of(s, **machine));
  const auto asked = send_request(s, args, *machine, decision);
  if (!asked) return s.fail(asked.error());
  if (decision.what == WriteDecision::What::write) decision.request = "the request to repair machine/" + args.name;
  const int code = print_decision(s, args, decision, [&]() -> Result<RequestEffect> {
    const auto all = s.client.list<api::Repair>(s.name_space);
    if (!all) return reconcile::fail(all.error());
    return effect_of_start(**asked, *all);
  });
  return decision.what == WriteDecision::What::write && args.dry_run != DryRun::none ? print_preview(s, args) : code;
}

int steer_repair(const Session& s, const RepairArgs& args, const Ref<api::Repair>& repair) {
  auto decision = args.verb == RepairVerb::ack       ? acknowledge_repair(*repair, args.text)
                  : args.verb == RepairVerb::release ? release_repair(*repair, args.text)
                                                     : cancel_repair(*repair, args.text);
  if (args.verb == RepairVerb::release && decision.what == WriteDecision::What::write)
    if (const auto cluster = s.client.get<api::Cluster>(s.name_space, repair->spec.cluster_name))
      if (const auto why = forbids_repairs(**cluster); !why.empty())
        return s.fail("repair/" + args.name + " can't go on: " + why, exit_code::no);
  const auto asked = send_request(s, args, repair, decision);
  if (!asked) return s.fail(asked.error());
  const auto* what = args.verb == RepairVerb::ack ? "acknowledgement" : args.verb == RepairVerb::release ? "release" : "cancellation";
  decision.request = std::string("the ") + what + " of repair/" + args.name;
  return print_decision(s, args, decision, [&]() -> Result<RequestEffect> {
    const auto now = s.client.get<api::Repair>(s.name_space, args.name);
    if (now) return effect_of(args.verb, **asked, **now);
    if (now.error().code != Code::not_found) return reconcile::fail(now.error());
    return RequestEffect{args.verb == RepairVerb::cancel ? RequestEffect::Is::reached : RequestEffect::Is::missed, "it has been deleted"};
  });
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
    const auto done = send_request(s, args, *host, decision, "status");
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
  if (repair) return steer_repair(s, args, *repair);
  const auto& error = repair.error();
  if (error.code != Code::not_found || error.reason.empty()) return s.fail(error);
  return args.kind.empty() ? end_quarantine(s, args) : s.fail(error.message + "; " + where_listed, exit_code::server);
}

}  // namespace endstate::kubectl
