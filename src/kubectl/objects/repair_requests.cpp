#include "src/kubectl/objects/repair_requests.hpp"

#include <optional>

#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/rules.hpp"
#include "controllers/repair/stops/consent.hpp"
#include "controllers/repair/workflow.hpp"
#include "reconcile/json/patch.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::MergePatch, reconcile::name_of, reconcile::Ref;
using What = WriteDecision::What;

constexpr std::size_t most_rules = 16;  // in a message; the others are counted

std::string name_of_repair(const api::Repair& r) { return "repair/" + r.metadata.name.str(); }

WriteDecision annotate_object(const reconcile::ObjectMeta& meta, std::string_view annotation, const std::string& value,
                              std::string message) {
  MergePatch patch;
  patch.set({"metadata", "uid"}, meta.uid).set({"metadata", "annotations", std::string(annotation)}, value);
  return {What::write, std::move(message), patch.json()};
}

// Returns why nothing can be asked of the Repair any more, or nullopt.
std::optional<WriteDecision> refuse_ended(const api::Repair& r) {
  if (!is_final(r.status.phase)) return std::nullopt;
  return WriteDecision{What::refused, name_of_repair(r) + " has ended: " + std::string(name_of(r.status.phase))};
}

// A Repair of a control plane's replica gives no orders.
std::optional<WriteDecision> refuse_record(const api::Repair& r) {
  if (r.spec.subject.kind != api::RepairSubjectKind::control_plane_replica) return std::nullopt;
  return WriteDecision{What::refused, name_of_repair(r) + " only records what endstate does for the control plane of cluster " +
                                          r.spec.cluster_name.str() + ": it has no steps"};
}

std::string state_of(const api::Repair& r) {
  const auto& by = r.status.blocked_by;
  return std::string(name_of(r.status.phase)) + (by ? ", " + by->reason.str() : "");
}

// What the operator does when the Repair is released. What still holds a step can also hold it then, such as the mode Observe.
std::string after_release(const api::RepairStatus& status) {
  if (!repair::is_step_pending(status)) return "it goes on with the next step, or from the first one after the last";
  const std::string step = status.step ? ", " + std::string(name_of(*status.step)) + "," : "";
  return "it tries its present step" + step + " as soon as nothing holds that";
}

// Returns whether the rule is the one that the user has named, or whether none was named.
bool is_named(const repair::Match& match, const std::string& rule) {
  return rule.empty() || match.rule->name == rule || match.policy->metadata.name.str() + "/" + match.rule->name.str() == rule;
}

std::string list_rules(const api::Machine& machine, const std::vector<Ref<api::RepairPolicy>>& policies) {
  std::vector<reconcile::Text> names;
  for (const auto& policy : repair::policies_for(machine, policies))
    for (const auto& rule : policy->spec.rules) names.emplace_back(policy->metadata.name.str() + "/" + rule.name.str());
  return some_of(names, most_rules);
}

// A request that waited for the end of a pause would reboot the host at a time that nobody expects.
std::string why_no_start(const api::Machine& machine, const api::RepairPolicy& policy, const MachineSurroundings& around) {
  if (around.cluster && is_paused(*around.cluster)) return "the Cluster is paused";
  if (const auto by = repair::stopped_by_user(machine, around.host.get(), around.set.get())) return by->message.str();
  return policy.metadata.annotations.has(api::annotation::paused) ? "RepairPolicy " + policy.metadata.name.str() + " is paused" : "";
}

}  // namespace

std::string start_value(const api::Machine& machine, const std::string& rule) {
  return (rule.empty() ? "kubectl endstate repair start" : rule) + "@" + machine.metadata.resource_version.str();
}

WriteDecision start_repair(const api::Machine& machine, const std::vector<Ref<api::RepairPolicy>>& policies, const api::Repair* open,
                           const std::string& rule, const MachineSurroundings& around) {
  const auto name = "machine/" + machine.metadata.name.str();
  if (machine.metadata.deleting()) return {What::refused, name + " is being deleted"};
  if (!repair::is_repairable(machine)) return {What::refused, name + " is still being created: it can be repaired when that has failed"};
  if (open && open->status.phase == api::RepairPhase::running)
    return {What::nothing, name + " is being repaired already: " + name_of_repair(*open) + " is " + state_of(*open)};
  const auto value = start_value(machine, rule);
  auto asked = machine;
  asked.metadata.annotations.set(api::annotation::remediate_machine, value);
  const auto selecting = repair::policies_for(machine, policies);
  const auto match = repair::requested(asked, selecting);
  if (!match && rule.empty())
    return {What::refused, name + " has the symptoms of no rule: choose one with --rule; there are " + list_rules(machine, policies)};
  if (!match || !is_named(*match, rule))
    return {What::refused,
            "no RepairPolicy that selects " + name + " has the rule " + rule + "; there are " + list_rules(machine, policies)};
  if (const auto why = why_no_start(machine, *match->policy, around); !why.empty())
    return {What::refused, name + " can't be repaired now: " + why + "; end that first"};
  return annotate_object(
      machine.metadata, api::annotation::remediate_machine, value,
      "repair of " + name + " requested, by rule " + match->rule->name.str() + " of RepairPolicy " + match->policy->metadata.name.str());
}

WriteDecision acknowledge_repair(const api::Repair& r, const std::string& text) {
  if (auto no = refuse_ended(r)) return *no;
  if (r.metadata.annotations.get(api::annotation::acknowledge) == text)
    return {What::nothing, name_of_repair(r) + " is acknowledged already"};
  return annotate_object(r.metadata, api::annotation::acknowledge, text, name_of_repair(r) + " acknowledged");
}

WriteDecision release_repair(const api::Repair& r, const std::string& text) {
  if (auto no = refuse_ended(r)) return *no;
  if (auto no = refuse_record(r)) return *no;
  if (r.status.phase == api::RepairPhase::running)
    return {What::refused, name_of_repair(r) + " isn't waiting: the machine carries out a step now"};
  const std::string value = text.empty() ? "kubectl endstate repair release" : text;
  const auto present = r.metadata.annotations.get(api::annotation::release);
  if (!present.empty() && !(r.status.released == present))
    return {What::nothing, name_of_repair(r) + " is released already; the operator hasn't taken it up yet"};
  // The operator carries out the same text only once.
  const bool again = r.status.released == value;
  return annotate_object(r.metadata, api::annotation::release, again ? value + "@" + r.metadata.resource_version.str() : value,
                         name_of_repair(r) + " released: " + after_release(r.status));
}

WriteDecision cancel_repair(const api::Repair& r, const std::string& text) {
  if (auto no = refuse_ended(r)) return *no;
  if (auto no = refuse_record(r)) return *no;
  if (r.metadata.annotations.has(api::annotation::cancel))
    return {What::nothing, name_of_repair(r) + " is cancelled already; the operator hasn't taken it up yet"};
  return annotate_object(r.metadata, api::annotation::cancel, text.empty() ? "kubectl endstate repair cancel" : text,
                         name_of_repair(r) + " cancelled" + (r.status.order ? ": a step that the host has begun is finished" : ""));
}

WriteDecision release_host(const api::Host& host) {
  const auto name = "host/" + host.metadata.name.str();
  if (!is_quarantined(host)) {
    const std::string waits(host.metadata.annotations.get(api::annotation::hardware_repair));
    const std::string hint = waits.empty() ? "" : "; if its hardware is repaired, release the Repair " + waits;
    return {What::nothing, name + " isn't quarantined" + hint};
  }
  auto conditions = host.status.conditions;
  std::erase_if(conditions, [](const api::Condition& c) { return c.type == api::condition::quarantined; });
  MergePatch patch;
  patch.set({"metadata", "uid"}, host.metadata.uid).set({"metadata", "resourceVersion"}, host.metadata.resource_version);
  patch.set({"status", "conditions"}, std::move(conditions));
  std::string message = name + " released from quarantine";
  if (host.status.phase != api::HostPhase::ready)
    message += ", but no Machine can claim it while its phase is " + std::string(name_of(host.status.phase));
  return {What::write, std::move(message), patch.json()};
}

}  // namespace endstate::kubectl
