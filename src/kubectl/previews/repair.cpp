#include "src/kubectl/previews/repair.hpp"

#include <algorithm>
#include <memory>
#include <set>
#include <tuple>
#include <utility>
#include <variant>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/common/machine_permit.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/common/operation_name.hpp"
#include "controllers/common/repairs.hpp"
#include "controllers/guard/plan.hpp"
#include "controllers/machine/repair/means.hpp"
#include "controllers/machine_set/cluster_facts.hpp"
#include "controllers/model/verdict.hpp"
#include "controllers/repair/plan.hpp"
#include "src/kubectl/objects/repair_requests.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::name_of, reconcile::Ref, reconcile::Text, reconcile::WallTime;

constexpr int max_passes = 30;           // two create all Repairs, and then each may skip one of the 16 steps of a workflow
constexpr std::size_t few_changes = 20;  // of a policy; the others are counted

// What the operator's plan has decided about each Machine, and what it suspects in the end.
struct Settled {
  std::map<Text, repair::RepairDecision> decisions;
  std::map<Text, std::string> skipped;  // WhatIf::skipped
  std::set<Text> isolated;              // Machines whose step Isolate is taken as done, so that the step after it is shown
  std::vector<api::Suspect> suspects;
};

// Adds the Repairs that a plan creates, as the API server would store them. Returns whether there were any.
bool add_created(const reconcile::Plan& plan, repair::RepairSnapshot& s) {
  bool any = false;
  for (const auto& action : plan.actions) {
    const auto* create = action.get<reconcile::write::Create>();
    const auto* object = create ? create->object.as<api::Repair>() : nullptr;
    if (object == nullptr) continue;
    const auto same = [&](const Ref<api::Repair>& r) { return r->metadata.key() == object->metadata.key(); };
    if (std::any_of(s.repairs.begin(), s.repairs.end(), same)) continue;
    auto stored = std::make_shared<api::Repair>(*object);
    stored->metadata.uid = std::to_string(10'000'000 + s.repairs.size());  // the ids of orders begin with the first 8 digits
    stored->metadata.creation_timestamp = s.now;
    stored->status = {};
    s.repairs.push_back(std::move(stored));
    any = true;
  }
  std::sort(s.repairs.begin(), s.repairs.end(), [](const auto& a, const auto& b) { return a->metadata.key() < b->metadata.key(); });
  return any;
}

// Stores the new status of a Repair. Returns whether it differs.
bool store_status(const repair::RepairDecision& decision, repair::RepairSnapshot& s) {
  if (decision.is_new) return false;  // the next pass writes its status
  for (auto& r : s.repairs) {
    const bool is_it = r->spec.subject.kind == api::RepairSubjectKind::machine && r->spec.subject.name == decision.machine;
    if (!is_it || is_final(r->status.phase)) continue;
    if (r->status == decision.status) return false;
    auto stored = std::make_shared<api::Repair>(*r);
    stored->status = decision.status;
    r = std::move(stored);
    return true;
  }
  return false;
}

// The machine loop reports both by its gates.
machine::Contact contact_with(const api::Machine& m) {
  const auto* node = reconcile::find_condition(m.status.conditions, api::condition::node_ready);
  return {.agent_silent = !reconcile::is_true(m.status.conditions, api::condition::agent_alive),
          .node_ready = node ? node->status : api::ConditionStatus::unknown};
}

// Ends an order that nobody can carry out, as the machine loop does at once. Returns why, or "" if somebody can.
std::string refuse_order(const repair::RepairDecision& decision, repair::RepairSnapshot& s) {
  if (!decision.ordered || decision.is_new || !decision.status.order) return {};
  const auto& order = *decision.status.order;
  const auto at = std::find_if(s.machines.begin(), s.machines.end(), [&](const auto& m) { return m->metadata.name == decision.machine; });
  const auto* host = at == s.machines.end() ? nullptr : s.host_of(api::identity_of((*at)->metadata));
  if (host == nullptr) return {};
  const auto no = machine::refusal_of(order, contact_with(**at), *host);
  if (!no) return {};
  auto refused = std::make_shared<api::Machine>(**at);
  auto& last = refused->status.last_operation.emplace();
  last.revision = order.id;
  last.result = api::OperationResult::failed;
  last.reason = no->reason;
  last.message = no->message;
  last.start_time = last.end_time = s.now;
  *at = std::move(refused);
  return std::string(name_of(order.step)) + " is skipped: " + no->message;
}

// Reports the isolation that the decision orders, as the machine loop does. Returns whether it orders one.
bool report_isolated(const repair::RepairDecision& decision, repair::RepairSnapshot& s) {
  if (decision.is_new || !decision.status.order || decision.status.order->step != api::RepairStepType::isolate) return false;
  for (auto& m : s.machines) {
    if (m->metadata.name != decision.machine) continue;
    auto isolated = std::make_shared<api::Machine>(*m);
    reconcile::set_condition(isolated->status.conditions,
                             {.type = api::condition::isolated, .status = api::ConditionStatus::true_, .reason = api::reason::repairing},
                             s.now);
    m = std::move(isolated);
  }
  return true;
}

// Plans again and again at the same moment, until nothing changes any more. An order that was given stays the decision: afterwards the
// Repair only waits for its Machine. If nobody can carry it out, the Repair goes on, and another decision follows.
Settled settle(repair::RepairSnapshot& s) {
  Settled out;
  for (int pass = 0; pass < max_passes; ++pass) {
    auto planned = repair::plan_in_full(s);
    bool changed = false;
    for (auto& decision : planned.decisions) {
      changed = store_status(decision, s) || changed;
      const auto why = refuse_order(decision, s);
      auto& known = out.decisions[decision.machine];
      if (!why.empty()) {
        auto& skipped = out.skipped[decision.machine];
        if (skipped.find(why) == std::string::npos) skipped += (skipped.empty() ? "" : "; ") + why;
        known.ordered = decision.ordered = false;
        changed = true;
      }
      if (report_isolated(decision, s)) {
        out.isolated.insert(decision.machine);
        known.ordered = decision.ordered = false;
        changed = true;
      }
      if (!known.ordered) known = std::move(decision);
    }
    // Only now, so that the new Repair of a Machine doesn't get the status of the one that has ended for it.
    changed = add_created(planned.plan, s) || changed;
    out.suspects = std::move(planned.suspects);
    if (!changed) break;
  }
  return out;
}

Ref<api::Machine> find_machine(const repair::RepairSnapshot& s, std::string_view name) {
  for (const auto& m : s.machines)
    if (m->metadata.name == name) return m;
  return nullptr;
}

// A Machine that is replaced is deleted by its set.
api::OperationType operation_for(api::RepairStepType step) {
  if (step == api::RepairStepType::replace) return api::OperationType::delete_;
  return step == api::RepairStepType::reinstall ? api::OperationType::reinstall : api::OperationType::repair;
}

// Returns the permit for which the machine loop asks before it carries out the order (controllers/machine/repair).
reconcile::PermitRequest permit_for(const repair::RepairSnapshot& s, const api::Machine& m, const api::RepairOrder& order) {
  const auto revision = order.step == api::RepairStepType::replace ? Text() : order.id;
  return machine_permit(m, s.host_of(api::identity_of(m.metadata)), operation_name(operation_for(order.step)), revision, 0, s.now);
}

// Asks the guard for all orders that were given, and notes what it refuses.
void ask_for_orders(const RepairWorld& world, const Settled& settled, std::map<std::string, WhatIf>& out) {
  std::vector<reconcile::PermitRequest> requests;
  std::vector<WhatIf*> asked;
  for (const auto& [name, decision] : settled.decisions) {
    const auto machine = find_machine(world.repairs, name);
    const auto what = out.find(name.str());
    if (!machine || what == out.end() || !what->second.step) continue;
    requests.push_back(permit_for(world.repairs, *machine, *decision.status.order));
    asked.push_back(&what->second);
  }
  if (requests.empty()) return;
  const auto decided = guard::decide(world.permits, requests);
  for (std::size_t i = 0; i < asked.size(); ++i)
    if (const auto* no = std::get_if<reconcile::Refused>(&decided.verdicts[i]))
      asked[i]->held_by =
          api::BlockedBy{.kind = no->kind, .name = no->name, .reason = no->reason, .message = no->message, .since = world.repairs.now};
}

// If the guard refuses an isolation, the steps after it don't follow.
void ask_for_isolations(const RepairWorld& world, const Settled& settled, std::map<std::string, WhatIf>& out) {
  const auto& s = world.repairs;
  std::vector<reconcile::PermitRequest> requests;
  for (const auto& name : settled.isolated)
    if (const auto m = find_machine(s, name); m && was_in_service(*m) && out.contains(name.str()))
      requests.push_back(machine_permit(*m, s.host_of(api::identity_of(m->metadata)), api::operation::close_scheduling, {}, 0, s.now));
  if (requests.empty()) return;
  const auto decided = guard::decide(world.permits, requests);
  for (std::size_t i = 0; i < requests.size(); ++i) {
    const auto* no = std::get_if<reconcile::Refused>(&decided.verdicts[i]);
    if (!no) continue;
    auto& what = out.at(std::string(requests[i].subject.name));
    what = {.machine = what.machine, .rule = what.rule, .policy = what.policy, .step = api::RepairStepType::isolate};
    what.held_by = api::BlockedBy{.kind = no->kind, .name = no->name, .reason = no->reason, .message = no->message, .since = s.now};
  }
}

std::map<std::string, WhatIf> results_of(const RepairWorld& world, const Settled& settled) {
  std::map<std::string, WhatIf> out;
  for (const auto& [name, decision] : settled.decisions) {
    const auto& status = decision.status;
    if (is_final(status.phase)) continue;  // it has ended at this moment
    WhatIf what{.machine = name.str(), .rule = decision.rule.str(), .policy = decision.policy.str()};
    if (decision.ordered && status.order) {
      what.step = status.order->step;
    } else {
      what.next = status.step;
      what.held_by = status.blocked_by;
      what.needs_person = status.phase == api::RepairPhase::needs_human;
    }
    if (const auto skipped = settled.skipped.find(name); skipped != settled.skipped.end()) what.skipped = skipped->second;
    out.emplace(name.str(), std::move(what));
  }
  ask_for_orders(world, settled, out);
  ask_for_isolations(world, settled, out);
  return out;
}

// Returns why the Cluster's Machines would get no Repair, also if a user asked for it.
std::optional<api::BlockedBy> reason_for_none(const repair::RepairSnapshot& s) {
  const auto by_cluster = [&](std::string_view reason, std::string message) {
    return api::BlockedBy{
        .kind = "Cluster", .name = s.cluster->metadata.key().str(), .reason = reason, .message = std::move(message), .since = s.now};
  };
  if (s.cluster->metadata.deleting()) return by_cluster(api::reason::deleting, "the Cluster is being deleted");
  if (is_paused(*s.cluster)) return by_cluster(api::reason::paused, "the Cluster is paused");
  if (!s.sight.seen) return by_cluster(api::reason::connection_lost, s.sight.why);
  return std::nullopt;
}

// Changes the objects as `repair start` and then the machine loop do.
void ask_for_repair(repair::RepairSnapshot& s, const std::string& machine, const std::string& rule) {
  for (auto& m : s.machines) {
    if (!(m->metadata.name == machine)) continue;
    auto asked = std::make_shared<api::Machine>(*m);
    asked->metadata.annotations.set(api::annotation::remediate_machine, start_value(*m, rule));
    auto& signs = asked->status.signs;
    std::erase_if(signs, [](const api::MachineSign& sign) { return sign.type == api::sign::repair_requested; });
    const api::MachineSign wanted{
        .type = api::sign::repair_requested, .source = api::SignSource::user, .status = api::ConditionStatus::true_, .since = s.now};
    signs.insert(std::find_if(signs.begin(), signs.end(), [&](const api::MachineSign& x) { return wanted.type < x.type; }), wanted);
    m = std::move(asked);
    return;
  }
}

bool is_same(const WhatIf& a, const WhatIf& b) {
  const auto held = [](const WhatIf& w) {
    return w.held_by ? std::tuple(w.held_by->kind, w.held_by->name, w.held_by->reason) : std::tuple(Text(), Text(), Text());
  };
  return a.rule == b.rule && a.policy == b.policy && a.step == b.step && a.needs_person == b.needs_person && held(a) == held(b);
}

}  // namespace

repair::RepairSnapshot snapshot_of(const Ref<api::Cluster>& cluster, const RepairObjects& objects, WallTime now) {
  repair::RepairSnapshot s;
  s.cluster = cluster;
  s.now = std::chrono::floor<std::chrono::seconds>(now);
  const auto facts = machine_set::facts_of(*cluster, s.now);
  s.sight = facts.sight;
  s.gaps = facts.gaps;
  if (s.sight.seen)
    for (const auto& gap : s.gaps) s.sight.since = std::max(s.sight.since, gap.end_time);
  const auto& name = cluster->metadata.name;
  for (const auto& m : objects.machines)
    if (m->spec.cluster_name == name) s.machines.push_back(m);
  for (const auto& set : objects.sets)
    if (set->spec.cluster_name == name) s.sets.push_back(set);
  for (const auto& r : objects.repairs) {
    s.host_counts.promised += is_replacing(*r) ? 1 : 0;
    if (r->spec.cluster_name == name) s.repairs.push_back(r);
  }
  s.policies = objects.policies;
  for (const auto& h : objects.hosts) {
    if (const auto* claim = claim_of(*h)) s.hosts.emplace(claim->uid, h);
    if (claimable(*h)) s.free_hosts.push_back(h);
    s.host_counts.free += claimable(*h) ? 1 : 0;
    s.host_counts.used += h->spec.consumer_ref ? 1 : 0;
    s.host_counts.quarantined += is_quarantined(*h) ? 1 : 0;
  }
  return s;
}

std::map<std::string, WhatIf> preview_repairs(RepairWorld world) {
  const auto settled = settle(world.repairs);
  return results_of(world, settled);
}

WhatIf preview_start(RepairWorld world, const std::string& machine, const std::string& rule) {
  ask_for_repair(world.repairs, machine, rule);
  const auto settled = settle(world.repairs);
  const auto all = results_of(world, settled);
  const auto it = all.find(machine);
  if (it == all.end()) return {.machine = machine, .held_by = reason_for_none(world.repairs)};
  auto out = it->second;
  const auto m = find_machine(world.repairs, machine);
  const auto* suspect = m ? repair::suspicion_of(repair::member_of(world.repairs, *m), settled.suspects) : nullptr;
  if (suspect) out.suspicion = repair::describe_suspect(*suspect);
  return out;
}

std::vector<WhatIf> preview_policies(const RepairWorld& world, const std::vector<Ref<api::RepairPolicy>>& edited) {
  auto applied = world;
  auto& policies = applied.repairs.policies;
  for (const auto& e : edited) {
    auto policy = std::make_shared<api::RepairPolicy>(*e);
    if (!policy->metadata.creation_timestamp) policy->metadata.creation_timestamp = world.repairs.now;
    std::erase_if(policies, [&](const auto& p) { return p->metadata.key() == policy->metadata.key(); });
    policies.push_back(std::move(policy));
  }
  std::sort(policies.begin(), policies.end(), [](const auto& a, const auto& b) { return a->metadata.key() < b->metadata.key(); });

  const auto before = preview_repairs(world);
  auto after = preview_repairs(std::move(applied));
  for (const auto& [name, what] : before) after.try_emplace(name, WhatIf{.machine = name});
  std::vector<WhatIf> out;
  for (auto& [name, what] : after) {
    const auto now = before.find(name);
    if (now == before.end() || !is_same(now->second, what)) out.push_back(std::move(what));
  }
  return out;
}

std::string what_if_text(const WhatIf& what) {
  std::string out = what.rule.empty() ? "" : "rule " + what.rule + " of RepairPolicy " + what.policy + ": ";
  if (!what.skipped.empty()) out += what.skipped + "; then ";
  const auto step = what.step ? what.step : what.next;
  if (const auto& by = what.held_by) {
    out += what.needs_person ? "a person is called" : step ? std::string(name_of(*step)) + " waits" : "waits";
    out += ": " + by->reason.str() + (by->message.empty() ? "" : ": " + by->message.str());
    if (!by->kind.empty()) out += " (" + by->kind.str() + (by->name.empty() ? "" : " " + by->name.str()) + ")";
  } else if (step) {
    out += std::string(name_of(*step)) + (what.step ? " begins now" : " is under way");
  } else {
    out += "nothing is done now";
  }
  if (!what.suspicion.empty()) out += "; without a user's request it would wait, because a common cause is suspected: " + what.suspicion;
  return plain(out);
}

std::string policy_preview_text(const std::vector<std::string>& policies, const std::vector<WhatIf>& changes, bool all) {
  std::string out = "What ";
  for (const auto& name : policies) out += (&name == &policies.front() ? "repairpolicy/" : ", repairpolicy/") + name;
  out += " would change now";
  if (changes.empty()) return out + ": nothing\n";
  out += ", for " + counted(static_cast<std::int64_t>(changes.size()), "machine") + ":\n";
  std::vector<std::vector<std::string>> rows;
  for (const auto& c : changes) {
    if (!all && rows.size() == few_changes) break;
    rows.push_back({"  " + c.machine, what_if_text(c)});
  }
  out += table(rows);
  if (rows.size() < changes.size()) out += "  ... and " + std::to_string(changes.size() - rows.size()) + " more (--all)\n";
  return out;
}

}  // namespace endstate::kubectl
