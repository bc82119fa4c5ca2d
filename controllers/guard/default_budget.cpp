#include "controllers/guard/default_budget.hpp"

#include <algorithm>

#include "controllers/model/verdict.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::guard {

namespace api = v1alpha1;

bool limits_deletions(const std::vector<reconcile::Ref<api::ChangeBudget>>& budgets) {
  const auto is_rate = [](const api::BudgetLimit& limit) {
    return std::ranges::count(limit.operations, api::BudgetOperation::machine_delete) > 0 &&
           api::scope(limit) == api::LimitScope::cluster && !limit.windows.empty();
  };
  return std::ranges::any_of(budgets, [&](const auto& budget) { return std::ranges::any_of(budget->spec.limits, is_rate); });
}

reconcile::Ref<api::ChangeBudget> default_budget(const GuardedFleet& fleet) {
  constexpr std::int64_t fewest = 3, percent = 5;
  std::int64_t machines = 0;
  fleet.each([&](const GuardedFleet::Member& member) { machines += was_in_service(*member.machine) ? 1 : 0; });
  auto out = std::make_shared<api::ChangeBudget>();
  out->metadata.name = default_budget_name;
  out->spec.limits = {{.name = "deletions",
                       .operations = {api::BudgetOperation::machine_delete},
                       .windows = {{.duration = std::chrono::minutes(10), .max = std::max(fewest, machines * percent / 100)}}}};
  return out;
}

bool is_counted_by_default(const GuardedFleet& fleet, const reconcile::PermitRequest& request) {
  const auto* member = fleet.find(request.subject_uid);
  if (member == nullptr) return false;
  const auto& machine = *member->machine;
  return was_in_service(machine) || lacks_status(machine) || machine.metadata.annotations.has(api::annotation::adopt_node);
}

std::string own_budget_name(const reconcile::Key& cluster) { return cluster.name.str() + "-" + reconcile::hash_of(cluster.str()); }

bool is_own_budget(const api::ChangeBudget& budget, const reconcile::Key& cluster) {
  const auto name = own_budget_name(cluster);
  return budget.metadata.name == name && budget.spec.cluster_selector.match_labels.get("endstate.dev/change-budget") == name;
}

bool is_lifted_for_deletion(const api::ChangeBudget& budget, const api::Cluster& cluster) {
  const auto& meta = cluster.metadata;
  return meta.deleting() && !meta.uid.empty() && meta.uid == meta.annotations.get(api::annotation::confirm_delete) &&
         (budget.metadata.name == default_budget_name || is_own_budget(budget, meta.key()));
}

}  // namespace endstate::guard
