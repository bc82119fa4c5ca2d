#include "controllers/repair/diagnosis/members.hpp"

#include <algorithm>
#include <string_view>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "apis/v1alpha1/identity.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/rules.hpp"
#include "controllers/model/verdict.hpp"
#include "controllers/repair/stops/explained.hpp"

namespace endstate::repair {
namespace {

// Failure domain, revision, kernel and agent, as the snapshot has them: to copy a Text for each Machine would take too long.
using Traits = std::array<std::string_view, 4>;
struct TraitsHash {
  std::size_t operator()(const Traits& t) const {
    const std::hash<std::string_view> hash;
    return hash(t[0]) * 31 + hash(t[1]);  // the versions in a rack are few
  }
};

class MemberReader {
 public:
  // Without a host, kernel and agent are empty.
  void add(const api::Machine& m, const api::Host* host, const std::vector<const api::MachineSign*>& faults) {
    const auto& domain = m.status.failure_domain;  // "<idc>/<rack>", or "<idc>"
    const auto& revision = revision_of(m);
    const auto& agent = host && host->status.agent ? *host->status.agent : no_agent_;
    if (faults.empty()) {
      const auto [at, is_new] = healthy_.try_emplace({domain, revision, agent.kernel_version, agent.version}, members_.size());
      if (!is_new) {
        ++members_[at->second].machines;
        return;
      }
    }
    auto& member = members_.emplace_back();
    member.ill = !faults.empty();
    for (const auto* sign : faults) member.since = std::max(member.since, sign->since);
    const bool has_rack = domain.view().find('/') != std::string_view::npos;
    member.values = {Text(), zone_of(domain), has_rack ? domain : Text(), revision, agent.kernel_version, agent.version};
  }

  std::vector<DiagnosisMember> take() { return std::move(members_); }

 private:
  // The status has none after a failed update: then the revision that the Machine should have is to blame.
  const Text& revision_of(const api::Machine& m) {
    return m.status.revision.empty() ? *desired_.emplace(desired_revision(m)).first : m.status.revision;
  }

  // All machines of a rack share one copy of the name of their zone.
  const Text& zone_of(const Text& domain) {
    const auto [at, is_new] = zones_.try_emplace(domain);
    if (is_new) at->second = domain.view().substr(0, domain.view().find('/'));
    return at->second;
  }

  const api::Agent no_agent_{};
  std::unordered_set<Text> desired_;
  std::unordered_map<Text, Text> zones_;                         // by failure domain
  std::unordered_map<Traits, std::size_t, TraitsHash> healthy_;  // the places of the healthy members
  std::vector<DiagnosisMember> members_;
};

// Has the parts of the Machine fetched that add() reads. Machines are spread over the memory, and to wait for each takes longest of all.
void prefetch(const api::Machine& m) {
  __builtin_prefetch(&m.metadata.deletion_timestamp);
  __builtin_prefetch(&m.status.revision);
  __builtin_prefetch(&m.status.node_ref);
  __builtin_prefetch(&m.status.failure_domain);
  __builtin_prefetch(&m.status.signs);
}

using Hosts = std::unordered_map<Text, const api::Host*>;  // by the uid of the Machine

Hosts all_hosts(const RepairSnapshot& s) {
  Hosts out;
  out.reserve(s.other_hosts.size() + s.hosts.size());
  for (const auto& host : s.other_hosts)
    if (const auto* claim = claim_of(*host)) out.emplace(claim->uid, host.get());
  for (const auto& [uid, host] : s.hosts) out.emplace(uid, host.get());
  return out;
}

std::vector<DiagnosisMember> read_members(const RepairSnapshot& s, const Hosts& hosts) {
  constexpr std::size_t ahead = 8;
  MemberReader reader;
  const ExplainedMachines explained(s.repairs, s.now);
  for (std::size_t i = 0; i < s.machines.size(); ++i) {
    if (i + ahead < s.machines.size()) prefetch(*s.machines[i + ahead]);
    const auto& m = *s.machines[i];
    if (!was_in_service(m) || m.metadata.deleting()) continue;
    const auto faults = faults_of(m, s.policies);
    if (!faults.empty() && explained.by_person(m, s.host_of(api::identity_of(m.metadata)), faults)) continue;
    const auto host = hosts.empty() ? hosts.end() : hosts.find(api::identity_of(m.metadata));
    reader.add(m, host == hosts.end() ? nullptr : host->second, faults);
  }
  return reader.take();
}

}  // namespace

std::vector<DiagnosisMember> members_of(const RepairSnapshot& s) { return read_members(s, {}); }
std::vector<DiagnosisMember> members_with_versions(const RepairSnapshot& s) { return read_members(s, all_hosts(s)); }

DiagnosisMember member_of(const RepairSnapshot& s, const api::Machine& machine) {
  MemberReader reader;
  reader.add(machine, s.host_of(api::identity_of(machine.metadata)), faults_of(machine, s.policies));
  return reader.take().front();
}

DiagnosisMember member_of(const api::Machine& machine, const api::Host* host) {
  MemberReader reader;
  reader.add(machine, host, {});
  return reader.take().front();
}

}  // namespace endstate::repair
