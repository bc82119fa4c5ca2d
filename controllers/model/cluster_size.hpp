// What a Hosted cluster needs for a number of nodes (docs/sizes.md), and for a size of its database (docs/hosted-etcd.md). Defaults are
// chosen by it, and a Cluster warns by it. Pure.
#pragma once
#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/packages.hpp"

namespace endstate::sizing {

inline constexpr std::int64_t nodes_by_default = 100;  // for which the catalog's defaults are enough
inline constexpr int node_prefix = 24;                 // kube-controller-manager's --node-cidr-mask-size

// A cluster is made a quarter larger than it is expected to be, and warns when that room is used.
constexpr std::int64_t with_room(std::int64_t nodes) { return nodes + (nodes + 3) / 4; }

struct Need {
  std::int64_t base, per_hundred_nodes;
  constexpr std::int64_t of(std::int64_t nodes) const { return base + per_hundred_nodes * nodes / 100; }
};
struct ComponentNeed {
  const char* name;  // in spec.controlPlane.components
  v1alpha1::ComponentSettings v1alpha1::ClusterComponents::*own;
  v1alpha1::Component v1alpha1::Components::*of_package;
  Need millicores, mebibytes;
};
inline constexpr std::array component_needs{
    ComponentNeed{"etcd", &v1alpha1::ClusterComponents::etcd, &v1alpha1::Components::etcd, {200, 80}, {256, 160}},
    ComponentNeed{
        "kubeAPIServer", &v1alpha1::ClusterComponents::kube_api_server, &v1alpha1::Components::kube_api_server, {500, 300}, {512, 800}},
    ComponentNeed{"kubeControllerManager",
                  &v1alpha1::ClusterComponents::kube_controller_manager,
                  &v1alpha1::Components::kube_controller_manager,
                  {100, 60},
                  {128, 160}},
    ComponentNeed{
        "kubeScheduler", &v1alpha1::ClusterComponents::kube_scheduler, &v1alpha1::Components::kube_scheduler, {100, 40}, {64, 80}}};
inline constexpr Need dns_replicas{2, 1}, dns_mebibytes{256, 6};

// All of these are in bytes.
inline constexpr std::int64_t mebibyte = std::int64_t{1} << 20U, gibibyte = std::int64_t{1} << 30U;
inline constexpr std::int64_t largest_database = 8 * gibibyte;  // as etcd recommends
inline constexpr std::int64_t room_for_logs = 256 * mebibyte;   // two write-ahead logs of 64 MB for each of two folders
// What a restore needs beside the running member: the snapshot, and the data that is made of it.
constexpr std::int64_t room_for_restore(std::int64_t database) { return 2 * database + room_for_logs; }
constexpr std::int64_t member_volume(std::int64_t database) { return database + room_for_restore(database); }
// A new snapshot is written before the oldest one goes.
constexpr std::int64_t snapshot_volume(std::int64_t database, std::int64_t keep) { return (keep + 1) * database; }
// The reverse of member_volume(). A volume that is too small for any restore still gets a quota, since 0 would mean etcd's 2 GiB.
constexpr std::int64_t database_in(std::int64_t volume) {
  return std::clamp(std::max((volume - room_for_logs) / 3, volume / 6) / mebibyte * mebibyte, mebibyte, largest_database);
}

// Returns a line for each thing that is too small for these nodes and a quarter more. `package` may be null.
std::vector<std::string> outgrown(const v1alpha1::Cluster& cluster, const v1alpha1::ClusterPackageVersion* package, std::int64_t nodes);

}  // namespace endstate::sizing
