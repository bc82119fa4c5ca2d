#include "controllers/machine_set/preview/begin.hpp"

#include <algorithm>
#include <cstddef>
#include <initializer_list>
#include <map>
#include <optional>
#include <string_view>
#include <vector>

#include "controllers/common/machine_state.hpp"
#include "controllers/common/package_change.hpp"
#include "controllers/machine_set/preview/work.hpp"
#include "controllers/machine_set/preview/world_view.hpp"
#include "controllers/machine_set/revisions.hpp"
#include "controllers/machine_set/settings/size.hpp"
#include "controllers/model/verdict.hpp"

namespace endstate::machine_set {
namespace {

using api::OperationType;
using std::chrono::seconds;

constexpr auto shortest_operation = seconds(1);

// Returns the median time of the machines' last operations of these types.
std::optional<seconds> median(const std::vector<Ref<api::Machine>>& machines, std::initializer_list<OperationType> types) {
  std::vector<seconds> all;
  for (const auto& m : machines) {
    const auto& last = m->status.last_operation;
    if (!last || last->result != api::OperationResult::succeeded || last->start_time == WallTime{} || last->end_time < last->start_time)
      continue;
    if (std::find(types.begin(), types.end(), last->type) == types.end()) continue;
    all.push_back(std::max(shortest_operation, std::chrono::duration_cast<seconds>(last->end_time - last->start_time)));
  }
  if (all.empty()) return std::nullopt;
  const auto middle = all.begin() + static_cast<std::ptrdiff_t>(all.size() / 2);
  std::nth_element(all.begin(), middle, all.end());
  return *middle;
}

// Returns whether a package that comes wants the machine to be drained, or one that goes wants it to be rebooted.
bool will_drain(const PreviewInput& in) {
  if (!in.packages) return false;
  std::map<std::string_view, const api::MachinePackageVersion*> by_name;
  for (const auto& p : *in.packages) by_name[p->metadata.name.view()] = p.get();
  std::map<std::string_view, std::string_view> had;  // version -> its slot
  for (const auto& r : in.revisions)
    if (r.hash == in.set->status.current_revision)
      for (const auto& slot : r.template_.spec.packages) had.emplace(slot.version_ref.name.view(), slot.name.view());
  const auto& wanted = in.set->spec.template_.spec.packages;
  for (const auto& [version, its_slot] : had) {
    const auto old = by_name.find(version);
    const bool stays = std::ranges::any_of(wanted, [&, name = version](const auto& slot) { return slot.version_ref.name == name; });
    if (!stays && old != by_name.end() && disruption(old->second->spec) == api::Disruption::reboot) return true;
  }
  for (const auto& slot : wanted) {
    const auto it = by_name.find(slot.version_ref.name.view());
    if (had.contains(slot.version_ref.name.view()) || it == by_name.end()) continue;
    if (disruption(it->second->spec) >= api::Disruption::drain) return true;
    for (const auto& [version, its_slot] : had) {
      const auto old = by_name.find(version);
      if (old == by_name.end() || (slot.name != its_slot && old->second->spec.package_name != it->second->spec.package_name)) continue;
      if (minor_change_disruption(old->second->spec, it->second->spec) >= api::Disruption::drain) return true;
    }
  }
  return false;
}

PreviewTimes expected_times(const PreviewInput& in) {
  const auto expected = [&](std::initializer_list<OperationType> types, seconds otherwise) {
    return in.machine_time ? *in.machine_time : median(in.machines, types).value_or(otherwise);
  };
  const bool drains = will_drain(in);
  return {.update =
              expected({OperationType::update, OperationType::rollback}, default_machine_time + (drains ? default_drain_time : seconds(0))),
          .create = expected({OperationType::create}, default_machine_time),
          .remove = expected({OperationType::delete_}, default_machine_time),
          .drains = drains};
}

// No query is answered in a simulation, so an analysis is replaced by a pause of the same length.
void take_out_analysis(api::Rollout& rollout) {
  for (auto& step : rollout.steps) {
    if (!step.analysis) continue;
    const auto takes = analysis_time(*step.analysis);
    step.analysis.reset();
    if (takes == seconds(0)) continue;
    if (!step.pause) step.pause = api::Pause{};
    if (step.pause->type == api::PauseType::duration) step.pause->seconds = step.pause->seconds.value_or(seconds(0)) + takes;
  }
}

}  // namespace

seconds analysis_time(const api::Analysis& a) {
  seconds longest{0};
  for (const auto& check : a.checks) longest = std::max(longest, api::interval(check) * api::count(check));
  return longest;
}

PreviewWorld begin_world(const PreviewInput& in) {
  PreviewWorld w{.in = in,
                 .set = *in.set,
                 .now = in.now,
                 .takes = expected_times(in),
                 .orphans = in.orphans,
                 .revisions = in.revisions,
                 .free_hosts = in.free_hosts,
                 .ledger = in.ledger};
  if (!in.exists) w.set.metadata.uid = "preview";
  // The simulation assumes that the API server won't refuse again what it refuses now.
  std::erase_if(w.set.status.conditions, [](const api::Condition& c) { return c.type == api::condition::replica_failure; });
  for (const auto& name : in.taken_names) w.taken_names.insert(name.view());
  for (const auto& m : in.machines) w.machines[m->metadata.name].object = m;
  w.set.spec.replicas = replicas_of(snapshot_of(w));
  const auto s = snapshot_of(w);
  const auto facts = judge(s, plan_revisions(s));
  for (const auto* some : {&facts.live, &facts.deleting})
    for (const auto& fact : *some) adopt(w, fact);
  w.set.spec.paused.reset();
  w.set.metadata.annotations.erase(api::annotation::paused);
  take_out_analysis(w.set.spec.rollout);
  return w;
}

void adopt(PreviewWorld& w, const MachineFact& fact) {
  auto& machine = w.machines.at(fact.machine->metadata.name);
  machine.unresponsive = fact.paused || (fact.has_host && !fact.reachable);
  const auto& m = *machine.object;
  const auto& st = m.status;
  if (st.operation) {
    machine.type = st.operation->type;
    return work_until(w, machine, std::max<WallTime>(w.now + shortest_operation, st.operation->start_time + w.takes.of(machine.type)));
  }
  if (m.metadata.deleting()) return wait_for_permit(w, machine, OperationType::delete_);
  const auto wanted = desired_revision(m);
  const auto& last = st.last_operation;
  const bool failed = last && last->revision == wanted && last->result != api::OperationResult::succeeded &&
                      last->result != api::OperationResult::superseded;
  if (failed || st.revision == wanted) return;
  wait_for_permit(w, machine, was_in_service(m) ? way_of(w, m) : OperationType::create);
}

}  // namespace endstate::machine_set
