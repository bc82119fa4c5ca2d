#include "controllers/machine_set/waiting.hpp"

#include <algorithm>

#include "apis/v1alpha1/reasons/channel.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/machine_set/revisions.hpp"
#include "controllers/model/consent.hpp"
#include "controllers/model/verdict.hpp"

namespace endstate::machine_set {

void show_condition(const MachineSetSnapshot& s, std::string_view type, bool holds, const Problem& why, api::MachineSetStatus& status) {
  reconcile::set_condition(status.conditions,
                           {.type = type,
                            .status = holds ? api::ConditionStatus::true_ : api::ConditionStatus::false_,
                            .reason = why.reason,
                            .message = why.message,
                            .last_transition_time = s.now,
                            .observed_generation = s.set->metadata.generation},
                           s.now);
}

api::MachineSetStatus status_while_waiting(const MachineSetSnapshot& s, const Problem& why) {
  auto status = s.set->status;
  status.observed_generation = s.set->metadata.generation;
  status.replicas = std::ssize(s.machines);
  status.ready_replicas = std::ranges::count_if(s.machines, [](const auto& m) { return verdict_of(*m).is_ready(); });
  // An edit may overtake an abort before the wait ends, so the rejection is stored now. The annotation stays, and then starts the way back.
  if (const auto& revision = status.update_revision; is_abort_pending(*s.set, revision) && !is_rejected_in(*s.set, revision))
    add_rejection(status.rejected_revisions, {.revision = revision,
                                              .step = status.rollout ? status.rollout->step : Text(),
                                              .reason = api::reason::rejected_by_user,
                                              .message = rejected_by_user_message,
                                              .time = s.now});
  const bool ends_by_itself = why.reason == api::reason::waiting_for_channel || why.reason == api::reason::waiting_for_control_plane;
  show_condition(s, api::condition::ready, false, why, status);
  show_condition(s, api::condition::reconciling, ends_by_itself, why, status);
  show_condition(s, api::condition::stalled, !ends_by_itself, why, status);
  if (is_paused(*s.set) || s.cluster.paused)
    show_condition(s, api::condition::paused, true,
                   {api::reason::paused, s.cluster.paused ? "its Cluster is paused" : "it is paused", {}, {}}, status);
  else
    std::erase_if(status.conditions, [](const auto& c) { return c.type == api::condition::paused; });
  return status;
}

}  // namespace endstate::machine_set
