// Changes how a host reaches its cluster while its machine runs: grant and lock, inform the host, and wait until its Node is healthy. If
// the Node doesn't become healthy, the host gets back what it had before (docs/decisions/0013-cluster-info.md). A host that can't reach the
// cluster in the new way keeps the old one by itself.
//
// A machine that does no work (out of service, not in service yet, or being deleted) has nothing to lose, and its host may need just this
// change to come back. So it is informed at once and without a lock, whatever else is done to it.
#include <algorithm>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/info.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "controllers/cluster_info/info_pace.hpp"
#include "controllers/machine/pass.hpp"
#include "controllers/model/verdict.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::machine {

using reconcile::kind_of, reconcile::MergePatch, reconcile::Value;

namespace {

constexpr std::chrono::seconds node_wait{120};     // from the grant until the Node must be healthy
constexpr std::chrono::seconds renewal_wait{300};  // the same if the host needs two new certificates from the cluster's signer
constexpr std::chrono::seconds ill_for{120};       // a machine that is out of service for this long isn't just restarting
constexpr std::chrono::seconds node_proof{75};  // a lost Node is Unknown by then (kube-controller-manager waits 40 s, and 50 s since 1.32)

std::chrono::seconds wait_for(const api::ClusterInfo& wanted) { return wanted.issuer.empty() ? node_wait : renewal_wait; }

// Removes the fields that have no value.
void put_fields(MergePatch& patch, const std::optional<api::ClusterInfo>& info) {
  if (!info) {
    patch.remove({"spec", "clusterInfo"});
    return;
  }
  const auto put = [&](const char* key, const Text& value) {
    patch.set({"spec", "clusterInfo", key}, value.empty() ? Value() : Value(value));
  };
  put("server", info->server);
  put("caBundle", info->ca_bundle);
  put("tlsServerName", info->tls_server_name);
  put("proxyURL", info->proxy_url);
  put("issuer", info->issuer);
  put("hash", info->hash);
}

// Annotations that are changed together with it; a null value removes one.
using Annotations = std::vector<std::pair<std::string_view, Value>>;

// `grant` is the id of the lock's grant. If it is empty, the assignment keeps the one that it has.
void put_info(Pass& p, std::uint8_t stage, std::string_view grant, const std::optional<api::ClusterInfo>& info,
              const Annotations& annotations, std::string_view why) {
  MergePatch patch;
  patch.set({"metadata", "annotations"}, reconcile::Labels());
  for (const auto& [key, value] : annotations) patch.set({"metadata", "annotations", std::string(key)}, value);
  if (!grant.empty()) patch.set({"spec", "grantID"}, grant);
  put_fields(patch, info);
  auto a = reconcile::write::patch(kind_of<api::HostAssignment>, p.assignment->metadata, std::move(patch),
                                   std::string(why) + " host " + p.assignment->spec.node_name.str());
  a.cluster = p.in.connection;
  a.stage = stage;
  a.guarded = true;
  p.out.actions.push_back(std::move(a));
}

// Returns the annotation that records what the host has now. Returns nothing if the host hasn't taken over the last change, because then
// the annotation of that change is still right.
Annotations previous_info(const Pass& p, const api::ClusterInfo& wanted) {
  const auto& a = *p.assignment;
  const auto& reported = a.status.cluster_info;
  const auto keep = [](std::string info) { return Annotations{{api::annotation::cluster_info_before, std::move(info)}}; };
  if (reported && reported->hash == wanted.hash) {
    auto same = wanted;
    if (!is_renewed(a, wanted)) same.issuer = {};
    return keep(reconcile::encode(same));
  }
  if (!a.spec.cluster_info) return keep("");
  return reported && !(reported->hash == a.spec.cluster_info->hash) ? Annotations() : keep(reconcile::encode(*a.spec.cluster_info));
}

void inform_host(Pass& p, std::uint8_t stage, std::string_view grant) {
  const auto& wanted = *p.in.cluster_info;
  auto annotations = previous_info(p, wanted);
  if (p.assignment->metadata.annotations.has(api::annotation::cluster_info_failed))
    annotations.emplace_back(api::annotation::cluster_info_failed, Value());
  put_info(p, stage, grant, wanted, annotations, "give the cluster's new connection data to");
}

reconcile::PermitRequest permit(const Pass& p, const api::Operation& op) {
  return p.request(api::operation::certificate_rotation, info_mark(*p.in.cluster_info), permit_number(op));
}
api::Operation next_info_change(const Pass& p) {
  return next_operation(p, api::OperationType::repair, info_owner, info_mark(*p.in.cluster_info));
}

void report_info(Pass& p, std::string_view why, std::string_view message) {
  p.condition(api::condition::cluster_info, ConditionStatus::false_, why, message);
}

// Returns whether the host has taken over the change, and its kubelet reaches the cluster.
bool is_healthy(Pass& p, const api::Operation& op) {
  const auto& wanted = *p.in.cluster_info;
  if (!is_info_settled(*p.assignment, wanted) || p.gates_status != ConditionStatus::true_) return false;
  if (!info_restarts(p.in.info_before ? &*p.in.info_before : nullptr, wanted)) return true;
  if ((p.in.heartbeat && *p.in.heartbeat > op.start_time) || p.elapsed(op.start_time) >= node_proof) return true;
  p.out.queries.push_back({.id = std::string(heartbeat_query),
                           .cluster = p.in.connection,
                           .resource = &reconcile::resource_of<Node>,
                           .name = p.assignment->spec.node_name.str()});
  p.again(std::chrono::seconds(2));
  return false;
}

void take_back(Pass& p, const api::Operation& op) {
  if (!p.ask(permit(p, op))) return;
  auto before = p.in.info_before;
  if (before) before->issuer = {};  // going back must not need new certificates, whoever signed the present ones
  const Annotations annotations{{api::annotation::cluster_info_before, Value()}, {api::annotation::cluster_info_failed, op.revision}};
  put_info(p, 0, op.id, before, annotations, "give the cluster's former connection data back to");
}

void end(Pass& p, const api::Operation& op, api::OperationResult result, std::string_view why, std::string_view message) {
  end_operation(p, op, result, why, message);
  p.status.phase = api::MachinePhase::running;
}

void begin_info_change(Pass& p) {
  const auto mark = info_mark(*p.in.cluster_info);
  auto op = next_info_change(p);
  if (!p.ask(permit(p, op))) return;
  op.deadline = p.now + wait_for(*p.in.cluster_info);
  p.status.phase = api::MachinePhase::updating;
  p.status.operation = op;
  p.lock();
  p.note(api::reason::cluster_info, "Update", "its cluster is reached by " + p.in.cluster_info->server.str() + " now");
  if (!is_informed(*p.assignment, *p.in.cluster_info)) inform_host(p, 1, op.id);
  p.retry = p.machine.metadata.annotations.get(api::annotation::retry) == mark;
  p.accept_retry(2);
}

// At the deadline, the change is taken back, whatever the cause. The machine has failed when its agent has reported that. If the agent is
// silent, the host has died, and that says nothing against the change: the host is informed again, and finds that if it comes back.
void end_late(Pass& p, const api::Operation& op) {
  const auto& a = *p.assignment;
  const bool informed = is_informed(a, *p.in.cluster_info);
  if (p.silent()) {
    if (informed) return end(p, op, api::OperationResult::lost, reason::host_lost, "its agent is silent since it was told");
    if (p.ask(permit(p, op))) inform_host(p, 0, op.id);
  } else if (informed) {
    take_back(p, op);
  } else if (is_observed(a)) {
    end(p, op, api::OperationResult::failed, api::reason::cluster_info_failed,
        p.gates_status == ConditionStatus::true_ ? "the host hasn't taken it in time"
                                                 : p.worst().type.str() + ": " + p.worst().message.str());
  }
}

}  // namespace

bool continue_info(Pass& p) {
  const auto* op = p.operation(api::OperationType::repair);
  if (!op || !(op->owner == info_owner)) return false;
  p.status.phase = api::MachinePhase::updating;
  const auto* wanted = p.in.cluster_info.get();
  const auto left = p.left(*op);
  if (left > left.zero()) p.again(left);
  if (!wanted && left > left.zero()) return true;  // this process hasn't reached the cluster yet
  if (!wanted || !p.assignment || !(op->revision == info_mark(*wanted))) {
    end(p, *op, api::OperationResult::superseded, reason::superseded, "its cluster is reached another way by now");
    return true;
  }
  if (is_informed(*p.assignment, *wanted) && is_healthy(p, *op))
    end(p, *op, api::OperationResult::succeeded, reason::succeeded, {});
  else if (refuses_info(*p.assignment, *wanted))
    end(p, *op, api::OperationResult::failed, api::reason::cluster_info_refused, p.assignment->status.cluster_info->message);
  else if (left <= left.zero())
    end_late(p, *op);
  else if (!is_informed(*p.assignment, *wanted) && p.ask(permit(p, *op)))
    inform_host(p, 0, op->id);
  return true;
}

bool begin_info(Pass& p) {
  const auto* wanted = p.in.cluster_info.get();
  if (!wanted || !p.assignment || p.assignment->spec.state != api::AssignmentState::active) return false;
  const auto& a = *p.assignment;
  // The change may have cut off its Node already, so what counts is that the machine was available until now.
  if (!p.machine.status.operation && verdict_of(p.machine).is_ready() && is_unproven(p.machine, a, *wanted)) {
    begin_info_change(p);
    return true;
  }
  if (!p.in_service || is_info_settled(a, *wanted)) return false;
  if (p.in.host_lost) {
    report_info(p, api::reason::cluster_info_missing,
                "the host has been silent for a day, and its cluster is reached another way by now: kubectl endstate enrol " +
                    a.spec.node_name.str());
    return false;
  }
  if (refuses_info(a, *wanted)) {
    report_info(p, api::reason::cluster_info_refused, a.status.cluster_info->message);
    return false;
  }
  if (failed_by_info(p.machine, a, *wanted)) {
    report_info(p, api::reason::cluster_info_failed,
                "it was unhealthy with the new way to reach the cluster, which was rolled back; to try again: kubectl annotate machine " +
                    p.machine.metadata.name.str() + " endstate.dev/retry=" + info_mark(*wanted));
    return false;
  }
  if (!a.status.cluster_info || is_informed(a, *wanted)) return false;  // the agent doesn't support it, or is working on it
  const auto& chosen = p.in.info_pace.chosen;
  const bool quiet = !p.machine.status.operation && p.gates_status == ConditionStatus::true_;
  if (quiet && std::binary_search(chosen.begin(), chosen.end(), api::identity_of(p.machine.metadata))) {
    begin_info_change(p);
    return true;
  }
  p.again(std::clamp(std::chrono::seconds(p.in.info_pace.hosts / 50), std::chrono::seconds(5), std::chrono::seconds(180)));
  return false;
}

namespace {

// Returns whether its kubelet could be restarted now without any loss.
bool is_idle(Pass& p) {
  if (!p.in_service || p.machine.metadata.deleting()) return true;
  if (p.machine.status.operation || !verdict_of(p.machine).fails) return false;
  const auto& ready = *find_condition(p.machine.status.conditions, api::condition::ready);
  const auto left = p.left(ready.last_transition_time, ill_for);
  if (left > left.zero()) p.again(left);
  return left <= left.zero();
}

}  // namespace

void inform_idle(Pass& p) {
  const auto* wanted = p.in.cluster_info.get();
  if (!wanted || !p.assignment || is_wiped(*p.assignment) || p.silent()) return;
  const auto& a = *p.assignment;
  if (!a.status.cluster_info) return;  // the agent doesn't support it, or hasn't reported yet
  if (is_info_settled(a, *wanted) || is_informed(a, *wanted) || failed_by_info(p.machine, a, *wanted) || !is_idle(p)) return;
  const auto& planned = p.out.actions;
  if (std::any_of(planned.begin(), planned.end(), [](const reconcile::Action& x) { return x.kind == &kind_of<api::HostAssignment>; }))
    return;
  // If this pass asks for a permit anyway, that covers this write, too. Otherwise it asks for one, even if a deletion is refused for days.
  if (p.machine.metadata.deleting()) p.refused_wait = false;
  if (p.out.permit || p.ask(permit(p, next_info_change(p)))) inform_host(p, 1, {});
}

}  // namespace endstate::machine
