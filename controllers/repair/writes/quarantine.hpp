// The writes that keep a Host from being claimed until a person releases it. Pure.
#pragma once
#include "apis/v1alpha1/repair.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::repair {

// For the order Replace.
reconcile::Action quarantine_replaced_host(const v1alpha1::Host& host, const v1alpha1::Repair& repair, reconcile::WallTime now);
// For a Machine that is deleted while its Repair needs a person (RepairStatus::suspects_host).
reconcile::Action quarantine_left_host(const v1alpha1::Host& host, const v1alpha1::Repair& repair, reconcile::WallTime now);

}  // namespace endstate::repair
