// What goes with a Cluster, what stays, and what forbids its deletion. Pure.
#pragma once
#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "reconcile/cache/view.hpp"

namespace endstate::kubectl {

struct Farewell {
  reconcile::Ref<v1alpha1::Cluster> cluster{};  // null: only its budget or its policy is left
  std::vector<reconcile::Ref<v1alpha1::MachineSet>> sets{};
  std::vector<reconcile::Ref<v1alpha1::Machine>> machines{};
  std::vector<reconcile::Ref<v1alpha1::ChangeBudget>> other_budgets{};  // that select it
  std::string own_budget{}, own_policy{};                               // the names of those that are for it alone
};

std::string why_not_deleted(const Farewell& f);  // "" if nothing forbids it
std::string farewell_text(const Farewell& f);

}  // namespace endstate::kubectl
