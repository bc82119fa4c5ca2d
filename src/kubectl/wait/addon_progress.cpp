#include "src/kubectl/wait/addon_progress.hpp"

#include "apis/v1alpha1/names.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/addons.hpp"

namespace endstate::kubectl {

namespace api = v1alpha1;

bool has_begun(const api::AddonStatus* status, const api::ClusterAddon& entry) {
  return status != nullptr && status->rollout && status->rollout->revision == addons::revision_of(entry);
}
bool is_rejected(const api::AddonRollout* rollout, const api::ClusterAddon& entry) {
  return rollout != nullptr && rollout->rejected && addons::revision_of(*rollout->rejected) == addons::revision_of(entry);
}

std::string why_addons_unseen(const api::Cluster& cluster) {
  if (is_paused(cluster)) return "the Cluster is paused";
  if (cluster.status.observed_generation < cluster.metadata.generation) return "the operator hasn't seen the last edit yet";
  return reconcile::is_true(cluster.status.conditions, api::condition::connected) ? "" : "the cluster can't be reached";
}

std::string why_addon_waits(const api::Cluster& cluster, const api::AddonStatus* status) {
  if (status == nullptr) return cluster.status.blocked_by ? cluster.status.blocked_by->message.str() : "the operator hasn't begun";
  constexpr std::string_view waits = "waits ";
  const auto problem = status->health.problem.view();
  return problem.empty() ? "it must stay healthy for a while" : std::string(problem.substr(problem.starts_with(waits) ? waits.size() : 0));
}

void look_at_addon(const api::Cluster& cluster, const api::ClusterAddon& wanted, Awaited& out, std::string& failure) {
  const auto name = wanted.name.str(), revision = addons::revision_of(wanted);
  const auto* status = addons::entry_named(cluster.status.addons, name);
  const auto* rollout = addons::entry_named(cluster.status.control_plane.addon_rollouts, name);
  const auto result = addons::result_of(cluster, wanted);
  if (const auto unseen = why_addons_unseen(cluster); !unseen.empty()) {
    out.lines.emplace_back(name, "waits: " + unseen);
    out.is_done = false;
  } else if (result == api::AddonResult::complete) {
    out.lines.emplace_back(name, "has " + version_of(wanted).str());
    if (!status->health.problem.empty()) failure = "add-on " + name + " is unhealthy: " + status->health.problem.str();
  } else if (is_rejected(rollout, wanted)) {
    failure = addons::rejection_text(*rollout);
    const auto back = rollout->last_good ? addons::result_of(cluster, *rollout->last_good) : api::AddonResult::complete;
    if (back == api::AddonResult::failed) failure += ". The rollback has failed, too: " + status->health.problem.str();
    out.lines.emplace_back(name, back == api::AddonResult::none ? "has failed, and is being rolled back" : "has failed");
    out.is_done = out.is_done && back != api::AddonResult::none;
  } else if (result == api::AddonResult::failed && rollout != nullptr && rollout->last_good &&
             addons::revision_of(*rollout->last_good) == revision) {
    failure = "add-on " + name + " doesn't work with its last good version: " + status->health.problem.str();
  } else {
    out.lines.emplace_back(name, "waits: " + why_addon_waits(cluster, has_begun(status, wanted) ? status : nullptr));
    out.is_done = false;
  }
}

}  // namespace endstate::kubectl
