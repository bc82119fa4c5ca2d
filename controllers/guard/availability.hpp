// Returns whether the guard counts a machine as out of service. Only what was observed counts: Ready is False, or Unknown because of the
// host or its Node, or somebody else has cordoned its Node. If the cluster can't be observed (ConnectionLost), that says nothing about the
// machine: it stays available, and disturbing it costs availability.
#pragma once
#include "controllers/common/machine_state.hpp"

namespace endstate::guard {

inline bool is_out_of_service(const v1alpha1::Machine& m) {
  return is_down(m) || reconcile::is_true(m.status.conditions, v1alpha1::condition::cordoned);
}

}  // namespace endstate::guard
