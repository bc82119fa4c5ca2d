// kubectl endstate rollout. Each function returns the exit code; for several objects the worst one.
#pragma once
#include <vector>

#include "apis/v1alpha1/machine_set.hpp"
#include "src/kubectl/client/recorded.hpp"
#include "src/kubectl/client/scope.hpp"

namespace endstate::kubectl {

int run_rollout(const Session& session, const RolloutArgs& args);

// The verbs that write. All requests are sent before the first one is awaited.
int steer_rollouts(const Session& session, const RolloutArgs& args, const std::vector<ScopedObject>& objects);

Result<std::vector<Recorded>> revisions_of(const Session& session, const v1alpha1::MachineSet& set);

}  // namespace endstate::kubectl
