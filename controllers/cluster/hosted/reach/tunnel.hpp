// The tunnel of a Hosted control plane, while it is turned on, off, or to another port. Pure; a part of plan_hosted.
//
// The API server's Deployment says what is in force, and it changes only under a permit. Everything else follows it so that old and new
// pods work side by side: ports are opened before it changes, and closed when its last former pod is gone. status.controlPlane.tunnel, by
// which the agents are installed, is set from the first pod with the tunnel to the last.
#pragma once
#include <optional>
#include <string>
#include <string_view>

#include "controllers/cluster/hosted/children/children.hpp"
#include "controllers/cluster/hosted/children/found.hpp"

namespace endstate::cluster {

// Sets the tunnel's fields of the site, and returns the tunnel for the status.
std::optional<v1alpha1::Tunnel> fill_tunnel(const HostedInput& in, Site& site);
// Returns what the pods of a part run with this package. The API server has the tunnel's server only if the package has one.
PartVersion part_version(const HostedFacts& facts, const Site& site, ControlPlanePart part, const std::string& name,
                         const v1alpha1::Components& package);
// Returns whether this write turns the tunnel on or off, or changes its port.
bool changes_tunnel(const reconcile::Workload& there, const ChildObject& wanted);
// Returns the problem if the Cluster has a tunnel, and this package exists and has no server for it.
std::optional<HostedProblem> missing_tunnel_server(const HostedInput& in, std::string_view package);

}  // namespace endstate::cluster
