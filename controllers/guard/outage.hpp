// Outage says how many machines of a cluster are unavailable, with those that a pending permit is about to disturb. Pure.
#pragma once
#include <set>

#include "apis/v1alpha1/guard_ledger.hpp"
#include "controllers/guard/fleet.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::guard {

class Outage {
 public:
  explicit Outage(const GuardedFleet& fleet) : fleet_(&fleet) {}
  void add_permit(const v1alpha1::LedgerGrant& grant);

  std::int64_t in_service() const { return fleet_->in_service() + fleet_->places().vacancies({}).places; }
  std::int64_t unavailable() const { return fleet_->out() + wanted_ + fleet_->places().vacancies(going_).empty; }
  // Returns how many machines would be unavailable with this operation, or nothing if it takes none out of service.
  std::optional<std::int64_t> unavailable_after(const reconcile::PermitRequest& request) const;
  // Returns the limit of the subject's own set as it would be with this update or rollback, if that takes a machine out of service.
  std::optional<SetPlaces::Limit> set_limit_after(const reconcile::PermitRequest& request) const;
  // Returns whether the subject is counted as unavailable only because it has a permit.
  bool is_disturbed(const reconcile::PermitRequest& request) const;

 private:
  // Returns by how much the empty places change if one more, or one less, of the deleted machines of this one's set has a permit.
  std::int64_t emptied_by(const v1alpha1::Machine& deleted, std::int64_t more) const;

  const GuardedFleet* fleet_;
  std::set<reconcile::Text> disturbed_;  // machines that serve, and have a permit
  SetPlaces::BySet staying_, going_;     // of these: wanted and deleted ones
  std::int64_t wanted_ = 0;              // of these, with or without a set
};

}  // namespace endstate::guard
