#include "controllers/repair/loop/loop.hpp"

#include <algorithm>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/common/cluster_sight.hpp"
#include "controllers/common/fresh.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/common/marks.hpp"
#include "controllers/common/repairs.hpp"
#include "controllers/guard/zones/zones.hpp"
#include "controllers/model/consent.hpp"
#include "controllers/model/rules.hpp"
#include "controllers/repair/diagnosis/diagnosis.hpp"
#include "controllers/repair/plan.hpp"

namespace endstate::repair {
namespace {

using reconcile::Enqueue, reconcile::Key, reconcile::View;

// ---- which changes concern a Cluster's repairs ----

bool is_case(const View& view, const api::Machine& m) {
  return !m.status.signs.empty() || (m.status.operation && is_repair(*m.status.operation)) || has_request(m) ||
         view.count<api::Repair>("", open_repairs, path(m.metadata.name_space, api::identity_of(m.metadata))) > 0;
}

// Conditions and packages of a Machine change often, and its repair depends on few of them.
bool reads_alike(const api::Machine& a, const api::Machine& b) {
  for (const auto type : {api::condition::isolated, api::condition::cordoned, api::condition::paused})
    if (reconcile::is_true(a.status.conditions, type) != reconcile::is_true(b.status.conditions, type)) return false;
  const auto node_reason = [](const api::Machine& m) {
    const auto* node = reconcile::find_condition(m.status.conditions, api::condition::node_ready);
    return node ? node->reason.view() : std::string_view();
  };
  if (node_reason(a) != node_reason(b)) return false;
  return a.status.last_order == b.status.last_order && a.status.signs == b.status.signs && a.status.operation == b.status.operation &&
         a.status.last_operation == b.status.last_operation && a.status.blocked_by == b.status.blocked_by &&
         a.metadata.annotations == b.metadata.annotations && a.metadata.labels == b.metadata.labels && a.spec.paused == b.spec.paused &&
         a.metadata.deleting() == b.metadata.deleting() && a.metadata.uid == b.metadata.uid;
}

void machine_changed(const View& view, std::string_view, const api::Machine* before, const api::Machine* after, const Enqueue& enqueue) {
  if (before && after && reads_alike(*before, *after)) return;
  if (!(before && is_case(view, *before)) && !(after && is_case(view, *after))) return;
  const auto& m = *(after ? after : before);
  enqueue({m.metadata.name_space, m.spec.cluster_name});
}

void repair_changed(const View&, std::string_view, const api::Repair* before, const api::Repair* after, const Enqueue& enqueue) {
  const auto& r = *(after ? after : before);
  enqueue({r.metadata.name_space, r.spec.cluster_name});
}

void policy_changed(const View& view, std::string_view, const api::RepairPolicy* before, const api::RepairPolicy* after,
                    const Enqueue& enqueue) {
  if (before && after && before->spec == after->spec && before->metadata.annotations == after->metadata.annotations &&
      before->metadata.deleting() == after->metadata.deleting())
    return;
  for (const auto& cluster : view.list<api::Cluster>("", (after ? after : before)->metadata.name_space)) enqueue(cluster->metadata.key());
}

// A Repair may wait until the rollout has judged its Machine, or until the set's pause ends.
void set_changed(const View& view, std::string_view, const api::MachineSet* before, const api::MachineSet* after, const Enqueue& enqueue) {
  if (!before || !after) return;
  const auto &a = before->status.rollout, &b = after->status.rollout;
  const bool is_same = a.has_value() == b.has_value() && (!a || (a->phase == b->phase && a->step == b->step && a->revision == b->revision));
  if (is_same && is_paused(*before) == is_paused(*after)) return;
  const auto cluster = path(after->metadata.name_space, after->spec.cluster_name);
  if (view.count<api::Repair>("", repairs_by_cluster, cluster) > 0) enqueue({after->metadata.name_space, after->spec.cluster_name});
}

bool may_replace(const api::Repair& r) {
  const auto& steps = r.spec.workflow;
  return !is_final(r.status.phase) &&
         std::any_of(steps.begin(), steps.end(), [](const api::WorkflowStep& s) { return s.step == api::RepairStepType::replace; });
}

// What changes with time or with the ledger is found when a held Repair is looked at again.
void replace_budget_changed(const View& view, std::string_view, const api::ChangeBudget* before, const api::ChangeBudget* after,
                            const Enqueue& enqueue) {
  if (before && after && before->spec == after->spec) return;
  for (const auto& r : view.list<api::Repair>(""))
    if (r->status.step == api::RepairStepType::replace) enqueue({r->metadata.name_space, r->spec.cluster_name});
}

void host_changed(const View& view, std::string_view, const api::Host* before, const api::Host* after, const Enqueue& enqueue) {
  if (!before || !after || is_in_maintenance(*before) == is_in_maintenance(*after)) return;
  const auto* claim = claim_of(*after);
  const auto machine = claim ? view.get<api::Machine>("", claim->name_space, claim->name) : nullptr;
  if (machine && is_case(view, *machine)) enqueue({machine->metadata.name_space, machine->spec.cluster_name});
}

bool is_same_plane(const api::Cluster& a, const api::Cluster& b) {
  const auto* x = reconcile::find_condition(a.status.conditions, api::condition::control_plane_ready);
  const auto* y = reconcile::find_condition(b.status.conditions, api::condition::control_plane_ready);
  return (x && y ? *x == *y : x == y) && a.status.control_plane.repairs == b.status.control_plane.repairs &&
         api::etcd_unready_since(a.status.control_plane) == api::etcd_unready_since(b.status.control_plane);
}
void cluster_changed(const View&, std::string_view, const api::Cluster* before, const api::Cluster* after, const Enqueue& enqueue) {
  if (before && after && is_paused(*before) == is_paused(*after) && before->metadata.deleting() == after->metadata.deleting() &&
      before->status.suspects == after->status.suspects && before->status.blind == after->status.blind && is_same_plane(*before, *after))
    return;
  enqueue((after ? after : before)->metadata.key());
}

// ---- observe ----

// Returns whether the Host has the annotation hardware-repair for this Repair. The Machine may have gone before that could be taken off.
bool is_named_by_host(const api::Repair& r) {
  const auto& by = r.status.blocked_by;
  return !is_final(r.status.phase) && by && by->reason == api::reason::hardware_repair_wanted;
}

// Adds the Hosts of ill Machines and open cases, and all of the namespace if Machines may have to be compared by them.
void add_hosts(const View& view, RepairSnapshot& s) {
  const auto& name_space = s.cluster->metadata.name_space;
  const auto add = [&](const Text& machine_uid) {
    for (auto& host : hosts_claimed_by(view, name_space, machine_uid)) s.hosts.emplace(machine_uid, std::move(host));
  };
  std::int64_t ill = 0;
  for (const auto& m : s.machines) {
    const bool has_fault = !faults_of(*m, s.policies).empty();
    ill += has_fault;
    if (has_fault || has_request(*m)) add(api::identity_of(m->metadata));
  }
  for (const auto& r : s.repairs)
    if (!is_final(r->status.phase)) add(r->spec.subject.uid);
  const bool left_behind = std::any_of(s.repairs.begin(), s.repairs.end(),
                                       [&](const auto& r) { return is_named_by_host(*r) && !s.machine_of(r->spec.subject); });
  if (ill >= fewest_ill || left_behind || !s.cluster->status.suspects.empty()) s.other_hosts = view.list<api::Host>("", name_space);
}

void add_budgets(const View& view, RepairSnapshot& s) {
  if (std::none_of(s.repairs.begin(), s.repairs.end(), [](const auto& r) { return may_replace(*r); })) return;
  const auto& cluster = s.cluster->metadata;
  s.fresh = s.fresh && view.synced<api::ChangeBudget>("") && view.synced<api::GuardLedger>("");
  for (auto& budget : view.list<api::ChangeBudget>(""))
    if (api::matches(budget->spec.cluster_selector, cluster.labels)) s.budgets.push_back(std::move(budget));
  s.zones = guard::zones_of(s.budgets, s.now);
  auto ledger = view.get<api::GuardLedger>("", cluster.name_space, cluster.name);
  if (ledger && ledger->spec.cluster_uid == cluster.uid) s.ledger = std::move(ledger);
}

// Adds the Hosts that still name a Repair whose Machine has gone. This runs on the worker, because a namespace may have 10,000 Hosts.
void find_left_behind(RepairSnapshot& s) {
  for (const auto& r : s.repairs) {
    if (!is_named_by_host(*r) || s.hosts.contains(r->spec.subject.uid)) continue;
    for (const auto& host : s.other_hosts)
      if (host->metadata.annotations.get(api::annotation::hardware_repair) == r->metadata.name.view())
        s.hosts.emplace(r->spec.subject.uid, host);
  }
}

}  // namespace

const reconcile::Kind& RepairLoop::kind() const { return reconcile::kind_of<api::Cluster>; }

std::vector<reconcile::Source> RepairLoop::sources() const {
  using reconcile::source;
  return {source<api::Cluster>(cluster_changed),
          source<api::Machine>(machine_changed),
          source<api::Repair>(repair_changed),
          source<api::RepairPolicy>(policy_changed),
          source<api::MachineSet>(set_changed),
          source<api::Host>(host_changed),
          source<api::ChangeBudget>(replace_budget_changed),
          reconcile::watched<api::GuardLedger>()};
}

std::function<reconcile::Plan()> RepairLoop::observe(const reconcile::Snapshot& given, const Key& key) const {
  const auto& view = given.view;
  RepairSnapshot s;
  s.cluster = view.get<api::Cluster>("", key.name_space, key.name);
  if (!s.cluster) return nullptr;  // its Repairs go with it, because it owns them
  s.now = std::chrono::floor<std::chrono::seconds>(given.now.wall);
  s.sight = with_meta(given.view, cluster_sight(given, connection_of(*s.cluster)));
  s.gaps = blind_gaps(*s.cluster, s.sight, s.now);
  s.machines = view.by_index<api::Machine>("", machines_by_cluster, key.str());
  s.sets = view.by_index<api::MachineSet>("", sets_by_cluster, key.str());
  s.policies = view.list<api::RepairPolicy>("", key.name_space);
  s.repairs = view.by_index<api::Repair>("", repairs_by_cluster, key.str());
  s.host_counts = {.free = view.count<api::Host>("", hosts_free, key.name_space),
                   .used = view.count<api::Host>("", hosts_used, key.name_space),
                   .quarantined = view.count<api::Host>("", hosts_quarantined, key.name_space),
                   .promised = view.count<api::Repair>("", replacements, key.name_space)};
  const auto has_selector = [](const auto& set) { return set->spec.template_.spec.host_selector.has_value(); };
  if (!s.repairs.empty() && std::any_of(s.sets.begin(), s.sets.end(), has_selector))
    s.free_hosts = view.by_index<api::Host>("", hosts_free, key.name_space);
  s.fresh = is_fresh<api::Machine, api::MachineSet, api::Cluster, api::Host, api::Repair, api::RepairPolicy>(view);
  s.caught_up = given.memory.done.contains(caught_up);
  add_hosts(view, s);
  add_budgets(view, s);
  return [s = std::move(s)]() mutable {
    find_left_behind(s);
    return plan(s);
  };
}

}  // namespace endstate::repair
