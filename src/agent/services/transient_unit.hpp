// Runs a command as a transient service of systemd. So its memory, its access to /home and its kinds of sockets are not restricted by the
// agent's own unit, and neither ends with the other (docs/decisions/0008-the-agent.md). Blocking. Private to systemd.cpp.
//
//   endstate-hook.service      hooks, probes, modprobe: what a dead agent left running is killed before the next command starts
//   endstate-package.service   HostCommand::finishes: dpkg and rpm go on without the agent, and the next such command waits for their end
//
// Both are in system-endstate.slice, where an administrator may set limits for all of them. A command that uses more than its share of the
// host's memory is killed. If the host runs out of memory, the kernel kills it before the agent, the container runtime and the kubelet. If
// the agent has died, systemd itself ends the command at its deadline.
#pragma once
#include "src/agent/host/cancelled.hpp"
#include "src/agent/services/systemd_bus.hpp"

namespace endstate::agent {

// `memory_percent`: how much of the host's memory the command may use.
Result<Ended> run_as_unit(SystemdBus& bus, const HostCommand& command, int memory_percent, const Cancelled& cancelled);

}  // namespace endstate::agent
