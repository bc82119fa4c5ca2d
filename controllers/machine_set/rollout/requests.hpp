// What users ask for by one-shot annotations on the set: promote, reject, retry. An annotation is removed once the status has recorded it,
// or once it can't apply any more. If the operator crashes in between, it finds the annotation again and does nothing twice. The status
// also keeps the last value that was carried out (status.handled), because Git may put the annotation back with every sync.
#pragma once
#include <string_view>
#include <vector>

#include "controllers/machine_set/revisions.hpp"
#include "controllers/machine_set/rollout/steps.hpp"
#include "controllers/machine_set/rollout_plan.hpp"
#include "controllers/machine_set/snapshot.hpp"

namespace endstate::machine_set {

struct RolloutRequest {
  std::string_view revision, step;  // step may be empty
};
// Reads "<revision>[/<step>][@<anything>]". What follows the @ only makes the value a new one, so that the same request can be repeated.
RolloutRequest parse_request(std::string_view value);

// The annotation's value as status.handled keeps it: at most 253 bytes.
Text handled_value(std::string_view value);

// Applies retry and promote to the rollout. Returns whether the user asks to reject the update revision.
bool apply_requests(const MachineSetSnapshot& s, const Revisions& revisions, const std::vector<ResolvedStep>& steps, RolloutPlan& rollout);

}  // namespace endstate::machine_set
