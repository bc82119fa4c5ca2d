// The commands that work on a host without a cluster. They return the exit code.
#pragma once
#include "src/agent/options.hpp"

namespace endstate::agent {

// `--seed FILE` installs the packages of a HostAssignment's spec on a host that has no cluster yet. The spec names no Machine, so the first
// real HostAssignment inherits them.
int seed_command(const AgentCommandLine& options, const reconcile::Log& log);
// `--reset` ends the last HostAssignment, as Released or as Orphaned. The agent's service must have been stopped.
int reset_command(const AgentCommandLine& options, const reconcile::Log& log);
// `--health` prints the broken hardware that the agent would report now.
int health_command(const AgentCommandLine& options);
int modules_command(const AgentCommandLine& options);  // `--check-modules`

}  // namespace endstate::agent
