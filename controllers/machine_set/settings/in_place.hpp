// Gives machines the settings (settings.hpp) of their revisions, and the hostSelector and time limits of the template. No step, limit or
// budget holds that up.
#pragma once
#include <vector>

#include "controllers/machine_set/facts.hpp"
#include "controllers/machine_set/revisions.hpp"
#include "controllers/machine_set/snapshot.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::machine_set {

struct InPlacePlan {
  std::vector<reconcile::Action> actions;
  std::int64_t behind = 0;  // machines that lack something, including those that `actions` write
  Text timeouts_hash;       // for the status
};

enum class InPlaceScope : std::uint8_t {
  nothing,   // they are only counted
  timeouts,  // a user who stops a set to give a drain more time must be heard, too
  all,
};

// Machines that `others` write get their settings in a later pass. There are at most max_actions in both together.
InPlacePlan plan_in_place(const MachineSetSnapshot& s, const Revisions& revisions, const Facts& facts, InPlaceScope scope,
                          const std::vector<reconcile::Action>& others);

}  // namespace endstate::machine_set
