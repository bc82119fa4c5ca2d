#include "controllers/repair/writes/quarantine.hpp"

#include <string>
#include <string_view>
#include <utility>

#include "apis/v1alpha1/reasons/repair.hpp"

namespace endstate::repair {
namespace {

reconcile::Action put_in_quarantine(const v1alpha1::Host& host, std::string_view why, const std::string& message, reconcile::WallTime now) {
  auto conditions = host.status.conditions;
  reconcile::set_condition(conditions,
                           {.type = v1alpha1::condition::quarantined,
                            .status = reconcile::ConditionStatus::true_,
                            .reason = why,
                            .message = message,
                            .last_transition_time = {},
                            .observed_generation = host.metadata.generation},
                           now);
  auto changes = reconcile::MergePatch().set({"status", "conditions"}, std::move(conditions));
  return reconcile::write::on(reconcile::kind_of<v1alpha1::Host>, host.metadata, reconcile::write::Patch{std::move(changes), "status"},
                              "no Machine may claim it any more");
}

}  // namespace

reconcile::Action quarantine_replaced_host(const v1alpha1::Host& host, const v1alpha1::Repair& repair, reconcile::WallTime now) {
  return put_in_quarantine(host, v1alpha1::reason::quarantined,
                           "Repair " + repair.metadata.name.str() + " replaces Machine " + repair.spec.subject.name.str(), now);
}

reconcile::Action quarantine_left_host(const v1alpha1::Host& host, const v1alpha1::Repair& repair, reconcile::WallTime now) {
  const auto& by = repair.status.blocked_by;
  return put_in_quarantine(host, v1alpha1::reason::hardware_repair_wanted,
                           "Machine " + repair.spec.subject.name.str() + " was deleted while its Repair " + repair.metadata.name.str() +
                               " needed a person" + (by ? ": " + by->message.str() : ""),
                           now);
}

}  // namespace endstate::repair
