#include "controllers/guard/trust.hpp"

#include <algorithm>
#include <set>

#include "apis/v1alpha1/guard_ledger.hpp"
#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/guard.hpp"
#include "controllers/common/operation_name.hpp"
#include "controllers/guard/digest.hpp"
#include "controllers/guard/fleet.hpp"
#include "reconcile/plan/guard.hpp"

namespace endstate::guard {

namespace api = v1alpha1;
using namespace std::chrono_literals;
using reconcile::Text, reconcile::WallTime;

namespace {

constexpr auto slack = 60s;  // the operation's start and the ledger's time are from different clocks if the leader changed in between

struct Begun {
  Text id, revision;
  api::OperationType type{};
  std::int64_t attempt = 0;
  WallTime start{};
};

// Returns whether the operation had a grant: its id is the one that the guard would have given it. Creations are left out, because their
// start is from the API server's clock.
bool was_granted(const Begun& begun, const Text& machine_uid) {
  if (begun.type == api::OperationType::create) return false;
  reconcile::PermitRequest request{
      .operation = operation_name(begun.type), .subject_uid = machine_uid, .revision = begun.revision, .attempt = begun.attempt};
  if (begun.id == request.id()) return true;
  // A repair that brought the host a new ClusterInfo was granted as a rotation. Its owner isn't known any more when it has ended.
  request.operation = begun.revision == maintenance_owner ? api::operation::machine_update : api::operation::certificate_rotation;
  return begun.type == api::OperationType::repair && begun.id == request.id();
}

std::vector<Begun> begun_on(const api::Machine& machine) {
  std::vector<Begun> all;
  if (const auto& o = machine.status.operation) all.push_back({o->id, o->revision, o->type, permit_number(*o), o->start_time});
  if (const auto& o = machine.status.last_operation) all.push_back({o->id, o->revision, o->type, permit_number(*o), o->start_time});
  return all;
}

// Looks for an operation that began after the ledger was written, and whose grant the ledger doesn't contain.
std::optional<Distrust> find_newer_operation(const api::GuardLedgerStatus& ledger, const GuardedFleet& fleet) {
  std::set<std::string_view> known;
  for (const auto& g : ledger.grants) known.insert(g.id.view());
  std::optional<Distrust> found;
  fleet.each([&](const GuardedFleet::Member& member) {
    if (found) return;
    const auto& machine = *member.machine;
    for (const auto& begun : begun_on(machine))
      if (begun.start > ledger.time + slack && !known.contains(begun.id.view()) && was_granted(begun, api::identity_of(machine.metadata)))
        found = Distrust{api::reason::ledger_old, "it was written at " + reconcile::format_rfc3339(ledger.time) +
                                                      " and doesn't know the grant by which machine " + machine.metadata.name.str() +
                                                      " began at " + reconcile::format_rfc3339(begun.start)};
  });
  return found;
}

// Looks for a host that works by a grant which neither its Machine nor the ledger knows. Versions that didn't store `seen` didn't record
// claims either, so their ledgers can't be checked.
std::optional<Distrust> find_unknown_work(const api::GuardLedgerStatus& ledger, const GuardedFleet& fleet) {
  if (ledger.seen == api::LedgerSeen{}) return std::nullopt;
  for (const auto& uid : fleet.lost()) {
    const auto& member = *fleet.find(uid);
    const auto of_it = [&](const auto& g) { return g.id == member.lock->id; };
    if (std::any_of(ledger.grants.begin(), ledger.grants.end(), of_it)) continue;
    return Distrust{api::reason::ledger_old, "the host of machine " + member.machine->metadata.name.str() + " is at work by the grant " +
                                                 member.lock->id.str() + ", of which nothing is known: was the meta cluster restored?"};
  }
  return std::nullopt;
}

}  // namespace

void seal(api::GuardLedgerStatus& ledger, WallTime now) {
  ledger.time = std::max<WallTime>(ledger.time, std::chrono::floor<std::chrono::seconds>(now));
  ledger.digest = digest_of(ledger);
}

std::optional<Distrust> find_distrust(const api::GuardLedgerStatus& ledger, const GuardedFleet& fleet) {
  if (ledger.digest.empty() && ledger.time == WallTime{}) return std::nullopt;
  if (!(ledger.digest == digest_of(ledger)))
    return Distrust{api::reason::ledger_edited, "it was changed by someone other than the operator: its digest doesn't match"};
  if (auto found = find_newer_operation(ledger, fleet)) return found;
  return find_unknown_work(ledger, fleet);
}

}  // namespace endstate::guard
