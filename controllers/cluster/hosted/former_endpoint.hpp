// Keeps the former endpoint of a Hosted cluster working. If the endpoint changes, the hosts are moved to the new one in steps, through a
// connection to the old one (docs/decisions/0013-cluster-info.md), so the API server must still answer there. Pure; derived from existing
// objects.
#pragma once
#include <map>
#include <string>
#include <vector>

#include "controllers/cluster/hosted/children/found.hpp"
#include "controllers/cluster/hosted/children/site.hpp"
#include "controllers/pki/rotation.hpp"

namespace endstate::cluster {

// Adds the names and addresses of the existing certificate to the wanted one, until it is renewed because of its age (months later).
void keep_names(std::vector<WantedLeaf>& wanted, const std::map<std::string, LeafState, std::less<>>& leaves, WallTime now);

// Sets Site::former_served to what the API servers have now. They keep it until the new endpoint was reached (reach/endpoint.hpp).
void keep_served(const HostedFacts& facts, Site& site);

}  // namespace endstate::cluster
