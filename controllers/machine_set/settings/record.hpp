// A set's decisions outlive its status: which revision is current and which are rejected is also noted on its ControllerRevisions, which a
// backup of objects keeps. Pure.
#pragma once
#include <cstdint>
#include <vector>

#include "controllers/machine_set/snapshot.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::machine_set {

// Annotations of a ControllerRevision. The first is a number that is higher each time a revision becomes current, so one write is enough.
inline constexpr std::string_view completion_record = "endstate.dev/completion";
inline constexpr std::string_view rejection_record = "endstate.dev/rejection";  // its entry of status.rejectedRevisions

std::int64_t completion_in(const reconcile::ObjectMeta& revision);
const Revision* recorded_current(const MachineSetSnapshot& s);  // null: none has the note

// Adds the writes that make the notes agree with this status.
void record_decisions(const MachineSetSnapshot& s, const api::MachineSetStatus& status, std::vector<reconcile::Action>& actions);

}  // namespace endstate::machine_set
