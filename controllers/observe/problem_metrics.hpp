// The gauge that counts the problems of a fleet (controllers/model/problems.hpp). Pure.
#pragma once
#include "controllers/model/problems.hpp"
#include "reconcile/telemetry/metrics.hpp"

namespace endstate::observe {

reconcile::GaugeFamily problem_metrics(const FleetProblems& problems);

}  // namespace endstate::observe
