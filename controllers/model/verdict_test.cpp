#include "controllers/model/verdict.hpp"

#include <catch2/catch.hpp>

using namespace endstate;
using v1alpha1::ConditionStatus;

namespace {

v1alpha1::Machine machine_with(std::initializer_list<v1alpha1::Condition> conditions) {
  v1alpha1::Machine m;
  m.status.node_ref = v1alpha1::UidRef{};
  m.status.conditions = conditions;
  return m;
}

const v1alpha1::Condition is_ready{"Ready", ConditionStatus::true_, "Ready"};

}  // namespace

TEST_CASE("a machine is out only if it takes no pods for certain", "[model]") {
  using enum MachineCause;
  struct Row {
    ConditionStatus ready;
    const char* reason;
    MachineState state;
    MachineCause cause;
    bool fails;
  };
  const auto row = GENERATE(Row{ConditionStatus::false_, "NodeUnhealthy", MachineState::out, node_not_ready, true},
                            Row{ConditionStatus::unknown, "NodeUnhealthy", MachineState::out, unreachable, true},
                            Row{ConditionStatus::unknown, "AgentSilent", MachineState::out, agent_silent, true},
                            Row{ConditionStatus::false_, "SchedulingClosed", MachineState::out, closed, true},
                            Row{ConditionStatus::false_, "MyOwnGate", MachineState::out, gate, true},
                            Row{ConditionStatus::false_, "PackagesPending", MachineState::unknown, unconfirmed, true},
                            Row{ConditionStatus::unknown, "ConnectionLost", MachineState::unknown, out_of_sight, false},
                            Row{ConditionStatus::unknown, "MyOwnGate", MachineState::unknown, gate_unknown, false});
  CAPTURE(row.reason);
  const auto machine = machine_with({{"Ready", row.ready, row.reason}});
  const auto verdict = verdict_of(machine);
  CHECK(verdict.state == row.state);
  CHECK(verdict.causes == MachineCauses{row.cause});
  CHECK(verdict.fails == row.fails);
  CHECK(verdict.is_unavailable());
}

TEST_CASE("a verdict has all causes, and not only the worst", "[model]") {
  auto machine = machine_with({is_ready});
  CHECK(verdict_of(machine).state == MachineState::serving);
  machine = machine_with({is_ready, {"Cordoned", ConditionStatus::true_, "Cordoned"}});
  CHECK((verdict_of(machine).state == MachineState::out && verdict_of(machine).is_ready() && !verdict_of(machine).fails));
  machine.status.operation = v1alpha1::Operation{.type = v1alpha1::OperationType::update};
  CHECK(verdict_of(machine).causes == MachineCauses{MachineCause::cordoned, MachineCause::operation});
  machine.status.operation->type = v1alpha1::OperationType::delete_;
  CHECK(verdict_of(machine).state == MachineState::leaving);
}

TEST_CASE("a machine whose status is lost may serve, and a new one doesn't", "[model]") {
  v1alpha1::Machine machine;
  machine.metadata.generation = 1;
  CHECK(verdict_of(machine).state == MachineState::never_opened);
  CHECK(verdict_of(machine, true).state == MachineState::unknown);
  machine.metadata.generation = 2;
  CHECK(verdict_of(machine).state == MachineState::unknown);
}
