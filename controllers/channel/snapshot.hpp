// ChannelSnapshot is everything that the plan of a ReleaseChannel knows. It is immutable, and observe (loop/loop.cpp) fills it.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "apis/v1alpha1/addon_version.hpp"
#include "apis/v1alpha1/metric_source.hpp"
#include "apis/v1alpha1/packages.hpp"
#include "controllers/model/turn.hpp"
#include "controllers/package/adding.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::channel {

struct ChannelRecord {                        // record.hpp
  Ref<reconcile::ControllerRevision> object;  // null: it doesn't exist yet
  std::vector<api::ReleaseRecord> history;
};

struct ChannelSnapshot {
  Text name;
  Ref<api::ReleaseChannel> channel{};         // null: it doesn't exist, and only its subscribers are told so
  Text release_hash{};                        // for status.releaseHash
  std::vector<Ref<api::Cluster>> clusters{};  // as clusters_by_channel lists them, by key
  std::vector<Ref<api::MachineSet>> sets{};   // at least those of these Clusters
  std::vector<Ref<api::Approval>> approvals{};
  std::vector<Ref<api::MachinePackageVersion>> packages{};  // all, by name
  std::vector<Ref<api::ClusterPackageVersion>> control_planes{};
  std::vector<Ref<api::AddonVersion>> addons{};
  std::vector<Ref<api::ClusterClass>> classes{};
  package::Adding adding{};
  std::vector<Ref<api::MetricSource>> metric_sources{};  // all, by key
  std::map<std::string, reconcile::Fact, std::less<>> facts{};
  std::optional<ChannelRecord> record{};  // a preview has none
  bool fresh = true;                      // every cache is synced and its watch is live
  bool caught_up = true;                  // the cache has everything that the old leader wrote to the Clusters (common/marks.hpp)
  WallTime seen_since{};                  // of the meta cluster, by this process; `now` while that is out of sight
  WallTime now{};                         // whole seconds
};

}  // namespace endstate::channel
