// What a Hosted cluster needs for the Jobs of controllers/backup/ and controllers/restore/. Pure.
#pragma once
#include <string_view>
#include <vector>

#include "controllers/cluster/hosted/children/found.hpp"
#include "controllers/cluster/hosted/children/site.hpp"

namespace endstate::cluster {

// Values of label::component: of the Jobs in endstate-system, and of those in the Cluster's namespace.
inline constexpr std::string_view backup_component = "backup", restore_component = "etcd-restore";
inline constexpr int source_port = 8443;  // where a restore's Jobs fetch the file

// Returns the NetworkPolicies for those Jobs that the cluster needs now.
std::vector<ChildObject> backup_policies(const Site& site, const HostedFacts& facts);

}  // namespace endstate::cluster
