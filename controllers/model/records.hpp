// FleetRecords has the objects of the meta cluster from which problems and gauges are made.
#pragma once
#include <vector>

#include "apis/v1alpha1/backup.hpp"
#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "apis/v1alpha1/metric_source.hpp"
#include "apis/v1alpha1/release_channel.hpp"
#include "apis/v1alpha1/repair.hpp"
#include "apis/v1alpha1/restore.hpp"
#include "reconcile/cache/view.hpp"

namespace endstate {

struct FleetRecords {
  std::vector<reconcile::Ref<v1alpha1::Cluster>> clusters{};
  std::vector<reconcile::Ref<v1alpha1::MachineSet>> sets{};
  std::vector<reconcile::Ref<v1alpha1::Machine>> machines{};
  std::vector<reconcile::Ref<v1alpha1::Host>> hosts{};
  std::vector<reconcile::Ref<v1alpha1::ChangeBudget>> budgets{};
  std::vector<reconcile::Ref<v1alpha1::MetricSource>> sources{};
  std::vector<reconcile::Ref<v1alpha1::Repair>> repairs{};
  std::vector<reconcile::Ref<v1alpha1::RepairPolicy>> policies{};
  std::vector<reconcile::Ref<v1alpha1::ReleaseChannel>> channels{};
  std::vector<reconcile::Ref<v1alpha1::BackupTarget>> targets{};
  std::vector<reconcile::Ref<v1alpha1::ClusterRestore>> restores{};

  // Calls `visit` with each list.
  void each(this auto& self, const auto& visit) {
    const auto all = [&](auto&... lists) { (visit(lists), ...); };
    all(self.clusters, self.sets, self.machines, self.hosts, self.budgets, self.sources, self.repairs, self.policies, self.channels,
        self.targets, self.restores);
  }
  // Does nothing with an object of another kind, or with null.
  template <class T>
  void add(const reconcile::Ref<T>& object) {
    each([&]<class U>(std::vector<reconcile::Ref<U>>& list) {
      if constexpr (std::is_same_v<T, U>)
        if (object) list.push_back(object);
    });
  }
};

}  // namespace endstate
