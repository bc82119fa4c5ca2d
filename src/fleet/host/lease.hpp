// The agent and the kubelet of a simulated host each renew a Lease, to show that they are alive.
#pragma once
#include <string_view>

#include "reconcile/base/env.hpp"
#include "src/fleet/host/platform.hpp"

namespace endstate::fleet {

struct HeldLease {
  bool known = false;  // the Lease exists, as far as is known
  MonoTime due{};      // when it must be renewed
  MonoTime awaited{};  // since when the operator may wait for a renewal
};

struct LeaseNames {
  std::string_view field_manager, name_space;
  Text name, holder;
  // The object that the Lease stands for. It owns the Lease, so that the garbage collector deletes the Lease with that object.
  reconcile::OwnerReference owner;  // without a name: none
  std::string report{};             // a HostReport, or empty
};

reconcile::Condition failed_disk_of(const Platform& host);
std::string report_of(const Platform& host);

// Returns the call that renews the Lease, or creates it if it isn't known.
reconcile::Call lease_call(const HeldLease& held, const LeaseNames& names, const Settings& settings, Now now);

}  // namespace endstate::fleet
