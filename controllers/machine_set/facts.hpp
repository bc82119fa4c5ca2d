// Facts: the set's machines, judged once a pass in O(n). All other plans of this folder read these and never a Machine's status again.
//
// They add to the machine's verdict (controllers/model/verdict.hpp) what concerns revisions: status.revision (the revision that it has
// reached); status.lastOperation {revision, result, endTime}; hostRef, nodeRef.
#pragma once
#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

#include "controllers/machine_set/revisions.hpp"
#include "controllers/machine_set/snapshot.hpp"
#include "controllers/model/verdict.hpp"

namespace endstate::machine_set {

struct MachineFact {
  const api::Machine* machine = nullptr;
  const api::Machine* like = nullptr;  // one with the same labels, annotations, packages, gates, taints and limits; perhaps itself
  Text revision;                       // whose packages and gates its spec has; empty: of no known revision (it was edited by hand)
  MachineVerdict verdict{};
  std::int64_t restarts = 0;  // of its host, since it has reached that revision
  bool deleting = false, delete_first = false, protected_ = false, paused = false;
  std::string_view volume_claim{};  // of a local volume on its node
  bool has_host = false;
  bool reachable = false;        // has a host, and its agent isn't silent
  bool ready = false;            // condition Ready is True; Unknown is not
  bool unseen = false;           // its verdict is Unknown: it may work or not
  bool available = false;        // Ready for minReadySeconds
  bool in_flight = false;        // an operation is under way
  bool settled = false;          // no operation is under way, and it has reached the revision that its label names
  bool steady = false;           // available, settled and not ailing; an update of it takes one of maxUnavailable, unless it is cordoned
  bool has_node = false;         // it was in service once
  bool cordoned = false;         // by somebody else: it takes no pods, so it uses up maxUnavailable
  bool was_unavailable = false;  // when it got the revision of its spec
  bool has_faults = false;       // by the rules of a RepairPolicy
  bool ailing = false;           // it got such a fault with the revision that is being rolled out
  bool ill = false;              // the fault has lasted as long as a rule asks for
};

struct Facts {
  std::vector<MachineFact> live, deleting;
  std::int64_t ready = 0, available = 0, steady = 0;   // of the live ones
  std::int64_t cordoned = 0;                           // of the steady ones
  std::int64_t unknown = 0;                            // live ones that were in service, and whose Ready is Unknown for any reason
  std::int64_t waiting = 0;                            // live ones that wait for their turn to be created
  std::optional<std::chrono::seconds> next_available;  // when the next one will have been Ready for minReadySeconds, or becomes ill
  const api::Machine* held = nullptr;                  // the first whose drain waits beyond its time limit
  std::int64_t total() const { return static_cast<std::int64_t>(live.size() + deleting.size()); }
  std::int64_t live_count() const { return static_cast<std::int64_t>(live.size()); }
};

Facts judge(const MachineSetSnapshot& s, const Revisions& revisions);

// Says whether the machine was unavailable when it got the revision of its spec, and hasn't been available with it since.
bool was_never_well(const MachineFact& f);

// How a machine is doing with the revision that it has or is to get.
enum class Standing : std::uint8_t {
  good,       // it has the revision, and is available
  pending,    // it isn't available with the revision yet, and may still become so
  unhealthy,  // it has the revision, and isn't available now, or is ill
  failed,     // it was available before, and the update failed: that speaks against the revision
  lost,       // its host was lost during the update: the rollout pauses, but the revision isn't rejected
  ignored,    // it was unavailable before, so it says nothing about the revision
  resting,    // it has the revision, and its Host is in maintenance: it says nothing now, but keeps its place in the step
};
struct Window {
  WallTime since{};        // earlier failures don't count: they belong to another rollout, or the revision is tried again
  WallTime lost_since{};   // earlier losses don't count: a user has promoted the rollout in spite of them
  bool creations = false;  // type Recreate: a failed creation is a failed attempt too
  bool canaries = false;   // the first of several steps: a machine that was unavailable may have to judge the revision (tally_of)
};

// A RevisionTally counts how the live machines that have a revision are doing with it.
struct RevisionTally {
  std::array<std::int64_t, 7> by_standing{};
  std::int64_t at = 0;                  // machines that have it
  std::int64_t restarts = 0;            // of their hosts, since they got it
  std::int64_t were_unavailable = 0;    // when they got it
  const MachineFact* failed = nullptr;  // the first one, for messages
  const MachineFact* lost = nullptr;
  const MachineFact* unhealthy = nullptr;
  const MachineFact* resting = nullptr;
  std::int64_t operator[](Standing x) const { return by_standing[static_cast<std::size_t>(x)]; }
  std::int64_t counted() const { return at - (*this)[Standing::ignored]; }  // machines that take a place in a step
};
RevisionTally tally_of(const Facts& facts, const Text& revision, const Window& window);

}  // namespace endstate::machine_set
