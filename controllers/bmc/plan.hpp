// The plan for the power of one Host. Pure. The desired power state follows from the lock of the Host's Machine: an operation with byBMC
// switches the Host off and on (Reboot), off (Evict with OutOfService), or off and on with one boot from the network (Reinstall).
//
// Each pass reads the present power state and does one step towards the desired one, so that a lost answer does no harm:
//
//   ForceOff until Off is read  ->  boot override, for Reinstall  ->  On until On is read  ->  Done
//
// If Off is never read after ForceOff, the Host may be off all the same, because some BMCs always report On. So it gets one On when the
// operation fails.
//
// Evict ends when Off is read twice after the BMC has accepted ForceOff, or has refused it while it reported Off. So ForceOff is sent at
// least once, also if the first reading is Off already.
//
// Done means that the BMC has done its part. Whether the Host has booted, or has enrolled again, is for the machine loop to see.
//
// A request that changes the power is a guarded action with the Machine's own permit: the same request gets the same grant, which costs
// nothing. Before each such request, the System must be the Host (redfish.hpp: mismatch), and the Host's status is stored at the version
// that was read. So a leader with an old cache sends nothing, and the status says how far the operation is before the power changes.
// ForceRestart and PowerCycle are never used, because nobody could tell whether they were carried out.
//
// While the cluster can't be seen, no Host is switched off or installed. But On is sent, because the API server may run on that Host.
//
// The power is also read, once a minute, while a Machine in service has a silent agent, or its Host was off when it was last read. BMCs
// aren't asked otherwise: 10,000 of them cost nothing while all is well.
#pragma once
#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "controllers/bmc/redfish.hpp"
#include "reconcile/cache/view.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::bmc {

inline constexpr std::chrono::seconds look_again{5}, look_while_ill{60};
inline constexpr std::chrono::seconds off_again{10};      // from ForceOff to the first reading that counts, and then to the second one
inline constexpr std::chrono::seconds unchanged_for{60};  // after this the request is sent again, 3 times in all; then PowerUnchanged
inline constexpr std::chrono::seconds after_failure{15};  // until a request is repeated that got an error or no answer
inline constexpr std::chrono::seconds fresh_for{20};      // a request follows only from a younger reading
// The result is stored so long before the operation's deadline, because then the machine loop ends it with the reason. A Host isn't
// switched off if there is less time left to switch it on again. Both are a quarter of the operation's time if that is less.
inline constexpr std::chrono::seconds report_before{10}, on_again_before{60};
inline constexpr std::size_t max_requests = 3;  // of one ResetType in one operation, by one leader

struct BmcSnapshot {
  reconcile::Ref<api::Host> host;        // never null
  reconcile::Ref<api::Machine> machine;  // that has the Host; null: none
  reconcile::Ref<api::Cluster> cluster;  // of that Machine; null: none
  std::vector<std::string> ranges;       // --bmc-ranges of this operator; empty: it calls no BMC
  // By Query::id, which is the URL: so an answer from a former address is never used.
  std::map<std::string, reconcile::Fact, std::less<>> facts;
  std::vector<reconcile::Outcome> failures;  // of the last pass
  reconcile::Now now{};
  // When the BMC accepted requests of this leader, by Action::mark, and when one failed last.
  std::map<std::string, reconcile::MonoTime, std::less<>> accepted;
  std::optional<reconcile::MonoTime> failed;
  reconcile::Sight sight{.seen = true};  // of the cluster
  std::vector<api::BlindGap> gaps;       // when the cluster couldn't be seen (common/elapsed.hpp)
};

// Returns the operation in progress if a BMC must carry it out, or null.
const api::Operation* operation_by_bmc(const api::Machine& machine);
// Returns whether the plan has anything to do. If not, no plan is needed.
bool needs_plan(const BmcSnapshot& s);

reconcile::Plan plan(const BmcSnapshot& s);

// The part of a Host's status that belongs to this loop.
struct HostBmcStatus {
  std::optional<api::BmcStatus> bmc;
  friend bool operator==(const HostBmcStatus&, const HostBmcStatus&) = default;
};
consteval auto describe(const HostBmcStatus*) {
  return reconcile::object("The part of a Host's status about its BMC.",
                           reconcile::field<&HostBmcStatus::bmc>("bmc", "What the BMC says."));
}

}  // namespace endstate::bmc
