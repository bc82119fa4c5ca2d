// The Jobs of plan_members and plan_space. There is one Job name per step, so that no step runs twice at the same time. Pure.
#pragma once
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "controllers/cluster/etcd/input.hpp"
#include "controllers/cluster/hosted/children/child_jobs.hpp"

namespace endstate::cluster {

inline constexpr std::string_view replacement_steps[] = {"list", "replace", "add", "promote"};
inline constexpr std::string_view compaction_steps[] = {"compact-0", "compact-1"};  // used in turn, so that the last Job is kept
std::string defragment_step(std::int64_t member);

struct EtcdStep {
  std::string step, subject;
  std::vector<JobStep> first, then;
  std::string why;
  bool guarded = true;
  std::chrono::seconds limit{120};
};

class EtcdSteps {
 public:
  explicit EtcdSteps(const MembersInput& in) : in_(in) {}

  const reconcile::Job* job(std::string_view step) const;
  static WallTime created(const reconcile::Job& job) { return job.metadata.creation_timestamp.value_or(WallTime{}); }
  bool any_runs() const;  // a Job that is being deleted counts as running
  // Starts a step. If its previous Job still exists, that one is deleted first, and a later pass starts the step.
  void start(EtcdStep step, MembersPlan& out) const;

 private:
  std::string name(std::string_view step) const { return in_.site.child("etcd-" + std::string(step)); }
  bool runs(std::string_view step) const;
  const MembersInput& in_;
};

// Returns whether a member of etcd is being defragmented. Its pod must not be replaced meanwhile.
bool is_defragmenting(const Site& site, const HostedFacts& facts);

}  // namespace endstate::cluster
