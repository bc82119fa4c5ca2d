// What holds once a release is undone.
#include "e2e/sim/releases/judge.hpp"
#include "e2e/sim/releases/team.hpp"

namespace endstate::sim {

void ReleaseJudge::saw_channel(const api::ReleaseChannel* before, const api::ReleaseChannel* after) {
  if (after == nullptr) return;
  note_edit(*after);
  if (before == nullptr || after->status.history.empty() || after->status.observed_generation != after->metadata.generation) return;
  const auto& record = after->status.history.back();
  if (record.result == api::ChannelResult::complete) decided_.completed[number_in(record.release.id)] = decided_.asked.size();
  seen_ = decided_;
  if (before->status.phase == after->status.phase) return;
  stage_.tell("    " + record.release.id.str() + " is " + std::string(reconcile::name_of(after->status.phase)));
  if (record.result == api::ChannelResult::failed) saw_failure(record);
}

// A return to a complete release undoes all that came since. Only a higher attempt asks for one of those again.
void ReleaseJudge::note_edit(const api::ReleaseChannel& channel) {
  const std::pair edit{number_in(channel.spec.release.id), api::attempt(channel.spec.release)};
  if (!decided_.asked.empty() && decided_.asked.back() == edit) return;
  stage_.excuses(Excuse::unseen_undo, decided_.undone.size() > seen_.undone.size());
  decided_ = seen_;
  auto& [asked, completed, undone] = decided_;
  if (const auto good = completed.find(edit.first); good != completed.end()) {
    for (auto at = good->second; at < asked.size(); ++at) {
      if (asked[at].first == edit.first) continue;
      auto& entry = undone.try_emplace(asked[at].first, stage_.now(), 0).first->second;
      entry.second = std::max(entry.second, asked[at].second);
      completed.erase(asked[at].first);
    }
    good->second = asked.size();
  } else if (const auto before = undone.find(edit.first); before != undone.end() && edit.second > before->second.second) {
    undone.erase(before);
  }
  asked.push_back(edit);
}

// `may_have_failed` is about the release that the machine leaves.
void ReleaseJudge::check_undone(const api::Machine& machine, std::size_t release, bool may_have_failed, const std::string& what) {
  const auto undone = decided_.undone.find(release);
  if (undone == decided_.undone.end()) return;
  const auto& op = machine.status.operation;
  const auto had = machine.status.host_ref ? had_.find(machine.status.host_ref->name.str()) : had_.end();
  const bool returns_to_it = op && (op->revision == machine.status.revision || (had != had_.end() && had->second == release));
  if (may_have_failed && returns_to_it && op->type == api::OperationType::rollback) return;
  if (is_heard(undone->second.first)) fail("way-back", what + ", which was undone");
}

// Nothing of the other clusters counts, and no freeze.
bool ReleaseJudge::is_free_to_go_back(const ClusterTruth& cluster) const {
  const auto is_said = [&](const std::string& word) { return truth_.words.contains(word); };
  const std::array words{std::string("pause channel"), std::string("no channel"), "leave " + cluster.name, "pause " + cluster.name};
  const bool is_newer_wanted = !decided_.completed.contains(truth_.release) && !decided_.undone.contains(truth_.release);
  return !is_newer_wanted && std::ranges::none_of(words, is_said) && stage_.site.leader() &&
         std::max({cluster.interrupted, last_hindered(cluster), truth_.last_disturbed}) + seconds(10) < stage_.now();
}

void ReleaseJudge::look() {
  constexpr seconds back_within{420};  // an operation that has begun may take its machineTimeoutSeconds
  for (const auto& cluster : truth_.clusters) {
    const auto kept = std::ranges::find_if(decided_.undone, [&](const auto& entry) { return machines_with(cluster, entry.first) > 0; });
    auto& since = free_since_.try_emplace(cluster.name, stage_.now()).first->second;
    if (kept == decided_.undone.end() || stage_.excuses(Excuse::unquiet, !is_free_to_go_back(cluster)))
      since = stage_.now();
    else if (stage_.now() - since > back_within)
      fail("way-back", cluster.name + " still has r" + std::to_string(kept->first) + ", which was undone");
  }
}

}  // namespace endstate::sim
