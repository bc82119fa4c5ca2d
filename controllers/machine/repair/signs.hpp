// Turns what is known of a Machine into Machine.status.signs: what is wrong with it, and since when. Pure.
//
//   gates         every readiness gate, also AgentAlive, PackagesReady and NodeReady, that isn't True. Unknown counts, too
//   the Node      every other condition with its bad status. Types that end in Ready, Healthy, Available, Alive, Workable or OK are bad
//                 if they are False, all others are bad if they are True
//   the agent     the same, of its own conditions
//   alerts        each firing one
//   the BMC       PoweredOff, if the agent is silent and the power was read as Off
//   the Host      PartLost and RepeatedFailures (controllers/host/health.hpp)
//   a user        RepairRequested, by the annotation endstate.dev/remediate-machine
//   endstate      Flapping, if the Machine was well again 5 times within 30 minutes. Signs that end with an update or its rollback, or
//                 that came from the replacement of a gate's pod, don't count
//
// Apart from gates, a condition that is Unknown and a source that is silent neither begin a sign nor end one: the node controller sets
// conditions to Unknown when a kubelet is silent, and a machine isn't well only because nobody speaks of it.
//
// If there are more than 16, the Node, the agent and the alerts take turns, and those that rules name come first.
//
// Times that others report aren't used, because their clocks may be wrong: a sign begins when endstate first sees it.
#pragma once
#include <chrono>
#include <cstddef>
#include <string_view>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine.hpp"

namespace endstate::machine {

inline constexpr std::size_t max_signs = 16;      // those of a user, of gates and of the BMC are never left out for others
inline constexpr std::size_t flapping_after = 5;  // recoveries
inline constexpr std::chrono::minutes flapping_in{30};

bool is_good_if_true(std::string_view condition_type);

// Returns whether only endstate may report conditions of this type. What others report under such a name is ignored (plan_gates.cpp).
bool is_own_condition(std::string_view type);

// The signs of the moment, with any `since`, and the most important first. A type that occurs twice is kept once, with the first of its
// sources in the order of v1alpha1::SignSource.
using Signs = std::vector<v1alpha1::MachineSign>;

// Stores the first max_signs signs in the status, sorted by type, and says in status.omittedSigns how many had no place. A sign that was
// there already keeps its `since`, and gets a statusSince when its status changes.
//
// When the last one has gone, the time is added to status.recoveries, and those that are older than flapping_in are dropped. A Machine that
// flaps has the sign Flapping until it has been without another sign for flapping_in. A user's request counts for neither, since it makes
// no machine ill, and the times in `gaps`, when nothing could be seen, don't count either. The end of a repair step clears the recoveries:
// then Flapping goes as soon as there is no other sign.
void keep_signs(Signs seen, reconcile::WallTime now, v1alpha1::MachineStatus& status, const std::vector<v1alpha1::BlindGap>& gaps = {});

}  // namespace endstate::machine
