// The objects that the simulated team keeps in Git.
#pragma once
#include <map>
#include <nlohmann/json.hpp>
#include <string>
#include <string_view>

#include "e2e/sim/story.hpp"

namespace endstate::sim {

using Versions = std::map<std::string, std::string, std::less<>>;  // by slot

inline constexpr seconds budget_period{600}, drain_limit{180}, longer_drain_limit{420};

std::string_view sample_policy_yaml();  // manifests/samples/repair_policy.yaml

nlohmann::json cluster_manifest(const Setup& setup);
nlohmann::json budget_manifest(const Setup& setup);
nlohmann::json freeze_schedules();
nlohmann::json policy_manifest();  // the sample, in the mode Act
nlohmann::json metric_source_manifest();
nlohmann::json package_manifest(const std::string& name, std::string_view slot, const Release& release);
// Without replicas, as for an autoscaler. `shift` is the value of a label of the Nodes.
nlohmann::json set_manifest(const Setup& setup, const Versions& versions, int shift, seconds drain = drain_limit);
nlohmann::json annotation(std::string_view key, const nlohmann::json& value);  // as a merge patch
inline constexpr seconds breaker_period{1'800}, breaker_cooldown{300};         // two failures within the first open it for the second
nlohmann::json maintenance_patch(bool begins);                                 // of a Host

}  // namespace endstate::sim
