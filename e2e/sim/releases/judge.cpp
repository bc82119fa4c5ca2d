#include "e2e/sim/releases/judge.hpp"

#include "e2e/sim/releases/team.hpp"

namespace endstate::sim {
namespace {

std::optional<std::size_t> release_on(const api::HostAssignment* a) {
  if (a == nullptr || a->spec.state != api::AssignmentState::active || a->spec.packages.empty()) return std::nullopt;
  return number_in(a->spec.packages[0].version.name);
}

}  // namespace

ReleaseJudge::ReleaseJudge(Stage& stage) : stage_(stage), truth_(stage.truth) {
  stage.records.assignments.changed = std::bind_front(&ReleaseJudge::saw_assignment, this);
  stage.records.channels.changed = std::bind_front(&ReleaseJudge::saw_channel, this);
  stage.records.clusters.changed = std::bind_front(&ReleaseJudge::saw_cluster, this);
  stage.records.sets.changed = std::bind_front(&ReleaseJudge::saw_set, this);
}

void ReleaseJudge::fail(std::string_view invariant, std::string text) {
  if (!violation_) violation_ = Violation{std::string(invariant), std::move(text), stage_.time()};
}

// A word goes from the channel to the set, and from there to the machine.
bool ReleaseJudge::is_heard(MonoTime said) const {
  constexpr seconds usual{5}, disturbed{60};
  return !stage_.excuses(Excuse::late_word, stage_.now() - said <= (truth_.last_disturbed + disturbed > said ? disturbed : usual));
}

bool ReleaseJudge::holds(const std::string& word) const {
  const auto said = truth_.words.find(word);
  return said != truth_.words.end() && is_heard(said->second);
}

const ClusterTruth& ReleaseJudge::cluster_named(std::string_view name) const {
  return *std::ranges::find(truth_.clusters, name, &ClusterTruth::name);
}

std::int64_t ReleaseJudge::machines_with(const ClusterTruth& cluster, std::size_t release) const {
  return std::ranges::count_if(stage_.records.assignments.all, [&](const auto& entry) {
    const auto* machine = stage_.records.machine_on(entry.second.spec.node_name);
    return machine != nullptr && machine->spec.cluster_name == cluster.name && release_on(&entry.second) == release;
  });
}

MonoTime ReleaseJudge::last_hindered(const ClusterTruth& cluster) const {
  MonoTime last = never;
  if (const auto hosts = hosts_.find(cluster.name); hosts != hosts_.end())
    for (const auto& name : hosts->second) last = std::max(last, last_hindered(name));
  return last;
}

MonoTime ReleaseJudge::last_hindered(const std::string& host) const {
  const auto& truth = *truth_.host(host);
  return std::max(truth.last_harmed, truth_.words.contains("cordon " + host) ? stage_.now() : truth.last_uncordoned);
}

void ReleaseJudge::saw_assignment(const api::HostAssignment* before, const api::HostAssignment* after) {
  const auto had = release_on(before), gets = release_on(after);
  const auto* machine = had == gets ? nullptr : stage_.records.machine_on((after != nullptr ? after : before)->spec.node_name);
  if (machine == nullptr) return;
  const auto& cluster = cluster_named(machine->spec.cluster_name);
  if (had) runs_[{cluster.name, *had}].left = stage_.now();
  if (!gets) return;
  const auto release = *gets;
  const auto host = after->spec.node_name.str();
  const auto what = host + " of " + cluster.name + " gets r" + std::to_string(release);
  stage_.tell("    " + what);
  hosts_[cluster.name].insert(host);
  machines_.emplace(host, machine->metadata.name.str());
  const auto& known = truth_.releases;
  const bool may_have_failed =
      had && (known[*had].flaw != Flaw::none || known[*had].is_rejected || last_hindered(cluster) + fault_lingers > got_[host]);
  got_[host] = stage_.now();
  auto& run = runs_[{cluster.name, release}];
  check_undone(*machine, release, may_have_failed, what);
  if (had) had_[host] = *had;
  const bool is_way_back = decided_.completed.contains(release) || run.all != never;
  if (!is_way_back) check_trial(cluster, release, what);
  if (!is_way_back && had && machines_with(cluster, release) == 1) check_places(cluster, release, what);
  if (machines_with(cluster, release) == 1) run.first = stage_.now();
  if (machines_with(cluster, release) == 2 && run.all == never) run.all = stage_.now();
}

void ReleaseJudge::saw_cluster(const api::Cluster* before, const api::Cluster* after) {
  if (before == nullptr || after == nullptr || before->status.channel == after->status.channel || !after->status.channel) return;
  const auto& turn = *after->status.channel;
  if (turn.release.packages.empty()) return;
  const auto release = number_in(turn.release.packages[0].version_ref.name);
  const auto what = "the turn of " + after->metadata.name.str() + " with r" + std::to_string(release);
  stage_.tell("    " + what + (turn.result == api::TurnResult::none ? " begins" : " is " + std::string(reconcile::name_of(turn.result))) +
              (turn.message.empty() ? "" : ": " + turn.message.str()));
  const auto& cluster = cluster_named(after->metadata.name);
  if (turn.result == api::TurnResult::complete && release > 0) {
    if (machines_with(cluster, release) < 2 && !had_own_fault(cluster, turn, ""))
      fail("status", what + " is Complete, but not all of its machines have it");
    if (!turn.rollback) check_evidence(cluster, release, begin_of(turn), what);
  }
  if (turn.result == api::TurnResult::failed) check_failure(cluster, turn, what + " has failed: " + turn.message.str());
}

// The channel stores a failure before the Cluster's turn does, and that second write may never come.
void ReleaseJudge::saw_failure(const api::ReleaseRecord& record) {
  for (const auto& cluster : truth_.clusters) {
    const auto* stored = stage_.records.clusters.find(cluster.name);
    if (stored == nullptr || !record.message.view().starts_with("Cluster default/" + cluster.name + ": ")) continue;
    if (const auto& turn = stored->status.channel; turn && turn->release.id == record.release.id)
      check_failure(cluster, *turn, record.release.id.str() + " has failed: " + record.message.str());
  }
}

void ReleaseJudge::check_failure(const ClusterTruth& cluster, const api::ChannelTurn& turn, const std::string& what) {
  auto& truth = stage_.truth.releases[number_in(turn.release.packages[0].version_ref.name)];
  if (truth.flaw != Flaw::none || truth.is_rejected) return;
  truth.is_rejected = had_own_fault(cluster, turn, what);
  if (!truth.is_rejected) fail("good-release", what);
}

MonoTime ReleaseJudge::begin_of(const api::ChannelTurn& turn) const { return stage_.now() - (stage_.site.world.wall() - turn.start_time); }

// Blamed are the machines that the message names. If it names none, those are that lack the release, or that are out of service and so keep
// it from others.
bool ReleaseJudge::had_own_fault(const ClusterTruth& cluster, const api::ChannelTurn& turn, const std::string& blame) const {
  std::set<std::string> blamed;
  for (const auto& [host, machine] : machines_)
    if (blame.find(machine) != std::string::npos) blamed.insert(host);
  const bool names_none = blamed.empty();
  for (const auto& host : hosts_.at(cluster.name)) {
    const auto* assignment = stage_.records.assignments.find(stage_.records.hosts.find(host)->metadata.uid);
    const bool lacks_it = release_on(assignment) != number_in(turn.release.packages[0].version_ref.name);
    if (names_none && (lacks_it || last_hindered(host) + fault_lingers > stage_.now())) blamed.insert(host);
  }
  return stage_.excuses(Excuse::own_fault, std::ranges::any_of(blamed, [&](const auto& host) {
                          return last_hindered(host) + fault_lingers > begin_of(turn);
                        }));
}

// A machine that Recreate has deleted isn't replaced before another one has taken its place.
void ReleaseJudge::saw_set(const api::MachineSet* before, const api::MachineSet* after) {
  const auto is_complete = [](const api::MachineSet& s) {
    return s.status.rollout && s.status.rollout->phase == api::RolloutPhase::complete;
  };
  if (before == nullptr || after == nullptr || !before->status.rollout || is_complete(*before) || !is_complete(*after)) return;
  const auto live = std::ranges::count_if(stage_.records.machines.all, [&](const auto& entry) {
    return entry.second.spec.cluster_name == after->spec.cluster_name && !entry.second.metadata.deleting();
  });
  if (live < 2) fail("status", "the rollout of " + after->metadata.name.str() + " is Complete, but a machine has no successor");
}

// A cluster that fails after its wave has ended waits for a person (docs/runbook/ClusterFailed.md). saw_cluster() has judged the failure.
bool ReleaseJudge::has_failed_late(const ClusterTruth& cluster) const {
  const auto& turn = stage_.records.clusters.find(cluster.name)->status.channel;
  const auto& status = stage_.records.channels.find(the_channel)->status;
  return turn && turn->result == api::TurnResult::failed && number_in(turn->release.id) == truth_.release &&
         status.phase == api::ChannelPhase::complete && reconcile::is_true(status.conditions, api::condition::stalled);
}

std::optional<std::string> ReleaseJudge::unfinished_in(const ClusterTruth& cluster, bool has_failed) const {
  const auto release = truth_.release;
  const auto* subscribed =
      reconcile::find_condition(stage_.records.clusters.find(cluster.name)->status.conditions, api::condition::subscribed);
  const auto count = machines_with(cluster, release);
  const auto text = cluster.name + " has r" + std::to_string(release) + " on " + std::to_string(count) + " of 2 machines";
  if (has_failed) {
    const bool goes_back = stage_.setup.on_failure == "RollbackAll" || decided_.undone.contains(release);
    return goes_back && count > 0 && !decided_.completed.contains(release) ? std::optional(text + ", which has failed") : std::nullopt;
  }
  if (stage_.excuses(Excuse::own_fault, has_failed_late(cluster))) return std::nullopt;
  const bool is_ahead = cluster.is_forgotten && subscribed != nullptr && subscribed->reason == "AheadOfRelease";
  return count == 2 || stage_.excuses(Excuse::newer_cluster, is_ahead) ? std::nullopt : std::optional(text);
}

// A release that has a flaw, or was rejected or undone, must have failed. Any other must be complete, or wait for a wave whose clusters are
// all ahead.
std::optional<Violation> ReleaseJudge::unfinished() const {
  const auto ends = [&](const std::string& text) { return Violation{"ends", text, stage_.time()}; };
  const auto* channel = stage_.records.channels.find(the_channel);
  const auto* ready = channel != nullptr ? reconcile::find_condition(channel->status.conditions, api::condition::ready) : nullptr;
  if (ready == nullptr || channel->status.observed_generation != channel->metadata.generation)
    return ends("the channel's last edit isn't observed");
  const auto& status = channel->status;
  const auto& truth = truth_.releases[truth_.release];
  const bool has_failed = status.phase == api::ChannelPhase::failed || status.phase == api::ChannelPhase::rolled_back;
  const bool is_undone = decided_.undone.contains(truth_.release);
  const auto is_ahead = [&](const api::SubscriberNote& c) { return c.wave == status.wave && c.reason == "AheadOfRelease"; };
  const auto wave = std::ranges::find(status.waves, status.wave, &api::WaveStatus::name);
  if (ready->reason == "EmptyWave" &&
      stage_.excuses(Excuse::newer_cluster, std::ranges::count_if(status.clusters, is_ahead) == wave->clusters))
    return std::nullopt;
  const bool has_ended_well = ready->status == reconcile::ConditionStatus::true_ ||
                              (status.phase == api::ChannelPhase::complete && truth.flaw != Flaw::none) ||
                              std::ranges::any_of(truth_.clusters, [&](const ClusterTruth& c) { return has_failed_late(c); });
  if (has_failed ? truth.flaw == Flaw::none && !truth.is_rejected && !is_undone : !has_ended_well || is_undone)
    return ends("the channel says: " + ready->reason.str() + ": " + ready->message.str());
  for (const auto& cluster : truth_.clusters)
    if (const auto problem = unfinished_in(cluster, has_failed)) return ends(*problem);
  return std::nullopt;
}

}  // namespace endstate::sim
