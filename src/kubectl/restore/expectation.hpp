// Says whether a host is where the backup of the state has left it. If not, the restored template would undo a newer rollout. Pure.
#pragma once
#include <string>

#include "apis/v1alpha1/machine.hpp"

namespace endstate::kubectl {

// Returns how it differs from the saved Machine, or "". `assignment` is null if the host has none; `is_heard`: its agent is in contact.
std::string how_host_differs(const v1alpha1::Machine& saved, const v1alpha1::HostAssignment* assignment, bool is_heard);

}  // namespace endstate::kubectl
