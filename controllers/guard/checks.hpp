// The metric checks of budgets' breakers. They are queried for each cluster that the budget selects, and never end. Pure. The results are
// stored in the cluster's ledger (GuardLedgerStatus::checks). The guard decides by them, and must also check their age (CheckStatus::time).
#pragma once
#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "apis/v1alpha1/metric_source.hpp"
#include "controllers/metric_source/metric_answer.hpp"
#include "reconcile/cache/view.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::guard {

using Answers = std::map<std::string, metrics::MetricAnswer, std::less<>>;  // by Query::id

struct ChecksInput {
  reconcile::Key cluster;
  std::vector<reconcile::Ref<v1alpha1::ChangeBudget>> budgets;  // those that select the cluster and have checks
  std::vector<reconcile::Ref<v1alpha1::MetricSource>> sources;  // of the cluster's namespace
  std::vector<v1alpha1::LedgerChecks> known;                    // the results so far
  Answers answers;
  reconcile::WallTime now{};
};
struct ChecksPlan {
  std::vector<v1alpha1::LedgerChecks> checks;
  std::vector<reconcile::Query> queries;
  std::optional<std::chrono::seconds> again;
};
// Returns at most 32 queries, those that have waited longest first. At most 64 budgets are checked.
ChecksPlan plan_checks(const ChecksInput& in);

// Returns a message about the first MetricSource that a check names and that doesn't exist, or "" if all exist. `sources` are those of the
// cluster's namespace.
std::string missing_source(const v1alpha1::ChangeBudget& budget, const reconcile::Key& cluster,
                           const std::vector<reconcile::Ref<v1alpha1::MetricSource>>& sources);

// Keeps the results of checks. The guard implements it with its ledgers.
class CheckBook {
 public:
  virtual ~CheckBook() = default;
  virtual std::vector<v1alpha1::LedgerChecks> checks(const reconcile::Key& cluster) const = 0;
  virtual void answered(const reconcile::Key& cluster, std::vector<v1alpha1::LedgerChecks> checks) = 0;
};

}  // namespace endstate::guard
