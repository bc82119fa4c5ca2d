// plan_space checks how full etcd is and frees space. Pure; for Hosted clusters (members.hpp) and machines (../members/upkeep.hpp).
//
// Survey      A Job queries the members' sizes and alarms every hour, or as often as snapshots are taken, and every 5 minutes if more than
//             60 % of the quota are in use. It also runs soon after a sign that etcd accepts no writes.
// Defragment  A member is defragmented if that frees much space: one at a time, the leader last, after another one has become the leader.
// Full        The alarm NOSPACE stops all writes, including the compaction by the API server. So the history is compacted up to the last
//             survey, each member is defragmented, and the alarm is disarmed if there is space again. Otherwise the problem is reported,
//             and the procedure is repeated every 10 minutes.
// Wipe        Overwritten values stay in the database until its history is compacted and each member is defragmented. Both are done once
//             after the objects were encrypted.
// Corrupt     The alarm CORRUPT is never disarmed here, because a user must decide which data is right.
#pragma once
#include <chrono>
#include <cstdint>
#include <optional>
#include <vector>

#include "controllers/cluster/etcd/access.hpp"
#include "controllers/cluster/etcd/input.hpp"

namespace endstate::cluster {

// The shortest time between surveys: after such a sign, while etcd is filling, and otherwise.
inline constexpr std::chrono::seconds survey_hint{60}, survey_filling{300}, survey_at_rest{3600};
inline constexpr std::chrono::seconds heal_again{600};
inline constexpr std::int64_t worth_defragmenting = 100 << 20;       // bytes; smaller databases aren't defragmented
inline constexpr std::int64_t former_limit = std::int64_t{1} << 30;  // nor larger ones, if the pods' liveness probe would fail meanwhile

struct SpaceInput {
  EtcdAccess etcd;
  const HostedFacts& facts;           // its Jobs, their pods and logs
  std::string image;                  // with etcdctl
  std::vector<std::int64_t> running;  // the members that can be queried
  bool busy = false;                  // whether the control plane is being changed, or isn't healthy
  bool settled = true;                // whether all members are ready
  bool patient = true;                // whether their liveness probe tolerates a long defragmentation
  std::int64_t quota = 0;
  std::chrono::seconds interval = survey_at_rest;
  WallTime now{}, wipe_since{};
  WallTime suspected{};  // the time of the last sign that etcd accepts no writes
};
// `out` has the members that were known so far. The name of a problem's object is that of a member.
void plan_space(const SpaceInput& input, MembersPlan& out);
void plan_hosted_space(const MembersInput& input, std::vector<std::int64_t> running, MembersPlan& out);

// Returns whether the wipe that was wanted since then is done (MembersInput::wipe_since).
bool is_wiped(const EtcdAccess& etcd, const HostedFacts& facts, WallTime since);

// Returns the condition EtcdSpaceLow, or nullopt if the sizes of the members are unknown.
std::optional<HostedLine> space_line(const std::vector<v1alpha1::EtcdMember>& members);

inline constexpr std::int64_t usual_etcd_quota = std::int64_t{2} << 30;
// Returns the size in bytes at which etcd stops accepting writes, from its flags.
std::int64_t quota_of(const Site& site, const v1alpha1::Component& etcd);

}  // namespace endstate::cluster
