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
// Returns the revisions that the set's machines and those that it may adopt should have, the most common first.
std::vector<RevisionUse> revisions_in_use(const MachineSetSnapshot& s);

// Makes a revision that isn't stored from the spec that most of its machines have. Returns nothing if endstate can't have given that name.
std::optional<Revision> revision_from_machines(const MachineSetSnapshot& s, const Text& hash);

// Says whether a machine went back from what the template rolls out, because that was rejected.
bool machines_tell_of_rejection(const MachineSetSnapshot& s);

// Says whether the first machine that has `hash` got it after the first one that has `other`. False if that isn't known.
bool came_after(const MachineSetSnapshot& s, const Text& hash, const Text& other);

// Says whether the set was on its way back to this revision: a machine was taken back to it, or most machines have it, and one of them had
// it before any machine got another one.
bool machines_tell_of_return(const MachineSetSnapshot& s, const Text& hash);

}  // namespace endstate::machine_set
