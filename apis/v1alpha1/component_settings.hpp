// The flags, feature gates and resources that a Cluster gives to the components of its control plane, whatever their version.
#pragma once
#include "apis/v1alpha1/common.hpp"

namespace endstate::v1alpha1 {

struct ComponentResources {
  Labels requests, limits;
  friend bool operator==(const ComponentResources&, const ComponentResources&) = default;
};
consteval auto describe(const ComponentResources*) {
  return object(
      "ComponentResources describes the compute resources of a component's container.",
      field<&ComponentResources::requests>("requests",
                                           "requests maps the names of resources to the amounts that the container is guaranteed, e.g. cpu "
                                           "to 250m. When both requests and limits are left out, endstate requests default amounts.",
                                           {.max_length = 32, .max_properties = 8}),
      field<&ComponentResources::limits>("limits",
                                         "limits maps the names of resources to the amounts that the container can't exceed, e.g. memory "
                                         "to 2Gi. A resource that is left out has no limit.",
                                         {.max_length = 32, .max_properties = 8}));
}

struct ComponentSettings {
  std::vector<Text> args{};
  ComponentResources resources{};
  friend bool operator==(const ComponentSettings&, const ComponentSettings&) = default;
};
consteval auto describe(const ComponentSettings*) {
  return object(
      "ComponentSettings holds what a Cluster adds to one component of its ClusterPackageVersion.",
      field<&ComponentSettings::args>("args",
                                      "args lists command-line flags, each as --name=value. A flag replaces the flag of the same "
                                      "name that endstate or the package version sets, but feature gates are added to theirs. "
                                      "With type Machines, a flag that kubeadm sets is refused.",
                                      {.max_length = 1024, .max_items = 64, .pattern = "^--[a-z][a-z0-9-]*(=.*)?$", .atomic = true}),
      field<&ComponentSettings::resources>(
          "resources", "resources describes the container's requests and limits. Each one replaces that of the package version."));
}

struct FeatureGate {
  Text name;
  std::optional<bool> enabled{};
  friend bool operator==(const FeatureGate&, const FeatureGate&) = default;
};
consteval auto describe(const FeatureGate*) {
  return object("FeatureGate turns a feature of Kubernetes on or off.",
                field<&FeatureGate::name>("name", "name is the name of the feature gate.",
                                          {.required = true, .min_length = 1, .max_length = 96, .pattern = "^[A-Za-z][A-Za-z0-9]*$"}),
                field<&FeatureGate::enabled>("enabled", "enabled says whether the feature is on. Defaults to true."));
}

struct ClusterComponents {
  ComponentSettings etcd{}, kube_api_server{}, kube_controller_manager{}, kube_scheduler{};
  std::vector<FeatureGate> feature_gates{};
  friend bool operator==(const ClusterComponents&, const ClusterComponents&) = default;
};
consteval auto describe(const ClusterComponents*) {
  using S = ClusterComponents;
  return object("ClusterComponents holds a Cluster's own settings of the components of its control plane.",
                field<&S::etcd>("etcd", "etcd holds the flags and the resources of etcd."),
                field<&S::kube_api_server>("kubeAPIServer", "kubeAPIServer holds the flags and the resources of the API server."),
                field<&S::kube_controller_manager>("kubeControllerManager",
                                                   "kubeControllerManager holds the flags and the resources of the controller manager."),
                field<&S::kube_scheduler>("kubeScheduler", "kubeScheduler holds the flags and the resources of the scheduler."),
                field<&S::feature_gates>(
                    "featureGates", "featureGates lists the feature gates of the API server, the controller manager and the scheduler.",
                    list(64, "name")));
}

struct SettingsRevision {
  Text id;
  ClusterComponents components;
  friend bool operator==(const SettingsRevision&, const SettingsRevision&) = default;
};
consteval auto describe(const SettingsRevision*) {
  return object("SettingsRevision holds settings that a component runs with, or may be rolled back to.",
                field<&SettingsRevision::id>("id", "id identifies the settings.", {.required = true, .min_length = 1, .max_length = 63}),
                field<&SettingsRevision::components>("components", "components holds spec.controlPlane.components as it was."));
}

}  // namespace endstate::v1alpha1
