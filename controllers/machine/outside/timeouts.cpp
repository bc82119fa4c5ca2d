// A running operation uses the timeouts that its Machine has now, longer or shorter. It records those that its deadline allows for, so the
// deadline moves by their change and keeps what pauses have added. A limit that is left out of the spec keeps its value: a default that is
// shorter must not end a drain that a user has given more time.
#include <algorithm>

#include "controllers/machine/pass.hpp"

namespace endstate::machine {

namespace {

api::Deletion limits_with(const api::Deletion& given, const api::Deletion& otherwise) {
  return {.node_drain_timeout = given.node_drain_timeout.value_or(drain_timeout(otherwise)),
          .node_deletion_timeout = given.node_deletion_timeout.value_or(node_deletion_timeout(otherwise)),
          .node_volume_detach_timeout = given.node_volume_detach_timeout.value_or(volume_detach_timeout(otherwise))};
}

void follow_limits(const Pass& p, api::Operation& op) {
  const api::Deletion before = op.limits.value_or(p.machine.spec.deletion);
  auto limits = limits_with(p.machine.spec.deletion, before);
  // The time that the drain has had already isn't taken from the rest of the operation.
  const auto spent = std::chrono::floor<std::chrono::seconds>(p.elapsed(op.drain_start_time));
  limits.node_drain_timeout = std::max(drain_timeout(limits), std::min(spent, drain_timeout(before)));
  op.deadline += drain_timeout(limits) - drain_timeout(before);
  if (op.type == api::OperationType::delete_) op.deadline += node_deletion_timeout(limits) - node_deletion_timeout(before);
  op.limits = limits;
}

// A reboot gets as much time again as the installation.
int timeouts_in(const api::Operation& op) { return op.reboot.value_or(false) ? 2 : 1; }

// A drain that is held takes no time from the rest of its operation, and budgets count an operation only until its deadline. That moves in
// steps, each of which is a write. An update whose Node can't even be closed fails as always.
void extend_while_held(const Pass& p, api::Operation& op) {
  constexpr std::chrono::minutes step{10};
  if (p.machine.status.phase != api::MachinePhase::draining || !holds_drain(p, op) || p.node_is != NodeIs::ours) return;
  if (p.updating() && (!isolated_by_us(*p.in.node) || !p.resolved || !(op.revision == p.revision))) return;
  const auto rest = op.type == api::OperationType::delete_ ? node_deletion_timeout(p.limits()) : p.timeout() * timeouts_in(op);
  if (const auto left = p.left(op.start_time, op.deadline - op.start_time); left < rest)
    op.deadline += std::chrono::ceil<std::chrono::seconds>(rest - left) + step;
}

}  // namespace

void set_deadline(const Pass& p, api::Operation& op) {
  const bool deletes = op.type == api::OperationType::delete_;
  if (!deletes) op.timeout = p.timeout();
  op.deadline = op.start_time + (deletes ? node_deletion_timeout(p.machine.spec.deletion) : p.timeout() * timeouts_in(op));
  if (op.drain_start_time == WallTime{}) return;
  op.limits = limits_with(p.machine.spec.deletion, {});
  op.deadline += drain_timeout(*op.limits);
}

// An operation that an older version began has no record, and gets the present values as one.
void follow_timeouts(Pass& p) {
  const bool deletes = p.operation(api::OperationType::delete_) != nullptr;
  if (p.status.operation) extend_while_held(p, *p.status.operation);
  if (!deletes && !p.updating()) return;
  auto& op = *p.status.operation;
  if (op.drain_start_time != WallTime{} && (deletes || p.differs)) follow_limits(p, op);
  if (deletes) return;
  op.deadline += (p.timeout() - op.timeout.value_or(p.timeout())) * timeouts_in(op);
  op.timeout = p.timeout();
}

}  // namespace endstate::machine
