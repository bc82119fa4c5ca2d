// The input and the results of the plans for members (members.hpp, space.hpp) and for snapshots (snapshots.hpp, places.hpp). Pure data.
#pragma once
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "controllers/cluster/hosted/children/found.hpp"
#include "controllers/cluster/hosted/children/site.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::cluster {

struct MembersInput {
  const Site& site;
  const HostedFacts& facts;
  const std::optional<v1alpha1::EtcdStatus>& before;
  std::string image;     // of the running etcd
  bool created = false;  // whether the cluster was Ready before
  bool busy = false;     // whether a release, a rotation or a creation is running
  bool settled = true;   // whether all pods have the newest template and are ready
  bool patient = true;   // whether the pods' liveness probe tolerates a defragmentation
  std::int64_t quota = 0;
  WallTime now{};
  WallTime wipe_since{};  // if it is set: nothing that was overwritten before then may stay in the members' databases
};
struct MembersPlan {
  std::vector<reconcile::Action> actions;
  std::string permit;  // the subject of the guarded actions; empty if there are none
  std::vector<reconcile::Query> queries;
  std::optional<HostedProblem> problem;
  std::string progress, event;  // progress: the running repair, for users; event: the repair that starts now
  std::string full;             // why etcd accepts no writes; empty if it does
  bool has_joined = false;      // whether the first of the joining members has its vote
  std::vector<v1alpha1::EtcdMember> members;
  WallTime members_time{};
  std::optional<std::chrono::seconds> again;
};

struct SnapshotInput {
  const Site& site;
  const HostedFacts& facts;
  const std::vector<v1alpha1::EtcdSnapshot>& there;  // snapshots_now()
  std::string package, image;                        // of the running etcd
  std::string etcdutl_image{};                       // of that package; empty: etcd's own
  std::optional<std::int64_t> member;                // the number of a ready member
  std::string before;                                // the version whose release waits for a snapshot that starts after `since`
  WallTime since{};
  WallTime now{};
};
struct SnapshotPlan {
  std::vector<reconcile::Action> actions;
  std::string failure, job;  // set if the last snapshot failed or makes no progress
  std::string unchecked{};   // why snapshots aren't checked, for users; empty: they are
  std::optional<std::chrono::seconds> again;
};

}  // namespace endstate::cluster
