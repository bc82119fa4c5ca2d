// The loop that resolves a Cluster's kubernetesVersion, class and workers (../README.md).
#pragma once
#include "controllers/package/adding.hpp"
#include "reconcile/run/loop.hpp"

namespace endstate::topology {

struct TopologyOptions {
  package::Catalog catalog{};
  std::vector<std::string> exposure_types{"LoadBalancer", "NodePort"};
  bool restoring = false;
};

class TopologyLoop final : public reconcile::Loop {
 public:
  explicit TopologyLoop(TopologyOptions options = {}) : options_(std::move(options)) {}
  std::string_view name() const override { return "topology"; }
  const reconcile::Kind& kind() const override;
  std::vector<reconcile::Source> sources() const override;
  std::function<reconcile::Plan()> observe(const reconcile::Snapshot& given, const reconcile::Key& key) const override;

 private:
  TopologyOptions options_;
};

}  // namespace endstate::topology
