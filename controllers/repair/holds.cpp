#include "controllers/repair/holds.hpp"

#include <algorithm>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/common/host_selector.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/common/repairs.hpp"
#include "controllers/model/downtime.hpp"
#include "controllers/model/rules.hpp"
#include "controllers/model/verdict.hpp"
#include "controllers/repair/stops/consent.hpp"
#include "controllers/repair/stops/explained.hpp"
#include "controllers/repair/workflow.hpp"

namespace endstate::repair {
namespace {

constexpr std::string_view no_host_left = "no free Host is left for another Machine in its place";

// A percentage is rounded down but at least 1. A number is taken as it is, so 0 permits nothing.
std::int64_t limit_of(api::IntOrPercent limit, std::int64_t total) {
  return limit.percent ? std::max<std::int64_t>(1, api::scaled(limit, total, false)) : limit.value;
}

// Returns whether a user has started the repair, or has released it.
bool is_by_user(const api::Repair& repair) { return !repair.spec.requested_by.empty() || !repair.status.released.empty(); }
// An order that still waits hasn't treated the Machine, so limits that are edited meanwhile hold it.
bool is_first_order(const api::Repair& repair) { return !has_treated(repair) && !is_by_user(repair); }

// Returns when the first of the signs began that led to the Repair.
WallTime onset_of(const api::Repair& repair) {
  auto out = WallTime::max();
  for (const auto& sign : repair.spec.signs) out = std::min(out, sign.since);
  return out;
}

// Returns how many ill Machines count against the Repair. One that an earlier version began has no record, and counts only itself.
std::int64_t unhealthy_for(const api::Repair& repair, const api::RepairPolicy& policy, std::int64_t now) {
  if (!has_begun(repair.status)) return now;
  for (const auto& admission : repair.status.admitted)
    if (admission.policy == policy.metadata.name) return std::min(now, admission.unhealthy);
  return repair.status.admitted.empty() ? std::min<std::int64_t>(now, 1) : now;
}

// Returns whether the Repair is about this Machine, has treated it, and has ended. limits.intervalSeconds and limits.tries count no others.
bool was_treated_by(const api::Machine& machine, const api::Repair& repair) {
  return repair.spec.subject.uid == api::identity_of(machine.metadata) && is_final(repair.status.phase) && has_treated(repair);
}

// Returns whether the rollout of its set judges the present revision by the Machine: it has that revision, and broke during the present
// step. Only the signs that led to the Repair say when it broke: others may be older, or come from the repair itself. A host that is lost
// says nothing about a revision (controllers/machine_set/facts.hpp, Standing::lost).
bool is_judged(const api::MachineSet& set, const api::Machine& machine, const api::Repair& repair) {
  const auto& rollout = set.status.rollout;
  if (!rollout) return false;
  if (rollout->phase == api::RolloutPhase::rolling_back) return true;
  const bool runs = rollout->phase == api::RolloutPhase::progressing || rollout->phase == api::RolloutPhase::paused;
  if (!runs || rollout->revision == set.status.current_revision || !(rollout->revision == desired_revision(machine))) return false;
  const auto* agent = reconcile::find_condition(machine.status.conditions, api::condition::agent_alive);
  if (agent && agent->status != api::ConditionStatus::true_) return false;
  const auto& signs = repair.spec.signs;
  return std::any_of(signs.begin(), signs.end(), [&](const api::MachineSign& sign) { return sign.since >= rollout->step_start_time; });
}

// Returns whether a Machine that has a place in limits.active makes no use of it: its order has been blocked for a minute, or was taken
// back. What blocks a Replace isn't known here, because the set carries it out.
bool keeps_idle_place(const api::Repair& repair, const api::Machine& machine, WallTime now) {
  const auto& order = repair.status.order;
  if (!order) return may_begin_late(repair, machine, now);
  const bool is_blocked = machine.status.blocked_by || order->step == api::RepairStepType::replace;
  const auto& by = repair.status.blocked_by;
  return is_blocked && order->start_time == WallTime{} && by && now - by->since >= idle_order;
}

std::optional<api::BlockedBy> by_sight(const RepairSnapshot& s) {
  const auto name = s.cluster->metadata.name;
  if (!s.sight.seen) return blocked_by("Cluster", name, api::reason::connection_lost, "the cluster can't be seen: " + s.sight.why);
  if (s.sight.since == WallTime{} || s.now - s.sight.since >= sight_settle) return std::nullopt;
  return blocked_by("Cluster", name, api::reason::connection_lost,
                    "the cluster has just become reachable: nothing is repaired for 90 s, because machines may only seem unhealthy");
}

std::optional<api::BlockedBy> by_cordon(const RepairSnapshot& s, const api::Repair& repair, const api::Machine& machine) {
  if (is_by_user(repair) || has_begun(repair.status) || repair.spec.signs.empty()) return std::nullopt;
  const auto onset = onset_of(repair);
  // If the Machine's status was lost, its cordon and its signs have begun anew together.
  const auto& signs = machine.status.signs;
  const auto first = std::ranges::min_element(signs, {}, &api::MachineSign::since);
  const auto since = first == signs.end() ? onset : std::max(onset, first->since);
  if (s.now - onset >= planned_longest || !is_planned_downtime(machine, since, s.now)) return std::nullopt;
  return blocked_by("Machine", machine.metadata.name, api::reason::planned_downtime,
                    "somebody had cordoned the Node before its first symptom, as for a planned reboot: it is left alone until " +
                        reconcile::format_rfc3339(onset + planned_longest));
}

// The host may well work, and no step changes whose Node it is.
std::optional<api::BlockedBy> by_foreign_node(const api::Repair& repair, const api::Machine& machine) {
  const auto* node = reconcile::find_condition(machine.status.conditions, api::condition::node_ready);
  if (!node || node->reason != api::reason::node_name_taken || !was_in_service(machine)) return std::nullopt;
  if (is_by_user(repair) || owes_return(repair.status)) return std::nullopt;
  return blocked_by("Node", machine.status.node_ref->name, api::reason::node_name_taken, node->message.str());
}

// Returns when the earlier repairs of the Machine ended. Of a Repair that was deleted, the Machine knows when its last order began.
std::vector<WallTime> earlier_repairs(const RepairSnapshot& s, const api::Repair& repair, const api::Machine& machine) {
  std::vector<WallTime> out;
  for (const auto& r : s.repairs)
    if (was_treated_by(machine, *r)) out.push_back(r->status.end_time);
  for (const auto& trace : machine.status.repairs) {
    const auto is_it = [&](const auto& r) { return r->metadata.uid == trace.uid; };
    if (trace.uid != repair.metadata.uid && std::none_of(s.repairs.begin(), s.repairs.end(), is_it)) out.push_back(trace.time);
  }
  return out;
}

}  // namespace

bool may_displace(const api::Repair& repair, WallTime now) {
  const auto& by = repair.status.blocked_by;
  const auto since = by && by->reason == api::reason::repairs_limited ? by->since : now;
  const auto orders = std::clamp<std::int64_t>(repair.status.orders, 0, 7);
  return now - since >= idle_order * ((1 << orders) / 2);
}

RepairTally::RepairTally(const RepairSnapshot& s, const std::vector<api::Suspect>& suspects) : s_(s), suspects_(suspects) {
  for (const auto& r : s.repairs) {
    const auto* m = s.machine_of(r->spec.subject);
    if (!m) continue;
    const bool is_ordered = !is_final(r->status.phase) && r->status.order;
    if (is_ordered || may_begin_late(*r, *m, s.now)) busy_.insert(m);
  }
  // An order goes on when its Repair was deleted.
  for (const auto& m : s.machines)
    if (m->status.operation && is_repair(*m->status.operation)) busy_.insert(m.get());
  const ExplainedMachines explained(s.repairs, s.now);
  for (const auto& policy : s.policies) {
    auto& count = counts_[policy.get()];
    for (const auto& m : s.machines) {
      if (!api::matches(policy->spec.selector, m->metadata.labels)) continue;
      count.active += busy_.contains(m.get());
      if (!was_in_service(*m) || m->metadata.deleting()) continue;
      ++count.selected;
      const auto faults = faults_of(*m, {&policy, 1});
      if (faults.empty()) continue;
      const auto* host = s.host_of(api::identity_of(m->metadata));
      count.unhealthy += !explained.by_person(*m, host, faults) && !is_in_group(member_of(*m, host), suspects);
    }
  }
}

std::optional<api::BlockedBy> RepairTally::hold(const api::Repair& repair, const api::Machine& machine) const {
  if (auto by = stopped_by_policy(repair, machine, s_.policies)) return by;
  if (auto by = by_sight(s_)) return by;
  if (auto by = wait_for_alerts(repair, machine)) return by;
  if (auto by = by_scope(repair, machine)) return by;
  if (auto by = stopped_by_user(machine, s_.host_of(api::identity_of(machine.metadata)), set_of(machine))) return by;
  if (auto by = by_cordon(s_, repair, machine)) return by;
  if (auto by = by_change(repair, machine)) return by;
  if (auto by = by_creations(repair, machine, true)) return by;
  if (auto by = by_budgets(repair, machine)) return by;
  return by_limits(repair, machine);
}

// A user who wants the repair can see the suspicion, and may know better: some of the machines can be dead for good.
RepairTally::Hold RepairTally::by_scope(const api::Repair& repair, const api::Machine& machine) const {
  if (suspects_.empty() || is_by_user(repair) || owes_return(repair.status)) return std::nullopt;
  const auto* suspect = suspicion_of(member_of(s_, machine), suspects_);
  if (!suspect) return std::nullopt;
  return blocked_by("Cluster", s_.cluster->metadata.name, api::reason::scope_suspected,
                    "a common cause is suspected: " + describe_suspect(*suspect));
}

RepairTally::Hold RepairTally::by_change(const api::Repair& repair, const api::Machine& machine) const {
  const auto& name = machine.metadata.name;
  if (machine.metadata.deleting()) return blocked_by("Machine", name, api::reason::deleting, "the Machine is being deleted");
  const auto& op = machine.status.operation;
  if (!op && !was_in_service(machine) && !machine.status.last_operation)
    return blocked_by("Machine", name, api::reason::repairing, "the Machine's status doesn't say yet how it is");
  if (op && !is_order_of(repair, *op))
    return blocked_by("Machine", name, api::reason::revision_judged,
                      "another operation is in progress on the Machine: " + std::string(reconcile::name_of(op->type)));
  const auto* set = set_of(machine);
  if (!set || is_by_user(repair) || owes_return(repair.status) || !is_judged(*set, machine, repair)) return std::nullopt;
  // The rollout may itself wait until the Machine is available.
  const auto& rollout = *set->status.rollout;
  const auto began = repair.spec.signs.empty() ? WallTime{} : onset_of(repair);
  if (s_.since(std::max({rollout.last_progress_time, rollout.step_start_time, began})) >= api::progress_deadline(set->spec.rollout))
    return std::nullopt;
  return blocked_by("MachineSet", set->metadata.name, api::reason::revision_judged,
                    "the rollout judges revision " + rollout.revision.str() + " by this Machine, until its progress deadline at most");
}

CreationEvidence& RepairTally::creations() const {
  if (!creations_) creations_.emplace(s_);
  return *creations_;
}

RepairTally::Hold RepairTally::by_creations(const api::Repair& repair, const api::Machine& machine, bool can_end) const {
  if (!has_failed_creation(machine) || machine.metadata.deleting() || is_by_user(repair)) return std::nullopt;
  auto doubt = creations().doubt(machine, repair.status.step == api::RepairStepType::replace);
  if (!doubt || doubt->can_end != can_end) return std::nullopt;
  return std::move(doubt->why);
}

RepairTally::Hold RepairTally::by_budgets(const api::Repair& repair, const api::Machine& machine) const {
  if (repair.status.step != api::RepairStepType::replace) return std::nullopt;
  if (!deletions_) deletions_.emplace(s_);
  return deletions_->refusal(machine);
}

RepairTally::Hold RepairTally::by_limits(const api::Repair& repair, const api::Machine& machine) const {
  const auto policies = policies_for(machine, s_.policies);
  if (auto by = by_max_unhealthy(policies, repair)) return by;
  if (auto by = by_interval(policies, repair, machine)) return by;
  // This comes last: a Repair that couldn't use a place must not take it from another one.
  return by_active(policies, repair, machine);
}

RepairTally::Hold RepairTally::by_max_unhealthy(const Policies& policies, const api::Repair& repair) const {
  for (const auto& policy : policies) {
    const auto& count = of(*policy);
    const auto limit = limit_of(api::max_unhealthy(policy->spec), count.selected);
    if (unhealthy_for(repair, *policy, count.unhealthy) > limit)
      return blocked_by("RepairPolicy", policy->metadata.name, api::reason::too_many_unhealthy,
                        std::to_string(count.unhealthy) + " of " + std::to_string(count.selected) +
                            " selected Machines are unhealthy, and maxUnhealthy is " + std::to_string(limit));
  }
  return std::nullopt;
}

RepairTally::Hold RepairTally::by_interval(const Policies& policies, const api::Repair& repair, const api::Machine& machine) const {
  if (!is_first_order(repair)) return std::nullopt;
  WallTime last{};
  for (const auto time : earlier_repairs(s_, repair, machine)) last = std::max(last, time);
  for (const auto& policy : policies)
    if (last != WallTime{} && s_.now - last < api::interval(policy->spec.limits))
      return blocked_by("RepairPolicy", policy->metadata.name, api::reason::repaired_lately,
                        "the last repair of the Machine ended at " + reconcile::format_rfc3339(last) + ", and limits.intervalSeconds is " +
                            std::to_string(api::interval(policy->spec.limits).count()));
  return std::nullopt;
}

RepairTally::Hold RepairTally::by_active(const Policies& policies, const api::Repair& repair, const api::Machine& machine) const {
  const bool has_place = busy_.contains(&machine), is_idle = has_place && keeps_idle_place(repair, machine, s_.now);
  for (const auto& policy : policies) {
    const auto& count = of(*policy);
    const auto limit = limit_of(api::active(policy->spec.limits), count.selected);
    const bool gives_way = is_idle && count.waiting > 0;
    const auto others = count.active - (has_place && !gives_way ? 1 : 0);
    if (others >= limit)
      return blocked_by("RepairPolicy", policy->metadata.name, api::reason::repairs_limited,
                        std::to_string(others) + " Machines are being repaired, and limits.active is " + std::to_string(limit));
  }
  return std::nullopt;
}

std::optional<api::BlockedBy> RepairTally::forbid_repair(const api::Repair& repair, const api::Machine& machine) const {
  if (auto why = by_creations(repair, machine, false)) return why;
  if (auto why = by_foreign_node(repair, machine)) return why;
  if (!is_first_order(repair)) return std::nullopt;
  std::int64_t recent = 0;
  for (const auto time : earlier_repairs(s_, repair, machine)) recent += s_.now - time < tries_window;
  for (const auto& policy : policies_for(machine, s_.policies)) {
    // No more ended Repairs of one Machine are kept, so a higher limit would never be reached.
    const auto limit = std::min<std::int64_t>(api::tries(policy->spec.limits), max_kept_a_machine);
    if (recent >= limit)
      return blocked_by("RepairPolicy", policy->metadata.name, api::reason::repaired_too_often,
                        "the Machine was repaired " + std::to_string(recent) +
                            " times within 24 hours and is unhealthy again; limits.tries is " + std::to_string(limit));
  }
  return std::nullopt;
}

std::vector<api::RepairAdmission> RepairTally::admit(const api::Machine& machine) const {
  constexpr std::size_t most = 16;  // the bound of the field
  std::vector<api::RepairAdmission> out;
  for (const auto& policy : policies_for(machine, s_.policies))
    if (out.size() < most) out.push_back({policy->metadata.name, of(*policy).unhealthy});
  return out;
}

bool RepairTally::suspects_host(const api::Machine& machine) const {
  if (faults_of(machine, s_.policies).empty() || (!suspects_.empty() && suspicion_of(member_of(s_, machine), suspects_))) return false;
  return was_in_service(machine) || creations().works_elsewhere(machine);
}

RepairTally::Hold RepairTally::by_machine(const api::Machine& machine) const {
  const auto refuse = [&](std::string_view why) {
    return blocked_by("Machine", machine.metadata.name, api::reason::not_replaceable, "the Machine can't be replaced: " + std::string(why));
  };
  const auto* set = set_of(machine);
  const auto* host = s_.host_of(api::identity_of(machine.metadata));
  if (!set) return refuse("it belongs to no MachineSet, so nothing would make another one");
  if (set->metadata.deleting()) return refuse("its MachineSet is being deleted");
  if (machine.metadata.annotations.has(api::annotation::delete_protection))
    return refuse("it has the annotation endstate.dev/delete-protection");
  if (!machine.spec.host_name.empty()) return refuse("spec.hostName asks for this Host");
  if (!host) return refuse("its Host isn't known");
  return std::nullopt;
}

std::optional<api::BlockedBy> RepairTally::forbid_ordered_replacement(const api::Machine& machine) const {
  if (auto why = by_machine(machine)) return why;
  const auto& host = *s_.host_of(api::identity_of(machine.metadata));
  if (s_.host_counts.free == 0) return blocked_by("Host", host.metadata.name, api::reason::no_spare_host, no_host_left);
  return by_quarantined(machine, s_.host_counts.quarantined - (is_quarantined(host) ? 1 : 0));
}

std::optional<api::BlockedBy> RepairTally::forbid_replacement(const api::Machine& machine) const {
  if (auto why = by_machine(machine)) return why;
  const auto* set = set_of(machine);
  const auto* host = s_.host_of(api::identity_of(machine.metadata));
  if (is_quarantined(*host)) return std::nullopt;  // it was counted when it was quarantined, and then the write of the order failed
  const auto& hosts = s_.host_counts;
  if (hosts.free <= quarantined_.size() + hosts.promised)
    return blocked_by("Host", host->metadata.name, api::reason::no_spare_host, no_host_left);
  if (const auto& selector = set->spec.template_.spec.host_selector; selector && !has_spare_host(*selector))
    return blocked_by(
        "Host", host->metadata.name, api::reason::no_spare_host,
        "no free Host that matches the hostSelector " + host_selector_text(*selector) + " is left for another Machine in its place");
  return by_quarantined(machine, hosts.quarantined + quarantined_.size());
}

RepairTally::Hold RepairTally::by_quarantined(const api::Machine& machine, std::size_t others) const {
  const auto& hosts = s_.host_counts;
  const auto total = static_cast<std::int64_t>(hosts.free + hosts.used + hosts.quarantined);
  const auto quarantined = static_cast<std::int64_t>(others);
  for (const auto& policy : policies_for(machine, s_.policies)) {
    const auto limit = limit_of(api::quarantined(policy->spec.limits), total);
    if (quarantined >= limit)
      return blocked_by("RepairPolicy", policy->metadata.name, api::reason::too_many_quarantined,
                        std::to_string(quarantined) + " Hosts are quarantined, and limits.quarantined is " + std::to_string(limit));
  }
  return std::nullopt;
}

void RepairTally::add_order(const api::Machine& machine) {
  if (!busy_.insert(&machine).second) return;
  for (auto& [policy, count] : counts_) count.active += api::matches(policy->spec.selector, machine.metadata.labels);
}

void RepairTally::add_replacement(const api::Machine& machine) {
  if (const auto* host = s_.host_of(api::identity_of(machine.metadata)); host && !is_quarantined(*host)) quarantined_.push_back(&machine);
  if (!was_in_service(machine)) creations().add_replacement(machine);
  if (deletions_) deletions_->add_order(machine);
}

void RepairTally::add_waiting(const Text& policy, const api::Repair& repair, const api::Machine& machine) {
  const int more = busy_.contains(&machine) ? -1 : may_displace(repair, s_.now) ? 1 : 0;
  for (auto& [known, count] : counts_)
    if (known->metadata.name == policy) count.waiting = std::max<std::int64_t>(0, count.waiting + more);
}

const PolicyCount& RepairTally::of(const api::RepairPolicy& policy) const {
  static const PolicyCount none{};
  const auto at = counts_.find(&policy);
  return at == counts_.end() ? none : at->second;
}

// Every other replacement that may claim one of the matching Hosts takes one. Those of other Clusters all may: their sets aren't known
// here.
bool RepairTally::has_spare_host(const api::LabelSelector& selector) const {
  auto matching = s_.free_hosts;
  std::erase_if(matching, [&, wanted = std::optional(selector)](const auto& host) { return !selects(wanted, *host); });
  const auto looks_elsewhere = [&](const api::Machine* machine) {
    const auto* set = machine ? set_of(*machine) : nullptr;
    return set && std::none_of(matching.begin(), matching.end(),
                               [&](const auto& host) { return selects(set->spec.template_.spec.host_selector, *host); });
  };
  auto elsewhere = static_cast<std::size_t>(std::count_if(quarantined_.begin(), quarantined_.end(), looks_elsewhere));
  for (const auto& repair : s_.repairs) elsewhere += is_replacing(*repair) && looks_elsewhere(s_.machine_of(repair->spec.subject));
  return matching.size() + elsewhere > s_.host_counts.promised + quarantined_.size();
}

const api::MachineSet* RepairTally::set_of(const api::Machine& machine) const {
  const auto* owner = machine.metadata.controller();
  if (!owner) return nullptr;
  const auto at = std::find_if(s_.sets.begin(), s_.sets.end(), [&](const auto& set) { return set->metadata.uid == owner->uid; });
  return at == s_.sets.end() ? nullptr : at->get();
}

}  // namespace endstate::repair
