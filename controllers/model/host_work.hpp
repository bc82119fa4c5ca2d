// Whether a host is still at the work of its HostAssignment. One that is claimed and isn't counts as installed (verdict.hpp): also if its
// assignment is gone or out of sight, because the host keeps what it has.
#pragma once
#include "controllers/common/machine_state.hpp"

namespace endstate {

inline bool has_unreported_work(const v1alpha1::HostAssignment& a) {
  return a.spec.state == v1alpha1::AssignmentState::active && !a.spec.grant_id.empty() && !is_observed(a);
}

}  // namespace endstate
