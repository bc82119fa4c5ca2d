// The add-ons that endstate knows by name: local-path for volumes, and MetalLB from its makers' chart for load balancers.
#pragma once
#include "src/kubectl/addon/chart.hpp"
#include "src/kubectl/args/cluster_args.hpp"
#include "src/kubectl/objects/own_addons.hpp"

namespace endstate::kubectl {

// Returns the versions of any source. With addresses, metallb has a second one for them.
reconcile::Result<std::vector<MadeAddon>> make_addons(AddonSource source, const PresentValues* present = nullptr);
reconcile::Result<MadeAddon> addresses_addon(const AddonSource& metallb);
// Returns those that --local-storage and --load-balancer ask for.
reconcile::Result<OwnAddons> addons_for_creation(const CreateClusterArgs& args);
Json addon_entry(const Json& version, const Json& settings);  // for a Cluster's spec.addons

}  // namespace endstate::kubectl
