// The parts of a Cluster's spec that describe its networks and its control plane.
#pragma once
#include "apis/v1alpha1/api_server.hpp"
#include "apis/v1alpha1/common.hpp"
#include "apis/v1alpha1/component_settings.hpp"
#include "apis/v1alpha1/exposure.hpp"
#include "apis/v1alpha1/placement.hpp"

namespace endstate::v1alpha1 {

struct CidrBlocks {
  std::vector<Text> cidr_blocks;
  friend bool operator==(const CidrBlocks&, const CidrBlocks&) = default;
};
consteval auto describe(const CidrBlocks*) {
  return object(
      "CidrBlocks holds the address ranges of pods or of Services.",
      field<&CidrBlocks::cidr_blocks>(
          "cidrBlocks",
          "cidrBlocks lists the address ranges in CIDR notation, e.g. 10.128.0.0/14. A Hosted control plane supports one range only.",
          {.required = true,
           .min_length = 1,
           .max_length = 64,
           .min_items = 1,
           .max_items = 2,
           .pattern = "^[0-9a-fA-F:.]+/[0-9]{1,3}$",
           .atomic = true}));
}

struct ClusterNetwork {
  CidrBlocks pods, services;
  Text service_domain;
  friend bool operator==(const ClusterNetwork&, const ClusterNetwork&) = default;
};
consteval auto describe(const ClusterNetwork*) {
  return object(
      "ClusterNetwork describes the networks of a cluster's pods and Services.",
      field<&ClusterNetwork::pods>("pods",
                                   "pods holds the address ranges of pods. A Hosted control plane allocates a part of the range to each "
                                   "Node, or none when pods is left out."),
      field<&ClusterNetwork::services>(
          "services", "services holds the address ranges of Services. A Hosted control plane uses 10.96.0.0/16 when it is left out."),
      field<&ClusterNetwork::service_domain>("serviceDomain",
                                             "serviceDomain is the DNS domain of Services. A Hosted control plane uses it in the API "
                                             "server's certificate and in the issuer of service account tokens. Defaults to cluster.local.",
                                             {.max_length = 253, .pattern = dns_subdomain}));
}

enum class ControlPlaneType : std::uint8_t { hosted, external, machines };
consteval auto describe(const ControlPlaneType*) {
  return names(
      "ControlPlaneType says who runs the control plane. Hosted means that endstate runs it as pods in the meta cluster, External that it "
      "is run outside of endstate, and Machines that kubeadm runs it on the Machines of a set.",
      "Hosted", "External", "Machines");
}

enum class DeletionPolicy : std::uint8_t { delete_, retain };
consteval auto describe(const DeletionPolicy*) {
  return names(
      "DeletionPolicy says what happens to data when the object that owns it is deleted. Delete deletes the data too, Retain keeps it.",
      "Delete", "Retain");
}

struct EtcdStorage {
  Text storage_class_name, size;
  std::optional<DeletionPolicy> deletion_policy;
  friend bool operator==(const EtcdStorage&, const EtcdStorage&) = default;
};
consteval auto describe(const EtcdStorage*) {
  return object(
             "EtcdStorage describes the volumes of the etcd members.",
             field<&EtcdStorage::storage_class_name>("storageClassName",
                                                     "storageClassName is the name of the StorageClass of the volumes. It can't be "
                                                     "changed. Defaults to the meta cluster's default StorageClass.",
                                                     object_name),
             field<&EtcdStorage::size>("size",
                                       "size is the capacity of each member's volume, e.g. 25Gi. The quota of etcd, the volume of the "
                                       "snapshots and the memory limits follow from it. It can't be changed. Defaults to 10Gi, or to what "
                                       "the flag --quota-backend-bytes needs.",
                                       {.max_length = 16, .pattern = "^[1-9][0-9]*(Mi|Gi|Ti)$"}),
             field<&EtcdStorage::deletion_policy>(
                 "deletionPolicy",
                 "deletionPolicy says what happens to the volumes, the CAs and the signing keys when the Cluster is deleted. Retain keeps "
                 "them, and a new Cluster of the same name and namespace uses them if it has the annotation endstate.dev/reuse-data. "
                 "Delete deletes them. Defaults to Retain."))
      .check(
          "has(self.storageClassName) == has(oldSelf.storageClassName) && (!has(self.storageClassName) || self.storageClassName == "
          "oldSelf.storageClassName)",
          "storageClassName can't change: volumes don't move between classes")
      .check("has(self.size) == has(oldSelf.size) && (!has(self.size) || self.size == oldSelf.size)",
             "size can't change: a StatefulSet's volumes stay as they were made");
}

inline DeletionPolicy deletion_policy(const EtcdStorage& s) { return s.deletion_policy.value_or(DeletionPolicy::retain); }

// All snapshots of etcd are in one volume of their own. Each new snapshot replaces the oldest one.
struct EtcdSnapshots {
  std::optional<bool> enabled;
  std::optional<std::chrono::seconds> interval;
  std::optional<std::int64_t> keep;
  Text storage_class_name, size;
  friend bool operator==(const EtcdSnapshots&, const EtcdSnapshots&) = default;
};
consteval auto describe(const EtcdSnapshots*) {
  using S = EtcdSnapshots;
  return object(
      "EtcdSnapshots describes how snapshots of etcd are taken: on a schedule, and before each upgrade that changes etcd or the API "
      "server.",
      field<&S::enabled>(
          "enabled",
          "enabled says whether snapshots are taken. When it is false, a new minor version waits for a backup instead. Defaults to true."),
      field<&S::interval>(
          "intervalSeconds",
          "intervalSeconds is the time in seconds between the latest snapshot and the next scheduled one. Defaults to 3600.",
          duration(60, 604'800)),
      field<&S::keep>("keep",
                      "keep is the number of snapshots that are kept. A new snapshot replaces the oldest one, but a scheduled snapshot "
                      "never replaces the latest one that was taken before an upgrade. Defaults to 5, but more are kept if they exist.",
                      duration(2, 10)),
      field<&S::storage_class_name>("storageClassName",
                                    "storageClassName is the name of the StorageClass of the volume that holds the snapshots. Defaults to "
                                    "the StorageClass of etcd's volumes.",
                                    object_name),
      field<&S::size>("size",
                      "size is the capacity of the volume that holds the snapshots, e.g. 100Gi. The volume should have room for one "
                      "snapshot more than keep. Defaults to that many times the quota of etcd when the volume is created.",
                      {.max_length = 16, .pattern = "^[1-9][0-9]*(Mi|Gi|Ti)$"}));
}
inline bool enabled(const EtcdSnapshots& s) { return s.enabled.value_or(true); }
inline std::chrono::seconds interval(const EtcdSnapshots& s) { return s.interval.value_or(std::chrono::seconds(3600)); }
inline std::int64_t keep(const EtcdSnapshots& s) { return s.keep.value_or(5); }

struct Etcd {
  std::optional<std::int64_t> replicas;
  EtcdStorage storage;
  std::optional<EtcdSnapshots> snapshots;
  friend bool operator==(const Etcd&, const Etcd&) = default;
};
consteval auto describe(const Etcd*) {
  return object(
             "Etcd describes the etcd cluster of a Hosted control plane.",
             field<&Etcd::replicas>(
                 "replicas",
                 "replicas is the number of etcd members: 1, 3 or 5. It can be raised in a Cluster, but etcd never shrinks. Defaults to 3.",
                 {.minimum = 1, .maximum = 5, .cel = {{{"self % 2 == 1", "etcd needs an odd number of members: 1, 3 or 5"}}}}),
             field<&Etcd::storage>("storage", "storage describes the volumes of the etcd members."),
             field<&Etcd::snapshots>(
                 "snapshots",
                 "snapshots describes how snapshots of etcd are taken. When it is left out, they are taken with the default settings."))
      .check(
          "has(self.storage) == has(oldSelf.storage) || "
          "[self, oldSelf].all(e, !has(e.storage) || (!has(e.storage.size) && !has(e.storage.storageClassName)))",
          "storage can't be added or removed with a size or a storageClassName: volumes stay as they were made");
}
inline std::int64_t replicas(const Etcd& e) { return e.replicas.value_or(3); }

struct Endpoint {
  Text host;
  std::optional<std::int64_t> port;
  std::vector<Text> addresses{};
  friend bool operator==(const Endpoint&, const Endpoint&) = default;
};
// A name, an IPv4 address, or an IPv6 address, which has at least two colons: "10.0.0.1:6443" is none of them.
inline constexpr reconcile::Cel endpoint_host{
    "self.matches('^(([a-z0-9]([-a-z0-9]*[a-z0-9])?[.])*[a-z0-9]([-a-z0-9]*[a-z0-9])?|[0-9A-Fa-f]*:[0-9A-Fa-f]*:[0-9A-Fa-f:.]*)$')",
    "host is only a DNS name in lower case or an IP address, as it is in the API server's certificate: write api.example.com, without "
    "https:// in front and without a port, and a name with other letters in its ASCII form (xn--...)"};
consteval auto describe(const Endpoint*) {
  return object(
      "Endpoint is the address of an API server.",
      field<&Endpoint::host>("host", "host is the DNS name or the IP address of the API server or of its load balancer.",
                             {.required = true, .min_length = 1, .max_length = 253, .cel = {{endpoint_host}}}),
      field<&Endpoint::port>("port", "port is the port of the API server. Defaults to 6443.", duration(1, 65'535)),
      field<&Endpoint::addresses>("addresses",
                                  "addresses lists the IP addresses to which the Service `kubernetes` of a Hosted cluster leads its pods. "
                                  "Defaults to host if that is an IP address, and else to the addresses that the name resolves to.",
                                  {.max_length = 45, .max_items = 16, .pattern = "^[0-9A-Fa-f:.]+$", .atomic = true}));
}
inline std::int64_t port(const Endpoint& e) { return e.port.value_or(6443); }

enum class ControlPlaneFailureAction : std::uint8_t { rollback, pause };
consteval auto describe(const ControlPlaneFailureAction*) {
  return names(
      "ControlPlaneFailureAction says what happens after an upgrade has failed. Rollback returns the components to the previous version, "
      "Pause stops the upgrade where it is.",
      "Rollback", "Pause");
}
struct ControlPlaneOnFailure {
  std::optional<ControlPlaneFailureAction> action;
  friend bool operator==(const ControlPlaneOnFailure&, const ControlPlaneOnFailure&) = default;
};
consteval auto describe(const ControlPlaneOnFailure*) {
  return object(
      "ControlPlaneOnFailure describes what happens when an upgrade of the control plane fails.",
      field<&ControlPlaneOnFailure::action>("action",
                                            "action says what happens after an upgrade has failed. Rollback returns the components to the "
                                            "previous version, unless the API server already runs a newer minor version. Pause stops the "
                                            "upgrade where it is until packageVersion is changed. Defaults to Rollback."));
}
struct ControlPlaneRollout {
  std::optional<std::chrono::seconds> soak, progress_deadline;
  ControlPlaneOnFailure on_failure;
  friend bool operator==(const ControlPlaneRollout&, const ControlPlaneRollout&) = default;
};
consteval auto describe(const ControlPlaneRollout*) {
  return object("ControlPlaneRollout describes how an upgrade updates the pods of the control plane.",
                field<&ControlPlaneRollout::soak>(
                    "soakSeconds",
                    "soakSeconds is the time in seconds that a new pod must stay ready before the next pod is replaced. Defaults to 30.",
                    duration(0, 604'800)),
                field<&ControlPlaneRollout::progress_deadline>(
                    "progressDeadlineSeconds",
                    "progressDeadlineSeconds is the time in seconds, in addition to soakSeconds, within which another new pod must become "
                    "available. If none does, the upgrade has failed. Defaults to 300.",
                    duration(30, 86'400)),
                field<&ControlPlaneRollout::on_failure>("onFailure", "onFailure describes what happens when an upgrade fails."));
}
inline std::chrono::seconds soak(const ControlPlaneRollout& r) { return r.soak.value_or(std::chrono::seconds(30)); }
inline std::chrono::seconds progress_deadline(const ControlPlaneRollout& r) {
  return r.progress_deadline.value_or(std::chrono::seconds(300));
}
inline ControlPlaneFailureAction action(const ControlPlaneOnFailure& f) { return f.action.value_or(ControlPlaneFailureAction::rollback); }

enum class KeyAlgorithm : std::uint8_t { ecdsa, rsa };
consteval auto describe(const KeyAlgorithm*) {
  return names("KeyAlgorithm is the algorithm of private keys: ECDSA with the curve P-256, or RSA with 2048 bits.", "ECDSA", "RSA");
}

struct ControlPlane {
  ControlPlaneType type{};
  std::optional<std::int64_t> replicas;
  std::optional<Etcd> etcd;
  std::optional<Endpoint> endpoint;
  std::optional<NameRef> kubeconfig_secret;
  std::optional<ControlPlaneRollout> rollout;
  std::optional<KeyAlgorithm> key_algorithm;
  std::optional<Placement> placement;
  std::optional<std::chrono::seconds> trust;
  std::optional<Exposure> exposure{};
  std::optional<Tunnel> tunnel{};
  std::optional<std::chrono::seconds> certificate_life{};
  std::optional<Authentication> authentication{};
  std::optional<AuditLog> audit{};
  std::optional<Encryption> encryption{};
  std::optional<NameRef> machine_set_ref{};
  std::optional<ClusterComponents> components{};
  std::optional<bool> rehearse_upgrades{};
  friend bool operator==(const ControlPlane&, const ControlPlane&) = default;
};
consteval auto describe(const ControlPlane*) {
  using S = ControlPlane;
  return object(
             "ControlPlane describes the control plane of a cluster.",
             field<&S::type>(
                 "type",
                 "type says who runs the control plane. Hosted means that endstate runs it as pods in the meta cluster, "
                 "External that it is run outside of endstate, and Machines that kubeadm runs it on the Machines of a set. It "
                 "can be changed only from External to Machines, and back. Defaults to Hosted.",
                 {.cel = {{{"(self == 'Hosted') == (oldSelf == 'Hosted')", "type can't change from or to Hosted: create another Cluster"}}},
                  .assumed = R"("Hosted")"}),
             field<&S::machine_set_ref>("machineSetRef",
                                        "machineSetRef refers to the MachineSet in the Cluster's namespace whose Machines run the control "
                                        "plane and etcd. It is required for type Machines, and not allowed for the others."),
             field<&S::replicas>(
                 "replicas",
                 "replicas is the number of pods of each component except etcd. It is allowed for type Hosted only. Defaults to 3, "
                 "but a control plane that has more keeps them.",
                 duration(1, 7)),
             field<&S::etcd>("etcd",
                             "etcd describes the etcd cluster of the control plane. It is allowed for type Hosted only. When it is "
                             "left out, etcd has 3 members with a volume of 10Gi each."),
             field<&S::endpoint>(
                 "endpoint",
                 "endpoint is the address at which clients reach the API server. For type Hosted it defaults to the address of the load "
                 "balancer, or without an exposure to that of the API "
                 "server's Service. For type External it doesn't change how endstate itself connects, which the kubeconfig says."),
             field<&S::kubeconfig_secret>(
                 "kubeconfigSecret",
                 "kubeconfigSecret refers to the Secret in the Cluster's namespace that holds the cluster's kubeconfig under the key "
                 "`value`. It is not allowed for type Hosted. When it is left out, the cluster is the meta cluster itself."),
             field<&S::rollout>(
                 "rollout", "rollout describes how an upgrade updates the pods of the control plane. It is allowed for type Hosted only."),
             field<&S::key_algorithm>(
                 "keyAlgorithm",
                 "keyAlgorithm is the algorithm of new private keys: ECDSA with the curve P-256, or RSA with 2048 bits. Existing keys "
                 "aren't replaced when it changes. It is allowed for type Hosted only. Defaults to ECDSA."),
             field<&S::placement>(
                 "placement",
                 "placement describes where the control plane's pods run in the meta cluster. It is allowed for type Hosted only."),
             field<&S::trust>("trustSeconds",
                              "trustSeconds is the time in seconds for which a new CA is trusted by all hosts before it signs "
                              "certificates. Restart the programs in the cluster's pods within this time, because they read the CAs only "
                              "when they start. It is allowed for type Hosted only. Defaults to 86400.",
                              duration(0, 2'592'000)),
             field<&S::exposure>("exposure",
                                 "exposure describes the Service by which hosts and users reach the API server. It is allowed for type "
                                 "Hosted only. When it is left out, the API server has only an address within the meta cluster."),
             field<&S::tunnel>("tunnel",
                               "tunnel describes the tunnel by which the API servers reach kubelets, webhooks and aggregated APIs in their "
                               "cluster. It is allowed for type Hosted only, and needs components.konnectivityServer in the package "
                               "version. When it is left out, the API servers connect to kubelets directly."),
             field<&S::certificate_life>(
                 "certificateSeconds",
                 "certificateSeconds is the longest time in seconds for which the cluster signs certificates of kubelets and agents. Nodes "
                 "outlive a tenth of it without the operator. It is allowed for type Hosted only. Defaults to 15552000, 180 days.",
                 duration(600, 31'536'000)),
             field<&S::authentication>(
                 "authentication",
                 "authentication describes the OIDC issuers whose tokens the API server accepts. An edit, also of its "
                 "ConfigMap, is rolled out within the budgets. It isn't allowed for type External."),
             field<&S::audit>(
                 "audit",
                 "audit describes the audit log; {} records metadata on the API server's standard output. An edit, also of what "
                 "it refers to, is rolled out within the budgets. It isn't allowed for type External."),
             field<&S::components>(
                 "components",
                 "components holds the cluster's own flags, feature gates and resources. They outlive upgrades. An edit is "
                 "rolled out, and rolled back if it fails, as a version is. It isn't allowed for type External, and has no "
                 "resources for type Machines."),
             field<&S::rehearse_upgrades>(
                 "rehearseUpgrades",
                 "rehearseUpgrades says whether each new minor version of Kubernetes is first tried on a copy of the cluster's newest "
                 "backup. A finding holds the upgrade. It has no effect for type External. Defaults to true."),
             field<&S::encryption>("encryption",
                                   "encryption describes the encryption at rest; {} encrypts Secrets. It isn't allowed for type External. "
                                   "When it is left out, a new Hosted cluster encrypts Secrets, and an existing one what it did before."))
      .check(
          "self.type == 'Hosted' || (!has(self.certificateSeconds) && "
          "(self.type == 'Machines' || (!has(self.encryption) && !has(self.authentication) && !has(self.audit))))",
          "certificateSeconds is for type Hosted only, and External has no encryption, authentication and audit: leave them out")
      .check("self.type == 'Hosted' || (!has(self.exposure) && !has(self.tunnel))",
             "exposure and tunnel are for type Hosted only: leave them out for External")
      .check("!has(self.exposure) || self.exposure.type != 'NodePort' || (has(self.endpoint) && has(self.endpoint.port))",
             "the exposure NodePort needs an endpoint with a port: write the address of a node of the meta cluster, and the node port")
      .check("!has(self.exposure) || self.exposure.type != 'NodePort' || !has(self.tunnel) || has(self.tunnel.port)",
             "with the exposure NodePort the tunnel needs a port: write a free node port")
      .check(
          "!has(self.tunnel) || (has(self.tunnel.port) ? self.tunnel.port : 8132) != (has(self.endpoint) && has(self.endpoint.port) ? "
          "self.endpoint.port : 6443)",
          "the tunnel needs a port of its own: choose one that isn't the endpoint's")
      .check("self.type != 'External' || !has(self.components)", "endstate doesn't run the components of type External: leave them out")
      .check(
          "has(self.etcd) == has(oldSelf.etcd) || [self, oldSelf].all(p, !has(p.etcd) || "
          "!has(p.etcd.storage) || (!has(p.etcd.storage.size) && !has(p.etcd.storage.storageClassName)))",
          "etcd can't be added or removed with a size or a storageClassName: create another Cluster")
      .check("has(self.machineSetRef) == (self.type == 'Machines')", "machineSetRef is for type Machines only, and Machines needs it")
      .check("self.type != 'Hosted' || !has(self.kubeconfigSecret)",
             "kubeconfigSecret is for the types External and Machines only: endstate makes the kubeconfig of a Hosted control plane itself")
      .check("self.type == 'Hosted' || (!has(self.replicas) && !has(self.etcd) && !has(self.rollout) && !has(self.keyAlgorithm))",
             "replicas, etcd, rollout and keyAlgorithm are for type Hosted only: leave them out for External")
      .check("self.type == 'Hosted' || (!has(self.placement) && !has(self.trustSeconds))",
             "placement and trustSeconds are for type Hosted only: leave them out for External");
}
// Returns the name of the set whose Machines run the control plane, or "" if there is none.
inline Text member_set_of(const ControlPlane& c) { return c.machine_set_ref ? c.machine_set_ref->name : Text(); }
inline std::int64_t replicas(const ControlPlane& c) { return c.replicas.value_or(3); }
inline std::chrono::seconds trust(const ControlPlane& c) { return c.trust.value_or(std::chrono::hours(24)); }

}  // namespace endstate::v1alpha1
