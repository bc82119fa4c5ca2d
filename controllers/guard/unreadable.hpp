// ChangeBudgets that this version can't read completely, and the clusters that they may select. They block forward changes there.
#pragma once
#include <string>
#include <vector>

#include "apis/v1alpha1/change_budget.hpp"
#include "controllers/guard/snapshot.hpp"

namespace endstate::guard {

// Returns which part can't be read, or "" if everything can.
inline std::string unreadable_part(const v1alpha1::ChangeBudget& budget) {
  const auto word = reconcile::find_unknown_word(budget.spec);
  return word.empty() ? word : "spec." + word + " isn't known";
}

// Moves budgets that can't be read completely to snapshot.unreadable. For code that simulates the guard's decisions (preflight, preview).
inline void set_unreadable_apart(GuardSnapshot& snapshot) {
  std::erase_if(snapshot.budgets, [&](const auto& budget) {
    auto part = unreadable_part(*budget);
    if (part.empty()) return false;
    snapshot.unreadable.push_back({budget->metadata.name, std::move(part)});
    return true;
  });
}

// Returns whether the selector may select a cluster with these labels. If the selector can't be read completely, it may.
inline bool may_select(const v1alpha1::LabelSelector& selector, const reconcile::Labels& labels) {
  return !reconcile::find_unknown_word(selector).empty() || v1alpha1::matches(selector, labels);
}

// The part of a ChangeBudget that says which clusters it selects. It is decoded separately if the whole object can't be decoded.
struct BudgetHead {
  struct Spec {
    v1alpha1::LabelSelector cluster_selector;
  };
  reconcile::ObjectMeta metadata;
  Spec spec;
};
consteval auto describe(const BudgetHead::Spec*) {
  return reconcile::object("The part of the policy that selects Clusters.",
                           reconcile::field<&BudgetHead::Spec::cluster_selector>("clusterSelector", "Selects Clusters by their labels."));
}
consteval auto describe(const BudgetHead*) {
  return reconcile::object("The head of a ChangeBudget.", reconcile::field<&BudgetHead::metadata>("metadata", "Standard object metadata."),
                           reconcile::field<&BudgetHead::spec>("spec", "The policy."));
}

}  // namespace endstate::guard
