#include "controllers/host/silence.hpp"

#include "apis/v1alpha1/agent_lease.hpp"
#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"

namespace endstate::host {

reconcile::Plan plan_silence(const SilenceSnapshot& s) {
  namespace api = v1alpha1;
  namespace write = reconcile::write;
  reconcile::Plan out;
  const bool has_joined = s.host && s.host->spec.consumer_ref && reconcile::is_true(s.host->status.conditions, api::condition::joined);
  if (s.lease && (!s.host || has_joined))
    out.actions.push_back(write::remove(reconcile::kind_of<reconcile::Lease>, s.lease->metadata, "its host isn't free any more"));
  if (!s.host) return out;

  auto conditions = s.host->status.conditions;
  // The message has the time of the last renewal. So a new leader, which can't tell its age, knows that there was none since.
  const auto message =
      s.lease ? "its agent was last heard at " + reconcile::format_rfc3339(s.lease->spec.renew_time.time) + ", so no Machine claims it"
              : "";
  const auto* shown = reconcile::find_condition(conditions, api::condition::agent_alive);
  const auto left = (s.host->spec.consumer_ref ? api::claimed_lease_lasts : api::free_lease_lasts) - s.silence;
  if (s.lease && !has_joined && (left <= left.zero() || (shown != nullptr && shown->message == message))) {
    reconcile::set_condition(conditions,
                             {.type = api::condition::agent_alive,
                              .status = api::ConditionStatus::unknown,
                              .reason = api::reason::agent_silent,
                              .message = message},
                             s.now);
  } else {
    std::erase_if(conditions, [](const auto& c) { return c.type == api::condition::agent_alive; });
    if (s.lease && !has_joined) out.again = std::chrono::ceil<std::chrono::seconds>(left);
  }
  if (conditions != s.host->status.conditions)
    out.actions.push_back(write::on(reconcile::kind_of<api::Host>, s.host->metadata,
                                    write::Patch{reconcile::MergePatch().set({"status", "conditions"}, std::move(conditions)), "status"},
                                    "report whether its agent is heard"));
  return out;
}

}  // namespace endstate::host
