// Limits of racks, breakers and maintenance.
#include <algorithm>

#include "e2e/sim/judge/judge.hpp"
#include "e2e/sim/manifests.hpp"

namespace endstate::sim {

// For an operation that begins.
void Judge::check_safeguards(const api::Machine& machine, const std::string& what) {
  using api::OperationType;
  const auto& op = *machine.status.operation;
  if (!machine.status.host_ref || op.type == OperationType::delete_) return;
  if (op.owner != "maintenance" && holds("maintenance " + machine.status.host_ref->name.str())) fail("stop", what + " in its maintenance");
  if (op.type != OperationType::update) return;
  const auto rack_of = [&](const api::Machine& m) { return stage_.host(m.status.host_ref->name).facts().rack; };
  const auto in_rack = std::ranges::count_if(records_.machines.all, [&](const auto& entry) {
    const auto& status = entry.second.status;
    return status.operation && status.operation->type == op.type && status.host_ref && rack_of(entry.second) == rack_of(machine);
  });
  if (stage_.setup.rack_concurrent > 0 && in_rack > stage_.setup.rack_concurrent) fail("limits", what + " beyond the limit of its rack");
  if (stage_.setup.breaker && stage_.now() < breaker_opened_ + breaker_cooldown && is_known(breaker_opened_))
    fail("stop", what + " although two failures must have opened the breaker");
}

// Only the first opening is judged: what a breaker counts later depends on its trials. A ledger that is deleted takes its count with it.
void Judge::note_failure(const api::Machine& before, const api::Machine& machine) {
  const auto& last = machine.status.last_operation;
  if (last && last->result == api::OperationResult::failed) failed_operations_.insert(machine.metadata.uid.str() + last->id.str());
  if (!before.status.operation || machine.status.operation || !last || last->result != api::OperationResult::failed) return;
  if (last->type != api::OperationType::update || breaker_opened_ != never) return;
  if (stage_.now() - last_failure_ < breaker_period && truth_.ledger_deleted == never && !truth_.has_breaker_opened)
    breaker_opened_ = stage_.now();
  last_failure_ = stage_.now();
}

// An open breaker stops the judge's deadlines, so it must have a cause.
void Judge::check_breaker() {
  if (truth_.has_breaker_opened && failed_operations_.size() < 2)
    fail("breaker", "the breaker is open after " + std::to_string(failed_operations_.size()) + " failed operations");
}

}  // namespace endstate::sim
