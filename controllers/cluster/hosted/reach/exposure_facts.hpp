// Finds the Services that expose a Hosted control plane among its children. Pure.
#pragma once
#include <string_view>
#include <vector>

#include "controllers/cluster/hosted/children/children.hpp"
#include "controllers/cluster/hosted/children/found.hpp"

namespace endstate::cluster {

const ChildObject* find_exposure(const HostedFacts& facts, const Site& site, v1alpha1::ExposureType type);  // null if it doesn't exist
bool is_exposure_name(const Site& site, std::string_view service);
// Returns the Services of the exposures that the site no longer has.
std::vector<const ChildObject*> former_exposures(const HostedFacts& facts, const Site& site);
// Returns whether the Service of the site's exposure has this port, or true if the site has no exposure.
bool is_exposed_at(const HostedFacts& facts, const Site& site, PortUse use, int port);

}  // namespace endstate::cluster
