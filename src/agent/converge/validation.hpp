// Validator runs the check that a host must pass before it takes pods, when the operator asks for one and all packages are in effect. The
// check is short: no part has failed, and the disk takes a write. Then come the hooks Validate of the packages. Blocking.
//
// A check that has failed is repeated every five minutes, so that a host passes by itself when a person has repaired it.
#pragma once
#include "src/agent/converge/round.hpp"

namespace endstate::agent {

class Validator {
 public:
  explicit Validator(EngineState& state) : state_(state) {}

  // Returns the condition ValidationOK. The journal must have an order.
  reconcile::Condition look(const Seen& seen, const ConvergePlan& plan, MonoTime now);

 private:
  Result<void> run(ValidationRecord record, const Seen& seen);
  Result<void> check(const Seen& seen);

  EngineState& state_;
  ValidationRecord failed_;  // the check that has failed last
  std::string failure_;
  std::optional<MonoTime> again_;
};

}  // namespace endstate::agent
