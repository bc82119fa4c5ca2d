#include "controllers/bmc/snapshot.hpp"

#include "controllers/common/machine_state.hpp"
#include "controllers/common/repairs.hpp"
#include "controllers/model/verdict.hpp"

namespace endstate::bmc {

bool is_watched(const BmcSnapshot& s) {
  if (s.ranges.empty() || !s.host->spec.bmc || !s.machine || s.machine->metadata.deleting() || !was_in_service(*s.machine)) return false;
  const auto& known = s.host->status.bmc;
  return s.sight.seen && (verdict_of(*s.machine).causes.has(MachineCause::agent_silent) || (known && known->power == api::PowerState::off));
}
bool is_on_due(const api::Host& host) { return host.status.bmc && host.status.bmc->on_due_time != reconcile::WallTime{}; }

const api::Operation* operation_by_bmc(const api::Machine& machine) {
  const auto& op = machine.status.operation;
  return op && is_repair(*op) && op->by_bmc.value_or(false) ? &*op : nullptr;
}

bool is_power_wanted(const BmcSnapshot& s) { return (s.machine && operation_by_bmc(*s.machine)) || is_on_due(*s.host) || is_watched(s); }

}  // namespace endstate::bmc
