// BudgetLoop fills the status of ChangeBudgets (summary.hpp). ChecksLoop queries the checks of breakers for each cluster (checks.hpp).
// Neither of them decides anything: that is the guard's duty (ledger_guard.hpp).
#pragma once
#include "apis/v1alpha1/change_budget.hpp"
#include "controllers/guard/checks.hpp"
#include "reconcile/run/loop.hpp"

namespace endstate::guard {

// How much of a budget is used in one cluster, for users.
struct BudgetUsage {
  std::vector<std::int64_t> in_flight;  // for each limit of the budget
  std::string too_wide;                 // why the cluster's ledger doesn't count the whole budget (room.hpp); empty: it does
};

class BudgetLoop final : public reconcile::Loop {
 public:
  using Counter = std::function<BudgetUsage(const reconcile::Key& cluster, const v1alpha1::ChangeBudget& budget)>;
  explicit BudgetLoop(Counter count = {}) : count_(std::move(count)) {}
  std::string_view name() const override { return "budget"; }
  const reconcile::Kind& kind() const override;
  std::vector<reconcile::Source> sources() const override;
  std::function<reconcile::Plan()> observe(const reconcile::Snapshot& snapshot, const reconcile::Key& key) const override;

 private:
  Counter count_;
};

class ChecksLoop final : public reconcile::Loop {
 public:
  explicit ChecksLoop(CheckBook& book) : book_(book) {}
  std::string_view name() const override { return "checks"; }
  const reconcile::Kind& kind() const override;
  std::vector<reconcile::Source> sources() const override;
  std::function<reconcile::Plan()> observe(const reconcile::Snapshot& snapshot, const reconcile::Key& key) const override;

 private:
  CheckBook& book_;
};

}  // namespace endstate::guard
