// The input of the plan for a Host's power (plan.hpp), and the limits of its waits. Pure.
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
inline constexpr std::size_t max_requests = 3;                   // of one ResetType in one operation, by one leader
inline constexpr std::int64_t max_overrides = 4, max_undos = 3;  // requests to set the boot override, and further ones to take it back
inline constexpr std::chrono::minutes off_unseen_for{10};  // a Host that is off waits so long for the sight of its cluster to be installed
inline constexpr std::chrono::hours on_due_for{24};        // then a Host that couldn't be switched on is left to a person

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
  bool is_check_due = false;             // and it is this Host's turn (check.hpp)
  bool is_check_repeated = false;        // with the settings that have failed before
};

// Returns the operation in progress if a BMC must carry it out, or null.
const api::Operation* operation_by_bmc(const api::Machine& machine);
// Returns whether the BMC is read for the sake of the Host's power. Then it isn't read for a check.
bool is_power_wanted(const BmcSnapshot& s);
bool is_watched(const BmcSnapshot& s);  // whether the power is read although no operation asks for it
bool is_on_due(const api::Host& host);

}  // namespace endstate::bmc
