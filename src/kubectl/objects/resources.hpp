// The resources of Kubernetes that `create cluster` and `verify` use.
#pragma once
#include "reconcile/base/resource.hpp"

namespace endstate::kubectl::core_resource {

inline constexpr reconcile::Resource name_space{"", "v1", "namespaces", "Namespace", false};
inline constexpr reconcile::Resource node{"", "v1", "nodes", "Node", false};
inline constexpr reconcile::Resource pod{"", "v1", "pods", "Pod"};
inline constexpr reconcile::Resource service{"", "v1", "services", "Service"};
inline constexpr reconcile::Resource secret{"", "v1", "secrets", "Secret"};
inline constexpr reconcile::Resource config_map{"", "v1", "configmaps", "ConfigMap"};
inline constexpr reconcile::Resource volume_claim{"", "v1", "persistentvolumeclaims", "PersistentVolumeClaim"};
inline constexpr reconcile::Resource event{"", "v1", "events", "Event"};
inline constexpr reconcile::Resource deployment{"apps", "v1", "deployments", "Deployment"};
inline constexpr reconcile::Resource cluster_role{"rbac.authorization.k8s.io", "v1", "clusterroles", "ClusterRole", false};
inline constexpr reconcile::Resource storage_class{"storage.k8s.io", "v1", "storageclasses", "StorageClass", false};
inline constexpr reconcile::Resource priority_class{"scheduling.k8s.io", "v1", "priorityclasses", "PriorityClass", false};
inline constexpr reconcile::Resource service_cidr{"networking.k8s.io", "v1", "servicecidrs", "ServiceCIDR", false};
inline constexpr reconcile::Resource api_service{"apiregistration.k8s.io", "v1", "apiservices", "APIService", false};
inline constexpr reconcile::Resource node_metrics{"metrics.k8s.io", "v1beta1", "nodes", "NodeMetrics", false};
inline constexpr reconcile::Resource validating_webhooks{"admissionregistration.k8s.io", "v1", "validatingwebhookconfigurations",
                                                         "ValidatingWebhookConfiguration", false};

}  // namespace endstate::kubectl::core_resource
