#include "controllers/cluster/loop/hosted.hpp"

#include <algorithm>

#include "controllers/cluster/hosted/children/child_fit.hpp"
#include "controllers/cluster/hosted/children/server_files.hpp"
#include "controllers/cluster/hosted/reach/endpoint.hpp"
#include "controllers/cluster/hosted/server/rewrite.hpp"
#include "controllers/cluster/loop/server_sources.hpp"
#include "controllers/common/fresh.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/pki/keys/pki.hpp"

namespace endstate::cluster {
namespace {

namespace api = v1alpha1;
using reconcile::Enqueue, reconcile::kind_of, reconcile::View;

// Watches only the objects that endstate created for Hosted clusters; the API server doesn't send any others.
constexpr std::string_view ours = "labelSelector=endstate.dev%2Fcomponent";

// The index value is "<namespace>/<cluster name>".
template <class T>
constexpr reconcile::Index children_by_cluster = reconcile::index<T>("hosted-cluster", [](const T& o, auto& emit) {
  if (const auto name = o.metadata.labels.get(api::label::cluster_name); !name.empty()) emit(path(o.metadata.name_space, name));
});

// Reads the certificates of a Secret from base64-encoded PEM. The first one is the leaf.
reconcile::Result<std::vector<CertificateFacts>> read(const reconcile::Text& base64_pem) {
  const auto pem = cluster::from_base64(base64_pem);
  if (!pem) return reconcile::fail(pem.error());
  return read_certificates(*pem);
}

CaState read_ca(const reconcile::Secret& secret) {
  CaState out{.exists = true, .error = {}, .issuing = {}, .next = {}, .trusted = {}};
  const auto take = [&](const reconcile::Text& from, auto use) {
    auto found = read(from);
    if (found)
      use(*found);
    else
      out.error = found.error().message;
  };
  if (!secret.data.certificate.empty()) take(secret.data.certificate, [&](auto& all) { out.issuing = all.front(); });
  if (!secret.data.next.empty()) take(secret.data.next, [&](auto& all) { out.next = all.front(); });
  if (!secret.data.trusted.empty()) take(secret.data.trusted, [&](auto& all) { out.trusted = std::move(all); });
  return out;
}

SigningKeysState read_signing_keys(const reconcile::Secret& secret) {
  SigningKeysState out{.exists = true, .error = {}, .fingerprint = {}};
  const auto read_keys = [&](const reconcile::Text& base64_pem) {
    const auto pem = cluster::from_base64(base64_pem);
    auto found = pem ? read_public_keys(*pem) : reconcile::Result<std::vector<std::string>>(reconcile::fail(pem.error()));
    if (!found) out.error = found.error().message;
    return found ? std::move(*found) : std::vector<std::string>{{}};
  };
  out.fingerprint = read_keys(secret.data.certificate).front();
  if (!secret.data.next.empty()) out.next = read_keys(secret.data.next).front();
  if (!secret.data.trusted.empty()) out.trusted = read_keys(secret.data.trusted);
  return out;
}

void read_secrets(const View& view, const api::Cluster& cluster, HostedFacts& out) {
  const auto prefix = cluster.metadata.name.str() + "-";
  for (const auto& secret : view.by_index<reconcile::Secret>("", children_by_cluster<reconcile::Secret>, cluster.metadata.key().str())) {
    if (!secret->metadata.name.view().starts_with(prefix)) continue;
    const auto name = secret->metadata.name.str().substr(prefix.size());
    out.secrets[name] = secret;
    bool ca = false;
    for (const auto which : all_cas)
      if (name == secret_suffix(which)) out.cas[static_cast<std::size_t>(which)] = read_ca(*secret), ca = true;
    if (name == service_account_suffix) {
      out.signing_keys = read_signing_keys(*secret);
    } else if (name == encryption_suffix) {
      out.encryption = read_encryption(*secret);
    } else if (!ca && !name.starts_with(settings_prefix)) {
      auto found = read(secret->data.certificate);
      out.leaves[name] = {.certificate = found ? std::optional(found->front()) : std::nullopt,
                          .made_for = std::string(secret->metadata.annotations.get(api::annotation::made_for))};
    }
  }
}

// Collects the users of the cluster's keys. That visits every host, so it is done only while keys are being replaced, or the hosts
// move to another endpoint.
void read_users(const reconcile::Snapshot& given, const api::Cluster& cluster, HostedFacts& out) {
  const auto& view = given.view;
  const auto connection = connection_of(cluster);
  if (!is_rotating(cluster, out.cas[static_cast<std::size_t>(CaName::cluster)], out.signing_keys, given.now.wall) &&
      !is_moving(cluster, out, given.connection(connection)))
    return;
  const bool seen = view.sight(connection).seen && is_fresh<api::Machine>(view) && view.synced<api::HostAssignment>(connection) &&
                    view.synced<reconcile::Node>(connection) && view.synced<reconcile::Lease>(connection);
  if (seen) out.users = ClusterUsers{.hosts = informed_hosts(view, cluster), .nodes = view.list<reconcile::Node>(connection)};
  const auto tokens = given.memory.facts.find(tokens_query);
  if (tokens == given.memory.facts.end() || !tokens->second.body) return;
  out.tokens.emplace();
  for (const auto& item : tokens->second.items) {
    const auto& meta = std::static_pointer_cast<const reconcile::Secret>(item)->metadata;
    out.tokens->push_back({meta.name_space.str() + "/" + meta.name, meta.creation_timestamp.value_or(WallTime{})});
  }
}

template <class T>
void read_children(const View& view, const std::string& cluster, HostedFacts& out) {
  for (const auto& o : view.by_index<T>("", children_by_cluster<T>, cluster)) out.children.push_back({&kind_of<T>, o->metadata, o->spec});
}
template <class T>
void read_workloads(const View& view, const std::string& cluster, HostedFacts& out) {
  for (const auto& o : view.by_index<T>("", children_by_cluster<T>, cluster)) out.workloads[o->metadata.name.str()] = *o;
}

// Only a release to another version needs the kubelets' versions. Otherwise thousands of Nodes would be copied for nothing.
void read_nodes(const View& view, const api::Cluster& cluster, HostedFacts& out) {
  const auto& plane = cluster.status.control_plane;
  const auto wanted = cluster.spec.package_version.value_or(api::PackageVersionRef{}).name;
  if (wanted.empty() || plane.package_version.empty() || wanted == plane.package_version || wanted == plane.rejected_package_version)
    return;
  const auto connection = connection_of(cluster);
  out.nodes_known = view.sight(connection).seen && view.synced<reconcile::Node>(connection);
  if (out.nodes_known) out.nodes = view.list<reconcile::Node>(connection);
}

// Only of this provisioner it is known that its volumes end with their Node.
bool is_lost(const View& view, const reconcile::PersistentVolumeClaim& claim) {
  const auto& notes = claim.metadata.annotations;
  const auto node = notes.get("volume.kubernetes.io/selected-node");
  return notes.get("volume.kubernetes.io/storage-provisioner") == "rancher.io/local-path" && !node.empty() &&
         is_fresh<reconcile::Node>(view) && !view.get<reconcile::Node>("", {}, node);
}

void read_memory(const reconcile::Memory& memory, HostedFacts& out) {
  for (const auto& [id, fact] : memory.facts) {
    if (fact.body && id.starts_with("log/")) out.logs[id] = *fact.body;
    if (fact.body && id.starts_with("events/")) out.events[id] = *fact.body;
  }
  std::vector<std::pair<reconcile::MonoTime, std::string_view>> marks;
  for (auto mark = memory.done.lower_bound(child_mark); mark != memory.done.end() && mark->first.starts_with(child_mark); ++mark)
    marks.emplace_back(mark->second, mark->first);
  std::sort(marks.begin(), marks.end());
  for (const auto& [when, mark] : marks) remember(out.applied, mark);
  for (const auto& f : memory.failures) {
    if (is_rewrite(f)) continue;
    const bool exists = f.error.code == reconcile::Code::exists;
    if (exists && f.resource == kind_of<reconcile::Secret>.resource) out.taken_secrets.push_back(f.key.name.str());
    if (exists || f.error.code == reconcile::Code::invalid || f.error.code == reconcile::Code::forbidden)
      out.refused_writes.push_back({f.resource, f.key.name.str(), f.what + ": " + f.error.message});
  }
}

template <class T>
void child_changed(const View&, std::string_view, const T* before, const T* after, const Enqueue& enqueue) {
  const auto& meta = (after ? after : before)->metadata;
  if (const auto name = meta.labels.get(api::label::cluster_name); !name.empty()) enqueue({meta.name_space, name});
}
template <class T>
reconcile::Source child_source() {
  return reconcile::source<T>(child_changed<T>, {.selector = std::string(ours)});
}

// A Cluster may wait for this version, or need it as an intermediate version of a release.
void version_changed(const View& view, std::string_view, const api::ClusterPackageVersion*, const api::ClusterPackageVersion*,
                     const Enqueue& enqueue) {
  for (const auto& c : view.list<api::Cluster>(""))
    if (c->spec.control_plane.type == api::ControlPlaneType::hosted) enqueue(c->metadata.key());
}

}  // namespace

HostedFacts observe_hosted(const reconcile::Snapshot& given, const api::Cluster& cluster) {
  const auto& view = given.view;
  HostedFacts out;
  out.synced =
      is_fresh<api::ClusterPackageVersion, reconcile::Deployment, reconcile::StatefulSet, reconcile::Service, reconcile::NetworkPolicy,
               reconcile::PodDisruptionBudget, reconcile::Secret, reconcile::Job, reconcile::Pod, reconcile::PersistentVolumeClaim>(view);
  if (!out.synced) return out;
  for (const auto& v : view.list<api::ClusterPackageVersion>("")) out.packages[v->metadata.name.str()] = v;
  const auto key = cluster.metadata.key().str();
  read_children<reconcile::Service>(view, key, out);
  const auto balancer = exposure_name(site_of(cluster), api::ExposureType::load_balancer);
  if (const auto service = view.get<reconcile::Service>("", cluster.metadata.name_space, balancer))
    out.balancer = service->status.load_balancer.ingress;
  read_children<reconcile::NetworkPolicy>(view, key, out);
  read_children<reconcile::PodDisruptionBudget>(view, key, out);
  // Of the volumes only that of the snapshots is managed directly: those of etcd belong to its StatefulSet.
  const auto snapshots = cluster.metadata.name.str() + "-etcd-snapshots";
  for (const auto& o : view.by_index<reconcile::PersistentVolumeClaim>("", children_by_cluster<reconcile::PersistentVolumeClaim>, key))
    if (o->metadata.name == snapshots)
      out.children.push_back({&kind_of<reconcile::PersistentVolumeClaim>, o->metadata, o->spec});
    else
      out.volumes.push_back(o);
  if (const auto claim = view.get<reconcile::PersistentVolumeClaim>("", cluster.metadata.name_space, snapshots);
      claim && is_lost(view, *claim))
    out.lost_snapshots = claim;
  for (const auto& volume : out.volumes)
    if (!volume->metadata.deleting() && is_lost(view, *volume)) out.lost_volumes.push_back(volume);
  if (cluster.spec.control_plane.endpoint) out.endpoint_holder = endpoint_holder(cluster, view.list<api::Cluster>(""));
  out.jobs = view.by_index<reconcile::Job>("", children_by_cluster<reconcile::Job>, key);
  out.pods = view.by_index<reconcile::Pod>("", children_by_cluster<reconcile::Pod>, key);
  read_workloads<reconcile::Deployment>(view, key, out);
  read_workloads<reconcile::StatefulSet>(view, key, out);
  read_secrets(view, cluster, out);
  read_users(given, cluster, out);
  read_nodes(view, cluster, out);
  read_memory(given.memory, out);
  out.settings = read_settings_sources(given.memory, false);
  out.rewrite = read_rewrite(given.memory);
  return out;
}

std::vector<reconcile::Source> hosted_sources() {
  return {reconcile::source<api::ClusterPackageVersion>(version_changed),
          child_source<reconcile::Deployment>(),
          child_source<reconcile::StatefulSet>(),
          child_source<reconcile::Service>(),
          child_source<reconcile::NetworkPolicy>(),
          child_source<reconcile::PodDisruptionBudget>(),
          child_source<reconcile::Secret>(),
          child_source<reconcile::Job>(),
          child_source<reconcile::Pod>(),
          child_source<reconcile::PersistentVolumeClaim>()};
}

}  // namespace endstate::cluster
