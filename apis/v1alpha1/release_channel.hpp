// A ReleaseChannel takes one release through the Clusters that subscribe to it, wave by wave.
#pragma once
#include "apis/v1alpha1/approval.hpp"
#include "apis/v1alpha1/subscription.hpp"

namespace endstate::v1alpha1 {

// ---- the spec ----

struct ControlPlaneRelease {
  NameRef package_version;
  friend bool operator==(const ControlPlaneRelease&, const ControlPlaneRelease&) = default;
};
consteval auto describe(const ControlPlaneRelease*) {
  return object("ControlPlaneRelease is the part of a release for Hosted control planes.",
                field<&ControlPlaneRelease::package_version>("packageVersion", "packageVersion refers to the ClusterPackageVersion.",
                                                             {.required = true}));
}

struct ChannelRelease {
  Text id, author;
  std::optional<ControlPlaneRelease> control_plane;
  std::vector<PackageSlot> packages;
  std::optional<std::int64_t> attempt;
  std::optional<bool> one_way;
  std::vector<PackageSlot> addons{};
  Text kubernetes_version{};
  std::optional<NameRef> class_ref{};
  friend bool operator==(const ChannelRelease&, const ChannelRelease&) = default;
};
consteval auto describe(const ChannelRelease*) {
  using S = ChannelRelease;
  return object("ChannelRelease names the versions that the subscribers of a channel should run.",
                field<&S::id>("id", "id is a name for people, such as 2027-01-a. It must change whenever the versions do.",
                              {.required = true, .min_length = 1, .max_length = 63, .pattern = label_value}),
                field<&S::author>("author",
                                  "author is the user name of whoever has changed the release last, who can't approve it. To name somebody "
                                  "else, a user needs the verb author-for-others.",
                                  {.required = true, .min_length = 1, .max_length = 253}),
                field<&S::kubernetes_version>("kubernetesVersion",
                                              "kubernetesVersion is the version of Hosted control planes and of their pools, e.g. v1.37.3. "
                                              "It stands for controlPlane, and for the catalog's packages that packages doesn't list.",
                                              kubernetes_number),
                field<&S::class_ref>("class", "class refers to the ClusterClass for the Clusters that name none themselves."),
                field<&S::control_plane>("controlPlane", "controlPlane names the version of control planes that say fromChannel."),
                field<&S::packages>("packages", "packages lists the versions for the slots of MachineSets that say fromChannel.",
                                    list(32, "name")),
                field<&S::addons>("addons", "addons lists the AddonVersions for the add-ons of Clusters that say fromChannel.",
                                  list(16, "name")),
                field<&S::attempt>(
                    "attempt", "attempt is a number. Raising it tries versions again that have failed or were rolled back. Defaults to 1.",
                    duration(1, 1'000'000)),
                field<&S::one_way>("oneWay",
                                   "oneWay allows the release to take control planes to a minor version from which they can't go back. If "
                                   "it fails, they stay where they are. Defaults to false."))
      .check(
          "has(self.kubernetesVersion) || has(self.class) || has(self.controlPlane) || (has(self.packages) && size(self.packages) > 0) || "
          "(has(self.addons) && size(self.addons) > 0)",
          "a release needs controlPlane or packages, or addons, a kubernetesVersion or a class")
      .check("!has(self.kubernetesVersion) || !has(self.controlPlane)", "give either kubernetesVersion or controlPlane")
      .check(
          "self.id != oldSelf.id || (has(self.kubernetesVersion) == has(oldSelf.kubernetesVersion) && (!has(self.kubernetesVersion) || "
          "self.kubernetesVersion == oldSelf.kubernetesVersion) && has(self.class) == has(oldSelf.class) && (!has(self.class) || "
          "self.class == oldSelf.class))",
          "kubernetesVersion or the class has changed, so the release needs another id")
      .check("self.id != oldSelf.id || (has(self.addons) == has(oldSelf.addons) && (!has(self.addons) || self.addons == oldSelf.addons))",
             "the add-ons have changed, so the release needs another id")
      .check(
          "self.id != oldSelf.id || (has(self.controlPlane) == has(oldSelf.controlPlane) && "
          "(!has(self.controlPlane) || self.controlPlane == oldSelf.controlPlane) && has(self.packages) == has(oldSelf.packages) && "
          "(!has(self.packages) || self.packages == oldSelf.packages))",
          "the versions have changed, so the release needs another id");
}
inline std::int64_t attempt(const ChannelRelease& r) { return r.attempt.value_or(1); }

struct WaveApproval {
  std::optional<bool> before, after;
  std::optional<std::int64_t> count;
  Text group;
  friend bool operator==(const WaveApproval&, const WaveApproval&) = default;
};
consteval auto describe(const WaveApproval*) {
  using S = WaveApproval;
  return object(
             "WaveApproval says who must approve a wave.",
             field<&S::before>("before", "before says that the wave begins only when it is approved. Defaults to false."),
             field<&S::after>("after", "after says that the release goes on after the wave only when that is approved. Defaults to false."),
             field<&S::count>("count", "count is the number of different users who must approve. Defaults to 1.", duration(1, 5)),
             field<&S::group>("group", "group is the group that they must be in, as the API server knows it.",
                              {.required = true, .min_length = 1, .max_length = 253}))
      .check("(has(self.before) && self.before) || (has(self.after) && self.after)", "an approval needs `before: true` or `after: true`");
}
inline std::int64_t count(const WaveApproval& a) { return a.count.value_or(1); }

inline constexpr std::size_t max_channel_waves = 16, max_wave_checks = 8;

struct Wave {
  Text name;
  LabelSelector cluster_selector;
  std::optional<IntOrPercent> max_concurrent;
  std::optional<std::chrono::seconds> soak, progress_deadline;
  std::vector<MetricCheck> checks;
  std::optional<WaveApproval> approval;
  std::optional<bool> optional;
  friend bool operator==(const Wave&, const Wave&) = default;
};
consteval auto describe(const Wave*) {
  using S = Wave;
  return object(
      "Wave is a group of Clusters that get a release after the groups before it.",
      field<&S::name>("name", "name is the name of the wave.", slot_name),
      field<&S::cluster_selector>("clusterSelector",
                                  "clusterSelector selects subscribers by their labels. A Cluster belongs to the first wave that selects "
                                  "it, and {} selects all that are left.",
                                  {.required = true}),
      field<&S::max_concurrent>(
          "maxConcurrent",
          "maxConcurrent limits how many Clusters of the wave change at the same time. It is a number, or a "
          "percentage of the wave, rounded down but at least 1. Those that soak or go back don't count. Defaults to 1.",
          {.minimum = 1, .maximum = 100'000, .max_length = 4, .pattern = "^(100|[1-9][0-9]?)%$"}),
      field<&S::soak>("soakSeconds",
                      "soakSeconds is the time for which each Cluster must run the release before the next wave. Defaults to 0.",
                      duration(0, 2'592'000)),
      field<&S::progress_deadline>("progressDeadlineSeconds",
                                   "progressDeadlineSeconds is the time without progress after which a Cluster has failed. Freezes and "
                                   "pauses don't count. A Cluster that is unreachable for this time, or for 5 minutes, is skipped. "
                                   "Defaults to 3600.",
                                   duration(10, 2'592'000)),
      field<&S::checks>("checks",
                        "checks lists queries that are asked for each Cluster as soon as it has the release, and again and again while "
                        "it soaks. If one fails, the Cluster has failed.",
                        list(max_wave_checks, "name")),
      field<&S::approval>("approval", "approval says who must approve the wave. If it is not set, nobody must."),
      field<&S::optional>("optional",
                          "optional says that the release goes on if the wave has no Cluster to try it on. Defaults to false."));
}
inline IntOrPercent max_concurrent(const Wave& w) { return w.max_concurrent.value_or(IntOrPercent{1, false}); }
inline std::chrono::seconds soak(const Wave& w) { return w.soak.value_or(std::chrono::seconds(0)); }
inline std::chrono::seconds progress_deadline(const Wave& w) { return w.progress_deadline.value_or(std::chrono::seconds(3600)); }
inline bool has_gate(const Wave& w, WaveGate gate) {
  return w.approval && (gate == WaveGate::before ? w.approval->before : w.approval->after).value_or(false);
}

enum class ChannelFailureAction : std::uint8_t { rollback_all, rollback_wave, pause };
consteval auto describe(const ChannelFailureAction*) {
  return names("ChannelFailureAction says which Clusters go back when a release has failed.", "RollbackAll", "RollbackWave", "Pause");
}
struct ChannelOnFailure {
  std::optional<ChannelFailureAction> action;
  std::optional<IntOrPercent> max_clusters;
  friend bool operator==(const ChannelOnFailure&, const ChannelOnFailure&) = default;
};
consteval auto describe(const ChannelOnFailure*) {
  using S = ChannelOnFailure;
  return object("ChannelOnFailure says when a release has failed, and what happens then.",
                field<&S::action>("action",
                                  "action says which Clusters go back to what they had. RollbackAll: all that have got the release. "
                                  "RollbackWave: those of the wave that has failed. Pause: none. Defaults to RollbackAll."),
                field<&S::max_clusters>("maxClusters",
                                        "maxClusters limits how many Clusters may fail before the release has failed. It is a number, or "
                                        "a percentage of the subscribers, rounded down. Defaults to 0.",
                                        share));
}
inline ChannelFailureAction action(const ChannelOnFailure& f) { return f.action.value_or(ChannelFailureAction::rollback_all); }

struct ReleaseChannelSpec {
  ChannelRelease release;
  std::vector<Wave> waves;
  ChannelOnFailure on_failure;
  std::vector<Text> namespaces;
  std::optional<bool> paused;
  friend bool operator==(const ReleaseChannelSpec&, const ReleaseChannelSpec&) = default;
};
consteval auto describe(const ReleaseChannelSpec*) {
  using S = ReleaseChannelSpec;
  return object(
      "ReleaseChannelSpec is the desired state of a ReleaseChannel.",
      field<&S::release>("release",
                         "release names the versions. A new one replaces the one in flight. Versions that have completed in this channel "
                         "before, and weren't rolled back, make a rollback: all Clusters get them at once, without gates.",
                         {.required = true}),
      field<&S::waves>("waves", "waves lists the waves in their order. To change them, a user needs the verb govern.",
                       {.required = true, .min_items = 1, .max_items = max_channel_waves, .list_key = "name"}),
      field<&S::on_failure>("onFailure", "onFailure says what happens when Clusters fail. To change it, a user needs the verb govern."),
      field<&S::namespaces>(
          "namespaces",
          "namespaces lists the namespaces whose Clusters may subscribe, or \"*\" for all. Their owners can hold and fail "
          "a release. To change it, a user needs the verb govern. Defaults to the namespace default.",
          {.max_length = 63, .max_items = 1024, .pattern = "^([*]|[a-z0-9]([-a-z0-9]*[a-z0-9])?)$", .set = true}),
      field<&S::paused>("paused",
                        "paused says that no Cluster's update begins, and that no Machine begins to get the release. The annotation "
                        "endstate.dev/paused has the same effect. Defaults to false."));
}

// ---- the status ----

enum class ChannelPhase : std::uint8_t { none, progressing, paused, complete, failed, rolling_back, rolled_back };
consteval auto describe(const ChannelPhase*) {
  return names("ChannelPhase is a summary of the state of a release.", "", "Progressing", "Paused", "Complete", "Failed", "RollingBack",
               "RolledBack");
}

enum class WavePhase : std::uint8_t { pending, waiting_for_approval, progressing, soaking, complete, failed };
consteval auto describe(const WavePhase*) {
  return names("WavePhase says how far a wave is.", "Pending", "WaitingForApproval", "Progressing", "Soaking", "Complete", "Failed");
}
struct WaveStatus {
  Text name;
  WavePhase phase{};
  std::int64_t clusters = 0, updating = 0, soaking = 0, updated = 0, failed = 0, skipped = 0;
  WallTime soak_end_time{};
  std::optional<WaveGate> gate;
  std::vector<Text> approved_by;
  friend bool operator==(const WaveStatus&, const WaveStatus&) = default;
};
consteval auto describe(const WaveStatus*) {
  using S = WaveStatus;
  return object(
      "WaveStatus counts the Clusters of a wave.", field<&S::name>("name", "name is the name of the wave.", slot_name),
      field<&S::phase>("phase", "phase says how far the wave is.", {.required = true}),
      field<&S::clusters>("clusters", "clusters is the number of its Clusters.", counter),
      field<&S::updating>("updating", "updating is the number of those that are changing, forward or back.", counter),
      field<&S::soaking>("soaking", "soaking is the number of those that have the release, and soak or are checked.", counter),
      field<&S::updated>("updated", "updated is the number of those that have completed their update to the release.", counter),
      field<&S::failed>("failed", "failed is the number of those whose last update has failed.", counter),
      field<&S::skipped>("skipped", "skipped is the number of those that lack the release, and for which the wave doesn't wait.", counter),
      field<&S::soak_end_time>("soakEndTime", "soakEndTime is the time at which the last of those that soak will have soaked."),
      field<&S::gate>("gate", "gate is the next gate of the wave that must be approved. It is not set if there is none."),
      field<&S::approved_by>("approvedBy", "approvedBy lists the users who have approved that gate so far.",
                             {.max_length = 253, .max_items = 16, .set = true}));
}

// The worst first.
enum class SubscriberState : std::uint8_t { failed, blocked, out_of_sight, rolling_back, updating, soaking, left_out, waiting, up_to_date };
consteval auto describe(const SubscriberState*) {
  return names("SubscriberState says where a Cluster stands in a release.", "Failed", "Blocked", "OutOfSight", "RollingBack", "Updating",
               "Soaking", "LeftOut", "Waiting", "UpToDate");
}
struct SubscriberNote {
  Text name_space, name, wave;
  SubscriberState state{};
  Text reason, message;
  friend bool operator==(const SubscriberNote&, const SubscriberNote&) = default;
};
consteval auto describe(const SubscriberNote*) {
  using S = SubscriberNote;
  return object("SubscriberNote says where one Cluster stands.",
                field<&S::name_space>("namespace", "namespace is the namespace of the Cluster.", text(63)),
                field<&S::name>("name", "name is the name of the Cluster.", text(63)),
                field<&S::wave>("wave", "wave is the name of its wave. It is empty if it has none.", text(63)),
                field<&S::state>("state", "state says where it stands.", {.required = true}),
                field<&S::reason>("reason", "reason is the cause as one CamelCase word. docs/runbook has a page for each.", text(128)),
                field<&S::message>("message", "message is a human-readable explanation of the reason.", text(512)));
}

struct ClusterChecks {
  Text cluster;
  WallTime start_time{};
  std::vector<CheckStatus> checks;
  friend bool operator==(const ClusterChecks&, const ClusterChecks&) = default;
};
consteval auto describe(const ClusterChecks*) {
  using S = ClusterChecks;
  return object("ClusterChecks is one round of the checks of a wave for one Cluster.",
                field<&S::cluster>("cluster", "cluster is <namespace>/<name> of the Cluster.", {.required = true, .max_length = 127}),
                field<&S::start_time>("startTime", "startTime is the time at which the round began."),
                field<&S::checks>("checks", "checks lists the state of each check.", list(max_wave_checks, "name")));
}

struct WaveRecord {
  Text name;
  std::int64_t clusters = 0;
  WallTime start_time{}, end_time{}, approved_before{}, approved_after{};
  friend bool operator==(const WaveRecord&, const WaveRecord&) = default;
};
consteval auto describe(const WaveRecord*) {
  using S = WaveRecord;
  return object("WaveRecord records one wave of a release.", field<&S::name>("name", "name is the name of the wave.", slot_name),
                field<&S::clusters>("clusters", "clusters is the number of Clusters that had the release when the wave ended.", counter),
                field<&S::start_time>("startTime", "startTime is the time at which the wave began."),
                field<&S::end_time>("endTime", "endTime is the time at which it ended."),
                field<&S::approved_before>("approvedBefore", "approvedBefore is the time at which its gate Before was passed."),
                field<&S::approved_after>("approvedAfter", "approvedAfter is the time at which its gate After was passed."));
}
struct ApprovalRecord {
  Text wave;
  WaveGate gate{};
  ApprovalDecision decision{};
  Text approved_by, comment;
  WallTime time{};
  friend bool operator==(const ApprovalRecord&, const ApprovalRecord&) = default;
};
consteval auto describe(const ApprovalRecord*) {
  using S = ApprovalRecord;
  return object("ApprovalRecord records an Approval that has passed a gate, or has rejected the release.",
                field<&S::wave>("wave", "wave is the name of the wave.", text(63)), field<&S::gate>("gate", "gate is Before or After."),
                field<&S::decision>("decision", "decision is Approve or Reject."),
                field<&S::approved_by>("approvedBy", "approvedBy is the name of the user who has decided.", text(253)),
                field<&S::comment>("comment", "comment is what they have said.", text(256)),
                field<&S::time>("time", "time is the time of the decision."));
}

enum class ChannelResult : std::uint8_t { none, complete, failed, rolled_back, superseded };
consteval auto describe(const ChannelResult*) {
  return names("ChannelResult says how a release has ended. It is empty while the release is in flight.", "", "Complete", "Failed",
               "RolledBack", "Superseded");
}
inline constexpr std::size_t max_recorded_approvals = 64, max_release_records = 20;
struct ReleaseRecord {
  ReleaseContent release;
  Text author;
  std::int64_t attempt = 1;
  std::optional<bool> way_back;
  WallTime start_time{}, end_time{};
  ChannelResult result{};
  Text message, failed_wave;
  std::optional<ChannelFailureAction> action;
  std::vector<WaveRecord> waves;
  std::vector<ApprovalRecord> approvals;
  Text undoes{};
  std::optional<bool> undone{};
  friend bool operator==(const ReleaseRecord&, const ReleaseRecord&) = default;
};
consteval auto describe(const ReleaseRecord*) {
  using S = ReleaseRecord;
  return object("ReleaseRecord records one release of a channel.", field<&S::release>("release", "release lists its id and its versions."),
                field<&S::author>("author", "author is the name of the user who has released it.", text(253)),
                field<&S::attempt>("attempt", "attempt is the release's attempt.", counter),
                field<&S::way_back>("wayBack", "wayBack says that its versions had completed in this channel before."),
                field<&S::start_time>("startTime", "startTime is the time at which endstate first read it."),
                field<&S::end_time>("endTime", "endTime is the time at which it got its result."),
                field<&S::result>("result", "result says how it has ended. Failed becomes RolledBack when the Clusters are back."),
                field<&S::message>("message", "message is a human-readable explanation of the result.", text(1024)),
                field<&S::failed_wave>("failedWave", "failedWave is the name of the wave in which it has failed.", text(63)),
                field<&S::action>("action", "action says which Clusters go back since it has failed."),
                field<&S::waves>("waves", "waves lists the waves that it has come to.", list(2 * max_channel_waves, "name")),
                field<&S::approvals>("approvals", "approvals lists who has approved or rejected it.",
                                     {.max_items = max_recorded_approvals, .atomic = true}),
                field<&S::undoes>("undoes", "undoes is the id of the release that this rollback has undone.", text(63)),
                field<&S::undone>("undone", "undone says that its versions were rolled back. Only a higher attempt releases them again."));
}

inline constexpr std::size_t max_subscriber_notes = 32, max_check_queries = 24;
struct ResolvedRelease {
  Text kubernetes_version{}, control_plane{};
  std::vector<PackageSlot> packages{};
  friend bool operator==(const ResolvedRelease&, const ResolvedRelease&) = default;
};
consteval auto describe(const ResolvedRelease*) {
  using S = ResolvedRelease;
  return object("ResolvedRelease lists the package versions that a version of Kubernetes stands for.",
                field<&S::kubernetes_version>("kubernetesVersion", "kubernetesVersion is the number.", text(63)),
                field<&S::control_plane>("controlPlane", "controlPlane is the name of the ClusterPackageVersion.", text(253)),
                field<&S::packages>("packages", "packages lists the MachinePackageVersions.", list(32, "name")));
}

struct ReleaseChannelStatus {
  std::optional<std::int64_t> observed_generation;
  Text release_hash;
  ChannelPhase phase{};
  Text wave;
  std::int64_t subscribers = 0, updated = 0;
  std::vector<WaveStatus> waves;
  std::vector<SubscriberNote> clusters;
  std::vector<ClusterChecks> checks;
  std::vector<ReleaseRecord> history;
  std::vector<Condition> conditions;
  std::optional<ResolvedRelease> resolved{};
  friend bool operator==(const ReleaseChannelStatus&, const ReleaseChannelStatus&) = default;
};
consteval auto describe(const ReleaseChannelStatus*) {
  using S = ReleaseChannelStatus;
  return object(
      "ReleaseChannelStatus is the observed state of a ReleaseChannel.",
      field<&S::observed_generation>("observedGeneration",
                                     "observedGeneration is the metadata.generation that this status was computed from, or -1 if none yet.",
                                     reported_generation),
      field<&S::release_hash>("releaseHash", "releaseHash is a hash of release, waves and onFailure. An Approval must name it.", text(64)),
      field<&S::phase>("phase", "phase is a summary for people. Programs should read the conditions instead."),
      field<&S::wave>("wave", "wave is the name of the wave that the release has come to. It is empty when it is complete.", text(63)),
      field<&S::subscribers>("subscribers", "subscribers is the number of Clusters that belong to a wave.", counter),
      field<&S::updated>("updated", "updated is the number of those that run the release.", counter),
      field<&S::waves>("waves", "waves counts the Clusters of each wave.", list(max_channel_waves, "name")),
      field<&S::clusters>("clusters", "clusters lists up to 32 Clusters that have failed, are held or are changing, the worst first.",
                          {.max_items = max_subscriber_notes, .atomic = true}),
      field<&S::checks>("checks", "checks lists the Clusters that are being checked now. If there are too many, they take turns.",
                        {.max_items = max_check_queries, .atomic = true}),
      field<&S::history>("history", "history lists the last 20 releases, the present one last.",
                         {.max_items = max_release_records, .atomic = true}),
      field<&S::resolved>("resolved", "resolved lists what the release's kubernetesVersion stands for. It is looked up once.", whole()),
      field<&S::conditions>("conditions", "conditions lists the conditions of the ReleaseChannel: Ready, Reconciling, Stalled and Paused.",
                            condition_list));
}

struct ReleaseChannel {
  ObjectMeta metadata;
  ReleaseChannelSpec spec;
  ReleaseChannelStatus status;
  friend bool operator==(const ReleaseChannel&, const ReleaseChannel&) = default;
};
consteval auto describe(const ReleaseChannel*) {
  using T = ReleaseChannel;
  return object("ReleaseChannel takes one release through the Clusters that subscribe to it, wave by wave, and back if it fails.",
                field<&T::metadata>("metadata", "metadata is the standard object metadata."),
                field<&T::spec>("spec", "spec is the desired state of the ReleaseChannel.", {.required = true}),
                field<&T::status>("status", "status is the observed state of the ReleaseChannel. It is written by endstate."))
      .check("size(self.metadata.name) <= 63", "a ReleaseChannel's name begins the names of its Approvals: at most 63 characters");
}
void complete(ReleaseChannel& channel);  // puts status.resolved into the release, in the place of its number
inline bool is_paused(const ReleaseChannel& c) { return c.spec.paused.value_or(false) || c.metadata.annotations.has(annotation::paused); }
constexpr Resource resource(const ReleaseChannel*) { return api("releasechannels", "ReleaseChannel", false); }
inline constexpr Column release_channel_columns[] = {
    {"Release", "string", ".spec.release.id", "The id of the release."},
    {"Phase", "string", ".status.phase", "A summary of its state."},
    {"Wave", "string", ".status.wave", "The wave that it has come to."},
    {"Clusters", "integer", ".status.subscribers", "The number of Clusters that belong to a wave."},
    {"Updated", "integer", ".status.updated", "The number of those that run the release."},
    {"Reason", "string", ".status.conditions[?(@.type==\"Ready\")].reason", "The reason of the condition Ready."},
    {"Age", "date", ".metadata.creationTimestamp", "The time since the ReleaseChannel was created."},
    {"Author", "string", ".spec.release.author", "Who has released it.", 1},
    {"Message", "string", ".status.conditions[?(@.type==\"Ready\")].message", "What the release does or waits for.", 1},
};
constexpr Crd crd(const ReleaseChannel*) {
  return {.singular = "releasechannel", .short_name = "erc", .category = category, .columns = release_channel_columns};
}

}  // namespace endstate::v1alpha1
