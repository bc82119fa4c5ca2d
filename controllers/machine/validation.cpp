// A host that is new to a Machine, or whose Repair has kept pods away, must pass a check before its Node is opened. The agent runs the
// check (src/agent/converge/validation.hpp), and the gate ValidationOK waits for it, and then for the Job of its set.
//
// The gate exists only from then until the Node is open. Later faults are symptoms, and keep no Node closed after an update. An agent that
// doesn't report the condition can't check its host, and isn't waited for.
#include <algorithm>
#include <format>

#include "apis/v1alpha1/reasons/hardware.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/machine/pass.hpp"

namespace endstate::machine {
namespace {

const Condition* reported_validation(const Pass& p) {
  return p.assignment ? find_condition(p.assignment->status.conditions, api::validation::condition) : nullptr;
}
std::string_view asked_validation(const Pass& p) { return p.assignment->metadata.annotations.get(api::validation::annotation); }

// Returns the id of the check that is due because an isolation has just ended, or "". The stored condition Isolated is the memory of that.
std::string due_after_repair(const Pass& p) {
  const auto* isolated = find_condition(p.machine.status.conditions, api::condition::isolated);
  if (!isolated || is_isolated_for_repair(p) || !p.in_service || p.machine.metadata.deleting() || !reported_validation(p)) return {};
  return "after the repair of " + reconcile::format_rfc3339(isolated->last_transition_time);
}

}  // namespace

std::optional<Gate> validation_gate(Pass& p) {
  const auto* reported = reported_validation(p);
  if (!reported || is_open(p)) return std::nullopt;
  const auto due = due_after_repair(p);
  const auto id = due.empty() ? asked_validation(p) : std::string_view(due);
  const auto* stored = find_condition(p.machine.status.conditions, api::validation::condition);
  const bool is_held = stored && (stored->reason == reason::validating || stored->reason == reason::validation_failed ||
                                  stored->reason == reason::validation_refused);
  if (id.empty() || (p.in_service && due.empty() && !is_held)) return std::nullopt;
  const auto gate = [&](ConditionStatus status, std::string_view why, std::string_view message) {
    return Gate{api::validation::condition, status, why, message};
  };
  if (const auto* lost = p.in.host ? find_condition(p.in.host->status.conditions, reason::part_lost) : nullptr)
    return gate(ConditionStatus::false_, reason::validation_failed, lost->message);
  const auto about = api::validation::about(id);
  if (!reported->message.view().starts_with(about) || p.silent() || reported->status == ConditionStatus::unknown)
    return gate(ConditionStatus::unknown, reason::validating, "the host hasn't passed its " + about + " yet");
  const bool has_passed = reported->status == ConditionStatus::true_;
  if (has_passed && p.in.set && p.in.set->spec.validation) return validation_by_job(p, about);
  return gate(has_passed ? ConditionStatus::true_ : ConditionStatus::false_, has_passed ? reason::validated : reason::validation_failed,
              reported->message);
}

void ask_for_validation(Pass& p) {
  const auto due = due_after_repair(p);
  if (due.empty() || asked_validation(p) == due) return;
  p.condition(api::condition::isolated, ConditionStatus::true_, reason::repairing, "its Repair has ended, and the host is checked next");
  if (std::ranges::any_of(p.out.actions, [](const auto& a) { return a.kind == &reconcile::kind_of<api::HostAssignment>; })) return;
  auto action = reconcile::write::annotate(reconcile::kind_of<api::HostAssignment>, p.assignment->metadata, api::validation::annotation,
                                           due, std::format("check host {} before it takes pods", p.assignment->spec.node_name.view()));
  action.cluster = p.in.connection;
  p.out.actions.push_back(std::move(action));
}

}  // namespace endstate::machine
