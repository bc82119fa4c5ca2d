// The plan of one Machine: a pure function that takes what is known about the machine, and returns what to do next.
//
//   Pending       claims a Host                                    plan_claim
//   Provisioning  the host installs the packages                   plan_assign, plan_settle
//   Joining       its Node comes, the gates turn True              plan_gates
//   Running       open for pods; closed when a gate turns False    plan_settle
//   Running       a change that drains: artifacts are fetched first plan_prefetch
//   Updating      lock, drain if needed, assign, wait, reopen      plan_update
//   Updating      lock, inform how to reach the cluster, wait      plan_info
//   Updating      lock, carry out the order of its Repair, wait    repair/orders, repair/fence
//   Draining      isolated; pods leave by eviction                 plan_drain, plan_volumes
//   Deleting      lock, drain, release, wipe, free the Host        plan_delete
//   any           cordons, pauses, changed timeouts, restores      outside/
//   Failed        a package or a deadline failed; it says which
//
// All state is in the objects. If the operator dies after any of its writes, the next pass goes on from what is stored.
//
// The desired state and the permission to act are separate: Machine.spec is only read. HostAssignment.spec tells the host what to do. It is
// written after the guard's grant and the lock (Machine.status.operation). A machine that is being created isn't in service yet: there the
// claim of the Host is the lock.
#pragma once
#include <vector>

#include "controllers/machine/input.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::machine {

reconcile::Plan plan(const MachineInput& in);
// The plan for what machines that are gone left behind in their clusters.
reconcile::Plan plan_remains(const std::vector<MachineRemains>& remains, WallTime now);

}  // namespace endstate::machine
