// Tells which Machines `status` must read. An API server writes the table of 10,000 Machines five times as fast as the objects. Pure.
#pragma once
#include <set>
#include <string>
#include <vector>

#include "apis/v1alpha1/machine.hpp"
#include "reconcile/base/result.hpp"
#include "reconcile/cache/view.hpp"

namespace endstate::kubectl {

struct MachineRow {
  std::string name, cluster, host;
  bool looks_well = false;  // it has no symptom, and is in no phase whose length can be a problem
};
// Reads a Table of meta.k8s.io.
reconcile::Result<std::vector<MachineRow>> machine_rows(std::string_view table);

// Returns the names of those that don't look well.
std::set<std::string> suspects_among(const std::vector<MachineRow>& rows);
// Returns the names of all Machines except those that look well and whose Host has no problem. A Host's status also names its Machine's.
std::set<std::string> suspects_among(const std::vector<MachineRow>& rows, const std::vector<reconcile::Ref<v1alpha1::Host>>& hosts);

}  // namespace endstate::kubectl
