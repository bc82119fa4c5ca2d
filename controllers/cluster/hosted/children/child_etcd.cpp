// etcd of a Hosted cluster: a StatefulSet whose members have names and volumes of their own.
#include <algorithm>

#include "controllers/cluster/hosted/children/child_workloads.hpp"
#include "controllers/cluster/hosted/children/sizes.hpp"

namespace endstate::cluster {
namespace {

constexpr int client_port = 2379, peer_port = 2380, health_port = 2381;

// Defragmentation blocks reads for about a minute per 2 GiB, so the liveness probe only asks whether the process answers.
constexpr std::string_view alive = "/livez?exclude=serializable_read", former_alive = "/livez";

std::string https(const std::string& host, int port) { return "https://" + host + ":" + std::to_string(port); }

Object from_annotation(std::string_view variable, std::string_view annotation) {
  const auto path = "metadata.annotations['" + std::string(annotation) + "']";
  return {{"name", variable}, {"valueFrom", {{"fieldRef", {{"apiVersion", "v1"}, {"fieldPath", path}}}}}};
}

// The kubelet's probes have no client certificate, so they use plain HTTP on a port that no NetworkPolicy opens. Everyone else who reads
// metrics uses another port and needs a certificate of etcd's CA.
std::string metrics_urls(const Site& s) {
  const auto probes = "http://0.0.0.0:" + std::to_string(health_port);
  return s.former_pods ? probes : probes + "," + https("0.0.0.0", etcd_metrics_port);
}

std::vector<std::string> flags(const Site& s) {
  const auto self = "$(POD_NAME)." + s.child("etcd") + "." + s.name_space + ".svc";
  std::vector<std::string> out{
      "--name=$(POD_NAME)",
      "--data-dir=/var/lib/etcd/data",
      // Empty unless the pod may start without data (etcd/members.hpp). With an empty value etcd refuses to start on an empty volume; a
      // member that has data ignores the flag.
      "--initial-cluster=$(INITIAL_CLUSTER)",
      "--initial-cluster-token=" + (s.etcd_token.empty() ? s.uid : s.etcd_token),
      "--initial-advertise-peer-urls=" + https(self, peer_port),
      "--advertise-client-urls=" + https(self, client_port),
      "--listen-peer-urls=" + https("0.0.0.0", peer_port),
      "--listen-client-urls=" + https("0.0.0.0", client_port),
      "--listen-metrics-urls=" + metrics_urls(s),
      "--client-cert-auth=true",
      "--trusted-ca-file=" + key_path("ca.crt"),
      "--cert-file=" + key_path("server.crt"),
      "--key-file=" + key_path("server.key"),
      "--peer-client-cert-auth=true",
      "--peer-trusted-ca-file=" + key_path("ca.crt"),
      "--peer-cert-file=" + key_path("peer.crt"),
      "--peer-key-file=" + key_path("peer.key"),
      "--peer-client-cert-file=" + key_path("peer-client.crt"),
      "--peer-client-key-file=" + key_path("peer-client.key"),
  };
  if (const auto bytes = etcd_quota(s); bytes > 0) out.push_back("--quota-backend-bytes=" + std::to_string(bytes));
  return out;
}

// etcd exits if it has one of these flags and also the variable.
bool sets_watch_progress(const v1alpha1::Component& etcd) {
  return std::any_of(etcd.args.begin(), etcd.args.end(), [](const reconcile::Text& arg) {
    return arg.view().starts_with("--watch-progress-notify-interval") ||
           arg.view().starts_with("--experimental-watch-progress-notify-interval");
  });
}

Object volume_claim(const Site& s) {
  Object spec{{"accessModes", {"ReadWriteOnce"}}, {"resources", {{"requests", {{"storage", s.storage_size}}}}}};
  if (!s.storage_class.empty()) spec["storageClassName"] = s.storage_class;
  return {{"apiVersion", "v1"},
          {"kind", "PersistentVolumeClaim"},
          {"metadata", {{"name", "data"}, {"labels", selector(s, suffix(ControlPlanePart::etcd))}}},
          {"spec", spec}};
}

}  // namespace

ChildObject etcd(const Site& s, const PartVersion& version) {
  PodSketch pod;
  pod.part = ControlPlanePart::etcd;
  pod.flags = flags(s);
  pod.files = {{"etcd", "ca.crt", "ca.crt"}};
  add_pair(pod.files, "etcd-server", "server");
  add_pair(pod.files, "etcd-peer", "peer");
  add_pair(pod.files, "etcd-peer-client", "peer-client");
  pod.ports = {{{"name", "client"}, {"containerPort", client_port}, {"protocol", "TCP"}},
               {{"name", "peer"}, {"containerPort", peer_port}, {"protocol", "TCP"}},
               {{"name", "health"}, {"containerPort", health_port}, {"protocol", "TCP"}}};
  if (!s.former_pods) pod.ports.push_back({{"name", "metrics"}, {"containerPort", etcd_metrics_port}, {"protocol", "TCP"}});
  // /readyz needs a quorum, /livez doesn't: a member isn't restarted because others are missing (etcd >= 3.5.11).
  pod.startup = with(http_probe("/readyz", health_port, false), 2, 150);
  pod.liveness = with(http_probe(s.former_pods ? former_alive : alive, health_port, false), 10, 6, 10);
  pod.readiness = with(http_probe("/readyz", health_port, false), 3, 3);
  pod.mounts = {{{"name", "data"}, {"mountPath", "/var/lib/etcd"}}};
  pod.environment = {{{"name", "POD_NAME"}, {"valueFrom", {{"fieldRef", {{"apiVersion", "v1"}, {"fieldPath", "metadata.name"}}}}}},
                     from_annotation("INITIAL_CLUSTER", v1alpha1::annotation::initial_cluster),
                     // The variable that etcd reads in place of the flag. Empty means "new".
                     from_annotation("ETCD_INITIAL_CLUSTER_STATE", v1alpha1::annotation::initial_cluster_state)};
  // As kubeadm does: without it an API server before 1.34 sends no bookmarks for resources that don't change, so watches seem dead. etcd
  // 3.5 and 3.6 know this name. Another version would only warn about an unknown variable, but would not start with an unknown flag.
  if (!sets_watch_progress(version.component))
    pod.environment.push_back({{"name", "ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL"}, {"value", "5s"}});
  pod.memory = "256Mi";
  const auto name = s.child("etcd");
  auto meta = metadata(s, name, suffix(ControlPlanePart::etcd));
  meta.annotations.set(v1alpha1::annotation::package_version, version.package);
  if (s.sized_for > 0) meta.annotations.set(sized_for_note, std::to_string(s.sized_for));
  return child(
      reconcile::kind_of<reconcile::StatefulSet>, std::move(meta),
      {{"replicas", s.members},
       {"serviceName", name},
       {"selector", {{"matchLabels", selector(s, suffix(ControlPlanePart::etcd))}}},
       // Parallel: a member is ready only when there is a quorum, so members can't wait for one another. Updates still go one by one.
       {"podManagementPolicy", "Parallel"},
       {"updateStrategy", {{"type", "RollingUpdate"}}},
       {"minReadySeconds", s.soak.count()},
       {"persistentVolumeClaimRetentionPolicy", {{"whenDeleted", s.keep_data ? "Retain" : "Delete"}, {"whenScaled", "Retain"}}},
       {"template", pod_template(s, version, pod)},
       {"volumeClaimTemplates", Object::array({volume_claim(s)})}});
}

}  // namespace endstate::cluster
