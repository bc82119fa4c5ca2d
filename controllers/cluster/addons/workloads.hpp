// Judges whether the DaemonSets, Deployments and StatefulSets of add-ons have their pods, as `kubectl rollout status` does. They aren't
// cached: each kind that an add-on has is listed by a query. Pure.
#pragma once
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

struct WorkloadFault {
  reconcile::Text addon;
  std::string text;       // names the workload, and what it lacks
  bool outdated = false;  // it may have pods of an earlier template
  // Of a DaemonSet: its nodes, and at most how many of them lack an available pod of its template. Otherwise 0.
  std::int64_t nodes = 0, lacking = 0;

  // A large cluster always has some nodes that are down, and each of them may lack both an available pod and a new one.
  bool is_serious(std::int64_t machines_down) const { return lacking >= nodes || lacking > std::max(nodes / 10, 2 * machines_down); }
};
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

// `changed` is the last time at which a workload was applied.
WorkloadsReport judge_workloads(const std::vector<v1alpha1::AddonStatus>& addons, const std::string& connection,
                                const reconcile::Memory& memory, reconcile::MonoTime changed);

}  // namespace endstate::addons
