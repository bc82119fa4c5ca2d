// `restore cluster --ssh --onto`: an adopted control plane has lost all its members. An empty server gets the backup's keys, configuration
// and data, and the members' set adopts it. Further members then join it as replacements do.
#pragma once
#include <istream>

#include "apis/v1alpha1/cluster.hpp"
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

// Returns the exit code. `meta` are the credentials of the session. It can be run again, and takes the data back only once.
int revive_control_plane(const Session& s, const RestoreClusterArgs& args, const v1alpha1::Cluster& cluster,
                         const reconcile::Credentials& meta, std::istream& answers);

}  // namespace endstate::kubectl
