#include "controllers/cluster/addons/pods.hpp"

#include <algorithm>

#include "controllers/cluster/addons/pass.hpp"
#include "controllers/common/machine_state.hpp"
#include "controllers/common/marks.hpp"

namespace endstate::addons {
namespace {

const reconcile::Pod& pod_in(const void* item) { return *static_cast<const reconcile::Pod*>(item); }

bool is_unready_pod(const void* item) {
  const auto& pod = pod_in(item);
  const auto is_ready = [](const auto& c) { return c.type == "Ready" && c.status == api::ConditionStatus::true_; };
  return !pod.metadata.deleting() && std::ranges::none_of(pod.status.conditions, is_ready);
}

reconcile::Query pods_query(const FaultyPods& pods) {
  std::string selector;
  for (const auto& [key, value] : pods.labels) selector += (selector.empty() ? "labelSelector=" : "%2C") + key.str() + "%3D" + value.str();
  return {.id = "pods of " + pods.name_space.str() + " " + selector,
          .resource = &reconcile::resource_of<reconcile::Pod>,
          .name_space = pods.name_space.str(),
          .query = selector,
          .items = &reconcile::kind_of<reconcile::Pod>,
          .keep = is_unready_pod};
}

// A pod of the template before the update may be down for a reason of its own, unless that template has never worked.
bool is_stuck(const reconcile::Pod& pod, const FaultyPods& of) {
  const auto revision = pod.metadata.labels.get("controller-revision-hash");
  const auto* owner = pod.metadata.controller();
  return owner != nullptr && owner->uid == of.owner_uid && !of.wanted_revision.empty() && !revision.empty() &&
         of.wanted_revision != revision && (of.former_revision != revision || of.has_none_available);
}

void look_at_pods(const AddonsSnapshot& s, const api::AddonStatus& addon, WorkloadFault& fault, WorkloadsReport& report,
                  reconcile::Plan& plan) {
  const AddonPass pass(s);
  auto& query = report.queries.emplace_back(pods_query(fault.pods));
  query.cluster = pass.connection;
  query.max_age = 2 * report.again;
  const auto fact = s.memory->facts.find(query.id);
  if (fact == s.memory->facts.end()) return;
  const bool may_delete = addon.rollout->result != api::AddonResult::complete && !is_paused(*s.cluster);
  const reconcile::Pod* newest = nullptr;
  for (const auto& item : fact->second.items) {
    const auto& pod = pod_in(item.get());
    if (!why_not_running(pod).empty() && (newest == nullptr || newest->metadata.creation_timestamp < pod.metadata.creation_timestamp))
      newest = &pod;
    const auto mark = pass.mark_of("", "Pod", "", pod.metadata.uid.view()) + std::string(stuck_pod_mark);
    if (!may_delete || !is_stuck(pod, fault.pods) || pass.done(mark)) continue;
    plan.actions.push_back({.operation = reconcile::write::Delete{},
                            .kind = &reconcile::kind_of<reconcile::Pod>,
                            .cluster = pass.connection,
                            .name_space = pod.metadata.name_space,
                            .name = pod.metadata.name,
                            .uid = pod.metadata.uid,
                            .resource_version = pod.metadata.resource_version,
                            .why = "it isn't Ready, and has the template of a former version",
                            .mark = mark});
  }
  if (newest != nullptr) fault.text += ": pod " + newest->metadata.name.str() + ": " + why_not_running(*newest);
}

}  // namespace

std::string why_not_running(const reconcile::Pod& pod) {
  for (const auto* containers : {&pod.status.init_container_statuses, &pod.status.container_statuses})
    for (const auto& c : *containers) {
      const auto& waiting = c.state.waiting;
      const auto& ended = c.state.terminated ? c.state.terminated : c.last_state.terminated;
      const auto title = "its container " + c.name.str() + " (" + c.image.str() + ") ";
      if (c.ready.value_or(false) || (waiting && waiting->reason == "PodInitializing")) continue;
      if (ended && ended->exit_code != 0)
        return title + "has ended with " + ended->reason.str() + ", code " + std::to_string(ended->exit_code);
      if (waiting) return title + "waits: " + waiting->reason.str() + (waiting->message.empty() ? "" : ": " + waiting->message.str());
      if (c.state.running) return title + "runs, but isn't ready";
    }
  for (const auto& c : pod.status.conditions)
    if (c.type == "PodScheduled" && c.status == api::ConditionStatus::false_) return c.reason.str() + ": " + c.message.str();
  return pod.status.message.str();
}

void explain_by_pods(const AddonsSnapshot& s, const std::vector<api::AddonStatus>& addons, WorkloadsReport& report, reconcile::Plan& plan) {
  for (const auto& addon : addons) {
    if (!addon.rollout || addon.state != api::AddonState::applied) continue;
    bool is_first = true;
    for (auto& fault : report.faults)
      if (is_serious_fault_of(*s.cluster, addon)(fault) && (std::exchange(is_first, false) || !fault.pods.wanted_revision.empty()) &&
          !fault.pods.labels.empty())
        look_at_pods(s, addon, fault, report, plan);
  }
}

}  // namespace endstate::addons
