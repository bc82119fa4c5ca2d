#include "controllers/repair/writes/case_writes.hpp"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/common/indexes.hpp"
#include "controllers/model/rules.hpp"
#include "controllers/repair/records.hpp"
#include "controllers/repair/writes/quarantine.hpp"

namespace endstate::repair {
namespace {

namespace write = reconcile::write;
using api::RepairPhase;
using reconcile::Action, reconcile::kind_of;

// ---- writes to a Host ----

// Returns the write after which the Host names the Repair exactly while that asks for work on the hardware.
std::optional<Action> note_hardware(const api::Host& host, const api::Repair& repair, const api::RepairStatus& status) {
  const auto& by = status.blocked_by;
  const bool wanted = status.phase == RepairPhase::needs_human && by && by->reason == api::reason::hardware_repair_wanted;
  const bool is_named = host.metadata.annotations.get(api::annotation::hardware_repair) == repair.metadata.name.view();
  if (wanted == is_named) return std::nullopt;
  return write::annotate(kind_of<api::Host>, host.metadata, api::annotation::hardware_repair,
                         wanted ? reconcile::Value(repair.metadata.name) : reconcile::Value(),
                         wanted ? "a person must repair the hardware" : "its hardware needs no repair any more");
}

// ---- events and metrics ----

reconcile::OwnerReference reference_to(const reconcile::Resource& resource, std::string_view name, std::string_view uid) {
  return {.api_version = reconcile::api_version(resource),
          .kind = resource.kind,
          .name = name,
          .uid = uid,
          .controller = {},
          .block_owner_deletion = {}};
}

// Each note is an event about the Repair, and one about its Machine.
void add_events(const Case& c, const std::vector<Note>& notes, std::vector<reconcile::EventNote>& out) {
  const auto& repair = c.repair.metadata;
  for (const auto& note : notes) {
    const auto about = [&](const reconcile::Resource& resource, const Text& name, const Text& uid, const std::string& text) {
      out.push_back({.warning = note.warning,
                     .reason = note.reason,
                     .action = note.action,
                     .note = text,
                     .regarding = reference_to(resource, name, uid)});
    };
    about(reconcile::resource_of<api::Repair>, repair.name, repair.uid, note.text);
    if (c.machine)
      about(reconcile::resource_of<api::Machine>, c.machine->metadata.name, api::identity_of(c.machine->metadata),
            "Repair " + repair.name.str() + ": " + note.text);
  }
}

std::chrono::microseconds positive(std::chrono::microseconds time) { return std::max(time, std::chrono::microseconds(0)); }

// Returns the time since the Machine had had its signs for as long as the rule asks for. There is one sign for each trigger of the rule.
std::chrono::microseconds applied_for(const RepairSnapshot& s, const api::RepairRule& rule, const std::vector<api::MachineSign>& signs) {
  auto out = std::chrono::microseconds::max();
  for (std::size_t i = 0; i < signs.size(); ++i)
    out = std::min<std::chrono::microseconds>(out, s.since(counts_since(rule.when[i], signs[i])) - api::lasts(rule.when[i]));
  return positive(out);
}
// Returns the rule that led to the Repair, or null if it was deleted or got other triggers since then.
const api::RepairRule* rule_behind(const RepairSnapshot& s, const api::RepairSpec& repair) {
  const auto* rule = present_rule(s.policies, repair);
  return rule && rule->when.size() == repair.signs.size() ? rule : nullptr;
}

// What a pass has changed in a Repair. Times of repairs that users have asked for say nothing about faults, and those of a Repair that was
// opened after a day of suspicion say nothing about endstate.
void add_metrics(const RepairSnapshot& s, const api::Repair& repair, const api::RepairStatus& now,
                 std::vector<reconcile::MetricNote>& out) {
  const auto& before = repair.status;
  const bool is_fault = repair.spec.requested_by.empty() && repair.spec.subject.kind == api::RepairSubjectKind::machine;
  const bool was_suspected = now.blocked_by && now.blocked_by->reason == api::reason::held_too_long;
  const auto* rule = is_fault && !was_suspected && before.start_time == WallTime{} ? rule_behind(s, repair.spec) : nullptr;
  if (rule)  // the status is new, so the cause was located in this pass
    out.push_back({.name = "repair_locate_seconds",
                   .help = "Time from the moment at which a rule applied until it was clear whether the cause lies in the Machine.",
                   .label = "rule",
                   .value = repair.spec.rule,
                   .duration = applied_for(s, *rule, repair.spec.signs)});
  if (now.order && now.orders > before.orders)
    out.push_back({.name = "repair_orders_total",
                   .help = "Orders that Repairs gave.",
                   .label = "step",
                   .value = reconcile::name_of(now.order->step),
                   .duration = {}});
  if (!is_final(now.phase) || is_final(before.phase)) return;
  out.push_back({.name = "repairs_ended_total",
                 .help = "Repairs that ended, by their last phase.",
                 .label = "phase",
                 .value = reconcile::name_of(now.phase),
                 .duration = {}});
  if (is_fault && now.phase != RepairPhase::cancelled)
    out.push_back({.name = "repair_recover_seconds",
                   .help = "Time from the first symptom until the Machine had none any more, or was replaced.",
                   .label = "rule",
                   .value = repair.spec.rule,
                   .duration = positive((now.phase == RepairPhase::recovered ? now.well_time : now.end_time) - now.start_time)});
}

// ---- requests of users ----

// Returns the event with which the request ends, or nullopt if it is at work or can still get a Repair.
std::optional<reconcile::EventNote> end_of_request(const RepairSnapshot& s, const api::Machine& machine, const Text& request) {
  const auto at = std::find_if(s.repairs.begin(), s.repairs.end(), [&](const auto& r) {
    return r->spec.subject.uid == api::identity_of(machine.metadata) && r->spec.requested_by == request;
  });
  const bool has_repair = at != s.repairs.end();
  if (has_repair ? is_final((*at)->status.phase) : has_carried_out(machine, request))
    return reconcile::EventNote{.warning = false,
                                .reason = api::reason::repair_ended,
                                .action = "AnswerRequest",
                                .note = "Repair " + (has_repair ? (*at)->metadata.name.str() : request_name(machine, request)) +
                                        " has answered the request \"" + request.str() +
                                        "\". Each text is carried out once: to repeat it, append @ and any text",
                                .regarding = {}};
  const auto policies = policies_for(machine, s.policies);
  if (has_repair || policies.empty() || !is_repairable(machine) || requested(machine, policies)) return std::nullopt;
  return reconcile::EventNote{.warning = true,
                              .reason = api::reason::rule_not_found,
                              .action = "AnswerRequest",
                              .note = "nothing is done for the request \"" + request.str() +
                                      "\": it names no rule, and the Machine has the symptoms of none. Ask again with the name of a rule",
                              .regarding = {}};
}

// ---- ended Repairs ----

// Returns whether an ended Repair is still needed, because without it the same one would be created again: its Machine still has the sign
// that it began with, or the annotation by which a user asked for it.
bool is_needed(const RepairSnapshot& s, const api::Repair& repair) {
  const auto* machine = s.machine_of(repair.spec.subject);
  if (!machine) return false;
  if (!repair.spec.requested_by.empty()) return repair.spec.requested_by == request_of(*machine);
  const auto& now = machine->status.signs;
  return std::any_of(repair.spec.signs.begin(), repair.spec.signs.end(), [&](const api::MachineSign& sign) {
    return std::any_of(now.begin(), now.end(), [&](const auto& other) { return other.type == sign.type && other.since == sign.since; });
  });
}

}  // namespace

CaseWrites open_case(const api::Cluster& cluster, api::Repair& repair) {
  repair.metadata.owner_references = {reference_to(reconcile::resource_of<api::Cluster>, cluster.metadata.name, cluster.metadata.uid)};
  const auto name = repair.spec.subject.name.str();
  const bool is_machine = repair.spec.subject.kind == api::RepairSubjectKind::machine;
  auto action = write::create(repair, is_machine ? "Machine " + name + " is unhealthy, or a user wants it repaired"
                                                 : "a replica of the control plane's " + name + " is unhealthy");
  std::get<write::Create>(action.operation).or_exists = true;  // its name is deterministic
  CaseWrites out;
  out.actions.push_back(std::move(action));
  return out;
}

reconcile::MetricNote detection_time(const RepairSnapshot& s, const Match& match) {
  return {.name = "repair_detect_seconds",
          .help = "Time from the moment at which a rule applied to the creation of the Repair.",
          .label = "rule",
          .value = match.rule->name,
          .duration = applied_for(s, *match.rule, match.signs)};
}

CaseWrites update_case(const RepairSnapshot& s, const Case& c, const RepairProgress& progress, bool orders) {
  const auto& repair = c.repair;
  const auto& status = progress.status;
  CaseWrites out;
  out.orders = orders;
  if (c.host) {
    const bool replaces = status.order && status.order->step == api::RepairStepType::replace;
    if (replaces && !is_quarantined(*c.host)) out.actions.push_back(quarantine_replaced_host(*c.host, repair, c.now));
    // The machine loop has done that, unless somebody took the Machine's finalizer off.
    const bool is_left = !c.machine && claim_of(*c.host) && claim_of(*c.host)->uid == repair.spec.subject.uid;
    if (is_left && repair.status.suspects_host.value_or(false) && !is_quarantined(*c.host))
      out.actions.push_back(quarantine_left_host(*c.host, repair, c.now));
    if (auto note = note_hardware(*c.host, repair, status)) out.actions.push_back(std::move(*note));
  }
  // The annotation goes first: if it stayed, it would count as a new acknowledgement.
  const bool ends_acknowledgement =
      !is_final(status.phase) && !status.acknowledged && !repair.metadata.annotations.get(api::annotation::acknowledge).empty();
  if (ends_acknowledgement)
    out.actions.push_back(write::annotate(kind_of<api::Repair>, repair.metadata, api::annotation::acknowledge, reconcile::Value(),
                                          "what was acknowledged is over"));
  if (!(status == repair.status)) {
    auto action = write::on(kind_of<api::Repair>, repair.metadata, write::ApplyStatus{status},
                            "the Repair is " + std::string(reconcile::name_of(status.phase)));
    action.stage = out.actions.empty() ? 0 : 1;
    if (ends_acknowledgement) action.resource_version = {};  // the write before it has tested the version, and changes it
    out.actions.push_back(std::move(action));
  }
  if (out.actions.empty()) return out;
  add_events(c, progress.notes, out.events);
  add_metrics(s, repair, status, out.metrics);
  return out;
}

std::vector<CaseWrites> answer_requests(const RepairSnapshot& s) {
  std::vector<CaseWrites> out;
  for (const auto& m : s.machines) {
    if (!has_request(*m)) continue;
    const auto request = request_of(*m);
    auto event = end_of_request(s, *m, request);
    if (!event) continue;
    const auto& meta = m->metadata;
    event->regarding = reference_to(reconcile::resource_of<api::Machine>, meta.name, meta.uid);
    auto& writes = out.emplace_back();
    writes.actions.push_back(
        write::annotate(kind_of<api::Machine>, meta, api::annotation::remediate_machine, reconcile::Value(), "the request is answered"));
    writes.events.push_back(std::move(*event));
  }
  return out;
}

std::vector<CaseWrites> delete_outdated(const RepairSnapshot& s) {
  std::vector<CaseWrites> out;
  for (const auto& r : outdated(s.repairs, s.now))
    if (!is_needed(s, *r))
      out.emplace_back().actions.push_back(
          write::remove(kind_of<api::Repair>, r->metadata, "it has ended long ago, or there are many newer ones"));
  return out;
}

}  // namespace endstate::repair
