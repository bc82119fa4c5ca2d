#include "e2e/sim/manifests.hpp"

#include "e2e/sim/site.hpp"
#include "reconcile/parse/yaml.hpp"

namespace endstate::sim {

using nlohmann::json;

json cluster_manifest(const Setup& setup) {
  json plane{{"type", "External"}};
  if (setup.own_cluster) plane["kubeconfigSecret"] = {{"name", "kubeconfig"}};
  return {{"metadata", {{"name", the_cluster}}}, {"spec", {{"controlPlane", plane}}}};
}

json budget_manifest(const Setup& setup) {
  const json updates{{"name", "updates"},
                     {"operations", {"MachineUpdate"}},
                     {"maxConcurrent", setup.budget_concurrent},
                     {"windows", json::array({{{"durationSeconds", budget_period.count()}, {"max", setup.budget_window}}})}};
  json spec{{"clusterSelector", json::object()}, {"maxUnavailable", setup.budget_unavailable}, {"limits", json::array({updates})}};
  if (setup.rack_concurrent > 0)
    spec["limits"].push_back(
        {{"name", "racks"}, {"operations", {"MachineUpdate"}}, {"scope", "FailureDomain"}, {"maxConcurrent", setup.rack_concurrent}});
  if (setup.breaker)
    spec["breaker"] = {{"failures", {{"max", 1}, {"durationSeconds", breaker_period.count()}}},
                       {"reset", "Automatic"},
                       {"cooldownSeconds", breaker_cooldown.count()},
                       {"trials", 1}};
  return {{"metadata", {{"name", the_budget}}}, {"spec", spec}};
}

json maintenance_patch(bool begins) {
  return {{"spec", {{"maintenance", begins ? json{{"reason", "firmware"}, {"drain", true}} : json()}}}};
}

json freeze_schedules() {
  return json::array({{{"name", "freeze"},
                       {"type", "Deny"},
                       {"cron", "0 0 * * *"},
                       {"durationSeconds", 86'400},
                       {"operations", {"MachineUpdate", "MachineDelete", "MachineRepair"}}}});
}

json policy_manifest() {
  static const json sample = json::parse(reconcile::yaml_documents_to_json(sample_policy_yaml()).value().at(0));
  json policy = sample;
  policy["spec"]["mode"] = "Act";
  return policy;
}

json metric_source_manifest() {
  return {{"metadata", {{"name", "prometheus"}}}, {"spec", {{"prometheus", {{"address", "http://prometheus:9090"}}}}}};
}

json package_manifest(const std::string& name, std::string_view slot, const Release& release) {
  json metadata{{"name", name}};
  if (!release.fault.empty() && slot == release.slot) metadata["annotations"] = {{fleet::fault_annotation, release.fault}};
  return {{"metadata", metadata},
          {"spec",
           {{"packageName", slot},
            {"version", "1.34." + name.substr(slot.size() + 1)},
            {"disruption", release.disruption},
            {"install", {{"method", "Archive"}, {"artifacts", json::array()}}}}}};
}

json set_manifest(const Setup& setup, const Versions& versions, int shift, seconds drain) {
  json packages = json::array();
  for (const auto& [slot, version] : versions) packages.push_back({{"name", slot}, {"versionRef", {{"name", version}}}});
  const json errors{{"name", "errors"},
                    {"sourceRef", {{"name", "prometheus"}}},
                    {"query", R"x(errors{revision="$(revision)"})x"},
                    {"operator", "LessOrEqual"},
                    {"threshold", "0.01"},
                    {"intervalSeconds", 30},
                    {"count", 2}};
  const json canary{{"name", "canary"},
                    {"updated", setup.canary},
                    {"pause", {{"type", "Duration"}, {"seconds", 180}}},
                    {"analysis", {{"health", {{"maxUnhealthy", 0}, {"maxRestarts", 1}}}, {"checks", json::array({errors})}}}};
  json rollout{{"type", setup.recreate ? "Recreate" : "InPlace"},
               {"maxUnavailable", setup.max_unavailable},
               {"machineTimeoutSeconds", 300},
               {"progressDeadlineSeconds", 1'800},
               {"steps", json::array({canary, {{"name", "all"}, {"updated", "100%"}, {"maxFailed", 1}}})}};
  if (setup.surge > 0) rollout["maxSurge"] = setup.surge;
  if (!setup.holds_drains) rollout["onDrainTimeout"] = "Continue";
  json machine{{"packages", packages}, {"labels", {{"example.com/shift", std::to_string(shift)}}}};
  if (!setup.is_minimal) machine["deletion"] = {{"nodeDrainTimeoutSeconds", drain.count()}, {"nodeDeletionTimeoutSeconds", 120}};
  const json pool{{"pool", "web"}};
  json spec{{"clusterName", the_cluster},
            {"selector", {{"matchLabels", pool}}},
            {"template", {{"metadata", {{"labels", pool}}}, {"spec", machine}}}};
  if (!setup.is_minimal) spec["rollout"] = rollout;
  return {{"metadata", {{"name", the_set}}}, {"spec", spec}};
}

json annotation(std::string_view key, const json& value) { return {{"metadata", {{"annotations", {{key, value}}}}}}; }

}  // namespace endstate::sim
