// Builders for this folder's tests, and Scene: the objects of one Cluster, on which plans are made and carried out. It also plays the
// machine loop: it takes orders and ends them.
#pragma once
#include <algorithm>
#include <cstdio>
#include <set>
#include <stdexcept>
#include <string>
#include <vector>

#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/common/repairs.hpp"
#include "controllers/repair/plan.hpp"
#include "controllers/repair/workflow.hpp"

namespace endstate::repair::testing {

using std::chrono::seconds;
using Step = api::RepairStepType;

inline const WallTime epoch{std::chrono::sys_days(std::chrono::year(2026) / 11 / 23)};

inline api::MachineSign sign_of(std::string_view type, WallTime since, api::SignSource source = api::SignSource::node) {
  return {.type = type, .source = source, .status = api::ConditionStatus::true_, .reason = {}, .message = {}, .since = since};
}

// A Machine in service, without signs.
inline api::Machine machine_of(std::string_view name, std::string_view domain = "a/r1") {
  api::Machine m;
  m.metadata.name = name;
  m.metadata.name_space = "default";
  m.metadata.uid = "uid-" + std::string(name);
  m.metadata.labels = {{"pool", "web"}, {api::label::revision, "r1"}};
  m.spec.cluster_name = "blue";
  m.status.node_ref = api::UidRef{"h-" + std::string(name), {}};
  m.status.host_ref = m.status.node_ref;
  m.status.revision = "r1";
  m.status.failure_domain = domain;
  return m;
}

// Gives the Machine a condition that is True.
inline void report(api::Machine& m, std::string_view type, WallTime since) {
  reconcile::set_condition(m.status.conditions, {.type = type, .status = api::ConditionStatus::true_, .reason = type}, since);
}

inline api::WorkflowStep step_of(Step kind, std::int64_t tries = 1, seconds timeout = seconds(600)) {
  api::WorkflowStep out;
  out.step = kind;
  out.tries = tries;
  out.timeout = timeout;
  return out;
}
inline api::RepairRule rule_of(std::string_view name, std::string_view type, std::vector<api::WorkflowStep> workflow,
                               seconds lasts = seconds(60)) {
  return {.name = name, .when = {{.type = type, .status = {}, .lasts = lasts}}, .workflow = std::move(workflow)};
}
// Acts on all Machines: one rule for the sign "Ill", which reboots and then calls a person.
inline api::RepairPolicy policy_of(std::string_view name, std::vector<api::WorkflowStep> workflow = {step_of(Step::reboot)}) {
  api::RepairPolicy p;
  p.metadata.name = name;
  p.metadata.name_space = "default";
  p.metadata.uid = "uid-" + std::string(name);
  p.metadata.creation_timestamp = epoch;
  p.spec.mode = api::RepairMode::act;
  p.spec.rules = {rule_of("ill", "Ill", std::move(workflow))};
  p.spec.limits.active = api::IntOrPercent{100, true};
  p.spec.max_unhealthy = api::IntOrPercent{100, true};
  return p;
}

inline api::Host host_for(const api::Machine& m) {
  api::Host h;
  h.metadata.name = "h-" + m.metadata.name.str();
  h.metadata.name_space = m.metadata.name_space;
  h.metadata.uid = "uid-" + h.metadata.name.str();
  h.metadata.resource_version = "1";
  h.spec.consumer_ref =
      api::ConsumerRef{.kind = "Machine", .name_space = m.metadata.name_space, .name = m.metadata.name, .uid = m.metadata.uid};
  h.status.phase = api::HostPhase::ready;
  h.status.agent = api::Agent{.version = "1", .boot_id = "b", .system_uuid = {}, .kernel_version = "6.1"};
  return h;
}

struct Scene {
  api::Cluster cluster;
  std::vector<api::Machine> machines;
  std::vector<api::Host> hosts;
  std::vector<api::MachineSet> sets;
  std::vector<api::RepairPolicy> policies;
  std::vector<api::Repair> repairs;
  std::vector<api::ChangeBudget> budgets;
  std::size_t free_hosts = 5;
  std::vector<api::Host> spare_hosts;  // the free ones, for sets with a hostSelector
  std::size_t promised_hosts = 0;      // to Repairs of other Clusters
  reconcile::Sight sight{.seen = true};
  std::vector<api::BlindGap> gaps;
  bool fresh = true, caught_up = true;
  WallTime now = epoch + std::chrono::hours(100);
  std::set<std::string> heals;    // "<Machine>/<step>": this step takes the signs away
  std::set<std::string> refused;  // Machines whose orders the guard refuses

  explicit Scene(std::size_t size = 10) {
    cluster.metadata.name = "blue";
    cluster.metadata.name_space = "default";
    cluster.metadata.uid = "uid-blue";
    for (std::size_t i = 0; i < size; ++i) add(machine_of("m-" + std::to_string(1000 + i), "a/r" + std::to_string(i)));
    policies = {policy_of("p")};
  }
  void add(const api::Machine& m) {
    machines.push_back(m);
    hosts.push_back(host_for(m));
  }
  // All Machines belong to one set.
  api::MachineSet& with_set() {
    api::MachineSet set;
    set.metadata.name = "web";
    set.metadata.name_space = "default";
    set.metadata.uid = "uid-web";
    set.status.current_revision = "r1";
    sets = {set};
    for (auto& m : machines) {
      reconcile::OwnerReference owner;
      owner.kind = "MachineSet";
      owner.name = "web";
      owner.uid = "uid-web";
      owner.controller = true;
      m.metadata.owner_references = {owner};
    }
    return sets.front();
  }

  api::Machine& machine(std::size_t i) { return machines.at(i); }
  void break_machine(std::size_t i, seconds ago = seconds(60), std::string_view type = "Ill") {
    machines.at(i).status.signs = {sign_of(type, now - ago)};
  }
  // The first open Repair of the Machine, or its last one that has ended; null: none.
  api::Repair* repair_of(std::size_t i) {
    api::Repair* out = nullptr;
    for (auto& r : repairs)
      if (r.spec.subject.uid == machines.at(i).metadata.uid && (!out || is_final(out->status.phase))) out = &r;
    return out;
  }
  std::size_t count(api::RepairPhase phase) const {
    return static_cast<std::size_t>(std::count_if(repairs.begin(), repairs.end(), [&](const auto& r) { return r.status.phase == phase; }));
  }
  // Repairs whose Machine is to do something, or does it.
  std::size_t ordered() const {
    return static_cast<std::size_t>(
        std::count_if(repairs.begin(), repairs.end(), [](const auto& r) { return !is_final(r.status.phase) && r.status.order; }));
  }

  RepairSnapshot snapshot() const {
    const auto by_name = [](const auto& a, const auto& b) { return a->metadata.name < b->metadata.name; };
    const auto copy = [&]<class T>(const std::vector<T>& from) {
      std::vector<Ref<T>> out;
      for (const auto& x : from) out.push_back(std::make_shared<T>(x));
      std::sort(out.begin(), out.end(), by_name);
      return out;
    };
    RepairSnapshot s;
    s.cluster = std::make_shared<api::Cluster>(cluster);
    s.sight = sight;
    s.gaps = gaps;
    s.machines = copy(machines);
    s.sets = copy(sets);
    s.policies = copy(policies);
    s.repairs = copy(repairs);
    s.budgets = copy(budgets);
    s.host_counts.free = free_hosts;
    s.free_hosts = copy(spare_hosts);
    s.host_counts.promised = promised_hosts;
    for (const auto& r : repairs) s.host_counts.promised += is_replacing(r);
    for (const auto& h : hosts) {
      s.host_counts.used += h.spec.consumer_ref.has_value();
      s.host_counts.quarantined += is_quarantined(h);
      if (h.spec.consumer_ref) s.hosts.emplace(h.spec.consumer_ref->uid, std::make_shared<api::Host>(h));
    }
    s.fresh = fresh;
    s.caught_up = caught_up;
    s.now = now;
    return s;
  }
  ClusterRepairPlan plan() const { return plan_in_full(snapshot()); }

  // Makes a plan and carries it out; at most `most` of its writes, as if the operator was killed then.
  ClusterRepairPlan pass(std::size_t most = 1000) {
    auto out = plan();
    auto actions = out.plan.actions;
    std::stable_sort(actions.begin(), actions.end(), [](const auto& a, const auto& b) { return a.stage < b.stage; });
    for (const auto& a : actions) {
      if (most == 0) return out;
      --most;
      write(a);
    }
    if (most > 0 && out.plan.status && out.plan.status->changed) {
      const auto* part = out.plan.status->status.as<ClusterRepairStatus>();
      cluster.status.suspects = part->suspects;
      std::erase_if(cluster.status.conditions, [](const auto& c) { return c.type == api::condition::common_fault; });
      cluster.status.conditions.insert(cluster.status.conditions.end(), part->conditions.begin(), part->conditions.end());
    }
    return out;
  }

  // ---- the machine loop ----

  // Takes each order that is due. `permitted`: the guard's answer.
  void take_orders(bool permitted = true) {
    for (std::size_t i = 0; i < machines.size(); ++i) {
      auto& m = machines[i];
      const auto* r = repair_of(i);
      if (!r || !r->status.isolated) std::erase_if(m.status.conditions, [](const auto& c) { return c.type == api::condition::isolated; });
      if (!r || is_final(r->status.phase) || !r->status.order || m.status.operation) continue;
      const auto& order = *r->status.order;
      if (const auto* last = last_order_of(m); order.step == Step::replace || (last && last->revision == order.id)) continue;
      if (!permitted || refused.contains(m.metadata.name.str())) {
        m.status.blocked_by =
            api::BlockedBy{.kind = "ChangeBudget", .name = "b", .reason = "WindowFull", .message = "2 of 2", .since = now};
        continue;
      }
      m.status.blocked_by.reset();
      if (order.step == Step::isolate) {
        report(m, api::condition::isolated, now);
        continue;
      }
      std::erase_if(m.status.repairs.edit(), [&](const api::RepairTrace& trace) { return trace.uid == r->metadata.uid; });
      m.status.repairs.push_back({r->metadata.name, r->metadata.uid, now});
      api::Operation op;
      op.id = "g";
      op.type = api::OperationType::repair;
      op.owner = repair_owner;
      op.revision = order.id;
      op.start_time = now;
      op.step = order.step;
      m.status.operation = op;
    }
  }
  void end_order(api::Machine& m, api::OperationResult result = api::OperationResult::succeeded, std::string_view message = {}) {
    if (!m.status.operation) throw std::logic_error("no order runs on " + m.metadata.name.str());
    const auto op = *m.status.operation;
    api::LastOperation last;
    last.id = op.id;
    last.type = op.type;
    last.revision = op.revision;
    last.result = result;
    last.message = message;
    last.start_time = op.start_time;
    last.end_time = now;
    if (m.status.node_ref)
      m.status.last_operation = last;
    else
      m.status.last_order = last;
    m.status.operation.reset();
    if (op.step && heals.contains(m.metadata.name.str() + "/" + std::string(reconcile::name_of(*op.step)))) m.status.signs.clear();
  }
  void end_orders(api::OperationResult result = api::OperationResult::succeeded) {
    for (auto& m : machines)
      if (m.status.operation && is_repair(*m.status.operation)) end_order(m, result);
  }
  // Time passes; each second has the same passes as in a real operator, but nothing breaks or heals by itself.
  void run(seconds time, seconds by = seconds(10)) {
    for (seconds t{}; t < time; t += by) {
      now += by;
      pass();
      end_orders();
      take_orders();
    }
    pass();
  }

 private:
  void write(const reconcile::Action& a) {
    if (const auto* create = a.get<reconcile::write::Create>()) {
      auto repair = *create->object.as<api::Repair>();
      if (find(repairs, a)) return;  // or_exists
      char uid[32];
      std::snprintf(uid, sizeof uid, "%08zx-uid", ++uids_);
      repair.metadata.uid = uid;
      repair.metadata.resource_version = "1";
      repair.metadata.creation_timestamp = now;
      repairs.push_back(repair);
    } else if (const auto* status = a.get<reconcile::write::ApplyStatus>()) {
      if (auto* repair = find(repairs, a)) repair->status = *status->status.as<api::RepairStatus>();
    } else if (a.get<reconcile::write::Delete>()) {
      std::erase_if(repairs, [&](const auto& r) { return r.metadata.name == a.name; });
    } else if (const auto* patch = a.get<reconcile::write::Patch>()) {
      if (auto* host = find(hosts, a)) patch_host(*host, patch->changes);
      auto* repair = find(repairs, a);
      if (repair && a.mark.empty()) repair->metadata.annotations.erase(api::annotation::acknowledge);
      if (repair && !a.mark.empty()) caught_up = true;  // the annotation of a new leader
      if (auto* m = find(machines, a)) m->metadata.annotations.erase(api::annotation::remediate_machine);
    } else {
      throw std::logic_error("an unexpected write: " + a.why);
    }
  }
  static void patch_host(api::Host& host, const reconcile::MergePatch& changes) {
    if (const auto* conditions = changes.find({"status", "conditions"}))
      host.status.conditions = *conditions->as<std::vector<reconcile::Condition>>();
    const auto* note = changes.find({"metadata", "annotations", api::annotation::hardware_repair});
    if (note && note->is_null()) host.metadata.annotations.erase(api::annotation::hardware_repair);
    if (note && !note->is_null()) host.metadata.annotations.set(api::annotation::hardware_repair, *note->as<Text>());
  }
  template <class T>
  static T* find(std::vector<T>& all, const reconcile::Action& a) {
    if (a.kind != &reconcile::kind_of<T>) return nullptr;
    for (auto& x : all)
      if (x.metadata.name == a.name) return &x;
    return nullptr;
  }

  std::size_t uids_ = 0;
};

}  // namespace endstate::repair::testing
