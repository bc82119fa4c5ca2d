// A probe of a step: a Job in the business cluster that must succeed. Its whole state is a ProbeStatus. The Job's name is made of set,
// revision, step and probe; its annotation and uid tell it from the Job of an earlier attempt.
#pragma once
#include <string>

#include "controllers/machine_set/snapshot.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::machine_set {

// The step and the analysis that a probe belongs to.
struct ProbeSite {
  const api::MachineSet& set;
  const std::string& connection;  // of the business cluster
  Text revision, step;
  WallTime begun{};                        // when the analysis began; a Job of an earlier one doesn't count
  const std::vector<api::BlindGap>& gaps;  // when that cluster couldn't be seen; this time doesn't count for the timeout
};

// "<set>-<hash>", at most 63 characters: a Job's name is a label of its pods.
std::string job_name(const ProbeSite& site, const Text& probe);
// Returns the Query::id for the probe's Job. With the other prefixes it is the id for that Job's pods (at most 5), and for the events that
// say why there are none.
std::string probe_query(const Text& step, const Text& probe);
inline constexpr std::string_view job_prefix = "probe/", pods_prefix = "probe-pods/", events_prefix = "probe-events/";
// Reads the API server's messages from the answer about the events.
std::vector<std::string> read_failed_creates(const std::string& body);

// Returns whether it is known that no pod of the Job has run. Then the Job's result says nothing about the revision.
bool never_ran(const api::ProbeStatus& status);

// Makes the Job from the user's template, with our labels and our annotation.
reconcile::Result<std::string> job_of(const ProbeSite& site, const api::JobProbe& probe, const std::string& attempt);

struct ProbePlan {
  std::vector<reconcile::Query> queries;
  std::vector<reconcile::Action> actions;
  std::string unreadable;  // the timeout is over and the result can't be found out: why; else empty
  bool waits = false;      // no pod has run yet; status.message says why
};
// Goes on with a running probe in one pass. `seen` is the answer to the last query, and `refusal` says why the last creation was refused;
// both may be null.
//
// The probe has passed when its Job is Complete. It has failed when the Job has failed, isn't done in time, was deleted twice or is
// invalid. It is neither while the Job can't be read, can't be created for a reason that may pass, or has never run a pod (because of a
// quota, too little room or a missing image).
ProbePlan advance_probe(const ProbeSite& site, const api::JobProbe& probe, const JobSeen* seen, const reconcile::Error* refusal,
                        WallTime now, api::ProbeStatus& status);

}  // namespace endstate::machine_set
