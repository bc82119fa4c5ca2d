// preview_channel() reports what a release would do, without doing it. It runs the channel's own plan over copies of the objects. Gates are
// approved at once, checks pass, and nothing fails, so all times are the earliest ones. Pure and bounded.
#pragma once
#include <chrono>
#include <functional>
#include <optional>
#include <vector>

#include "controllers/channel/snapshot.hpp"

namespace endstate::channel {

struct ClusterPreview {
  Text name_space, name, wave;
  std::optional<std::chrono::seconds> begin, end;
  std::int64_t machines = 0;
  std::vector<Text> holds;
};
consteval auto describe(const ClusterPreview*) {
  using S = ClusterPreview;
  return api::object("What a release would do with one Cluster.", api::field<&S::name_space>("namespace", "Its namespace."),
                     api::field<&S::name>("name", "Its name."), api::field<&S::wave>("wave", "Its wave; absent: none."),
                     api::field<&S::begin>("beginSeconds", "From now until its update; absent: it gets none."),
                     api::field<&S::end>("endSeconds", "From now until it has the release; absent: it doesn't get it."),
                     api::field<&S::machines>("machines", "The machines that change."),
                     api::field<&S::holds>("holds", "What delays it, or keeps it from getting the release."));
}

struct WavePreview {
  Text name;
  std::optional<std::chrono::seconds> begin, end;
  Text approvals;
};
consteval auto describe(const WavePreview*) {
  using S = WavePreview;
  return api::object("A wave of a release.", api::field<&S::name>("name", "Its name."),
                     api::field<&S::begin>("beginSeconds", "From now until it begins; absent: it doesn't."),
                     api::field<&S::end>("endSeconds", "From now until its Clusters have soaked; absent: it doesn't end."),
                     api::field<&S::approvals>("approvals", "Who must approve it; absent: nobody."));
}

struct ChannelPreview {
  Text channel, release;
  bool way_back = false, completes = false;
  Text why;
  std::chrono::seconds duration{};
  std::vector<WavePreview> waves;
  std::vector<ClusterPreview> clusters;
};
consteval auto describe(const ChannelPreview*) {
  using S = ChannelPreview;
  return api::object("What the release of a ReleaseChannel would do.", api::field<&S::channel>("channel", "Its name."),
                     api::field<&S::release>("release", "The id of the release."),
                     api::field<&S::way_back>("wayBack", "Its versions have completed before."),
                     api::field<&S::completes>("completes", "It would reach its end."), api::field<&S::why>("why", "Why it wouldn't."),
                     api::field<&S::duration>("durationSeconds", "From now until it ends or stops."),
                     api::field<&S::waves>("waves", "In the order in which they would go.", {.required = true}),
                     api::field<&S::clusters>("clusters", "All subscribers, by the time of their update.", {.required = true}));
}

// What the loops of one Cluster would do with its turn.
struct ClusterWork {
  std::optional<std::chrono::seconds> duration{};  // nullopt: it wouldn't end
  std::int64_t machines = 0;
  std::vector<Text> holds{};
};
// `cluster` has the turn in its status.
using EstimateWork = std::function<ClusterWork(const api::Cluster& cluster, const std::vector<Ref<api::MachineSet>>& sets, WallTime start)>;

ChannelPreview preview_channel(ChannelSnapshot snapshot, const EstimateWork& estimate);

}  // namespace endstate::channel
