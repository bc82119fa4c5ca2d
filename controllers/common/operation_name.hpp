// Returns the name by which the guard is asked for an operation on a machine: "MachineUpdate" for Update (names.hpp, namespace operation).
#pragma once
#include <string>

#include "apis/v1alpha1/machine.hpp"

namespace endstate {

// The owner of a Machine's lock while its host gets a new ClusterInfo. The operation has the type Repair, and restarts the kubelet.
inline constexpr std::string_view info_owner = "cluster-info";
// The owner while its Node is drained for the maintenance of its Host. The type is Repair, too, but budgets count it as planned work.
inline constexpr std::string_view maintenance_owner = "maintenance";

inline std::string operation_name(v1alpha1::OperationType type) { return "Machine" + std::string(reconcile::name_of(type)); }
inline std::string operation_name(const v1alpha1::Operation& lock) {
  if (lock.owner == maintenance_owner) return std::string(v1alpha1::operation::machine_update);
  return lock.owner == info_owner ? std::string(v1alpha1::operation::certificate_rotation) : operation_name(lock.type);
}

}  // namespace endstate
