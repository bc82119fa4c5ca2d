// The plan for the power of one Host. Pure. The desired power state follows from the lock of the Host's Machine: an operation with byBMC
// switches the Host off and on (Reboot), off (Evict with OutOfService), or off and on with one boot from the network (Reinstall).
//
// Each pass reads the present power state and does one step towards the desired one, so that a lost answer does no harm:
//
//   ForceOff until Off is read  ->  for Reinstall: the boot override until it is read back  ->  On until On is read  ->  Done
//
// The override can't come first, because iLO refuses it during the self-test. If it isn't set after a few tries, the Host is switched on as
// it is, and the operation fails.
//
// No Host is left off, except by an Evict that succeeds. status.bmc.onDueTime is stored before the first ForceOff, and stays until On is
// read, however the operation ends: with a failure, at its deadline, or with its Machine or its lock. Until then the Host is switched on,
// without the boot override.
//
// Evict ends when Off is read twice after the BMC has accepted ForceOff, or has refused it while it reported Off. So ForceOff is sent at
// least once, also if the first reading is Off already.
//
// A Reboot or an Evict fails with the reason Superseded if the agent and the Node answer again before the first request.
//
// Done means that the BMC has done its part. Whether the Host has booted, or has enrolled again, is for the machine loop to see.
//
// An operation's request is a guarded action with the Machine's own permit: the same request gets the same grant, which costs
// nothing. Before each such request, the System must be the Host (redfish.hpp: mismatch), and the Host's status is stored at the version
// that was read. So a leader with an old cache sends nothing, and the status says how far the operation is before the power changes.
// ForceRestart and PowerCycle are never used, because nobody could tell whether they were carried out.
//
// While the cluster can't be seen, no Host is switched off or installed. But On is sent, because the API server may run on that Host.
//
// The power is also read, once a minute, while a Machine in service has a silent agent, or its Host was off when it was last read. Else a
// BMC is asked only for its check (check.hpp): 10,000 of them cost nothing while all is well.
#pragma once
#include "controllers/bmc/snapshot.hpp"

namespace endstate::bmc {

// Returns whether the plan has anything to do. If not, no plan is needed.
bool needs_plan(const BmcSnapshot& s);

reconcile::Plan plan(const BmcSnapshot& s);

// The part of a Host's status that belongs to this loop.
struct HostBmcStatus {
  std::optional<api::BmcStatus> bmc;
  friend bool operator==(const HostBmcStatus&, const HostBmcStatus&) = default;
};
consteval auto describe(const HostBmcStatus*) {
  return reconcile::object("The part of a Host's status about its BMC.",
                           reconcile::field<&HostBmcStatus::bmc>("bmc", "What the BMC says."));
}

}  // namespace endstate::bmc
