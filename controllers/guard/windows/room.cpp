#include "controllers/guard/windows/room.hpp"

#include <algorithm>

#include "apis/v1alpha1/change_budget.hpp"
#include "controllers/guard/default_budget.hpp"
#include "controllers/guard/windows/domain_windows.hpp"

namespace endstate::guard {

namespace api = v1alpha1;

namespace {

constexpr std::array all_places{LedgerSection::windows, LedgerSection::domain_windows, LedgerSection::breaker};

std::size_t windows_of(const api::ChangeBudget& budget, bool of_cluster) {
  std::size_t n = 0;
  for (const auto& limit : budget.spec.limits)
    if ((api::scope(limit) == api::LimitScope::cluster) == of_cluster) n += limit.windows.size();
  return n;
}

std::size_t needs(LedgerSection place, const api::ChangeBudget& budget) {
  return place == LedgerSection::breaker ? (budget.spec.breaker ? 1 : 0) : windows_of(budget, place == LedgerSection::windows);
}

}  // namespace

Room::Room(const std::vector<reconcile::Ref<api::ChangeBudget>>& budgets, std::size_t domains)
    : domains_(std::max<std::size_t>(1, domains)) {
  const auto fits = [this](LedgerSection place, std::size_t n) {
    if (place == LedgerSection::domain_windows) return n <= max_domain_windows && n * domains_ <= max_domain_rows;
    return n <= (place == LedgerSection::windows ? max_windows : max_breakers);
  };
  for (const auto place : all_places) {
    std::size_t used = 0;
    for (const auto& budget : budgets) {
      const auto own = needs(place, *budget);
      if (own == 0 || budget->metadata.name == default_budget_name) continue;  // the schema has room for its one window
      if (fits(place, used + own))
        used += own;
      else
        without_[static_cast<std::size_t>(place)].insert(budget->metadata.name);
    }
  }
}

bool Room::is_enough() const {
  return std::all_of(without_.begin(), without_.end(), [](const auto& budgets) { return budgets.empty(); });
}

std::string Room::why_not(LedgerSection place) const {
  switch (place) {
    case LedgerSection::windows:
      return "its windows of scope Cluster, and those of the budgets before it by name, are more than " + std::to_string(max_windows) +
             ": use fewer of them";
    case LedgerSection::domain_windows:
      return "its windows of scope FailureDomain, those of budgets before it by name included, times the " + std::to_string(domains_) +
             " failure domains of this cluster are more than " + std::to_string(max_domain_rows) + ", or the windows more than " +
             std::to_string(max_domain_windows) + ": use fewer of them, or scope Cluster";
    case LedgerSection::breaker: break;
  }
  return std::to_string(max_breakers) +
         " budgets before it by name have a breaker, and a cluster's account holds no more: take its breaker away, or put several budgets "
         "into one";
}

std::string Room::lack(const api::ChangeBudget& budget) const {
  for (const auto place : all_places)
    if (!has(place, budget)) return why_not(place);
  return {};
}

}  // namespace endstate::guard
