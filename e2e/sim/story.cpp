#include "e2e/sim/story.hpp"

#include <algorithm>
#include <array>
#include <cstdio>
#include <span>
#include <utility>

#include "e2e/sim/dice.hpp"
#include "e2e/sim/plots.hpp"

namespace endstate::sim {
namespace {

using namespace std::chrono_literals;

enum class About : std::uint8_t { anything, rollout, repair };
struct Odds {
  Move move;
  std::uint32_t weight;
  seconds shortest{}, longest{};
  About about{};  // the cues that it may wait for
};
constexpr Odds odds[] = {
    {Move::host_breaks, 14, 10s, 50min},
    {Move::host_dies, 2},
    {Move::host_heals, 1, {}, {}, About::repair},
    {Move::several_break, 3, 20s, 15min},
    {Move::rack_fails, 2, 1min, 20min},
    {Move::network_loses, 3, 30s, 15min},
    {Move::cluster_out_of_sight, 3, 10s, 15min},
    {Move::api_server_down, 2, 5s, 6min},
    {Move::leader_killed, 5, 1s, 3min},
    {Move::leader_frozen, 3, 2s, 2min},
    {Move::cluster_restored, 2, 30s, 15min},
    {Move::prometheus_down, 1, 30s, 10min, About::rollout},
    {Move::bmcs_down, 1, 30s, 20min, About::repair},
    {Move::pods_protected, 3, 1min, 20min},
    {Move::release, 12},
    {Move::revert, 2, {}, {}, About::rollout},
    {Move::apply_from_git, 3, {}, {}, About::rollout},
    {Move::scale, 4},
    {Move::edit_labels, 2, {}, {}, About::rollout},
    {Move::longer_drains, 1},
    {Move::pause_set, 4, 30s, 15min},
    {Move::pause_cluster, 2, 30s, 15min},
    {Move::abort, 3, {}, {}, About::rollout},
    {Move::retry, 2, {}, {}, About::rollout},
    {Move::promote, 2, {}, {}, About::rollout},
    {Move::cordon, 3, 1min, 30min},
    {Move::planned_reboot, 2, 5min, 20min},
    {Move::freeze, 3, 1min, 20min},
    {Move::observe_only, 1, 1min, 20min, About::repair},
    {Move::skip_remediation, 1, 1min, 20min, About::repair},
    {Move::start_repair, 2},
    {Move::acknowledge, 2, 20s, 5min, About::repair},
    {Move::cancel_repair, 2, {}, {}, About::repair},
    {Move::delete_repair, 1, {}, {}, About::repair},
    {Move::delete_machine, 2},
    {Move::remove_finalizer, 1, 30s, 10min},
    {Move::delete_node, 1},
    {Move::delete_assignment, 1},
    {Move::delete_revisions, 1, {}, {}, About::rollout},
    {Move::delete_ledger, 1},
    {Move::lose_set_status, 1, {}, {}, About::rollout},
    {Move::lose_machine_status, 1},
};

constexpr Odds release_odds[] = {
    {Move::release, 12},
    {Move::revert, 4},
    {Move::undo, 6},
    {Move::apply_from_git, 5},
    {Move::host_breaks, 4, 30s, 25min},
    {Move::cordon, 3, 1min, 20min},
    {Move::retry_release, 2},
    {Move::pause_channel, 4, 30s, 10min},
    {Move::reject_release, 2},
    {Move::leave_channel, 3, 30s, 20min},
    {Move::move_to_wave, 3, 30s, 20min},
    {Move::pause_cluster, 2, 30s, 15min},
    {Move::freeze, 2, 1min, 20min},
    {Move::cluster_out_of_sight, 5, 10s, 15min},
    {Move::network_loses, 3, 30s, 10min},
    {Move::leader_killed, 5, 1s, 3min},
    {Move::leader_frozen, 3, 2s, 2min},
    {Move::prometheus_down, 2, 30s, 10min},
    {Move::lose_turn, 1},
    {Move::lose_channel_status, 1},
    {Move::recreate_channel, 1, 5s, 5min},
};

constexpr Odds members_odds[] = {
    {Move::release, 12},
    {Move::revert, 4},
    {Move::abort, 3},
    {Move::apply_from_git, 2},
    {Move::host_breaks, 6, 30s, 20min},
    {Move::host_dies, 2},
    {Move::delete_machine, 4},
    {Move::maintenance, 3, 1min, 15min},
    {Move::bucket_down, 4, 1min, 15min},
    {Move::pause_cluster, 2, 30s, 10min},
    {Move::freeze, 2, 1min, 15min},
    {Move::cluster_out_of_sight, 3, 10s, 10min},
    {Move::network_loses, 3, 30s, 10min},
    {Move::leader_killed, 4, 1s, 3min},
    {Move::lose_all_statuses, 1},
    {Move::lose_turn, 1},
};

constexpr Odds pools_odds[] = {
    {Move::release, 6},
    {Move::revert, 2},
    {Move::add_pool, 6},
    {Move::drop_pool, 6, 10s, 8min},
    {Move::scale, 5},
    {Move::edit_labels, 3},
    {Move::edit_kubelet, 4},
    {Move::switch_class, 4},
    {Move::prune_class, 2, 30s, 10min},
    {Move::bad_class, 4, 10s, 15min},
    {Move::bad_number, 6, 10s, 10min},
    {Move::rebuild_version, 4},
    {Move::add_clusters, 2},
    {Move::apply_from_git, 1},
    {Move::pause_cluster, 2, 30s, 8min},
    {Move::host_breaks, 2, 10s, 4min},
    {Move::cluster_out_of_sight, 2, 10s, 5min},
    {Move::api_server_down, 1, 5s, 3min},
    {Move::network_loses, 4, 30s, 8min},
    {Move::leader_killed, 5, 1s, 3min},
    {Move::leader_frozen, 2, 2s, 2min},
    {Move::lose_turn, 6},
    {Move::lose_all_statuses, 2},
};

Setup setup_of(Dice& dice) {
  Setup s;
  s.machines = std::min({dice.from(20, 50), dice.from(20, 50), dice.from(20, 50)});  // small ones find as much, and sooner
  s.spare_hosts = dice.from(3, 6);
  s.racks = dice.from(4, 8);
  s.own_cluster = dice.below(3) > 0;
  s.bmcs = dice.below(3) > 0;
  s.recreate = dice.below(8) == 0;
  s.slow_pods = dice.below(3) == 0;
  s.canary = dice.from(1, 2);
  s.max_unavailable = dice.from(3, 8);
  s.budget_unavailable = dice.from(5, 12);
  s.budget_concurrent = dice.from(2, 8);
  s.budget_window = dice.from(12, 60);
  return s;
}

// Each story leaves out a random half of the moves, so that the rare ones meet more often (Groce et al., "Swarm Testing", 2012).
std::vector<Odds> moves_of(Dice& dice, std::span<const Odds> all) {
  std::vector<Odds> urn;
  for (const auto& o : all)
    if (o.move == Move::release || o.move == Move::host_breaks || dice.below(2) == 0) urn.insert(urn.end(), o.weight, o);
  return urn;
}

Step step_of(const Odds& o, Dice& dice, seconds at) {
  Step step{.at = at, .move = o.move, .who = dice.below(1'000), .how = dice.below(1'000), .lasts = dice.between(o.shortest, o.longest)};
  if (o.move == Move::release) step.how = dice.below(2) == 0 ? dice.below(good_releases) : dice.below(std::size(releases));
  if (o.move == Move::host_breaks) step.how = dice.below(std::size(host_faults));
  return step;
}

Story with_steps(Story story, Dice& dice, std::span<const Odds> all, seconds length) {
  const auto urn = moves_of(dice, all);
  seconds at{};
  while (true) {
    // Half of the steps come soon after another one: faults hide where two things meet.
    at += dice.below(2) == 0 ? dice.between(0s, 45s) : dice.between(1min, 12min);
    if (at > (has_plot(story.seed) ? steps_beside_plot_end : length)) return story;
    story.steps.push_back(step_of(urn[dice.below(urn.size())], dice, at));
  }
}

// Returns the cues that the step is likely to bring about.
std::vector<Cue> cues_after(const Step& step) {
  using enum Cue;
  switch (step.move) {
    case Move::release: return {is_canary, is_canary, waits_for_budget, is_updated, is_drained};
    case Move::scale:
    case Move::delete_machine: return {is_created, is_deleted};
    case Move::host_dies: return {has_repair, is_rebooted, is_switched_off, needs_person, needs_person};
    case Move::rack_fails: return {is_suspected};
    case Move::start_repair: return {is_evicted, is_rebooted};
    case Move::host_breaks:
      if (step.lasts < 5min) return {};
      if (host_faults[step.how] == "AgentSilent") return {needs_person};
      if (step.lasts < 20min || host_faults[step.how].find("heals") != std::string_view::npos) return {has_repair, is_evicted, is_rebooted};
      return {is_evicted, is_rebooted, step_times_out, needs_person};
    default: return {};
  }
}

// Returns whether the move takes away what the machine needs next.
bool is_made_for(Cue cue, Move move) {
  switch (cue) {
    case Cue::waits_for_budget: return move == Move::pause_set || move == Move::abort;
    case Cue::is_drained:
    case Cue::is_deleted: return move == Move::longer_drains || move == Move::pods_protected;
    case Cue::is_evicted:
    case Cue::is_suspected: return move == Move::several_break;
    case Cue::step_times_out: return move == Move::freeze;
    case Cue::needs_person: return move == Move::delete_machine || move == Move::acknowledge;
    default: return move == Move::host_breaks;
  }
}

// Up to three steps follow each one that has cues. They wait for the same cue, so they also meet each other.
Story with_cued_steps(Story story, Dice& dice) {
  for (const auto& cause : std::exchange(story.steps, {})) {
    story.steps.push_back(cause);
    const auto cues = cues_after(cause);
    if (cues.empty()) continue;
    const auto cue = cues[dice.below(cues.size())];
    std::vector<Odds> urn;
    for (const auto& o : odds) {
      const bool fits = o.about == (cue < Cue::has_repair ? About::rollout : About::repair);
      if (fits || o.about == About::anything) urn.insert(urn.end(), is_made_for(cue, o.move) ? 12 : fits ? 3 : 1, o);
    }
    for (auto count = dice.below(4); count > 0; --count) {
      story.steps.push_back(step_of(urn[dice.below(urn.size())], dice, cause.at));
      story.steps.back().cue = cue;
    }
  }
  return story;
}

}  // namespace

Story story_of(std::uint64_t seed) {
  Dice dice(seed);
  auto story = with_cued_steps(with_steps({.seed = seed, .setup = setup_of(dice)}, dice, odds, 70min), dice);
  // New moves are drawn last, so that the seeds of failed_seeds.txt keep their other steps.
  if (dice.below(6) == 0 && !story.steps.empty()) {
    const auto at = story.steps.begin() + dice.below(story.steps.size());
    story.steps.insert(at, {.at = at->at, .move = Move::lose_all_statuses});
  }
  return has_plot(seed) ? with_plot(story, dice) : story;
}

Story limits_story_of(std::uint64_t seed) {
  Dice dice(seed);
  auto s = setup_of(dice);
  s.machines = dice.from(12, 16);
  s.max_unavailable = dice.from(1, 2);
  s.recreate = dice.below(4) == 0;
  s.surge = s.recreate ? dice.from(0, 2) : 0;
  s.rack_concurrent = 1;
  s.breaker = dice.below(3) == 0;
  s.holds_drains = dice.below(2) == 0;
  std::vector<Odds> all(std::begin(odds), std::end(odds));
  all.push_back({Move::maintenance, 10, 1min, 20min});
  return with_cued_steps(with_steps({.seed = seed, .setup = s}, dice, all, 50min), dice);
}

Story minimal_story_of(std::uint64_t seed) {
  constexpr std::int64_t unlimited = 1'000;
  constexpr std::uint32_t shown_at_once = 5;  // the first releases: the others need an analysis to be found out
  Dice dice(seed);
  auto s = setup_of(dice);
  s.machines = 26;  // people scale it between 20 and 28, of which 10 % are always 2
  s.max_unavailable = 2;
  s.canary = 1;
  s.recreate = false;
  s.budget_unavailable = s.budget_concurrent = s.budget_window = unlimited;
  s.is_minimal = s.holds_drains = true;
  std::vector<Odds> all(std::begin(odds), std::end(odds));
  all.push_back({Move::scale, 8});
  auto story = with_cued_steps(with_steps({.seed = seed, .setup = s}, dice, all, 50min), dice);
  std::erase_if(story.steps, [](const Step& step) { return step.move == Move::freeze || step.move == Move::longer_drains; });
  for (auto& step : story.steps)
    if (step.move == Move::release) step.how %= shown_at_once;
  // By chance alone, a repair hardly ever meets pods that stay protected until its drain times out.
  for (const auto& step : std::exchange(story.steps, {})) {
    story.steps.push_back(step);
    if (step.move == Move::host_breaks && step.lasts >= 20min && step.cue == Cue::none && dice.below(2) == 0)
      story.steps.push_back({.at = step.at, .move = Move::pods_protected, .lasts = step.lasts});
  }
  return story;
}

Story hardware_story_of(std::uint64_t seed) {
  Dice dice(seed);
  auto s = setup_of(dice);
  s.machines = dice.from(16, 24);
  s.hardware = true;
  auto story = with_cued_steps(with_steps({.seed = seed, .setup = s}, dice, odds, 50min), dice);
  for (const auto move : {Move::disk_fails, Move::disk_fails, Move::disk_fails, Move::rack_loses_disks})
    story.steps.push_back(step_of({move, 1, 2min, 30min}, dice, dice.between(0s, 45min)));
  std::ranges::stable_sort(story.steps, {}, &Step::at);
  return story;
}

Story members_story_of(std::uint64_t seed) {
  Dice dice(seed);
  const Setup setup{.machines = 5, .spare_hosts = 4, .own_cluster = true, .members = true, .by_channel = dice.below(2) == 0};
  return with_steps({.seed = seed, .setup = setup}, dice, members_odds, 50min);
}

Story pools_story_of(std::uint64_t seed) {
  Dice dice(seed);
  const Setup setup{.machines = 2, .spare_hosts = 7, .own_cluster = true, .pools = true, .hosted = dice.below(3) > 0};
  auto story = with_steps({.seed = seed, .setup = setup}, dice, pools_odds, 60min);
  for (auto& step : story.steps) step.at /= 3;  // a minute of a Hosted cluster costs much, and an edit is soon carried out
  return story;
}

Story release_story_of(std::uint64_t seed) {
  constexpr std::string_view actions[] = {"RollbackAll", "RollbackAll", "RollbackWave", "Pause"};
  Dice dice(seed);
  const auto clusters = dice.from(5, 7);
  const Setup setup{.machines = 2 * clusters,
                    .spare_hosts = 0,
                    .clusters = clusters,
                    .wave_concurrent = dice.from(1, 2),
                    .soak = dice.between(0s, 3min),
                    .on_failure = actions[dice.below(std::size(actions))],
                    .recreating = dice.below(2 * clusters)};
  const auto story = with_steps({.seed = seed, .setup = setup}, dice, release_odds, 50min);
  return has_plot(seed) ? with_plot(story, dice) : story;
}

std::string describe(const Setup& s) {
  const auto n = [](std::int64_t number) { return std::to_string(number); };
  if (s.members) return std::string("3 members and 2 workers, with versions from ") + (s.by_channel ? "a channel" : "Git");
  if (s.pools) return std::string(s.hosted ? "a Hosted" : "an External") + " Cluster with pools, on " + n(s.hosts()) + " hosts";
  if (s.is_minimal) return n(s.machines) + " machines on " + n(s.hosts()) + " hosts, with no budget and no field of rollout";
  if (s.clusters > 0)
    return n(s.clusters) + " clusters of 2 machines in the waves test, canary and prod; " + n(s.wave_concurrent) + " at once, a soak of " +
           n(s.soak.count()) + " s, and " + std::string(s.on_failure) + " on a failure" +
           (s.recreating < s.clusters ? "; c" + n(s.recreating) + " has the type Recreate" : "");
  return n(s.machines) + " machines on " + n(s.hosts()) + " hosts in " + n(s.racks) + " racks, " + (s.bmcs ? "with" : "without") +
         " BMCs, in " + (s.own_cluster ? "a cluster of their own" : "the meta cluster") + (s.slow_pods ? ", with slow pods" : "") +
         "\nrollouts: " + (s.recreate ? "Recreate" : "InPlace") + ", a canary of " + n(s.canary) + ", maxUnavailable " +
         n(s.max_unavailable) + "\nthe budget: maxUnavailable " + n(s.budget_unavailable) + ", " + n(s.budget_concurrent) +
         " updates at once and " + n(s.budget_window) + " in 10 minutes" +
         (s.rack_concurrent > 0 ? ", " + n(s.rack_concurrent) + " in a rack" : "") + (s.breaker ? ", with a breaker" : "") +
         (s.surge > 0 ? "; maxSurge " + n(s.surge) : "") + (s.holds_drains ? "; drains are held" : "");
}

std::string clock_text(seconds time) {
  std::array<char, 32> text{};
  const auto all = static_cast<int>(time.count());
  std::snprintf(text.data(), text.size(), "%d:%02d:%02d", all / 3600, all / 60 % 60, all % 60);
  return text.data();
}

}  // namespace endstate::sim
