// Records has the cached objects from which the gauges are counted.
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
#include "reconcile/cache/view.hpp"

namespace endstate::observe {

struct Records {  // all objects of these kinds in the meta cluster
  std::vector<reconcile::Ref<v1alpha1::Cluster>> clusters;
  std::vector<reconcile::Ref<v1alpha1::MachineSet>> sets;
  std::vector<reconcile::Ref<v1alpha1::Machine>> machines;
  std::vector<reconcile::Ref<v1alpha1::Host>> hosts;
  std::vector<reconcile::Ref<v1alpha1::ChangeBudget>> budgets;
  std::vector<reconcile::Ref<v1alpha1::MetricSource>> sources;
  std::vector<reconcile::Ref<v1alpha1::Repair>> repairs;
  std::vector<reconcile::Ref<v1alpha1::RepairPolicy>> policies;
  std::vector<reconcile::Ref<v1alpha1::ReleaseChannel>> channels{};
  std::vector<reconcile::Ref<v1alpha1::BackupTarget>> targets{};
};

}  // namespace endstate::observe
