// The status of a set that can't plan at all: it doesn't know its versions, or its current revision. Pure.
#pragma once
#include "controllers/machine_set/snapshot.hpp"

namespace endstate::machine_set {

// It keeps what the stored status says of revisions, and adds the rejection that an abort asks for.
api::MachineSetStatus status_while_waiting(const MachineSetSnapshot& s, const Problem& why);
void show_condition(const MachineSetSnapshot& s, std::string_view type, bool holds, const Problem& why, api::MachineSetStatus& status);

}  // namespace endstate::machine_set
