#include "controllers/repair/diagnosis/diagnosis.hpp"

#include <algorithm>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include "reconcile/plan/plan.hpp"

namespace endstate::repair {
namespace {

using api::Suspect, api::SuspectScope;

constexpr std::size_t place_of(SuspectScope scope) { return static_cast<std::size_t>(scope); }
constexpr std::array without_hosts{SuspectScope::zone, SuspectScope::rack, SuspectScope::revision};  // known without reading Hosts

bool is_member_of(const Suspect& group, const DiagnosisMember& member) {
  if (place_of(group.scope) >= scopes) return false;  // a newer version wrote it
  const auto& value = member.values[place_of(group.scope)];
  return !value.empty() && value == group.value;
}

// ---- the test ----

struct ShareCount {
  std::int64_t ill = 0, machines = 0;
  void add(const DiagnosisMember& m) {
    ill += m.ill;
    machines += m.machines;
  }
  friend ShareCount operator-(const ShareCount& a, const ShareCount& b) { return {a.ill - b.ill, a.machines - b.machines}; }
};
struct ShareGroup {
  const Suspect* known = nullptr;  // the suspicion that is stored
  ShareCount all;                  // of its members, for people
  ShareCount rest;                 // those that no wider suspicion explains: the test counts them
  std::vector<WallTime> since;     // when the ill ones of `rest` turned ill
  bool is_broken = false;          // it has enough ill members; whether it is suspected depends on the others
};

// Returns whether 4/5 of them turned ill within 10 minutes.
bool turned_ill_together(std::vector<WallTime> since) {
  const auto most = (since.size() * 4 + 4) / 5;
  std::sort(since.begin(), since.end());
  for (std::size_t first = 0; first + most <= since.size(); ++first)
    if (since[first + most - 1] - since[first] <= together) return true;
  return false;
}

// Returns how many ill Machines count. A group that is suspected already stays suspected with half of the numbers, so each counts twice.
std::int64_t weigh_ill(const ShareCount& count, const Suspect* known) { return known ? count.ill * 2 : count.ill; }

bool is_broken(const ShareGroup& group) {
  const auto ill = weigh_ill(group.rest, group.known);
  return ill >= fewest_ill && ill * 2 >= group.rest.machines && (group.known || turned_ill_together(group.since));
}
// Shares are compared as products, so that nothing is rounded. A group without others outside has nothing to be compared with.
bool stands_out(const ShareGroup& group, const ShareCount& others) {
  return others.machines > 0 && others.ill * group.rest.machines * 5 <= weigh_ill(group.rest, group.known) * others.machines;
}

// The order of Diagnosis::suspects.
bool is_wider(const Suspect& a, const Suspect& b) {
  if (a.scope != b.scope) return a.scope < b.scope;
  if (a.ill != b.ill) return a.ill > b.ill;
  return a.value < b.value;
}

class ShareTest {
 public:
  ShareTest(std::vector<DiagnosisMember>& members, const std::vector<Suspect>& before, WallTime now, const std::vector<api::BlindGap>& gaps)
      : members_(members), before_(before), now_(now), gaps_(gaps), explained_(members.size(), false) {}

  Diagnosis run(const std::function<void(std::vector<DiagnosisMember>&)>& add_versions) {
    for (const auto& m : members_) total_.add(m);
    rest_ = total_;
    const bool was_version = std::any_of(before_.begin(), before_.end(), [](const Suspect& s) { return s.scope >= SuspectScope::kernel; });
    if (was_version && add_versions) read_versions(add_versions);
    test_cluster();
    for (const auto scope : without_hosts) test(scope);
    if (was_version || rest_.ill >= fewest_ill) {
      if (!was_version && add_versions) read_versions(add_versions);
      test(SuspectScope::kernel);
      test(SuspectScope::agent);
    }
    std::sort(out_.suspects.begin(), out_.suspects.end(), is_wider);
    return std::move(out_);
  }

 private:
  using Groups = std::unordered_map<Text, ShareGroup>;

  void test_cluster() {
    const auto at = std::find_if(before_.begin(), before_.end(), [](const Suspect& s) { return s.scope == SuspectScope::cluster; });
    const auto* known = at == before_.end() ? nullptr : &*at;
    ShareCount others;  // a dead rack must neither begin a suspicion of the cluster together with a few others, nor keep one up alone
    for (const auto& m : members_)
      if (!is_in_group(m, before_)) others.add(m);
    const auto ill = weigh_ill(others, known);
    all_suspected_ = judge(SuspectScope::cluster, Text(), total_, known, ill >= fewest_ill && ill * 3 > others.machines);
  }

  // Healthy Machines that were one member may have several versions, so the members are others then.
  void read_versions(const std::function<void(std::vector<DiagnosisMember>&)>& add_versions) {
    add_versions(members_);
    explained_.assign(members_.size(), false);
    rest_ = total_;
    for (const auto scope : without_hosts) explain(scope);
  }

  // Only groups with enough ill members are counted, so that this costs little while few machines are ill.
  Groups groups_of(SuspectScope scope) const {
    const auto place = place_of(scope);
    Groups groups;
    for (std::size_t i = 0; i < members_.size(); ++i) {
      const auto& m = members_[i];
      if (m.ill && !explained_[i] && !m.values[place].empty()) groups[m.values[place]].since.push_back(m.since);
    }
    std::erase_if(groups, [](const auto& group) { return group.second.since.size() < static_cast<std::size_t>(fewest_ill); });
    for (const auto& s : before_)
      if (s.scope == scope) groups[s.value].known = &s;
    if (groups.empty()) return groups;
    for (std::size_t i = 0; i < members_.size(); ++i) {
      const auto at = groups.find(members_[i].values[place]);
      if (at == groups.end()) continue;
      at->second.all.add(members_[i]);
      if (!explained_[i]) at->second.rest.add(members_[i]);
    }
    for (auto& [value, group] : groups) group.is_broken = is_broken(group);
    return groups;
  }

  void test(SuspectScope scope) {
    const auto groups = groups_of(scope);
    auto sound = rest_;  // the members outside of all groups that broke
    for (const auto& [value, group] : groups)
      if (group.is_broken) sound = sound - group.rest;
    for (const auto& [value, group] : groups) {
      if (group.rest.machines == 0 && group.all.machines > 0) continue;  // a wider suspicion explains all of it
      const bool is_reached = group.is_broken && stands_out(group, all_suspected_ ? rest_ - group.rest : sound);
      judge(scope, value, group.all, group.known, is_reached);
    }
    explain(scope);
  }

  // Leaves the members of the suspected groups out of the tests that follow.
  void explain(SuspectScope scope) {
    std::unordered_set<Text> suspected;
    for (const auto& s : out_.suspects)
      if (s.scope == scope) suspected.insert(s.value);
    if (suspected.empty()) return;
    for (std::size_t i = 0; i < members_.size(); ++i) {
      if (explained_[i] || !suspected.contains(members_[i].values[place_of(scope)])) continue;
      explained_[i] = true;
      rest_.ill -= members_[i].ill;
      rest_.machines -= members_[i].machines;
    }
  }

  // Adds the group to the suspicions if it is or remains one. `is_reached`: its numbers are high enough.
  bool judge(SuspectScope scope, const Text& value, const ShareCount& group, const Suspect* known, bool is_reached) {
    if (!known && !is_reached) return false;
    Suspect s = known ? *known : Suspect{.scope = scope, .value = value, .start_time = now_};
    s.ill = group.ill;
    s.machines = group.machines;
    s.others_ill = total_.ill - group.ill;
    s.others = total_.machines - group.machines;
    if (is_reached) {
      s.ease_time = {};
    } else {
      if (s.ease_time == WallTime{}) s.ease_time = now_;
      const auto eased = elapsed(s.ease_time, now_, gaps_);
      if (eased >= ease_for) return false;
      reconcile::look_again(out_.again, std::chrono::ceil<std::chrono::seconds>(ease_for - eased));
    }
    out_.suspects.push_back(std::move(s));
    return true;
  }

  std::vector<DiagnosisMember>& members_;
  const std::vector<Suspect>& before_;
  const WallTime now_;
  const std::vector<api::BlindGap>& gaps_;
  std::vector<bool> explained_;  // by a wider suspicion
  ShareCount total_, rest_;      // rest_: those that aren't explained
  bool all_suspected_ = false;   // the whole cluster is
  Diagnosis out_;
};

std::string name_group(const Suspect& s) {
  const auto value = s.value.str();
  switch (s.scope) {
    case SuspectScope::cluster: return "of the cluster";
    case SuspectScope::zone: return "of zone " + value;
    case SuspectScope::rack: return "of rack " + value;
    case SuspectScope::revision: return "with revision " + value;
    case SuspectScope::kernel: return "with kernel " + value;
    case SuspectScope::agent: return "with agent version " + value;
  }
  return "with " + value;
}

}  // namespace

Diagnosis diagnose(const RepairSnapshot& s) {
  return diagnose(members_of(s), s.cluster->status.suspects, s.now, s.gaps,
                  [&s](std::vector<DiagnosisMember>& members) { members = members_with_versions(s); });
}

Diagnosis diagnose(std::vector<DiagnosisMember> members, const std::vector<api::Suspect>& before, WallTime now,
                   const std::vector<api::BlindGap>& gaps, const std::function<void(std::vector<DiagnosisMember>&)>& add_versions) {
  const auto ill = std::count_if(members.begin(), members.end(), [](const DiagnosisMember& m) { return m.ill; });
  if (ill < fewest_ill && before.empty()) return {};
  return ShareTest(members, before, now, gaps).run(add_versions);
}

std::vector<api::Suspect> cut_suspects(std::vector<api::Suspect> all) {
  if (all.size() <= max_suspects) return all;
  std::sort(all.begin(), all.end(), [](const Suspect& a, const Suspect& b) {
    if (a.scope != b.scope) return a.scope < b.scope;
    return a.start_time != b.start_time ? a.start_time < b.start_time : is_wider(a, b);
  });
  all.resize(max_suspects);
  std::sort(all.begin(), all.end(), is_wider);
  return all;
}

const api::Suspect* suspicion_of(const DiagnosisMember& member, const std::vector<api::Suspect>& suspects) {
  for (const auto& s : suspects)
    if (s.scope == SuspectScope::cluster || is_member_of(s, member)) return &s;
  return nullptr;
}

bool is_in_group(const DiagnosisMember& member, const std::vector<api::Suspect>& suspects) {
  return std::any_of(suspects.begin(), suspects.end(), [&](const Suspect& s) { return is_member_of(s, member); });
}

std::string describe_suspect(const api::Suspect& suspect) {
  auto out =
      std::to_string(suspect.ill) + " of the " + std::to_string(suspect.machines) + " machines " + name_group(suspect) + " are unhealthy";
  if (suspect.others > 0) out += ", and " + std::to_string(suspect.others_ill) + " of the other " + std::to_string(suspect.others);
  return out;
}

}  // namespace endstate::repair
