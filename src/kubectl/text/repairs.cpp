#include "src/kubectl/text/repairs.hpp"

#include <algorithm>
#include <map>
#include <tuple>
#include <utility>

#include "apis/v1alpha1/identity.hpp"
#include "src/kubectl/text/describe.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using api::RepairPhase;
using reconcile::name_of, reconcile::Ref, reconcile::Text, reconcile::WallTime;

constexpr std::size_t max_tries_shown = 10;  // of Repair.status.history, the newest

// A phase that only a newer operator knows comes with the open ones.
int urgency(RepairPhase phase) {
  if (phase == RepairPhase::needs_human) return 0;
  if (phase == RepairPhase::running) return 1;
  return is_final(phase) ? 3 : 2;
}

// A Repair has no status at first.
WallTime start_of(const api::Repair& r) {
  return r.status.start_time == WallTime{} ? r.metadata.creation_timestamp.value_or(WallTime{}) : r.status.start_time;
}

std::string subject_text(const api::Repair& r) {
  const auto& s = r.spec.subject;
  return (s.kind == api::RepairSubjectKind::control_plane_replica ? r.spec.cluster_name.str() + "/" : "") + s.name.str();
}

// Returns the rule that was applied or, for a control plane, which has no rules, the signs.
std::string fault_text(const api::Repair& r) {
  if (!r.spec.rule.empty()) return r.spec.rule.str();
  std::string out;
  for (const auto& s : r.spec.signs) out.append(out.empty() ? "" : ",").append(s.type.view());
  return out.empty() ? "-" : out;
}

std::string with_message(const Text& reason, const Text& message) {
  return reason.str() + (reason.empty() || message.empty() ? "" : ": ") + message.str();
}

std::string sign_text(const api::MachineSign& s, WallTime now) {
  const auto why = with_message(s.reason, s.message);
  return "symptom " + s.type.str() + " " + std::string(name_of(s.status)) + " for " + age(s.since, now) + " (" +
         std::string(name_of(s.source)) + ")" + (why.empty() ? "" : ": " + why);
}

// Returns how far the Machine is with the order for the current step.
std::string order_text(const api::RepairOrder& order, WallTime now) {
  if (order.start_time == WallTime{}) return "ordered, and waits for its permit";
  if (order.end_time == WallTime{}) return "under way for " + age(order.start_time, now);
  return "done " + age(order.end_time, now) + " ago; its symptoms must go now";
}

void add_steps(const api::Repair& r, WallTime now, TextTree& root) {
  const auto& st = r.status;
  if (r.spec.workflow.empty()) return;
  auto& steps = root.add("steps");
  for (std::size_t i = 0; i < r.spec.workflow.size(); ++i) {
    const auto& step = r.spec.workflow[i];
    const bool here = static_cast<std::int64_t>(i) == st.position && !is_final(st.phase);
    std::string line = std::string(here ? "> " : "  ") + std::string(name_of(step.step)) + (step.slot.empty() ? "" : " " + step.slot.str());
    if (here && api::tries(step) > 1) line += ", try " + std::to_string(st.attempt + 1) + " of " + std::to_string(api::tries(step));
    if (here && st.order) line += ": " + order_text(*st.order, now);
    steps.add(std::move(line));
  }
}

void add_tries(const api::Repair& r, WallTime now, TextTree& root) {
  const auto& all = r.status.history;
  if (all.empty()) return;
  auto& node = root.add("what was tried");
  for (std::size_t i = all.size(); i-- > 0 && node.below.size() < max_tries_shown;) {
    const auto& t = all[i];
    node.add(std::string(name_of(t.step)) + " " + (t.result == api::StepResult::none ? "began" : std::string(name_of(t.result))) + " " +
             age(t.end_time == WallTime{} ? t.start_time : t.end_time, now) + " ago" + (t.message.empty() ? "" : ": " + t.message.str()));
  }
}

}  // namespace

TextTree tree_of_case(const api::Repair& r, WallTime now) {
  const auto& st = r.status;
  TextTree root{"Repair " + r.metadata.name.str() + ": " + std::string(name_of(st.phase)) + " for " +
                age(st.phase_time == WallTime{} ? start_of(r) : st.phase_time, now)};
  if (!r.spec.rule.empty())
    root.add("by rule " + r.spec.rule.str() + (r.spec.policy_ref ? " of RepairPolicy " + r.spec.policy_ref->name.str() : "") +
             (r.spec.requested_by.empty() ? "" : ", because a user asked for it"));
  if (st.blocked_by) root.add(blocked_text(*st.blocked_by, now));
  if (st.acknowledged) root.add("acknowledged " + age(st.acknowledged->time, now) + " ago: " + st.acknowledged->text.str());
  if (st.phase == RepairPhase::needs_human)
    root.add("to go on with the next step: kubectl endstate repair release " + r.metadata.name.str());
  if (st.isolated) root.add("no new pods are scheduled on its Node");
  add_steps(r, now, root);
  add_tries(r, now, root);
  return root;
}

TextTree tree_of(const api::Repair& r, WallTime now) {
  auto root = tree_of_case(r, now);
  root.text.insert(std::string_view("Repair ").size(), r.metadata.name_space.str() + "/");
  TextTree subject{"of " + std::string(name_of(r.spec.subject.kind)) + " " + subject_text(r) + " in cluster " + r.spec.cluster_name.str()};
  for (const auto& s : r.spec.signs) subject.add(sign_text(s, now));
  root.below.insert(root.below.begin(), std::move(subject));
  add_all_conditions(r.metadata, r.status.conditions, now, root);
  return root;
}

void sort_repairs(std::vector<Ref<api::Repair>>& repairs) {
  const auto place = [](const api::Repair& r) { return std::tuple(urgency(r.status.phase), start_of(r), r.metadata.key()); };
  std::sort(repairs.begin(), repairs.end(), [&](const auto& a, const auto& b) { return place(*a) < place(*b); });
}

bool has_rebooted(const api::Repair& repair) {
  return repair.status.phase == api::RepairPhase::recovered && std::ranges::any_of(repair.status.history, [](const api::RepairRecord& r) {
           return r.step == api::RepairStepType::reboot && r.result == api::StepResult::succeeded;
         });
}

const api::Repair* open_repair_in(const std::vector<Ref<api::Repair>>& repairs, const api::Machine& machine) {
  const api::Repair* found = nullptr;
  for (const auto& r : repairs) {
    const bool is_its =
        r->spec.subject.kind == api::RepairSubjectKind::machine && r->spec.subject.uid == api::identity_of(machine.metadata);
    if (!is_its || is_final(r->status.phase)) continue;
    if (found == nullptr || r->metadata.name < found->metadata.name) found = r.get();
  }
  return found;
}

std::string repair_table(const std::vector<Ref<api::Repair>>& repairs, WallTime now, bool with_namespace) {
  std::vector<std::vector<std::string>> rows{{"NAME", "SUBJECT", "FAULT", "PHASE", "STEP", "SINCE", "WAITS FOR"}};
  for (const auto& r : repairs) {
    const auto& st = r->status;
    std::string waits = st.blocked_by ? with_message(st.blocked_by->reason, st.blocked_by->message) : "-";
    if (st.acknowledged) waits += " (acknowledged: " + st.acknowledged->text.str() + ")";
    rows.push_back({r->metadata.name.str(), subject_text(*r), fault_text(*r), std::string(name_of(st.phase)),
                    st.step ? std::string(name_of(*st.step)) : "-", age(start_of(*r), now), std::move(waits)});
    if (with_namespace) rows.back().insert(rows.back().begin(), r->metadata.name_space.str());
  }
  if (with_namespace) rows.front().insert(rows.front().begin(), "NAMESPACE");
  return table(rows);
}

std::string case_text(const api::Machine& machine, const api::Repair* repair, WallTime now) {
  std::vector<TextTree> first;
  for (const auto& s : machine.status.signs)
    if (s.source != api::SignSource::user) first.push_back({sign_text(s, now)});
  if (repair == nullptr && first.empty()) return {};
  TextTree root = repair ? tree_of_case(*repair, now) : TextTree{"What is wrong with it (no Repair is open)"};
  if (first.empty())
    first.push_back({"has no symptoms" + (repair->status.well_time == WallTime{} ? "" : " for " + age(repair->status.well_time, now))});
  root.below.insert(root.below.begin(), first.begin(), first.end());
  return draw(root);
}

std::string repair_summary(const std::vector<Ref<api::Repair>>& repairs) {
  std::int64_t people = 0, running = 0, held = 0;
  std::map<Text, std::int64_t> reasons;
  for (const auto& r : repairs) {
    const auto& st = r->status;
    if (is_final(st.phase)) continue;
    if (st.phase == RepairPhase::needs_human) {
      ++people;
    } else if (st.phase == RepairPhase::running) {
      ++running;
    } else {
      ++held;
      if (st.blocked_by) ++reasons[st.blocked_by->reason];
    }
  }
  std::string out;
  const auto add = [&](std::int64_t n, const char* one, const char* many) {
    if (n == 0) return;
    out += (out.empty() ? counted(n, "repair") : ", " + std::to_string(n)) + (n == 1 ? one : many);
  };
  add(people, " needs a person", " need a person");
  add(running, " runs", " run");
  add(held, " is held", " are held");
  std::vector<std::pair<std::int64_t, Text>> most;  // the most frequent reason first
  most.reserve(reasons.size());
  for (const auto& [reason, n] : reasons) most.emplace_back(-n, reason);
  std::sort(most.begin(), most.end());
  for (std::size_t i = 0; i < most.size(); ++i) out += (i == 0 ? " (" : ", ") + std::to_string(-most[i].first) + " " + most[i].second.str();
  return most.empty() ? out : out + ")";
}

}  // namespace endstate::kubectl
