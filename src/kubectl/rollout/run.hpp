// kubectl endstate rollout. It returns the exit code; for several objects the worst one.
#pragma once
#include <vector>

#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

int run_rollout(const Session& session, const RolloutArgs& args);

}  // namespace endstate::kubectl
