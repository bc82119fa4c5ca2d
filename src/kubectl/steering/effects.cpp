#include "src/kubectl/steering/effects.hpp"

#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "src/kubectl/steering/verbs.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using Is = RequestEffect::Is;

constexpr std::size_t most_running_operations = 10;

template <class T>
RequestEffect effect_of_pause(bool wanted, const T& now) {
  const bool is_asked = now.spec.paused.value_or(false) || now.metadata.annotations.has(api::annotation::paused);
  if (is_asked != wanted)
    return {Is::missed,
            std::string("another client has ") + (wanted ? "removed the pause" : "paused it again") + "; does a GitOps tool apply it?"};
  const auto* paused = reconcile::find_condition(now.status.conditions, api::condition::paused);
  return {(paused && paused->status == api::ConditionStatus::true_) == wanted ? Is::reached : Is::awaited};
}

RequestEffect dropped_request(const std::string& object) {
  return {Is::missed, "it was dropped, by the operator or by another client; the events say why: kubectl endstate describe " + object};
}

RequestEffect effect_on_set(RolloutVerb verb, const api::MachineSet& asked, const api::MachineSet& now) {
  if (verb == RolloutVerb::undo) {
    if (!(now.spec.template_ == asked.spec.template_)) return {Is::missed, "another client has changed the template again"};
    return {now.status.observed_generation >= asked.metadata.generation ? Is::reached : Is::awaited};
  }
  const auto& handled = now.status.handled;
  const auto [key, taken] = verb == RolloutVerb::promote ? std::pair(api::annotation::promote, handled.promote)
                            : verb == RolloutVerb::retry ? std::pair(api::annotation::retry, handled.retry)
                                                         : std::pair(api::annotation::reject, handled.reject);
  const auto value = asked.metadata.annotations.get(key);
  if (taken == value) return {Is::reached};
  return now.metadata.annotations.get(key) == value ? RequestEffect{} : dropped_request("machineset/" + now.metadata.name.str());
}

}  // namespace

RequestEffect effect_of(RolloutVerb verb, const api::MachineSet& asked, const api::MachineSet& now, const api::Cluster* cluster) {
  if (verb == RolloutVerb::pause) return effect_of_pause(true, now);
  auto effect = verb == RolloutVerb::resume ? effect_of_pause(false, now) : effect_on_set(verb, asked, now);
  if (effect.is != Is::awaited) return effect;
  effect.why = paused_by_cluster(now, cluster);
  const auto* link = cluster ? reconcile::find_condition(cluster->status.conditions, api::condition::connected) : nullptr;
  if (effect.why.empty() && verb != RolloutVerb::resume && link && link->status != api::ConditionStatus::true_)
    effect.why = "its Cluster can't be reached: " + link->message.str();
  const auto* stalled = reconcile::find_condition(now.status.conditions, api::condition::stalled);
  if (effect.why.empty() && stalled && stalled->reason == api::reason::current_revision_unknown) effect.why = stalled->message.str();
  return effect;
}

RequestEffect effect_of(RolloutVerb verb, const api::Cluster& asked, const api::Cluster& now) {
  if (verb != RolloutVerb::abort) return effect_of_pause(verb == RolloutVerb::pause, now);
  const auto value = asked.metadata.annotations.get(api::annotation::reject);
  if (now.metadata.annotations.get(api::annotation::reject) == value) return {};
  const auto& plane = now.status.control_plane;
  const bool were_settings = plane.package_version == value && plane.settings && !plane.settings->rejected.empty();
  return plane.rejected_package_version == value || were_settings ? RequestEffect{Is::reached}
                                                                  : dropped_request("cluster/" + now.metadata.name.str());
}

std::string still_running(const std::vector<Ref<api::Machine>>& machines, const api::Cluster* cluster) {
  std::vector<reconcile::Text> all;
  if (cluster != nullptr)
    for (const auto& op : cluster->status.operations)
      all.emplace_back(op.type.str() + (op.component.empty() ? "" : " of " + op.component.str()));
  for (const auto& m : machines)
    if (const auto& op = m->status.operation) all.emplace_back(std::string(reconcile::name_of(op->type)) + " of " + m->metadata.name.str());
  if (all.empty()) return {};
  return "these have begun, and what a host or a pod is doing already is finished: " + some_of(all, most_running_operations);
}

RequestEffect effect_of(RolloutVerb verb, const api::ReleaseChannel& /*asked*/, const api::ReleaseChannel& now) {
  return effect_of_pause(verb == RolloutVerb::pause, now);
}

}  // namespace endstate::kubectl
