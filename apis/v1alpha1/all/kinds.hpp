// The list of all kinds of this API. The generator, the plugin and the tests walk it, so none of them can forget a kind.
#pragma once
#include <array>
#include <tuple>
#include <type_traits>

#include "apis/v1alpha1/addon_version.hpp"
#include "apis/v1alpha1/approval.hpp"
#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/fence.hpp"
#include "apis/v1alpha1/guard_ledger.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "apis/v1alpha1/metric_source.hpp"
#include "apis/v1alpha1/packages.hpp"
#include "apis/v1alpha1/release_channel.hpp"
#include "apis/v1alpha1/repair.hpp"
#include "apis/v1alpha1/restore.hpp"

namespace endstate::v1alpha1 {

// In the order of the reference page.
using Kinds = std::tuple<Cluster, ClusterClass, ClusterPackageVersion, AddonVersion, MachineSet, MachinePackageVersion, Machine, Host,
                         HostAssignment, ChangeBudget, GuardLedger, MetricSource, RepairPolicy, Repair, ReleaseChannel, Approval,
                         BackupTarget, ClusterRestore, Fence>;

template <class T>
inline constexpr bool is_written_by_users =
    !std::is_same_v<T, HostAssignment> && !std::is_same_v<T, GuardLedger> && !std::is_same_v<T, Fence>;

// Returns an array with the result of `make` for each kind:  map_kinds([]<class T>() { return &resource_of<T>; })
template <class Make>
constexpr auto map_kinds(Make make) {
  return
      [&]<class... T>(const std::tuple<T...>*) { return std::array{make.template operator()<T>()...}; }(static_cast<const Kinds*>(nullptr));
}

}  // namespace endstate::v1alpha1
