// AttemptRunner works on the slot that is being changed: it begins an attempt or does its current phase, and writes to the journal what
// came of it. What a success or a failure leads to is decided by attempt.hpp.
#pragma once
#include "src/agent/converge/phases.hpp"
#include "src/agent/converge/round.hpp"

namespace endstate::agent {

class AttemptRunner {
 public:
  // For one step. `seen` must be up to date; `out` gets the events, and whether another version of the agent must run.
  AttemptRunner(EngineState& engine, const Seen& seen, Now now, Round& out) : engine_(engine), seen_(seen), now_(now), out_(out) {}

  Result<void> begin(const ConvergeStep& step);
  Result<void> run_phase(const ConvergeStep& step);
  // A package with `disruption: Reboot` is checked after the next boot, for which the operator asks: its kernel must run, and its probes
  // must succeed. If it fails, it stays installed, because only another reboot could take it back. It is checked again after a new order
  // and another boot.
  Result<void> check_after_boot(const TargetSlot& target);
  // Runs the hooks PostUninstall that were given up for a slot once more.
  Result<void> run_skipped(const Text& slot);

 private:
  Result<void> bring_back_unfinished(Journal& journal, SlotRecord& record);
  Result<std::optional<std::chrono::nanoseconds>> probe_slot(const SlotRecord& record, SlotMemory& memory);
  Result<void> end_phase(Journal& journal, SlotRecord& record, const PhaseContext& context);
  Result<void> phase_failed(const std::string& slot, const Error& error);

  EngineState& engine_;
  const Seen& seen_;
  Now now_;
  Round& out_;
};

}  // namespace endstate::agent
