// The analysis of a step. Its checks and probes run when its machines are available and its pause is over; the health of the updated
// machines counts from the step's beginning. Pure. The whole state is RolloutStatus::analysis, so a restarted operator goes on from there.
//
// The result of a check or probe is final. If the steps are edited, removed checks are dropped and new ones start. A check that was
// Inconclusive starts again, because the edit may have fixed it.
#pragma once
#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "controllers/machine_set/snapshot.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::machine_set {

struct AnalysisPlan {
  enum class Result : std::uint8_t {
    running,
    passed,
    failed,        // speaks against the revision
    inconclusive,  // a person must decide, unless it gets better by itself (the source appears, the cluster answers again)
  };
  Result result = Result::running;
  Text reason;          // of all but passed
  std::string message;  // for people
  Text kind, name;      // the object that it waits for; may be empty
  std::vector<reconcile::Query> queries;
  std::vector<reconcile::Action> actions;
  std::optional<std::chrono::seconds> again;
};

bool has_analysis(const api::RolloutStep& step);                   // checks or probes
bool has_begun(const std::optional<api::AnalysisStatus>& status);  // the checks and probes, not only the health

// Goes on with the analysis in one pass. `edited` says that the steps have changed since the status was written.
AnalysisPlan advance_analysis(const MachineSetSnapshot& s, const api::RolloutStep& step, const Text& revision, bool edited,
                              api::AnalysisStatus& status);

// Starts Inconclusive checks again, because a user asked for it. Returns false if there were none.
bool restart_analysis(std::optional<api::AnalysisStatus>& status, WallTime now);

// Judges the machines that have the revision: `unhealthy` of the `updated` ones were available with it and no longer are, and their hosts
// have restarted `restarts` times. Returns a message if that is more than the step's `health` allows.
std::optional<std::string> judge_health(const api::RolloutStep& step, std::int64_t unhealthy, std::int64_t updated, std::int64_t restarts);

// Copies the results into the history.
void record_analysis(api::StepRecord& record, const std::optional<api::AnalysisStatus>& status);

}  // namespace endstate::machine_set
