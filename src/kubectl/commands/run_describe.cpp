#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/repair.hpp"
#include "reconcile/transport/url.hpp"
#include "src/kubectl/client/effect.hpp"
#include "src/kubectl/client/scope.hpp"
#include "src/kubectl/client/servers.hpp"
#include "src/kubectl/client/world.hpp"
#include "src/kubectl/commands/run.hpp"
#include "src/kubectl/text/describe.hpp"
#include "src/kubectl/text/describe_spec.hpp"
#include "src/kubectl/text/events.hpp"
#include "src/kubectl/text/problems.hpp"
#include "src/kubectl/text/repairs.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Code;

void print(const Session& s, TextTree tree, const reconcile::ObjectMeta& about, const FleetRecords& records) {
  add_problems(problems_of(records, s.client.now()), s.client.now(), tree);
  const auto name_space = about.name_space.empty() ? "default" : about.name_space.str();  // where the events of such objects are
  auto events = s.client.list<ListedEvent>(name_space, reconcile::encode_query({{"fieldSelector", "regarding.uid=" + about.uid.str()}}));
  if (events)
    add_events(std::move(*events), s.client.now(), tree);
  else
    s.err << "note: its events can't be listed (" << plain(events.error().message) << "): they are not shown\n";
  s.out << draw(tree);
}

Refs<api::ChangeBudget> budgets_of(const Session& s, World& world, std::string_view cluster) {
  const auto found = s.client.get<api::Cluster>(s.name_space, cluster);
  return found ? world.budgets(**found) : Refs<api::ChangeBudget>();
}

int set(const Session& s, World& world, const std::string& name) {
  const auto found = s.client.get<api::MachineSet>(s.name_space, name);
  if (!found) return s.fail(found.error());
  const auto all = world.machines(s.name_space);
  if (!all && all.error().code != Code::forbidden) return s.fail(all.error());
  Refs<api::Machine> own;
  for (const auto& m : all.value_or(Refs<api::Machine>()))
    if (const auto* owner = m->metadata.controller(); owner && owner->uid == (*found)->metadata.uid) own.push_back(m);
  const auto budgets = budgets_of(s, world, (*found)->spec.cluster_name);
  auto tree = tree_of(**found, own, budgets, s.client.now());
  for (auto& node : tree.below)
    if (!all && node.text.starts_with("machines: ")) node.text = "machines: you have no right to list them";
  print(s, std::move(tree), (*found)->metadata, {.sets = {*found}, .machines = own});
  return exit_code::good;
}

// Returns the Deployments and StatefulSets of a Hosted cluster's control plane, or nullopt if they can't be read.
std::optional<std::vector<reconcile::Workload>> workloads_of(const Session& s, const api::Cluster& cluster) {
  std::vector<reconcile::Workload> out;
  const auto mine = reconcile::encode_query({{"labelSelector", std::string(api::label::cluster_name) + "=" + cluster.metadata.name.str() +
                                                                   "," + std::string(api::label::component)}});
  const auto deployments = s.client.list<reconcile::Deployment>(s.name_space, mine);
  const auto stores = s.client.list<reconcile::StatefulSet>(s.name_space, mine);
  if (!deployments || !stores) return std::nullopt;
  for (const auto& w : *stores) out.push_back(*w);
  for (const auto& w : *deployments) out.push_back(*w);
  return out;
}

int cluster(const Session& s, World& world, const std::string& name) {
  const auto found = s.client.get<api::Cluster>(s.name_space, name);
  if (!found) return s.fail(found.error());
  auto sets = s.client.list<api::MachineSet>(s.name_space);
  if (!sets) return s.fail(sets.error());
  auto machines = world.machines(s.name_space);
  if (!machines) return s.fail(machines.error());
  std::erase_if(*sets, [&](const auto& x) { return x->spec.cluster_name != name; });
  std::erase_if(*machines, [&](const auto& x) { return x->spec.cluster_name != name; });
  const auto ledger = s.client.get<api::GuardLedger>(s.name_space, name);
  std::optional<std::vector<reconcile::Workload>> workloads;
  if ((*found)->spec.control_plane.type == api::ControlPlaneType::hosted) workloads = workloads_of(s, **found);
  auto tree = tree_of(**found, *sets, *machines, world.budgets(**found), ledger ? ledger->get() : nullptr, s.client.now(),
                      workloads ? &*workloads : nullptr);
  add_effective_spec(**found, tree);
  print(s, std::move(tree), (*found)->metadata,
        {.clusters = {*found}, .sets = *sets, .machines = *machines, .budgets = world.budgets(**found)});
  if (!ledger && ledger.error().code == Code::forbidden)
    s.err << "note: you have no right to get its guardledger: permits that were given are not shown\n";
  return exit_code::good;
}

// Prints what is wrong with a machine, and its open Repair.
void print_case(const Session& s, const api::Machine& machine) {
  const auto repairs = s.client.list<api::Repair>(s.name_space);
  if (!repairs) s.err << "note: repairs can't be listed (" << plain(repairs.error().message) << "): the machine's is not shown\n";
  const auto text = case_text(machine, repairs ? open_repair_in(*repairs, machine) : nullptr, s.client.now());
  if (!text.empty()) s.out << "\n" << text;
}

// Shows the object of that kind. Without a kind, it is the Machine if the server has one.
int server(const Session& s, std::string_view kind, const std::string& name) {
  auto found = server_named(s, (kind == "Host" ? "host/" : kind == "Machine" ? "machine/" : "") + name);
  if (!found && found.error().code == Code::not_found && kind != any_server) found = server_named(s, name);
  if (!found) return s.fail(found.error());
  const auto& [host, machine] = *found;
  const auto cluster = machine ? s.client.get<api::Cluster>(s.name_space, machine->spec.cluster_name).value_or(nullptr) : nullptr;
  const auto problem = problem_of_server(host.get(), machine.get(), cluster.get(), s.client.now());
  const bool shows_host = !machine || (host && kind == "Host");
  auto tree = shows_host ? tree_of(*host, s.client.now()) : tree_of(*machine, host.get(), s.client.now());
  if (problem) add_problems({*problem}, s.client.now(), tree);
  print(s, std::move(tree), shows_host ? host->metadata : machine->metadata, {});
  if (!shows_host) print_case(s, *machine);
  return exit_code::good;
}

template <class T>
int describe_alone(const Session& s, const std::string& name) {
  const auto found = s.client.get<T>(reconcile::resource_of<T>.namespaced ? s.name_space : "", name);
  if (!found) return s.fail(found.error());
  FleetRecords records;
  records.add(*found);
  print(s, tree_of(**found, s.client.now()), (*found)->metadata, records);
  return exit_code::good;
}

int describe_object(const Session& s, World& world, const ScopedObject& o) {
  if (o.kind == "MachineSet") return set(s, world, o.name);
  if (o.kind == "Cluster") return cluster(s, world, o.name);
  if (o.kind == "Machine" || o.kind == "Host" || o.kind == any_server) return server(s, o.kind, o.name);
  if (o.kind == "ChangeBudget") return describe_alone<api::ChangeBudget>(s, o.name);
  if (o.kind == "Repair") return describe_alone<api::Repair>(s, o.name);
  if (o.kind == "RepairPolicy") return describe_alone<api::RepairPolicy>(s, o.name);
  if (o.kind == "ReleaseChannel") return describe_alone<api::ReleaseChannel>(s, o.name);
  if (o.kind == "Approval") return describe_alone<api::Approval>(s, o.name);
  if (o.kind == "BackupTarget") return describe_alone<api::BackupTarget>(s, o.name);
  if (o.kind == "ClusterRestore") return describe_alone<api::ClusterRestore>(s, o.name);
  if (o.kind == "AddonVersion") return describe_alone<api::AddonVersion>(s, o.name);
  if (o.kind == "ClusterClass") return describe_alone<api::ClusterClass>(s, o.name);
  if (o.kind == "MetricSource") return describe_alone<api::MetricSource>(s, o.name);
  if (o.kind == "MachinePackageVersion") return describe_alone<api::MachinePackageVersion>(s, o.name);
  return describe_alone<api::ClusterPackageVersion>(s, o.name);
}

}  // namespace

int run_describe(const Session& s, const DescribeArgs& args) {
  const auto objects = objects_in(s, args.targets, args.scope);
  if (!objects) return fail_to_list(s, args.scope, objects.error());
  if (const auto& kind = args.targets.front().kind; objects->empty())
    s.err << "No " << (args.targets.size() == 1 ? kind : "such object") << " was found"
          << scope_text(s, args.scope, find_kind(kind)->resource->namespaced) << ".\n";
  World world(s.client, {});
  int code = exit_code::good;
  for (const auto& object : *objects) {
    if (&object != &objects->front()) s.out << "\n";
    code = worse_exit_code(code, describe_object(s.in(object.name_space), world, object));
  }
  for (const auto& n : world.notes()) s.err << "note: " << plain(n) << "\n";
  return code;
}

}  // namespace endstate::kubectl
