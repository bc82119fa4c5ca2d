// SilenceLoop observes the Leases of free hosts for their plan (silence.hpp).
#pragma once
#include "reconcile/run/loop.hpp"

namespace endstate::host {

class SilenceLoop final : public reconcile::Loop {
 public:
  std::string_view name() const override { return "free_host"; }
  const reconcile::Kind& kind() const override;
  std::vector<reconcile::Source> sources() const override;
  std::function<reconcile::Plan()> observe(const reconcile::Snapshot& snapshot, const reconcile::Key& key) const override;
};

}  // namespace endstate::host
