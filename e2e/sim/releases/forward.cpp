// What a release must have passed before a machine gets it.
#include "e2e/sim/releases/judge.hpp"
#include "e2e/sim/releases/team.hpp"

namespace endstate::sim {

// Returns "" if the release has soaked in the wave: in one of its clusters at least, and in each that nothing has kept out of it.
std::string ReleaseJudge::unsoaked_in(std::size_t wave, std::size_t release) const {
  constexpr seconds rounding{1};  // stored times have whole seconds
  std::string lacking = "any cluster";
  auto began = stage_.now();
  for (const auto& [where, run] : runs_)
    if (where.second == release && run.first != never) began = std::min(began, run.first);
  for (const auto& c : truth_.clusters) {
    if (!c.waves.contains(wave)) continue;
    const auto run = runs_.find({c.name, release});
    const bool has_begun = run != runs_.end() && run->second.first != never;
    const auto since = !has_begun ? never : run->second.all == never && last_hindered(c) != never ? run->second.first : run->second.all;
    if (since != never && stage_.now() - since + rounding >= stage_.setup.soak)
      lacking.clear();
    else if (const bool was_away = c.interrupted + sight_returns > began;
             c.wave == wave && !stage_.excuses(Excuse::moved_cluster, was_away) &&
             !stage_.excuses(Excuse::newer_cluster, c.is_forgotten && !has_begun))
      return c.name;
  }
  return lacking;
}

void ReleaseJudge::check_trial(const ClusterTruth& cluster, std::size_t release, const std::string& what) {
  // Recreate's new machine takes the place of one whose deletion has begun before the word.
  if (holds("pause " + cluster.name)) fail("stop", what + " while its Cluster is paused");
  for (const auto& word : {std::string("pause channel"), std::string("no channel"), std::string("freeze"), "leave " + cluster.name})
    if (!cluster.recreates && holds(word)) fail("stop", what + " against the word '" + word + "'");
  const auto wave = *cluster.waves.begin();  // a turn that began in an earlier wave goes on
  const auto& truth = truth_.releases[release];
  for (std::size_t earlier = 0; earlier < wave; ++earlier)
    if (const auto lacking = unsoaked_in(earlier, release); !lacking.empty())
      fail("gate", what + " before it has soaked in " + lacking + " of the wave " + std::string(wave_names[earlier]));
  if (wave == 2 && truth.approved.size() < 2) fail("gate", what + " without both approvals");
  const std::size_t shows_in = truth.flaw == Flaw::errors_from_canary ? 1 : 0;
  const auto was_relabelled = [](const ClusterTruth& c) { return c.waves.size() > 1; };
  // A cluster that changes its wave during a round of checks passes some of them in each.
  if (truth.flaw != Flaw::none && wave > shows_in &&
      !stage_.excuses(Excuse::moved_cluster, shows_in > 0 && std::ranges::any_of(truth_.clusters, was_relabelled)))
    fail("bad-release", what + ", whose flaw shows in the wave " + std::string(wave_names[shows_in]));
}

// A cluster is changing while only one of its machines has the release, unless something has interrupted it since.
void ReleaseJudge::check_places(const ClusterTruth& cluster, std::size_t release, const std::string& what) {
  const auto changing = std::ranges::count_if(truth_.clusters, [&](const ClusterTruth& c) {
    const auto run = runs_.find({c.name, release});
    return &c != &cluster && c.waves == cluster.waves && c.waves.size() == 1 && run != runs_.end() && run->second.left == never &&
           machines_with(c, release) == 1 && std::max(c.interrupted, last_hindered(c)) + sight_returns < run->second.first;
  });
  if (truth_.releases[release].flaw != Flaw::install_fails && changing >= stage_.setup.wave_concurrent)
    fail("limits", what + " while " + std::to_string(changing) + " other clusters of its wave are changing");
}

// No turn on trial ends well while a Node isn't Ready that was well with the release.
void ReleaseJudge::check_evidence(const ClusterTruth& cluster, std::size_t release, MonoTime began, const std::string& what) {
  constexpr seconds reported_within{30}, settled{45};
  if (decided_.completed.contains(release) || truth_.release != release) return;
  for (const auto& name : hosts_[cluster.name]) {
    const auto& host = *truth_.host(name);
    const auto* machine = stage_.records.machine_on(name);
    if (machine != nullptr && machine->spec.cluster_name == cluster.name && !host.well && host.last_well > got_[name] + settled &&
        stage_.now() - std::max(host.last_well, truth_.last_disturbed + settled) > reported_within && is_heard(host.last_well) &&
        !stage_.excuses(Excuse::out_before, host.last_well < began) &&
        !stage_.excuses(Excuse::moved_cluster, cluster.interrupted + sight_returns > began))
      fail("gate", what + " is Complete, but " + name + " has become unwell with it");
  }
}

}  // namespace endstate::sim
