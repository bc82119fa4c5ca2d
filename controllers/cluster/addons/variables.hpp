// The variables of templated add-ons, ${endstate.NAME}: what they are in a cluster, and how they are replaced in one scalar. Pure.
#pragma once
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/packages.hpp"
#include "reconcile/base/result.hpp"

namespace endstate::addons {

// By name, e.g. "podCIDR" and "values.replicas". nullopt: the cluster doesn't have it (yet).
using AddonVariables = std::map<std::string, std::optional<std::string>, std::less<>>;

inline constexpr std::string_view trust_variable = "trust", tunnel_variable = "tunnelPort";

// `root_ca` is the bundle of CAs that pods get (the ConfigMap kube-root-ca.crt), or empty if there is none. `trust` is its hash, so a pod
// that is created for another `trust` finds that bundle.
AddonVariables variables_of(const v1alpha1::Cluster& cluster, std::string_view root_ca);

struct AddonValues {
  AddonVariables variables;
  std::string error;        // empty: all values are valid
  bool of_cluster = false;  // the error is in the Cluster's settings, not in the package version
};
// Returns the declared values, with those of the Cluster in the place of their defaults.
AddonValues values_of(const std::vector<v1alpha1::AddonValue>& declared, const reconcile::Labels& given);

// Returns the names of the variables in a text, also of unknown ones.
std::vector<std::string> variables_in(std::string_view text);
bool is_one_variable(std::string_view text);
// What a variable is replaced by isn't searched for variables. $${endstate. stands for the text ${endstate.
reconcile::Result<std::string> replace_variables(std::string_view text, const AddonVariables& variables);

}  // namespace endstate::addons
