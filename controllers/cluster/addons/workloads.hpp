// Judges whether the DaemonSets, Deployments and StatefulSets of add-ons have their pods, as `kubectl rollout status` does. Those
// that the custom resources of an AddonVersion own count as its own. They aren't cached: each kind is listed by a query. Pure.
#pragma once
#include <array>
#include <chrono>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::addons {

// How old a list may be: while a pod is missing, while none is, and while the cluster refuses an object, because each pass sends that
// again.
inline constexpr std::chrono::seconds workloads_soon{2}, workloads_period{30}, workloads_refused{120};
inline constexpr std::chrono::milliseconds workloads_at_once{600};  // while a list is missing

inline constexpr std::array<reconcile::Resource, 3> workload_resources{{{"apps", "v1", "daemonsets", "DaemonSet"},
                                                                        {"apps", "v1", "deployments", "Deployment"},
                                                                        {"apps", "v1", "statefulsets", "StatefulSet"}}};

struct FaultyPods {
  reconcile::Text name_space{}, owner_uid{};
  reconcile::Labels labels{};
  reconcile::Text wanted_revision{}, former_revision{};  // of a StatefulSet that replaces its pods by itself
  bool has_none_available = false;                       // although all pods may be replaced
};
struct WorkloadFault {
  reconcile::Text addon;
  std::string text;       // names the workload, and what it lacks
  bool outdated = false;  // it may have pods of an earlier template
  // Of a DaemonSet: its nodes, and at most how many of them lack an available pod of its template. Otherwise 0.
  std::int64_t nodes = 0, lacking = 0;
  FaultyPods pods{};

  // A large cluster always has some nodes that are down, and each of them may lack both an available pod and a new one.
  bool is_serious(std::int64_t machines_down) const { return lacking >= nodes || lacking > std::max(nodes / 10, 2 * machines_down); }
};
inline auto is_serious_fault_of(const v1alpha1::Cluster& cluster, const v1alpha1::AddonStatus& addon) {
  const auto& machines = cluster.status.machines;
  return [name = addon.name, down = machines ? machines->replicas - machines->ready_replicas : 0](const WorkloadFault& fault) {
    return fault.addon == name && fault.is_serious(down);
  };
}

struct WorkloadsReport {
  std::vector<reconcile::Query> queries;
  bool known = true;  // false: a list is missing, has failed, or is older than `changed`
  std::string error;  // of a list that has failed
  std::size_t count = 0;
  std::vector<WorkloadFault> faults;
  std::map<reconcile::Text, std::int64_t> updated_pods;  // by add-on: at least so many of the present templates are available
  std::map<reconcile::Text, std::vector<reconcile::Text>> daemon_sets;  // by add-on: those that have nodes
  std::chrono::milliseconds again{};                                    // when the lists are due; zero: there are none
};

bool is_workload(std::string_view api_version, std::string_view kind);

bool owns(const v1alpha1::AddonObject& owner, const reconcile::ObjectMeta& dependent);

// `changed` is the last time at which a workload was applied. The lists of a cluster with many `machines` are asked for less often.
WorkloadsReport judge_workloads(const std::vector<v1alpha1::AddonStatus>& addons, const std::string& connection,
                                const reconcile::Memory& memory, reconcile::MonoTime changed, std::int64_t machines = 0);

}  // namespace endstate::addons
