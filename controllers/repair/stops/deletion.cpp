#include "controllers/repair/stops/deletion.hpp"

#include <variant>

#include "apis/v1alpha1/identity.hpp"
#include "controllers/common/broken_glass.hpp"
#include "controllers/common/machine_permit.hpp"
#include "controllers/common/repairs.hpp"
#include "controllers/guard/plan.hpp"
#include "controllers/guard/unreadable.hpp"
#include "controllers/repair/workflow.hpp"

namespace endstate::repair {

DeletionPermits::DeletionPermits(const RepairSnapshot& s) : s_(s), fleet_(guard::count({s.cluster, s.machines, {}, {}})) {
  for (const auto& r : s.repairs)
    if (const auto* machine = is_replacing(*r) ? s.machine_of(r->spec.subject) : nullptr) ordered_.push_back(machine);
}

std::optional<api::BlockedBy> DeletionPermits::refusal(const api::Machine& machine) const {
  const auto request_for = [&](const api::Machine& m) {
    return machine_permit(m, s_.host_of(api::identity_of(m.metadata)), api::operation::machine_delete, {}, 0, s_.now);
  };
  std::vector<reconcile::PermitRequest> requests;
  for (const auto* other : ordered_) {
    if (other == &machine) break;
    requests.push_back(request_for(*other));
  }
  requests.push_back(request_for(machine));
  guard::GuardSnapshot dry{.cluster = s_.cluster->metadata.key(),
                           .budgets = s_.budgets,
                           .fleet = &fleet_,
                           .zones = s_.zones,
                           .own = true,  // whether the ledger can be trusted, the guard finds out when it is asked
                           .break_glass = is_glass_broken(*s_.cluster, s_.now),
                           .gaps = s_.gaps,
                           .now = s_.now};
  if (s_.ledger) dry.ledger = s_.ledger->status;
  guard::set_unreadable_apart(dry);
  const auto decision = guard::decide(dry, requests);
  const auto* no = std::get_if<reconcile::Refused>(&decision.verdicts.back());
  if (!no) return std::nullopt;
  return blocked_by(no->kind, no->name, no->reason, no->message);
}

}  // namespace endstate::repair
