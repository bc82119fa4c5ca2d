// The one verdict about how a machine is doing. Sets, the guard, repairs, channels, metrics, the console and the plugin read it, and add
// only what is their own. It is never stored. Pure.
#pragma once
#include <cstdint>
#include <initializer_list>

#include "apis/v1alpha1/machine.hpp"

namespace endstate {

enum class MachineState : std::uint8_t {
  never_opened,  // it has had no pods yet, so a change disturbs nothing
  serving,
  out,      // of service: a change of it costs no availability
  unknown,  // it may serve: it counts as unavailable, and a change of it still needs room
  leaving,  // its deletion is granted
};

enum class MachineCause : std::uint8_t {
  // A machine with one of these is out.
  operation,
  finishes_late,  // its host goes on with an operation that was given up, as it does when it comes back after an outage
  closed,         // for pods, by endstate
  cordoned,       // by somebody else
  node_not_ready,
  unreachable,  // its Node
  agent_silent,
  gate,  // another readiness gate is False
  // With only these, it is unknown.
  out_of_sight,
  no_status,
  gate_unknown,
  unconfirmed,  // its agent hasn't reported on its present assignment, such as one that was written again
};

class MachineCauses {
 public:
  constexpr MachineCauses() = default;
  constexpr MachineCauses(std::initializer_list<MachineCause> causes) {
    for (const auto cause : causes) add(cause);
  }
  constexpr void add(MachineCause cause) { bits_ |= 1U << static_cast<unsigned>(cause); }
  constexpr bool has(MachineCause cause) const { return (bits_ >> static_cast<unsigned>(cause) & 1U) != 0; }
  constexpr bool are_within(MachineCauses others) const { return (bits_ & ~others.bits_) == 0; }
  constexpr bool empty() const { return bits_ == 0; }
  friend bool operator==(MachineCauses, MachineCauses) = default;

 private:
  unsigned bits_ = 0;
};

struct MachineVerdict {
  MachineState state{};
  MachineCauses causes{};
  // Its own gates or work keep it from being Ready. Other causes, such as a cordon, say nothing about the host or its packages.
  bool fails = false;
  bool wants_replacement = false;              // its Repair wants another machine on another host, and has quarantined this host
  const v1alpha1::Condition* ready = nullptr;  // as the Machine reports it, for its words and its time; null: it has none
  bool in_maintenance = false;                 // so how it is doing says nothing about its packages

  // A cordoned machine is Ready, and doesn't serve.
  bool is_ready() const { return ready != nullptr && ready->status == v1alpha1::ConditionStatus::true_; }
  bool is_unavailable() const { return state != MachineState::serving && state != MachineState::never_opened; }
  reconcile::WallTime since() const { return ready != nullptr ? ready->last_transition_time : reconcile::WallTime{}; }
};

// The verdict points into the Machine. A new Machine has no status, like one that has lost it. So whoever counts availability also says
// whether the Machine has a Host that has done its work.
MachineVerdict verdict_of(const v1alpha1::Machine& machine, bool has_installed_host = false);

inline bool lacks_status(const v1alpha1::Machine& m) { return m.status.conditions.empty() && !m.status.operation; }

// Says whether the machine was open for pods at least once.
inline bool was_in_service(const v1alpha1::Machine& m) { return m.status.node_ref.has_value(); }

// Returns the condition that names the pods for which its drain waits beyond its time limit, or null.
const v1alpha1::Condition* held_drain(const v1alpha1::MachineStatus& status);
// Says whether endstate keeps the Node closed because a gate has failed. That is an operation for the budgets.
bool is_closed_for_gate(const v1alpha1::Machine& machine);

}  // namespace endstate
