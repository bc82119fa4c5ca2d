// The verbs of `rollout` and `release` that write.
#pragma once
#include "apis/v1alpha1/machine_set.hpp"
#include "src/kubectl/client/recorded.hpp"
#include "src/kubectl/client/scope.hpp"

namespace endstate::kubectl {

// All requests are sent before the first one is awaited. Returns the worst exit code.
int steer_rollouts(const Session& session, const RolloutArgs& args, const std::vector<ScopedObject>& objects);

Result<std::vector<Recorded>> revisions_of(const Session& session, const v1alpha1::MachineSet& set);

}  // namespace endstate::kubectl
