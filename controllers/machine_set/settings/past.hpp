// What the machines say about a set's past. It is read from them when its status or its ControllerRevisions are lost.
#pragma once
#include <optional>
#include <vector>

#include "controllers/machine_set/snapshot.hpp"

namespace endstate::machine_set {

struct RevisionUse {
  Text hash;
  std::int64_t machines = 0;
};
// Returns the revisions that the set's machines and those that it may adopt should have, the most common first. Machines that are being
// deleted count only if there are no others: they may run for long, and without them the set would look like a new one.
std::vector<RevisionUse> revisions_in_use(const MachineSetSnapshot& s);

// Makes a revision that isn't stored from the spec that most of its machines have. Returns nothing if endstate can't have given that name.
std::optional<Revision> revision_from_machines(const MachineSetSnapshot& s, const Text& hash);

// Says whether a machine went back from what the template rolls out, because that was rejected.
bool machines_tell_of_rejection(const MachineSetSnapshot& s);

// Says whether a machine was taken back to this revision.
bool machines_tell_of_return(const MachineSetSnapshot& s, const Text& hash);

}  // namespace endstate::machine_set
