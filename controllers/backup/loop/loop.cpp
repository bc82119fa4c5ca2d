#include "controllers/backup/loop/loop.hpp"

#include "controllers/backup/plan.hpp"
#include "controllers/cluster/etcd/members.hpp"
#include "controllers/common/fresh.hpp"
#include "controllers/model/restores.hpp"
#include "reconcile/parse/decode.hpp"

namespace endstate::backup {
namespace {

void wake_targets(const reconcile::View& view, const reconcile::Enqueue& enqueue) {
  for (const auto& target : view.list<v1alpha1::BackupTarget>("")) enqueue(target->metadata.key());
}

// There are few targets, so each change wakes all of them.
template <class T>
reconcile::Source waking_all(reconcile::WatchScope where = {}) {
  const bool is_job = !where.selector.empty();
  return reconcile::source<T>(
      [is_job](const reconcile::View& view, std::string_view, const T* before, const T* after, const reconcile::Enqueue& enqueue) {
        if (!is_job || (after ? after : before)->metadata.name_space == v1alpha1::system_namespace) wake_targets(view, enqueue);
      },
      std::move(where));
}

void read_member(const reconcile::View& view, const v1alpha1::Cluster& c, BackupSnapshot& s) {
  const auto site = cluster::site_of(c);
  cluster::HostedFacts facts;
  for (std::int64_t i = 0; i < site.members; ++i)
    if (auto pod = view.get<reconcile::Pod>("", site.name_space, site.member(i))) facts.pods.push_back(std::move(pod));
  if (const auto i = cluster::ready_member(site, facts))
    s.members[c.metadata.key().str()] = {*i, view.get<reconcile::Pod>("", site.name_space, site.member(*i))->status.pod_ip.str()};
}

}  // namespace

reconcile::WatchScope own_jobs(bool hosted) {
  return {.name_space = hosted ? "" : std::string(v1alpha1::system_namespace), .selector = "labelSelector=endstate.dev%2Fcomponent"};
}

std::string refused_job(const reconcile::Memory& memory) {
  for (const auto& f : memory.failures)
    if (f.verb == reconcile::Verb::create && (f.error.code == reconcile::Code::forbidden || f.error.code == reconcile::Code::invalid))
      return f.what + ": " + f.error.message;
  return {};
}

const reconcile::Kind& BackupLoop::kind() const { return reconcile::kind_of<v1alpha1::BackupTarget>; }

std::vector<reconcile::Source> BackupLoop::sources() const {
  return {reconcile::own_kind<v1alpha1::BackupTarget>(), waking_all<v1alpha1::Cluster>(),
          waking_all<v1alpha1::ClusterRestore>(),        reconcile::watched<v1alpha1::ClusterPackageVersion>(),
          waking_all<reconcile::Job>(own_jobs(hosted_)), waking_all<reconcile::Pod>(own_jobs(hosted_))};
}

std::function<reconcile::Plan()> BackupLoop::observe(const reconcile::Snapshot& given, const reconcile::Key& key) const {
  const auto& view = given.view;
  BackupSnapshot s{.target = view.get<v1alpha1::BackupTarget>("", {}, key.name), .options = options_};
  if (!s.target) return nullptr;
  if (!is_fresh<v1alpha1::Cluster, v1alpha1::ClusterRestore, v1alpha1::ClusterPackageVersion, reconcile::Job, reconcile::Pod>(view))
    return [] { return reconcile::Plan{.again = std::chrono::seconds(2)}; };
  s.now = std::chrono::floor<std::chrono::seconds>(given.now.wall);
  s.clusters = view.list<v1alpha1::Cluster>("");
  const auto restores = view.list<v1alpha1::ClusterRestore>("");
  for (const auto& c : s.clusters) {
    if (restore::running_restore(restores, *c)) s.restoring.insert(c->metadata.key().str());
    if (takes_etcd(*s.target, *c) && c->spec.control_plane.type == v1alpha1::ControlPlaneType::hosted) read_member(view, *c, s);
  }
  reconcile::Pool pool;
  for (const auto& [subject, fact] : given.memory.facts)
    if (given.now.mono - fact.at < std::chrono::seconds(30))
      s.static_pods.emplace(subject, read_static_pods(fact.body ? reconcile::decode<reconcile::PodList>(*fact.body, pool)
                                                                : reconcile::fail(fact.body.error())));
  for (const auto& package : view.list<v1alpha1::ClusterPackageVersion>("")) s.facts.packages[package->metadata.name.str()] = package;
  s.facts.jobs = view.list<reconcile::Job>("", v1alpha1::system_namespace);
  s.facts.pods = view.list<reconcile::Pod>("", v1alpha1::system_namespace);
  s.refused = refused_job(given.memory);
  return [s = std::move(s)] { return plan_in_full(s).plan; };
}

}  // namespace endstate::backup
