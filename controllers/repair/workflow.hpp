// The progress of one Repair: from its stored status and its Machine to the new status. Pure, and all state is stored, so an operator that
// is killed at any point goes on from there.
//
//   Held         waits: blockedBy says for what. The next order is due, or was given and isn't permitted yet
//   Running      the Machine carries out the order (its operation has the order's id as revision), or its signs must go now
//   NeedsHuman   no step is left, or the next one isn't allowed. `release` goes on; if the signs go, it ends anyway
//   Recovered    the Machine has had none of the signs for verifySeconds
//   Replaced     its Machine is gone after the order Replace
//   Cancelled    by a user, or its Machine is gone for another reason
//
// Isolate is an order without a lock and a number. It ends when the Machine reports the taint, and then status.isolated keeps that on the
// Node until Reopen or a final phase.
//
// While the signs are gone, nothing is ordered: the Repair waits until they have stayed away for long enough, or come back. Once a step has
// touched the Machine, its readiness gates must be True, too. If a user has asked for the repair, a step other than Isolate, Evict and
// Reopen must have been tried before that.
//
// An order may wait for hours until the guard permits it. Until the Machine begins, it is judged in each pass like a new one, and is taken
// back if the signs have gone or something holds it. If the Machine begins at that very moment, the order stands. The same holds for the
// order Replace if the set deletes the Machine then.
#pragma once
#include <chrono>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "controllers/repair/snapshot.hpp"

namespace endstate::repair {

struct Case {
  const api::Repair& repair;
  const api::Machine* machine = nullptr;  // the one that has the uid of spec.subject; null: it is gone
  const api::Host* host = nullptr;        // that it has; null: none, or it is not known
  const std::vector<api::BlindGap>& gaps;
  WallTime now{};
  const api::RepairRule* rule = nullptr;  // as its policy has it now; null: it is gone
};

struct Note {  // an event about the Repair, and about its Machine
  bool warning = false;
  Text reason, action;
  std::string text;
};

struct RepairProgress {
  explicit RepairProgress(const Case& c);

  api::RepairStatus status;
  // The step for which an order is due, or was given and isn't begun yet: plan.cpp asks what holds it (holds.hpp), and then calls
  // give_order() or hold().
  std::optional<api::RepairStepType> due;
  std::vector<Note> notes;
  std::optional<std::chrono::microseconds> again;  // when time alone changes something
};

// Only does what doesn't depend on how the Machine is: a user may acknowledge and cancel the Repair, also while the Cluster can't be seen.
// The Repair also ends if its Machine is gone.
RepairProgress hear_user(const Case& c);

// Goes on as far as possible without a new order. Steps that touch nothing (Reopen, HardwareRepair, Escalate) are done at once.
RepairProgress advance(const Case& c);

// Gives the order for the step that is due. Its id is "<first 8 digits of the Repair's uid>-<number>": no other order ever has it. An
// order that isn't begun yet stays as it is.
void give_order(const Case& c, RepairProgress& progress);
// The Repair stays Held, and an order that isn't begun yet is taken back. A hold keeps the time at which it began as long as its reason is
// the same. After 24 hours in the phase Held a person must decide, and at once if `by.since` is as long ago: then the Machine was held
// before it had a Repair.
void hold(const Case& c, RepairProgress& progress, api::BlockedBy by);
// Returns what the Repair waits for if nobody can say whether its Machine is still ill: only alerts are left of the signs that led to it,
// and their source doesn't answer. A repair that a user has asked for goes on.
std::optional<api::BlockedBy> wait_for_alerts(const api::Repair& repair, const api::Machine& machine);
// A person must decide: with an event, and with the annotation on the Host if that person must work on the hardware. But if nobody can say
// whether the Machine is still ill, the Repair is Held first, and the person is called after 24 hours.
void call_person(const Case& c, RepairProgress& progress, api::BlockedBy why);

// For a Repair that needs a person already: these signs have come since then. An acknowledgement ends, as with each new call.
void call_again(const Case& c, RepairProgress& progress, const std::vector<api::MachineSign>& signs);

// The Repair ends in that phase, which must be a final one. An order that the Machine has begun is finished by the machine loop, and then
// nothing follows.
void end_case(const Case& c, RepairProgress& progress, api::RepairPhase phase, std::string_view why);

// Returns a BlockedBy whose time isn't set yet: hold() and call_person() do that. The message is cut to the length that the API allows.
api::BlockedBy blocked_by(std::string_view kind, std::string_view name, std::string_view why, std::string_view message);

// Returns whether an operation of the Machine belongs to this Repair, whatever its status says: the write of an order may be newer than the
// cache.
bool is_order_of(const api::Repair& repair, const api::Operation& operation);

// Returns whether the Machine may still begin an order that was taken back, because the guard had been asked before. It can be true for a
// moment too long, but never too short.
bool may_begin_late(const api::Repair& repair, const api::Machine& machine, WallTime now);

// Returns whether `release` lets the Repair try its present step, and not the next one: that step only waits, or a limit or something
// missing was in the way. The steps after it may need it: a Reboot after an Evict that was left out stops all pods of the Node.
bool is_step_pending(const api::RepairStatus& status);

// Returns whether the Machine has begun a step of this Repair. RepairLimits count no other Repairs: an order that was never permitted, as
// during a freeze window, or that nobody could carry out, does nothing to the Machine. Isolate and Reopen only concern new pods.
bool has_treated(const api::RepairStatus& status);
inline bool has_treated(const api::Repair& repair) { return has_treated(repair.status); }
// The same, but an order in progress counts, too. From then on the Machine is well only if its readiness gates are True.
bool has_touched(const api::RepairStatus& status);
// The same, but an isolation counts, too. Such a Repair must be able to finish.
inline bool has_begun(const api::RepairStatus& status) { return status.isolated || has_touched(status); }
// Returns whether the Repair has taken the pods off the Machine, and perhaps its power, and the next step may give them back.
bool owes_return(const api::RepairStatus& status);

// Returns the operation of the Machine that says how its last order has ended, if it has had one since its last update.
const api::LastOperation* last_order_of(const api::Machine& machine);

}  // namespace endstate::repair
