// Decides what the status says, and when it is written: at most once in a pass, and only if it has changed. A change that is only progress
// is written when it has lasted for a while, so that a machine that comes up fast costs one write.
#include <algorithm>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hardware.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "controllers/machine/pass.hpp"
#include "controllers/model/verdict.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::machine {
namespace {

constexpr std::size_t max_addresses = 32;  // the bound of the field; a kubelet may report more

// "Update to revision 6d5f8c", or "Reboot for its repair".
std::string title_of(const api::Operation& op) {
  if (op.owner == maintenance_owner) return "Drain for maintenance";
  if (op.step) return std::string(reconcile::name_of(*op.step)) + " for its repair";
  return std::string(reconcile::name_of(op.type)) + (op.revision.empty() ? "" : " to revision " + op.revision.str());
}

// For a machine that isn't open for pods, the message says what it waits for.
std::string why_closed(const Pass& p) {
  const auto& op = p.status.operation;
  if (op && op->type != api::OperationType::create) return title_of(*op) + " is under way";
  if (p.in.repair && is_isolated_for_repair(p)) return "Repair " + p.in.repair->metadata.name.str() + " keeps new pods away";
  if (wants_maintenance_drain(p) && !p.machine.metadata.deleting()) return maintenance_of(p.in);
  if (p.status.blocked_by) return p.status.blocked_by->message.str();
  if (p.gates_status != ConditionStatus::true_ && !p.gates.empty()) return p.worst().type.str() + ": " + p.worst().message.str();
  for (const auto& f : p.in.failures)
    if (f.resource && f.resource->plural == "nodes") return "the API server refuses to open the Node: " + f.error.message;
  return "every gate is True: the Node is being opened for pods";
}

void show_node(Pass& p) {
  if (p.in_service && !p.status.node_ref)  // the Node of that uid gets certificates, so it must be known to be this machine's
    p.status.node_ref =
        has_opened_node(p) ? api::UidRef{p.in.node->metadata.name, p.in.node->metadata.uid} : api::UidRef{p.assignment->spec.node_name, {}};
  if (p.node_is == NodeIs::ours && !p.in.node->status.addresses.empty()) {
    p.status.addresses.clear();
    for (const auto& a : p.in.node->status.addresses)
      if (p.status.addresses.size() < max_addresses) p.status.addresses.push_back({a.type, a.address});
  }
  if (find_condition(p.status.conditions, api::condition::scheduling_open)) return;
  const bool open = is_open(p);
  const bool cordoned = open && p.in.node->spec.unschedulable.value_or(false);
  if (cordoned)
    p.condition(api::condition::scheduling_open, ConditionStatus::false_, reason::scheduling_closed,
                "a person closed the node: kubectl uncordon opens it");
  else if (open)
    p.condition(api::condition::scheduling_open, ConditionStatus::true_, reason::scheduling_open);
  else if (p.node_is != NodeIs::ours)
    p.condition(api::condition::scheduling_open, ConditionStatus::false_, reason::waiting_for_node);
  else if (isolated_by_other(*p.in.node))
    p.condition(api::condition::scheduling_open, ConditionStatus::false_, reason::scheduling_closed,
                "isolated by another part of endstate");
  else
    p.condition(api::condition::scheduling_open, ConditionStatus::false_, reason::scheduling_closed, why_closed(p));
}

const api::PackageReport* report_of(const Pass& p, const Text& slot) {
  if (!p.assignment) return nullptr;
  for (const auto& r : p.assignment->status.packages)
    if (r.name == slot) return &r;
  return nullptr;
}

std::optional<api::PackageIdentity> assigned(const Pass& p, const Text& slot) {
  if (p.assignment)
    for (const auto& a : p.assignment->spec.packages)
      if (a.name == slot) return a.version;
  return std::nullopt;
}

void show_packages(Pass& p) {
  if (p.in_service && (!p.assignment || p.outdated)) return;  // the status is the only record of what the host has (outside/restore.cpp)
  // After a restore, the reports are those of the backup until the agent has seen the assignment.
  const bool is_stale = p.in_service && !p.machine.status.operation && !p.packages.observed;
  const auto known = std::exchange(p.status.packages, {});
  for (const Package& package : p.in.packages) {
    api::MachinePackageStatus s;
    s.name = package.slot;
    const auto have = assigned(p, package.slot);
    if (package.version && have && have->uid == api::identity_of(package.version->metadata))
      s.desired = have;
    else if (package.version)
      s.desired = api::PackageIdentity{
          package.name, api::identity_of(package.version->metadata), {}};  // the digest is computed when it is assigned
    const auto* report = report_of(p, package.slot);
    if (report) {
      s.actual = report->actual;
      s.reason = report->reason;
      s.message = report->message;
      s.attempts = report->attempts;
    }
    const auto at = is_stale ? std::ranges::find(known, s.name, &api::MachinePackageStatus::name) : known.end();
    if (at != known.end() && at->actual) s.actual = at->actual;
    const bool silent = p.assignment && p.in.agent_silence && p.silent();
    const bool waiting = report && p.assignment && (p.differs || !p.packages.observed);
    s.state = silent    ? api::PackageState::unknown
              : waiting ? api::PackageState::waiting
              : report  ? report->state
                        : api::PackageState::pending;
    p.status.packages.push_back(std::move(s));
  }
}

// The revision that the machine has now, for the rollout of its set. The last operation alone doesn't say it: if that was superseded
// because the old revision was requested again, the machine has stayed as it was.
void show_revision(Pass& p) {
  const auto& last = p.status.last_operation;
  const bool bad = last && (last->result == api::OperationResult::failed || last->result == api::OperationResult::lost);
  if (!p.assignment || p.outdated) return;
  const auto& assigned_revision = p.assignment->spec.revision;
  // A set lets a machine go to the revision that it has, also during a pause or after an abort. So a reboot must not be owed.
  const bool is_there = p.packages.ready && !resumes_reboot(p);
  if (p.in_service && p.status.revision.empty() && !p.machine.status.node_ref && is_there)
    p.status.revision = assigned_revision;  // the status was lost
  const bool ends_order = p.machine.status.operation && p.machine.status.operation->step;
  if (p.differs || p.status.operation || (ends_order && package_needs_boot(*p.assignment))) return;
  if (bad && last->revision == assigned_revision)
    p.status.revision = {};
  else if (p.packages.observed && p.packages.failed.empty() && (is_there || !p.status.revision.empty()) &&
           (assigned_revision == p.revision || node_follows_spec(p)))
    p.status.revision = p.revision;
}

// Like the boot id, this number is only added to a status that is written anyway.
void show_sequence(Pass& p) {
  if (p.assignment && !p.outdated && !(p.status == p.machine.status)) p.status.assignment_sequence = p.assignment->spec.sequence;
}

// Returns whether the host has still to reboot. A request stays in the list when it is done.
bool reboot_requested(const api::HostAssignment& a) {
  const auto is_over = [&](const Text& id) {
    return std::any_of(a.status.requests.begin(), a.status.requests.end(), [&](const api::RequestReport& r) {
      return r.id == id && (r.state == api::RequestState::done || r.state == api::RequestState::failed);
    });
  };
  return std::any_of(a.spec.requests.begin(), a.spec.requests.end(),
                     [&](const api::HostRequest& r) { return r.type == api::RequestType::reboot && !is_over(r.id); });
}

// Counts the unexpected reboots since the machine got its revision, because the rollout of its set judges the revision by them. A reboot
// during an operation belongs to that operation (a package may need one). This must come last: a boot id that wasn't known yet is no reason
// to write the status, so it is only added to a status that is written anyway.
void show_boot(Pass& p) {
  const auto& before = p.machine.status;
  if (!(p.status.revision == before.revision)) p.status.restarts = 0;
  if (!p.assignment || p.outdated || !p.assignment->status.agent || p.status.operation) return;
  const auto& boot = p.assignment->status.agent->boot_id;
  if (boot.empty() || before.boot_id == boot) return;
  const bool settled = !before.operation && !before.boot_id.empty() && p.status.revision == before.revision;
  if (settled && !reboot_requested(*p.assignment) && maintenance_of(p.in).empty()) ++p.status.restarts;
  if (before.boot_id.empty() && p.status == before) return;
  p.status.boot_id = boot;
}

struct ConditionVerdict {
  ConditionStatus status;
  std::string_view why;
  std::string message;
};

ConditionVerdict readiness(const Pass& p) {
  const auto no = ConditionStatus::false_;
  const bool deleting = p.status.operation && p.status.operation->type == api::OperationType::delete_;
  if (deleting) return {no, reason::deleting, {}};  // until the deletion is granted, the machine stays in service
  if (p.status.phase == api::MachinePhase::failed && p.status.blocked_by)
    return {no, p.status.blocked_by->reason.view(), p.status.blocked_by->message.str()};
  if (!p.in.host)
    return {no,
            p.status.blocked_by ? p.status.blocked_by->reason.view()
            : p.resolved        ? reason::progressing
                                : p.unresolved_reason,
            p.status.blocked_by ? p.status.blocked_by->message.str()
            : p.gates.empty()   ? std::string()
                                : p.packages_ready().message.str()};
  const auto& op = p.status.operation;
  if (op && op->type != api::OperationType::create) return {no, reason::progressing, title_of(*op)};
  if (p.gates_status == ConditionStatus::true_) {
    if (p.in_service && is_open(p)) return {ConditionStatus::true_, reason::ready, {}};
    if (p.status.node_ref && is_open(p)) return {ConditionStatus::true_, reason::ready, {}};
    if (p.node_is == NodeIs::ours && isolated_by_other(*p.in.node)) return {no, reason::scheduling_closed, why_closed(p)};
    if (stays_isolated(p)) return {no, reason::scheduling_closed, why_closed(p)};
    return {no, p.status.blocked_by ? p.status.blocked_by->reason.view() : reason::progressing, why_closed(p)};
  }
  // A machine that has never been in service is not Unknown but False, because it isn't ready yet.
  const bool unknown = p.gates_status == ConditionStatus::unknown && p.in_service;
  // The pods of a Node that isn't Ready aren't Ready either, which is only its effect.
  const bool is_effect = p.in_service && p.worst().reason == reason::waiting_for_pod && p.node_ready().status != ConditionStatus::true_;
  const Gate& cause = is_effect ? p.node_ready() : p.worst();
  return {unknown ? ConditionStatus::unknown : no, cause.reason.view(), cause.type.str() + ": " + cause.message.str()};
}

void summarize(Pass& p) {
  const ConditionVerdict ready = readiness(p);
  p.condition(api::condition::ready, ready.status, ready.why, ready.message);
  const bool failed = p.status.phase == api::MachinePhase::failed;
  const bool no_package = !p.resolved && p.differs;
  const auto* held = held_drain(p.status);
  const bool stalled = held || failed || no_package || (!p.resolved && !p.assignment);
  if (held) {
    p.condition(api::condition::stalled, ConditionStatus::true_, reason::drain_held, held->message.str());
  } else if (stalled) {
    const bool package = !p.resolved && (no_package || !p.assignment);
    const auto& last = p.status.last_operation;
    // The Job that was refused may have run since.
    const bool is_last_cause =
        failed && last && !last->reason.empty() && last->reason != reason::validation_refused && !p.status.blocked_by;
    const std::string_view why = package ? p.unresolved_reason : is_last_cause ? last->reason.view() : ready.why;
    p.condition(api::condition::stalled, ConditionStatus::true_, why,
                package ? p.packages_ready().message.view() : std::string_view(ready.message));
  } else {
    p.condition(api::condition::stalled, ConditionStatus::false_, reason::not_stalled);
  }
  const bool busy =
      !stalled && (p.status.operation || p.machine.metadata.deleting() || ready.status != ConditionStatus::true_ || p.differs);
  p.condition(api::condition::reconciling, busy ? ConditionStatus::true_ : ConditionStatus::false_,
              busy      ? reason::progressing
              : stalled ? ready.why
                        : reason::up_to_date);
}

bool is_early(api::MachinePhase phase) {
  return phase == api::MachinePhase::pending || phase == api::MachinePhase::provisioning || phase == api::MachinePhase::joining;
}

ConditionStatus status_of(const api::MachineStatus& s, std::string_view type) {
  const auto* c = find_condition(s.conditions, type);
  return c ? c->status : ConditionStatus::false_;
}

std::optional<api::Operation> lock_of(const api::MachineStatus& s) {
  if (!s.operation || s.operation->type == api::OperationType::create) return std::nullopt;
  auto lock = *s.operation;
  lock.timeout.reset();  // an operation of an older version gets these, which is no news unless they move the deadline
  lock.limits.reset();
  return lock;
}

// For progress of an operation that the status shows already. Most updates end within this time, and so cost two writes of the status.
constexpr std::chrono::milliseconds update_settle{20'000};

// For the message of a machine that waits for its creation. Thousands may wait, and it counts those that are under way.
constexpr std::chrono::milliseconds waiting_settle{120'000};

// Returns how many times longer mere progress waits, so that its writes don't grow with the number of machines that have some to report.
// Otherwise 10,000 machines that wait for their creation would keep the API server from creating any.
std::int64_t crowd_factor(const Pass& p) {
  constexpr std::int64_t few = 200;
  if (!p.in.cluster || !p.in.cluster->status.machines) return 1;
  const auto& counted = *p.in.cluster->status.machines;
  return std::max<std::int64_t>(1, (counted.replicas - counted.ready_replicas) / few);
}

std::chrono::milliseconds settle(const api::MachineStatus& before, const api::MachineStatus& after, std::int64_t crowd) {
  const bool step = before.phase != after.phase && !(is_early(before.phase) && is_early(after.phase));
  const auto differs = [&](std::string_view type) { return status_of(before, type) != status_of(after, type); };
  if (step || lock_of(before) != lock_of(after) || before.last_operation != after.last_operation || before.revision != after.revision ||
      before.last_order != after.last_order || before.restarts != after.restarts || before.owned != after.owned ||
      before.node_ref != after.node_ref || differs(api::condition::ready) || differs(api::condition::stalled) ||
      differs(api::condition::paused) || differs(api::condition::scheduling_open) || differs(api::condition::deleting) ||
      differs(api::condition::cordoned))
    return {};
  const auto maintenance = [](const api::MachineStatus& s) {
    const auto* c = find_condition(s.conditions, api::condition::maintenance);
    return c ? c->reason : Text();
  };
  if (!(maintenance(before) == maintenance(after)) || before.host_generation != after.host_generation) return {};
  if (!before.host_address.empty() && !(before.host_address == after.host_address)) return {};  // the next edit is told by it
  if (!same_signs(before.signs, after.signs)) return {};  // repairs wait for them, and their times begin when they are stored
  // An open node is closed when a gate has been False for some time, so the transition must be written at once. Under a lock no node is
  // closed, and the status says already that the machine isn't Ready.
  const bool locked = lock_of(after).has_value();
  for (const Condition& c : after.conditions)
    if (after.node_ref && !locked && differs(c.type)) return {};
  // Another cause is written soon. A change within the message, such as from "7 are under way" to 8, counts as progress.
  const auto cause = [](const api::MachineStatus& s) {
    return s.blocked_by ? s.blocked_by->kind.str() + "/" + s.blocked_by->name.str() + "/" + s.blocked_by->reason.str() : std::string();
  };
  // A refusal of the API server must be stored before the write is tried again, because until the next answer the plan knows it only from
  // the status.
  const auto by_api_server = [](const api::MachineStatus& s) {
    const std::string_view why = s.blocked_by ? s.blocked_by->reason.view() : std::string_view();
    return why == reason::node_refused || why == reason::drain_blocked || why == reason::eviction_refused ||
           why == reason::node_deletion_blocked;
  };
  if (by_api_server(after) && before.blocked_by != after.blocked_by) return {};
  const bool has_begun = is_early(after.phase) && after.operation && !after.blocked_by;  // the creation: it may be over in a moment
  if (cause(before) != cause(after) && !has_begun) return refusal_settle;
  if (after.phase == api::MachinePhase::pending && after.blocked_by) return waiting_settle * crowd;
  const bool is_shown = locked || (has_begun && before.operation && !before.blocked_by);
  return std::min((is_shown ? update_settle : progress_settle) * crowd, waiting_settle);
}

}  // namespace

void finish_status(Pass& p) {
  if (p.in.host && !find_condition(p.status.conditions, api::condition::host_claimed))
    p.condition(api::condition::host_claimed, ConditionStatus::true_, reason::claimed,
                p.in.host->metadata.deleting() ? "the Host is being deleted: it goes when this machine has gone" : "");
  show_node(p);
  show_cordon(p);
  if (!find_condition(p.status.conditions, api::condition::maintenance)) show_maintenance(p);
  show_edits(p);
  show_packages(p);
  show_revision(p);
  summarize(p);
  show_boot(p);
  show_sequence(p);
}

std::chrono::milliseconds settle_for(const Pass& p) { return settle(p.machine.status, p.status, crowd_factor(p)); }

}  // namespace endstate::machine
