// Carries out the orders of a machine's Repair (Repair.status.order). After the grant and the lock, the step is done by
//
//   RestartService, RecoverPackage   the host's agent
//   Reboot                           the agent; or the host's BMC (controllers/bmc), if the agent is silent. It ends when the Node is Ready
//   Reinstall                        a Job of the Host's installer (installer.cpp); else the BMC
//   Evict                            this loop. If the order says OutOfService and the Node can't be reached, the BMC switches the host off
//                                    first, and then Kubernetes deletes the pods (fence.cpp)
//
// An order has the same id everywhere: it is the revision of the lock, later that of status.lastOperation, and the id of the request to the
// agent. So it is carried out once, whenever the operator dies. README.md says what happens if it meets an update or a deletion.
//
// A machine whose creation has failed carries out orders, too. Its creation is known by status.lastOperation and by the grant of its
// assignment (plan_settle.cpp, controllers/guard/fleet.hpp), so an order changes neither of them: its result goes to status.lastOrder.
#include <algorithm>
#include <charconv>
#include <utility>

#include "apis/v1alpha1/reasons/machine.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/common/repairs.hpp"
#include "controllers/machine/repair/evidence.hpp"
#include "controllers/machine/repair/installer.hpp"
#include "controllers/machine/repair/means.hpp"
#include "controllers/model/rules.hpp"
#include "controllers/model/verdict.hpp"
#include "controllers/repair/workflow.hpp"
#include "controllers/repair/writes/quarantine.hpp"

namespace endstate::machine {

using reconcile::kind_of, reconcile::MergePatch;

namespace {

using RepairStep = api::RepairStepType;

constexpr std::chrono::seconds agent_look{5};    // between two looks at a Lease, because a renewal doesn't wake the machine
constexpr std::size_t max_traces = 10;           // the bound of status.repairs
constexpr std::chrono::seconds order_comes{60};  // a Host is quarantined just before the order to replace its Machine is written

// ---- which order is due ----

// "3f2a91c4-7" is the seventh order of the Repair whose uid begins with 3f2a91c4 (controllers/repair/workflow.hpp).
struct OrderNumber {
  std::string_view repair;
  std::int64_t number = 0;
};
OrderNumber number_of(std::string_view order_id) {
  const auto dash = order_id.rfind('-');
  OrderNumber out{.repair = order_id.substr(0, dash)};
  if (dash != std::string_view::npos) std::from_chars(order_id.data() + dash + 1, order_id.data() + order_id.size(), out.number);
  return out;
}

// Returns whether the order has begun already: the repair loop has seen that, or it is the last one that ended here. It can also be an
// older one, because the cache of Repairs may be behind that of Machines.
bool was_carried_out(const api::RepairOrder& order, const api::Machine& machine) {
  if (order.start_time != WallTime{} || order.end_time != WallTime{}) return true;
  const auto* ended = repair::last_order_of(machine);
  if (!ended) return false;
  const auto wanted = number_of(order.id), last = number_of(ended->revision);
  return wanted.repair == last.repair && wanted.number <= last.number;
}

// While a creation is tried again, the stored failure is that of an earlier attempt.
bool takes_orders(const Pass& p) {
  if (was_in_service(p.machine)) return true;
  return repair::has_failed_creation(p.machine) && p.assignment && !p.differs &&
         p.machine.status.last_operation->id == p.assignment->spec.grant_id;
}

// The machine's set carries out Replace, Isolate needs no lock (fence.cpp), and all other steps are no orders.
bool is_for_machine(RepairStep step) {
  return step == RepairStep::evict || step == RepairStep::restart_service || step == RepairStep::recover_package ||
         step == RepairStep::reboot || step == RepairStep::reinstall;
}

// ---- how it is carried out ----

// Returns whether the host has perhaps died, and that isn't certain yet: its Node can't be reached, and its agent has missed a renewal of
// its Lease. An order for such an agent would only waste its time, so it waits until the agent is heard or counts as silent. That takes two
// more renewals at most.
bool awaits_agent(const Pass& p, const api::RepairOrder& order) {
  if (order.step == RepairStep::reinstall) return false;
  if (order.step == RepairStep::evict && order.after != api::AfterEviction::out_of_service) return false;
  return !p.silent() && *p.in.agent_silence > p.in.agent_lasts / 3 && p.node_ready().status == ConditionStatus::unknown;
}

api::Operation lock_for(const Pass& p, const api::RepairOrder& order, bool by_bmc) {
  api::Operation op{.type = order.step == RepairStep::reinstall ? api::OperationType::reinstall : api::OperationType::repair,
                    .owner = repair_owner,
                    .revision = order.id,
                    .start_time = p.now};
  op.deadline = p.now + order.timeout;
  if (order.timeout.count() > 0) op.timeout = order.timeout;
  op.step = order.step;
  if (by_bmc) op.by_bmc = true;
  return op;
}

void leave_trace(Pass& p, WallTime time) {
  const auto& meta = p.in.repair->metadata;
  auto& traces = p.status.repairs.edit();
  std::erase_if(traces, [&](const api::RepairTrace& trace) { return trace.uid == meta.uid; });
  if (traces.size() >= max_traces) traces.erase(traces.begin(), traces.end() - (max_traces - 1));
  traces.push_back({.name = meta.name, .uid = meta.uid, .time = time});
}

void store_result(Pass& p, const api::Operation& op, api::OperationResult result, std::string_view why, std::string_view message) {
  end_operation(p, op, result, why, message);
  if (!was_in_service(p.machine)) p.status.last_order = std::exchange(p.status.last_operation, p.machine.status.last_operation);
}

// The order ends before it has begun, because nobody can carry it out. So no budget is asked, and there is no grant whose id could be
// stored. The guard reads that id: one that it never gave would mean that its ledger is old (controllers/guard/trust.hpp), and so would the
// loss of the one by which a host works that hasn't reported yet.
void refuse_order(Pass& p, const api::RepairOrder& order, std::string_view why, std::string_view message) {
  const auto& a = *p.assignment;
  auto op = lock_for(p, order, false);
  op.id = is_observed(a) || a.spec.grant_id.empty() ? order.id : a.spec.grant_id;
  store_result(p, op, api::OperationResult::failed, why, message);
}

// Returns what the agent must do; nothing if it has no part in the order.
std::vector<api::HostRequest> requests_for(const api::Operation& op, const api::RepairOrder& order) {
  using Type = api::RequestType;
  if (op.by_bmc.value_or(false)) return {};
  if (order.step == RepairStep::reboot) return {api::HostRequest{.id = order.id, .type = Type::reboot}};
  if (order.step == RepairStep::recover_package)
    return {api::HostRequest{.id = order.id, .type = Type::recover_package, .slot = order.slot}};
  if (order.step != RepairStep::restart_service) return {};
  return {api::HostRequest{.id = order.id, .type = order.slot.empty() ? Type::restart : Type::restart_service, .slot = order.slot}};
}

// Returns whether the host is asked for this and nothing else: if it comes back, it must not do what an earlier order wanted. Until it has
// reported, its assignment must also name the grant of the last operation, because the guard counts work by any other grant as lost
// (controllers/guard/fleet.hpp).
bool is_asked(const Pass& p, const api::Operation& op, const std::vector<api::HostRequest>& requests) {
  const auto& a = *p.assignment;
  return a.spec.requests == requests && (a.spec.grant_id == op.id || is_observed(a) || !was_in_service(p.machine));
}

void ask_host(Pass& p, const api::Operation& op, std::vector<api::HostRequest> requests, std::uint8_t stage) {
  const auto& a = *p.assignment;
  const std::string what = requests.empty() ? "withdraw earlier requests to host " : "ask for a repair of host ";
  p.withdraws = requests.empty();
  MergePatch changes;
  changes.set({"spec", "requests"}, std::move(requests));
  if (was_in_service(p.machine)) changes.set({"spec", "grantID"}, op.id);
  auto action = reconcile::write::patch(kind_of<api::HostAssignment>, a.metadata, std::move(changes), what + a.spec.node_name.str());
  action.cluster = p.in.connection;
  action.stage = stage;
  action.guarded = true;
  p.out.actions.push_back(std::move(action));
}

// ---- how it ends ----

struct OrderEnd {
  api::OperationResult result;
  std::string_view why;
  std::string message;
};

std::optional<OrderEnd> reported_by_agent(const Pass& p, const api::Operation& op) {
  for (const auto& r : p.assignment->status.requests) {
    if (!(r.id == op.revision)) continue;
    if (r.state == api::RequestState::done) return OrderEnd{api::OperationResult::succeeded, reason::succeeded, {}};
    if (r.state == api::RequestState::failed) return OrderEnd{api::OperationResult::failed, reason::repair_request_failed, r.message.str()};
  }
  return std::nullopt;
}

// The agent has reported again, and from another boot than before. If the order ended earlier, that boot would count as one that endstate
// didn't cause (status.restarts).
bool has_booted(const Pass& p) {
  const auto& agent = p.assignment->status.agent;
  return !p.silent() && agent && !(agent->boot_id == p.machine.status.boot_id);
}

std::optional<OrderEnd> reported_by_installer(const Pass& p, const api::Operation& op, const api::RepairOrder* order) {
  const bool has_enrolled = order ? p.in.host->status.identity.value_or(0) > order->identity.value_or(0) : !has_open_token(*p.in.host);
  if (has_enrolled && !op.job.empty() && has_booted(p)) return OrderEnd{api::OperationResult::succeeded, reason::succeeded, {}};
  if (order && has_enrolled) return std::nullopt;  // whatever becomes of its Job
  if (auto why = installer_failure(p, op)) return OrderEnd{api::OperationResult::failed, reason::installer_failed, std::move(*why)};
  return std::nullopt;
}

std::optional<OrderEnd> reported_by_bmc(const Pass& p, const api::Operation& op, const api::RepairOrder* order) {
  if (!p.in.host->status.bmc || !(p.in.host->status.bmc->operation_id == op.id)) return std::nullopt;
  const auto& bmc = *p.in.host->status.bmc;
  if (bmc.result == api::BmcResult::failed && bmc.reason == reason::superseded)
    return OrderEnd{api::OperationResult::superseded, reason::superseded, bmc.message.str()};
  if (bmc.result == api::BmcResult::failed)
    return OrderEnd{api::OperationResult::failed, bmc.reason.empty() ? reason::repair_request_failed : bmc.reason.view(),
                    bmc.message.str()};
  if (bmc.result != api::BmcResult::done || op.step == RepairStep::evict || !has_booted(p)) return std::nullopt;
  const bool enrols = op.step == RepairStep::reinstall && order;
  if (enrols && p.in.host->status.identity.value_or(0) <= order->identity.value_or(0)) return std::nullopt;
  return OrderEnd{api::OperationResult::succeeded, reason::succeeded, {}};
}

bool is_node_back(const Pass& p) { return p.node_ready().status == ConditionStatus::true_ && is_node_of_this_boot(p); }

// Until a rebooted machine can have pods again, the guard must count it as under way. If its Node isn't Ready at the deadline, the order
// was carried out all the same, and the Repair finds that it didn't help.
bool waits_for_node(const Pass& p, const api::Operation& op, const OrderEnd& end) {
  return op.step == RepairStep::reboot && end.result == api::OperationResult::succeeded && p.left(op).count() > 0 && !is_node_back(p);
}

OrderEnd end_at_deadline(const Pass& p) {
  if (p.silent()) return {api::OperationResult::lost, reason::host_lost, "its agent is silent at the deadline"};
  const auto* drained = find_condition(p.machine.status.conditions, api::condition::drained);
  return {api::OperationResult::failed, reason::machine_timed_out,
          "it isn't done at the deadline" + (drained ? ": " + drained->message.str() : std::string())};
}

// What was before the end of a step must not count against it, so the count for the sign Flapping begins anew (keep_signs). To evict pods
// heals nothing.
void end_order(Pass& p, const api::Operation& op, const OrderEnd& end) {
  if (is_by_installer(op)) end_installer_token(p, op);
  store_result(p, op, end.result, end.why, end.message);
  p.status.phase = was_in_service(p.machine) ? api::MachinePhase::running : api::MachinePhase::failed;
  if (end.result == api::OperationResult::succeeded && op.step != RepairStep::evict) p.status.recoveries.clear();
}

// ---- an order in progress ----

// The next step would stop the pods that weren't evicted, so the Repair must know of them. On an unreachable Node they serve nobody.
void end_eviction(Pass& p, const api::Operation& op, OrderEnd end) {
  if (p.node_is == NodeIs::ours && p.node_ready().status != ConditionStatus::unknown) {
    const auto pods = pods_in_the_way(p, true);
    if (!pods) return p.again(agent_look);
    const auto& by = p.machine.status.blocked_by;
    if (!pods->empty())
      end = {api::OperationResult::failed, reason::drain_blocked, *pods + " could not be evicted" + (by ? ": " + by->message.str() : "")};
  }
  end_order(p, op, end);
}

void evict_pods(Pass& p, const api::Operation& op) {
  if (!p.hold(op)) return;
  if (op.by_bmc.value_or(false) && !enter_out_of_service(p, op)) return;
  if (!drain(p, op)) return;
  const auto* drained = find_condition(p.status.conditions, api::condition::drained);
  if (drained && drained->status != ConditionStatus::true_)
    end_eviction(p, op, {api::OperationResult::failed, drained->reason.view(), drained->message.str()});
  else
    end_order(p, op, {api::OperationResult::succeeded, reason::succeeded, {}});
}

// A host that was lost may come back hours later, and would then reboot under running pods, without a lock. So the request is withdrawn
// first, and the next pass ends the order.
void end_late_order(Pass& p, const api::Operation& op) {
  if (p.assignment->spec.requests.empty())
    return op.step == RepairStep::evict ? end_eviction(p, op, end_at_deadline(p)) : end_order(p, op, end_at_deadline(p));
  if (p.hold(op)) withdraw_requests(p, op, 0);
}

void carry_out(Pass& p, const api::Operation& op, const api::RepairOrder* order) {
  if (order) {
    auto requests = requests_for(op, *order);
    if (!is_asked(p, op, requests)) {
      if (p.hold(op)) ask_host(p, op, std::move(requests), 0);
      return;
    }
  }
  if (op.step == RepairStep::evict) evict_pods(p, op);
  if (is_by_installer(op)) run_installer(p, op);
}

// Returns whether the host may have begun. Then the order isn't given up any more, because nobody could tell how the host is.
bool may_have_begun(const Pass& p, const api::Operation& op) {
  if (is_by_installer(op)) return may_be_installing(p, op);
  const auto& requests = p.assignment->spec.requests;
  return op.by_bmc.value_or(false) || std::any_of(requests.begin(), requests.end(), [&](const auto& r) { return r.id == op.revision; });
}

// Returns why an order ends of which the host knows nothing yet, or nullopt if it goes on. An eviction is such an order until its end.
std::optional<std::string> why_given_up(const Pass& p, const api::RepairOrder* order) {
  if (!order) return "its Repair doesn't ask for it any more";
  if (wants_rollback(p)) return "its set rolls it back to revision " + p.revision;
  if (has_recovered(p)) return "the symptoms have gone";
  return why_stopped(p);
}

// A user has given the step more time. The deadline is moved and not computed anew, because a pause may have moved it, too.
bool extend_deadline(Pass& p, const api::Operation& op, const api::RepairOrder* order) {
  if (!order || !op.timeout || order->timeout <= *op.timeout) return false;
  p.status.operation->deadline += order->timeout - *op.timeout;
  p.status.operation->timeout = order->timeout;
  return true;
}

bool is_replacement_ordered(const Pass& p) { return p.in.repair && is_replacing(*p.in.repair); }

}  // namespace

void withdraw_requests(Pass& p, const api::Operation& op, std::uint8_t stage) {
  if (p.assignment && !p.assignment->spec.requests.empty()) ask_host(p, op, {}, stage);
}

void restore_trace(Pass& p) {
  if (!p.in.repair || std::ranges::count(p.status.repairs, p.in.repair->metadata.uid, &api::RepairTrace::uid) > 0) return;
  const auto& status = p.in.repair->status;
  if (!repair::has_touched(status)) return;
  auto last = status.order ? status.order->start_time : WallTime{};
  for (const auto& record : status.history) last = std::max(last, record.start_time);
  leave_trace(p, last);
}

const api::RepairOrder* due_order(const Pass& p) {
  if (!p.in.repair || !p.in.repair->status.order || p.machine.status.operation) return nullptr;
  const auto& order = *p.in.repair->status.order;
  return is_for_machine(order.step) && !was_carried_out(order, p.machine) ? &order : nullptr;
}

bool begin_repair(Pass& p) {
  const auto* order = due_order(p);
  if (!order || !takes_orders(p) || wants_rollback(p)) return false;  // a rollback goes first, even if it has to wait
  if (!may_begin(p)) return false;
  if (awaits_agent(p, *order)) {
    p.again(agent_look);
    return false;
  }
  if (!p.refused_wait && !has_newest_evidence(p)) return false;
  const Contact contact{.agent_silent = p.silent(), .node_ready = p.node_ready().status};
  const bool by_bmc = needs_bmc(*order, contact, *p.in.host), evicts = order->step == RepairStep::evict;
  if (const auto no = refusal_of(*order, contact, *p.in.host)) {
    refuse_order(p, *order, no->reason, no->message);
    return true;
  }
  if (order->step == RepairStep::reinstall && p.in_service && !p.refused_wait) {
    const auto volume = local_volume_on_host(p);
    if (volume && !volume->empty()) refuse_order(p, *order, reason::local_volumes, *volume);
    if (!volume || !volume->empty()) return volume.has_value();
  }
  auto op = lock_for(p, *order, by_bmc);
  auto request = p.request(operation_name(op), op.revision, op.attempt);
  op.id = request.id();
  request.begin_within = grant_comes;
  if (!p.ask(std::move(request))) {
    p.refused_wait = false;  // the guard has refused this order, and not what else the machine may need
    return false;
  }
  p.status.phase = evicts ? api::MachinePhase::draining : api::MachinePhase::updating;
  p.status.operation = op;
  leave_trace(p, p.now);
  p.lock();
  p.note(reason::repairing, "Repair",
         std::string(reconcile::name_of(order->step)) + " for Repair " + p.in.repair->metadata.name.str() + (by_bmc ? ", by its BMC" : ""));
  if (auto requests = requests_for(op, *order); !is_asked(p, op, requests)) ask_host(p, op, std::move(requests), 1);
  if (evicts && p.in_service && p.node_is == NodeIs::ours) close_for_drain(p, 1);
  return true;
}

bool continue_repair(Pass& p) {
  const auto& op = p.machine.status.operation;
  if (!op || !is_repair(*op)) return false;
  const auto* order = p.in.repair && p.in.repair->status.order ? &*p.in.repair->status.order : nullptr;
  if (order && !(order->id == op->revision)) order = nullptr;
  p.status.phase = op->step == RepairStep::evict ? api::MachinePhase::draining : api::MachinePhase::updating;
  if (extend_deadline(p, *op, order)) return true;
  const auto left = p.left(*op);
  if (left > left.zero()) p.again(left);
  const auto end = is_by_installer(*op)         ? reported_by_installer(p, *op, order)
                   : op->by_bmc.value_or(false) ? reported_by_bmc(p, *op, order)
                                                : reported_by_agent(p, *op);
  if (end && waits_for_node(p, *op, *end)) return true;
  if (end)
    end_order(p, *op, *end);
  else if (const auto why = may_have_begun(p, *op) ? std::nullopt : why_given_up(p, order))
    end_order(p, *op, {api::OperationResult::superseded, reason::superseded, *why});
  else if (left <= left.zero())
    end_late_order(p, *op);
  else
    carry_out(p, *op, order);
  return true;
}

// The Host is quarantined before the machine is deleted, because the next machine could claim it otherwise. If the Repair doesn't ask for a
// replacement any more, that is written at once: the set must not act on it.
void report_replacement(Pass& p) {
  const bool is_reported = is_true(p.machine.status.conditions, api::condition::replacement_wanted);
  const bool is_ready = is_replacement_ordered(p) && (!p.in.host || is_quarantined(*p.in.host));
  const bool is_deleted = is_reported && p.machine.metadata.deleting();
  const bool is_wanted = is_ready && (is_deleted || (takes_orders(p) && may_begin(p) && (is_reported || has_newest_evidence(p))));
  if (is_wanted)
    p.condition(api::condition::replacement_wanted, ConditionStatus::true_, reason::quarantined,
                "Repair " + p.in.repair->metadata.name.str() + " asks for a machine on another host");
  if (is_wanted != is_reported) p.write_now = true;
}

// It is written before the Host is freed, because the next machine could claim it otherwise. Its reason is the one for which a person was
// called, so end_quarantine() leaves it.
bool quarantine_on_delete(Pass& p, std::uint8_t stage) {
  if (!p.in.host || !p.in.repair || !p.in.repair->status.suspects_host.value_or(false) || is_quarantined(*p.in.host)) return false;
  p.check_namespace(*p.in.host);
  p.out.actions.push_back(repair::quarantine_left_host(*p.in.host, *p.in.repair, p.now));
  p.out.actions.back().stage = stage;
  return true;
}

// If the machine stays after all, because its signs have gone or a user has cancelled the Repair, its Host needs no quarantine any more. As
// long as the stored status has ReplacementWanted, the set may still delete the machine. A quarantine that a person has set has another
// reason and stays.
void end_quarantine(Pass& p) {
  if (!p.in.host || !p.out.actions.empty() || p.machine.metadata.deleting() || is_replacement_ordered(p)) return;
  if (is_true(p.machine.status.conditions, api::condition::replacement_wanted)) return;
  const auto& host = *p.in.host;
  const auto* shown = find_condition(host.status.conditions, api::condition::quarantined);
  if (!is_quarantined(host) || shown->reason != api::reason::quarantined) return;
  if (const auto left = p.left(shown->last_transition_time, order_comes); left > left.zero()) return p.again(left);
  p.check_namespace(host);
  auto conditions = host.status.conditions;
  std::erase_if(conditions, [](const Condition& c) { return c.type == api::condition::quarantined; });
  MergePatch changes;
  changes.set({"status", "conditions"}, std::move(conditions));
  p.out.actions.push_back(reconcile::write::on(kind_of<api::Host>, host.metadata, reconcile::write::Patch{std::move(changes), "status"},
                                               "its machine isn't replaced after all"));
}

}  // namespace endstate::machine
