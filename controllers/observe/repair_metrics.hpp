// Repairs as Prometheus sees them: gauges of the present. The counters and the three times of on-call teams (time to detect, locate and
// recover) are metrics of the repair loop's plans. Pure.
//
//   endstate_repairs{namespace,cluster,rule,phase}           open Repairs; at most 16 rules a Cluster, the others as "other". Those of a
//                                                            control plane have no rule, but "ControlPlaneReplica"
//   endstate_repairs_held{namespace,cluster,reason}          those that are Held, by blockedBy.reason; "none": nothing blocks them yet
//   endstate_repairs_held_start_timestamp_seconds{namespace,cluster,reason}
//                                                            since when the first of them has been Held, without acknowledged ones
//   endstate_repairs_unacknowledged{namespace,cluster}       those that need a person, and that nobody has acknowledged
//   endstate_machines_with_signs{namespace,cluster}          Machines
//   endstate_machines_with_hardware_faults{namespace,cluster,sign}  Machines
//   endstate_control_plane_disks_almost_full{namespace,cluster}  members of a control plane, and Machines of the meta cluster
//   endstate_suspected_machines{namespace,cluster,scope}     Machines in suspected groups, ill or not: none of them is repaired
//   endstate_hosts_quarantined{namespace}                    Hosts
#pragma once
#include <vector>

#include "controllers/model/records.hpp"
#include "reconcile/telemetry/metrics.hpp"

namespace endstate::observe {

std::vector<reconcile::GaugeFamily> repair_metrics(const FleetRecords& records);

}  // namespace endstate::observe
