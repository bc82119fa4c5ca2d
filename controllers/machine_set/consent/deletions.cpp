#include "controllers/machine_set/consent/deletions.hpp"

#include <algorithm>
#include <memory>
#include <unordered_set>
#include <utility>

#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/reasons/guard.hpp"
#include "controllers/common/machine_permit.hpp"
#include "controllers/guard/plan.hpp"
#include "controllers/guard/unreadable.hpp"
#include "controllers/machine_set/settings/size.hpp"
#include "controllers/model/consent.hpp"

namespace endstate::machine_set {
namespace {

using MachineNames = std::unordered_set<std::string_view>;

constexpr std::chrono::seconds soonest_forecast{1}, latest_forecast{10};

// The guard is shown the set and these machines as they would be after this pass.
guard::GuardSnapshot guard_after_deleting(const MachineSetSnapshot& s, const Ref<api::MachineSet>& set, const MachineNames& names) {
  const auto& in = *s.budgets;
  guard::GuardSnapshot out{.cluster = {s.set->metadata.name_space, s.set->spec.cluster_name},
                           .budgets = in.budgets,
                           .machines = in.cluster_machines,
                           .ledger = in.ledger ? in.ledger->status : api::GuardLedgerStatus{},
                           .zones = in.zones,
                           .own = true,  // whether the ledger can be trusted, the guard finds out when it is asked
                           .break_glass = s.cluster.break_glass,
                           .now = s.now};
  guard::set_unreadable_apart(out);
  out.sets = in.cluster_sets;
  out.sets.push_back(set);  // it replaces what the cache has of it
  for (auto& m : out.machines) {
    if (!names.contains(m->metadata.name.view())) continue;
    auto copy = std::make_shared<api::Machine>(*m);
    copy->metadata.deletion_timestamp = s.now;
    m = std::move(copy);
  }
  return out;
}

// Machines that are deleted already and wait for the guard are before the others in line.
std::vector<reconcile::PermitRequest> deletion_requests(const MachineSetSnapshot& s, const api::MachineSet& set, const Facts& facts,
                                                        const std::vector<reconcile::Action>& actions) {
  std::vector<reconcile::PermitRequest> out;
  const auto ask = [&](const api::Machine& m) {
    const bool is_given_back = m.metadata.annotations.has(api::kubeadm::orphan);
    out.push_back(machine_permit(m, nullptr, api::operation::machine_delete, is_given_back ? api::kubeadm::giving_back : "", 0, s.now));
    out.back().way_back = deletes_on_way_back(set, m);
  };
  for (const auto& f : facts.deleting) {
    const auto& st = f.machine->status;
    const bool has_begun = st.operation && st.operation->type == api::OperationType::delete_;
    if (f.has_node && !has_begun && !f.paused && (!st.blocked_by || st.blocked_by->kind == "ChangeBudget")) ask(*f.machine);
  }
  for (const auto& a : actions) {
    if (!deletes_machine(a)) continue;
    const auto f = std::ranges::find_if(facts.live, [&](const MachineFact& x) { return x.machine->metadata.name == a.name; });
    if (f != facts.live.end() && f->has_node) ask(*f->machine);  // one that was never in service is no loss
  }
  return out;
}

// An autoscaler marks a Machine and then scales its set, and the news of the second may come first. So it gets one more pass.
bool waits_for_marks(const MachineSetSnapshot& s) {
  return is_autoscaled(*s.set) && s.set->status.observed_generation != s.set->metadata.generation;
}

}  // namespace

bool deletes_machine(const reconcile::Action& a) {
  return a.kind == &reconcile::kind_of<api::Machine> && a.get<reconcile::write::Delete>();
}

void mark_deletions(const MachineSetSnapshot& s, std::vector<reconcile::Action>& actions) {
  std::vector<reconcile::Action> marks;
  for (auto& a : actions) {
    if (!deletes_machine(a)) continue;
    const auto& machine = **std::ranges::find(s.machines, a.name, [](const auto& m) { return m->metadata.name; });
    if (!machine.status.host_ref || machine.metadata.annotations.has(api::annotation::deleted_by_set)) continue;
    marks.push_back(reconcile::write::annotate(*a.kind, machine.metadata, api::annotation::deleted_by_set, "true", "its set deletes it"));
    marks.back().resource_version = std::exchange(a.resource_version, {});  // the deletion follows only if this write succeeds
  }
  actions.insert(actions.begin(), marks.begin(), marks.end());
}

HeldDeletions hold_deletions(const MachineSetSnapshot& s, const Facts& facts, const RolloutPlan& rollout,
                             std::vector<reconcile::Action>& actions) {
  MachineNames names, held;
  for (const auto& a : actions)
    if (deletes_machine(a)) names.insert(a.name.view());
  if (names.empty()) return {};
  if (waits_for_marks(s)) {
    std::erase_if(actions, deletes_machine);
    return {.why = {}, .again = soonest_forecast};
  }
  if (!s.budgets) return {};
  const auto set = std::make_shared<api::MachineSet>(*s.set);
  set->status.rollout = rollout.status;
  set->status.current_revision = rollout.current;
  const auto requests = deletion_requests(s, *set, facts, actions);
  const auto decision = guard::decide(guard_after_deleting(s, set, names), requests);
  HeldDeletions out;
  for (std::size_t i = 0; i < requests.size(); ++i) {
    const auto* no = std::get_if<reconcile::Refused>(&decision.verdicts[i]);
    const auto& name = requests[i].subject.name;
    // Only the guard itself has the latest answers to a breaker's checks.
    if (!no || no->reason == api::reason::metrics_unknown || !names.contains(name.view())) continue;
    held.insert(name.view());
    reconcile::look_again(out.again,
                          std::clamp(std::chrono::ceil<std::chrono::seconds>(no->retry_after), soonest_forecast, latest_forecast));
    if (!out.why) out.why = Problem{no->reason, "the deletion of machine " + name.str() + " waits: " + no->message, no->kind, no->name};
  }
  std::erase_if(actions, [&](const reconcile::Action& a) { return deletes_machine(a) && held.contains(a.name.view()); });
  return out;
}

}  // namespace endstate::machine_set
