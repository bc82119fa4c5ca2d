#include "controllers/repair/workflow.hpp"

#include <algorithm>
#include <charconv>
#include <limits>
#include <stdexcept>

#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/guard.hpp"
#include "apis/v1alpha1/reasons/hardware.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/bmc/fenced_host.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/common/repairs.hpp"
#include "controllers/model/rules.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::repair {
namespace {

using api::RepairPhase, api::RepairStepType, api::StepResult;

constexpr std::chrono::seconds longest_backoff{3600};
constexpr std::chrono::seconds longest_step{604'800};                           // the bound of timeoutSeconds
constexpr std::chrono::seconds numbers_last{30};                                // in a message, before they are brought up to date
constexpr std::int64_t max_counter = std::numeric_limits<std::int32_t>::max();  // so that no sum overflows
constexpr std::size_t max_text = 1024, max_annotation = 512;                    // the bounds of messages, and of what users write
// The agent reports OutOfMemory for 10 minutes, and looks once a minute (src/agent/health/health.hpp).
constexpr std::chrono::microseconds memory_sign_lasts = std::chrono::minutes(12);

// ---- ids of orders ----

std::string order_prefix(const api::Repair& repair) { return std::string(repair.metadata.uid.view().substr(0, 8)) + "-"; }

// Returns the number of an order of this Repair, or 0 if the id isn't one (also above max_counter).
std::int64_t order_number(const api::Repair& repair, std::string_view id) {
  const auto prefix = order_prefix(repair);
  if (!id.starts_with(prefix)) return 0;
  id.remove_prefix(prefix.size());
  std::int32_t number = 0;
  const auto [end, error] = std::from_chars(id.data(), id.data() + id.size(), number);
  return error == std::errc() && end == id.data() + id.size() ? number : 0;
}

// A user who sees that a step needs more time raises its timeout in the policy, and may have added other steps, too. So the second Reboot
// of the Repair takes that of the rule's second Reboot. `step` is one of the Repair's workflow.
std::chrono::seconds timeout_of(const Case& c, const api::WorkflowStep& step) {
  const auto is_alike = [&](const api::WorkflowStep& other) { return other.step == step.step && other.slot == step.slot; };
  if (!c.rule) return api::timeout(step);
  auto before = std::count_if(c.repair.spec.workflow.data(), &step, is_alike);
  for (const auto& present : c.rule->workflow)
    if (is_alike(present) && before-- == 0) return std::max(api::timeout(step), api::timeout(present));
  return api::timeout(step);
}

// Returns the order for this step. Its number is that of the last order (RepairStatus::orders).
api::RepairOrder make_order(const Case& c, const api::RepairStatus& status, const api::WorkflowStep& step) {
  api::RepairOrder order;
  order.id = order_prefix(c.repair) + (step.step == RepairStepType::isolate ? "isolate" : std::to_string(status.orders));
  order.step = step.step;
  order.slot = step.slot;
  order.after = step.after;
  order.timeout = timeout_of(c, step);
  if (step.step == RepairStepType::reinstall) order.identity = c.host ? c.host->status.identity.value_or(0) : 0;
  return order;
}

// ---- the status ----

// Somebody may have edited the status. That must not concern other Repairs of the Cluster, so numbers that no pass writes are replaced. If
// the position is beyond the last step, an order that was given goes on, and then a person is called.
void correct_numbers(const Case& c, api::RepairStatus& status) {
  status.position = std::clamp<std::int64_t>(status.position, 0, static_cast<std::int64_t>(c.repair.spec.workflow.size()));
  status.attempt = std::clamp<std::int64_t>(status.attempt, 0, max_counter);
  // Its successors must differ from each id that was given, or an old result would be taken for that of a new order.
  if (status.orders < 0 || status.orders > max_counter / 2) status.orders = max_counter / 4;
  if (status.order) status.order->timeout = std::min(status.order->timeout, longest_step);
  if (status.phase_time == WallTime{}) status.phase_time = c.now;
}

// Returns the step that is in progress or comes next, or null after the last one.
const api::WorkflowStep* step_of(const Case& c, const api::RepairStatus& status) {
  const auto at = static_cast<std::size_t>(status.position);
  const auto& all = c.repair.spec.workflow;
  return at < all.size() ? &all[at] : nullptr;
}

void enter(const Case& c, api::RepairStatus& status, RepairPhase phase) {
  if (status.phase != phase) status.phase_time = c.now;
  status.phase = phase;
}

void record_try(const Case& c, api::RepairStatus& status, StepResult result, std::string_view message) {
  const auto* step = step_of(c, status);
  if (!step && !status.order) return;
  const bool began = status.order && status.order->start_time != WallTime{};
  status.history.push_back({.step = status.order ? status.order->step : step->step,
                            .attempt = status.attempt,
                            .start_time = began ? status.order->start_time : c.now,
                            .end_time = c.now,
                            .result = result,
                            .message = cut(message, max_text)});
  if (status.history.size() > max_history) status.history.erase(status.history.begin());
}

void next_step(api::RepairStatus& status) {
  ++status.position;
  status.attempt = 0;
  status.order.reset();
}

void show_condition(const Case& c, api::RepairStatus& status, std::string_view type, bool holds, const Text& why, const Text& message) {
  reconcile::set_condition(status.conditions,
                           {.type = type,
                            .status = holds ? api::ConditionStatus::true_ : api::ConditionStatus::false_,
                            .reason = why,
                            .message = message,
                            .last_transition_time = {},
                            .observed_generation = c.repair.metadata.generation},
                           c.now);
}

// Sets the fields that follow from the others. It must be called after every change.
void summarize(const Case& c, api::RepairStatus& status) {
  const bool over = is_final(status.phase), person = status.phase == RepairPhase::needs_human;
  const bool good = over && status.phase != RepairPhase::cancelled;
  const auto& by = status.blocked_by;
  const Text why = by && !by->reason.empty() ? by->reason : Text(over ? api::reason::repair_ended : api::reason::repairing);
  const Text message = by ? by->message : Text();
  show_condition(c, status, api::condition::ready, good, why, message);
  show_condition(c, status, api::condition::reconciling, !over && !person, why, message);
  show_condition(c, status, api::condition::stalled, person, person ? why : Text(api::reason::not_stalled), person ? message : Text());
  const auto* step = over ? nullptr : step_of(c, status);
  status.step = step ? std::optional(step->step) : std::nullopt;
}

// Returns whether the texts differ in their numbers only: "7 of 100 are ill" and "8 of 100 are ill". That isn't worth a write of
// each Repair each time.
bool is_same_but_numbers(std::string_view a, std::string_view b) {
  const auto skip_digits = [](std::string_view& text) {
    while (!text.empty() && text.front() >= '0' && text.front() <= '9') text.remove_prefix(1);
  };
  for (;; a.remove_prefix(1), b.remove_prefix(1)) {
    skip_digits(a);
    skip_digits(b);
    if (a.empty() || b.empty()) return a.empty() && b.empty();
    if (a.front() != b.front()) return false;
  }
}

// Stores what the Repair waits for. The time stays as long as it waits for the same.
void block(const Case& c, api::RepairStatus& status, api::BlockedBy by) {
  if (by.reason.empty()) by.reason = api::reason::repairing;  // conditions need one
  const auto& old = status.blocked_by ? status.blocked_by : c.repair.status.blocked_by;
  // When an order is given or taken back, another wait begins: may_begin_late() needs that time.
  const bool was_ordered = c.repair.status.order.has_value();
  const bool same =
      old && old->kind == by.kind && old->name == by.name && old->reason == by.reason && status.order.has_value() == was_ordered;
  by.since = same ? old->since : c.now;
  if (!same) {
    status.message_time = {};
  } else if (old->message != by.message && is_same_but_numbers(old->message, by.message)) {
    if (c.now - std::max(old->since, status.message_time) < numbers_last)
      by.message = old->message;
    else
      status.message_time = c.now;
  }
  status.blocked_by = std::move(by);
}

bool is_held_too_long(const Case& c, const api::RepairStatus& status) {
  return status.phase == RepairPhase::held && c.now - status.phase_time >= held_longest;
}

api::BlockedBy too_long(const Case& c, std::string_view last) {
  return blocked_by("Repair", c.repair.metadata.name, api::reason::held_too_long,
                    "it was held for 24 hours" + (last.empty() ? std::string() : ", at last because: " + std::string(last)));
}

api::BlockedBy wait_for(const Case& c, std::string_view what) {
  return blocked_by("Machine", c.repair.spec.subject.name, api::reason::repairing, what);
}
// What the Repair waits for until its order is taken, if the Machine doesn't say more.
api::BlockedBy wait_for_turn(const Case& c, RepairStepType step) {
  if (step == RepairStepType::replace) return wait_for(c, "its set deletes the Machine, and makes another one on another Host");
  return wait_for(c, std::string(reconcile::name_of(step)) + " begins as soon as the change budgets permit it");
}

// Returns whether a person was called because a limit or something missing was in the way of the present step.
bool had_no_turn(const Text& why) {
  for (const auto reason :
       {api::reason::held_too_long, api::reason::scope_suspected, api::reason::repaired_too_often, api::reason::no_spare_host,
        api::reason::too_many_quarantined, api::reason::not_replaceable, api::reason::creations_fail})
    if (why == reason) return true;
  return false;
}

// Returns whether the order has ended without a beginning, because nobody could carry it out (controllers/machine/repair/orders.cpp).
bool was_refused(const api::LastOperation& last) {
  return last.result == api::OperationResult::failed && (last.reason == api::reason::no_bmc || last.reason == api::reason::agent_silent);
}

bool is_treatment(const api::RepairRecord& r) {
  return r.result != StepResult::skipped && r.step != RepairStepType::isolate && r.step != RepairStepType::reopen;
}

// "AgentAlive=Unknown, NodeReady=Unknown"
std::string list_signs(const std::vector<api::MachineSign>& signs) {
  std::string out;
  for (const auto& sign : signs)
    if (sign.source != api::SignSource::user)
      out += (out.empty() ? "" : ", ") + sign.type.str() + "=" + std::string(reconcile::name_of(sign.status));
  return out;
}

// "Reboot Skipped (only its BMC could do it, and Host h7 has no spec.bmc), Evict Skipped": the last tries, and each cause once.
std::string list_tries(const std::vector<api::RepairRecord>& history) {
  constexpr std::size_t most = 6, longest_cause = 120;
  std::string out;
  for (auto i = history.size() - std::min(history.size(), most); i < history.size(); ++i) {
    const auto& r = history[i];
    out += (out.empty() ? "" : ", ") + std::string(reconcile::name_of(r.step)) + " " + std::string(reconcile::name_of(r.result));
    const std::string cause(cut(r.message.view(), longest_cause));
    if (r.result != StepResult::timed_out && out.find(cause) == std::string::npos) out += " (" + cause + ")";
  }
  return out;
}

// Returns how long after the end of a step the signs that are left may still tell of what was before: that must not count against the step.
// Flapping isn't among them, because it begins anew with each step (controllers/machine/repair).
std::chrono::microseconds looks_back(const Case& c) {
  auto others = c.repair.spec.signs;
  const auto memory_signs = std::erase_if(others, [](const api::MachineSign& sign) { return sign.type == "OutOfMemory"; });
  return memory_signs > 0 && !has_any(*c.machine, others) ? memory_sign_lasts : std::chrono::microseconds(0);
}

// ---- what the Machine has done ----

// The Machine may have begun the last order just when that was taken back. Then the order stands: otherwise nobody would wait until the
// signs go, and the same step would be ordered again. In a cache that is older than the write of the order, `orders` is smaller. If the
// Machine's cache is the older one, the order may have ended, and is in the history.
void restore_begun_order(const Case& c, api::RepairStatus& status) {
  const auto* op = c.machine && c.machine->status.operation ? &*c.machine->status.operation : nullptr;
  const auto* step = step_of(c, status);
  if (status.order || !op || !step || !is_order_of(c.repair, *op)) return;
  if (op->step != step->step || order_number(c.repair, op->revision) != status.orders) return;
  const bool has_ended = std::any_of(status.history.begin(), status.history.end(),
                                     [&](const api::RepairRecord& r) { return r.step == step->step && r.start_time == op->start_time; });
  if (!has_ended) status.order = make_order(c, status, *step);
}

// Whatever becomes of the Repair in this pass, its history must say whether the Machine has begun the order.
void see_begin(const Case& c, api::RepairStatus& status) {
  if (!status.order || !c.machine) return;
  const auto& machine = c.machine->status;
  if (machine.operation && machine.operation->revision == status.order->id)
    status.order->start_time = machine.operation->start_time;
  else if (const auto* last = last_order_of(*c.machine); last && last->revision == status.order->id && !was_refused(*last))
    status.order->start_time = last->start_time;
}

// The Machine carries out an order of this Repair that the status doesn't have: one of the caches is behind. Nothing may be decided
// before the order has ended.
bool is_behind(const Case& c, const api::RepairStatus& status) {
  const auto* op = c.machine && c.machine->status.operation ? &*c.machine->status.operation : nullptr;
  return op && is_order_of(c.repair, *op) && !(status.order && status.order->id == op->revision);
}

bool is_left_off(const Case& c, const api::RepairStatus& status) {
  return c.host && is_fenced(*c.host) && c.host->status.bmc->off_again_time >= status.start_time;
}

// What a vendor's ticket needs: the server, and the parts.
std::string hardware_evidence(const Case& c) {
  std::string out;
  for (const auto& sign : c.machine->status.signs)
    if (std::ranges::contains(api::hardware_conditions, sign.type.view()) || sign.type == api::validation::condition)
      out.append("; ").append(cut(sign.message, 300));
  if (out.empty() || !c.host) return out;
  const auto& hardware = c.host->spec.hardware;
  std::string server = "; Host " + c.host->metadata.name.str();
  for (const auto& [label, text] : {std::pair<const char*, Text>{", ", hardware.vendor},
                                    {", ", hardware.model},
                                    {", serial number ", hardware.serial_number},
                                    {", rack ", hardware.rack}})
    if (!text.empty()) server.append(label).append(text.view());
  return server + out;
}

// What a person who is called must know: how the Machine is, and what came of the steps.
std::string findings(const Case& c, const api::RepairStatus& status) {
  const auto signs = list_signs(c.machine->status.signs), tries = list_tries(status.history);
  return (signs.empty() ? "" : "; symptoms: " + signs) + hardware_evidence(c) + (tries.empty() ? "" : "; steps: " + tries);
}

// ---- the progress ----

void note_acknowledgement(const Case& c, api::RepairStatus& status) {
  const Text text = cut(c.repair.metadata.annotations.get(api::annotation::acknowledge), max_annotation);
  if (text.empty())
    status.acknowledged.reset();
  else if (!status.acknowledged || !(status.acknowledged->text == text))
    status.acknowledged = api::Acknowledgement{.text = text, .time = c.now};
}

// Calls a person if the order has met protected pods or local volumes. The Repair stays at its step, so `release` goes on with the next.
bool stops_before_harm(const Case& c, RepairProgress& out, const api::LastOperation& last) {
  const auto* step = step_of(c, out.status);
  const bool holds = step != nullptr && api::holds_drains(step->on_drain_timeout) && out.status.attempt + 1 >= api::tries(*step);
  const bool has_pods = holds && last.reason == api::reason::drain_blocked;
  if (!has_pods && last.reason != api::reason::local_volumes) return false;
  const std::string harm = has_pods ? "the next step would stop pods that may be protected; `repair release` lets it. "
                                    : "Reinstall would wipe the host's data; `repair release` goes on with the next step. ";
  record_try(c, out.status, StepResult::failed, last.message);
  out.status.order.reset();
  call_person(c, out, blocked_by("Machine", c.machine->metadata.name, last.reason, harm + last.message.str()));
  return true;
}

class CaseWalk {
 public:
  CaseWalk(const Case& c, RepairProgress& out) : c_(c), out_(out), st_(out.status) {}

  void run() {
    if (!hear_user()) return;
    watch_signs();
    if (is_recovered()) return end(RepairPhase::recovered, "the Machine has none of the symptoms any more");
    if (is_replaced_after_all()) st_.order = make_order(c_, st_, *step_of(c_, st_));
    if (const auto* step = step_of(c_, st_); step && st_.order && st_.order->step == step->step)
      st_.order->timeout = std::max(st_.order->timeout, timeout_of(c_, *step));
    if (st_.order) follow_order();
    release();
    if (!is_final(st_.phase) && st_.phase != RepairPhase::needs_human && !st_.order) go_on();
  }

  // Does what doesn't depend on how the Machine is now. Returns whether the Repair goes on.
  bool hear_user() {
    if (is_final(st_.phase)) return false;
    restore_begun_order(c_, st_);
    see_begin(c_, st_);
    note_acknowledgement(c_, st_);
    if (is_behind(c_, st_)) return false;
    if (!c_.machine && c_.repair.spec.subject.kind == api::RepairSubjectKind::machine)
      end(was_replaced() ? RepairPhase::replaced : RepairPhase::cancelled, "the Machine is gone");
    else if (c_.repair.metadata.annotations.has(api::annotation::cancel))
      end(RepairPhase::cancelled, "a user has cancelled it");
    return !is_final(st_.phase);
  }

  // Does what needs no order, until one is due or something must be waited for.
  void go_on() {
    if (st_.well_time != WallTime{} && was_tried())
      return hold(c_, out_, wait_for(c_, "the symptoms have gone, and the Repair ends if they stay away"));
    while (const auto* step = step_of(c_, st_)) {
      if (step->step == RepairStepType::hardware_repair)
        return call_person(c_, out_,
                           blocked_by(c_.host ? "Host" : "Machine", c_.host ? c_.host->metadata.name : c_.machine->metadata.name,
                                      api::reason::hardware_repair_wanted, "a person must repair the hardware" + findings(c_, st_)));
      if (step->step == RepairStepType::escalate)
        return call_person(c_, out_,
                           blocked_by("Machine", c_.machine->metadata.name, api::reason::escalated,
                                      "the workflow asks for a person here" + findings(c_, st_)));
      if (!reconcile::is_known(step->step))
        return call_person(c_, out_,
                           blocked_by("Machine", c_.machine->metadata.name, api::reason::escalated,
                                      "only another version of endstate knows the step " + std::string(reconcile::name_of(step->step))));
      if (step->step != RepairStepType::reopen) return ask_for(*step);
      if (auto by = wait_for_alerts(c_.repair, *c_.machine)) return hold(c_, out_, std::move(*by));
      st_.isolated = false;
      record_try(c_, st_, StepResult::succeeded, "");
      next_step(st_);
    }
    call_person(c_, out_,
                blocked_by("Machine", c_.machine->metadata.name, api::reason::workflow_exhausted, "no step is left" + findings(c_, st_)));
  }

  void end(RepairPhase phase, std::string_view why) {
    if (const auto& order = st_.order) {
      // The Machine finishes what it has begun, also if the Repair is cancelled. Its result isn't known then.
      const auto result = phase != RepairPhase::cancelled || order->end_time != WallTime{} ? StepResult::succeeded : StepResult::none;
      record_try(c_, st_, order->start_time != WallTime{} ? result : StepResult::skipped, why);
    }
    enter(c_, st_, phase);
    st_.end_time = c_.now;
    st_.isolated = false;
    st_.order.reset();
    st_.blocked_by.reset();
    out_.due.reset();
    out_.again.reset();
    out_.notes.push_back({.warning = false,
                          .reason = api::reason::repair_ended,
                          .action = reconcile::name_of(phase),
                          .text = std::string(reconcile::name_of(phase)) + " after " + std::to_string(st_.orders) +
                                  (st_.orders == 1 ? " order: " : " orders: ") + std::string(why)});
    if (phase == RepairPhase::cancelled && c_.machine && is_left_off(c_, st_))
      out_.notes.push_back({.warning = true,
                            .reason = api::reason::repair_ended,
                            .action = "LeaveOff",
                            .text = "Host " + c_.host->metadata.name.str() + " was switched off for the eviction, and stays off"});
  }

 private:
  bool was_replaced() const {
    if (st_.order) return st_.order->step == RepairStepType::replace;
    const auto* last = st_.history.empty() ? nullptr : &st_.history.back();
    return last && last->step == RepairStepType::replace && last->result == StepResult::timed_out;
  }

  std::string still_ill() const { return "the Machine still has symptoms: " + list_signs(c_.machine->status.signs); }

  // ---- recovery ----

  // The readiness gates say whether the Machine has survived what was done to it. One whose status was lost has no signs, well or not.
  void watch_signs() {
    const auto& signs = c_.repair.spec.signs;
    const bool needs_gates = signs.empty() || has_touched(st_);
    if (!is_repairable(*c_.machine) || has_any(*c_.machine, signs) ||
        (needs_gates && has_failing_gate(*c_.machine, c_.machine->status.signs)))
      st_.well_time = {};
    else if (st_.well_time == WallTime{})
      st_.well_time = c_.now;
  }

  // Returns whether nothing more needs to be done when the signs are gone. If a user has asked for the repair, a step that can heal must
  // have been tried, because signs may come and go. One that has timed out counts, too: a host may boot slowly. But if there never was a
  // sign, a step that has failed was no repair.
  bool was_tried() const {
    if (c_.repair.spec.requested_by.empty() || (st_.order && st_.order->end_time != WallTime{})) return true;
    const bool had_signs = !c_.repair.spec.signs.empty();
    return std::any_of(st_.history.begin(), st_.history.end(), [&](const api::RepairRecord& r) {
      return r.result != StepResult::skipped && (had_signs || r.result != StepResult::failed) && r.step != RepairStepType::isolate &&
             r.step != RepairStepType::evict && r.step != RepairStepType::reopen;
    });
  }

  bool is_recovered() {
    const auto& order = st_.order;
    const bool at_work = order && order->start_time != WallTime{} && order->end_time == WallTime{};
    // What a person has done isn't in the history. Only if there never was a sign, nothing but `release` tells that it is done.
    const bool may_end = was_tried() || (st_.phase == RepairPhase::needs_human && !c_.repair.spec.signs.empty());
    if (st_.well_time == WallTime{} || !may_end || at_work) return false;
    // No signs are judged during an update, a deletion or a pause. They may have gone with the status, or there may be new ones.
    const auto& machine = c_.machine->status;
    if (machine.operation && !is_repair(*machine.operation)) return false;
    if (reconcile::is_true(machine.conditions, api::condition::paused)) return false;
    const auto& last = machine.last_operation;
    const bool was_updated = last && (last->type == api::OperationType::update || last->type == api::OperationType::rollback);
    const auto since = was_updated ? std::max(st_.well_time, last->end_time) : st_.well_time;
    const auto& steps = c_.repair.spec.workflow;
    const auto* step = step_of(c_, st_);
    if (!step && !steps.empty()) step = &steps.back();
    const std::chrono::microseconds left = api::verify(step ? *step : api::WorkflowStep{}) - elapsed(since, c_.now, c_.gaps);
    if (left.count() <= 0) return true;
    reconcile::look_again(out_.again, left);
    return false;
  }

  // ---- an order ----

  void follow_order() {
    auto& order = *st_.order;
    if (order.step == RepairStepType::replace) return follow_replacement(order);
    if (order.step == RepairStepType::isolate) return follow_isolation(order);
    const auto& machine = c_.machine->status;
    const auto* last = last_order_of(*c_.machine);
    if (machine.operation && machine.operation->revision == order.id) return work(machine.blocked_by);
    if (last && last->revision == order.id && order.end_time == WallTime{}) {
      if (last->result == api::OperationResult::superseded) return st_.order.reset();  // the same step is ordered again, by another id
      if (stops_before_harm(c_, out_, *last)) return;
      // The host of a lost operation may have done it, and only needs longer to come back.
      const auto bad = last->result == api::OperationResult::lost ? StepResult::timed_out : StepResult::failed;
      if (last->result != api::OperationResult::succeeded)
        return end_try(order.start_time != WallTime{} ? bad : StepResult::skipped, last->message);
      order.end_time = last->end_time == WallTime{} ? c_.now : last->end_time;
    }
    if (order.end_time != WallTime{}) return await_recovery(order);
    if (order.start_time == WallTime{}) return await_turn(order);
    // The BMC hasn't heard of the order that the Machine has forgotten, and no later step would switch the host on.
    if (order.step != RepairStepType::evict && is_left_off(c_, st_)) return st_.order.reset();
    end_try(StepResult::failed, "the Machine doesn't say how the order ended");
  }

  // The Machine hasn't begun. What may be ordered can change until then: plan.cpp asks again in each pass, and hold() takes the order back.
  void await_turn(const api::RepairOrder& order) {
    if (st_.well_time != WallTime{} && was_tried()) return st_.order.reset();
    out_.due = order.step;
  }

  // A change budget may hold the taint for as long as any order. But a Node that the API server doesn't let anybody change must not keep
  // the Machine from its other steps.
  void follow_isolation(const api::RepairOrder& order) {
    const auto& machine = c_.machine->status;
    if (reconcile::is_true(machine.conditions, api::condition::isolated)) {
      st_.isolated = true;
      record_try(c_, st_, StepResult::succeeded, "");
      return next_step(st_);
    }
    if (const auto& by = machine.blocked_by; by && by->reason == api::reason::node_refused) {
      const auto left = order.timeout - elapsed(by->since, c_.now, c_.gaps);
      if (left.count() <= 0) return end_try(StepResult::failed, by->message);
      reconcile::look_again(out_.again, left);
    }
    await_turn(order);
  }

  // Returns whether the set deletes the Machine although the order to replace it was taken back: it had begun at that very moment, so the
  // order stands. Only such an order puts the Host into quarantine for this reason, and a Machine that is being deleted leaves it there.
  bool is_replaced_after_all() const {
    const auto* step = step_of(c_, st_);
    if (st_.order || st_.orders == 0 || st_.phase != RepairPhase::held || !step || step->step != RepairStepType::replace) return false;
    if (!c_.machine->metadata.deleting() || !c_.host || !is_quarantined(*c_.host)) return false;
    return reconcile::find_condition(c_.host->status.conditions, api::condition::quarantined)->reason == api::reason::quarantined;
  }

  // The Machine isn't touched for this order: its set deletes it.
  void follow_replacement(api::RepairOrder& order) {
    const auto& meta = c_.machine->metadata;
    if (!meta.deleting()) return await_turn(order);
    order.start_time = *meta.deletion_timestamp;
    if (c_.now - order.start_time < held_longest) return work(c_.machine->status.blocked_by);
    record_try(c_, st_, StepResult::timed_out, "the Machine is still being deleted");
    st_.order.reset();
    call_person(c_, out_, too_long(c_, "the Machine is still being deleted"));
  }

  // `by` is what the step waits for, such as a pod that can't be evicted.
  void work(const std::optional<api::BlockedBy>& by = {}) {
    enter(c_, st_, RepairPhase::running);
    if (by)
      block(c_, st_, *by);
    else
      st_.blocked_by.reset();
  }

  // The order was carried out, and the signs must go now. To evict pods heals nothing.
  void await_recovery(const api::RepairOrder& order) {
    if (order.step == RepairStepType::evict) {
      record_try(c_, st_, StepResult::succeeded, "");
      return next_step(st_);
    }
    if (st_.well_time == WallTime{}) {
      const auto left =
          std::max(order.timeout - elapsed(order.start_time, c_.now, c_.gaps), looks_back(c_) - elapsed(order.end_time, c_.now, c_.gaps));
      if (left.count() <= 0) {
        const auto unknown = wait_for_alerts(c_.repair, *c_.machine);
        return end_try(StepResult::timed_out, "it was done, and " + (unknown ? unknown->message.str() : still_ill()));
      }
      reconcile::look_again(out_.again, left);
    }
    work();
  }

  void end_try(StepResult result, std::string_view message) {
    record_try(c_, st_, result, message);
    st_.order.reset();
    const auto* step = step_of(c_, st_);
    if (step && st_.attempt + 1 < api::tries(*step))
      ++st_.attempt;
    else
      next_step(st_);
  }

  // ---- the next step ----

  // A user lets the Repair go on with the next step, or with the present one if that is pending. An order that waits for its permit stays.
  void release() {
    const Text text = cut(c_.repair.metadata.annotations.get(api::annotation::release), max_annotation);
    if (text.empty() || text == st_.released || st_.phase == RepairPhase::running) return;
    st_.released = text;
    st_.acknowledged.reset();
    if (!is_step_pending(st_)) {
      const auto* step = step_of(c_, st_);
      const bool by_hand = step && (step->step == RepairStepType::hardware_repair || step->step == RepairStepType::escalate);
      record_try(c_, st_, StepResult::skipped, "a user has released the Repair");
      next_step(st_);
      if (!step_of(c_, st_)) {
        // A user has asked for a repair that ends with a person's work. Without this it would begin again, although the Machine is well.
        if (by_hand && st_.well_time != WallTime{} && !was_tried()) return end(RepairPhase::recovered, "a person has done the last step");
        st_.position = 0;
      }
    }
    st_.attempt = 0;
    st_.blocked_by.reset();
    enter(c_, st_, RepairPhase::held);
    st_.phase_time = c_.now;
  }

  void ask_for(const api::WorkflowStep& step) {
    if (backs_off(step)) return;
    if (is_held_too_long(c_, st_)) return call_person(c_, out_, too_long(c_, st_.blocked_by ? st_.blocked_by->message.view() : ""));
    out_.due = step.step;
  }

  bool backs_off(const api::WorkflowStep& step) {
    if (st_.attempt == 0 || st_.history.empty()) return false;
    const auto first = api::backoff(step);
    const auto doubled = first * (std::int64_t{1} << std::min<std::int64_t>(st_.attempt - 1, 9));
    const auto& last = st_.history.back();
    const auto left = std::min(doubled, std::max(first, longest_backoff)) - elapsed(last.end_time, c_.now, c_.gaps);
    if (left.count() <= 0) return false;
    reconcile::look_again(out_.again, left);
    const bool failed = last.result != StepResult::timed_out;
    hold(c_, out_,
         blocked_by("Machine", c_.machine->metadata.name, failed ? api::reason::repair_request_failed : api::reason::repairing,
                    std::string(reconcile::name_of(last.step)) + " is tried again soon: " + last.message.str()));
    return true;
  }

  const Case& c_;
  RepairProgress& out_;
  api::RepairStatus& st_;
};

void keep_held(const Case& c, RepairProgress& progress, api::BlockedBy by) {
  auto& status = progress.status;
  progress.due.reset();
  if (is_held_too_long(c, status)) return call_person(c, progress, too_long(c, by.message));
  enter(c, status, RepairPhase::held);
  block(c, status, std::move(by));
  reconcile::look_again(progress.again, held_longest - (c.now - status.phase_time));
  summarize(c, status);
}

// If the Machine says why it hasn't begun, this is shown. Its set carries out Replace, so it knows nothing of that.
void keep_order(const Case& c, RepairProgress& progress) {
  const auto step = progress.status.order->step;
  const auto& by = c.machine->status.blocked_by;
  keep_held(c, progress, by && step != RepairStepType::replace ? *by : wait_for_turn(c, step));
}

}  // namespace

RepairProgress::RepairProgress(const Case& c) : status(c.repair.status) {
  status.observed_generation = c.repair.metadata.generation;
  correct_numbers(c, status);
  if (status.start_time != WallTime{}) return;
  status.phase_time = status.locate_time = status.start_time = c.now;
  for (const auto& sign : c.repair.spec.signs)
    if (sign.since != WallTime{}) status.start_time = std::min(status.start_time, sign.since);
}

RepairProgress hear_user(const Case& c) {
  RepairProgress out(c);
  CaseWalk(c, out).hear_user();
  summarize(c, out.status);
  return out;
}

RepairProgress advance(const Case& c) {
  RepairProgress out(c);
  CaseWalk(c, out).run();
  summarize(c, out.status);
  return out;
}

void give_order(const Case& c, RepairProgress& progress) {
  auto& status = progress.status;
  const auto* step = step_of(c, status);
  if (!progress.due || !c.machine || (!step && !status.order))
    throw std::logic_error("no order of Repair " + c.repair.metadata.key().str() + " is due");
  progress.due.reset();
  if (status.order) return keep_order(c, progress);
  if (step->step == RepairStepType::isolate) {
    status.order = make_order(c, status, *step);
    return keep_held(c, progress, wait_for_turn(c, step->step));
  }
  // The status may have been edited, but no id may be used twice.
  const auto& machine = c.machine->status;
  if (machine.operation) status.orders = std::max(status.orders, order_number(c.repair, machine.operation->revision));
  if (const auto* last = last_order_of(*c.machine)) status.orders = std::max(status.orders, order_number(c.repair, last->revision));
  ++status.orders;
  status.order = make_order(c, status, *step);
  const auto what = std::string(reconcile::name_of(step->step)) + (step->slot.empty() ? "" : " of " + step->slot.str());
  progress.notes.push_back(
      {.warning = false,
       .reason = api::reason::repairing,
       .action = reconcile::name_of(step->step),
       .text = what + " is ordered, try " + std::to_string(status.attempt + 1) + " of " + std::to_string(api::tries(*step))});
  keep_held(c, progress, wait_for_turn(c, step->step));
}

void hold(const Case& c, RepairProgress& progress, api::BlockedBy by) {
  progress.status.order.reset();
  if (by.since != WallTime{} && c.now - by.since >= held_longest) return call_person(c, progress, too_long(c, by.message));
  keep_held(c, progress, std::move(by));
}

std::optional<api::BlockedBy> wait_for_alerts(const api::Repair& repair, const api::Machine& machine) {
  const api::MachineSign* unheard = nullptr;
  for (const auto& sign : machine.status.signs) {
    const auto& first = repair.spec.signs;
    if (std::none_of(first.begin(), first.end(), [&](const api::MachineSign& s) { return s.type == sign.type; })) continue;
    if (!api::is_unheard(sign)) return std::nullopt;
    unheard = &sign;
  }
  if (!unheard || !repair.spec.requested_by.empty()) return std::nullopt;
  return blocked_by("Machine", machine.metadata.name, api::reason::not_reachable,
                    "nobody can say whether the alert " + unheard->type.str() + " still fires, because its source doesn't answer");
}

void call_person(const Case& c, RepairProgress& progress, api::BlockedBy why) {
  if (c.machine && why.reason != api::reason::held_too_long)
    if (auto by = wait_for_alerts(c.repair, *c.machine)) return hold(c, progress, std::move(*by));
  auto& status = progress.status;
  progress.due.reset();
  if (status.order) record_try(c, status, StepResult::skipped, why.message);
  status.order.reset();
  // Who has acknowledged a wait knows of its 24 hours, too.
  if (why.reason != api::reason::held_too_long) status.acknowledged.reset();
  enter(c, status, RepairPhase::needs_human);
  progress.notes.push_back({.warning = true, .reason = why.reason, .action = "CallPerson", .text = why.message.str()});
  block(c, status, std::move(why));
  summarize(c, status);
}

void call_again(const Case& c, RepairProgress& progress, const std::vector<api::MachineSign>& signs) {
  auto& status = progress.status;
  if (!status.blocked_by) return;
  auto& by = *status.blocked_by;
  by.message = cut("a new fault has come: " + list_signs(signs) + "; before that: " + by.message.str(), max_text);
  by.since = c.now;
  status.acknowledged.reset();
  progress.notes.push_back({.warning = true, .reason = by.reason, .action = "CallPerson", .text = by.message.str()});
  summarize(c, status);
}

void end_case(const Case& c, RepairProgress& progress, api::RepairPhase phase, std::string_view why) {
  CaseWalk(c, progress).end(phase, why);
  summarize(c, progress.status);
}

api::BlockedBy blocked_by(std::string_view kind, std::string_view name, std::string_view why, std::string_view message) {
  return {.kind = kind, .name = name, .reason = why, .message = cut(message, max_text), .since = {}};
}

bool is_order_of(const api::Repair& repair, const api::Operation& operation) {
  return is_repair(operation) && order_number(repair, operation.revision) > 0;
}

bool may_begin_late(const api::Repair& repair, const api::Machine& machine, WallTime now) {
  const auto& status = repair.status;
  const auto* last = last_order_of(machine);
  if (status.order || status.orders == 0 || (last && order_number(repair, last->revision) >= status.orders)) return false;
  const auto held_since = status.blocked_by ? status.blocked_by->since : WallTime{};
  return now - (is_final(status.phase) ? status.end_time : held_since) < late_begin;
}

bool is_step_pending(const api::RepairStatus& status) {
  return status.phase == RepairPhase::held || (status.blocked_by && had_no_turn(status.blocked_by->reason));
}

bool has_treated(const api::RepairStatus& status) { return std::any_of(status.history.begin(), status.history.end(), is_treatment); }

bool has_touched(const api::RepairStatus& status) {
  return has_treated(status) || (status.order && status.order->start_time != WallTime{});
}

bool owes_return(const api::RepairStatus& status) {
  const auto last = std::find_if(status.history.rbegin(), status.history.rend(), is_treatment);
  return last != status.history.rend() && last->step == RepairStepType::evict && status.step != RepairStepType::replace &&
         status.step != RepairStepType::reinstall;
}

const api::LastOperation* last_order_of(const api::Machine& machine) {
  const auto& status = machine.status;
  const bool is_new = !status.last_operation || status.last_operation->type == api::OperationType::create;
  if (is_new && status.last_order) return &*status.last_order;
  return status.last_operation ? &*status.last_operation : nullptr;
}

}  // namespace endstate::repair
