// Shows objects as trees: what is in progress, and what blocks it. Pure.
#pragma once
#include <optional>
#include <string>
#include <vector>

#include "apis/v1alpha1/addon_version.hpp"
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
#include "reconcile/cache/view.hpp"
#include "src/kubectl/text/describe_hosted.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {

template <class T>
using Refs = std::vector<reconcile::Ref<T>>;

inline constexpr std::size_t max_machines = 20;  // how many machines with problems are listed; the others are counted

// `budgets` are those that select the set's cluster.
TextTree tree_of(const v1alpha1::MachineSet& set, const Refs<v1alpha1::Machine>& machines, const Refs<v1alpha1::ChangeBudget>& budgets,
                 reconcile::WallTime now);
TextTree tree_of(const v1alpha1::Cluster& cluster, const Refs<v1alpha1::MachineSet>& sets, const Refs<v1alpha1::Machine>& machines,
                 const Refs<v1alpha1::ChangeBudget>& budgets, const v1alpha1::GuardLedger* ledger, reconcile::WallTime now,
                 const std::vector<reconcile::Workload>* workloads = nullptr);  // of a Hosted cluster (describe_hosted.hpp)
TextTree tree_of(const v1alpha1::Machine& machine, const v1alpha1::Host* host, reconcile::WallTime now);
// The kinds that have no machines below them (describe_kinds.cpp).
TextTree tree_of(const v1alpha1::Host& host, reconcile::WallTime now);
TextTree tree_of(const v1alpha1::ChangeBudget& budget, reconcile::WallTime now);
TextTree tree_of(const v1alpha1::RepairPolicy& policy, reconcile::WallTime now);
TextTree tree_of(const v1alpha1::ReleaseChannel& channel, reconcile::WallTime now);
TextTree tree_of(const v1alpha1::Approval& approval, reconcile::WallTime now);
TextTree tree_of(const v1alpha1::BackupTarget& target, reconcile::WallTime now);
TextTree tree_of(const v1alpha1::ClusterRestore& restore, reconcile::WallTime now);
TextTree tree_of(const v1alpha1::MetricSource& source, reconcile::WallTime now);
TextTree tree_of(const v1alpha1::MachinePackageVersion& package, reconcile::WallTime now);
TextTree tree_of(const v1alpha1::AddonVersion& version, reconcile::WallTime now);
TextTree tree_of(const v1alpha1::ClusterPackageVersion& package, reconcile::WallTime now);

// Returns a budget's usage by a cluster, its breaker and its schedules.
TextTree tree_of_budget(const v1alpha1::ChangeBudget& budget, const std::string& cluster, reconcile::WallTime now);
// Adds all conditions, and that the object is being deleted.
void add_all_conditions(const reconcile::ObjectMeta& meta, const std::vector<v1alpha1::Condition>& conditions, reconcile::WallTime now,
                        TextTree& root);
// Returns what holds an object up, such as "held by ChangeBudget default for 1m30s: WindowFull: 2 of 2".
std::string blocked_text(const v1alpha1::BlockedBy& by, reconcile::WallTime now);
// Returns the number of machines by phase, such as "Running 95, Updating 3, Failed 2".
std::string phases_of(const Refs<v1alpha1::Machine>& machines);
bool is_fine(const v1alpha1::Machine& machine);

std::string leader_table(const v1alpha1::FenceSpec& leader, reconcile::WallTime now);  // with a header, as kubectl get

}  // namespace endstate::kubectl
