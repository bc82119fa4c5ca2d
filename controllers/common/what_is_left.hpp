// What the agent of a released host says about a wipe that it can't finish. Pure.
#pragma once
#include <algorithm>
#include <string>

#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"

namespace endstate {

// Returns "package NAME: what has failed", or "" if the report about the release names nothing.
inline std::string what_is_left(const v1alpha1::HostAssignment& a) {
  if (!has_ended(a.spec.state) || a.status.observed_generation < a.metadata.generation) return {};
  const auto failed = std::ranges::find(a.status.packages, v1alpha1::PackageState::failed, &v1alpha1::PackageReport::state);
  return failed == a.status.packages.end() ? "" : "package " + failed->name.str() + ": " + failed->message.str();
}

// Returns whether the agent has done all that it can, so that waiting for it is useless.
inline bool has_given_up_wipe(const v1alpha1::HostAssignment& a) {
  return !what_is_left(a).empty() && reconcile::is_false(a.status.conditions, v1alpha1::condition::wiped);
}

}  // namespace endstate
