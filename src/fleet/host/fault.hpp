// Faults that simulated hosts have on demand. They are defined by an annotation or a flag:
//
//   faults  = word *( "," word )                    at least one fault; blanks around a word are allowed, the order doesn't matter
//   word    = fault | "package=" name | "share=" 1..100 "%" | "every=" seconds | "heals=" cure
//   fault   = "InstallFails" | "NodeNotReady" | "AgentSilent" | "HostDown" | "Slow" | "WorkFails" | "Reboots" | "KernelDeadlock"
//           | "DiskFails"
//   cure    = "Restart" | "Reboot"
//   name    = the name of a MachinePackageVersion
//
// Without package= a fault is always active. With it, the fault is active only where that package version is being installed (InstallFails,
// Slow) or is installed (all others; with `disruption: Reboot`, from the next boot on). With share= it affects this percentage of the
// hosts, always the same ones for the same seed and package. every= is allowed for Reboots only: the time between two reboots (5 to
// 86400 s; unset: 60).
//
// With heals= the fault ends on a host that has carried out a request to restart a service or to reboot (Restart), or to reboot (Reboot).
// It doesn't come back until it is removed and set again, or the fleet is restarted. Without heals= no request ends the fault.
#pragma once
#include <chrono>
#include <cstdint>
#include <string_view>
#include <vector>

#include "reconcile/base/result.hpp"
#include "reconcile/base/text.hpp"

namespace endstate::fleet {

// On a Host, the faults affect that Host. On a MachinePackageVersion, they affect that version on every Host.
inline constexpr std::string_view fault_annotation = "fleet.endstate.dev/fault";

enum class FaultKind : std::uint8_t {
  install_fails,    // installing a package fails; the version before it stays installed
  node_not_ready,   // the kubelet reports Ready=False, but renews its lease
  agent_silent,     // the agent does nothing: no work, no report, no lease; the kubelet goes on
  host_down,        // the host is off: neither agent nor kubelet does anything
  slow,             // packages take ten times as long (with --delay-scale 0: as long as with 1)
  work_fails,       // everything looks well, but requests to the host fail, which only a metric shows
  reboots,          // the host reboots by itself at regular intervals
  kernel_deadlock,  // the Node has the condition KernelDeadlock, as node-problem-detector reports it; all else works
  disk_fails,       // the agent reports HardwareFailed; all else works
};
inline constexpr std::string_view fault_names[] = {"InstallFails", "NodeNotReady", "AgentSilent",    "HostDown", "Slow",
                                                   "WorkFails",    "Reboots",      "KernelDeadlock", "DiskFails"};

// What ends a fault.
enum class Cure : std::uint8_t { none, restart, reboot };
inline constexpr std::string_view cure_names[] = {"", "Restart", "Reboot"};

// The faults of one annotation or flag.
struct Fault {
  std::uint16_t kinds = 0;         // bits of FaultKind
  reconcile::Text package;         // empty: the fault is always active
  std::uint8_t share = 100;        // percentage of the hosts
  std::chrono::seconds every{60};  // for Reboots only
  Cure heals{};                    // none: no request ends it
  bool has(FaultKind kind) const { return (kinds >> static_cast<unsigned>(kind) & 1U) != 0; }
  // Returns whether the host belongs to `share`. The result is the same in every run for the same host and package.
  bool takes(std::uint64_t host_seed) const;
  friend bool operator==(const Fault&, const Fault&) = default;
};

// Code::invalid: the message names the wrong word and those that are allowed.
reconcile::Result<Fault> parse_fault(std::string_view text);

// All faults that may affect one host: its own and those of the fleet.
struct Faults {
  std::vector<Fault> all;
  // Returns whether `kind` is active for a package version. With an empty name, only faults without package= count.
  bool on(FaultKind kind, std::string_view package) const {
    for (const auto& f : all)
      if (f.has(kind) && (f.package.empty() || (!package.empty() && f.package == package))) return true;
    return false;
  }
  friend bool operator==(const Faults&, const Faults&) = default;
};

}  // namespace endstate::fleet
