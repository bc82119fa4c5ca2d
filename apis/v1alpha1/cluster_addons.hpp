// The parts of a Cluster that are about its add-ons: their settings, their rollouts and their objects.
#pragma once
#include "apis/v1alpha1/common.hpp"

namespace endstate::v1alpha1 {

inline constexpr std::size_t max_cluster_addons = 16, max_chart_values = 64U << 10;
inline constexpr std::size_t max_addon_objects = 1'000, max_objects_of_addons = 3'000;  // of one add-on, and of all in a cluster
inline constexpr Rules addon_object_names{.max_length = 400, .max_items = max_addon_objects, .atomic = true};

struct ClusterAddon {
  Text name;
  std::optional<bool> enabled;
  Labels values;
  std::optional<NameRef> version_ref{};
  std::optional<bool> from_channel{}, take_ownership{};
  std::optional<std::chrono::seconds> progress_deadline{};
  std::optional<std::int64_t> attempt{};
  Text chart_values{};
  std::optional<NameRef> secret_ref{};
  std::vector<Text> confirm_deletion{};
  std::optional<bool> orphan{};
  friend bool operator==(const ClusterAddon&, const ClusterAddon&) = default;
};
consteval auto describe(const ClusterAddon*) {
  using S = ClusterAddon;
  return object(
             "ClusterAddon holds the settings of one add-on in one cluster.",
             field<&S::name>("name", "name is the addonName of its AddonVersions, or its name in the ClusterPackageVersion.", slot_name),
             field<&S::enabled>("enabled",
                                "enabled says whether the cluster has the add-on. When it becomes false, the add-on's objects are deleted. "
                                "Defaults to true."),
             field<&S::values>(
                 "values",
                 "values maps the names of the add-on's values to what they are in this cluster. A value that is left out has its default.",
                 {.max_length = 1024, .max_properties = 32}),
             field<&S::chart_values>("chartValues", "chartValues holds this cluster's values for the add-on's Helm chart, as YAML.",
                                     text(max_chart_values)),
             field<&S::secret_ref>("secretRef",
                                   "secretRef refers to a Secret in the Cluster's namespace, whose key values.yaml holds further values "
                                   "for the chart. It is read when a rollout begins."),
             field<&S::confirm_deletion>("confirmDeletion",
                                         "confirmDeletion lists objects that a change may delete although claims or all pods of the "
                                         "add-on go with them, as status.addons[].unconfirmed names them. Each holds for one change.",
                                         addon_object_names),
             field<&S::orphan>("orphan",
                               "orphan says that the objects and the Helm release stay when enabled becomes false. Defaults to false."),
             field<&S::version_ref>("versionRef",
                                    "versionRef refers to the AddonVersion that the cluster should have. It replaces an add-on of the same "
                                    "name in the ClusterPackageVersion."),
             field<&S::from_channel>("fromChannel",
                                     "fromChannel says that the cluster has the AddonVersion that the ReleaseChannel in channelRef gives "
                                     "it. Defaults to false."),
             field<&S::take_ownership>("takeOwnership",
                                       "takeOwnership says whether an AddonVersion may take over objects that exist already. "
                                       "Defaults to false."),
             field<&S::progress_deadline>("progressDeadlineSeconds",
                                          "progressDeadlineSeconds is the time within which another pod of a new AddonVersion must become "
                                          "available, or it is rolled back. It must then stay healthy for a tenth of it. Defaults to 300.",
                                          duration(10, 86'400)),
             field<&S::attempt>("attempt", "attempt is a number. Raising it rolls the AddonVersion out again, also after a rollback.",
                                duration(1, 1'000'000)))
      .check("self.name != 'endstate'", "the add-on endstate is endstate's own, and has no settings: leave it out");
}
inline bool enabled(const ClusterAddon& a) { return a.enabled.value_or(true); }
inline bool is_from_channel(const ClusterAddon& a) { return enabled(a) && a.from_channel.value_or(false); }
inline bool has_own_versions(const ClusterAddon& a) { return enabled(a) && (a.version_ref || is_from_channel(a)); }
inline Text version_of(const ClusterAddon& a) { return enabled(a) && a.version_ref ? a.version_ref->name : Text(); }
inline std::chrono::seconds progress_deadline(const ClusterAddon& a) { return a.progress_deadline.value_or(std::chrono::seconds(300)); }

inline constexpr std::size_t max_left_for_good = 8;
struct AddonRollout {
  Text name;
  std::optional<ClusterAddon> last_good{}, rejected{};
  WallTime rejected_time{};
  Text message{};
  std::vector<Text> left_for_good{};
  friend bool operator==(const AddonRollout&, const AddonRollout&) = default;
};
consteval auto describe(const AddonRollout*) {
  using S = AddonRollout;
  return object("AddonRollout describes what has worked and what has failed for an add-on with AddonVersions.",
                field<&S::name>("name", "name is the name of the add-on.", slot_name),
                field<&S::last_good>("lastGood", "lastGood has the version and the values that were last rolled out completely."),
                field<&S::rejected>("rejected", "rejected has the version and the values that have failed, while they are still wanted."),
                field<&S::rejected_time>("rejectedTime", "rejectedTime is the time at which they failed."),
                field<&S::message>("message", "message is a human-readable explanation of the failure.", text(512)),
                field<&S::left_for_good>("leftForGood", "leftForGood lists the last AddonVersions that an irreversible one has replaced.",
                                         {.max_length = 253, .max_items = max_left_for_good, .atomic = true}));
}

enum class AddonResult : std::uint8_t { none, complete, failed };
consteval auto describe(const AddonResult*) {
  return names("AddonResult says how the rollout of an AddonVersion has ended. It is empty while that lasts.", "", "Complete", "Failed");
}
struct AddonProgress {
  Text version, revision;
  AddonResult result{};
  std::int64_t pods = 0;
  WallTime progress_time{};
  std::vector<Text> daemon_sets{};
  WallTime start_time{};
  std::optional<bool> admitted{}, irreversible{};
  std::vector<Text> restarts{};
  friend bool operator==(const AddonProgress&, const AddonProgress&) = default;
};
consteval auto describe(const AddonProgress*) {
  using S = AddonProgress;
  return object(
      "AddonProgress describes the rollout of an AddonVersion in a cluster.",
      field<&S::version>("version", "version is the name of the AddonVersion.", text(253)),
      field<&S::revision>("revision", "revision identifies that version with the Cluster's values.", text(63)),
      field<&S::result>("result", "result says how the rollout has ended. It is empty while that lasts."),
      field<&S::pods>("pods", "pods is the highest number of updated pods that were available.", counter),
      field<&S::progress_time>("progressTime",
                               "progressTime is the time from which the deadline counts. It is empty while the cluster is paused "
                               "or can't be reached."),
      field<&S::start_time>("startTime", "startTime is the time at which the rollout was first seen."),
      field<&S::admitted>("admitted", "admitted says that what the version deletes was checked. Nothing is changed before that."),
      field<&S::irreversible>("irreversible", "irreversible says that the version was admitted, and can't be rolled back."),
      field<&S::restarts>("restarts", "restarts lists the workloads that are restarted because a ConfigMap or Secret of theirs changes.",
                          addon_object_names),
      field<&S::daemon_sets>("daemonSets", "daemonSets lists the DaemonSets that had nodes with the last good version, as NAMESPACE/NAME.",
                             {.max_length = 317, .max_items = max_addon_objects, .atomic = true}));
}

enum class AddonState : std::uint8_t { pending, applied, failed };
consteval auto describe(const AddonState*) {
  return names("AddonState says whether the objects of an add-on are applied. Pending means that some are still to be applied or deleted.",
               "Pending", "Applied", "Failed");
}
struct AddonObject {
  Text api_version, kind, resource, name_space, name;
  std::optional<bool> kept{};
  friend bool operator==(const AddonObject&, const AddonObject&) = default;
};
consteval auto describe(const AddonObject*) {
  using O = AddonObject;
  return object(
      "AddonObject identifies an object that an add-on created in its cluster.",
      field<&O::api_version>("apiVersion", "apiVersion is the API version of the object, e.g. apps/v1.",
                             {.required = true, .min_length = 1, .max_length = 317}),
      field<&O::kind>("kind", "kind is the kind of the object, e.g. Deployment.", {.required = true, .min_length = 1, .max_length = 63}),
      field<&O::resource>("resource", "resource is the name of the object's kind in URLs, e.g. deployments.",
                          {.required = true, .min_length = 1, .max_length = 63}),
      field<&O::name_space>("namespace", "namespace is the namespace of the object. It is empty for cluster-scoped objects.", text(63)),
      field<&O::name>("name", "name is the name of the object.", {.required = true, .min_length = 1, .max_length = 253}),
      field<&O::kept>("kept", "kept says that the object stays when the add-on no longer has it."));
}
struct AddonRelease {
  Text name_space;
  std::optional<std::int64_t> interrupted{};
  std::optional<bool> skip_hooks{};
  friend bool operator==(const AddonRelease&, const AddonRelease&) = default;
};
consteval auto describe(const AddonRelease*) {
  return object(
      "AddonRelease identifies the Helm release of an add-on, which has the add-on's name.",
      field<&AddonRelease::name_space>("namespace", "namespace is the namespace of the release.", text(63)),
      field<&AddonRelease::interrupted>("interrupted",
                                        "interrupted is the number of a revision that Helm began and didn't end. Until there "
                                        "is another one, the objects may differ from the earlier revisions.",
                                        counter),
      field<&AddonRelease::skip_hooks>("skipHooks", "skipHooks says that its chart's hooks aren't run, also when it is removed."));
}
struct AddonStatus {
  Text name;
  AddonState state{};
  Text hash, message;
  std::vector<AddonObject> objects;
  Text package_version{};
  HealthNote health{};
  std::optional<AddonProgress> rollout{};
  std::optional<AddonRelease> release{};
  std::vector<Text> unconfirmed{}, system_secrets{};
  std::optional<bool> removal_admitted{};
  friend bool operator==(const AddonStatus&, const AddonStatus&) = default;
};
consteval auto describe(const AddonStatus*) {
  using S = AddonStatus;
  return object(
      "AddonStatus describes the observed state of an add-on in its cluster.",
      field<&S::name>(
          "name",
          "name is the name of the add-on. The built-in add-on endstate contains the objects that endstate itself needs in the cluster.",
          slot_name),
      field<&S::state>(
          "state", "state says whether the objects of the add-on are applied. Pending means that some are still to be applied or deleted.",
          {.required = true}),
      field<&S::hash>("hash",
                      "hash is the hash of the objects that were last applied completely. It is empty until all of them are applied for "
                      "the first time.",
                      text(63)),
      field<&S::message>("message", "message is a human-readable explanation of why the add-on has failed.", text(1024)),
      field<&S::objects>("objects",
                         "objects lists the objects that the add-on created. Those that the package no longer contains are deleted, except "
                         "Namespaces, CustomResourceDefinitions and volumes.",
                         {.max_items = max_addon_objects, .atomic = true}),
      field<&S::package_version>("packageVersion", "packageVersion is the ClusterPackageVersion that this status is about.", text(253)),
      field<&S::health>("health", "health says whether the add-on is applied and has its pods. A DaemonSet may lack those of a few nodes."),
      field<&S::rollout>("rollout", "rollout describes the rollout of its AddonVersion. It is not set for other add-ons."),
      field<&S::release>("release", "release identifies its Helm release. It is set while Helm manages the objects."),
      field<&S::unconfirmed>("unconfirmed",
                             "unconfirmed lists the objects whose deletion the change waits for: see spec.addons[].confirmDeletion.",
                             addon_object_names),
      field<&S::removal_admitted>("removalAdmitted", "removalAdmitted says that what the removal of the add-on deletes was checked."),
      field<&S::system_secrets>("systemSecrets",
                                "systemSecrets lists the AddonVersions whose Secret is read in endstate-system, because the cluster had "
                                "them with endstate 0.2.",
                                {.max_length = 253, .max_items = 2, .atomic = true}));
}

}  // namespace endstate::v1alpha1
