#include "controllers/backup/static_pods.hpp"

#include "controllers/cluster/etcd/members.hpp"
#include "controllers/common/machine_state.hpp"

namespace endstate::backup {

reconcile::Query static_pods_query(const v1alpha1::Cluster& cluster) {
  return {.id = cluster.metadata.key().str(),
          .cluster = connection_of(cluster),
          .resource = &reconcile::resource_of<reconcile::Pod>,
          .name_space = "kube-system",
          .query = "labelSelector=tier%3Dcontrol-plane"};
}

reconcile::Result<StaticPods> read_static_pods(const reconcile::Result<reconcile::PodList>& pods) {
  using reconcile::Code, reconcile::fail;
  if (!pods) return fail(Code::unavailable, "the pods of its control plane can't be listed: " + pods.error().message);
  StaticPods out;
  auto& components = out.package.spec.components;
  for (const auto& pod : pods->items) {
    // The Job runs these images with the cluster's keys, and only a kubelet makes a mirror pod.
    if (!pod.metadata.annotations.has("kubernetes.io/config.mirror") || !cluster::is_ready(pod) || pod.spec.containers.empty()) continue;
    const auto component = pod.metadata.labels.get("component");
    if (component == "kube-apiserver") components.kube_api_server.image = pod.spec.containers.front().image;
    if (component != "etcd") continue;
    components.etcd.image = pod.spec.containers.front().image;
    out.member.address = pod.status.pod_ip.str();
  }
  if (out.member.address.empty() || components.kube_api_server.image.empty())
    return fail(Code::unavailable, "no member of its control plane is ready");
  return out;
}

}  // namespace endstate::backup
