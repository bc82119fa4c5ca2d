// Checks the IPv4 addresses that a cluster's load balancers get: FIRST-LAST, or a range in CIDR notation.
#pragma once
#include "controllers/topology/ranges.hpp"
#include "src/catalog/fields.hpp"
#include "src/kubectl/client/client.hpp"

namespace endstate::kubectl {

// These return "" if all is well.
std::string balancer_range_fault(const std::string& range);
std::string balancer_conflict(const std::string& range, const std::vector<UsedRange>& used);

// Lists all namespaces; without the right to, this one.
Result<std::vector<Json>> list_where_allowed(Client& client, const reconcile::Resource& resource, const std::string& name_space);
// Returns those of all other Clusters, and their endpoints. The meta cluster's own load balancers may serve such endpoints.
Result<std::vector<UsedRange>> ranges_of_balancers(Client& client, const std::string& name_space, const std::string& cluster, bool is_meta);

}  // namespace endstate::kubectl
