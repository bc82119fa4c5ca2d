#include "src/kubectl/release/texts.hpp"

#include "apis/v1alpha1/reasons/channel.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "reconcile/base/strings.hpp"
#include "src/kubectl/release/requests.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::WallTime;

template <class E>
std::string word_of(E value) {
  return std::string(reconcile::name_of(value));
}

std::string awaited_in(const api::ReleaseChannel& channel, const api::WaveStatus& wave, WallTime now) {
  if (wave.phase == api::WavePhase::soaking && wave.soak_end_time > now) return "soaks for " + age(now, wave.soak_end_time) + " more";
  const auto spec = std::ranges::find(channel.spec.waves, wave.name, &api::Wave::name);
  if (!wave.gate || spec == channel.spec.waves.end() || !spec->approval) return {};
  return std::to_string(wave.approved_by.size()) + " of " + counted(count(*spec->approval), "approval") + " by " +
         spec->approval->group.str() + ", " + reconcile::lower(word_of(*wave.gate)) +
         (wave.approved_by.empty() ? "" : " (" + some_of(wave.approved_by, 5) + ")");
}

std::string versions_text(const api::ReleaseContent& release) {
  std::string out = release.control_plane.empty() ? "" : "control plane " + release.control_plane.str();
  if (!release.cluster_class.empty()) out.append(out.empty() ? "" : ", ").append("class ").append(release.cluster_class.view());
  for (const auto* slots : {&release.packages, &release.addons})
    for (const auto& slot : *slots) out.append(out.empty() ? "" : ", ").append(slot.version_ref.name.view());
  return out;
}

std::string period_text(WallTime start, WallTime end) {
  if (start == WallTime{}) return "not begun";
  return reconcile::format_rfc3339(start) + (end == WallTime{} ? "" : ", took " + age(start, end));
}

TextTree tree_of_record(const api::ReleaseRecord& r) {
  const auto attempt = r.attempt > 1 ? ", attempt " + std::to_string(r.attempt) : "";
  TextTree root{r.release.id.str() + " by " + r.author.str() + attempt + (r.way_back ? ", a rollback" : "") +
                (r.undone ? ", rolled back" : "") + ": " + (r.result == api::ChannelResult::none ? "in flight" : word_of(r.result)) + " (" +
                period_text(r.start_time, r.end_time) + ")"};
  root.add(versions_text(r.release));
  for (const auto& wave : r.waves)
    root.add("wave " + wave.name.str() + ": " + period_text(wave.start_time, wave.end_time) +
             (wave.end_time == WallTime{} ? "" : ", " + counted(wave.clusters, "cluster")));
  for (const auto& a : r.approvals)
    root.add((a.decision == api::ApprovalDecision::approve ? "approved " : "rejected ") + reconcile::lower(word_of(a.gate)) + " " +
             a.wave.str() + " by " + a.approved_by.str() + " at " + reconcile::format_rfc3339(a.time) +
             (a.comment.empty() ? "" : ": " + a.comment.str()));
  if (!r.message.empty()) root.add(r.message.str());
  return root;
}

}  // namespace

Progress progress_of(const api::ReleaseChannel& channel) {
  using Is = Progress::Verdict;
  const auto& conditions = channel.status.conditions;
  const auto* ready = reconcile::find_condition(conditions, api::condition::ready);
  if (!is_spec_seen(channel) || ready == nullptr) return {Is::going, "the operator hasn't seen the last edit yet"};
  const auto phase = channel.status.phase;
  const bool hides_stall = reconcile::is_true(conditions, api::condition::stalled) &&
                           (phase == api::ChannelPhase::progressing || phase == api::ChannelPhase::complete);
  const auto line = (hides_stall ? "Stalled (" + ready->reason.str() + ")" : word_of(phase)) + ": " + ready->message.str();
  if (ready->status == api::ConditionStatus::true_) return {Is::complete, line};
  if (phase == api::ChannelPhase::rolling_back || reconcile::is_true(conditions, api::condition::stalled)) return {Is::failed, line};
  return {ready->reason == api::reason::paused || ready->reason == api::reason::waiting_for_approval ? Is::waits : Is::going, line};
}

std::string waves_text(const api::ReleaseChannel& channel, WallTime now) {
  const auto& status = channel.status;
  std::vector<std::vector<std::string>> waves{
      {"WAVE", "PHASE", "CLUSTERS", "CHANGING", "SOAKING", "DONE", "FAILED", "SKIPPED", "WAITS FOR"}};
  for (const auto& w : status.waves) {
    auto& row = waves.emplace_back(std::vector{w.name.str(), word_of(w.phase)});
    for (const auto n : {w.clusters, w.updating, w.soaking, w.updated, w.failed, w.skipped}) row.push_back(std::to_string(n));
    row.push_back(plain(awaited_in(channel, w, now)));
  }
  if (status.clusters.empty()) return table(waves);
  std::vector<std::vector<std::string>> clusters{{"CLUSTER", "WAVE", "STATE", "MESSAGE"}};
  for (const auto& c : status.clusters)
    clusters.push_back({c.name_space.str() + "/" + c.name.str(), c.wave.empty() ? "-" : c.wave.str(), word_of(c.state), plain(c.message)});
  return table(waves) + "\n" + table(clusters);
}

std::string releases_text(const api::ReleaseChannel& channel) {
  std::string out;
  for (const auto& record : channel.status.history) out += (out.empty() ? "" : "\n") + draw(tree_of_record(record));
  return out;
}

}  // namespace endstate::kubectl
