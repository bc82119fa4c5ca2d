// Collects what the plan needs to inform a host how it reaches its cluster.
#include "apis/v1alpha1/reasons/info.hpp"

#include "apis/v1alpha1/agent_lease.hpp"
#include "controllers/machine/loop/loop.hpp"
#include "reconcile/parse/decode.hpp"

namespace endstate::machine {
namespace {

constexpr std::chrono::seconds pace_age{2};
constexpr std::chrono::seconds heartbeat_age{10};

// The cached Node has no heartbeats, because it would change with each of them. So they are read by a query.
struct Beat {
  Text type;
  WallTime last_heartbeat_time{};
};
consteval auto describe(const Beat*) {
  return reconcile::object("A condition of a Node.", reconcile::field<&Beat::type>("type", "Which."),
                           reconcile::field<&Beat::last_heartbeat_time>("lastHeartbeatTime", "When the kubelet said it last."));
}
struct Beats {
  std::vector<Beat> conditions;
};
consteval auto describe(const Beats*) {
  return reconcile::object("A Node's status.", reconcile::field<&Beats::conditions>("conditions", "Its conditions."));
}
struct BeatingNode {
  Beats status;
};
consteval auto describe(const BeatingNode*) {
  return reconcile::object("A Node.", reconcile::field<&BeatingNode::status>("status", "Its status."));
}

std::optional<WallTime> heartbeat(const reconcile::Snapshot& s) {
  const auto fact = s.memory.facts.find(heartbeat_query);
  if (fact == s.memory.facts.end() || !fact->second.body || s.now.mono - fact->second.at > heartbeat_age) return std::nullopt;
  reconcile::Pool pool;
  const auto node = reconcile::decode<BeatingNode>(*fact->second.body, pool);
  if (node)
    for (const auto& c : node->status.conditions)
      if (c.type == "Ready") return c.last_heartbeat_time;
  return std::nullopt;
}

}  // namespace

void MachineLoop::read_info(const reconcile::Snapshot& s, MachineInput& in) const {
  if (!in.cluster || in.connection.empty() || !in.sight.seen || !s.connection) return;
  const auto state = s.connection(in.connection);
  auto& info = infos_[in.connection];
  const bool settled = is_issuer_settled(*in.cluster);
  if (!(info.from == state.server) || info.issuer_settled != settled) {
    auto wanted = cluster_info(*in.cluster, state);
    info = {.from = state.server,
            .issuer_settled = settled,
            .wanted = wanted ? std::make_shared<const api::ClusterInfo>(std::move(*wanted)) : nullptr};
  }
  in.cluster_info = info.wanted;
  if (!info.wanted || !in.assignment) return;
  const auto& op = in.machine->status.operation;
  const bool in_progress = op && op->owner == info_owner;
  if (!in_progress && is_info_settled(*in.assignment, *info.wanted)) return;
  if (const auto before = in.assignment->metadata.annotations.get(api::annotation::cluster_info_before); in_progress && !before.empty()) {
    reconcile::Pool pool;
    if (auto read = reconcile::decode<api::ClusterInfo>(before, pool)) in.info_before = std::move(*read);
  }
  if (in_progress) in.heartbeat = heartbeat(s);
  const auto lease =
      s.view.get<reconcile::Lease>(in.connection, api::system_namespace, api::agent_lease_name(in.assignment->metadata.name));
  const auto renewed = lease ? lease->spec.renew_time.time : in.assignment->metadata.creation_timestamp.value_or(WallTime{});
  in.host_lost = is_lost({in.machine, in.assignment, renewed}, s.now.wall, in.gaps);
  if (in_progress || !in.assignment->status.cluster_info) return;
  if (info.paced == reconcile::MonoTime{} || s.now.mono - info.paced >= pace_age) {
    info.paced = s.now.mono;
    info.pace = info_pace(informed_hosts(s.view, *in.cluster), *info.wanted, s.now.wall, in.gaps);
  }
  in.info_pace = info.pace;
}

}  // namespace endstate::machine
