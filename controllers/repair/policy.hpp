// The plan for one RepairPolicy: its status, and the queries for firing alerts. Pure. Repairs are planned for each Cluster (plan.hpp).
#pragma once
#include <chrono>
#include <map>
#include <string>
#include <unordered_map>
#include <vector>

#include "apis/v1alpha1/metric_source.hpp"
#include "controllers/repair/alerts.hpp"
#include "controllers/repair/snapshot.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::repair {

inline constexpr std::chrono::seconds counters_settle{10};  // counters are written after they have differed for this long

inline constexpr std::chrono::seconds recount_period{60};  // while Machines are ill: what explains that wakes no policy

struct PolicySnapshot {
  Ref<api::RepairPolicy> policy;                             // never null
  std::vector<Ref<api::Machine>> machines;                   // of its namespace
  std::vector<Ref<api::Repair>> repairs;                     // of its namespace, also those that have ended
  std::vector<Ref<api::MetricSource>> sources;               // of its namespace
  std::map<std::string, FiringAlerts, std::less<>> answers;  // the last ones, without alerts, by the name of the AlertSource
  std::vector<Ref<api::Cluster>> clusters;                   // of its namespace
  std::unordered_map<Text, Ref<api::Host>> hosts;            // of the Machines that have signs, by the uid of the Machine
  WallTime now{};
};

reconcile::Plan plan_policy(const PolicySnapshot& s);

}  // namespace endstate::repair
