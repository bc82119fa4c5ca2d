// KubeletLeases finds out from its Lease whether a kubelet reaches the API server.
//
// It does if the Lease has changed between two reads. The time in it proves nothing: the host's clock may be wrong or have been changed.
// kube-controller-manager decides in the same way (pkg/controller/nodelifecycle). After an update that ends with the kubelet's start,
// another version in the Node is a proof, too, and comes a heartbeat earlier.
#pragma once
#include <map>

#include "controllers/machine/input.hpp"
#include "reconcile/run/loop.hpp"

namespace endstate::machine {

class KubeletLeases {
 public:
  void read(const reconcile::Snapshot& snapshot, MachineInput& in) {
    read_beside_silent_agent(snapshot, in);
    note_before_update(in);
    read_after_update(snapshot, in);
  }
  void forget(const reconcile::Key& machine) {
    renewals_.erase(machine);
    hearings_.erase(machine);
    befores_.erase(machine);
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
  struct BeforeUpdate {
    Ref<api::HostAssignment> assignment;
    Text version;  // of the kubelet, as the Node reported it
  };

  void read_beside_silent_agent(const reconcile::Snapshot& snapshot, MachineInput& in);
  void note_before_update(const MachineInput& in);
  bool has_new_kubelet_reported(const MachineInput& in) const;
  void read_after_update(const reconcile::Snapshot& snapshot, MachineInput& in);

  std::map<reconcile::Key, Renewal> renewals_;      // only of machines whose agent is silent
  std::map<reconcile::Key, Hearing> hearings_;      // only of machines that have an operation, or whose last one didn't succeed
  std::map<reconcile::Key, BeforeUpdate> befores_;  // only of machines that get another kubelet
};

}  // namespace endstate::machine
