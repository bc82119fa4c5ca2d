// Room decides which budgets fit into the ledger of a cluster. The ledger is one object, and the API server limits the length of its lists.
// Budgets are added in order of their names, as long as they fit. The ledger keeps no counts for the others, so these block forward changes
// that would have to be counted (api::reason::budget_too_wide), but never a rollback. Pure.
#pragma once
#include <array>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "apis/v1alpha1/reasons/guard.hpp"
#include "reconcile/cache/view.hpp"

namespace endstate::guard {

inline constexpr std::size_t max_windows = 256;  // of scope Cluster; each may have 61 buckets
inline constexpr std::size_t max_breakers = 64;  // as documented for GuardLedgerStatus::breakers and ::checks

enum class LedgerSection : std::uint8_t { windows, domain_windows, breaker };  // domain_windows: windows of scope FailureDomain

class Room {
 public:
  // `budgets` are those that select the cluster, sorted by name. `domains` is the number of its failure domains.
  Room(const std::vector<reconcile::Ref<v1alpha1::ChangeBudget>>& budgets, std::size_t domains);

  bool has(LedgerSection place, const v1alpha1::ChangeBudget& budget) const { return !without(place).contains(budget.metadata.name); }
  // Returns whether all budgets fit, and therefore any subset of them too.
  bool is_enough() const;
  // Explains why a budget doesn't fit, and what to do about it.
  std::string why_not(LedgerSection place) const;
  // Returns the explanation for the first place that this budget lacks, or "" if it fits completely.
  std::string lack(const v1alpha1::ChangeBudget& budget) const;

 private:
  const std::set<reconcile::Text>& without(LedgerSection place) const { return without_[static_cast<std::size_t>(place)]; }

  std::size_t domains_;
  std::array<std::set<reconcile::Text>, 3> without_;
};

}  // namespace endstate::guard
