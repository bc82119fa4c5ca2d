// The steps of a rollout, resolved to counts.
#pragma once
#include <string>
#include <vector>

#include "controllers/machine_set/snapshot.hpp"

namespace endstate::machine_set {

struct ResolvedStep {
  Text name;
  std::int64_t target = 0;  // so many machines have the new revision at its end
  // If more machines have failed since the rollout began, the revision is rejected. It is never less than in an earlier step, because
  // failures that were tolerated once must not reject the revision later. The implied step tolerates what the last given one does.
  std::int64_t max_failed = 0;
  const api::RolloutStep* spec = nullptr;  // its pause and analysis; null: of the implied last step
  bool last = false;                       // every machine; new machines get the new revision from here on
};

// Returns at least one step. Counts round up and never fall. A share under 100% is at least one machine, and leaves at least one out. A
// last step of all machines is implied; it is called "rest", or "all" with a partition. Then it leaves that many machines out, and its
// `last` is false.
std::vector<ResolvedStep> resolve_steps(const api::Rollout& rollout, std::int64_t replicas);

std::string hash_of_steps(const api::Rollout& rollout);

// Returns the index of the step that a rollout is at: the step of that name. If an edit has removed it, that is the last step whose target
// is reached already, else the first one. So an edit of the steps never takes a machine back, and never skips a pause that is still ahead.
std::size_t locate_step(const std::vector<ResolvedStep>& steps, const Text& name, std::int64_t reached);

// maxSurge as a count, rounded up; 0 in place.
std::int64_t allowed_surge(const api::Rollout& rollout, std::int64_t replicas);

}  // namespace endstate::machine_set
