// Decides whether a Host that has joined no cluster is silent, by the Lease that its agent renews in the meta cluster. Pure.
//
// Such a Host has the condition AgentAlive only while it is silent, so a living one costs no write of its status. Without a Lease nothing
// is known, as with the agent of 0.2.0, and the Host can be claimed.
#pragma once
#include "apis/v1alpha1/machine.hpp"
#include "reconcile/cache/view.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::host {

struct SilenceSnapshot {
  reconcile::Ref<reconcile::Lease> lease;  // null: there is none
  reconcile::Ref<v1alpha1::Host> host;     // null: it was deleted
  std::chrono::nanoseconds silence{};      // for how long a renewal would have been seen
  reconcile::WallTime now{};
};

reconcile::Plan plan_silence(const SilenceSnapshot& snapshot);

}  // namespace endstate::host
