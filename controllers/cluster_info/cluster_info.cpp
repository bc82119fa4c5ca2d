#include "controllers/cluster_info/cluster_info.hpp"

#include <algorithm>
#include <charconv>

#include "apis/v1alpha1/agent_lease.hpp"
#include "apis/v1alpha1/cluster_info.hpp"
#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "controllers/common/elapsed.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/common/network.hpp"
#include "controllers/model/verdict.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/tls/server_info.hpp"

namespace endstate {

namespace api = v1alpha1;
using reconcile::Text;

namespace {

constexpr std::size_t max_bundle = 16'384, max_names = 10;  // the limits in the API's schema
constexpr std::string_view cluster_ca = "ca";               // KeyRotation::name

void add_name(std::vector<Text>& names, const api::HostAssignment& a) {
  names.insert(std::upper_bound(names.begin(), names.end(), a.spec.node_name), a.spec.node_name);
  if (names.size() > max_names) names.pop_back();
}

// Returns since when the machine of a host is out of service, so that nothing would be lost if it couldn't reach the cluster. Returns
// nullopt if it is in service or being updated.
std::optional<reconcile::WallTime> idle_since(const InformedHost& host) {
  const auto& m = *host.machine;
  if (!was_in_service(m) || !host.assignment->status.cluster_info)
    return host.assignment->metadata.creation_timestamp.value_or(reconcile::WallTime{});
  const auto& op = m.status.operation;
  if (!verdict_of(m).fails || (op && op->type != api::OperationType::delete_)) return std::nullopt;
  return verdict_of(m).since();
}

}  // namespace

bool is_issuer_settled(const api::Cluster& cluster) {
  const auto& all = cluster.status.control_plane.rotations;
  const auto ca = std::find_if(all.begin(), all.end(), [](const api::KeyRotation& r) { return r.name == cluster_ca; });
  return ca == all.end() || (ca->stage != api::RotationStage::trust && ca->start_time != reconcile::WallTime{});
}

std::optional<api::ClusterInfo> cluster_info(const api::Cluster& cluster, const reconcile::ConnectionState& connection) {
  if (connection_of(cluster).empty() || !connection.server || connection.server->ca.size() > max_bundle) return std::nullopt;
  const auto& server = *connection.server;
  api::ClusterInfo info{.server = Text(server.server),
                        .ca_bundle = Text(server.ca),
                        .tls_server_name = Text(server.tls_server_name),
                        .proxy_url = Text(server.proxy)};
  // The operator reaches an exposed control plane by its inner Service, under the name of the endpoint (controllers/cluster/hosted/reach/).
  if (cluster.spec.control_plane.type == api::ControlPlaneType::hosted && !server.tls_server_name.empty()) {
    const auto port = std::string_view(server.server).substr(server.server.rfind(':') + 1);
    int number = 0;
    std::from_chars(port.data(), port.data() + port.size(), number);
    info.server = Text(https_url(server.tls_server_name, number));
    info.tls_server_name = {};
  }
  // In a Hosted cluster the operator's own certificate is always of the CA that signs now. The CA of an External cluster is unknown.
  if (cluster.spec.control_plane.type == api::ControlPlaneType::hosted && is_issuer_settled(cluster)) info.issuer = Text(server.issuer);
  info.hash = Text(api::hash_of(info));
  return info;
}

std::vector<InformedHost> informed_hosts(const reconcile::View& view, const api::Cluster& cluster) {
  std::vector<InformedHost> out;
  const auto connection = connection_of(cluster);
  for (auto& machine : view.by_index<api::Machine>("", machines_by_cluster, cluster.metadata.key().str())) {
    if (!machine->status.host_ref) continue;
    auto assignment = view.get<api::HostAssignment>(connection, {}, machine->status.host_ref->uid);
    if (!assignment || !(assignment->spec.machine_uid == api::identity_of(machine->metadata)) || is_wiped(*assignment)) continue;
    const auto lease = view.get<reconcile::Lease>(connection, api::system_namespace, api::agent_lease_name(assignment->metadata.name));
    const auto heard = lease ? lease->spec.renew_time.time : assignment->metadata.creation_timestamp.value_or(reconcile::WallTime{});
    out.push_back({std::move(machine), std::move(assignment), heard});
  }
  return out;
}

// A host is lost if its Machine reports that the agent is silent and its last Lease renewal is old, because the renewal time alone may come
// from a wrong clock. A paused Machine isn't updated, so there only the renewal counts.
bool is_lost(const InformedHost& host, reconcile::WallTime now, const std::vector<api::BlindGap>& gaps) {
  const auto* alive = reconcile::find_condition(host.machine->status.conditions, api::condition::agent_alive);
  const bool silent = alive && (alive->reason == api::reason::agent_silent || alive->reason == api::reason::waiting_for_agent);
  return (silent || is_paused(*host.machine)) && elapsed(host.heard, now, gaps) >= host_is_lost;
}

bool has_taken(const api::HostAssignment& a, const api::ClusterInfo& wanted) {
  const auto& report = a.status.cluster_info;
  if (!report || report->hash.empty() || !report->reason.empty()) return false;  // with a reason, the host has not applied it (yet)
  if (report->hash == wanted.hash) return true;
  if (a.spec.cluster_info || wanted.proxy_url.empty()) return false;
  auto direct = wanted;
  direct.proxy_url = {};
  return report->hash == api::hash_of(direct);
}

bool is_renewed(const api::HostAssignment& a, const api::ClusterInfo& wanted) {
  if (wanted.issuer.empty()) return true;
  const auto& report = a.status.cluster_info;
  return report && !report->issuers.empty() &&
         std::all_of(report->issuers.begin(), report->issuers.end(), [&](const Text& one) { return one == wanted.issuer; });
}

InfoProgress info_progress(const std::vector<InformedHost>& hosts, const api::ClusterInfo& wanted, reconcile::WallTime since,
                           reconcile::WallTime now, const std::vector<api::BlindGap>& gaps) {
  const auto is_ignored = [&](const InformedHost& host) {
    if (is_lost(host, now, gaps)) return true;
    const auto idle = idle_since(host);
    return idle && elapsed(std::max(*idle, since), now, gaps) >= host_is_lost;
  };
  InfoProgress out;
  for (const auto& host : hosts) {
    const bool current = has_taken(*host.assignment, wanted), renewed = current && is_renewed(*host.assignment, wanted);
    if (!renewed && is_ignored(host)) {
      add_name(out.silent, *host.assignment);
      continue;
    }
    ++out.hosts;
    out.current += current;
    out.renewed += renewed;
    if (renewed) continue;
    ++out.waiting_count;
    add_name(out.waiting, *host.assignment);
  }
  return out;
}

}  // namespace endstate
