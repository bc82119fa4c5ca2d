// A pool of workers: an entry of a Cluster's spec.workers, of which endstate makes a MachineSet.
#pragma once
#include "apis/v1alpha1/machine_set.hpp"

namespace endstate::v1alpha1 {

inline constexpr std::int64_t max_pools = 64;

// The fields have the names of KubeletConfiguration (kubelet.config.k8s.io/v1beta1), so their encoding is a drop-in file.
struct KubeletSettings {
  std::optional<std::int64_t> max_pods{}, pod_pids_limit{}, image_gc_high{}, image_gc_low{}, container_log_max_files{}, registry_pull_qps{};
  Labels system_reserved{}, kube_reserved{}, eviction_hard{};
  Text container_log_max_size{};
  std::vector<Text> allowed_unsafe_sysctls{};
  friend bool operator==(const KubeletSettings&, const KubeletSettings&) = default;
};
inline constexpr Rules reserved_resources{.max_length = 24,
                                          .max_properties = 4,
                                          .pattern = "^[0-9]+([.][0-9]+)?(m|k|M|G|T|Ki|Mi|Gi|Ti)?$",
                                          .cel = {{{"self.all(k, k in ['cpu', 'memory', 'ephemeral-storage', 'pid'])",
                                                    "the kubelet reserves only cpu, memory, ephemeral-storage and pid"}}}};
consteval auto describe(const KubeletSettings*) {
  using S = KubeletSettings;
  return object(
             "KubeletSettings holds settings of the kubelet, with the names that they have in its configuration file.",
             field<&S::max_pods>("maxPods", "maxPods is the number of pods that a node takes. Defaults to 110.", duration(1, 1024)),
             field<&S::pod_pids_limit>("podPidsLimit", "podPidsLimit limits the number of processes of a pod.", duration(-1, 4'194'304)),
             field<&S::system_reserved>("systemReserved", "systemReserved holds the resources that pods leave to the operating system.",
                                        reserved_resources),
             field<&S::kube_reserved>("kubeReserved", "kubeReserved holds the resources that pods leave to the kubelet and the runtime.",
                                      reserved_resources),
             field<&S::eviction_hard>(
                 "evictionHard", "evictionHard maps signals such as memory.available to the values below which pods are evicted.",
                 {.max_length = 24,
                  .max_properties = 8,
                  .pattern = "^([0-9]+([.][0-9]+)?(k|M|G|T|Ki|Mi|Gi|Ti)?|(100|[0-9]{1,2}([.][0-9]+)?)%)$",
                  .cel = {{{"self.all(k, k in ['memory.available', 'nodefs.available', 'nodefs.inodesFree', 'imagefs.available', "
                            "'imagefs.inodesFree', 'pid.available'])",
                            "the signals are memory.available, nodefs.available, nodefs.inodesFree, imagefs.available, imagefs.inodesFree "
                            "and pid.available"}}}}),
             field<&S::image_gc_high>("imageGCHighThresholdPercent",
                                      "imageGCHighThresholdPercent is the use of the disk at which images are deleted. Defaults to 85.",
                                      duration(1, 100)),
             field<&S::image_gc_low>("imageGCLowThresholdPercent",
                                     "imageGCLowThresholdPercent is the use of the disk down to which images are deleted. Defaults to 80.",
                                     duration(0, 99)),
             field<&S::container_log_max_size>("containerLogMaxSize",
                                               "containerLogMaxSize is the size at which a container's log is rotated. Defaults to 10Mi.",
                                               {.max_length = 16, .pattern = "^[1-9][0-9]*(Ki|Mi|Gi)$"}),
             field<&S::container_log_max_files>("containerLogMaxFiles",
                                                "containerLogMaxFiles is the number of log files of a container. Defaults to 5.",
                                                duration(2, 1000)),
             field<&S::registry_pull_qps>("registryPullQPS", "registryPullQPS limits the pulls per second; 0 is no limit. Defaults to 5.",
                                          duration(0, 10'000)),
             field<&S::allowed_unsafe_sysctls>("allowedUnsafeSysctls",
                                               "allowedUnsafeSysctls lists further sysctls that pods may set, e.g. net.core.*.",
                                               {.max_length = 253, .max_items = 64, .pattern = "^[a-z0-9_][-a-z0-9_./]*[*]?$"}))
      .check(
          "(has(self.imageGCLowThresholdPercent) ? self.imageGCLowThresholdPercent : 80) < "
          "(has(self.imageGCHighThresholdPercent) ? self.imageGCHighThresholdPercent : 85)",
          "imageGCLowThresholdPercent (80 by default) must be below imageGCHighThresholdPercent (85 by default)");
}

// What a ClusterClass can say about all pools, too.
struct PoolSettings {
  std::optional<LabelSelector> host_selector{};
  Labels labels{};
  std::vector<NodeTaint> taints{};
  KubeletSettings kubelet{};
  std::vector<TemplateSlot> packages{};
  std::vector<ReadinessGate> readiness_gates{};
  Rollout rollout{};
  Deletion deletion{};
  std::optional<ValidationJob> validation{};
  friend bool operator==(const PoolSettings&, const PoolSettings&) = default;
};
// The described fields of a base class are found at the object's own address, so PoolSettings must be the first base.
consteval auto with_pool_settings(std::string_view doc, auto... own) {
  using S = PoolSettings;
  return object(
      doc, own..., field<&S::host_selector>("hostSelector", machine_fields::host_selector_doc),
      field<&S::labels>("labels", "labels holds further labels of the Nodes, which get their pool, zone and rack as labels anyway.",
                        {.max_length = 63, .max_properties = 24, .pattern = label_value}),
      field<&S::taints>("taints", machine_fields::taints_doc, {.max_items = 16, .atomic = true}),
      field<&S::kubelet>("kubelet", "kubelet holds settings of the kubelet. An edit is rolled out, and restarts the kubelets but no pods."),
      field<&S::packages>("packages",
                          "packages lists further packages of the hosts. One with the name of a slot of the Kubernetes version, such as "
                          "containerd, takes its place.",
                          list(24, "name")),
      field<&S::readiness_gates>("readinessGates", machine_fields::gates_doc, machine_fields::gates),
      field<&S::rollout>("rollout", "rollout says how a change is applied to the Machines, as in a MachineSet."),
      field<&S::deletion>("deletion", machine_fields::deletion_doc), field<&S::validation>("validation", validation_doc));
}
consteval auto describe(const PoolSettings*) { return with_pool_settings("PoolSettings holds the settings of pools of workers."); }

struct WorkerPool : PoolSettings {
  Text name{}, machine_set_name{};
  std::optional<std::int64_t> replicas{};
  friend bool operator==(const WorkerPool&, const WorkerPool&) = default;
};
consteval auto describe(const WorkerPool*) {
  using S = WorkerPool;
  return with_pool_settings(
      "WorkerPool describes workers that are alike.",
      field<&S::name>("name", "name is the name of the pool.", {.required = true, .min_length = 1, .max_length = 48, .pattern = dns_label}),
      field<&S::replicas>("replicas",
                          "replicas is the number of Machines. When it is left out, an autoscaler or `kubectl scale` may scale the pool's "
                          "MachineSet, which begins with one Machine.",
                          duration(0, 100'000)),
      field<&S::machine_set_name>("machineSetName",
                                  "machineSetName is the name of the pool's MachineSet. Defaults to the names of the Cluster and the pool, "
                                  "joined by a dash.",
                                  {.max_length = 50, .pattern = dns_subdomain}));
}

}  // namespace endstate::v1alpha1
