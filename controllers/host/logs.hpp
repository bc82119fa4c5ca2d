// Copies a request for logs to the HostAssignment and its answer to the Host, and removes both in the end. Pure.
#pragma once
#include "apis/v1alpha1/machine.hpp"
#include "reconcile/cache/view.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::host {

struct LogSnapshot {
  reconcile::Ref<v1alpha1::Host> host;
  std::chrono::nanoseconds unchanged{};  // for how long the Host has been as it is
  std::string connection{};
  reconcile::Ref<v1alpha1::HostAssignment> assignment{};  // null: there is none, or its cluster can't be seen
  reconcile::Ref<reconcile::Lease> lease{};
};

reconcile::Plan plan_logs(const LogSnapshot& snapshot);

}  // namespace endstate::host
