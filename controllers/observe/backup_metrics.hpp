// BackupTargets as Prometheus sees them. docs/metrics.md lists the gauges. Pure.
#pragma once
#include <vector>

#include "controllers/model/records.hpp"
#include "reconcile/telemetry/metrics.hpp"

namespace endstate::observe {

std::vector<reconcile::GaugeFamily> backup_metrics(const FleetRecords& records);

}  // namespace endstate::observe
