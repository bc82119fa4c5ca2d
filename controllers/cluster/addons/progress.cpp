#include "controllers/cluster/addons/progress.hpp"

#include "controllers/common/machine_state.hpp"
#include "controllers/model/addons.hpp"
#include "controllers/model/catalog_addons.hpp"

namespace endstate::addons {
namespace {

// An operator that has just started must apply everything again before it can judge, and the time without one doesn't count.
bool has_just_started(const AddonsSnapshot& s, const api::AddonStatus& addon) {
  return s.memory && s.memory->done.empty() && s.memory->failures.empty() && s.memory->facts.size() <= s.secrets.size() &&
         addon.state == api::AddonState::pending;
}

// Each run has its own time limit, and the next one follows within moments.
bool is_helm_at_work(const AddonsSnapshot& s, const api::AddonStatus& addon) {
  const auto runs = s.helm.find(addon.name.view());
  const auto is_recent = [&](const HelmRun& run) { return run.is_running || s.now.mono < run.ended + workloads_period; };
  return addon.state == api::AddonState::pending && runs != s.helm.end() &&
         (is_recent(runs->second.reading) || is_recent(runs->second.writing));
}

}  // namespace

void note_progress(const AddonsSnapshot& s, const WorkloadsReport* report, api::AddonStatus& addon, reconcile::Plan& plan) {
  const auto* settings = in_force(*s.cluster, addon.name);
  if (!addon.rollout || settings == nullptr) return;
  auto& rollout = *addon.rollout;
  if (rollout.result == api::AddonResult::complete) {
    if (report == nullptr || !report->known) return;
    const auto found = report->daemon_sets.find(addon.name);
    rollout.daemon_sets = found == report->daemon_sets.end() ? std::vector<reconcile::Text>() : found->second;
    return;
  }
  // The first version of a new cluster waits for nodes. A later one may be the reason why none is Ready.
  const auto* before = entry_named(s.cluster->status.control_plane.addon_rollouts, addon.name);
  const bool awaits_nodes = has_no_nodes(*s.cluster) && (before == nullptr || !before->last_good);
  const bool is_excused = (awaits_nodes || !is_on_trial(*s.cluster, addon)) && !addon.health.problem.empty();
  if (report == nullptr || !report->error.empty() || is_paused(*s.cluster) || is_excused || !addon.unconfirmed.empty() ||
      has_just_started(s, addon)) {
    rollout.progress_time = {};
    return;
  }
  reconcile::look_again(plan.again, rollout.result == api::AddonResult::none ? workloads_soon : workloads_period);
  const reconcile::WallTime now = std::chrono::floor<std::chrono::seconds>(s.now.wall);
  const auto counted = report->updated_pods.find(addon.name);
  const auto pods = report->known && counted != report->updated_pods.end() && addon.state == api::AddonState::applied ? counted->second : 0;
  if (pods > rollout.pods || rollout.progress_time == reconcile::WallTime{}) rollout.progress_time = now;
  rollout.pods = std::max(rollout.pods, pods);
  const auto deadline = api::progress_deadline(*settings);
  const bool is_judged = report->known || addon.state == api::AddonState::failed;
  if (!is_judged || is_helm_at_work(s, addon)) return;
  if (!addon.health.problem.empty()) {
    if (now - rollout.progress_time >= deadline) rollout.result = api::AddonResult::failed;
  } else if (now - std::max(rollout.progress_time, addon.health.since) >= deadline / 10) {
    rollout.result = api::AddonResult::complete;
  }
}

}  // namespace endstate::addons
