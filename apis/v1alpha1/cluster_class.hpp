// A ClusterClass holds what Clusters have in common. What a Cluster says itself comes first (effective_spec.hpp).
#pragma once
#include "apis/v1alpha1/cluster_addons.hpp"
#include "apis/v1alpha1/control_plane.hpp"
#include "apis/v1alpha1/workers.hpp"

namespace endstate::v1alpha1 {

// The fields of ControlPlane that aren't about one cluster alone.
struct ClassControlPlane : ControlPlane {
  friend bool operator==(const ClassControlPlane&, const ClassControlPlane&) = default;
};
consteval auto describe(const ClassControlPlane*) {
  using S = ControlPlane;
  return object(
      "ClassControlPlane holds fields of a Cluster's controlPlane.",
      field<&S::replicas>("replicas", "replicas is the number of pods of each component except etcd.", duration(1, 7)),
      field<&S::etcd>("etcd",
                      "etcd describes the etcd cluster. A running Cluster refuses a class that would change its members or volumes."),
      field<&S::rollout>("rollout", "rollout describes how an upgrade updates the pods of the control plane."),
      field<&S::key_algorithm>("keyAlgorithm", "keyAlgorithm is the algorithm of new private keys."),
      field<&S::placement>("placement", "placement describes where the control plane's pods run in the meta cluster."),
      field<&S::trust>("trustSeconds", "trustSeconds is the time for which a new CA is trusted before it signs.", duration(0, 2'592'000)),
      field<&S::exposure>("exposure", "exposure describes the Service by which hosts and users reach the API server."),
      field<&S::certificate_life>("certificateSeconds", "certificateSeconds is the longest life of certificates of kubelets and agents.",
                                  duration(600, 31'536'000)),
      field<&S::authentication>("authentication", "authentication describes the OIDC issuers, by a ConfigMap in each Cluster's namespace."),
      field<&S::audit>("audit", "audit describes the audit log. What it refers to is in each Cluster's namespace."),
      field<&S::components>("components", "components holds flags, feature gates and resources. A Cluster's own flags are added to them."),
      field<&S::rehearse_upgrades>("rehearseUpgrades", "rehearseUpgrades says whether a new minor version is first tried on a backup."),
      field<&S::encryption>("encryption", "encryption describes the encryption at rest."));
}

struct ClusterClassSpec {
  ClassControlPlane control_plane{};
  std::vector<ClusterAddon> addons{};
  PoolSettings workers{};
  Text node_port_address{};
  friend bool operator==(const ClusterClassSpec&, const ClusterClassSpec&) = default;
};
consteval auto describe(const ClusterClassSpec*) {
  using S = ClusterClassSpec;
  return object("ClusterClassSpec holds the values of the fields that a Cluster leaves out.",
                field<&S::control_plane>("controlPlane", "controlPlane holds settings of Hosted control planes."),
                field<&S::addons>("addons", "addons lists add-ons and their settings, as in a Cluster.", list(max_cluster_addons, "name")),
                field<&S::workers>("workers", "workers holds the settings of all pools."),
                field<&S::node_port_address>("nodePortAddress",
                                             "nodePortAddress is an address or a name of the meta cluster's nodes, on which new control "
                                             "planes get two node ports. Defaults to the address that `bootstrap` was given. Without "
                                             "either, they get a Service of type LoadBalancer.",
                                             {.max_length = 253, .cel = {{endpoint_host}}}))
      .check("!has(self.addons) || self.addons.all(a, !has(a.versionRef) || !has(a.fromChannel) || !a.fromChannel)",
             "give an add-on either versionRef or `fromChannel: true`");
}

struct ClusterClass {
  ObjectMeta metadata;
  ClusterClassSpec spec;
  friend bool operator==(const ClusterClass&, const ClusterClass&) = default;
};
consteval auto describe(const ClusterClass*) {
  using T = ClusterClass;
  return object("ClusterClass holds what a team's Clusters have in common. It is immutable.",
                field<&T::metadata>("metadata", "metadata is the standard object metadata."),
                field<&T::spec>("spec", "spec holds the values of the fields that a Cluster leaves out. It can't be changed.",
                                {.required = true,
                                 .cel = {{{"self == oldSelf",
                                           "a ClusterClass is immutable: create one with another name, and name that in a Cluster or a "
                                           "release"}}}}));
}
constexpr Resource resource(const ClusterClass*) { return api("clusterclasses", "ClusterClass", false); }
inline constexpr Column cluster_class_columns[] = {
    {"Default", "string", ".metadata.annotations.endstate\\.dev/is-default-class", "Whether new Clusters get it if they name none."},
    {"Replicas", "integer", ".spec.controlPlane.replicas", "Number of pods of each component of a control plane."},
    {"Age", "date", ".metadata.creationTimestamp", "Time since the object was created."},
    {"Exposure", "string", ".spec.controlPlane.exposure.type", "Type of the API server's Service.", 1},
};
constexpr Crd crd(const ClusterClass*) {
  return {.singular = "clusterclass", .short_name = "ecc", .category = category, .columns = cluster_class_columns, .status = false};
}

}  // namespace endstate::v1alpha1
