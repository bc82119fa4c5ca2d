// The Machines of a Cluster as the test of shares (diagnosis.hpp) compares them. Pure.
#pragma once
#include <array>
#include <vector>

#include "controllers/repair/snapshot.hpp"

namespace endstate::repair {

inline constexpr std::size_t scopes = 6;  // values of api::SuspectScope

// One ill Machine, or all healthy ones with the same values: most Machines of a rack are one member, so the test has few to compare.
struct DiagnosisMember {
  bool ill = false;
  WallTime since{};                 // when it turned ill; zero if it isn't
  std::array<Text, scopes> values;  // by SuspectScope; an empty one belongs to no group. That of the cluster isn't used.
  std::int64_t machines = 1;
};

// Machines that are being created or deleted are left out, and so are ill ones that a person attends to (stops/explained.hpp). Kernel and
// agent are empty, because all Hosts must be read for them.
std::vector<DiagnosisMember> members_of(const RepairSnapshot& s);
std::vector<DiagnosisMember> members_with_versions(const RepairSnapshot& s);
// The same for one Machine that is ill or has an open Repair, with kernel and agent.
DiagnosisMember member_of(const RepairSnapshot& s, const api::Machine& machine);
// Only the groups that the Machine belongs to. Without a host, kernel and agent are empty.
DiagnosisMember member_of(const api::Machine& machine, const api::Host* host);

}  // namespace endstate::repair
