#include "controllers/repair/stops/explained.hpp"

#include <algorithm>

#include "apis/v1alpha1/identity.hpp"
#include "controllers/model/downtime.hpp"
#include "controllers/repair/stops/consent.hpp"

namespace endstate::repair {

ExplainedMachines::ExplainedMachines(const std::vector<Ref<api::Repair>>& repairs, WallTime now) : now_(now) {
  for (const auto& r : repairs)
    if (r->status.phase == api::RepairPhase::needs_human && r->status.acknowledged) acknowledged_.insert(r->spec.subject.uid);
}

bool ExplainedMachines::by_person(const api::Machine& machine, const api::Host* host,
                                  const std::vector<const api::MachineSign*>& faults) const {
  return acknowledged_.contains(api::identity_of(machine.metadata)) || stopped_by_user(machine, host, nullptr) ||
         std::all_of(faults.begin(), faults.end(),
                     [&](const api::MachineSign* sign) { return is_planned_downtime(machine, sign->since, now_); });
}

}  // namespace endstate::repair
