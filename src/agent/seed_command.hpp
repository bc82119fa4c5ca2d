// The command `endstate-agent --seed FILE`: installs the packages of a HostAssignment's spec on a host that has no cluster yet. The spec
// names no Machine, so the first real HostAssignment inherits them. Returns the exit code.
#pragma once
#include "src/agent/options.hpp"

namespace endstate::agent {

int seed_command(const AgentCommandLine& options, const reconcile::Log& log);

}  // namespace endstate::agent
