#include "controllers/model/rehearsal.hpp"

#include "apis/v1alpha1/reasons/backup.hpp"
#include "controllers/common/cut.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::rehearsal {
namespace {

constexpr std::chrono::seconds time_to_read{5};  // for a user who waits for the result of another rehearsal

std::string settings_mark(const v1alpha1::Cluster& cluster) {
  return reconcile::hash_of(reconcile::encode(cluster.spec.control_plane.components.value_or(v1alpha1::ClusterComponents{})) +
                            reconcile::encode(cluster.spec.addons));
}

}  // namespace

void ask_for(const v1alpha1::Cluster& cluster, std::string_view version, reconcile::WallTime now, v1alpha1::ControlPlaneStatus& status) {
  const auto before = status.rehearsal.value_or(v1alpha1::Rehearsal{});
  status.rehearsal = {.version = cut(version, 253), .mark = settings_mark(cluster), .request = before.request, .start_time = now};
}

RehearsalGate pass_rehearsal(const v1alpha1::Cluster& cluster, const std::string& version, reconcile::WallTime now,
                             v1alpha1::ControlPlaneStatus& status) {
  using v1alpha1::RehearsalResult, v1alpha1::annotation::skip_rehearsal;
  const auto& meta = cluster.metadata;
  if (!cluster.spec.control_plane.rehearse_upgrades.value_or(true) || meta.annotations.get(skip_rehearsal) == version) return {};
  const auto last = status.rehearsal;
  const auto& history = cluster.status.history;
  const auto began = !history.empty() && history.back().result == v1alpha1::ReleaseResult::none ? history.back().start_time : now;
  const bool is_same = last && last->version == version && last->mark == settings_mark(cluster) && last->start_time >= began;
  const bool has_passed = is_same && (last->result == RehearsalResult::passed || last->result == RehearsalResult::skipped);
  if (has_passed && now < last->end_time + pass_lasts) return {};
  const bool has_failed = is_same && last->result == RehearsalResult::failed;
  const bool is_read = last && !is_same && !last->request.empty() && now < last->end_time + time_to_read;
  if (has_failed ? now >= last->end_time + failure_retry : !last || (last->result != RehearsalResult::running && !is_read)) {
    ask_for(cluster, version, now, status);
    if (has_failed) status.rehearsal->message = last->message;  // it holds until this one has ended
  }
  if (!is_same || has_passed || last->message.empty()) return {.is_open = false};
  // The message of a Cluster's blockedBy has 1,024 characters, and the command must be among them.
  return {false, "the rehearsal of " + version + " has failed, and nothing was changed: " + std::string(cut(last->message.view(), 640)) +
                     ". Mend that or, to upgrade all the same: kubectl annotate --overwrite -n " + meta.name_space.str() +
                     " cluster.endstate.dev " + meta.name.str() + " " + std::string(skip_rehearsal) + "=" + version};
}

}  // namespace endstate::rehearsal
