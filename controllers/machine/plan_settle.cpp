// For a machine with no operation in progress but perhaps its creation: opens the node when every gate is True, and closes it when one has
// been False for long enough.
#include <algorithm>

#include "apis/v1alpha1/reasons/hardware.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "controllers/machine/pass.hpp"
#include "controllers/model/verdict.hpp"

namespace endstate::machine {

using reconcile::kind_of;
namespace write = reconcile::write;

namespace {

bool is_bad_end(const std::optional<api::LastOperation>& last) {
  return last && (last->result == api::OperationResult::failed || last->result == api::OperationResult::lost);
}

// Returns the creation as an operation. It is in the status only if the creation takes long enough for a write of the status. So its grant
// and its start are read from the assignment.
api::Operation creation(const Pass& p) {
  const api::HostAssignment& a = *p.assignment;
  const auto& last = p.machine.status.last_operation;
  const bool ended = last && last->id == a.spec.grant_id;
  WallTime start = a.metadata.creation_timestamp.value_or(p.now);
  if (last && !ended) start = std::max(start, last->end_time);
  if (const auto* op = p.operation(api::OperationType::create); op && op->id == a.spec.grant_id) start = op->start_time;
  const auto of_job = p.in.set && p.in.set->spec.validation ? api::timeout(*p.in.set->spec.validation) : std::chrono::seconds(0);
  return {.id = a.spec.grant_id,
          .type = api::OperationType::create,
          .owner = "machine",
          .revision = a.spec.revision,
          .attempt = ended ? last->attempt : creation_attempt(p),
          .start_time = start,
          .deadline = start + p.timeout() * (includes_reboot(p) ? 2 : 1) + of_job};
}

void create(Pass& p) {
  const api::Operation op = creation(p);
  const auto& last = p.machine.status.last_operation;
  const bool failed_before = last && last->id == op.id && is_bad_end(last);
  p.status.phase = p.packages.ready ? api::MachinePhase::joining : api::MachinePhase::provisioning;
  p.status.operation = op;
  const bool good = p.gates_status == ConditionStatus::true_;
  if (good) complete_node(p);  // the next pass finds the Node open (end_creation)
  // Also after the deadline: the machine has no pods, and recovers when its host is back.
  if (is_reboot_due(p) && !(failed_before && is_withheld(p, op.type)) && p.ask(p.creation_request())) ask_for_reboot(p);
  const auto left = p.left(op);
  const bool late = good ? is_late_for_node(p, op) : left <= left.zero();
  const auto check = std::ranges::find_if(
      p.gates, [](const Gate& g) { return g.reason == reason::validation_failed || g.reason == reason::validation_refused; });
  if (!p.packages.failed.empty() || late || check != p.gates.end()) {
    if (!failed_before && good)
      fail_for_node(p, op);
    else if (!failed_before && check != p.gates.end())  // that doesn't speak against the revision
      end_operation(p, op, api::OperationResult::lost, check->reason, check->message);
    else if (!failed_before)
      end_operation(p, op, p.silent() && late ? api::OperationResult::lost : api::OperationResult::failed,
                    late ? reason::machine_timed_out : reason::package_failed, p.worst().type.str() + ": " + p.worst().message.str());
    p.status.operation.reset();
    p.status.phase = api::MachinePhase::failed;
    return;
  }
  if (left > left.zero()) p.again(left);
}

// The Node has been opened, but the status doesn't say so: it isn't written yet, or it was lost. So the creation can't be late, however
// long ago it began. Work that the host hasn't reported yet stays without an end, because the guard counts it by that.
void end_creation(Pass& p) {
  if (!p.packages.observed) return;
  const api::Operation op = creation(p);
  const auto& last = p.machine.status.last_operation;
  const bool failed_before = last && last->id == op.id && is_bad_end(last);
  if (p.packages.failed.empty())
    end_operation(p, op, api::OperationResult::succeeded, failed_before ? reason::recovered : reason::succeeded, {});
  else
    end_operation(p, op, api::OperationResult::failed, reason::package_failed, p.packages_ready().message);
}

// If many machines are unhealthy at once, the cause is probably not theirs.
bool is_suspect(const ClusterHealth& h) { return h.ill >= 3 && h.ill * 3 > h.in_service; }

void close_if_due(Pass& p) {
  if (p.gates_status != ConditionStatus::false_ || !is_open(p)) return;
  const Gate& gate = p.worst();
  const auto* shown = find_condition(p.machine.status.conditions, gate.type);
  const bool stored = shown && shown->status == ConditionStatus::false_;
  const WallTime since = stored ? shown->last_transition_time : p.now;
  if (const auto left = p.left(since, close_after); left > left.zero()) return p.again(left);
  if (is_suspect(p.in.health)) {
    p.condition(api::condition::scheduling_open, ConditionStatus::true_, reason::cluster_suspect,
                std::to_string(p.in.health.ill) + " of " + std::to_string(p.in.health.in_service) +
                    " machines of the cluster look unhealthy at once: nothing is closed; look for a common cause (network, API server, "
                    "zone) first");
    p.again(reopen_wait);
    return;
  }
  // Each incident has one permit. It is identified by the time at which the gate became False, so after a restart the same one is asked
  // for.
  auto request = p.request(api::operation::close_scheduling, {}, since.time_since_epoch().count() / 1'000'000);
  request.lasts = std::chrono::seconds(300);
  if (p.ask(std::move(request))) close_node(p);
}

// Copies the agent's report about the host into the Host's status, where it outlives the assignment.
void copy_to_host(Pass& p) {
  if (!p.out.actions.empty() || !p.in.host || !p.assignment) return;
  const auto& reported = p.assignment->status;
  const auto& known = p.in.host->status;
  if (!reported.agent || (known.agent == reported.agent && (reported.capacity.empty() || known.capacity == reported.capacity))) return;
  const auto& meta = p.in.host->metadata;
  // That changes the Host's version, so the report is copied in the next pass.
  if (!meta.has_finalizer(api::finalizer::claimed) && !meta.deleting()) return p.keep_claim(0, {});
  reconcile::MergePatch changes;
  changes.set({"status", "agent"}, *reported.agent);
  if (!reported.capacity.empty()) changes.set({"status", "capacity"}, reported.capacity);
  p.out.actions.push_back(
      write::on(kind_of<api::Host>, meta, write::Patch{std::move(changes), "status"}, "copy the agent's report to the Host"));
}

void serve(Pass& p) {
  p.status.phase = api::MachinePhase::running;
  p.status.operation.reset();
  const bool failed = has_failed(p);
  if (p.gates_status == ConditionStatus::true_) {
    // A machine that has failed has recovered only when its Node is completely as desired.
    if (failed ? complete_node(p) : keep_node(p)) {
      p.status.node_ref = {p.in.node->metadata.name, p.in.node->metadata.uid};
      if (auto& last = p.status.last_operation; failed) {
        last->result = api::OperationResult::succeeded;
        last->reason = reason::recovered;
        last->message = {};
        last->end_time = p.now;
      }
      if (was_in_service(p.machine)) copy_to_host(p);
    } else if (failed) {
      p.status.phase = api::MachinePhase::failed;
    }
    return;
  }
  if (failed) p.status.phase = api::MachinePhase::failed;
  close_if_due(p);
}

}  // namespace

bool has_failed(const Pass& p) {
  const auto& last = p.status.last_operation;
  return is_bad_end(last) && p.assignment && last->revision == p.assignment->spec.revision;
}

std::optional<api::Operation> running_creation(const Pass& p) {
  const auto& last = p.machine.status.last_operation;
  if (!p.assignment || (last && last->id == p.assignment->spec.grant_id)) return std::nullopt;
  return creation(p);
}

void plan_settle(Pass& p) {
  if (!p.in_service) return create(p);
  if (!was_in_service(p.machine)) end_creation(p);
  serve(p);
}

// An update may wait for days. The Node mustn't stay closed for so long after a repair, a drain that was called off, a gate that has
// recovered, or because it has registered again. As always, it is opened only if every gate is True, and the machine hasn't failed.
void open_while_waiting(Pass& p) {
  if (!p.in_service || p.node_is != NodeIs::ours || stays_isolated(p)) return;
  if (p.gates_status != ConditionStatus::true_ || has_failed(p)) return;
  const Node& node = *p.in.node;
  const std::string why = "open the node for pods while the next update waits";
  if (isolated_by_us(node) || cordoned_by_us(node))
    remove_taint(p, api::taint::isolated, why);
  else if (is_open(p))
    p.status.node_ref = {node.metadata.name, node.metadata.uid};
  else if (has_opened_node(p))  // keep_node_spec marks it first
    remove_taint(p, api::taint::not_ready, why);
}

void follow_gates_while_waiting(Pass& p) {
  open_while_waiting(p);
  if (p.in_service && !p.out.permit) close_if_due(p);
}

}  // namespace endstate::machine
