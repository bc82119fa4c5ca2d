// ReleaseState determines how far each part of a Hosted control plane is in a release, and at which version it was last healthy. It only
// answers questions about a ReleaseInput; plan_release (release.hpp) makes the decisions. Pure.
#pragma once
#include <array>
#include <cstddef>
#include <iterator>
#include <string>
#include <string_view>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "controllers/cluster/hosted/children/site.hpp"
#include "controllers/cluster/hosted/release/release_input.hpp"
#include "controllers/model/versions.hpp"

namespace endstate::cluster {

// Returns the index in all_parts of the part that a step changes, or std::size(all_parts) if this version doesn't know the part. All
// functions here identify parts by that index.
std::size_t part_of(const v1alpha1::UpgradeStep& step);
bool is_done(const v1alpha1::UpgradeStep& step);

class ReleaseState {
 public:
  static constexpr std::size_t parts = std::size(all_parts);
  static constexpr auto etcd = static_cast<std::size_t>(ControlPlanePart::etcd),
                        api_server = static_cast<std::size_t>(ControlPlanePart::api_server);
  using Packages = std::array<std::string, parts>;  // a package version for each part

  explicit ReleaseState(const ReleaseInput& in) : in_(in) {}

  const PartNow& part(std::size_t i) const { return in_.parts[i]; }
  const VersionFacts* version(std::string_view name) const;  // null if there is no such package
  bool all_at(const Packages& targets) const;                // whether all parts have these versions and are healthy

  // ---- the running release ----
  bool under_way() const;
  bool going_back() const;
  bool has_become_ready(const v1alpha1::UpgradeStep& step) const;
  // Returns the target version of the running release, or the version that is being rolled back.
  std::string last_step() const;
  // Returns whether a part is more than one minor version away from `hop`, because an earlier release was interrupted.
  bool is_far_from(const std::string& hop) const;

  // ---- the last healthy versions ----
  // Returns the last version at which a part was healthy.
  std::string good(std::size_t i) const;
  // Returns the version of a part if not all parts can be rolled back: the last one at which it was healthy. Its minor version is never
  // newer than that of the API server, nor older than that of the last completed version, because the next release would then find it two
  // minor versions behind.
  std::string resting(std::size_t i) const;
  // Returns whether the API server was upgraded to a newer minor version than that of the last completed version. It may then have stored
  // data that an older one can't read.
  bool is_committed() const;
  // Returns the version for etcd if `target` is wanted: it is never downgraded by a minor version that all its members have had.
  std::string for_etcd(const std::string& target) const;

  // Returns the order in which the parts are changed. Parts that are newer than the new version are changed before the API server, the
  // others after it. etcd is the last in a downgrade, and the first in an upgrade.
  std::vector<std::size_t> order(const Packages& now, const std::string& to) const;

 private:
  bool is_older(std::string_view a, std::string_view b) const;

  const ReleaseInput& in_;
};

}  // namespace endstate::cluster
