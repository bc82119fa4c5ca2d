// A set gives a Machine its work before the guard permits it, and the Machine may then wait for hours. So the machine loop asks here
// whether the set still wants that work, before it begins and until the host is changed. Pure.
#pragma once
#include <optional>

#include "apis/v1alpha1/machine_set.hpp"

namespace endstate {

// Returns why the operation may not go on now, or nothing. It depends on the set as a user has written it, so it holds before the set's own
// loop has seen that. `since` is not set.
std::optional<v1alpha1::BlockedBy> withheld_by_set(const v1alpha1::MachineSet& set, const v1alpha1::Machine& machine,
                                                   v1alpha1::OperationType operation);

// Returns whether withheld_by_set may answer differently for the two versions of a set.
bool consent_changed(const v1alpha1::MachineSet& before, const v1alpha1::MachineSet& after);

inline bool is_paused(const v1alpha1::MachineSet& set) {
  return set.spec.paused.value_or(false) || set.metadata.annotations.has(v1alpha1::annotation::paused);
}

// Returns whether the set's status doesn't reflect the last edit of its spec, or the end of its pause.
bool has_unseen_word(const v1alpha1::MachineSet& set);

}  // namespace endstate
