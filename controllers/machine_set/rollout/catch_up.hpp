// catch_up() makes a new leader wait until its cache has everything that the old leader wrote. With an older cache it would create, change
// or delete too many machines of a set; a resourceVersion as precondition doesn't prevent that, because it only proves how one machine is.
//
// So a new leader first annotates one machine of the set (endstate.dev/seen-version). The runtime plans the set again when the cache has
// that write, and then the cache has all earlier ones, too. If the cache has no machine of the set yet, the new leader creates them at
// once: one too many may be created, and is deleted again.
#pragma once
#include <optional>

#include "controllers/common/marks.hpp"
#include "controllers/machine_set/snapshot.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::machine_set {

using endstate::seen_version, endstate::caught_up;

// Returns what must be done before `plan`; nullopt if `plan` may be carried out.
std::optional<reconcile::Plan> catch_up(const MachineSetSnapshot& s, const reconcile::Plan& plan);

}  // namespace endstate::machine_set
