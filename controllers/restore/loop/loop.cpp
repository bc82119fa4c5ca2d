#include "controllers/restore/loop/loop.hpp"

#include "controllers/backup/loop/loop.hpp"
#include "controllers/cluster/loop/hosted.hpp"
#include "controllers/common/fresh.hpp"
#include "controllers/model/restores.hpp"
#include "controllers/restore/jobs.hpp"
#include "controllers/restore/plan.hpp"

namespace endstate::restore {
namespace {

// Restores are rare, so each change wakes all that have work left.
template <class T>
reconcile::Source waking_restores(reconcile::WatchScope where = {}) {
  return reconcile::source<T>(
      [](const reconcile::View& view, std::string_view, const T*, const T*, const reconcile::Enqueue& enqueue) {
        for (const auto& r : view.list<v1alpha1::ClusterRestore>(""))
          if (!r->status.cleaned || r->metadata.deleting()) enqueue(r->metadata.key());
      },
      std::move(where));
}

// They are found by the restore's id, also when its Cluster is gone.
template <class T>
void add_own(const reconcile::View& view, const v1alpha1::ClusterRestore& restore, std::vector<reconcile::Ref<T>>& out) {
  const auto id = id_of(restore);
  for (const auto name_space : {restore.metadata.name_space.view(), v1alpha1::system_namespace})
    for (auto& one : view.list<T>("", name_space))
      if (one->metadata.labels.get(restore_label) == id && std::ranges::find(out, one) == out.end()) out.push_back(std::move(one));
}

void read_leases(const reconcile::Memory& memory, RestoreSnapshot& s) {
  const auto fact = memory.facts.find(node_leases_query);
  if (fact == memory.facts.end() || !fact->second.body) return;
  s.leases.emplace();
  for (const auto& item : fact->second.items)
    s.leases->push_back(std::static_pointer_cast<const reconcile::Lease>(item)->spec.renew_time.time);
}

}  // namespace

const reconcile::Kind& RestoreLoop::kind() const { return reconcile::kind_of<v1alpha1::ClusterRestore>; }

std::vector<reconcile::Source> RestoreLoop::sources() const {
  return {reconcile::own_kind<v1alpha1::ClusterRestore>(), reconcile::watched<v1alpha1::BackupTarget>(),
          waking_restores<v1alpha1::Cluster>(), waking_restores<reconcile::Job>(backup::own_jobs(hosted_)),
          waking_restores<reconcile::Pod>(backup::own_jobs(hosted_))};
}

std::function<reconcile::Plan()> RestoreLoop::observe(const reconcile::Snapshot& given, const reconcile::Key& key) const {
  const auto& view = given.view;
  RestoreSnapshot s{.restore = view.get<v1alpha1::ClusterRestore>("", key.name_space, key.name), .options = options_, .hosted_on = hosted_};
  if (!s.restore) return nullptr;
  s.cluster = view.get<v1alpha1::Cluster>("", key.name_space, s.restore->spec.cluster_name);
  if (s.cluster && hosted_) s.facts = cluster::observe_hosted(given, *s.cluster);
  if (!is_fresh<v1alpha1::Cluster, v1alpha1::BackupTarget, reconcile::Job, reconcile::Pod>(view) ||
      (s.cluster && hosted_ && !s.facts.synced))
    return [] { return reconcile::Plan{.again = std::chrono::seconds(2)}; };
  s.now = std::chrono::floor<std::chrono::seconds>(given.now.wall);
  if (s.cluster) s.running = running_restore(view.list<v1alpha1::ClusterRestore>("", key.name_space), *s.cluster);
  for (const auto& target : view.list<v1alpha1::BackupTarget>("")) s.targets.push_back(target->metadata.name.str());
  add_own(view, *s.restore, s.facts.jobs);
  add_own(view, *s.restore, s.facts.pods);
  read_leases(given.memory, s);
  s.refused = backup::refused_job(given.memory);
  return [s = std::move(s)] { return plan_in_full(s).plan; };
}

}  // namespace endstate::restore
