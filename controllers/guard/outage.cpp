#include "controllers/guard/outage.hpp"

namespace endstate::guard {

namespace {

// For a machine in service, that writes a lost assignment again, with what the host has. Without it, its state would stay unknown.
bool disturbs_nothing(std::string_view operation) { return operation == v1alpha1::operation::machine_create; }

}  // namespace

void Outage::add_permit(const v1alpha1::LedgerGrant& grant) {
  const auto* m = fleet_->find(grant.machine_uid);
  if (m == nullptr || !m->in_service || m->out || disturbs_nothing(grant.operation) || !disturbed_.insert(grant.machine_uid).second) return;
  wanted_ += m->wanted ? 1 : 0;
  if (const auto* set = m->machine->metadata.controller()) ++(m->wanted ? staying_ : going_)[set->uid];
}

std::int64_t Outage::emptied_by(const v1alpha1::Machine& deleted, std::int64_t more) const {
  const auto* set = deleted.metadata.controller();
  if (set == nullptr) return 0;
  auto going = going_;
  going[set->uid] += more;
  return fleet_->places().vacancies(going).empty - fleet_->places().vacancies(going_).empty;
}

std::optional<std::int64_t> Outage::unavailable_after(const reconcile::PermitRequest& request) const {
  const auto* m = fleet_->find(request.subject_uid);
  if (m == nullptr || !m->in_service || disturbed_.contains(request.subject_uid) || disturbs_nothing(request.operation))
    return std::nullopt;
  if (m->out) return m->unknown && (m->wanted || emptied_by(*m->machine, -1) < 0) ? std::optional(unavailable()) : std::nullopt;
  return m->wanted || emptied_by(*m->machine, 1) > 0 ? std::optional(unavailable() + 1) : std::nullopt;
}

std::optional<SetPlaces::Limit> Outage::set_limit_after(const reconcile::PermitRequest& request) const {
  if (!(request.operation == v1alpha1::operation::machine_update) && !(request.operation == v1alpha1::operation::machine_rollback))
    return std::nullopt;
  const auto* m = fleet_->find(request.subject_uid);
  const auto* set = m != nullptr && m->in_service && m->wanted && (!m->out || m->unknown) ? m->machine->metadata.controller() : nullptr;
  auto limit = set != nullptr ? fleet_->places().limit_of(set->uid) : std::nullopt;
  if (!limit) return limit;
  const auto others = staying_.find(set->uid);
  limit->unavailable += (others == staying_.end() ? 0 : others->second) + (m->out || disturbed_.contains(request.subject_uid) ? 0 : 1);
  return limit;
}

bool Outage::is_disturbed(const reconcile::PermitRequest& request) const {
  if (!disturbed_.contains(request.subject_uid)) return false;
  const auto& m = *fleet_->find(request.subject_uid);
  return m.wanted || emptied_by(*m.machine, -1) < 0;
}

}  // namespace endstate::guard
