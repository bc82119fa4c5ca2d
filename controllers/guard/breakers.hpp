// Circuit breakers stop all forward changes of a cluster when its health gets worse. Pure: works on the copy of a ledger while requests are
// decided.
//
//   Closed    Changes go on. The breaker opens when more operations failed than the rule allows, or when a check fails.
//   Open      No forward change is granted. With reset Manual (the default), only the annotation endstate.dev/reset-breaker closes the
//             breaker. With Automatic, it becomes HalfOpen when the cooldown is over and no check fails any more.
//   HalfOpen  `trials` operations are permitted. If all of them succeed, the breaker closes and counts from zero. If one of them or a check
//             fails, it opens.
//
// The health of a cluster is judged by how creations, updates, repairs and reinstallations of its machines end. Operations on a control
// plane, deletions, and closing a machine for pods are blocked like all forward changes, but they count neither as failures nor as trials:
// a control plane rolls a bad release back by itself, and a deletion reports no result.
//
// The checks are queried elsewhere (checks.hpp), and their results are in the ledger. A check without a recent good result blocks forward
// changes, but doesn't open the breaker (MetricsUnknown). After a reset a check must pass again: an older Failed neither opens the breaker
// again nor counts as good. If the ledger has no room for a budget's breaker (room.hpp), the budget blocks forward changes.
#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "controllers/guard/fleet.hpp"
#include "controllers/guard/snapshot.hpp"
#include "controllers/guard/windows/room.hpp"
#include "reconcile/plan/guard.hpp"

namespace endstate::guard {

class Breakers {
 public:
  Breakers(const GuardSnapshot& snapshot, const GuardedFleet& fleet, const Room& room, v1alpha1::GuardLedgerStatus& ledger)
      : snapshot_(snapshot), fleet_(fleet), room_(room), ledger_(ledger) {}

  // Counts the result of the operation with that grant, which has ended. `machine` is null if it was deleted.
  void ended(const reconcile::Text& id, const v1alpha1::Machine* machine);
  // Changes the state of each breaker according to time, checks and annotations. Returns whether anything has changed.
  bool turn();
  // Opens the breakers that the budgets' statuses show as open. For a ledger that was lost.
  void restore();

  std::optional<reconcile::Refused> hold(const v1alpha1::ChangeBudget& budget) const;
  // Must be called when a forward operation is granted. If the breaker is half-open and the operation will report a result, it is a trial.
  void let_through(const v1alpha1::ChangeBudget& budget, std::string_view operation, const reconcile::Text& id);
  void withdraw(const reconcile::Text& id);  // the operation never began, so it is no trial

 private:
  bool is_counted(const v1alpha1::ChangeBudget& budget) const { return budget.spec.breaker && room_.has(LedgerSection::breaker, budget); }
  v1alpha1::LedgerBreaker* find(const v1alpha1::ChangeBudget& budget) const;
  v1alpha1::LedgerBreaker& entry(const v1alpha1::ChangeBudget& budget);
  void open(v1alpha1::LedgerBreaker& breaker, std::string_view reason, std::string_view message);
  bool turn_one(const v1alpha1::ChangeBudget& budget);
  void drop_unused();

  const GuardSnapshot& snapshot_;
  const GuardedFleet& fleet_;
  const Room& room_;
  v1alpha1::GuardLedgerStatus& ledger_;
};

}  // namespace endstate::guard
