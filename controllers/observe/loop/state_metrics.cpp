#include "controllers/observe/loop/state_metrics.hpp"

#include <memory>

#include "apis/v1alpha1/change_budget.hpp"
#include "apis/v1alpha1/metric_source.hpp"
#include "controllers/observe/problem_metrics.hpp"
#include "controllers/observe/state_metrics.hpp"

namespace endstate::observe {

namespace api = v1alpha1;

namespace {

constexpr std::chrono::seconds first_period{1};  // until this process leads and its caches are synced

const reconcile::Kind* const kinds[] = {
    &reconcile::kind_of<api::Cluster>, &reconcile::kind_of<api::MachineSet>,   &reconcile::kind_of<api::Machine>,
    &reconcile::kind_of<api::Host>,    &reconcile::kind_of<api::ChangeBudget>, &reconcile::kind_of<api::MetricSource>,
    &reconcile::kind_of<api::Repair>,  &reconcile::kind_of<api::RepairPolicy>, &reconcile::kind_of<api::ReleaseChannel>};

std::vector<reconcile::GaugeFamily> all_gauges(const FleetRecords& records, reconcile::WallTime now) {
  auto out = state_metrics(records);
  out.push_back(problem_metrics(problems_of(records, now)));
  return out;
}

}  // namespace

std::vector<std::uint64_t> StateExporter::versions() const {
  std::vector<std::uint64_t> out;
  for (const auto* kind : kinds) {
    if (!caches_.synced("", *kind)) return {};  // the counts would be too low
    out.push_back(caches_.version("", *kind->resource));
  }
  for (const auto* optional : {&reconcile::kind_of<api::BackupTarget>, &reconcile::kind_of<api::ClusterRestore>})
    if (caches_.synced("", *optional)) out.push_back(caches_.version("", *optional->resource));
  out.push_back(env_.now().mono.time_since_epoch() / std::chrono::minutes(1));  // some problems begin only when they have lasted
  return out;
}

void StateExporter::tick() {
  if (!leading_()) {
    if (!counted_.empty()) show(all_gauges({}, {}));
    counted_.clear();
    counting_.reset();
  } else if (auto now = versions(); !now.empty() && now != counted_) {
    counted_ = std::move(now);
    count();
  }
  timer_ = env_.at(env_.now().mono + (counted_.empty() ? first_period : period), [this] { tick(); });
}

void StateExporter::count() {
  auto records = std::make_shared<FleetRecords>();
  records->each([&]<class T>(std::vector<reconcile::Ref<T>>& list) { list = caches_.list<T>(""); });
  counting_ = env_.compute([this, records, now = env_.now().wall]() -> std::function<void()> {
    auto families = std::make_shared<std::vector<reconcile::GaugeFamily>>(all_gauges(*records, now));
    return [this, families] { show(*families); };
  });
}

void StateExporter::show(const std::vector<reconcile::GaugeFamily>& families) {
  for (const auto& family : families) metrics_.replace(family);
}

}  // namespace endstate::observe
