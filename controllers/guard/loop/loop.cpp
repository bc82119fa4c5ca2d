#include "controllers/guard/loop/loop.hpp"

#include <algorithm>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "apis/v1alpha1/metric_source.hpp"
#include "controllers/guard/summary.hpp"
#include "controllers/guard/zones/zones.hpp"

namespace endstate::guard {

namespace api = v1alpha1;

namespace {

using reconcile::Enqueue;

// A change of a cluster or its ledger may concern any budget. There are only few, and their statuses are written seldom.
void all_budgets(const reconcile::View& view, const Enqueue& enqueue) {
  for (const auto& budget : view.list<api::ChangeBudget>("")) enqueue(budget->metadata.key());
}

void ledger_changed(const reconcile::View& view, std::string_view, const api::GuardLedger*, const api::GuardLedger*,
                    const Enqueue& enqueue) {
  all_budgets(view, enqueue);
}

// A change of one budget may take the room of another one in a ledger (room.hpp).
void budget_and_others(const reconcile::View& view, std::string_view, const api::ChangeBudget* before, const api::ChangeBudget* after,
                       const Enqueue& enqueue) {
  if (!before || !after || !(before->spec == after->spec)) return all_budgets(view, enqueue);
  enqueue(after->metadata.key());
}

LiveClusters liveness_of(const api::Cluster& cluster) {
  LiveClusters out;
  out.add(cluster);
  return out;
}

// Budgets depend on the existence of a Cluster, on its labels, and on whether it has machines to keep.
void cluster_labels(const reconcile::View& view, std::string_view, const api::Cluster* before, const api::Cluster* after,
                    const Enqueue& enqueue) {
  if (!before || !after || !(before->metadata.labels == after->metadata.labels) || liveness_of(*before) != liveness_of(*after))
    all_budgets(view, enqueue);
}

// Only the spec of a MetricSource matters: the checks notice by themselves whether it answers.
void source_spec(const reconcile::View& view, std::string_view, const api::MetricSource* before, const api::MetricSource* after,
                 const Enqueue& enqueue) {
  if (!before || !after || !(before->spec == after->spec)) all_budgets(view, enqueue);
}

// Returns the MetricSources of the cluster's namespace that the budget's checks refer to.
std::vector<reconcile::Ref<api::MetricSource>> sources_of(const reconcile::View& view, const api::ChangeBudget& budget,
                                                          const reconcile::Key& cluster) {
  std::vector<reconcile::Ref<api::MetricSource>> out;
  for (const auto& check : budget.spec.breaker->checks)
    if (auto source = view.get<api::MetricSource>("", cluster.name_space, check.source_ref.name)) out.push_back(std::move(source));
  return out;
}

// A change of a budget's checks or selector may concern any cluster. That is rare, and a cluster without checks costs nothing.
void budget_spec(const reconcile::View& view, std::string_view, const api::ChangeBudget* before, const api::ChangeBudget* after,
                 const Enqueue& enqueue) {
  if (before && after && before->spec == after->spec) return;
  for (const auto& cluster : view.list<api::Cluster>("")) enqueue(cluster->metadata.key());
}

void source_of_clusters(const reconcile::View& view, std::string_view, const api::MetricSource* before, const api::MetricSource* after,
                        const Enqueue& enqueue) {
  if (before && after && before->spec == after->spec) return;
  for (const auto& cluster : view.list<api::Cluster>("", (after ? after : before)->metadata.name_space)) enqueue(cluster->metadata.key());
}

void labels_of_itself(const reconcile::View&, std::string_view, const api::Cluster* before, const api::Cluster* after,
                      const Enqueue& enqueue) {
  if (!before || !after || !(before->metadata.labels == after->metadata.labels)) enqueue((after ? after : before)->metadata.key());
}

}  // namespace

const reconcile::Kind& BudgetLoop::kind() const { return reconcile::kind_of<api::ChangeBudget>; }

std::vector<reconcile::Source> BudgetLoop::sources() const {
  return {reconcile::source<api::ChangeBudget>(budget_and_others), reconcile::source<api::GuardLedger>(ledger_changed),
          reconcile::source<api::Cluster>(cluster_labels), reconcile::source<api::MetricSource>(source_spec)};
}

std::function<reconcile::Plan()> BudgetLoop::observe(const reconcile::Snapshot& snapshot, const reconcile::Key& key) const {
  BudgetInput in{.budget = snapshot.view.get<api::ChangeBudget>("", {}, key.name), .now = snapshot.now.wall};
  if (!in.budget) return nullptr;
  for (const auto& cluster : snapshot.view.list<api::Cluster>("")) {
    if (!api::matches(in.budget->spec.cluster_selector, cluster->metadata.labels)) continue;
    in.live.add(*cluster);
    const auto of = cluster->metadata.key();
    if (in.budget->spec.breaker && in.missing.empty())
      in.missing = missing_source(*in.budget, of, sources_of(snapshot.view, *in.budget, of));
    auto usage = count_ ? count_(of, *in.budget) : BudgetUsage();
    in.accounts.push_back({.cluster = of,
                           .ledger = snapshot.view.get<api::GuardLedger>("", of.name_space, of.name),
                           .in_flight = std::move(usage.in_flight),
                           .too_wide = std::move(usage.too_wide)});
  }
  in.zones = zones_of({in.budget}, in.now);
  return [in = std::move(in)] { return plan_summary(in); };
}

const reconcile::Kind& ChecksLoop::kind() const { return reconcile::kind_of<api::Cluster>; }

std::vector<reconcile::Source> ChecksLoop::sources() const {
  return {reconcile::source<api::Cluster>(labels_of_itself), reconcile::source<api::ChangeBudget>(budget_spec),
          reconcile::source<api::MetricSource>(source_of_clusters)};
}

// The answers are counted here and not on a worker, because they are only a few numbers, and the guard must be used on this thread.
std::function<reconcile::Plan()> ChecksLoop::observe(const reconcile::Snapshot& snapshot, const reconcile::Key& key) const {
  const auto cluster = snapshot.view.get<api::Cluster>("", key.name_space, key.name);
  if (!cluster || cluster->metadata.deleting()) return nullptr;
  ChecksInput in{.cluster = key, .now = snapshot.now.wall};
  for (auto& budget : snapshot.view.list<api::ChangeBudget>("")) {
    if (!budget->spec.breaker || budget->spec.breaker->checks.empty()) continue;
    if (!api::matches(budget->spec.cluster_selector, cluster->metadata.labels)) continue;
    for (auto& source : sources_of(snapshot.view, *budget, key)) in.sources.push_back(std::move(source));
    in.budgets.push_back(std::move(budget));
  }
  if (in.budgets.empty()) return [] { return reconcile::Plan(); };
  in.known = book_.checks(key);
  for (const auto& [id, fact] : snapshot.memory.facts) in.answers.emplace(id, metrics::read_answer(fact));
  auto plan = plan_checks(in);
  book_.answered(key, std::move(plan.checks));
  return [queries = std::move(plan.queries), again = plan.again]() mutable {
    reconcile::Plan out;
    out.queries = std::move(queries);
    if (again) out.again = std::chrono::milliseconds(*again);
    return out;
  };
}

}  // namespace endstate::guard
