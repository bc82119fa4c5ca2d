// Deletes a Machine. After the grant and the lock come the hooks, the drain and the release. Then the host undoes what was installed, and
// reports that. At the end the Node, the assignment, the claim and the finalizer are removed, in this order.
//
// A host that stays silent past the deadline is freed (but see silence.cpp), and marked: nothing claims it unwiped. If a user forces the
// deletion (annotation endstate.dev/force-delete), the steps are the same, but nothing is waited for. If the cluster can't be seen and the
// machine is abandoned (Pass::is_abandoned), nothing there is touched: the host is only freed and marked. What is left in the cluster is
// removed when it comes back (plan_remains).
//
// A node that is given back (Pass::orphans) takes the same steps, but isn't drained, keeps what was installed, and its Node stays.
#include <algorithm>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/kubeadm.hpp"
#include "apis/v1alpha1/reasons/addons.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/kubeadm.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/bmc/fenced_host.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/common/repairs.hpp"
#include "controllers/common/what_is_left.hpp"
#include "controllers/machine/pass.hpp"
#include "controllers/machine/plan.hpp"
#include "controllers/machine/refusals.hpp"
#include "controllers/machine/remains.hpp"
#include "controllers/machine/repair/installer.hpp"
#include "controllers/model/addons.hpp"

namespace endstate::machine {

using reconcile::Action, reconcile::kind_of, reconcile::Verb;

namespace {

using api::kubeadm::giving_back;

reconcile::PermitRequest deletion_request(const Pass& p) {
  const auto* op = p.operation(api::OperationType::delete_);
  return p.request(api::operation::machine_delete, op ? op->revision.view() : p.orphans ? giving_back : "", 0);
}

// Hooks work as in Cluster API: while the Machine has an annotation with this prefix, the deletion waits at that point until the owner of
// the annotation removes it.
Text hook(const Pass& p, std::string_view prefix) {
  for (const auto& [key, value] : p.machine.metadata.annotations)
    if (key.view().substr(0, prefix.size()) == prefix) return key;
  return {};
}

bool held_by_hook(Pass& p, std::string_view prefix) {
  const Text key = hook(p, prefix);
  if (key.empty() || !p.forced().empty()) return false;
  const std::string message = "waiting for the owner of the annotation " + key.str() + " to take it off";
  p.block("Annotation", key, reason::waiting_for_hook, message);
  p.condition(api::condition::deleting, ConditionStatus::true_, reason::waiting_for_hook, message);
  return true;
}

void mark_unwiped(Pass& p, const api::Host& host, std::uint8_t stage) {
  Action a = host_phase(host, api::HostPhase::failed,
                        {.type = api::condition::wiped,
                         .status = ConditionStatus::false_,
                         .reason = reason::not_wiped,
                         .message = not_wiped_message(host, p.key(), p.assignment ? what_is_left(*p.assignment) : ""),
                         .last_transition_time = p.now,
                         .observed_generation = {}},
                        stage);
  a.why = "host " + host.metadata.name.str() + " must be wiped before anything claims it";
  p.out.actions.push_back(std::move(a));
}

std::chrono::microseconds left_for_node(const Pass& p) {
  if (!p.forced().empty()) return {};
  const auto& op = p.status.operation;
  const bool begun = op && op->node_deletion_start_time != WallTime{};
  return p.left(begun ? op->node_deletion_start_time : p.machine.metadata.deletion_timestamp.value_or(p.now),
                node_deletion_timeout(p.limits()));
}

// Returns false while the API server refuses to delete the Node (because of a webhook, or a missing right). That is reported, and tried
// again until the deadline. After that, the machine is deleted without its Node.
bool remove_node(Pass& p) {
  if (p.node_is != NodeIs::ours || !p.seen()) return true;
  if (p.orphans) {
    unmark_node(p);
    return true;
  }
  const auto refused = std::find_if(p.in.failures.begin(), p.in.failures.end(), [](const auto& f) {
    return f.resource && f.resource->plural == "nodes" && f.verb == Verb::remove && is_refusal(f.error);
  });
  const bool fresh = refused != p.in.failures.end();
  const auto& shown = p.machine.status.blocked_by;
  if (fresh || (shown && shown->reason == reason::node_deletion_blocked)) {
    const std::string message =
        fresh ? "the API server refuses to delete Node " + p.in.node->metadata.name.str() + ": " + message_of(refused->error)
              : shown->message.str();
    const auto left = left_for_node(p);
    if (left <= left.zero()) {
      p.warn(reason::node_deletion_blocked, "Delete", "going on without it: " + message);
      return true;
    }
    p.block("Node", p.in.node->metadata.name, reason::node_deletion_blocked, message);
    p.condition(api::condition::deleting, ConditionStatus::true_, reason::node_deletion_blocked, message);
    p.again(std::min<std::chrono::nanoseconds>(left, node_retry));
    if (fresh || p.in.node_refused.value_or(node_retry) < node_retry) return false;
  }
  p.remove(kind_of<Node>, p.in.connection, p.in.node->metadata, 0, "the machine of this node is gone");
  p.out.actions.back().guarded = true;
  return true;
}

// Called when everything is undone, or never was done, or is given up.
void finish(Pass& p, bool wiped) {
  // If the agent comes back later, it must still find that its host is released, even if the Host object is gone.
  const bool keep_assignment = !wiped;
  const bool disturbs = p.seen() && (p.node_is == NodeIs::ours || (p.assignment && !keep_assignment));
  if ((!wiped && waits_for_silent_host(p)) || !local_volumes_recorded(p)) return;
  if (disturbs && !p.ask(deletion_request(p))) return;
  if (!remove_node(p)) return;
  if (p.assignment && !keep_assignment && p.seen()) {  // after the Node, because the assignment shows whose Node that is
    p.remove(kind_of<api::HostAssignment>, p.in.connection, p.assignment->metadata, 1, "the host has nothing of the machine left");
    p.out.actions.back().guarded = true;
  }
  if (p.in.host) {
    if (quarantine_on_delete(p, 2)) return;  // the mark changes the Host's version, so the next pass frees it
    if (keep_assignment && !is_marked(*p.in.host)) {
      mark_unwiped(p, *p.in.host, 2);
      p.warn(reason::not_wiped, "Delete",
             "Host " + p.in.host->metadata.name.str() +
                 (p.seen() ? " was not wiped in time" : " was not wiped, its cluster can't be seen") +
                 (p.in.host->metadata.deleting() ? ", and it is being deleted: what was installed may still run there"
                                                 : ": it is kept from being claimed"));
      return;  // the mark changes the Host's version, so the next pass frees it
    }
    p.free_host(*p.in.host, 2);
  } else if (keep_assignment && p.status.host_ref) {
    p.warn(reason::not_wiped, "Delete",
           "Host " + p.status.host_ref->name.str() + " was not wiped, and its Host object is gone: what was installed may still run there" +
               (p.seen() ? "; HostAssignment " + p.status.host_ref->uid.str() + " stays, Released, until its agent has undone it" : ""));
  }
  for (const auto& host : p.in.more_hosts) p.free_host(*host, 2);
  p.drop_finalizer(3);
}

bool is_release_ignored(const Pass& p) { return is_ignored(*p.assignment) && !is_wiped(*p.assignment); }

void wait_for_wipe(Pass& p) {
  auto& op = *p.status.operation;
  if (op.node_deletion_start_time == WallTime{}) op.node_deletion_start_time = p.now;
  const auto left = p.forced().empty() ? p.left_of_settling(p.left(op.node_deletion_start_time, node_deletion_timeout(p.limits())))
                                       : std::chrono::microseconds(0);
  if (!p.assignment || !has_ended(p.assignment->spec.state) || is_release_ignored(p)) {
    p.condition(api::condition::wiped, ConditionStatus::false_, reason::wiping,
                p.orphans ? "the host is told to keep what was installed" : "the host is told to undo what was installed");
    p.keep_claim(0, {});
    p.release(0);
    p.again(left);
    return;
  }
  const bool wiped = is_wiped(*p.assignment);
  if (!wiped && left > left.zero() &&
      !has_given_up_wipe(*p.assignment)) {  // also if the Host object is gone, since what is installed still runs
    p.condition(api::condition::wiped, ConditionStatus::false_, reason::wiping,
                p.silent()  ? "the agent is silent; waiting for it until the deadline"
                : p.orphans ? "the agent gives the node back"
                            : "the host undoes what was installed");
    p.again(left);
    return;
  }
  p.condition(api::condition::wiped, wiped ? ConditionStatus::true_ : ConditionStatus::false_, wiped ? reason::wiped : reason::not_wiped);
  finish(p, wiped);
}

// Lets the deletion wait for the step of a repair, until that step's deadline.
bool waits_for_step(Pass& p, std::string_view kind, const Text& name, const std::string& what) {
  const auto left = p.left(*p.machine.status.operation);
  if (left <= left.zero()) return false;
  const std::string message = what + ": the deletion begins after that";
  p.block(kind, name, reason::repairing, message);
  p.condition(api::condition::deleting, ConditionStatus::true_, reason::repairing, message);
  p.again(left);
  return true;
}

// Returns whether the BMC is switching the host off and on for a repair. A host that stayed off in the middle of that couldn't be wiped.
bool waits_for_power(Pass& p) {
  const auto& op = p.machine.status.operation;
  if (!op || !op->by_bmc.value_or(false) || !p.in.host || !p.in.host->status.bmc || !p.forced().empty()) return false;
  const auto& bmc = *p.in.host->status.bmc;
  if (!(bmc.operation_id == op->id) || bmc.result != api::BmcResult::none) return false;
  const auto& name = p.in.host->metadata.name;
  return waits_for_step(p, "Host", name, "the BMC of Host " + name.str() + " is switching it off and on for a repair");
}

// A host that is being installed couldn't be wiped either, and would come back with the assignment of a Machine that is gone.
bool waits_for_installer(Pass& p) {
  const auto& op = p.machine.status.operation;
  if (!op || op->job.empty() || !p.in.host || !has_open_token(*p.in.host) || !p.forced().empty()) return false;
  return waits_for_step(p, "Job", op->job, "Job " + op->job.str() + " is installing its host");
}

bool has_open_request(const api::HostAssignment& a) {
  return std::ranges::any_of(a.spec.requests, [&](const api::HostRequest& request) {
    const auto report = std::ranges::find(a.status.requests, request.id, &api::RequestReport::id);
    return report == a.status.requests.end() || (report->state != api::RequestState::done && report->state != api::RequestState::failed);
  });
}

// A deletion may wait for days. An earlier operation keeps its place in the budgets only while its host is at work, and until its deadline.
void end_earlier_work(Pass& p) {
  const auto& op = p.machine.status.operation;
  if (!op) return open_while_waiting(p);
  const bool is_asked = p.assignment && has_open_request(*p.assignment);
  const bool is_assigned = p.assignment && p.assignment->spec.grant_id == op->id && op->step != api::RepairStepType::evict;
  const bool is_at_work =
      op->by_bmc.value_or(false) || !op->job.empty() || is_asked || (is_assigned && p.gates_status != ConditionStatus::true_);
  if (const auto left = p.left(*op); is_at_work && left > left.zero()) return p.again(left);
  if (!is_asked) return end_operation(p, *op, api::OperationResult::superseded, reason::superseded, "the machine is being deleted");
  p.refused_wait = false;  // the guard has refused the deletion, and not this
  if (p.hold(*op)) withdraw_requests(p, *op, 0);
}

// The kubelet of endstate's own layout can't do without the agent's files.
bool cannot_give_back(Pass& p) {
  if (!p.orphans || has_kubeadm(p)) return false;
  const std::string message =
      "only a node with the package kubeadm can be given back: take the annotation endstate.dev/orphan off to wipe it";
  p.block("Annotation", api::kubeadm::orphan, reason::not_kubeadm_node, message);
  p.condition(api::condition::deleting, ConditionStatus::true_, reason::not_kubeadm_node, message);
  return true;
}

void begin_deletion(Pass& p) {
  if (cannot_give_back(p) || held_by_hook(p, api::annotation::pre_drain_hook_prefix) || waits_for_power(p) || waits_for_installer(p) ||
      is_withheld(p, api::OperationType::delete_))
    return end_earlier_work(p);
  auto request = deletion_request(p);
  const Text revision = request.revision;
  const std::string id = request.id();
  if (!p.ask(std::move(request))) return end_earlier_work(p);
  const auto before = p.machine.status.operation;
  if (before) end_operation(p, *before, api::OperationResult::superseded, reason::superseded, "the machine is being deleted");
  api::Operation op{.id = id, .type = api::OperationType::delete_, .owner = "user", .revision = revision, .start_time = p.now};
  op.drain_start_time = p.now;
  set_deadline(p, op);
  p.status.operation = std::move(op);
  p.lock();
  p.note(reason::deleting, "Delete", p.orphans ? "giving its node back" : "taking its pods off, then freeing its host");
  const bool drains = p.in_service && p.node_is == NodeIs::ours && !is_drain_skipped(p);
  if (drains) p.status.phase = api::MachinePhase::draining;
  if (drains) close_for_drain(p, 1);
  if (before && is_repair(*before)) withdraw_requests(p, *p.status.operation, 1);  // the host is released only after the drain
}

}  // namespace

// Whoever forces a deletion must give a reason. It is shown in the condition, and once in an event. The phase says that the machine is
// being deleted, whatever it waits for.
void report_deleting(Pass& p, std::string_view waits_for) {
  const bool drains = p.machine.status.phase == api::MachinePhase::draining && p.operation(api::OperationType::delete_);
  p.status.phase = drains ? api::MachinePhase::draining : api::MachinePhase::deleting;
  const auto why = p.forced();
  if (why.empty()) return p.condition(api::condition::deleting, ConditionStatus::true_, reason::deleting, waits_for);
  const std::string message = "forced, without hooks, drain and the host's word: " + std::string(why);
  const auto* shown = find_condition(p.machine.status.conditions, api::condition::deleting);
  if (!shown || !(shown->reason == reason::delete_forced)) p.warn(reason::delete_forced, "Delete", message);
  p.condition(api::condition::deleting, ConditionStatus::true_, reason::delete_forced, message);
}

namespace {

bool was_assigned(const Pass& p) { return p.in_service || p.machine.status.assignment_sequence; }

// If a user or a restore has removed the machine's assignment, it is created again in the state Released, because what was installed on
// the host must be undone. This isn't done if another machine has the Host by now.
bool must_recreate_assignment(const Pass& p) {
  if (p.assignment || p.in.assignment || !was_assigned(p) || !p.seen()) return false;
  return p.in.host || (p.status.host_ref && !p.in.former_host);
}

// Returns whether a restore has put the assignment of an earlier machine in the place of this one's. The host still has what this one
// installed, and can be told to undo it only when plan_remains has removed the other.
bool is_assignment_displaced(const Pass& p) {
  if (p.assignment || !p.in.assignment || !p.in.host || !was_assigned(p) || !p.seen()) return false;
  return is_long_gone(
      {.cluster = p.in.cluster->metadata.key(), .assignment = p.in.assignment, .host = p.in.host, .successor = p.in.machine});
}

// If the earlier Machine is gone, only the guard delays the removal. If it still exists, it may stay, so the wipe's deadline applies.
void wait_for_remains(Pass& p) {
  const bool may_stay = p.in.assignment_has_machine;
  if (!p.forced().empty() || (may_stay && left_for_node(p).count() <= 0)) return finish(p, false);
  const auto& meta = p.in.assignment->metadata;
  p.block("HostAssignment", meta.name, reason::host_not_claimable,
          "a restore has brought back the assignment of an earlier machine: the host is wiped when that is removed, " +
              (may_stay ? "so delete Machine " + std::string(meta.annotations.get(api::annotation::machine)) + " before the deadline"
                        : "which needs a permit"));
  p.again(reopen_wait);
}

std::string waits_for(const Pass& p) {
  if (p.status.blocked_by) return p.status.blocked_by->message.str();
  for (const auto type : {api::condition::wiped, api::condition::drained})
    if (const auto* c = find_condition(p.status.conditions, type); c && c->status == ConditionStatus::false_) return c->message.str();
  return {};
}

// The clients of a route reflector forget its routes when its Node is deleted. plan_reflectors() takes its label off when they have
// another.
bool waits_for_successor(Pass& p) {
  if (p.node_is != NodeIs::ours || !p.in.node->metadata.labels.has(addons::reflector_label) || !p.forced().empty()) return false;
  if (!p.in.cluster || p.in.cluster->metadata.deleting() || addons::wanted_reflectors(*p.in.cluster) == 0) return false;
  const auto message = "it reflects routes until its successor has started, and another reflector has been healthy for " +
                       reconcile::format_duration(addons::reflector_settles);
  p.block("Node", p.in.node->metadata.name, reason::reflects_routes, message);
  p.condition(api::condition::deleting, ConditionStatus::true_, reason::reflects_routes, message);
  p.again(std::chrono::seconds(10));
  return true;
}

void undo(Pass& p) {
  const auto* op = p.operation(api::OperationType::delete_);
  if (!op) return begin_deletion(p);
  // The guard has granted a deletion that disturbs nothing, and now the host would be wiped.
  if (!p.orphans && op->revision == giving_back)
    return end_operation(p, *op, api::OperationResult::superseded, reason::superseded, "the node isn't given back after all");
  if (!p.assignment || !has_ended(p.assignment->spec.state)) {
    if (!p.hold(*op)) return;
    if (!drain(p, *op)) {
      p.status.phase = api::MachinePhase::draining;
      return;
    }
    if (held_by_hook(p, api::annotation::pre_terminate_hook_prefix)) return p.again(reopen_wait);
    if (!volumes_detached(p) || waits_for_successor(p)) return;
  } else if (is_release_ignored(p) && !p.hold(*op)) {
    return;
  }
  wait_for_wipe(p);
}

}  // namespace

void plan_delete(Pass& p) {
  if (!p.machine.metadata.has_finalizer(api::finalizer::machine)) return;  // only finalizers of others are left
  report_deleting(p);
  p.status.phase = api::MachinePhase::deleting;
  if (p.seen() && (p.assignment || must_recreate_assignment(p)))
    undo(p);
  else if (is_assignment_displaced(p))
    wait_for_remains(p);
  else
    finish(p, p.seen() || !p.status.host_ref);  // no host was ever assigned, or everything is undone, or it is given up
  const auto* shown = find_condition(p.status.conditions, api::condition::deleting);
  if (shown->reason == reason::deleting) p.condition(api::condition::deleting, ConditionStatus::true_, reason::deleting, waits_for(p));
}

}  // namespace endstate::machine
