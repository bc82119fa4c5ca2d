// Keeps a ChangeBudget in force while a Cluster that it selects has machines. Pure.
//
// The API server refuses to delete such a budget, by its status.liveClusters (manifests/policies/live-clusters.yaml). If all these Clusters
// are on their way out, the budget gets a finalizer instead: one command can then delete it together with them, and it goes last.
#pragma once
#include <cstdint>
#include <optional>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/cluster.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::guard {

struct LiveClusters {
  std::int64_t all = 0;
  std::int64_t leaving = 0;  // being deleted, or annotated to be deleted with their machines

  void add(const v1alpha1::Cluster& cluster);
  friend bool operator==(const LiveClusters&, const LiveClusters&) = default;
};

// Returns the write that adds or removes the finalizer, if one is needed.
std::optional<reconcile::Action> plan_retention(const v1alpha1::ChangeBudget& budget, const LiveClusters& selected);

}  // namespace endstate::guard
