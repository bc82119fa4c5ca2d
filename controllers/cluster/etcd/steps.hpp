// The Jobs of plan_members and plan_space. There is one Job name per step, so that no step runs twice at the same time. Pure.
#pragma once
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "controllers/cluster/etcd/access.hpp"
#include "controllers/cluster/etcd/input.hpp"

namespace endstate::cluster {

inline constexpr std::string_view replacement_steps[] = {"list", "replace", "add", "promote"};
inline constexpr std::string_view compaction_steps[] = {"compact-0", "compact-1"};  // used in turn, so that the last Job is kept
inline constexpr std::string_view defragment_steps = "defragment-";                 // followed by the id of a member
inline std::string defragment_step(const EtcdEndpoint& member) { return std::string(defragment_steps) + member.id; }

struct EtcdStep {
  std::string step, subject;
  std::vector<JobStep> first, then;
  std::string why;
  bool guarded = true;
  std::chrono::seconds limit{120};
};

class EtcdSteps {
 public:
  EtcdSteps(EtcdAccess etcd, const HostedFacts& facts, std::string image = {})
      : etcd_(std::move(etcd)), facts_(facts), image_(std::move(image)) {}

  const reconcile::Job* job(std::string_view step) const;
  static WallTime created(const reconcile::Job& job) { return job.metadata.creation_timestamp.value_or(WallTime{}); }
  bool any_runs() const;          // a Job that is being deleted counts as running
  bool is_defragmenting() const;  // no member may be restarted meanwhile
  // Starts a step. If its previous Job still exists, that one is deleted first, and a later pass starts the step.
  void start(EtcdStep step, MembersPlan& out) const;

 private:
  EtcdAccess etcd_;
  const HostedFacts& facts_;
  std::string image_;
};

}  // namespace endstate::cluster
