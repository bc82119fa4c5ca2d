// Which objects endstate's state consists of, and what they refer to. Pure.
#pragma once
#include <set>
#include <span>
#include <string>
#include <vector>

#include "reconcile/base/resource.hpp"
#include "src/catalog/fields.hpp"

namespace endstate::kubectl {

// In the order in which they are restored: owners come before what they own.
std::span<const reconcile::Resource* const> state_resources();
const reconcile::Resource* state_resource(std::string_view kind);  // null if it is none of them

struct StateReference {
  std::string kind, name_space, name;
  friend auto operator<=>(const StateReference&, const StateReference&) = default;
  std::string str() const { return kind + " " + (name_space.empty() ? "" : name_space + "/") + name; }
};
StateReference reference_to(const Json& object);

// Returns the Secrets that can't be made again of a Hosted Cluster that has them.
std::vector<StateReference> key_secrets(const Json& cluster);
// Returns these, its namespace, and the Secrets, ConfigMaps and CronJobs that an object's spec names. The Secrets of a package's files
// have no namespace: each Cluster has its own.
std::set<StateReference> references_of(const Json& object);

// Returns what is wrong with the objects of a state's archive, or "". `missing` didn't exist when it was made.
std::string check_state(const std::vector<std::string>& objects, const Json& manifest);

Json parse_object(std::string_view text);
// The same, but much faster for Machines and Hosts, which lack their status and the owners of their fields then.
Json parse_head(std::string_view text);
std::string secret_value(const Json& secret, std::string_view key);  // decoded; empty if there is none

}  // namespace endstate::kubectl
