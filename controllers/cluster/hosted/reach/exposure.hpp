// plan_exposure decides about the Service that exposes a Hosted control plane. Pure; a part of plan_hosted.
//
// The Service of the Cluster's exposure is created and kept as wanted, if the operator's flags allow it. An existing one that they no
// longer allow is left alone, because hosts depend on it. The Service of an exposure that was removed, or of the other type, is deleted
// when the hosts have left it; that needs the permit ControlPlaneUpdate.
#pragma once
#include <chrono>
#include <optional>
#include <string>

#include "controllers/cluster/hosted/children/children.hpp"
#include "controllers/cluster/hosted/children/found.hpp"

namespace endstate::cluster {

inline constexpr std::chrono::seconds balancer_limit{180};  // a load balancer without an address is a problem after this time

struct ExposurePlan {
  std::optional<ChildObject> service;   // as it should be; unset: none is written
  const ChildObject* unused = nullptr;  // a Service to delete
  std::optional<HostedProblem> problem;
  std::string waiting;  // set while the load balancer has no address: what to do about it
  std::optional<std::chrono::seconds> again;
};
ExposurePlan plan_exposure(const HostedInput& in, const Site& site);

}  // namespace endstate::cluster
