#include "e2e/sim/releases/judge.hpp"

#include "e2e/sim/releases/team.hpp"

namespace endstate::sim {
namespace {

std::size_t number_in(std::string_view name) { return std::stoul(std::string(name.substr(name.find_first_of("0123456789")))); }
std::size_t release_on(const api::HostAssignment& a) { return number_in(a.spec.packages.at(0).version.name); }

}  // namespace

ReleaseJudge::ReleaseJudge(Stage& stage) : stage_(stage), truth_(stage.truth) {
  stage.records.assignments.changed = std::bind_front(&ReleaseJudge::saw_assignment, this);
  stage.records.channels.changed = std::bind_front(&ReleaseJudge::saw_channel, this);
  stage.records.clusters.changed = std::bind_front(&ReleaseJudge::saw_cluster, this);
}

void ReleaseJudge::fail(std::string_view invariant, std::string text) {
  if (!violation_) violation_ = Violation{std::string(invariant), std::move(text), stage_.time()};
}

// A word goes from the channel to the set, and from there to the machine.
bool ReleaseJudge::holds(const std::string& word) const {
  constexpr seconds usual{5}, disturbed{60};
  const auto said = truth_.words.find(word);
  if (said == truth_.words.end()) return false;
  if (truth_.last_disturbed + disturbed > said->second) return stage_.now() - said->second > disturbed;
  return stage_.now() - said->second > usual;
}

std::int64_t ReleaseJudge::machines_with(const ClusterTruth& cluster, std::size_t release) const {
  return std::ranges::count_if(stage_.records.assignments.all, [&](const auto& entry) {
    const auto* machine = stage_.records.machine_on(entry.second.spec.node_name);
    return machine != nullptr && machine->spec.cluster_name == cluster.name && release_on(entry.second) == release;
  });
}

bool ReleaseJudge::has_soaked(std::size_t wave, std::size_t release) const {
  constexpr seconds rounding{1};  // stored times have whole seconds
  return std::ranges::any_of(truth_.clusters, [&](const ClusterTruth& c) {
    const auto run = runs_.find({c.name, release});
    return c.waves.contains(wave) && run != runs_.end() && run->second.all != never &&
           stage_.now() - run->second.all + rounding >= stage_.setup.soak;
  });
}

void ReleaseJudge::saw_assignment(const api::HostAssignment* before, const api::HostAssignment* after) {
  if (after == nullptr || (before != nullptr && release_on(*before) == release_on(*after))) return;
  const auto release = release_on(*after);
  const auto& cluster =
      *std::ranges::find(truth_.clusters, stage_.records.machine_on(after->spec.node_name)->spec.cluster_name.view(), &ClusterTruth::name);
  const auto what = "a machine of " + cluster.name + " gets r" + std::to_string(release);
  stage_.tell("    " + what);
  auto& run = runs_[{cluster.name, release}];
  const bool is_way_back = completed_.contains(release) || run.all != never;
  if (before != nullptr) runs_[{cluster.name, release_on(*before)}].left = stage_.now();
  if (!is_way_back) check_trial(cluster, release, what);
  if (!is_way_back && before != nullptr && machines_with(cluster, release) == 1) check_places(cluster, release, what);
  if (machines_with(cluster, release) == 1) run.first = stage_.now();
  if (machines_with(cluster, release) == 2 && run.all == never) run.all = stage_.now();
}

void ReleaseJudge::check_trial(const ClusterTruth& cluster, std::size_t release, const std::string& what) {
  for (const auto& word :
       {std::string("pause channel"), std::string("no channel"), std::string("freeze"), "leave " + cluster.name, "pause " + cluster.name})
    if (holds(word)) fail("stop", what + " against the word '" + word + "'");
  const auto wave = *cluster.waves.begin();  // a turn that began in an earlier wave goes on
  const auto& truth = truth_.releases[release];
  for (std::size_t earlier = 0; earlier < wave; ++earlier)
    if (!has_soaked(earlier, release)) fail("gate", what + " before it has soaked in the wave " + std::string(wave_names[earlier]));
  if (wave == 2 && truth.approved.size() < 2) fail("gate", what + " without both approvals");
  const std::size_t shows_in = truth.flaw == Flaw::errors_from_canary ? 1 : 0;
  const auto was_relabelled = [](const ClusterTruth& c) { return c.waves.size() > 1; };
  // A cluster that changes its wave during a round of checks passes some of them in each.
  if (truth.flaw != Flaw::none && wave > shows_in && (shows_in == 0 || std::ranges::none_of(truth_.clusters, was_relabelled)))
    fail("bad-release", what + ", whose flaw shows in the wave " + std::string(wave_names[shows_in]));
}

// A cluster is changing while only one of its machines has the release, unless something has interrupted it since.
void ReleaseJudge::check_places(const ClusterTruth& cluster, std::size_t release, const std::string& what) {
  constexpr seconds sight_returns{90};
  const auto changing = std::ranges::count_if(truth_.clusters, [&](const ClusterTruth& c) {
    const auto run = runs_.find({c.name, release});
    return &c != &cluster && c.waves == cluster.waves && c.waves.size() == 1 && run != runs_.end() && run->second.left == never &&
           machines_with(c, release) == 1 && c.interrupted + sight_returns < run->second.first;
  });
  if (truth_.releases[release].flaw != Flaw::install_fails && changing >= stage_.setup.wave_concurrent)
    fail("limits", what + " while " + std::to_string(changing) + " other clusters of its wave are changing");
}

void ReleaseJudge::saw_cluster(const api::Cluster* before, const api::Cluster* after) {
  if (before == nullptr || after == nullptr || before->status.channel == after->status.channel || !after->status.channel) return;
  const auto& turn = *after->status.channel;
  if (turn.release.packages.empty()) return;
  const auto release = number_in(turn.release.packages[0].version_ref.name);
  const auto what = "the turn of " + after->metadata.name.str() + " with r" + std::to_string(release);
  stage_.tell("    " + what + (turn.result == api::TurnResult::none ? " begins" : " is " + std::string(reconcile::name_of(turn.result))) +
              (turn.message.empty() ? "" : ": " + turn.message.str()));
  const auto& cluster = *std::ranges::find(truth_.clusters, after->metadata.name.view(), &ClusterTruth::name);
  if (turn.result == api::TurnResult::complete && release > 0 && machines_with(cluster, release) < 2)
    fail("status", what + " is Complete, but not all of its machines have it");
  if (turn.result == api::TurnResult::failed && truth_.releases[release].flaw == Flaw::none)
    fail("good-release", what + " has failed: " + turn.message.str());
}

void ReleaseJudge::saw_channel(const api::ReleaseChannel* before, const api::ReleaseChannel* after) {
  if (before == nullptr || after == nullptr || after->status.history.empty()) return;
  const auto& record = after->status.history.back();
  if (record.result == api::ChannelResult::complete) completed_.insert(number_in(record.release.id));
  if (before->status.phase != after->status.phase)
    stage_.tell("    " + record.release.id.str() + " is " + std::string(reconcile::name_of(after->status.phase)));
}

std::optional<std::string> ReleaseJudge::unfinished_in(const ClusterTruth& cluster, bool has_failed) const {
  const auto release = truth_.release;
  const auto* subscribed =
      reconcile::find_condition(stage_.records.clusters.find(cluster.name)->status.conditions, api::condition::subscribed);
  const auto count = machines_with(cluster, release);
  const auto text = cluster.name + " has r" + std::to_string(release) + " on " + std::to_string(count) + " of 2 machines";
  if (has_failed)
    return stage_.setup.on_failure == "RollbackAll" && count > 0 && !cluster.is_forgotten ? std::optional(text + ", which has failed")
                                                                                          : std::nullopt;
  const bool is_ahead = cluster.is_forgotten && subscribed != nullptr && subscribed->reason == "AheadOfRelease";
  return count == 2 || is_ahead ? std::nullopt : std::optional(text);
}

// A release that has a flaw or was rejected must have failed. Any other must be complete, or wait for a wave whose clusters are all ahead.
std::optional<Violation> ReleaseJudge::unfinished() const {
  const auto ends = [&](const std::string& text) { return Violation{"ends", text, stage_.time()}; };
  const auto* channel = stage_.records.channels.find(the_channel);
  const auto* ready = channel != nullptr ? reconcile::find_condition(channel->status.conditions, api::condition::ready) : nullptr;
  if (ready == nullptr || channel->status.observed_generation != channel->metadata.generation)
    return ends("the channel's last edit isn't observed");
  const auto& status = channel->status;
  const auto& truth = truth_.releases[truth_.release];
  const bool has_failed = status.phase == api::ChannelPhase::failed || status.phase == api::ChannelPhase::rolled_back;
  const auto is_ahead = [&](const api::SubscriberNote& c) { return c.wave == status.wave && c.reason == "AheadOfRelease"; };
  const auto wave = std::ranges::find(status.waves, status.wave, &api::WaveStatus::name);
  if (ready->reason == "EmptyWave" && std::ranges::count_if(status.clusters, is_ahead) == wave->clusters) return std::nullopt;
  const bool is_right = has_failed ? truth.flaw != Flaw::none || truth.is_rejected
                                   : ready->status == reconcile::ConditionStatus::true_ ||
                                         (status.phase == api::ChannelPhase::complete && truth.flaw != Flaw::none);
  if (!is_right) return ends("the channel says: " + ready->reason.str() + ": " + ready->message.str());
  for (const auto& cluster : truth_.clusters)
    if (const auto problem = unfinished_in(cluster, has_failed)) return ends(*problem);
  return std::nullopt;
}

}  // namespace endstate::sim
