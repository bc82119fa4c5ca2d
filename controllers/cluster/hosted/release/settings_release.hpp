// SettingsRelease lets plan_release (release.hpp) release a Cluster's own settings, too: its components, authentication and audit. Pure.
//
// To plan_release, a version with other settings is another version, named "PACKAGE with settings ID". So both have one order, soak,
// deadline, abort and rollback, and an edit of both is one release. The status has the two halves of each name in fields of their own.
// What a failed release would have changed stays rejected until it is edited, and the other half can be released without it.
#pragma once
#include "controllers/cluster/hosted/release/release.hpp"

namespace endstate::cluster {

struct OwnSettings {
  std::string files{};  // the id of the API server's (children/server_files.hpp)
  v1alpha1::ClusterComponents components{};

  std::string id() const;  // empty if there are none
  bool agrees_in(ControlPlanePart part, const OwnSettings& other) const;
};

class SettingsRelease {
 public:
  // `wanted` is nullopt while the Cluster's settings can't be read or used. `running` has each part's as its workload has them.
  SettingsRelease(v1alpha1::ServerSettingsStatus status, const std::optional<OwnSettings>& wanted, OwnSettings running);

  ReleaseInput joined(ReleaseInput plain) const;
  ReleaseDecision decide(const ReleaseInput& plain);

  // After decide().
  const OwnSettings& target(ControlPlanePart part) const { return targets_[static_cast<std::size_t>(part)]; }
  const v1alpha1::ServerSettingsStatus& status() const { return status_; }

 private:
  OwnSettings named(const std::string& id) const;
  std::string wanted_id(const ReleaseInput& plain) const;
  void join_part(ControlPlanePart part, const std::vector<std::string>& ids, ReleaseInput& in) const;
  void keep_revisions(const ReleaseDecision& decision);

  v1alpha1::ServerSettingsStatus status_;
  std::optional<OwnSettings> wanted_;
  OwnSettings running_;
  std::array<OwnSettings, std::size(all_parts)> targets_{};
};

// Returns the ClusterPackageVersion in a name of a joined input.
inline std::string package_in(std::string_view name) { return std::string(name.substr(0, name.find(' '))); }

}  // namespace endstate::cluster
