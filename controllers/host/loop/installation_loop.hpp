// InstallationLoop observes the Hosts that are installed for the first time (installation.hpp). Its keys are their installers.
#pragma once
#include "reconcile/run/loop.hpp"

namespace endstate::host {

class InstallationLoop final : public reconcile::Loop {
 public:
  std::string_view name() const override { return "host_installation"; }
  const reconcile::Kind& kind() const override;
  std::vector<reconcile::Source> sources() const override;
  std::function<reconcile::Plan()> observe(const reconcile::Snapshot& snapshot, const reconcile::Key& key) const override;
};

}  // namespace endstate::host
