#include "src/kubectl/repair/effects.hpp"

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/rules.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;

RequestEffect taken_by_repair(const api::Repair& repair, const std::string& title) {
  const auto& by = repair.status.blocked_by;
  return {RequestEffect::Is::reached, title + " is " + std::string(reconcile::name_of(repair.status.phase)) +
                                          (by ? ": " + by->reason.str() + ": " + by->message.str() : "")};
}

}  // namespace

std::string forbids_repairs(const api::Cluster& cluster) {
  if (cluster.metadata.deleting()) return "its Cluster is being deleted";
  if (!is_paused(cluster)) return {};
  return "its Cluster is paused; to end that: kubectl endstate rollout resume cluster/" + cluster.metadata.name.str();
}

RequestEffect effect_of_start(const api::Machine& machine, const std::vector<Ref<api::Repair>>& repairs) {
  const auto request = repair::request_of(machine);
  for (const auto& r : repairs)
    if (r->spec.subject.uid == api::identity_of(machine.metadata) && r->spec.requested_by == request &&
        r->status.start_time != reconcile::WallTime{})
      return taken_by_repair(*r, "repair/" + r->metadata.name.str());
  return {};
}

RequestEffect effect_of(RepairVerb verb, const api::Repair& asked, const api::Repair& now) {
  using Is = RequestEffect::Is;
  const auto& st = now.status;
  const auto is_taken = [&](std::string_view key, const reconcile::Text& text) { return text == asked.metadata.annotations.get(key); };
  if (verb == RepairVerb::cancel && st.phase == api::RepairPhase::cancelled) return {Is::reached};
  if (verb == RepairVerb::ack && st.acknowledged && is_taken(api::annotation::acknowledge, st.acknowledged->text)) return {Is::reached};
  if (verb == RepairVerb::release && is_taken(api::annotation::release, st.released)) return taken_by_repair(now, "it");
  if (is_final(st.phase)) return {Is::missed, "it has ended meanwhile: " + std::string(reconcile::name_of(st.phase))};
  return {};
}

}  // namespace endstate::kubectl
