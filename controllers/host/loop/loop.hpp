// HostLoop finds Hosts whose Machine is gone, and observes them for their plan (plan.hpp).
#pragma once
#include "reconcile/run/loop.hpp"

namespace endstate::host {

class HostLoop final : public reconcile::Loop {
 public:
  std::string_view name() const override { return "host"; }
  const reconcile::Kind& kind() const override;
  std::vector<reconcile::Source> sources() const override;
  std::function<reconcile::Plan()> observe(const reconcile::Snapshot& snapshot, const reconcile::Key& key) const override;
};

}  // namespace endstate::host
