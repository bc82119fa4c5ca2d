#include "controllers/cluster/hosted/replica_repair.hpp"

#include <algorithm>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/cluster/etcd/job_facts.hpp"
#include "controllers/cluster/etcd/members.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::cluster {

namespace api = v1alpha1;
using api::ConditionStatus, api::ReplicaRepair;
using reconcile::Pod;

namespace {

constexpr ControlPlanePart repaired[] = {ControlPlanePart::api_server, ControlPlanePart::controller_manager, ControlPlanePart::scheduler};

struct ComponentReplicas {
  std::vector<const Pod*> pods, isolated;
  std::int64_t ready = 0;
};

ComponentReplicas replicas_of(const HostedFacts& facts, ControlPlanePart part) {
  ComponentReplicas out;
  for (const auto& pod : facts.pods) {
    const auto component = pod->metadata.labels.get(api::label::component);
    if (!component.starts_with(suffix(part)) || pod->metadata.deleting()) continue;
    if (component == suffix(part)) {
      out.pods.push_back(pod.get());
      out.ready += is_ready(*pod);
    } else if (component.substr(suffix(part).size()) == isolated_suffix) {
      out.isolated.push_back(pod.get());
    }
  }
  return out;
}

WallTime unready_since(const Pod& pod) {
  for (const auto& c : pod.status.conditions)
    if (c.type == "Ready" && c.status != ConditionStatus::true_) return c.last_transition_time;
  return pod.metadata.creation_timestamp.value_or(WallTime{});
}

// Returns why a pod must be replaced, or "". A pod without a node isn't replaced, because the new one would have none either.
std::string unhealthy_reason(const Pod& pod, WallTime now) {
  if (is_ready(pod) || pod.spec.node_name.empty() || pod.status.container_statuses.empty()) return {};
  bool started = true;
  for (const auto* list : {&pod.status.container_statuses, &pod.status.init_container_statuses})
    for (const auto& c : *list) {
      const bool sidecar = list == &pod.status.init_container_statuses;
      const auto& last = c.state.terminated ? c.state.terminated : c.last_state.terminated;
      const auto restarts = c.restart_count.value_or(0);
      if (restarts >= crashes && c.state.waiting && c.state.waiting->reason == "CrashLoopBackOff")
        return (sidecar ? c.name.str() : "it") + " ended " + std::to_string(restarts) + " times" +
               (last ? ": " + last_line(last->message.view()) : "");
      started = started && (sidecar || c.started.value_or(false));
    }
  const auto since = unready_since(pod);
  if (since == WallTime{} || now - since < (started ? unready_limit : start_limit)) return {};
  return started ? "it isn't ready" : "it doesn't start";
}

class RepairPlanner {
 public:
  explicit RepairPlanner(const RepairInput& in) : in_(in) {}

  RepairPlan run() {
    for (const auto part : repaired) check(part);
    for (const auto part : repaired) spread(part);
    return std::move(out_);
  }

 private:
  const ReplicaRepair* before(ControlPlanePart part) const {
    for (const auto& r : in_.before)
      if (r.component == component_name(part)) return &r;
    return nullptr;
  }
  void check(ControlPlanePart part) {
    const auto all = replicas_of(in_.facts, part);
    const bool all_ready = all.ready >= in_.site.replicas;
    const auto* known = before(part);
    const bool rested = known && in_.now - known->time >= repair_rest;
    for (const auto* pod : all.isolated)
      if (out_.actions.empty() && (all_ready || in_.now - isolated_at(*pod) >= isolated_for)) {
        out_.actions.push_back(evict(*pod, "it was isolated and replaced"));
        out_.permit = pod->metadata.name.str();
      }
    const auto found = std::find_if(all.pods.begin(), all.pods.end(), [&](const Pod* p) { return !unhealthy_reason(*p, in_.now).empty(); });
    if (found == all.pods.end()) {
      if (known && !(all_ready && rested)) out_.repairs.push_back(*known);
      return;
    }
    const auto& pod = **found;
    const auto why = unhealthy_reason(pod, in_.now);
    const bool others = all.ready + 1 >= in_.site.replicas;
    const bool again = !known || known->count < max_repairs || rested;
    auto entry = known ? *known : ReplicaRepair{.component = component_name(part)};
    if (!others || !again) {
      report(part, pod, all, entry, why);
    } else if (out_.actions.empty() && all.isolated.empty()) {
      isolate(part, pod, why);
      ++entry.count;
      entry.time = in_.now;
    }
    if (entry.count > 0) out_.repairs.push_back(std::move(entry));
  }
  // Only a pod that is older than the new node's volume is moved, so this ends wherever the scheduler puts its successor.
  void spread(ControlPlanePart part) {
    const auto is_whole = [&](ControlPlanePart one) { return replicas_of(in_.facts, one).ready == in_.site.replicas; };
    if (!out_.actions.empty() || !std::ranges::all_of(repaired, is_whole)) return;
    const auto pods = replicas_of(in_.facts, part).pods;
    const auto beside = [&](const Pod& pod) {
      return std::ranges::count(pods, pod.spec.node_name, [](const Pod* p) { return p->spec.node_name; });
    };
    for (std::int64_t i = 0; i < in_.site.members; ++i) {
      const auto* member = member_pod(in_.site, in_.facts, i);
      const auto* volume = member_volume(in_.site, in_.facts, i);
      const auto made = volume ? volume->metadata.creation_timestamp.value_or(WallTime{}) : WallTime{};
      if (!member || !is_ready(*member) || beside(*member) > 0) continue;
      const auto started = member->status.container_statuses.empty() || !member->status.container_statuses[0].state.running
                               ? WallTime{}
                               : member->status.container_statuses[0].state.running->started_at;
      const auto crowded =
          std::ranges::find_if(pods, [&](const Pod* p) { return beside(*p) > 1 && p->metadata.creation_timestamp < made; });
      if (crowded == pods.end() || in_.now - started > repair_rest) continue;
      out_.actions.push_back(
          evict(**crowded, "it shares its node with another replica, and " + member->spec.node_name.str() + " has none"));
      out_.permit = (*crowded)->metadata.name.str();
      return;
    }
  }

  void report(ControlPlanePart part, const Pod& pod, const ComponentReplicas& all, const ReplicaRepair& entry, const std::string& why) {
    if (out_.problem) return;
    auto text = std::string(component_name(part)) + ": " + pod.metadata.name.str() + ": " + why + "; " + std::to_string(all.ready) +
                " of " + std::to_string(in_.site.replicas) + " are ready";
    if (entry.count > 0) text += ". Replicas were replaced " + std::to_string(entry.count) + " times";
    out_.problem = HostedProblem{api::reason::replica_failing, "Pod", pod.metadata.key().str(), std::move(text), false};
  }
  // The time of the isolation isn't stored. The time since which the pod is unready is close enough.
  static WallTime isolated_at(const Pod& pod) { return unready_since(pod); }

  void isolate(ControlPlanePart part, const Pod& pod, const std::string& why) {
    const auto& meta = pod.metadata;
    const auto label = std::string(suffix(part)) + std::string(isolated_suffix);
    auto changes = reconcile::MergePatch().set({"metadata", "labels", std::string(api::label::component)}, label);
    out_.actions.push_back(
        reconcile::write::patch(reconcile::kind_of<Pod>, meta, std::move(changes), "it is isolated and will be replaced: " + why));
    out_.actions.back().guarded = true;
    out_.permit = meta.name.str();
    out_.event = meta.name.str() + " is isolated and will be replaced: " + why;
  }

  const RepairInput& in_;
  RepairPlan out_;
};

}  // namespace

bool is_isolated(const Pod& pod) { return pod.metadata.labels.get(api::label::component).ends_with(isolated_suffix); }

RepairPlan plan_repair(const RepairInput& input) { return RepairPlanner(input).run(); }

}  // namespace endstate::cluster
