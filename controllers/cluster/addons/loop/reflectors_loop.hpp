// ReflectorsLoop observes the Nodes of a cluster whose network has route reflectors (reflectors.hpp).
#pragma once
#include "reconcile/run/loop.hpp"

namespace endstate::addons {

class ReflectorsLoop final : public reconcile::Loop {
 public:
  std::string_view name() const override { return "route_reflectors"; }
  const reconcile::Kind& kind() const override;
  std::vector<reconcile::Source> sources() const override;
  std::function<reconcile::Plan()> observe(const reconcile::Snapshot& snapshot, const reconcile::Key& key) const override;
};

}  // namespace endstate::addons
