// ClusterPackageLoop observes who uses a ClusterPackageVersion, for its plan (plan.hpp). A Hosted Cluster uses the version in its spec, the
// one that was last released successfully (for a rollback), and those of a release that is under way.
#pragma once
#include "reconcile/run/loop.hpp"

namespace endstate::package {

class ClusterPackageLoop final : public reconcile::Loop {
 public:
  std::string_view name() const override { return "cluster_package"; }
  const reconcile::Kind& kind() const override;
  std::vector<reconcile::Source> sources() const override;
  std::function<reconcile::Plan()> observe(const reconcile::Snapshot& snapshot, const reconcile::Key& key) const override;
};

}  // namespace endstate::package
