// Tells whether a request about a repair can have its effect, and whether the operator has taken it. Pure.
#pragma once
#include <string>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/repair.hpp"
#include "src/kubectl/client/effect.hpp"

namespace endstate::kubectl {

// Returns why no step of a Repair begins in the Cluster, or "".
std::string forbids_repairs(const v1alpha1::Cluster& cluster);

// Of `repair start`: `machine` has the request, and `repairs` are those of its namespace.
RequestEffect effect_of_start(const v1alpha1::Machine& machine, const std::vector<Ref<v1alpha1::Repair>>& repairs);
// Of ack, release and cancel: `asked` is the Repair right after the write.
RequestEffect effect_of(RepairVerb verb, const v1alpha1::Repair& asked, const v1alpha1::Repair& now);

}  // namespace endstate::kubectl
