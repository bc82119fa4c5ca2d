// Parses the output of etcdctl. Pure; returns nullopt for unexpected text.
#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "controllers/cluster/etcd/access.hpp"

namespace endstate::cluster {

struct MemberEntry {
  std::string id;    // hexadecimal, as etcdctl expects it
  std::string name;  // empty if the member was never started
  bool learner = false;
  std::vector<std::string> peers;  // URLs
};
// `etcdctl member list --hex --write-out=json`.
std::optional<std::vector<MemberEntry>> read_members(std::string_view log);
// Returns the entry of the i-th member, or null. It is found by its address, because a member that was never started has no name.
const MemberEntry* entry_of(const Site& site, const std::vector<MemberEntry>& members, std::int64_t i);

// `etcdctl endpoint status --write-out=json`.
struct EtcdReport {
  std::vector<v1alpha1::EtcdMember> members;  // in the order of EtcdAccess; quota_bytes is 0 for etcd 3.5, which doesn't report it
  std::vector<std::string> ids;               // of the members, hexadecimal, as etcdctl expects them
  std::int64_t revision = 0;                  // the newest revision of any member
};
std::optional<EtcdReport> read_status(const EtcdAccess& etcd, std::string_view log);

}  // namespace endstate::cluster
