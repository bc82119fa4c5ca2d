// Reads the state and output of the Jobs with etcdctl (child_jobs.hpp). Pure.
#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "controllers/cluster/hosted/children/children.hpp"
#include "controllers/cluster/hosted/children/found.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::cluster {

enum class JobState : std::uint8_t { running, complete, failed };
JobState state_of(const reconcile::Job& job);
WallTime ended_at(const reconcile::Job& job);  // returns when it completed or failed; zero if it is running
std::string_view operation_of(const reconcile::Job& job);

const reconcile::Job* find_job(const HostedFacts& facts, std::string_view name);
const reconcile::Pod* pod_of(const HostedFacts& facts, const reconcile::Job& job);  // returns its newest pod, or null

std::string last_line(std::string_view text);  // at most 512 characters
// Returns why a Job failed, for users: the last output of its container, or Kubernetes' message if there is none.
std::string failure_of(const HostedFacts& facts, const reconcile::Job& job);
// Returns the state of the first container that waits for another reason than its normal start, or null.
const reconcile::Waiting* stuck_container(const reconcile::Pod& pod);
// Returns why a pod doesn't start (a missing volume, image or node), or "" if no reason is known.
std::string waiting_of(const reconcile::Pod& pod);

// Returns the output of a step of a Job, or null if it isn't available yet or the pod was deleted. Adds a query for it to `queries`.
const std::string* log_of(const HostedFacts& facts, const reconcile::Job& job, std::string_view step,
                          std::vector<reconcile::Query>& queries);

reconcile::Action remove_job(const reconcile::Job& job, std::string why);
reconcile::Action create_job(const ChildObject& job, std::string why);

}  // namespace endstate::cluster
