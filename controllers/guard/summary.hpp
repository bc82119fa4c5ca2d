// Fills the status of a ChangeBudget, for users: how full its limits are in each cluster, the states of its breakers and schedules, and
// whether the ledgers are trusted. Pure. The guard itself decides by the GuardLedger.
#pragma once
#include <vector>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "apis/v1alpha1/metric_source.hpp"
#include "controllers/guard/retention.hpp"
#include "controllers/guard/schedule/schedule.hpp"
#include "reconcile/cache/view.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::guard {

struct BudgetInput {
  reconcile::Ref<v1alpha1::ChangeBudget> budget;
  struct Account {
    reconcile::Key cluster;
    reconcile::Ref<v1alpha1::GuardLedger> ledger;  // null: nothing was granted there yet
    std::vector<std::int64_t> in_flight;           // for each limit of the budget; empty: not counted
    std::string too_wide;                          // why that ledger doesn't count the whole budget; empty: it does
  };
  std::vector<Account> accounts;  // of the clusters that the budget selects, sorted by key
  std::vector<ZoneFacts> zones;   // of the time zones in its schedules
  std::string missing;            // the MetricSource of a check that doesn't exist, as a message; empty: all exist
  reconcile::WallTime now{};
  LiveClusters live{};
};

reconcile::Plan plan_summary(const BudgetInput& in);

}  // namespace endstate::guard
