// Writes of machines that the API server refuses (because of a quota, a policy, a webhook or its own rules). The set's condition
// ReplicaFailure shows them with the API server's message, as for a ReplicaSet (k8s.io/kubernetes pkg/controller/replicaset). Pure.
//
// Only the next pass knows what was refused, and after a pass without writes that is forgotten. So the stored condition is the memory: it
// remains until the refused write has succeeded or isn't needed any more.
#pragma once
#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "controllers/machine_set/problem.hpp"
#include "controllers/machine_set/snapshot.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::machine_set {

// How often one write is tried while the API server refuses. Nothing reports when a quota has room again.
inline constexpr std::chrono::seconds refused_again{15};

// Returns the refused write of the last pass (the first by its machine's name), or what the status still says; nullopt if there is none.
std::optional<Problem> refusal_of(const MachineSetSnapshot& s);

struct WantedWrites {
  bool creations = false, deletions = false, edits = false;  // there are (still) such writes to make
};
// Returns the refusal that remains after this pass.
std::optional<Problem> remaining_refusal(const MachineSetSnapshot& s, const WantedWrites& wanted);

// Returns when the status first showed the refusal; now if it doesn't show it yet.
WallTime refused_since(const MachineSetSnapshot& s);

// Returns whether the status doesn't show this kind of refusal yet. Then it is stored and reported by an event before any write is tried
// again, because the events of a pass with a failed write aren't sent. Another message for the same reason, as webhooks may give, isn't
// new: the status shows it when it has settled.
bool is_new_refusal(const MachineSetSnapshot& s, const Problem& refusal);

// Leaves only one write of the refused kind, so that the API server isn't asked 100 times for one answer.
void try_one(std::vector<reconcile::Action>& actions, std::string_view reason);

// Returns the events of creations and deletions, as ReplicaSets have them: SuccessfulCreate, SuccessfulDelete. They are sent when all
// actions have succeeded.
std::vector<reconcile::EventNote> success_events(const std::vector<reconcile::Action>& actions, const Text& action);

// Returns the status of a set whose template can't be recorded as a revision.
api::MachineSetStatus unrecorded_status(const MachineSetSnapshot& s);

}  // namespace endstate::machine_set
