#include "controllers/topology/loop/loop.hpp"

#include "apis/v1alpha1/names.hpp"
#include "controllers/cluster/loop/server_sources.hpp"
#include "controllers/common/fresh.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/model/turn.hpp"
#include "controllers/package/loop/adding.hpp"
#include "controllers/topology/loop/meta_cluster.hpp"
#include "controllers/topology/plan.hpp"
#include "reconcile/parse/decode.hpp"

namespace endstate::topology {
namespace {

using reconcile::Enqueue, reconcile::View;

bool concerns_topology(const api::Cluster& c) {
  return needs_resolving(c) || c.metadata.annotations.has(api::annotation::node_port_address);
}

void own_cluster_changed(const View&, std::string_view, const api::Cluster*, const api::Cluster* after, const Enqueue& enqueue) {
  if (after != nullptr && concerns_topology(*after)) enqueue(after->metadata.key());
}

// A set writes its status for each machine that changes, and few of these writes matter here.
void own_set_changed(const View& view, std::string_view, const api::MachineSet* before, const api::MachineSet* after,
                     const Enqueue& enqueue) {
  const auto state = [](const api::MachineSet& s) {
    return std::tuple(s.metadata.generation, s.metadata.labels, s.metadata.annotations, s.metadata.owner_references.size(),
                      s.status.observed_generation, s.status.current_revision, s.status.update_revision, s.status.rejected_revisions.size(),
                      s.status.replicas > 0, api::replicas(s) > 0);
  };
  if (before != nullptr && after != nullptr && state(*before) == state(*after)) return;
  const auto& set = *(after != nullptr ? after : before);
  const auto cluster = view.get<api::Cluster>("", set.metadata.name_space, set.spec.cluster_name);
  if (cluster && needs_resolving(*cluster)) enqueue(cluster->metadata.key());
}

void own_channel_changed(const View& view, std::string_view, const api::ReleaseChannel* before, const api::ReleaseChannel* after,
                         const Enqueue& enqueue) {
  for (const auto& cluster : channel::clusters_to_wake(view, before, after))
    if (needs_resolving(*cluster)) enqueue(cluster->metadata.key());
}

// A Cluster that has all that it names doesn't care for another class or version.
template <class T>
void stored_or_deleted(const View& view, std::string_view, const T* before, const T* after, const Enqueue& enqueue) {
  if (before != nullptr && after != nullptr) return;
  for (const auto& cluster : view.list<api::Cluster>(""))
    if (const auto& resolved = cluster->status.resolved; resolved && (after == nullptr || resolved->problem || !resolved->progress.empty()))
      enqueue(cluster->metadata.key());
}

std::vector<Ref<api::Host>> free_hosts_for_pools(const View& view, const api::Cluster& cluster) {
  auto hosts = view.list<api::Host>("", cluster.metadata.name_space);
  std::erase_if(hosts, [&](const auto& host) {
    const auto selects_it = [&](const auto& pool) {
      return !pool.host_selector || api::matches(*pool.host_selector, host->metadata.labels);
    };
    return host->spec.consumer_ref || std::ranges::none_of(cluster.spec.workers, selects_it);
  });
  return hosts;
}

// Both need all machines or Hosts, so they are read only while a number or a rollout is under way.
void read_machines(const View& view, TopologySnapshot& s) {
  const auto& cluster = *s.cluster;
  const auto& resolved = cluster.status.resolved;
  const auto given = channel::given_number(cluster);
  const auto& number = given.empty() ? cluster.spec.kubernetes_version : given;
  if (number.empty() || (resolved && resolved->kubernetes_version == number && resolved->progress.empty() && !resolved->problem)) return;
  std::vector<Ref<api::Host>> own;
  for (const auto& set : s.sets)
    for (const auto& machine : machines_of(view, *set)) {
      if (const auto& ref = machine->status.host_ref)
        if (auto host = view.get<api::Host>("", cluster.metadata.name_space, ref->name)) own.push_back(std::move(host));
      note_machine(s, *set, *machine);
    }
  s.architectures = architectures_of(own.empty() ? free_hosts_for_pools(view, cluster) : own);
}

void read_member_settings(const reconcile::Memory& memory, TopologySnapshot& s) {
  s.settings_sources = cluster::read_settings_sources(memory, true);
  for (const auto& [id, fact] : memory.facts) {
    if (!id.starts_with(stored_settings_query) && id != cluster::encryption_suffix) continue;
    reconcile::Pool pool;
    const auto secret = fact.body ? reconcile::decode<reconcile::Secret>(*fact.body, pool) : reconcile::fail(fact.body.error());
    if (id == cluster::encryption_suffix)
      s.encryption = secret ? cluster::read_encryption(*secret) : std::nullopt;
    else if (secret || secret.error().code == reconcile::Code::not_found)
      s.stored_settings[id.substr(stored_settings_query.size())] = secret ? std::optional(secret->metadata) : std::nullopt;
  }
}

}  // namespace

const reconcile::Kind& TopologyLoop::kind() const { return reconcile::kind_of<api::Cluster>; }

std::function<reconcile::Plan()> TopologyLoop::observe(const reconcile::Snapshot& given, const reconcile::Key& key) const {
  const auto& view = given.view;
  TopologySnapshot s{.cluster = view.get<api::Cluster>("", key.name_space, key.name)};
  if (!s.cluster || !concerns_topology(*s.cluster)) return nullptr;
  s.sets = view.by_index<api::MachineSet>("", sets_by_cluster, key.str());
  s.record = record_in(s.cluster->metadata, *s.cluster);
  for (const auto& set : s.sets)
    if (!s.record) s.record = record_in(set->metadata, *s.cluster);
  for (const auto& pool : s.cluster->spec.workers)
    if (auto set = view.get<api::MachineSet>("", key.name_space, set_name_of(*s.cluster, pool));
        set && !(set->spec.cluster_name == key.name))
      s.sets.push_back(std::move(set));
  read_machines(view, s);
  s.classes = view.list<api::ClusterClass>("");
  s.control_planes = view.list<api::ClusterPackageVersion>("");
  s.packages = view.list<api::MachinePackageVersion>("");
  s.channel = channel::channel_of(view, *s.cluster);
  if (const auto& resolved = s.cluster->status.resolved)
    s.adding = package::observe_adding(given, options_.catalog, resolved->lacking, s.architectures);
  if (const auto meta = view.get<api::Cluster>("", api::system_namespace, api::meta_cluster_name))
    s.bootstrap_address = meta->metadata.annotations.get(api::annotation::node_port_address);
  s.exposure_types = options_.exposure_types;
  if (is_choosing(*s.cluster)) read_meta_cluster(given, s);
  read_member_settings(given.memory, s);
  s.failures = given.memory.failures;
  s.fresh = is_fresh<api::Cluster, api::ClusterClass, api::MachineSet, api::ClusterPackageVersion, api::MachinePackageVersion,
                     api::ReleaseChannel, api::Host, api::Machine>(view);
  s.restoring = options_.restoring;
  s.now = std::chrono::floor<std::chrono::seconds>(given.now.wall);
  return [s = std::move(s)] { return plan(s); };
}

std::vector<reconcile::Source> TopologyLoop::sources() const {
  using reconcile::source, reconcile::watched;
  return {source<api::Cluster>(own_cluster_changed),
          source<api::MachineSet>(own_set_changed),
          source<api::ReleaseChannel>(own_channel_changed),
          source<api::ClusterClass>(stored_or_deleted<api::ClusterClass>),
          source<api::ClusterPackageVersion>(stored_or_deleted<api::ClusterPackageVersion>),
          source<api::MachinePackageVersion>(stored_or_deleted<api::MachinePackageVersion>),
          watched<api::Host>(),
          watched<api::Machine>(),
          watched<reconcile::Node>({.remote = true})};
}

}  // namespace endstate::topology
