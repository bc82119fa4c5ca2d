// The rights that endstate needs in a business cluster, and how to find out which of them are missing, by a SelfSubjectRulesReview. Pure.
// The list must match manifests/rbac/operator.yaml below "workload cluster", which e2e/scenarios/kubectl_test.sh checks.
#pragma once
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace endstate {

struct Right {
  std::string_view group, resource;  // "pods/eviction"
  std::vector<std::string_view> verbs;
  std::string_view name_space{};  // "": everywhere
  std::string_view name{};        // "": any
  std::string_view without{};     // what doesn't work without it, for users
};

const std::vector<Right>& business_rights();

// Returns a SelfSubjectRulesReview for the namespace endstate-system. The answer also contains the rules of ClusterRoleBindings.
std::string rules_review();

struct RightsFound {
  std::vector<Right> missing;  // only with the verbs that are missing
  bool complete = true;        // false: an authorizer can't list its rules (a webhook), so the missing rights may exist
  std::string error{};         // the authorizer's message about that
};
// Parses the answer to rules_review(). Returns nullopt if it is invalid.
std::optional<RightsFound> find_missing_rights(std::string_view answer);
// Returns a message with the first few rights: "nodes (patch, delete): no machine is ever Ready; pods/eviction (create): nodes can't be
// drained".
std::string text_of(const std::vector<Right>& missing);

}  // namespace endstate
