// What plan() is made from, what it comes to, and its limits. Pure data.
#pragma once
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "reconcile/base/result.hpp"
#include "reconcile/base/time.hpp"
#include "reconcile/kube/meta.hpp"
#include "src/agent/state/seen.hpp"
#include "src/agent/state/target.hpp"

namespace endstate::agent {

using reconcile::MonoTime, reconcile::Now;

// Limits of all waits.
inline constexpr std::chrono::seconds look_period{10};     // between two rounds while there is nothing to do
inline constexpr std::chrono::seconds service_settles{2};  // how long a started service must stay active
inline constexpr std::chrono::seconds first_backoff{2}, last_backoff{60}, hopeless_backoff{300};
inline constexpr int fetch_tries = 6;     // after so many failures, a fetch is reported as failed and retried each hopeless_backoff
inline constexpr int service_tries = 30;  // checks, 1 s apart, before a service that doesn't become active has failed
inline constexpr std::size_t max_repairs = 5;
inline constexpr std::chrono::seconds repair_window{3600};
inline constexpr int reboot_tries = 3;
inline constexpr std::chrono::seconds reboot_wait{300};
inline constexpr std::uint64_t reserve_above = 256ULL << 20U;
// If a new agent version was not confirmed in time, it is tried once more after this, because the API server may have been the cause.
inline constexpr std::chrono::seconds trial_again{30};

// State of a slot that is kept only by this process. Losing it does no harm.
struct SlotMemory {
  int failures = 0;  // failures in a row of a fetch, a staging or the attempt's phase
  MonoTime not_before{};
  std::optional<Error> last_error;                         // the last failure
  std::map<std::string, int, std::less<>> probe_failures;  // in a row, by probe
  std::optional<MonoTime> up_since;                        // since when the service has been active
  std::string repair_error;                                // why the last repair failed
};
using Memory = std::map<std::string, SlotMemory, std::less<>>;

enum class Do : std::uint8_t {
  fetch,
  prefetch,
  stage,
  begin,
  drop,
  phase,
  sweep,
  reserve,
  request,
  forget,
  abandon,
  check_boot,
  leave,
  hooks_again
};
struct ConvergeStep {
  Do what{};
  Text slot{};
  Text generation{};                        // stage: id of the new generation
  std::optional<Attempt> attempt{};         // begin
  std::optional<PackageFailure> failure{};  // begin, abandon: to be stored in the slot's record
  std::string request{};                    // request: its id
  std::optional<api::Artifact> artifact{};  // fetch, prefetch
  std::optional<api::Install> patches{};    // the same, if the artifact stands for a PatchPlan
  std::optional<TargetSlot> of{};           // stage: the version to stage, if it isn't the desired one
  Text preparing{};                         // fetch, prefetch, stage, abandon: Preparation::what
  std::vector<std::string> paths{};         // sweep: relative to the state folder
  std::string why{};                        // for the log
};

struct ConvergeInput {
  Now now;
  const Journal& journal;
  const HostTarget& target;
  const Seen& seen;
  const Memory& memory;
};
struct ConvergePlan {
  std::optional<ConvergeStep> step;
  MonoTime again{};  // if there is no step: when to plan again
  std::vector<api::PackageReport> packages;
  std::vector<api::RequestReport> requests;
  std::vector<reconcile::Condition> conditions;  // without times
  bool settled = false;                          // the host is in its desired state
};

}  // namespace endstate::agent
