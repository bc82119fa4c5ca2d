#include "controllers/pki/rotation_audience.hpp"

#include <algorithm>
#include <set>

#include "apis/v1alpha1/names.hpp"
#include "controllers/common/machine_state.hpp"
#include "reconcile/kube/workloads.hpp"
#include "reconcile/tls/server_info.hpp"

namespace endstate::cluster {

namespace api = v1alpha1;

namespace {

// The operator's kubeconfig is regenerated after each change of the CAs, and used a little later.
bool is_current(const reconcile::ServerInfo& server, const CaState& ca) {
  std::vector<std::string> trusted;
  trusted.reserve(ca.trusted.size());
  for (const auto& c : ca.trusted) trusted.push_back(c.fingerprint);
  return server.cas == trusted && ca.issuing && server.issuer == ca.issuing->fingerprint;
}

std::vector<std::string> texts(const std::vector<reconcile::Text>& list) {
  std::vector<std::string> out;
  out.reserve(list.size());
  for (const auto& t : list) out.push_back(t.str());
  return out;
}

}  // namespace

reconcile::Query ask_for_tokens(const api::Cluster& cluster) {
  reconcile::Query q{
      .id = std::string(tokens_query), .cluster = connection_of(cluster), .resource = &reconcile::resource_of<reconcile::Secret>};
  q.query = "fieldSelector=type%3Dkubernetes.io%2Fservice-account-token";
  q.max_age = look_at_hosts;
  q.items = &reconcile::kind_of<reconcile::Secret>;  // a type that doesn't decode the token
  return q;
}

bool is_rotating(const api::Cluster& cluster, const CaState& ca, const SigningKeysState& keys, WallTime now) {
  const auto& notes = cluster.metadata.annotations;
  return !cluster.status.control_plane.rotations.empty() || notes.has(api::annotation::rotate_ca) ||
         notes.has(api::annotation::confirm_ca) || ca.trusted.size() > 1 || keys.trusted.size() > 1 ||
         (ca.issuing && now >= renewal_of_ca(*ca.issuing));
}

std::optional<HostProgress> progress_of(const ClusterUsers& users, const CaState& ca, const api::Cluster& cluster,
                                        const reconcile::ConnectionState& connection, WallTime now) {
  auto wanted = cluster_info(cluster, connection);
  if (!wanted || !is_current(*connection.server, ca)) return std::nullopt;
  const auto& rotations = cluster.status.control_plane.rotations;
  const auto at = std::find_if(rotations.begin(), rotations.end(), [](const auto& r) { return r.name == secret_suffix(CaName::cluster); });
  // A host is ignored as silent only if it had a day in each stage that requires something from it.
  auto since = now;
  if (at != rotations.end() && at->stage != api::RotationStage::trust) wanted->issuer = reconcile::Text(connection.server->issuer);
  if (at != rotations.end() && at->start_time != WallTime{}) since = at->stage == api::RotationStage::retire ? WallTime{} : at->start_time;
  // No host is given anything while the Cluster is paused, so its day begins again afterwards.
  if (const auto* pause = reconcile::find_condition(cluster.status.conditions, api::condition::paused); pause && since != WallTime{})
    since = pause->status == api::ConditionStatus::true_ ? now : std::max(since, pause->last_transition_time);
  const auto info = info_progress(users.hosts, *wanted, since, now, cluster.status.blind);
  std::set<std::string_view> known;
  for (const auto& host : users.hosts) known.insert(host.assignment->spec.node_name.view());
  return HostProgress{.nodes = static_cast<std::int64_t>(users.nodes.size()),
                      .strangers = std::count_if(users.nodes.begin(), users.nodes.end(),
                                                 [&](const auto& n) { return !known.contains(n->metadata.name.view()); }),
                      .hosts = info.hosts,
                      .current = info.current,
                      .renewed = info.renewed,
                      .waiting = texts(info.waiting),
                      .silent = texts(info.silent)};
}

}  // namespace endstate::cluster
