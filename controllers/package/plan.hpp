// Keeps a version of a machine's package, of a control plane or of an add-on while it is in use: its finalizer endstate.dev/in-use is only
// removed when no machine or control plane needs the version any more, not even for a rollback. The status lists the users. Pure.
#pragma once
#include <optional>
#include <vector>

#include "apis/v1alpha1/packages.hpp"
#include "reconcile/cache/view.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::package {

using reconcile::Ref, reconcile::Text, reconcile::WallTime;
namespace api = endstate::v1alpha1;

inline constexpr std::size_t max_users = 100;              // in the status
inline constexpr std::chrono::milliseconds settle{5'000};  // the status is written at most this often

struct PackageSnapshot {
  const reconcile::Kind* kind = nullptr;  // of the version
  Ref<reconcile::ObjectMeta> metadata;
  Ref<api::PackageVersionStatus> status;
  std::int64_t users = 0;
  // The first max_users of them: MachineSets, their revisions, Machines and HostAssignments, or Clusters; each kind sorted by key.
  std::vector<api::ObjectRef> first_users;
  bool complete = true;  // false: there may be more users
  std::string unknown;   // if not complete: what could not be read, for users
  WallTime now{};        // whole seconds
  // Of a ClusterPackageVersion with the annotation endstate.dev/bundled-packages: those of them that don't exist, or why it can't be read.
  std::vector<api::MachinePackageVersion> missing{};
  std::string bundle_error{};
};

// Returns a snapshot of `version` without its users.
template <class Version>
PackageSnapshot snapshot_of(const Ref<Version>& version, WallTime now) {
  PackageSnapshot s;
  s.kind = &reconcile::kind_of<Version>;
  s.metadata = Ref<reconcile::ObjectMeta>(version, &version->metadata);
  s.status = Ref<api::PackageVersionStatus>(version, &version->status);
  s.now = now;
  return s;
}

reconcile::Plan plan(const PackageSnapshot& snapshot);

struct PackagePlan {
  reconcile::Plan plan;
  std::optional<api::PackageVersionStatus> status;
};
PackagePlan plan_in_full(const PackageSnapshot& snapshot);

}  // namespace endstate::package
