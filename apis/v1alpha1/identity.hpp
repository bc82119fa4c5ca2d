// An object that is restored into another meta cluster gets a new uid, but certificates, HostAssignments and Nodes contain the old one.
#pragma once
#include <string_view>

#include "reconcile/kube/meta.hpp"

namespace endstate::v1alpha1 {

namespace annotation {
// The uid that the object had at first. It can be set only at its creation, with the verb restore-keys (manifests/policies/backups.yaml).
inline constexpr std::string_view identity_uid = "endstate.dev/identity-uid";
// HostAssignment: the output of `kubectl endstate enrol` for the host's new meta cluster.
inline constexpr std::string_view home = "endstate.dev/home";
}  // namespace annotation

// Returns the uid by which a Host, a Machine or a MachinePackageVersion is known, and the backups of a Cluster. Only preconditions, owner
// references and events take metadata.uid.
inline const reconcile::Text& identity_of(const reconcile::ObjectMeta& meta) {
  for (const auto& [key, value] : meta.annotations)
    if (key == annotation::identity_uid && !value.empty()) return value;
  return meta.uid;
}

}  // namespace endstate::v1alpha1
