#include "src/kubectl/delete/run.hpp"

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/repair.hpp"
#include "controllers/guard/default_budget.hpp"
#include "controllers/machine/remains.hpp"
#include "src/kubectl/client/confirm.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/delete/farewell.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/text/text.hpp"
#include "src/kubectl/wait/watch.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Code, reconcile::fail, reconcile::resource_of;

// Returns null if there is none.
Result<Ref<api::Cluster>> cluster_if_any(const Session& s, const std::string& name) {
  auto found = s.client.get<api::Cluster>(s.name_space, name);
  return !found && found.error().code == Code::not_found && !found.error().reason.empty() ? Ref<api::Cluster>() : found;
}

template <class T>
Result<std::vector<Ref<T>>> all_of_cluster(const Session& s, const std::string& name) {
  auto all = s.client.list<T>(s.name_space);
  if (all) std::erase_if(*all, [&](const auto& one) { return !(one->spec.cluster_name == name); });
  return all;
}

// Also true if the Clusters can't be listed.
bool may_select_another(const Session& s, const api::ChangeBudget& budget, const reconcile::Key& cluster) {
  const auto all = s.client.list<api::Cluster>("");
  return !all || std::ranges::any_of(*all, [&](const auto& c) {
    return !(c->metadata.key() == cluster) && api::matches(budget.spec.cluster_selector, c->metadata.labels);
  });
}

// What the user may not read stays.
void find_budgets_and_policy(const Session& s, const std::string& name, Farewell& f) {
  const auto budgets = s.client.list<api::ChangeBudget>("");
  if (!budgets) s.err << "note: its ChangeBudgets stay, because they can't be listed: " << plain(budgets.error().message) << "\n";
  for (const auto& budget : budgets.value_or(std::vector<Ref<api::ChangeBudget>>())) {
    if (guard::is_own_budget(*budget, {s.name_space, name}) && !may_select_another(s, *budget, {s.name_space, name}))
      f.own_budget = budget->metadata.name.str();
    else if (f.cluster && api::matches(budget->spec.cluster_selector, f.cluster->metadata.labels))
      f.other_budgets.push_back(budget);
  }
  const auto policy = s.client.get<api::RepairPolicy>(s.name_space, name);
  if (policy && (*policy)->spec.selector.match_labels.get(api::label::cluster_name) == name) f.own_policy = name;
}

Result<Farewell> read_farewell(const Session& s, const std::string& name) {
  const auto cluster = cluster_if_any(s, name);
  const auto sets = cluster ? all_of_cluster<api::MachineSet>(s, name) : fail(cluster.error());
  const auto machines = sets ? all_of_cluster<api::Machine>(s, name) : fail(sets.error());
  if (!machines) return fail(machines.error());
  Farewell out{*cluster, *sets, *machines};
  find_budgets_and_policy(s, name, out);
  return out;
}

// The annotations that let machines go come last, so that no interruption leaves them on a Cluster that lives on. The API server accepts
// this deletion because of its announcement and its preconditions (policies/delete-protection.yaml), and it wipes nothing by itself.
Result<void> begin_deletion(const Session& s, const reconcile::ObjectMeta& meta) {
  const auto name = meta.name.str();
  const auto annotate = [&](Json patch) -> Result<void> {
    patch["metadata"]["uid"] = meta.uid.str();
    const auto done = patch_json(s.client, resource_of<api::Cluster>, s.name_space, name, patch);
    return done || done.error().code == Code::not_found ? Result<void>() : fail(done.error());
  };
  constexpr std::string_view announcement = "begin";
  if (!meta.deleting() && meta.annotations.get(api::annotation::confirm_delete) != announcement)
    if (auto done = annotate(annotating(api::annotation::confirm_delete, announcement)); !done) return done;
  const auto delete_present = [&]() -> Result<void> {
    const auto present = cluster_if_any(s, name);
    if (!present || !*present) return present ? Result<void>() : fail(present.error());
    const Json preconditions{{"uid", meta.uid.str()}, {"resourceVersion", (*present)->metadata.resource_version.str()}};
    return delete_object(s.client, resource_of<api::Cluster>, s.name_space, name,
                         {{"propagationPolicy", "Background"}, {"preconditions", preconditions}});
  };
  auto deleted = delete_present();
  for (int tries_left = 10; !deleted && deleted.error().code == Code::conflict && tries_left > 0; --tries_left) deleted = delete_present();
  if (!deleted) return deleted;
  auto patch = annotating(api::annotation::delete_protection, api::protection::cascading);
  patch.merge_patch(annotating(api::annotation::confirm_delete, meta.uid.str()));
  return annotate(std::move(patch));
}

Result<Awaited> look_at_deletion(const Session& s, const api::Cluster& deleted) {
  const auto name = deleted.metadata.name.str();
  const auto cluster = cluster_if_any(s, name);
  if (!cluster) return fail(cluster.error());
  if (!*cluster || !((*cluster)->metadata.uid == deleted.metadata.uid)) return Awaited{{{"cluster/" + name, "is deleted"}}, true};
  const auto machines = all_of_cluster<api::Machine>(s, name);
  if (!machines) return fail(machines.error());
  std::string line = machines->empty() ? "is being deleted" : "still has " + counted(std::ssize(*machines), "machine");
  const auto held = std::ranges::find_if(*machines, [](const auto& m) { return static_cast<bool>(m->status.blocked_by); });
  if (held != machines->end()) line += "; " + (*held)->metadata.name.str() + ": " + (*held)->status.blocked_by->message.str();
  const auto* stalled = reconcile::find_condition((*cluster)->status.conditions, api::condition::stalled);
  const bool is_stalled = stalled != nullptr && stalled->status == api::ConditionStatus::true_ &&
                          stalled->reason != api::reason::machines_remain;  // that was written before the annotations
  return Awaited{{{"cluster/" + name, line}}, false, is_stalled ? stalled->message.str() : ""};
}

void name_hosts_held_back(const Session& s, const Farewell& f) {
  std::set<std::string> of_cluster;
  for (const auto& m : f.machines)
    if (m->status.host_ref) of_cluster.insert(m->status.host_ref->name.str());
  const auto hosts = s.client.list<api::Host>(s.name_space);
  if (!hosts)
    s.err << "note: whether its Hosts are free isn't known, because they can't be listed: " << plain(hosts.error().message) << "\n";
  for (const auto& host : hosts.value_or(std::vector<Ref<api::Host>>()))
    if (of_cluster.contains(host->metadata.name.str()) && machine::is_marked(*host))
      s.err << "note: Host " << host->metadata.name.view()
            << " isn't free: " << plain(find_condition(host->status.conditions, api::condition::wiped)->message.str()) << "\n";
}

// The policy that protects a budget may still count the Cluster as live.
int delete_own_objects(const Session& s, const Farewell& f) {
  const auto& budgets = resource_of<api::ChangeBudget>;
  if (!f.own_policy.empty()) {
    if (const auto gone = delete_object(s.client, resource_of<api::RepairPolicy>, s.name_space, f.own_policy); !gone)
      return s.fail(gone.error());
    s.out << "repairpolicy.endstate.dev/" << f.own_policy << " deleted" << std::endl;
  }
  if (f.own_budget.empty()) return exit_code::good;
  auto gone = delete_object(s.client, budgets, "", f.own_budget);
  const auto is_protected = [&] { return !gone && gone.error().message.find("live Cluster") != std::string::npos; };
  for (int tries_left = 15; is_protected() && tries_left > 0; --tries_left) {
    s.client.sleep(std::chrono::seconds(1));
    gone = delete_object(s.client, budgets, "", f.own_budget);
  }
  if (!gone) return s.fail("the Cluster is gone, but its ChangeBudget isn't: " + plain(gone.error().message), exit_code::server);
  s.out << "changebudget.endstate.dev/" << f.own_budget << " deleted" << std::endl;
  return exit_code::good;
}

}  // namespace

int run_delete_cluster(const Session& s, const DeleteArgs& args, std::istream& answers) {
  const auto f = read_farewell(s, args.cluster);
  if (!f) return s.fail(f.error());
  if (!f->cluster && ((f->own_budget.empty() && f->own_policy.empty()) || !f->machines.empty()))
    return s.fail("there is no Cluster " + args.cluster + " in the namespace " + s.name_space, exit_code::no);
  if (const auto why = why_not_deleted(*f); !why.empty())
    return s.fail("Cluster " + args.cluster + " isn't deleted: " + why, exit_code::no);
  s.out << farewell_text(*f) << std::flush;
  if (args.dry_run) return exit_code::good;
  if (!args.confirmed && !confirms_by_name(s, "cluster", args.cluster, answers))
    return s.fail("nothing was changed: confirm it, or add --yes", exit_code::no);
  if (!f->cluster) return delete_own_objects(s, *f);
  if (const auto begun = begin_deletion(s, f->cluster->metadata); !begun) return s.fail(begun.error());
  if (!args.wait) {
    s.out << "cluster.endstate.dev/" << args.cluster << " is being deleted\n";
    if (!f->own_budget.empty() || !f->own_policy.empty()) s.err << "note: its own budget and policy stay until you run this again\n";
    return exit_code::good;
  }
  const int code = GroundWatch(s, args.timeout).until([&] { return look_at_deletion(s, *f->cluster); });
  if (code != exit_code::good) return code;
  name_hosts_held_back(s, *f);
  return delete_own_objects(s, *f);
}

}  // namespace endstate::kubectl
