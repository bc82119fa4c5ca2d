// Turns the cached objects into gauges for Prometheus. Pure. The gauges hold counts and timestamps, but no ages, so they only change when
// an object changes. Alerts and dashboards subtract a timestamp from time() if they need an age.
//
// There are series for each MachineSet, Cluster and ChangeBudget, and for groups such as cluster and phase, but never for each Machine or
// Host. The labels `namespace` and `cluster` identify the Cluster object.
#pragma once
#include <vector>

#include "controllers/model/records.hpp"
#include "reconcile/telemetry/metrics.hpp"

namespace endstate::observe {

// Always returns the same families in the same order, with those of repair_metrics.hpp at the end. A family may have no series.
std::vector<reconcile::GaugeFamily> state_metrics(const FleetRecords& records);

}  // namespace endstate::observe
