#include "controllers/observe/loop/state_metrics.hpp"

#include <memory>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/metric_source.hpp"
#include "controllers/observe/state_metrics.hpp"

namespace endstate::observe {

namespace api = v1alpha1;

namespace {

constexpr std::chrono::seconds first_period{1};  // until this process leads and its caches are synced

const reconcile::Kind* const kinds[] = {
    &reconcile::kind_of<api::Cluster>, &reconcile::kind_of<api::MachineSet>,   &reconcile::kind_of<api::Machine>,
    &reconcile::kind_of<api::Host>,    &reconcile::kind_of<api::ChangeBudget>, &reconcile::kind_of<api::MetricSource>,
    &reconcile::kind_of<api::Repair>,  &reconcile::kind_of<api::RepairPolicy>, &reconcile::kind_of<api::ReleaseChannel>};

}  // namespace

std::vector<std::uint64_t> StateExporter::versions() const {
  std::vector<std::uint64_t> out;
  for (const auto* kind : kinds) {
    if (!caches_.synced("", *kind)) return {};  // the counts would be too low
    out.push_back(caches_.version("", *kind->resource));
  }
  if (const auto& optional = reconcile::kind_of<api::BackupTarget>; caches_.synced("", optional))
    out.push_back(caches_.version("", *optional.resource));
  return out;
}

void StateExporter::tick() {
  if (!leading_()) {
    if (!counted_.empty()) show(state_metrics({}));
    counted_.clear();
    counting_.reset();
  } else if (auto now = versions(); !now.empty() && now != counted_) {
    counted_ = std::move(now);
    count();
  }
  timer_ = env_.at(env_.now().mono + (counted_.empty() ? first_period : period), [this] { tick(); });
}

void StateExporter::count() {
  auto records = std::make_shared<Records>(Records{.clusters = caches_.list<api::Cluster>(""),
                                                   .sets = caches_.list<api::MachineSet>(""),
                                                   .machines = caches_.list<api::Machine>(""),
                                                   .hosts = caches_.list<api::Host>(""),
                                                   .budgets = caches_.list<api::ChangeBudget>(""),
                                                   .sources = caches_.list<api::MetricSource>(""),
                                                   .repairs = caches_.list<api::Repair>(""),
                                                   .policies = caches_.list<api::RepairPolicy>(""),
                                                   .channels = caches_.list<api::ReleaseChannel>(""),
                                                   .targets = caches_.list<api::BackupTarget>("")});
  counting_ = env_.compute([this, records]() -> std::function<void()> {
    auto families = std::make_shared<std::vector<reconcile::GaugeFamily>>(state_metrics(*records));
    return [this, families] { show(*families); };
  });
}

void StateExporter::show(const std::vector<reconcile::GaugeFamily>& families) {
  for (const auto& family : families) metrics_.replace(family);
}

}  // namespace endstate::observe
