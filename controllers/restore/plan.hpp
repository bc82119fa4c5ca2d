// plan takes a ClusterRestore through its phases. Pure. Each phase is stored before its work begins, and all work can be repeated.
//
//   Checking       a source pod opens and checks the file
//   Filling        each member's volume gets the restored data beside its own, while the cluster runs
//   Stopping       the cluster loop stops the control plane, with a permit (controllers/cluster/hosted/restoring.cpp)
//   Swapping       the folders are renamed
//   Starting       etcd and the API servers
//   AwaitingNodes  until the kubelets are back
//   Releasing      the controller manager and the scheduler
//
// A deletion before Releasing leads through StoppingAgain, SwappingBack and Resuming, as far as that is needed. A client that has seen the
// restored revision would silently ignore all changes below it. So if an API server may have run, the former data is restored with a
// higher one before Resuming, in FillingAgain and SwappingAgain. All members get that of the one that has applied most.
#pragma once
#include "controllers/restore/snapshot.hpp"

namespace endstate::restore {

inline constexpr std::string_view restore_finalizer = "endstate.dev/restore";
inline constexpr std::chrono::minutes phase_patience{
    10};  // a phase that waits for longer fails, or needs a person if it is too late for that
inline constexpr std::chrono::hours former_data_kept{24};

struct RestorePlan {
  reconcile::Plan plan;
  v1alpha1::ClusterRestoreStatus status;
};
RestorePlan plan_in_full(const RestoreSnapshot& snapshot);

}  // namespace endstate::restore
