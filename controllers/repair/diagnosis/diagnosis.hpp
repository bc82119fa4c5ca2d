// The test of shares: it finds groups of Machines that broke for a common cause, so that the 50 machines of a rack without power aren't
// repaired one by one. Pure.
//
//   the cluster   at least 3 Machines are ill, and more than 1/3 of all. Groups that are suspected already are left out of both numbers
//   any group     at least 3 are ill, and at least half of the group; at least 4/5 of the ill ones turned ill within 10 minutes; and the
//                 share of ill Machines outside of the group is at most 1/5 of the share inside
//
// Groups of the same scope that broke like this aren't compared with each other: 3 of 10 racks without power would hide one another. But if
// the whole cluster is suspected, they are, because else all of its racks would be suspected, too.
//
// The widest scope is tested first. Machines of a suspected zone are left out when racks are tested, and so on, because the zone explains
// them: else each of its racks would be suspected, too.
//
// Only the signs count that make a Machine ill (faults_of in rules.hpp). It turned ill when the newest of them began, so a fault that it
// had before doesn't hide that it broke with the others.
//
// A suspicion ends when half of these numbers have not been reached for 5 minutes. Machines that are ill at the same time but have nothing
// in common are no group: they are repaired as fast as the limits allow.
#pragma once
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "controllers/repair/diagnosis/members.hpp"

namespace endstate::repair {

inline constexpr std::int64_t fewest_ill = 3;        // fewer ill Machines are no group
inline constexpr std::chrono::minutes together{10};  // in which 4/5 of the ill Machines of a group turned ill
inline constexpr std::chrono::minutes ease_for{5};   // how long a group must have been better before the suspicion ends
inline constexpr std::size_t max_suspects = 100;     // the bound of Cluster.status.suspects; the widest groups are stored

struct Diagnosis {
  std::vector<api::Suspect> suspects;           // all of them: the widest scope first, then those with the most ill Machines
  std::optional<std::chrono::seconds> again{};  // when a suspicion can end, if nothing changes until then
};
Diagnosis diagnose(const RepairSnapshot& s);
// `before` are the suspicions that are stored. If fewer than 3 members are ill and nothing was suspected, it costs one pass over them.
// `add_versions` gives all members their kernel and agent, and may replace the members for that; null: they have them. All Hosts must be
// read for it, so it is called only if these versions could explain something: at least 3 ill members belong to no other suspected group.
Diagnosis diagnose(std::vector<DiagnosisMember> members, const std::vector<api::Suspect>& before, WallTime now,
                   const std::vector<api::BlindGap>& gaps, const std::function<void(std::vector<DiagnosisMember>&)>& add_versions = {});

// Returns those that Cluster.status.suspects has room for. Those that it has already stay, so that it doesn't change in each pass. The
// others hold repairs, too, but begin anew in each pass.
std::vector<api::Suspect> cut_suspects(std::vector<api::Suspect> all);

// Returns the widest suspicion that concerns the member, or null.
const api::Suspect* suspicion_of(const DiagnosisMember& member, const std::vector<api::Suspect>& suspects);
// Returns whether the member belongs to a suspected group that is smaller than the cluster.
bool is_in_group(const DiagnosisMember& member, const std::vector<api::Suspect>& suspects);
// "17 of the 20 machines of rack a/r12 are ill, and 3 of the other 980": for conditions, events and the CLI.
std::string describe_suspect(const api::Suspect& suspect);

}  // namespace endstate::repair
