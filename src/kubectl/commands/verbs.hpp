// Commands that control a rollout by a single write. Pure: each one converts the current set to a patch, or to a reason not to write.
//
// `pause` sets the annotation endstate.dev/paused, not spec.paused: a GitOps tool that applies the spec every few seconds would undo
// spec.paused at once, but leaves an annotation alone that its files don't contain. `resume` removes both.
#pragma once
#include <vector>

#include "apis/v1alpha1/machine_set.hpp"
#include "src/kubectl/args/args.hpp"
#include "src/kubectl/client/decision.hpp"
#include "src/kubectl/client/recorded.hpp"

namespace endstate::kubectl {

// The patch contains the uid and the resourceVersion.
WriteDecision decide(const RolloutArgs& args, const v1alpha1::MachineSet& set, const std::vector<Recorded>& revisions);

}  // namespace endstate::kubectl
