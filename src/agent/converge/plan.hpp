// plan() is a pure function from the desired state, the journal and the state of the host to the next step and the report. After each step
// the host is examined again, so an agent that was killed continues like one that was not.
//
// Steps, the most urgent first:
//
//   phase            continue to change a slot (attempt.hpp); only one slot is changed at a time
//   request          reboot, restart services, or begin to wipe the host or to unpack a package again
//   begin (Remove)   remove slots that are no longer wanted, the last one first
//   fetch, stage     prepare all new versions, without touching anything that is in use
//   begin            change a slot to its new version, after the packages that it requires
//   begin (Repair)   undo drift, at most max_repairs times an hour for each slot, so that two writers don't fight forever; also what a
//                    request asks for (RecoverPackage)
//   prefetch         fetch artifacts that will be needed later
//
// Only the agent reverts anything on a host: if a version fails, the agent restores the last good version of that slot at once, and doesn't
// try the same order again. Which version is installed next is decided by the HostAssignment only (docs/decisions/0008-the-agent.md).
#pragma once
#include <chrono>

#include "src/agent/converge/input.hpp"

namespace endstate::agent {

ConvergePlan plan(const ConvergeInput& in);

std::chrono::nanoseconds backoff_after(int failures);

}  // namespace endstate::agent
