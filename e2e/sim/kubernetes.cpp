#include "e2e/sim/director.hpp"

namespace endstate::sim {
namespace {

using fleet::FaultKind;
using reconcile::Node;

constexpr seconds node_monitor_grace{50};  // the default of kube-controller-manager

void note_host(HostTruth& truth, const fleet::HostModel& host, MonoTime now) {
  const bool awaits_boot = std::ranges::any_of(host.packages().slots(), [](const auto& slot) { return slot.awaits_boot; });
  truth.well = host.state() == fleet::HostState::ready && !host.has(FaultKind::kernel_deadlock) && !awaits_boot;
  (truth.well ? truth.last_well : truth.last_unwell) = now;
  if (host.has(FaultKind::reboots)) truth.last_unwell = truth.last_panicked = now;
  // An assignment that was made again from what the host has may name no revision, and serves() needs one.
  if (host.serves() || host.state() == fleet::HostState::ready) truth.last_served = now;
  if (truth.faults > 0) truth.last_harmed = now;
  (host.runs_pods() ? truth.last_heard : truth.last_unheard) = now;
}

reconcile::ConditionStatus readiness(const Node& node) {
  const auto ready = std::ranges::find(node.status.conditions, reconcile::Text("Ready"), &reconcile::NodeCondition::type);
  return ready == node.status.conditions.end() ? reconcile::ConditionStatus::unknown : ready->status;
}

void mark_unreachable(Stage& stage, const std::string& node) {
  const nlohmann::json unknown{{"type", "Ready"},
                               {"status", "Unknown"},
                               {"reason", "NodeStatusUnknown"},
                               {"lastTransitionTime", reconcile::format_rfc3339(stage.site.world.wall())}};
  stage.site.patch(reconcile::resource_of<Node>, node, {{"status", {{"conditions", nlohmann::json::array({unknown})}}}}, "status");
}

}  // namespace

void run_kubernetes(Stage& stage) {
  const auto now = stage.now();
  const auto& troubles = stage.site.troubles;
  if (troubles.lossy + troubles.out_of_sight + troubles.api_down > 0)
    stage.truth.last_disturbed = std::max(stage.truth.last_disturbed, now);
  for (std::uint32_t index = 0; index < stage.truth.hosts.size(); ++index) {
    auto& host = stage.truth.hosts[index];
    note_host(host, stage.site.hosts().host(index), now);
    const auto* node = stage.records.nodes.find(host.name);
    const bool has_pod = stage.records.pods.find(host.name) != nullptr;
    if (node == nullptr) {
      if (has_pod) stage.site.remove(reconcile::resource_of<reconcile::Pod>, host.name);
    } else if (now - host.last_heard > node_monitor_grace) {
      if (readiness(*node) != reconcile::ConditionStatus::unknown) mark_unreachable(stage, host.name);
    } else if (!has_pod && node->spec.taints.empty() && !node->spec.unschedulable.value_or(false) &&
               readiness(*node) == reconcile::ConditionStatus::true_) {
      stage.site.create(reconcile::resource_of<reconcile::Pod>, {{"metadata", {{"name", host.name}}}, {"spec", {{"nodeName", host.name}}}});
    }
  }
}

}  // namespace endstate::sim
