#include "controllers/model/default_policy.hpp"

#include "apis/v1alpha1/reasons/hardware.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"

namespace endstate::repair {
namespace {

v1alpha1::RepairPolicy make_default_policy() {
  namespace api = v1alpha1;
  using namespace std::chrono_literals;
  using enum api::RepairStepType;
  using enum api::ConditionStatus;
  const api::WorkflowStep slow_reboot{.step = reboot, .timeout = 900s};
  const auto of_hardware = [](std::string_view name, api::RepairTrigger when) {
    return api::RepairRule{name, {when}, {{hardware_repair}}};
  };
  api::RepairPolicy out;
  out.metadata.name = "endstate-default";
  out.spec.mode = api::RepairMode::observe;
  out.spec.rules = {{"unreachable", {{api::condition::node_ready, unknown, 300s}}, {{isolate}, slow_reboot, {hardware_repair}}},
                    of_hardware("hardware", {api::reason::hardware_failed, true_, 0s}),
                    of_hardware("parts", {api::reason::part_lost, true_, 120s}),  // after a boot, disks may come late
                    of_hardware("filesystem", {"FilesystemReadOnly", true_, 120s}),
                    of_hardware("validation", {api::validation::condition, false_, 0s}),
                    {"package",
                     {{api::condition::packages_ready, false_, 300s}},
                     {{restart_service}, {recover_package, "containerd"}, {recover_package, "kubelet"}, {isolate}, {evict}, slow_reboot}},
                    {"node", {{api::condition::node_ready, false_, 300s}}, {{restart_service}, {isolate}, {evict}, slow_reboot}},
                    {"other", {{api::sign::any, {}, 900s}}, {{escalate}}}};
  return out;
}

}  // namespace

const reconcile::Ref<v1alpha1::RepairPolicy>& default_policy() {
  static const auto policy = std::make_shared<const v1alpha1::RepairPolicy>(make_default_policy());
  return policy;
}

const v1alpha1::RepairRule& reboot_rule() {
  using enum v1alpha1::RepairStepType;
  static const v1alpha1::RepairRule rule{
      "endstate-reboot", {}, {{isolate}, {evict}, {.step = reboot, .timeout = std::chrono::minutes(15)}}};
  return rule;
}

}  // namespace endstate::repair
