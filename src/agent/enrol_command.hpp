// `endstate-agent --enrol FILE` enrols the host with the token that a user has brought, and waits until it has its certificate. If that
// takes too long, or the command is interrupted, the service goes on with it until the token expires (identity/enrolling.hpp).
#pragma once
#include "src/agent/options.hpp"

namespace endstate::agent {

// Returns the exit code. 0: the host has enrolled. 1: it has not enrolled yet, and the reason is on stderr. 2: the input can't be used.
int enrol_command(const AgentCommandLine& options, const reconcile::Log& log);

}  // namespace endstate::agent
