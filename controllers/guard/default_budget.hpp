// The limit on deletions that holds in a cluster whose ChangeBudgets have none. Pure.
#pragma once
#include <string>
#include <string_view>
#include <vector>

#include "apis/v1alpha1/change_budget.hpp"
#include "controllers/guard/fleet.hpp"
#include "reconcile/plan/guard.hpp"

namespace endstate::guard {

inline constexpr std::string_view default_budget_name = "(default)";  // no object can have this name
inline constexpr std::string_view default_budget_advice =
    "a ChangeBudget with a window for MachineDelete takes the place of this default (docs/budgets.md)";

// Returns whether one of the budgets says how many machines of the whole cluster may be deleted in some time.
bool limits_deletions(const std::vector<reconcile::Ref<v1alpha1::ChangeBudget>>& budgets);

// In ten minutes, three machines or 5 % of those that have been in service, whichever is more.
reconcile::Ref<v1alpha1::ChangeBudget> default_budget(const GuardedFleet& fleet);

// Returns whether the default counts the request. A machine that has never served is no loss, and one that is gone was counted before.
bool is_counted_by_default(const GuardedFleet& fleet, const reconcile::PermitRequest& request);

// The name of the budget that `create cluster` makes for a cluster alone.
std::string own_budget_name(const reconcile::Key& cluster);
bool is_own_budget(const v1alpha1::ChangeBudget& budget, const reconcile::Key& cluster);
// Returns whether the limits of the budget no longer hold the deletions of the Cluster's machines. That is so for the default and for its
// own budget once `delete cluster` has confirmed its deletion. The confirmation is the Cluster's uid, which no manifest has.
bool is_lifted_for_deletion(const v1alpha1::ChangeBudget& budget, const v1alpha1::Cluster& cluster);

}  // namespace endstate::guard
