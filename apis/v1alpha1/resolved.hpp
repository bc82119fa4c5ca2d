// What the short fields of a Cluster stand for: its class, the package version of its number, and what endstate has chosen for it.
#pragma once
#include "apis/v1alpha1/cluster_class.hpp"

namespace endstate::v1alpha1 {

struct ChosenValues {
  Text pods{}, services{};
  std::optional<ExposureType> exposure{};
  Text host{};
  std::optional<std::int64_t> port{}, tunnel_port{}, replicas{}, etcd_replicas{};
  Text priority_class{}, etcd_size{};
  std::optional<ClusterComponents> components{};
  std::vector<ClusterAddon> addons{};
  friend bool operator==(const ChosenValues&, const ChosenValues&) = default;
};
consteval auto describe(const ChosenValues*) {
  using S = ChosenValues;
  return object(
      "ChosenValues holds what endstate has chosen for a new control plane, where neither the Cluster nor its class said it.",
      field<&S::pods>("pods", "pods is the address range of pods.", text(64)),
      field<&S::services>("services", "services is the address range of Services.", text(64)),
      field<&S::exposure>("exposure", "exposure is the type of the API server's Service."),
      field<&S::host>("host", "host is the address of the node ports.", text(253)),
      field<&S::port>("port", "port is the node port of the API server.", duration(1, 65'535)),
      field<&S::tunnel_port>("tunnelPort", "tunnelPort is the port of the tunnel.", duration(1, 65'535)),
      field<&S::replicas>("replicas", "replicas is the number of pods of each component except etcd.", duration(1, 7)),
      field<&S::etcd_replicas>("etcdReplicas", "etcdReplicas is the number of etcd members.", duration(1, 5)),
      field<&S::priority_class>("priorityClassName", "priorityClassName is the PriorityClass of the pods.", text(253)),
      field<&S::etcd_size>("etcdSize", "etcdSize is the capacity of each member's volume.", text(16)),
      field<&S::components>("components", "components holds the resources and flags that a large cluster needs.", {.copied = true}),
      field<&S::addons>("addons", "addons lists the values of add-ons that a large cluster needs.", {.max_items = 4, .copied = true}));
}

struct WrittenSettings {
  ControlPlane control_plane{};
  std::vector<ClusterAddon> addons{};
  friend bool operator==(const WrittenSettings&, const WrittenSettings&) = default;
};
consteval auto describe(const WrittenSettings*) {
  return object("WrittenSettings holds the fields of a Cluster that a class can fill in.",
                field<&WrittenSettings::control_plane>("controlPlane", "controlPlane is a copy of spec.controlPlane."),
                field<&WrittenSettings::addons>("addons", "addons is a copy of spec.addons."));
}

struct Resolved {
  std::optional<std::int64_t> observed_generation{};
  std::optional<bool> complete{};
  Text kubernetes_version{}, package_version{}, named_package_version{};
  Text cluster_class{}, own_class{}, failed_class{};
  ClusterClassSpec class_spec{};
  std::optional<WrittenSettings> own_settings{};
  ChosenValues chosen{};
  std::optional<std::int64_t> sized_for{};
  std::vector<Text> occupied_pools{}, written_pools{};
  Text lacking{}, progress{};
  std::optional<BlockedBy> problem{};
  friend bool operator==(const Resolved&, const Resolved&) = default;
};
consteval auto describe(const Resolved*) {
  using S = Resolved;
  return object(
      "Resolved describes what kubernetesVersion, class and workers stand for.",
      field<&S::observed_generation>("observedGeneration", "observedGeneration is the metadata.generation that it was computed from.",
                                     counter),
      field<&S::complete>("complete", "complete says that the effective spec is known. Until then, the control plane isn't changed."),
      field<&S::kubernetes_version>("kubernetesVersion", "kubernetesVersion is the last number that was accepted and found.", text(63)),
      field<&S::package_version>("packageVersion", "packageVersion is the name of the ClusterPackageVersion that it stands for.",
                                 text(253)),
      field<&S::named_package_version>("namedPackageVersion", "namedPackageVersion is what spec.packageVersion named at that time.",
                                       text(253)),
      field<&S::cluster_class>("class", "class is the name of the ClusterClass that is in force.", text(253)),
      field<&S::own_class>("ownClass", "ownClass is the name of the last class that no release has given.", text(253)),
      field<&S::failed_class>("failedClass", "failedClass is the name of a class that was refused, or that a pool has rejected.",
                              text(253)),
      field<&S::class_spec>("classSpec", "classSpec is a copy of the spec of the class in force.", {.copied = true}),
      field<&S::own_settings>("ownSettings",
                              "ownSettings is a copy of the Cluster's own settings. They stay in force while it names a class that it "
                              "can't have.",
                              {.copied = true}),
      field<&S::chosen>("chosen", "chosen holds what endstate has chosen when the control plane was new."),
      field<&S::sized_for>("sizedForNodes", "sizedForNodes is the number of nodes for which the sizes were chosen.", counter),
      field<&S::occupied_pools>("occupiedPools", "occupiedPools lists the pools that have Machines.",
                                {.max_length = 63, .max_items = 2 * max_pools}),
      field<&S::written_pools>("writtenPools", "writtenPools lists the pools whose MachineSets have all that the spec says.",
                               {.max_length = 63, .max_items = max_pools}),
      field<&S::lacking>("lacking", "lacking names the version of Kubernetes that is being added to the catalog.", text(80)),
      field<&S::progress>("progress", "progress says what is under way. It is empty when all pools are as the spec says.", text(512)),
      field<&S::problem>("problem", "problem describes what needs a person. The condition Stalled repeats it."));
}

enum class ClassResult : std::uint8_t { none, complete, failed };
consteval auto describe(const ClassResult*) {
  return names("ClassResult says how the rollout of a class has ended. It is empty while that lasts.", "", "Complete", "Failed");
}
struct ClassRollout {
  Text name{};
  ClassResult result{};
  WallTime time{};
  friend bool operator==(const ClassRollout&, const ClassRollout&) = default;
};
consteval auto describe(const ClassRollout*) {
  using S = ClassRollout;
  return object("ClassRollout describes whether the control plane, the add-ons and the pools have got what the class says.",
                field<&S::name>("name", "name is the name of the ClusterClass.", text(253)),
                field<&S::result>("result", "result says how its rollout has ended. The condition Stalled has the cause of a failure."),
                field<&S::time>("time", "time is the time of the last change of the result."));
}

}  // namespace endstate::v1alpha1
