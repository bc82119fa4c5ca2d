// An operation's id never repeats. Otherwise new work would inherit the drain, the end or the failure of earlier work.
//
// The id is a hash with a number in it. That must stay the same while the operation waits for its permit, and must rise after it, also if
// the status is lost or restored.
#include <algorithm>

#include "controllers/machine/pass.hpp"

namespace endstate::machine {
namespace {

// An operation that has reached the host has raised the assignment's sequence, which the agent keeps, too. One that hasn't is only in the
// status, and a status that is made again is younger than it. Both count seconds.
std::int64_t next_number(const Pass& p) {
  const auto& status = p.machine.status;
  auto made = p.now;
  for (const auto& condition : status.conditions) made = std::min(made, condition.last_transition_time);
  std::int64_t highest = std::chrono::floor<std::chrono::seconds>(made).time_since_epoch().count();
  if (p.assignment) highest = std::max(highest, highest_sequence(*p.assignment));
  if (status.operation) highest = std::max(highest, permit_number(*status.operation));
  if (const auto& last = status.last_operation)  // not every kind of operation has a number
    highest =
        std::max({highest, permit_number(*last), std::chrono::floor<std::chrono::seconds>(last->start_time).time_since_epoch().count()});
  return highest + 1;
}

}  // namespace

api::Operation next_operation(const Pass& p, api::OperationType type, std::string_view owner, std::string_view revision) {
  const auto& last = p.machine.status.last_operation;
  // On a failed machine, a maintenance's drain leaves no number behind. But each maintenance is an edit of the Host.
  const auto edits = owner == maintenance_owner ? p.in.host->metadata.generation.value_or(0) : 0;
  api::Operation op{.type = type,
                    .owner = owner,
                    .revision = revision,
                    .attempt = last && last->type == type && last->revision == revision ? last->attempt + 1 : 0,
                    .start_time = p.now,
                    .number = next_number(p) + edits};
  op.id = p.request(operation_name(op), revision, *op.number).id();
  return op;
}

// A creation has no lock in the status. If the status doesn't know its earlier attempts, the grant of the assignment tells their number.
std::int64_t creation_attempt(const Pass& p) {
  constexpr std::int64_t most_forgotten = 64;
  const auto& last = p.status.last_operation;
  const auto counted = last && last->type == api::OperationType::create ? last->attempt + 1 : 0;
  if (!p.assignment || (last && last->id == p.assignment->spec.grant_id)) return counted;
  for (auto request = p.request(api::operation::machine_create, {}, counted); request.attempt < counted + most_forgotten; ++request.attempt)
    if (p.assignment->spec.grant_id == request.id()) return request.attempt;
  return counted;
}

}  // namespace endstate::machine
