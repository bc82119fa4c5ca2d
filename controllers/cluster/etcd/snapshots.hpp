// plan_snapshots decides which snapshot of etcd is taken now. Pure.
//
// There are `keep` places. Each one is a file in a common volume and a Job with the same name. A new snapshot replaces the oldest one: it
// is written to a temporary file until it is complete, and counts only after a check (`etcdutl snapshot status`). Scheduled snapshots don't
// replace the newest one that was taken before a release. Only one snapshot is taken at a time, and a failed one is retried later.
//
// Kubernetes' own image of etcd has no etcdutl, and only a container that fails to start tells. That image is then noted on the volume's
// claim, the Job is deleted, and its snapshots are taken without the check, unless the package has an etcdutlImage.
#pragma once
#include <chrono>
#include <vector>

#include "controllers/cluster/etcd/input.hpp"

namespace endstate::cluster {

inline constexpr std::chrono::seconds snapshot_limit{900};  // the deadline of a snapshot, including the wait for its volume and image
inline constexpr std::chrono::seconds snapshot_retry{300};  // the delay after a failure
// Annotation of the claim, and of Jobs without the check: the image that has no etcdutl.
inline constexpr std::string_view without_etcdutl = "endstate.dev/without-etcdutl";

// Returns the existing snapshots: those in the status (`before`), updated by the Jobs that have ended since. Adds queries for the hash and
// size of new ones.
std::vector<v1alpha1::EtcdSnapshot> snapshots_now(const Site& site, const HostedFacts& facts,
                                                  const std::vector<v1alpha1::EtcdSnapshot>& before,
                                                  std::vector<reconcile::Query>& queries);

// Reads the last object in the output of `etcdutl snapshot status -w json`. It changes nothing if there is none.
void take_figures(std::string_view log, v1alpha1::EtcdSnapshot& out);

SnapshotPlan plan_snapshots(const SnapshotInput& input);

// Returns the interval that the status records or, if that was lost, the newest snapshot's Job.
std::optional<std::chrono::seconds> interval_so_far(const v1alpha1::ControlPlaneStatus& status, const Site& site, const HostedFacts& facts);

}  // namespace endstate::cluster
