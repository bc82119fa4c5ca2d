// KubeletLeases finds out from its Lease whether a kubelet reaches the API server.
//
// It does if the Lease has changed between two reads. Nothing else proves it: the Lease has the time of the host's clock, and that may be
// wrong or have been changed. kube-controller-manager decides in the same way (pkg/controller/nodelifecycle).
#pragma once
#include <map>

#include "controllers/machine/input.hpp"
#include "reconcile/run/loop.hpp"

namespace endstate::machine {

class KubeletLeases {
 public:
  void read(const reconcile::Snapshot& snapshot, MachineInput& in) {
    read_beside_silent_agent(snapshot, in);
    read_after_update(snapshot, in);
  }
  void forget(const reconcile::Key& machine) {
    renewals_.erase(machine);
    hearings_.erase(machine);
  }

 private:
  struct Renewal {
    WallTime renewed;           // as the kubelet's Lease says
    reconcile::MonoTime found;  // when that was read first
  };
  struct Hearing {                // the wait for a kubelet after an update
    Ref<api::HostAssignment> of;  // with the report after which it began
    reconcile::MonoTime since{};
    std::optional<WallTime> first{};  // the renewal that was read first
    bool is_over = false;
  };

  void read_beside_silent_agent(const reconcile::Snapshot& snapshot, MachineInput& in);
  void read_after_update(const reconcile::Snapshot& snapshot, MachineInput& in);

  std::map<reconcile::Key, Renewal> renewals_;  // only of machines whose agent is silent
  std::map<reconcile::Key, Hearing> hearings_;  // only of machines that have an operation, or whose last one didn't succeed
};

}  // namespace endstate::machine
