// A machine without a host claims one and creates its assignment. The guard is asked first, so a machine that is refused holds no host. The
// claim is the lock of the creation: it names the grant, and is a compare-and-swap on the Host. If two machines claim the same Host, one of
// them gets a 409, sees that the Host is taken, and chooses again.
#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/kubeadm.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/machine/pass.hpp"

namespace endstate::machine {

using reconcile::kind_of, reconcile::MergePatch;
namespace write = reconcile::write;

namespace {

void claim(Pass& p, const api::Host& host, std::string_view grant, bool guarded) {
  p.check_namespace(host);
  const api::ConsumerRef consumer{.kind = "Machine",
                                  .name_space = p.machine.metadata.name_space,
                                  .name = p.machine.metadata.name,
                                  .uid = api::identity_of(p.machine.metadata)};
  std::vector<Text> finalizers = host.metadata.finalizers;
  if (!host.metadata.has_finalizer(api::finalizer::claimed)) finalizers.push_back(api::finalizer::claimed);
  MergePatch changes;
  changes.set({"metadata", "labels", std::string(api::label::cluster_name)}, p.machine.spec.cluster_name);
  if (const auto set = p.machine.metadata.labels.get(api::label::set_name); !set.empty())
    changes.set({"metadata", "labels", std::string(api::label::set_name)}, set);
  changes.set({"metadata", "annotations", std::string(api::annotation::grant)}, grant)
      .set({"metadata", "finalizers"}, std::move(finalizers))
      .set({"spec", "consumerRef"}, consumer);
  auto a = write::patch(kind_of<api::Host>, host.metadata, std::move(changes), "claim host " + host.metadata.name.str());
  a.guarded = guarded;
  p.out.actions.push_back(std::move(a));
}

// A machine that has lost its host isn't moved to another one automatically, because its pods may still run there. A repair or a user
// deletes the Machine.
void lose_host(Pass& p) {
  const auto& former = p.in.former_host;
  const std::string name = p.machine.status.host_ref ? p.machine.status.host_ref->name.str()
                           : p.in.assignment         ? p.in.assignment->spec.node_name.str()
                                                     : "";
  const std::string message =
      former ? "Host " + name + " was given to " + (former->spec.consumer_ref ? former->spec.consumer_ref->name.str() : "another") +
                   " while this machine had it: delete this Machine"
      : p.machine.status.host_ref
          ? "Host " + name + " is gone: delete this Machine, its set makes another"
          : "HostAssignment " + p.in.assignment->metadata.name.str() + " in its cluster says that it runs on Host " + name +
                ", but this namespace has no Host of that uid: delete this Machine; if nobody knows that assignment, somebody forged it";
  p.condition(api::condition::host_claimed, ConditionStatus::false_, former ? reason::host_taken : reason::host_not_found, message);
  p.status.phase = api::MachinePhase::failed;
  p.block("Host", name, reason::host_lost, message);
}

// Returns whether there is a Node with the host's name that isn't known to be this machine's. Then the host isn't assigned, because it
// would take over that Node.
bool name_is_taken(Pass& p) {
  if (p.node_is != NodeIs::foreign || p.assignment) return false;
  const auto* gate = find_condition(p.status.conditions, api::condition::node_ready);  // its message says what to do
  p.block("Node", p.in.node->metadata.name, reason::node_name_taken, gate ? gate->message.view() : std::string_view());
  p.again(reopen_wait);
  return true;
}

// Returns whether there is no Host to claim, and reports why.
bool waits_for_host(Pass& p) {
  if (p.in.candidate) return false;
  const auto why = p.machine.spec.host_name.empty() ? reason::no_free_host : reason::host_not_claimable;
  p.condition(api::condition::host_claimed, ConditionStatus::false_, why, p.in.no_candidate);
  p.block("Host", p.in.namesake ? p.in.namesake->metadata.name : p.machine.spec.host_name, why, p.in.no_candidate);
  p.again(reopen_wait);
  return true;
}

// Or etcd would have four members, one of them dead, and lose its quorum at the next restart of another.
bool waits_for_lost_member(Pass& p) {
  if (p.in.lost_member.empty()) return false;
  const auto message = "the Node " + p.in.lost_member.str() + " of a member that was given up must go first, when the budgets permit that";
  p.condition(api::condition::host_claimed, ConditionStatus::unknown, reason::quorum_at_risk, message);
  p.block("Node", p.in.lost_member, reason::quorum_at_risk, message);
  if (p.left(p.status.blocked_by->since, p.timeout()).count() <= 0) p.status.phase = api::MachinePhase::failed;
  p.again(reopen_wait);
  return true;
}

// The claim is a lock, and would keep other machines from being created for as long as this one waits. The next attempt asks anew.
void give_grant_back(Pass& p, std::string_view message) {
  const auto& last = p.machine.status.last_operation;
  const Text grant(p.in.host->metadata.annotations.get(api::annotation::grant));
  const auto* shown = p.operation(api::OperationType::create);
  if (!shown && (grant.empty() || (last && last->id == grant))) return;
  const api::Operation claimed{.id = grant, .type = api::OperationType::create, .attempt = creation_attempt(p), .start_time = p.now};
  end_operation(p, shown ? *shown : claimed, api::OperationResult::superseded, reason::superseded, message);
}

// What is in the way may be about to go. If it stays, only a person can remove it.
void wait_for_obstacle(Pass& p) {
  give_grant_back(p, p.status.blocked_by->message);
  if (p.left(p.status.blocked_by->since, p.timeout()).count() <= 0) p.status.phase = api::MachinePhase::failed;
}

// Returns whether the host has the assignment of another machine, and reports that.
bool host_is_taken(Pass& p) {
  if (!p.in.assignment || p.assignment) return false;
  const auto& meta = p.in.assignment->metadata;
  const std::string message = "Host " + p.in.host->metadata.name.str() + " still carries the assignment of another machine (" +
                              std::string(meta.annotations.get(api::annotation::machine)) +
                              "): it was freed without a wipe, the claim was edited by hand, or the cluster's etcd was restored; " +
                              "if the host runs nothing of that machine, delete the HostAssignment " + meta.name.str();
  p.block("HostAssignment", meta.name, reason::host_not_claimable, message);
  p.condition(api::condition::host_claimed, ConditionStatus::false_, reason::host_not_claimable, message);
  p.again(reopen_wait);
  return true;
}

}  // namespace

void plan_claim(Pass& p) {
  const bool had_one = p.machine.status.host_ref.has_value() || p.in.assignment;
  const bool put_back = p.in.former_host && p.in.former_host == p.in.candidate;
  if (had_one && !put_back) return lose_host(p);
  p.status.phase = api::MachinePhase::pending;
  if (!p.resolved) return;  // the gate reports it; no host is claimed before the package exists
  if (p.in.assignment) return claim(p, *p.in.candidate, p.in.assignment->spec.grant_id, false);  // by the grant of the former claim
  auto request = p.creation_request();
  if (const bool withheld = is_withheld(p, api::OperationType::create); withheld || p.refused_wait) {  // then no candidate was chosen
    if (!withheld) p.ask(std::move(request));
    return p.condition(api::condition::host_claimed, ConditionStatus::unknown, reason::progressing, "waiting for a permit to claim one");
  }
  if (waits_for_host(p) || name_is_taken(p) || waits_for_lost_member(p)) return;
  p.condition(api::condition::host_claimed, ConditionStatus::unknown, reason::progressing,
              "claiming Host " + p.in.candidate->metadata.name.str());
  const std::string grant = request.id();
  if (!p.ask(std::move(request))) return;
  claim(p, *p.in.candidate, grant, true);
  p.assign(1, grant);
}

// A silent Host hasn't joined its cluster (controllers/host/silence.hpp), so nothing was installed there. Each step takes a pass: the
// assignment goes, then the status forgets the Host, and only then is that freed. In another order the machine would have lost its host.
bool leave_silent_host(Pass& p) {
  const auto& host = *p.in.host;
  const bool was_seen = p.in.assignment && (!p.assignment || p.assignment->status.agent || p.assignment->status.observed_generation);
  if (!is_silent(host) || p.in_service || was_seen || p.in.agent_silence || p.in.repair || p.in.node) return false;
  if (!p.machine.spec.host_name.empty() || is_for_adoption(p)) return false;
  const auto message = "the agent of Host " + host.metadata.name.str() + " is silent, so the machine takes another";
  p.status.phase = api::MachinePhase::pending;
  if (p.assignment) {
    if (!p.ask(p.creation_request())) return true;
    p.remove(kind_of<api::HostAssignment>, p.in.connection, p.assignment->metadata, 0, message);
    p.out.actions.back().guarded = true;
    return true;
  }
  give_grant_back(p, message);
  p.status.host_ref.reset();
  p.status.assignment_sequence.reset();
  p.status.failure_domain = {};
  p.status.host_address = {};
  p.condition(api::condition::host_claimed, ConditionStatus::unknown, reason::agent_silent, message);
  p.write_now = true;
  if (p.machine.status.host_ref || p.status.last_operation != p.machine.status.last_operation) return true;
  p.warn(reason::agent_silent, "Claim", message);
  p.free_host(host, 0);
  return true;
}

void plan_assign(Pass& p) {
  if (p.in_service) {
    if (!host_is_taken(p)) restore_assignment(p);
    return;
  }
  p.status.phase = api::MachinePhase::provisioning;
  if (host_is_taken(p) || (p.resolved && name_is_taken(p))) return wait_for_obstacle(p);
  if (!p.resolved) return give_grant_back(p, p.unresolved_message);
  if (is_withheld(p, api::OperationType::create)) return give_grant_back(p, p.status.blocked_by->message);
  auto request = p.creation_request();
  const std::string grant = request.id();
  if (!p.ask(std::move(request))) return;
  p.keep_claim(0, grant);
  p.assign(1, grant);
}

}  // namespace endstate::machine
