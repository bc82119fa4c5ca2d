// Brings back what a Hosted Cluster had in the meta cluster before it was deleted, so that its etcd can be restored.
#pragma once
#include "controllers/topology/undeleting.hpp"
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

// Returns the name of its ClusterRestore. It can be repeated. A dry run only opens the backups.
Result<std::string> undelete_cluster(const Session& session, const RestoreClusterArgs& args);
// After that restore: deletes the Nodes and HostAssignments of Machines that are gone, so that their Hosts can join again.
Result<void> finish_undeleting(const Session& session, const RestoreClusterArgs& args);

}  // namespace endstate::kubectl
