// WindowCounts counts how many operations began in each window of the budgets, in the working copy of a ledger. Windows of scope Cluster
// are counted in the ledger itself. Those of scope FailureDomain are unpacked at the beginning (DomainWindows), and packed by store().
// Pure.
#pragma once
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "controllers/guard/windows/domain_windows.hpp"
#include "controllers/guard/windows/room.hpp"
#include "reconcile/cache/view.hpp"

namespace endstate::guard {

// Returns how many operations of that window count now.
std::int64_t used(const v1alpha1::LedgerWindow& window, reconcile::WallTime now);

class WindowCounts {
 public:
  struct Window {
    const v1alpha1::ChangeBudget* budget = nullptr;
    const v1alpha1::BudgetLimit* limit = nullptr;
    std::chrono::seconds duration{};
    reconcile::Text domain;  // empty with scope Cluster
    bool whole_cluster = true;
    LedgerSection place() const { return whole_cluster ? LedgerSection::windows : LedgerSection::domain_windows; }
  };

  // `budgets` are those that select the cluster. `has_machines` returns whether there are any in a failure domain.
  WindowCounts(v1alpha1::GuardLedgerStatus& ledger, const std::vector<reconcile::Ref<v1alpha1::ChangeBudget>>& budgets, const Room& room,
               std::function<bool(const reconcile::Text& domain)> has_machines);

  std::int64_t used(const Window& window, reconcile::WallTime now) const;
  std::optional<reconcile::WallTime> oldest_ends(const Window& window) const;  // the end of its oldest bucket; nullopt if it is empty
  void count(const Window& window, reconcile::WallTime at, std::int64_t operations);
  // Fills each window that has no counts from the longest one that its limit has or had. Otherwise an edit of a window's length, or a scope
  // that is left out, would forget what has begun, and a stricter limit would let more operations go.
  void inherit(reconcile::WallTime now);
  void forget(const v1alpha1::LedgerGrant& grant);  // reverts the counts of a grant by which nothing has begun
  // Removes the buckets that had left their windows at the time `before`. Returns whether some were from the future, which is a change.
  bool drop_old_buckets(reconcile::WallTime now, reconcile::WallTime before);
  void clear();
  void store();  // packs the windows; must be called before the ledger is written

 private:
  bool is_asked_for(const reconcile::Text& budget, const reconcile::Text& limit, std::chrono::seconds duration, LedgerSection place) const;
  std::vector<std::pair<reconcile::Text, v1alpha1::LedgerBucket>> counted_elsewhere(const Window& window) const;
  void make_room(LedgerSection place);
  std::vector<v1alpha1::LedgerWindow>::const_iterator find(const Window& window) const;

  v1alpha1::GuardLedgerStatus& ledger_;
  const std::vector<reconcile::Ref<v1alpha1::ChangeBudget>>& budgets_;
  const Room& room_;
  const std::function<bool(const reconcile::Text& domain)> has_machines_;
  DomainWindows domains_;
};

}  // namespace endstate::guard
