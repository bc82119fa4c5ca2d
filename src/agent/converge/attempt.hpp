// The state machine of an attempt: how work on a slot continues, and what a failure means. Pure.
//
//   Prepare -> Change -> Start -> Finish -> Probe -> done
//
//   Install, Update   A failure in Prepare ends the attempt. A later failure turns it into a Revert to the last good version.
//   Repair            A failure ends the attempt. The next round finds what is still wrong.
//   Revert            Is tried until the files are restored. If the service fails, the Revert ends after max_revert_tries.
//                     A newer order replaces a Revert that is stuck.
//   Remove            Is tried until it succeeds, but a hook that fails is skipped after max_revert_tries (Journal::skipped).
//                     It also undoes a first installation that has not succeeded. A Revert doesn't: the host may have run it before.
#pragma once
#include <optional>

#include "reconcile/base/result.hpp"
#include "src/agent/types/types.hpp"

namespace endstate::agent {

inline constexpr int max_revert_tries = 3;      // failures of a service or a hook
inline constexpr std::int64_t max_starts = 3;   // agent processes that may die during one attempt, or while one version is prepared
inline constexpr std::int64_t stuck_after = 2;  // failures of a phase
bool is_stuck(const Attempt& attempt);

enum class Ending : std::uint8_t { goes_on, done, removed };  // removed: the slot's record must be deleted

// To be called when the current phase has succeeded.
Ending advance(SlotRecord& record);
// To be called when the current phase has failed `tries` times in a row. `version` is the version that the attempt installs. Returns false
// if the phase must be tried again.
bool give_up(SlotRecord& record, const reconcile::Error& error, int tries, const PackageIdentity& version);

}  // namespace endstate::agent
