// HealthLoop observes a Host, the report of its agent and the Repair of its Machine for their plan (health.hpp).
#pragma once
#include "reconcile/run/loop.hpp"

namespace endstate::host {

class HealthLoop final : public reconcile::Loop {
 public:
  std::string_view name() const override { return "host_health"; }
  const reconcile::Kind& kind() const override;
  std::vector<reconcile::Source> sources() const override;
  std::function<reconcile::Plan()> observe(const reconcile::Snapshot& snapshot, const reconcile::Key& key) const override;
};

}  // namespace endstate::host
