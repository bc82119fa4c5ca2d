#include "controllers/repair/plan.hpp"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <string_view>
#include <utility>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/common/marks.hpp"
#include "controllers/model/rules.hpp"
#include "controllers/model/verdict.hpp"
#include "controllers/repair/holds.hpp"
#include "controllers/repair/later_faults.hpp"
#include "controllers/repair/records.hpp"
#include "controllers/repair/stops/consent.hpp"
#include "controllers/repair/workflow.hpp"
#include "controllers/repair/writes/case_writes.hpp"

namespace endstate::repair {
namespace {

using api::RepairPhase;
using reconcile::kind_of;

constexpr std::size_t max_writes = 100;             // of one pass; the others follow in the next one
constexpr std::size_t max_suspected = 100;          // open Repairs of suspected groups: the other machines must have room for theirs
constexpr std::size_t max_minor = 100;              // the same for those of new Machines, and of Machines that don't count as ill
constexpr std::size_t max_described = 8;            // suspected groups in the message of CommonFault
constexpr std::chrono::seconds holds_period{30};    // while something is held or suspected
constexpr std::chrono::seconds planes_period{60};   // while a control plane isn't ready
constexpr std::chrono::minutes events_period{30};   // while ill Machines have no Repair: Kubernetes keeps an event for an hour
constexpr std::chrono::seconds numbers_settle{10};  // numbers of suspected groups are written after they have differed for this long

// ---- suspected groups ----

std::string list_suspects(const std::vector<api::Suspect>& suspects) {
  std::string out;
  for (std::size_t i = 0; i < std::min(suspects.size(), max_described); ++i) out += (i == 0 ? "" : "; ") + describe_suspect(suspects[i]);
  if (suspects.size() > max_described) out += "; further groups: " + std::to_string(suspects.size() - max_described);
  return out;
}

const api::Suspect* find_suspect(const std::vector<api::Suspect>& all, const api::Suspect& wanted) {
  const auto at = std::find_if(all.begin(), all.end(), [&](const auto& s) { return s.scope == wanted.scope && s.value == wanted.value; });
  return at == all.end() ? nullptr : &*at;
}

// Returns whether the groups are the same and only the numbers of their Machines have changed.
bool only_numbers_differ(const std::vector<api::Suspect>& before, const std::vector<api::Suspect>& now) {
  return before.size() == now.size() && std::all_of(now.begin(), now.end(), [&](const api::Suspect& s) {
           const auto* old = find_suspect(before, s);
           return old && old->ease_time == s.ease_time;
         });
}

// Plans the part of the Cluster's status, and an event for each new suspicion.
void report_suspects(const RepairSnapshot& s, const std::vector<api::Suspect>& all, reconcile::Plan& plan) {
  const auto now = cut_suspects(all);
  const auto& cluster = *s.cluster;
  const auto& before = cluster.status.suspects;
  const auto* old = reconcile::find_condition(cluster.status.conditions, api::condition::common_fault);
  if (now.empty() && before.empty() && !old) return;
  ClusterRepairStatus part{.suspects = now, .conditions = {}};
  if (!now.empty())
    part.conditions = {{.type = api::condition::common_fault,
                        .status = api::ConditionStatus::true_,
                        .reason = api::reason::scope_suspected,
                        .message = cut(list_suspects(all), 4096),
                        .last_transition_time = old ? old->last_transition_time : s.now,
                        .observed_generation = cluster.metadata.generation}};
  const bool same_condition = now.empty() ? !old : old && *old == part.conditions.front();
  plan.status = reconcile::new_status(kind_of<api::Cluster>, cluster.metadata, part, !(now == before) || !same_condition);
  if (old && only_numbers_differ(before, now)) plan.status->settle = numbers_settle;
  for (const auto& suspect : now)
    if (!find_suspect(before, suspect))
      plan.events.push_back({.warning = true,
                             .reason = api::reason::scope_suspected,
                             .action = "Suspect" + std::string(reconcile::name_of(suspect.scope)),
                             .note = describe_suspect(suspect) + ": none of them is repaired while this lasts",
                             .regarding = {}});
}

// ---- the cases ----

// Records what endstate does by itself for a Hosted control plane.
std::vector<CaseWrites> follow_control_plane(const RepairSnapshot& s, std::optional<std::chrono::microseconds>& again) {
  const auto& cluster = *s.cluster;
  if (reconcile::is_false(cluster.status.conditions, api::condition::control_plane_ready)) reconcile::look_again(again, planes_period);
  std::vector<CaseWrites> out;
  for (auto& repair : control_plane_repairs(cluster, s.repairs, s.now)) out.push_back(open_case(cluster, repair));
  for (const auto& r : s.repairs) {
    if (r->spec.subject.kind != api::RepairSubjectKind::control_plane_replica || is_final(r->status.phase)) continue;
    const Case c{.repair = *r, .machine = nullptr, .host = nullptr, .gaps = s.gaps, .now = s.now};
    RepairProgress progress(c);
    progress.status = control_plane_status(*r, cluster, s.now);
    const auto& by = progress.status.blocked_by;
    if (progress.status.phase == RepairPhase::needs_human && r->status.phase != RepairPhase::needs_human && by)
      progress.notes.push_back({.warning = true, .reason = by->reason, .action = "CallPerson", .text = by->message.str()});
    out.push_back(update_case(s, c, progress, false));
  }
  return out;
}

// While the Cluster is paused, out of sight or being deleted, nothing is ordered, and steps in progress stand still. But users are heard:
// to acknowledge or cancel a Repair, nobody needs to see its machine. In a paused Cluster a Repair that waits is Held for 24 hours at most,
// as everywhere. The signs there are those from before the pause, so a recovery since then is seen afterwards.
std::vector<CaseWrites> stand_still(const RepairSnapshot& s, std::optional<std::chrono::microseconds>& again) {
  const bool is_only_paused = s.sight.seen && !s.cluster->metadata.deleting();
  std::vector<CaseWrites> out;
  for (const auto& r : s.repairs) {
    const auto& subject = r->spec.subject;
    const bool waits = is_only_paused && subject.kind == api::RepairSubjectKind::machine && r->status.phase != RepairPhase::running;
    if (is_final(r->status.phase) || (!waits && r->status.start_time == WallTime{})) continue;  // no pass has looked at the latter yet
    const Case c{.repair = *r, .machine = s.machine_of(subject), .host = s.host_of(subject.uid), .gaps = s.gaps, .now = s.now};
    auto progress = waits ? advance(c) : hear_user(c);
    if (progress.due)
      hold(c, progress, blocked_by("Cluster", s.cluster->metadata.name, api::reason::remediation_skipped, "the Cluster is paused"));
    if (progress.again) reconcile::look_again(again, *progress.again);
    out.push_back(update_case(s, c, progress, false));
  }
  return out;
}

// The time of the first sign, also before the status has it.
WallTime first_seen(const RepairSnapshot& s, const api::Repair& repair) {
  const Case c{.repair = repair, .machine = nullptr, .host = nullptr, .gaps = s.gaps, .now = s.now};
  return RepairProgress(c).status.start_time;
}

// Returns whether there is or was a Repair for what the user has asked for.
bool is_answered(const RepairSnapshot& s, const api::Machine& machine, const Text& request) {
  return has_carried_out(machine, request) || std::any_of(s.repairs.begin(), s.repairs.end(), [&](const auto& r) {
           return r->spec.subject.uid == api::identity_of(machine.metadata) && r->spec.requested_by == request;
         });
}

std::optional<Match> new_request(const RepairSnapshot& s, const api::Machine& machine) {
  const auto request = request_of(machine);
  if (request.empty() || is_answered(s, machine, request)) return std::nullopt;
  return requested(machine, policies_for(machine, s.policies));
}

// A user's request goes before a Repair that isn't at work: such as one that the mode Observe holds. But a Machine that is being
// deleted gets no new Repair, and needs the present one for the quarantine of its Host.
bool gives_way(const RepairSnapshot& s, const api::Repair& repair, const api::RepairStatus& status, const api::Machine& machine) {
  const bool is_idle = status.phase == RepairPhase::held || status.phase == RepairPhase::needs_human;
  return is_idle && !machine.metadata.deleting() && !(repair.spec.requested_by == request_of(machine)) && new_request(s, machine);
}

// A bad revision of new Machines, or a sign that only AnySign finds, can concern all Machines without a suspicion.
bool is_minor(const RepairSnapshot& s, const api::Machine& machine) {
  return !was_in_service(machine) || faults_of(machine, s.policies).empty();
}

// Returns the name under which the case can be opened, or nullopt if it is open or has ended for good. `ending` gives way in this pass.
std::optional<Text> free_name(const RepairSnapshot& s, Text name, const api::Repair* ending) {
  for (std::size_t tried = 0; tried <= s.repairs.size(); ++tried) {
    const auto at =
        std::lower_bound(s.repairs.begin(), s.repairs.end(), name, [](const auto& r, const Text& n) { return r->metadata.name < n; });
    if (at == s.repairs.end() || (*at)->metadata.name != name) return name;
    if ((*at)->status.superseded_by.empty() && at->get() != ending) break;
    name = successor_name(**at);
  }
  return std::nullopt;
}

// Returns whether a Repair by that rule can take over from `ending`. It is open already if the write that ended this one has failed.
bool can_take_over(const RepairSnapshot& s, const api::Machine& machine, const Match& next, const api::Repair& ending) {
  const auto is_successor = [&](const auto& r) {
    return r.get() != &ending && r->spec.subject.uid == api::identity_of(machine.metadata) && r->spec.rule == next.rule->name &&
           !is_final(r->status.phase);
  };
  return std::ranges::any_of(s.repairs, is_successor) || free_name(s, new_repair(machine, next).metadata.name, &ending);
}

// Those that wait for limits.active come first, the longest wait before the others, and then the oldest case.
struct OpenCase {
  WallTime limited_since{};  // the present time if it doesn't wait for that, or no order gives way to it yet (holds.hpp)
  WallTime since{};          // of the first sign
  const api::Repair* repair = nullptr;
};
struct NewCase {
  api::Repair repair;
  const api::Machine* machine;
  WallTime since{};  // as RepairStatus::start_time will be
};

class CasePlanner {
 public:
  explicit CasePlanner(const RepairSnapshot& s) : s_(s) {}

  ClusterRepairPlan run() {
    out_.suspects = s_.cluster->status.suspects;
    if (!s_.fresh) {
      look(std::chrono::seconds(5));
    } else if (!s_.sight.seen || is_paused(*s_.cluster) || s_.cluster->metadata.deleting()) {
      add(stand_still(s_, again_));
    } else {
      diagnose_machines();
      find_open();
      for (const auto& one : open_) advance_one(*one.repair);
      open_new();
      add(answer_requests(s_));
      add(follow_control_plane(s_, again_));
    }
    if (s_.sight.seen) add(delete_outdated(s_));
    collect();
    return std::move(out_);
  }

 private:
  void look(std::chrono::microseconds after) { reconcile::look_again(again_, after); }

  // Only an ill Machine, or one that a user wants to have repaired, needs the counts of all Machines.
  RepairTally& tally() {
    if (!tally_) tally_.emplace(s_, out_.suspects);
    return *tally_;
  }

  // ---- diagnosis ----

  void diagnose_machines() {
    const auto ill = std::count_if(s_.machines.begin(), s_.machines.end(), [](const auto& m) { return is_ill(*m); });
    const auto& before = s_.cluster->status.suspects;
    if (ill >= fewest_ill || !before.empty()) {
      auto found = diagnose(s_);
      if (found.again) look(*found.again);
      out_.suspects = std::move(found.suspects);
      if (!out_.suspects.empty()) look(holds_period);  // new Machines change the shares, too, and healthy ones wake nobody
    }
    report_suspects(s_, out_.suspects, out_.plan);
  }

  const api::Suspect* suspicion_about(const api::Machine& machine) const {
    return out_.suspects.empty() ? nullptr : suspicion_of(member_of(s_, machine), out_.suspects);
  }

  // ---- open Repairs ----

  // The machine loop takes the orders of a Machine's first open Repair by name (common/repairs.hpp). The Repairs are sorted like that.
  void find_open() {
    for (const auto& r : s_.repairs) {
      if (is_final(r->status.phase) || r->spec.subject.kind != api::RepairSubjectKind::machine) continue;
      const auto& by = r->status.blocked_by;
      const bool is_limited = by && by->reason == api::reason::repairs_limited && may_displace(*r, s_.now);
      open_.push_back({.limited_since = is_limited ? by->since : s_.now, .since = first_seen(s_, *r), .repair = r.get()});
      first_.emplace(r->spec.subject.uid, r.get());
    }
    std::stable_sort(open_.begin(), open_.end(), [](const OpenCase& a, const OpenCase& b) {
      return std::pair(a.limited_since, a.since) < std::pair(b.limited_since, b.since);
    });
  }

  void advance_one(const api::Repair& repair) {
    const auto& uid = repair.spec.subject.uid;
    const auto* machine = s_.machine_of(repair.spec.subject);
    const Case c{.repair = repair,
                 .machine = machine,
                 .host = s_.host_of(uid),
                 .gaps = s_.gaps,
                 .now = s_.now,
                 .rule = present_rule(s_.policies, repair.spec)};
    auto progress = advance(c);
    bool orders = false;
    if (const auto* first = first_.at(uid); progress.due && first != &repair)
      hold(c, progress, blocked_by("Repair", first->metadata.name, api::reason::repairs_limited, "another Repair of the Machine is open"));
    else if (machine && gives_way(s_, repair, progress.status, *machine))
      end_case(c, progress, RepairPhase::cancelled, "a user has asked for another repair of the Machine");
    else if (!machine || !yields_to_later_fault(c, progress))
      orders = decide(c, progress);
    if (machine) judge_host(c, progress.status);
    if (!is_final(progress.status.phase)) {
      with_repair_.insert(uid);
      at_work_ += progress.status.phase != RepairPhase::needs_human;
      suspected_ += machine && suspicion_about(*machine);
      minor_ += machine && is_minor(s_, *machine);
    }
    if (progress.again) look(*progress.again);
    decided(repair, progress.status, false, orders);
    add(update_case(s_, c, progress, orders));
  }

  // Returns whether the Repair has ended for that fault. A suspicion has an alert of its own, and its Machines get no new Repairs.
  bool yields_to_later_fault(const Case& c, RepairProgress& progress) {
    const auto later = find_later_fault(s_, c.repair, progress.status, *c.machine);
    if (later.again) look(*later.again);
    if ((!later.takes_over && later.untold.empty()) || suspicion_about(*c.machine)) return false;
    if (const auto& next = later.takes_over; next && can_take_over(s_, *c.machine, *next, c.repair)) {
      progress.status.superseded_by = next->rule->name;
      end_case(c, progress, RepairPhase::cancelled,
               "rule " + next->rule->name.str() + " of RepairPolicy " + next->policy->metadata.name.str() + " takes over");
      return true;
    }
    if (!later.untold.empty()) call_again(c, progress, later.untold);
    return false;
  }

  // A Repair that was only held says nothing about the Host, and a policy that observes touches none. While the Machine is being deleted
  // the answer stays, because the machine loop needs it at the very end.
  void judge_host(const Case& c, api::RepairStatus& status) {
    if (c.machine->metadata.deleting() && !is_final(status.phase)) return;
    const auto& by = status.blocked_by;
    const bool is_called = status.phase == RepairPhase::needs_human && by && by->reason != api::reason::held_too_long;
    const bool suspects = is_called && status.well_time == WallTime{} && !stopped_by_policy(c.repair, *c.machine, s_.policies) &&
                          tally().suspects_host(*c.machine);
    status.suspects_host = suspects ? std::optional(true) : std::nullopt;
  }

  // Asks the limits about the step that is due, or about an order that the Machine hasn't begun. Returns whether an order was given.
  bool decide(const Case& c, RepairProgress& progress) {
    if (!progress.due) return false;
    auto& status = progress.status;
    const auto& machine = *c.machine;
    const bool replaces = progress.due == api::RepairStepType::replace, was_ordered = status.order.has_value();
    auto seen = c.repair;  // as it is now: a user may just have released it
    seen.status = status;
    auto objection = tally().forbid_repair(seen, machine);
    if (auto by = objection ? std::nullopt : tally().hold(seen, machine)) {
      hold_back(c, progress, seen, std::move(*by));
      return false;
    }
    if (!objection && replaces) objection = was_ordered ? tally().forbid_ordered_replacement(machine) : tally().forbid_replacement(machine);
    if (objection) {
      call_person(c, progress, std::move(*objection));
      return false;
    }
    give_order(c, progress);  // one that was given before stays as it is
    if (!status.order) return false;
    status.order->policies = hash_of_policies(machine, s_.policies);
    if (replaces) look(holds_period);  // a freeze may begin
    if (was_ordered) return false;
    if (!has_begun(status)) status.admitted = tally().admit(machine);
    tally().add_order(machine);
    if (replaces) tally().add_replacement(machine);
    return true;
  }

  void hold_back(const Case& c, RepairProgress& progress, const api::Repair& seen, api::BlockedBy by) {
    look(holds_period);  // it may end by time alone, or by a change that wakes nobody: such as new Machines, of which fewer are ill
    if (by.reason == api::reason::repairs_limited) tally().add_waiting(by.name, seen, *c.machine);
    const auto* suspect = by.reason == api::reason::scope_suspected ? suspicion_about(*c.machine) : nullptr;
    if (suspect) by.since = suspect->start_time;
    hold(c, progress, std::move(by));
  }

  // ---- new Repairs ----

  void open_new() {
    for (const auto& m : s_.machines) {
      if (m->status.signs.empty() && !has_request(*m)) continue;
      if (is_repairable(*m) && !m->metadata.deleting() && !with_repair_.contains(api::identity_of(m->metadata))) open_one(*m);
    }
    std::stable_sort(new_.begin(), new_.end(), [](const NewCase& a, const NewCase& b) { return a.since < b.since; });
    for (const auto& c : new_) preview(c);
    if (without_repair_ > 0) report_waiting();
  }

  // Ill Machines without a Repair are in no list of cases, so an event about the Cluster says that there are some.
  void report_waiting() {
    look(events_period);
    out_.plan.events.push_back({.warning = true,
                                .reason = api::reason::too_many_unhealthy,
                                .action = "OpenRepair",
                                .note = std::to_string(without_repair_) +
                                        " unhealthy machines must wait without a Repair: " + std::to_string(with_repair_.size()) +
                                        " machines have an open one, and " + std::to_string(at_work_) + " of these don't need a person",
                                .regarding = {}});
  }

  void open_one(const api::Machine& machine) {
    auto found = new_request(s_, machine);
    const bool by_user = found.has_value();
    if (!by_user) {
      if (!is_ill(machine)) return;  // a request that was answered can still be among its signs
      auto matching = match(machine, policies_for(machine, s_.policies), s_.now, s_.gaps);
      if (matching.again) look(*matching.again);
      found = std::move(matching.match);
    }
    const auto* suspect = by_user ? nullptr : suspicion_about(machine);
    if (!found || (suspect && is_recent(*suspect))) return;
    auto repair = new_repair(machine, *found);
    const auto name = free_name(s_, repair.metadata.name, nullptr);
    if (!name) return;  // it has ended, and the signs have stayed: a user has cancelled it
    repair.metadata.name = *name;
    const bool minor = is_minor(s_, machine);
    const bool is_full = at_work_ >= max_open || with_repair_.size() >= max_open_in_all || (suspect && suspected_ >= max_suspected) ||
                         (minor && minor_ >= max_minor);
    if (!by_user && is_full) {
      ++without_repair_;
      return;
    }
    suspected_ += suspect != nullptr;
    minor_ += minor;
    auto writes = open_case(*s_.cluster, repair);
    if (!by_user && !suspect) writes.metrics.push_back(detection_time(s_, *found));
    add(std::move(writes));
    with_repair_.insert(api::identity_of(machine.metadata));
    ++at_work_;
    const auto since = first_seen(s_, repair);
    new_.push_back({.repair = std::move(repair), .machine = &machine, .since = since});
  }

  // A suspicion is the record of all Machines in its group: a dead zone must not write 3,000 objects. But a rack that is dead for good
  // would never be repaired like that. So after 24 hours its machines get Repairs, and hold() calls a person at once.
  bool is_recent(const api::Suspect& suspect) {
    const std::chrono::microseconds left = held_longest - (s_.now - suspect.start_time);
    if (left.count() > 0) look(left);
    return left.count() > 0;
  }

  // Decides what the next pass will do with a new Repair. Nothing of this is written.
  void preview(const NewCase& one) {
    const auto& machine = *one.machine;
    const Case c{
        .repair = one.repair, .machine = &machine, .host = s_.host_of(api::identity_of(machine.metadata)), .gaps = s_.gaps, .now = s_.now};
    auto progress = advance(c);
    const bool orders = decide(c, progress);
    decided(one.repair, progress.status, true, orders);
  }

  // ---- the plan ----

  void decided(const api::Repair& repair, const api::RepairStatus& status, bool is_new, bool orders) {
    out_.decisions.push_back({.machine = repair.spec.subject.name,
                              .policy = repair.spec.policy_ref ? repair.spec.policy_ref->name : Text(),
                              .rule = repair.spec.rule,
                              .is_new = is_new,
                              .status = status,
                              .ordered = orders});
  }

  void add(CaseWrites writes) {
    if (!writes.actions.empty()) changes_.push_back(std::move(writes));
  }
  void add(std::vector<CaseWrites> all) {
    for (auto& writes : all) add(std::move(writes));
  }

  void collect() {
    auto& plan = out_.plan;
    std::stable_partition(changes_.begin(), changes_.end(), [](const CaseWrites& c) { return c.orders; });
    bool orders = false;
    for (auto& c : changes_) {
      if (plan.actions.size() + c.actions.size() > max_writes) {
        look(std::chrono::milliseconds(200));
        break;
      }
      orders = orders || c.orders;
      std::move(c.actions.begin(), c.actions.end(), std::back_inserter(plan.actions));
      std::move(c.events.begin(), c.events.end(), std::back_inserter(plan.events));
      std::move(c.metrics.begin(), c.metrics.end(), std::back_inserter(plan.metrics));
    }
    if (orders && !s_.caught_up) catch_up();
    if (again_) plan.again = std::max(std::chrono::ceil<std::chrono::milliseconds>(*again_), std::chrono::milliseconds(200));
    plan.rest = reconcile::rest_after(s_.machines.size());
    std::stable_sort(out_.decisions.begin(), out_.decisions.end(), [](const auto& a, const auto& b) { return a.machine < b.machine; });
  }

  // A new leader must see the orders of the old one before it gives its own, else both together exceed the limits. So it annotates a Repair
  // first (common/marks.hpp).
  void catch_up() {
    const auto at = std::find_if(s_.repairs.begin(), s_.repairs.end(), [](const auto& r) { return !is_final(r->status.phase); });
    if (at == s_.repairs.end()) return;  // there is one: it gives the order
    const auto& meta = (*at)->metadata;
    auto action = reconcile::write::annotate(kind_of<api::Repair>, meta, seen_version, meta.resource_version,
                                             "a new leader must see what the old one has ordered");
    action.mark = caught_up;
    out_.plan = reconcile::Plan{};
    out_.plan.actions.push_back(std::move(action));
  }

  const RepairSnapshot& s_;
  ClusterRepairPlan out_;
  std::optional<RepairTally> tally_;
  std::vector<OpenCase> open_;                // of Machines, when the pass began
  std::map<Text, const api::Repair*> first_;  // of these by name, for each uid of a Machine
  std::set<Text> with_repair_;                // uids of Machines that have an open Repair after this pass
  std::size_t at_work_ = 0;                   // these Repairs, without those that need a person
  std::size_t suspected_ = 0;                 // those of Machines in suspected groups
  std::size_t minor_ = 0;                     // those of Machines for which is_minor()
  std::size_t without_repair_ = 0;            // Machines that would have one if fewer were open
  std::vector<NewCase> new_;
  std::vector<CaseWrites> changes_;
  std::optional<std::chrono::microseconds> again_;
};

}  // namespace

reconcile::Plan plan(const RepairSnapshot& s) { return plan_in_full(s).plan; }

ClusterRepairPlan plan_in_full(const RepairSnapshot& s) { return CasePlanner(s).run(); }

}  // namespace endstate::repair
