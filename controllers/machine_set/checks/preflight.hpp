// The pre-flight checks a release before it touches its first machine. Pure: what no cache holds (whether an artifact's address answers) is
// asked for by queries, and the answers come with the next snapshot.
//
//   ArtifactsReachable  the hosts can download each new artifact (artifacts.hpp)
//   VersionSkew         new kubelets and kube-proxies are not newer than the API server and at most 3 minor versions older
//                       (kubernetes.io/releases/version-skew-policy)
//   ClusterHealthy      the Cluster is Ready. Its machines don't count, because a release must be able to repair a broken set
//   BudgetOpen          the guard would give a permit now or soon: it doesn't refuse for a reason that only a person or time can remove
//   DiskRoom            every host has three times the new artifacts' size free
//   BootOnce            hosts that a new package reboots can boot a kernel once. Skipped if some can't
//
// A version is new if the revision before doesn't name it. The pre-flight never holds up a rollback. A check whose answer isn't known yet
// is Pending; one that can't be made here (file://, reserved names, no size given) is Skipped.
#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "controllers/common/package_change.hpp"
#include "controllers/machine_set/checks/artifacts.hpp"
#include "controllers/machine_set/facts.hpp"
#include "controllers/machine_set/problem.hpp"
#include "controllers/machine_set/snapshot.hpp"
#include "reconcile/plan/guard.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::machine_set {

inline constexpr std::size_t max_domains = 16;  // failure domains whose budget is asked for

struct Preflight {
  std::vector<api::PreflightStatus> checks;   // one each, in the API's order
  std::vector<api::PreflightCheck> skipped;   // by annotation
  std::vector<std::string> unknown;           // names in the annotation that are no checks
  std::optional<Problem> problem;             // why the release may not begin; nullopt: it may
  bool needs_person = false;                  // true: it waits for a person or another change; false: for an answer, or for time to pass
  std::optional<reconcile::Refused> refusal;  // the guard's refusal, if BudgetOpen failed
  std::vector<reconcile::Query> queries;
  std::chrono::milliseconds again = preflight_again;
};

// `from` is the revision before; if it is null, all versions of `to` are new.
Preflight plan_preflight(const MachineSetSnapshot& s, const Revision* from, const Revision& to);

// The first revision of a set has no pre-flight, and neither has one that a set got while it had no machines. So VersionSkew is also
// checked before a machine is created with a revision that none has been in service with.
std::optional<Problem> skew_of_first_machine(const MachineSetSnapshot& s, const Facts& facts, const Revision& revision);

std::string preflight_check_names();  // "ArtifactsReachable, VersionSkew, ..."

// ---- parts, for their tables ----

// Reads a quantity (controllers/common/quantity.hpp) as a number of bytes, rounded up. Returns nullopt if it is negative or no quantity.
std::optional<std::int64_t> parse_bytes(std::string_view quantity);

// Says whether observe must gather what the checks need. If it wrongly says no, the pass that needs it waits for the next one.
bool preflight_is_near(const api::MachineSet& set);

}  // namespace endstate::machine_set
