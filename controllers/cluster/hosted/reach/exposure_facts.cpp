#include "controllers/cluster/hosted/reach/exposure_facts.hpp"

#include <algorithm>

#include "controllers/cluster/hosted/hosted_facts.hpp"

namespace endstate::cluster {
namespace {

using v1alpha1::ExposureType;

constexpr ExposureType exposure_types[] = {ExposureType::load_balancer, ExposureType::node_port};

}  // namespace

const ChildObject* find_exposure(const HostedFacts& facts, const Site& site, ExposureType type) {
  return find_child(facts, reconcile::kind_of<reconcile::Service>, exposure_name(site, type));
}

bool is_exposure_name(const Site& site, std::string_view service) {
  return std::any_of(std::begin(exposure_types), std::end(exposure_types),
                     [&](ExposureType t) { return exposure_name(site, t) == service; });
}

std::vector<const ChildObject*> former_exposures(const HostedFacts& facts, const Site& site) {
  std::vector<const ChildObject*> out;
  for (const auto type : exposure_types) {
    const auto* there = find_exposure(facts, site, type);
    // A user's own Service may have such a name, and labels that were copied from the inner one.
    if (there && there->metadata.annotations.has(exposure_keys) && (!site.exposure || site.exposure->type != type)) out.push_back(there);
  }
  return out;
}

bool is_exposed_at(const HostedFacts& facts, const Site& site, PortUse use, int port) {
  if (!site.exposure) return true;
  const auto* there = find_exposure(facts, site, site.exposure->type);
  const auto ports = there ? ports_of(there->spec.raw.view(), use) : std::vector<int>();
  return std::find(ports.begin(), ports.end(), port) != ports.end();
}

}  // namespace endstate::cluster
