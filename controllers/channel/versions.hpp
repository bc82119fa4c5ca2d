// Judges the versions of a release: whether they exist, whether a Cluster can take them, and in which order. Pure.
#pragma once
#include <map>
#include <optional>

#include "controllers/channel/subscribers.hpp"
#include "controllers/model/versions.hpp"

namespace endstate::channel {

class VersionJudge {
 public:
  explicit VersionJudge(const ChannelSnapshot& s);

  // What is wrong for every Cluster: a package doesn't exist, or the kubelet doesn't fit the control plane.
  std::optional<ChannelProblem> problem_of(const api::ReleaseContent& release) const;
  // Returns nullopt if the control plane doesn't follow the channel.
  std::optional<api::ControlPlaneOrder> order_of(const Subscriber& c, const api::ReleaseContent& release, bool rollback) const;
  // Why the Cluster can't get the release. A way back may lack packages, and leaves a control plane that can't go down where it is.
  std::optional<ChannelProblem> misfit(const Subscriber& c, const api::ReleaseContent& release, bool way_back, bool may_be_one_way) const;
  // Returns the first version that is newer than the release's, for people. Empty: there is none.
  std::string ahead_of(const api::ReleaseContent& running, const api::ReleaseContent& release) const;

 private:
  // What a release means for a control plane of any type. Versions that are unknown are left out.
  struct Move {
    bool follows = false;
    std::string from_name{}, to_name{};
    std::optional<cluster::VersionFacts> from{}, to{};
  };
  Move move_of(const Subscriber& c, const api::ReleaseContent& release) const;
  const api::AddonVersion* addon(const Text& name) const;
  const api::MachinePackageVersion* package(const Text& name) const;
  const cluster::VersionFacts* control_plane(const Text& name) const;
  std::string skew(const Text& package_name, const cluster::VersionFacts& server) const;
  std::optional<ChannelProblem> skew_in(const Subscriber& c, const api::ReleaseContent& release, const Move& move,
                                        bool changes_control_plane) const;

  const ChannelSnapshot& s_;
  cluster::Versions control_planes_;
};

// Returns the first part of the Cluster that asks for a version which the release doesn't have.
std::optional<ChannelProblem> lack_of(const Subscriber& c, const api::ReleaseContent& release);

}  // namespace endstate::channel
