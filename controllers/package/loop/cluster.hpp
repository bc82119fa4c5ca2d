// These loops observe who uses a ClusterPackageVersion or an AddonVersion, for its plan (plan.hpp). A Cluster uses the version in its spec,
// the one that was last released successfully (for a rollback), and those of a release that is under way.
#pragma once
#include "apis/v1alpha1/addon_version.hpp"
#include "reconcile/run/loop.hpp"

namespace endstate::package {

template <class Version>
class ClusterVersionLoop final : public reconcile::Loop {
 public:
  std::string_view name() const override;
  const reconcile::Kind& kind() const override;
  std::vector<reconcile::Source> sources() const override;
  std::function<reconcile::Plan()> observe(const reconcile::Snapshot& snapshot, const reconcile::Key& key) const override;
};
using ClusterPackageLoop = ClusterVersionLoop<v1alpha1::ClusterPackageVersion>;
using AddonVersionLoop = ClusterVersionLoop<v1alpha1::AddonVersion>;

}  // namespace endstate::package
