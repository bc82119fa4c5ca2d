#include "controllers/machine_set/checks/audit.hpp"

#include <algorithm>

#include "controllers/common/cut.hpp"
#include "controllers/machine_set/checks/analysis.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::machine_set {
namespace {

using api::ChangeResult;

const api::TemplateSlot* slot_of(const std::vector<api::TemplateSlot>& slots, const Text& name) {
  for (const auto& s : slots)
    if (s.name == name) return &s;
  return nullptr;
}

std::size_t bytes_of(const std::vector<api::ChangeRecord>& history) { return reconcile::encode(history).size(); }

}  // namespace

reconcile::Query ask_editor(const api::MachineSet& set) {
  return {.id = std::string(editor_question),
          .resource = reconcile::kind_of<api::MachineSet>.resource,
          .name_space = set.metadata.name_space.str(),
          .name = set.metadata.name.str(),
          .max_age = std::chrono::seconds(60)};
}

std::string change_text(const Revision* from, const Revision& to) {
  std::string out;
  const auto add = [&](std::string_view a, std::string_view b = {}, std::string_view c = {}, std::string_view d = {}) {
    out.append(out.empty() ? "" : ", ").append(a).append(b).append(c).append(d);
  };
  if (!from) return out;
  const auto &a = from->template_.spec, &b = to.template_.spec;
  for (const auto& slot : b.packages) {
    const auto* had = slot_of(a.packages, slot.name);
    if (!had)
      add(slot.name, ": none -> ", slot.version_ref.name);
    else if (!(had->version_ref == slot.version_ref))
      add(slot.name, ": ", had->version_ref.name, " -> " + slot.version_ref.name.str());
    else if (!(*had == slot))
      add(slot.name, ": its settings");
  }
  for (const auto& slot : a.packages)
    if (!slot_of(b.packages, slot.name)) add(slot.name, ": ", slot.version_ref.name, " -> none");
  if (!(a.readiness_gates == b.readiness_gates)) add("readinessGates");
  if (!(a.taints == b.taints)) add("taints");
  if (!(a.labels == b.labels)) add("labels");
  if (!(a.deletion == b.deletion)) add("deletion");
  if (!(from->template_.metadata == to.template_.metadata)) add("the Machines' labels or annotations");
  if (out.empty()) out = "the order of the packages";
  return std::string(cut(out, 1024));
}

std::int64_t permits_seen(const Facts& facts, const Text& revision, WallTime since) {
  const auto granted = [&](const MachineFact& f) {
    const auto& st = f.machine->status;
    if (st.operation && st.operation->revision == revision && !st.operation->id.empty()) return true;
    const auto& last = st.last_operation;
    return last && last->revision == revision && last->start_time >= since;
  };
  return std::count_if(facts.live.begin(), facts.live.end(), granted) +
         std::count_if(facts.deleting.begin(), facts.deleting.end(), granted);
}

std::string by_whom(const api::ChangeRecord& change) {
  return change.field_manager.empty() ? std::string() : " (asked for by " + change.field_manager.str() + ")";
}

void trim_history(std::vector<api::ChangeRecord>& history) {
  if (history.size() > max_changes) history.erase(history.begin(), history.end() - static_cast<std::ptrdiff_t>(max_changes));
  auto bytes = bytes_of(history);
  // Older changes are shortened first.
  const auto shorten = [&](auto&& drop) {
    for (auto& change : history) {
      if (bytes <= max_history_bytes) return;
      const auto before = reconcile::encode(change).size();
      drop(change);
      bytes -= before - std::min(before, reconcile::encode(change).size());
    }
  };
  shorten([](api::ChangeRecord& c) {
    for (auto& s : c.steps) {
      s.metrics.clear();
      s.probes.clear();
    }
  });
  shorten([](api::ChangeRecord& c) { c.steps.clear(); });
  while (history.size() > 1 && bytes_of(history) > max_history_bytes) history.erase(history.begin());
}

void record_step(RolloutPlan& rollout, std::string_view result, WallTime now) {
  const auto& st = rollout.status;
  if (st.step.empty() || rollout.history.empty() || !(rollout.history.back().revision == st.revision)) return;
  auto& steps = rollout.history.back().steps;
  if (!steps.empty() && steps.back().name == st.step) return;  // every pass at a partition ends the step again
  if (steps.size() < 20) {
    steps.push_back({.name = st.step, .updated = st.updated, .failed = st.failed, .start_time = st.step_start_time, .end_time = now});
    record_analysis(steps.back(), st.analysis);
  }
  rollout.metrics.push_back({.name = "rollout_steps_total",
                             .help = "Steps of rollouts by how they ended.",
                             .label = "result",
                             .value = result,
                             .duration = std::nullopt});
}

void end_change(RolloutPlan& rollout, ChangeResult result, std::string_view why, WallTime now) {
  if (rollout.history.empty()) return;
  auto& last = rollout.history.back();
  if (last.result != ChangeResult::none && !(last.result == ChangeResult::rejected && result == ChangeResult::rolled_back)) return;
  if (result == ChangeResult::superseded) record_step(rollout, "Superseded", now);
  last.result = result;
  last.message = cut(why, 1024);
  last.end_time = now;
  rollout.metrics.push_back({.name = "rollouts_ended_total",
                             .help = "Changes of MachineSets by their end; one that is rejected and goes back ends twice.",
                             .label = "result",
                             .value = reconcile::name_of(result),
                             .duration = std::nullopt});
  rollout.metrics.push_back({.name = "rollout_duration_seconds",
                             .help = "From the beginning of a change to its end.",
                             .label = "result",
                             .value = reconcile::name_of(result),
                             .duration = last.end_time - last.start_time});
  trim_history(rollout.history);  // it comes last, because it may move what `last` refers to
}

}  // namespace endstate::machine_set
