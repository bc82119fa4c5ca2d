#include "controllers/machine_set/preview/work.hpp"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>

#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"

namespace endstate::machine_set {
namespace {

using api::OperationType;

void set_ready(api::Machine& m, bool ready, std::string_view reason, WallTime now) {
  reconcile::set_condition(m.status.conditions,
                           {.type = api::condition::ready,
                            .status = ready ? api::ConditionStatus::true_ : api::ConditionStatus::false_,
                            .reason = reason,
                            .message = {},
                            .last_transition_time = now},
                           now);
}

void stop_work(PreviewWorld& w, PreviewMachine& machine) {
  if (machine.unresponsive)
    --w.never;
  else
    w.working.erase({machine.due, machine.object->metadata.name});
  machine.state = PreviewMachine::State::resting;
}

void note_success(api::Machine& m, WallTime now) {
  if (const auto op = m.status.operation)
    m.status.last_operation = api::LastOperation{.id = op->id,
                                                 .type = op->type,
                                                 .revision = op->revision,
                                                 .attempt = permit_number(*op),
                                                 .result = api::OperationResult::succeeded,
                                                 .reason = api::reason::succeeded,
                                                 .message = {},
                                                 .start_time = op->start_time,
                                                 .end_time = now};
  m.status.operation.reset();
  std::erase_if(m.status.conditions, [](const api::Condition& c) { return c.type == api::condition::drained; });
  m.status.revision = m.metadata.labels.get(api::label::revision);
  if (!m.status.node_ref) m.status.node_ref = m.status.host_ref;
  set_ready(m, true, api::reason::ready, now);
}

void finish_work(PreviewWorld& w, std::map<Text, PreviewMachine>::iterator at) {
  auto& machine = at->second;
  machine.state = PreviewMachine::State::resting;
  if (machine.object->metadata.deleting() && machine.type == OperationType::delete_) {
    const auto& host = machine.object->status.host_ref;
    if (w.free_hosts && host && std::ranges::count(w.in.unselected_hosts, host->name) == 0)
      w.free_hosts->push_back(machine.object->status.failure_domain);
    w.machines.erase(at);
    return;
  }
  auto& m = renew(machine);
  note_success(m, w.now);
  if (m.metadata.deleting()) wait_for_permit(w, machine, OperationType::delete_);  // it was asked to go meanwhile
}

}  // namespace

api::Machine& renew(PreviewMachine& machine) {
  auto copy = std::make_shared<api::Machine>(*machine.object);
  auto& m = *copy;
  machine.object = std::move(copy);
  return m;
}

// Tells a rollback from an update by the same rule as the machine loop (controllers/machine/plan_update.cpp).
OperationType way_of(const PreviewWorld& w, const api::Machine& m) {
  const auto& has = m.status.operation ? m.status.operation->revision : m.status.revision;
  for (const auto& r : w.set.status.rejected_revisions)
    if (r.revision == has) return OperationType::rollback;
  return m.metadata.annotations.get(api::annotation::rollback_to) == m.metadata.labels.get(api::label::revision) ? OperationType::rollback
                                                                                                                 : OperationType::update;
}

void wait_for_permit(PreviewWorld& w, PreviewMachine& machine, OperationType type) {
  if (machine.state == PreviewMachine::State::working) stop_work(w, machine);
  machine.type = type;
  if (machine.state == PreviewMachine::State::waiting) return;
  machine.state = PreviewMachine::State::waiting;
  w.waiting.push_back(machine.object->metadata.name);
}

void work_until(PreviewWorld& w, PreviewMachine& machine, WallTime due) {
  machine.state = PreviewMachine::State::working;
  machine.due = due;
  if (machine.unresponsive)
    ++w.never;
  else
    w.working.emplace(due, machine.object->metadata.name);
}

void begin_work(PreviewWorld& w, PreviewMachine& machine, const reconcile::PermitRequest& request, const std::string& grant) {
  auto& m = renew(machine);
  m.status.blocked_by.reset();
  if (machine.type == OperationType::create && !m.status.host_ref) {
    m.status.host_ref = api::UidRef{Text("host-of-" + m.metadata.name.str()), {}};
    if (w.free_hosts) {
      m.status.failure_domain = w.free_hosts->back();
      w.free_hosts->pop_back();
    }
  }
  m.status.operation = api::Operation{.id = grant,
                                      .type = machine.type,
                                      .owner = "machineset",
                                      .revision = Text(m.metadata.labels.get(api::label::revision)),
                                      .attempt = request.attempt,
                                      .start_time = w.now};
  m.status.revision = {};
  set_ready(m, false, api::reason::progressing, w.now);
  work_until(w, machine, w.now + w.takes.of(machine.type));
}

void pass_time(PreviewWorld& w, WallTime until) {
  w.now = until;
  while (!w.working.empty() && w.working.begin()->first <= w.now) {
    const auto it = w.machines.find(w.working.begin()->second);
    w.working.erase(w.working.begin());
    if (it != w.machines.end()) finish_work(w, it);
  }
}

std::vector<Text> never_done(const PreviewWorld& w) {
  std::vector<Text> out;
  for (const auto& [name, machine] : w.machines)
    if (machine.unresponsive && machine.state == PreviewMachine::State::working) out.push_back(name);
  return out;
}

}  // namespace endstate::machine_set
