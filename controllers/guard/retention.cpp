#include "controllers/guard/retention.hpp"

namespace endstate::guard {

namespace api = v1alpha1;

void LiveClusters::add(const api::Cluster& cluster) {
  if (!cluster.status.machines || cluster.status.machines->replicas == 0) return;
  ++all;
  const auto& meta = cluster.metadata;
  if (meta.deleting() || meta.annotations.get(api::annotation::delete_protection) == api::protection::cascading) ++leaving;
}

std::optional<reconcile::Action> plan_retention(const api::ChangeBudget& budget, const LiveClusters& selected) {
  const auto& meta = budget.metadata;
  const bool has = meta.has_finalizer(api::finalizer::in_use);
  const bool is_needed = selected.all > 0 && meta.annotations.get(api::annotation::confirm_delete) != "true";
  const bool wanted = is_needed && (meta.deleting() ? has : selected.leaving == selected.all);
  if (wanted == has) return std::nullopt;
  const auto& kind = reconcile::kind_of<api::ChangeBudget>;
  return wanted ? reconcile::write::add_finalizer(kind, meta, api::finalizer::in_use, "it goes after the machines of its Clusters")
                : reconcile::write::remove_finalizer(kind, meta, api::finalizer::in_use, "no machine waits for it");
}

}  // namespace endstate::guard
