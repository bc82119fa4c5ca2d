#include "controllers/model/verdict.hpp"

#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"

namespace endstate {
namespace {

using v1alpha1::Condition, v1alpha1::ConditionStatus;

// Unlike ==, this always compiles to a few comparisons of words for a name that is a constant.
[[gnu::always_inline]] inline bool is_named(std::string_view type, std::string_view name) {
  return type.size() == name.size() && __builtin_memcmp(type.data(), name.data(), name.size()) == 0;
}

// Found in one pass, because a set judges 10,000 machines in each of its own.
struct VerdictConditions {
  const Condition *ready = nullptr, *node_ready = nullptr, *agent_alive = nullptr, *scheduling_open = nullptr, *cordoned = nullptr,
                  *replacement_wanted = nullptr, *maintenance = nullptr;

  explicit VerdictConditions(const v1alpha1::MachineStatus& status) {
    namespace types = v1alpha1::condition;
    for (const auto& c : status.conditions) {
      const auto type = c.type.view();
      if (is_named(type, types::ready))
        ready = &c;
      else if (is_named(type, types::node_ready))
        node_ready = &c;
      else if (is_named(type, types::agent_alive))
        agent_alive = &c;
      else if (is_named(type, types::scheduling_open))
        scheduling_open = &c;
      else if (is_named(type, types::cordoned))
        cordoned = &c;
      else if (is_named(type, types::replacement_wanted))
        replacement_wanted = &c;
      else if (is_named(type, types::maintenance))
        maintenance = &c;
    }
  }
};

bool says(const Condition* c, ConditionStatus status) { return c != nullptr && c->status == status; }

bool tells_of_silence(const Condition* c) {
  return c != nullptr && c->status != ConditionStatus::true_ &&
         (c->reason == v1alpha1::reason::agent_silent || c->reason == v1alpha1::reason::host_lost);
}

bool finishes_late(const v1alpha1::MachineStatus& status, const Condition& ready) {
  const auto& last = status.last_operation;
  if (!last || last->result == v1alpha1::OperationResult::succeeded) return false;
  return ready.reason == v1alpha1::reason::packages_pending ||
         (ready.reason == v1alpha1::reason::waiting_for_agent && last->result == v1alpha1::OperationResult::lost);
}

// The condition Ready names only the worst gate.
MachineCause cause_in(const Condition& ready, bool has_operation) {
  namespace why = v1alpha1::reason;
  if (tells_of_silence(&ready)) return MachineCause::agent_silent;
  if (ready.status != ConditionStatus::false_) {
    if (ready.reason == why::node_unhealthy) return MachineCause::unreachable;
    return ready.reason == why::connection_lost ? MachineCause::out_of_sight : MachineCause::gate_unknown;
  }
  if (ready.reason == why::node_unhealthy) return MachineCause::node_not_ready;
  if (ready.reason == why::packages_pending) return MachineCause::unconfirmed;
  if (ready.reason != why::progressing && ready.reason != why::scheduling_closed && ready.reason != why::deleting)
    return MachineCause::gate;
  return has_operation ? MachineCause::operation : MachineCause::closed;
}

constexpr MachineCauses mere_doubts{MachineCause::out_of_sight, MachineCause::no_status, MachineCause::gate_unknown,
                                    MachineCause::unconfirmed};

void add_why_not_ready(const v1alpha1::MachineStatus& status, const VerdictConditions& has, MachineVerdict& out) {
  const auto cause = cause_in(*has.ready, status.operation.has_value());
  const bool is_of_node = has.node_ready != nullptr && has.node_ready->status != ConditionStatus::true_ &&
                          has.node_ready->reason == has.ready->reason && cause != MachineCause::out_of_sight;
  if (!is_of_node) out.causes.add(cause);
  out.fails = cause == MachineCause::unconfirmed || !mere_doubts.has(cause);
  if (finishes_late(status, *has.ready)) out.causes.add(MachineCause::finishes_late);
  if (says(has.scheduling_open, ConditionStatus::false_) && !out.causes.has(MachineCause::cordoned)) out.causes.add(MachineCause::closed);
  if (says(has.node_ready, ConditionStatus::false_)) out.causes.add(MachineCause::node_not_ready);
  if (says(has.node_ready, ConditionStatus::unknown) && has.node_ready->reason != v1alpha1::reason::connection_lost)
    out.causes.add(MachineCause::unreachable);
}

}  // namespace

MachineVerdict verdict_of(const v1alpha1::Machine& machine, bool has_installed_host) {
  const auto& status = machine.status;
  if (lacks_status(machine) && (has_installed_host || machine.metadata.generation > 1))
    return {.state = MachineState::unknown, .causes = {MachineCause::no_status}};

  const VerdictConditions has(status);
  MachineVerdict out{.wants_replacement = says(has.replacement_wanted, ConditionStatus::true_), .ready = has.ready};
  out.in_maintenance = has.maintenance != nullptr;
  if (status.operation) out.causes.add(MachineCause::operation);
  if (says(has.cordoned, ConditionStatus::true_)) out.causes.add(MachineCause::cordoned);
  if (tells_of_silence(has.agent_alive)) out.causes.add(MachineCause::agent_silent);
  if (has.ready != nullptr && !out.is_ready()) add_why_not_ready(status, has, out);

  if (!was_in_service(machine))
    out.state = MachineState::never_opened;
  else if (status.operation && status.operation->type == v1alpha1::OperationType::delete_)
    out.state = MachineState::leaving;
  else if (out.causes.empty())
    out.state = MachineState::serving;
  else
    out.state = out.causes.are_within(mere_doubts) ? MachineState::unknown : MachineState::out;
  return out;
}

const Condition* held_drain(const v1alpha1::MachineStatus& status) {
  const auto* drained = status.operation ? reconcile::find_condition(status.conditions, v1alpha1::condition::drained) : nullptr;
  return drained != nullptr && drained->reason == v1alpha1::reason::drain_held ? drained : nullptr;
}

// The machine loop sets a message for every other cause (controllers/machine/plan_status.cpp).
bool is_closed_for_gate(const v1alpha1::Machine& machine) {
  const auto* open = reconcile::find_condition(machine.status.conditions, v1alpha1::condition::scheduling_open);
  return says(open, ConditionStatus::false_) && open->reason == v1alpha1::reason::scheduling_closed && open->message.empty();
}

}  // namespace endstate
