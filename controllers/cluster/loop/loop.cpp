#include "controllers/cluster/loop/loop.hpp"

#include "controllers/cluster/admins.hpp"
#include "controllers/cluster/credentials.hpp"
#include "controllers/cluster/loop/hosted.hpp"
#include "controllers/cluster/plan.hpp"
#include "controllers/cluster/rights.hpp"
#include "controllers/common/cluster_sight.hpp"
#include "controllers/common/fresh.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/addons.hpp"
#include "controllers/model/control_plane.hpp"
#include "controllers/model/restores.hpp"
#include "controllers/model/turn.hpp"
#include "controllers/model/verdict.hpp"
#include "reconcile/parse/decode.hpp"

namespace endstate::cluster {
namespace {

using reconcile::Enqueue, reconcile::Key, reconcile::kind_of, reconcile::View;

// Returns whether both versions of a machine are counted in the same way in the Cluster's status. A new machine writes its status many
// times, and few of these writes change a counter.
bool counts_alike(const api::Machine& a, const api::Machine& b) {
  return verdict_of(a).is_ready() == verdict_of(b).is_ready() &&
         (a.status.phase == api::MachinePhase::failed) == (b.status.phase == api::MachinePhase::failed) &&
         a.status.revision == b.status.revision && kubeadm_of(a) == kubeadm_of(b) &&
         a.metadata.labels.get(api::label::revision) == b.metadata.labels.get(api::label::revision) &&
         a.metadata.deleting() == b.metadata.deleting() && a.metadata.uid == b.metadata.uid;
}

void machine_changed(const View&, std::string_view, const api::Machine* before, const api::Machine* after, const Enqueue& enqueue) {
  if (before && after && counts_alike(*before, *after)) return;
  const auto& m = *(after ? after : before);
  enqueue({m.metadata.name_space, m.spec.cluster_name});
}

// A Cluster needs to know only whether a MachineSet exists, whether it is being deleted, whether it has its channel's packages, its
// revision, and the phase of its rollout.
void set_changed(const View&, std::string_view, const api::MachineSet* before, const api::MachineSet* after, const Enqueue& enqueue) {
  const auto phase = [](const api::MachineSet& s) { return s.status.rollout ? std::optional(s.status.rollout->phase) : std::nullopt; };
  if (before && after && before->metadata.deleting() == after->metadata.deleting() && before->status.channel == after->status.channel &&
      phase(*before) == phase(*after) && before->status.update_revision == after->status.update_revision &&
      api::replicas(*before) == api::replicas(*after))
    return;
  const auto& set = *(after ? after : before);
  enqueue({set.metadata.name_space, set.spec.cluster_name});
}

void channel_changed(const View& view, std::string_view, const api::ReleaseChannel* before, const api::ReleaseChannel* after,
                     const Enqueue& enqueue) {
  for (const auto& cluster : channel::clusters_to_wake(view, before, after))
    if (channel::follows(*cluster) || addons::follows_channel(*cluster)) enqueue(cluster->metadata.key());
}

void target_changed(const View& view, std::string_view, const api::BackupTarget* before, const api::BackupTarget* after,
                    const Enqueue& enqueue) {
  const auto is_same = [&](std::string_view subject) {
    const auto *was = backup::find_subject(*before, subject), *is = backup::find_subject(*after, subject);
    return was && is ? *was == *is : was == is;
  };
  const bool concerns_all = !before || !after || before->metadata.generation != after->metadata.generation ||
                            !(before->metadata.annotations == after->metadata.annotations) || !is_same(api::state_subject);
  for (const auto& cluster : view.list<api::Cluster>(""))
    if (concerns_all || !is_same(cluster->metadata.key().str())) enqueue(cluster->metadata.key());
}
void restore_changed(const View&, std::string_view, const api::ClusterRestore* before, const api::ClusterRestore* after,
                     const Enqueue& enqueue) {
  const auto& restore = *(after ? after : before);
  enqueue({restore.metadata.name_space, restore.spec.cluster_name});
}

// If a restore could be missed, its control plane would be started too early. If a target could, keys would go that its backups need.
void read_backups(const View& view, ClusterSnapshot& s) {
  s.hosted.synced = s.hosted.synced && is_fresh<api::ClusterRestore, api::BackupTarget>(view);
  s.are_members_known = s.are_members_known && is_fresh<api::BackupTarget>(view);
  s.hosted.backups = backup::cover_of(view.list<api::BackupTarget>(""), *s.cluster, s.now);
  s.hosted.restore = restore::running_restore(view.list<api::ClusterRestore>("", s.cluster->metadata.name_space), *s.cluster);
}

// The kubelets matter only until an upgrade has begun.
void read_members(const View& view, ClusterSnapshot& s) {
  s.packages = view.list<api::MachinePackageVersion>("");
  s.are_members_known = s.fresh && is_fresh<api::MachinePackageVersion>(view);
  if (s.cluster->status.control_plane.wanted_version.empty() || !cleared_kubeadm(*s.cluster).empty()) return;
  const auto connection = connection_of(*s.cluster);
  s.hosted.nodes_known = s.sight.seen && view.synced<reconcile::Node>(connection);
  if (s.hosted.nodes_known) s.hosted.nodes = view.list<reconcile::Node>(connection);
}

void read_credentials(const reconcile::Memory& memory, ClusterSnapshot& s) {
  const auto read = memory.facts.find(credentials_question);
  const auto renewed = memory.done.find(credentials_question);
  if (read == memory.facts.end() || !read->second.body || (renewed != memory.done.end() && renewed->second >= read->second.at)) return;
  reconcile::Pool pool;
  if (auto secret = reconcile::decode<reconcile::Secret>(*read->second.body, pool)) s.credentials = std::move(secret->metadata);
  for (const auto& failure : memory.failures)
    if (failure.resource == kind_of<reconcile::Secret>.resource && failure.error.code != reconcile::Code::conflict)
      s.renewal_failure = failure.error.message;
}

// The plans see a control plane that says fromChannel as one that names its version.
void name_version(const View& view, ClusterSnapshot& s) {
  auto cluster = std::make_shared<api::Cluster>(*s.cluster);
  cluster->spec.package_version->name = channel::wanted_control_plane(*s.cluster, channel::channel_of(view, *s.cluster).get(), s.sets);
  s.cluster = std::move(cluster);
}

}  // namespace

const reconcile::Kind& ClusterLoop::kind() const { return kind_of<api::Cluster>; }

std::function<reconcile::Plan()> ClusterLoop::observe(const reconcile::Snapshot& given, const Key& key) const {
  const auto& view = given.view;
  ClusterSnapshot s;
  s.cluster = view.get<api::Cluster>("", key.name_space, key.name);
  if (!s.cluster) {  // a user removed the finalizer by hand: close the connection
    return [id = key.str()] {
      reconcile::Plan plan;
      plan.connections.push_back({.cluster = id, .connected = false, .secret_namespace = {}, .secret_name = {}});
      return plan;
    };
  }
  s.now = std::chrono::floor<std::chrono::seconds>(given.now.wall);
  s.fresh = is_fresh<api::Machine, api::MachineSet>(view);
  s.connection = given.connection(connection_of(*s.cluster));
  s.sight = with_meta(view, view.sight(connection_of(*s.cluster)));
  s.sets = view.by_index<api::MachineSet>("", sets_by_cluster, key.str());
  s.machines = view.by_index<api::Machine>("", machines_by_cluster, key.str());
  s.hosted_on = options_.hosted;
  if (options_.hosted && s.cluster->spec.control_plane.type == api::ControlPlaneType::hosted) {
    const bool follows = channel::follows(*s.cluster);
    if (follows) name_version(view, s);
    if (!follows || is_fresh<api::ReleaseChannel, api::MachineSet>(view)) s.hosted = observe_hosted(given, *s.cluster);
    s.hosted.network = options_.network;
  }
  if (addons::follows_channel(*s.cluster) && is_fresh<api::ReleaseChannel>(view))
    s.channel_addons = channel::wanted_addons(*s.cluster, channel::channel_of(view, *s.cluster).get());
  if (s.cluster->spec.control_plane.machine_set_ref) {
    read_members(view, s);
    read_member_upkeep(given, options_.etcd_job, s);
  }
  if (options_.backups) read_backups(view, s);
  if (options_.rehearsal) s.rehearse = options_.rehearsal(given, *s.cluster);
  if (options_.restoring) {  // no key is retired, no upgrade of members begins and no Cluster is deleted without knowing all machines
    s.hosted.users.reset();
    s.fresh = s.are_members_known = false;
  }
  read_credentials(given.memory, s);
  // An answer that was given to earlier credentials doesn't apply to the current ones.
  const auto rights = given.memory.facts.find(rights_question);
  if (rights != given.memory.facts.end() && rights->second.at >= s.connection.credentials) s.rights = rights->second;
  for (const auto& [id, fact] : given.memory.facts) {
    if (id == admins_record_question) s.admins_record = fact;
    if (id == admins_binding_question) s.admins_binding = fact;
  }
  s.refused = given.memory.refused;
  return [s = std::move(s)] { return plan(s); };
}

std::vector<reconcile::Source> ClusterLoop::sources() const {
  std::vector<reconcile::Source> all{reconcile::own_kind<api::Cluster>(), reconcile::source<api::Machine>(machine_changed),
                                     reconcile::source<api::MachineSet>(set_changed),
                                     reconcile::source<api::ReleaseChannel>(channel_changed),
                                     reconcile::watched<api::MachinePackageVersion>()};
  if (options_.backups) {
    all.push_back(reconcile::source<api::BackupTarget>(target_changed));
    all.push_back(reconcile::source<api::ClusterRestore>(restore_changed));
  }
  if (options_.hosted)
    for (auto& source : hosted_sources()) all.push_back(std::move(source));
  return all;
}

}  // namespace endstate::cluster
