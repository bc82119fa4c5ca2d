// The input of the plan of add-ons, and the part of a Cluster's status that it writes. Pure data.
#pragma once
#include <memory>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/packages.hpp"
#include "controllers/cluster/addons/helm_task.hpp"
#include "reconcile/cache/view.hpp"
#include "reconcile/run/loop.hpp"

namespace endstate::addons {

using reconcile::Ref;
namespace api = v1alpha1;

inline constexpr std::size_t max_actions = 64, max_prunes = 32;  // in one pass: writes; objects that are checked and deleted

inline constexpr std::chrono::minutes period{10};         // between two applies of an object
inline constexpr std::chrono::seconds urgent_period{30};  // the same for endstate's own, while no machine is Ready
inline constexpr std::chrono::seconds settles{2};         // how long after the apply of a CRD its kind is served

// Although it has machines.
inline bool has_no_ready_machine(const api::Cluster& cluster) {
  const auto& machines = cluster.status.machines;
  return machines && machines->replicas > 0 && machines->ready_replicas == 0;
}

struct AddonsSnapshot {
  Ref<api::Cluster> cluster;
  Ref<api::ClusterPackageVersion> version;  // null: the cluster isn't Hosted
  std::vector<reconcile::Query> secrets{};  // for those of its AddonVersions
  std::size_t root_cas = 0;                 // the number of CAs that the cluster's pods get
  reconcile::ConnectionState connection;
  std::shared_ptr<const std::vector<ParsedAddon>> addons;  // of the version, without those that the cluster doesn't get
  std::shared_ptr<const reconcile::Memory> memory;
  Kinds* kinds = nullptr;
  reconcile::Now now{};
  HelmRunsOfCluster helm{};
  std::vector<api::AddonVersion> of_catalog{}, unstored{};  // those of `version`; and of these, the ones in force that must be created
};

// The part of a Cluster's status that the loops of this folder write. The rest belongs to the cluster loop.
struct ClusterAddonsStatus {
  std::vector<api::AddonStatus> addons;
  std::vector<reconcile::Condition> conditions;
  friend bool operator==(const ClusterAddonsStatus&, const ClusterAddonsStatus&) = default;
};
consteval auto describe(const ClusterAddonsStatus*) {
  return reconcile::object("The add-ons' part of a Cluster's status.",
                           reconcile::field<&ClusterAddonsStatus::addons>("addons", "The add-ons."),
                           reconcile::field<&ClusterAddonsStatus::conditions>("conditions", "Their conditions."));
}

}  // namespace endstate::addons
