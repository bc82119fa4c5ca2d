#include "controllers/repair/records.hpp"

#include <algorithm>
#include <cstdint>
#include <map>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/cluster/hosted/children/site.hpp"
#include "controllers/common/cut.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/model/verdict.hpp"
#include "controllers/repair/workflow.hpp"

namespace endstate::repair {
namespace {

namespace hosted = endstate::cluster;
using api::RepairPhase;

constexpr std::size_t longest_name = 63;               // so that a name can be the value of a label
constexpr std::chrono::minutes member_lost_after{10};  // Kubernetes evicts the pods of a lost node after 5 minutes

std::string eight_digits(std::string_view text) {  // 32-bit FNV-1a
  std::uint32_t hash = 2166136261U;
  for (const char c : text) hash = (hash ^ static_cast<unsigned char>(c)) * 16777619U;
  constexpr std::string_view digits = "0123456789abcdef";
  std::string out;
  for (int shift = 28; shift >= 0; shift -= 4) out += digits[hash >> static_cast<unsigned>(shift) & 15U];
  return out;
}

std::string case_name(const api::Machine& machine, const std::string& what, WallTime onset) {
  return repair_name({.kind = api::RepairSubjectKind::machine,
                      .name = machine.metadata.name,
                      .uid = api::identity_of(machine.metadata).str() + "/" + what},
                     onset);
}

std::string name_by_signs(const api::Machine& machine, const std::vector<api::MachineSign>& signs) {
  std::string types;
  WallTime onset{};
  for (const auto& sign : signs) {
    types += sign.type.str() + " ";  // two faults can have the same time, because signs don't change during an update
    onset = onset == WallTime{} ? sign.since : std::min(onset, sign.since);
  }
  return case_name(machine, types, onset);
}

// ---- control planes ----

const api::Condition* plane_condition(const api::Cluster& cluster) {
  return reconcile::find_condition(cluster.status.conditions, api::condition::control_plane_ready);
}
bool is_plane_ready(const api::Cluster& cluster) {
  return reconcile::is_true(cluster.status.conditions, api::condition::control_plane_ready);
}

// The name of a component as labels have it, because an object's name can't have capitals: "apiserver" for kubeAPIServer.
std::string_view subject_of(std::string_view component) {
  for (const auto part : hosted::all_parts)
    if (hosted::component_name(part) == component) return hosted::suffix(part);
  return {};
}

struct PlaneCase {
  std::string_view subject;
  WallTime onset{};
  std::string message;
};

// Returns whether endstate gives a member of etcd new data by itself.
bool is_member_replaced(const api::Condition& ready) {
  return ready.status == api::ConditionStatus::false_ && ready.reason == api::reason::etcd_member_lost;
}
// Returns whether a member of etcd has been missing for so long that its node is probably lost.
bool is_member_missing(const api::Cluster& cluster, const api::Condition& ready, WallTime now) {
  const auto since = api::etcd_unready_since(cluster.status.control_plane);
  return ready.status == api::ConditionStatus::false_ && ready.reason == api::reason::control_plane_unhealthy && since != WallTime{} &&
         now - since >= member_lost_after;
}

// Returns the case of a member of etcd that has lost its data or its node, or nullopt if there is none.
std::optional<PlaneCase> lost_member(const api::Cluster& cluster, WallTime now) {
  const auto* ready = plane_condition(cluster);
  if (!ready || (!is_member_replaced(*ready) && !is_member_missing(cluster, *ready, now))) return std::nullopt;
  const auto since = api::etcd_unready_since(cluster.status.control_plane);
  return PlaneCase{hosted::suffix(hosted::ControlPlanePart::etcd), since == WallTime{} ? ready->last_transition_time : since,
                   ready->message.str()};
}

std::vector<PlaneCase> plane_cases(const api::Cluster& cluster, WallTime now) {
  std::vector<PlaneCase> out;
  for (const auto& r : cluster.status.control_plane.repairs)
    if (const auto subject = subject_of(r.component.view()); !subject.empty())
      out.push_back({subject, r.time, std::to_string(r.count) + " pods of " + r.component.str() + " were replaced"});
  if (auto lost = lost_member(cluster, now)) out.push_back(std::move(*lost));
  return out;
}

// Returns whether a Repair records the case already: it is open, or it ended after the case had begun.
bool is_recorded(const api::Repair& repair, const api::RepairSubject& subject, WallTime onset) {
  return repair.spec.subject == subject && (!is_final(repair.status.phase) || repair.status.end_time >= onset);
}

}  // namespace

std::string repair_name(const api::RepairSubject& subject, WallTime onset) {
  const auto hash = eight_digits(subject.uid.str() + "/" + reconcile::format_rfc3339(onset));
  auto name = subject.name.str().substr(0, longest_name - 1 - hash.size());
  while (name.ends_with('.') || name.ends_with('-')) name.pop_back();
  return name + "-" + hash;
}

api::Repair new_repair(const api::Machine& machine, const Match& match) {
  api::Repair out;
  auto& spec = out.spec;
  spec.cluster_name = machine.spec.cluster_name;
  spec.subject = {.kind = api::RepairSubjectKind::machine, .name = machine.metadata.name, .uid = api::identity_of(machine.metadata)};
  spec.policy_ref = api::NameRef{match.policy->metadata.name};
  spec.rule = match.rule->name;
  spec.requested_by = match.requested_by;
  spec.signs = match.signs;
  spec.workflow = match.rule->workflow;
  out.metadata.name_space = machine.metadata.name_space;
  if (!was_in_service(machine)) spec.failed_revision = desired_revision(machine);
  out.metadata.name = match.requested_by.empty() ? name_by_signs(machine, match.signs) : request_name(machine, match.requested_by);
  return out;
}

// One Repair for each request, whenever it was seen.
std::string request_name(const api::Machine& machine, const Text& request) { return case_name(machine, request.str(), {}); }

bool has_carried_out(const api::Machine& machine, const Text& request) {
  const auto name = request_name(machine, request);
  return std::ranges::any_of(machine.status.repairs, [&](const api::RepairTrace& trace) { return trace.name == name; });
}

std::string successor_name(const api::Repair& superseded) {
  auto subject = superseded.spec.subject;
  subject.uid = superseded.metadata.name;
  return repair_name(subject, {});
}

std::vector<api::Repair> control_plane_repairs(const api::Cluster& cluster, const std::vector<Ref<api::Repair>>& known, WallTime now) {
  std::vector<api::Repair> out;
  for (const auto& c : plane_cases(cluster, now)) {
    const api::RepairSubject subject{.kind = api::RepairSubjectKind::control_plane_replica, .name = c.subject, .uid = cluster.metadata.uid};
    if (std::any_of(known.begin(), known.end(), [&](const auto& r) { return is_recorded(*r, subject, c.onset); })) continue;
    api::Repair repair;
    repair.metadata.name_space = cluster.metadata.name_space;
    repair.metadata.name = repair_name(subject, c.onset);
    repair.spec.cluster_name = cluster.metadata.name;
    repair.spec.subject = subject;
    repair.spec.signs = {{.type = api::condition::control_plane_ready,
                          .source = api::SignSource::probe,
                          .status = api::ConditionStatus::false_,
                          .reason = {},
                          .message = cut(c.message, 1024),
                          .since = c.onset}};
    out.push_back(std::move(repair));
  }
  return out;
}

api::RepairStatus control_plane_status(const api::Repair& repair, const api::Cluster& cluster, WallTime now) {
  const std::vector<api::BlindGap> no_gaps;  // control planes are in the meta cluster
  const Case c{.repair = repair, .machine = nullptr, .host = nullptr, .gaps = no_gaps, .now = now};
  auto progress = hear_user(c);
  auto& status = progress.status;
  if (is_final(status.phase)) return status;
  const bool is_etcd = repair.spec.subject.name == hosted::suffix(hosted::ControlPlanePart::etcd);
  const auto* ready = plane_condition(cluster);
  const bool replaced = ready && is_member_replaced(*ready);
  const bool etcd_well = !replaced && api::etcd_unready_since(cluster.status.control_plane) == WallTime{};
  if (is_plane_ready(cluster) || (is_etcd && etcd_well)) {
    status.well_time = now;
    end_case(c, progress, RepairPhase::recovered, is_etcd ? "all members of etcd are ready again" : "the control plane is ready again");
  } else if (status.phase == RepairPhase::needs_human) {
    return status;  // until it is ready
  } else if (is_etcd && ready && is_member_missing(cluster, *ready, now)) {
    call_person(c, progress,
                blocked_by("Cluster", cluster.metadata.name, api::reason::escalated,
                           "a member of etcd is missing, and its pod is never deleted by force: " + ready->message.str()));
  } else {
    hold(c, progress, blocked_by("Cluster", cluster.metadata.name, api::reason::repairing, "endstate repairs the control plane by itself"));
  }
  return status;
}

std::vector<Ref<api::Repair>> outdated(const std::vector<Ref<api::Repair>>& repairs, WallTime now) {
  std::vector<Ref<api::Repair>> ended, out;
  for (const auto& r : repairs)
    if (is_final(r->status.phase) && !r->metadata.deleting()) ended.push_back(r);
  // The newest first: what comes after enough others is deleted.
  std::stable_sort(ended.begin(), ended.end(), [](const auto& a, const auto& b) { return a->status.end_time > b->status.end_time; });
  // Limits count only Repairs that have treated their Machine: those of a day (tries), and the last one (intervalSeconds). No number of
  // others may push these out, or the Machine would be repaired again too early.
  std::map<Text, std::size_t> treated, untreated;  // kept ones, by the uid of the Machine
  std::size_t counted = 0, others = 0;
  for (const auto& r : ended) {
    const bool has_effect = has_treated(*r);
    const auto age = now - r->status.end_time;
    auto& of_machine = (has_effect ? treated : untreated)[r->spec.subject.uid];
    const bool is_counted = has_effect && (age < tries_window || of_machine == 0);
    auto& kept = is_counted ? counted : others;
    if (kept < (is_counted ? max_counted : max_kept) && of_machine < max_kept_a_machine && age < keep_for) {
      ++kept;
      ++of_machine;
    } else {
      out.push_back(r);
    }
  }
  std::reverse(out.begin(), out.end());
  return out;
}

}  // namespace endstate::repair
