#include "controllers/observe/problem_metrics.hpp"

#include "controllers/observe/family.hpp"

namespace endstate::observe {

reconcile::GaugeFamily problem_metrics(const FleetProblems& problems) {
  Family family{"problems", "The problems that `kubectl endstate status` lists.", {"urgency", "namespace", "cluster", "kind", "reason"}};
  Tally<5> tally;
  for (const auto& p : problems) ++tally[{reconcile::name_of(p.urgency), p.name_space, p.cluster, p.kind, p.reason}];
  add(family, tally);
  return std::move(family.out);
}

}  // namespace endstate::observe
