// The tunnel's server: konnectivity (sigs.k8s.io/apiserver-network-proxy, cmd/server) as a sidecar of each API server.
#include "controllers/cluster/hosted/children/child_workloads.hpp"

namespace endstate::cluster {
namespace {

constexpr std::string_view socket_folder = "/run/konnectivity", tunnel_folder = "/etc/kubernetes/tunnel";
// The two files of configuration are annotations of the pod, so they change and are rolled back with its template.
constexpr std::string_view egress_note = "endstate.dev/egress-selector", kubeconfig_note = "endstate.dev/tunnel-kubeconfig";

std::string tunnel_socket() { return std::string(socket_folder) + "/server.socket"; }

// Only calls into the cluster use the tunnel: etcd and webhooks with a URL are called directly.
Object egress_selector() {
  const Object connection{{"proxyProtocol", "GRPC"}, {"transport", {{"uds", {{"udsName", tunnel_socket()}}}}}};
  return {{"apiVersion", "apiserver.k8s.io/v1beta1"},
          {"kind", "EgressSelectorConfiguration"},
          {"egressSelections", Object::array({{{"name", "cluster"}, {"connection", connection}}})}};
}

Object tunnel_kubeconfig(const Site& s) {
  const Object cluster{{"server", https_url("127.0.0.1", s.served().port)}, {"certificate-authority", key_path("ca.crt")}};
  const Object credentials{{"client-certificate", key_path("tunnel.crt")}, {"client-key", key_path("tunnel.key")}};
  return {{"apiVersion", "v1"},
          {"kind", "Config"},
          {"clusters", Object::array({{{"name", "local"}, {"cluster", cluster}}})},
          {"users", Object::array({{{"name", "tunnel"}, {"user", credentials}}})},
          {"contexts", Object::array({{{"name", "local"}, {"context", {{"cluster", "local"}, {"user", "tunnel"}}}}})},
          {"current-context", "local"}};
}

Object annotation_file(std::string_view path, std::string_view annotation) {
  return {{"path", path}, {"fieldRef", {{"apiVersion", "v1"}, {"fieldPath", "metadata.annotations['" + std::string(annotation) + "']"}}}};
}

Object tunnel_mounts() {
  return Object::array(
      {{{"name", "tunnel-socket"}, {"mountPath", socket_folder}}, {{"name", "tunnel"}, {"mountPath", tunnel_folder}, {"readOnly", true}}});
}

std::vector<std::string> tunnel_server_flags(int agent_port) {
  return {
      "--mode=grpc",
      "--uds-name=" + tunnel_socket(),
      "--delete-existing-uds-file=true",
      "--server-port=0",
      "--agent-port=" + std::to_string(agent_port),
      "--admin-port=" + std::to_string(agent_port + 1),
      "--health-port=" + std::to_string(agent_port + 2),
      "--cluster-cert=" + key_path("tunnel.crt"),
      "--cluster-key=" + key_path("tunnel.key"),
      "--agent-namespace=kube-system",
      "--agent-service-account=konnectivity-agent",
      "--authentication-audience=system:konnectivity-server",
      "--kubeconfig=" + std::string(tunnel_folder) + "/kubeconfig",
      // Each connection of an agent costs a TokenReview, and all agents connect to a new server at once.
      "--kubeconfig-qps=100",
      "--kubeconfig-burst=200",
      "--enable-lease-controller=true",
      "--lease-namespace=kube-system",
      "--lease-label=k8s-app=konnectivity-server",
      // A kubelet is called through the agent of its own host, if that has one, and everything else through any agent.
      "--proxy-strategies=destHost,default",
      // The default is an hour. Calls would go to the agent of a dead host, and load balancers drop idle connections.
      "--keepalive-time=20s",
  };
}

// A restartable init container (KEP-753, on by default since Kubernetes 1.29) starts before the API server and is stopped after it.
Object tunnel_container(const Site& s, const v1alpha1::Component& server) {
  const int agent_port = tunnel_server_port(s);
  auto mounts = tunnel_mounts();
  mounts.push_back({{"name", "tunnel-pki"}, {"mountPath", key_folder}, {"readOnly", true}});
  // The server's own /readyz needs an agent, which a new cluster doesn't have. This probe only delays the pod once, by 8 s after its API
  // server is ready: the server retries its Lease every 7 s, and agents look for a new server only when they see that Lease.
  auto readiness = with(http_probe("/readyz", s.served().port, true), 2, 1'000'000);
  readiness["successThreshold"] = 5;
  return {{"name", "konnectivity-server"},
          {"image", server.image.str()},
          {"imagePullPolicy", "IfNotPresent"},
          {"restartPolicy", "Always"},
          {"command", {"/proxy-server"}},
          {"args", merge_flags(tunnel_server_flags(agent_port), server.args)},
          {"ports", Object::array({{{"name", "tunnel"}, {"containerPort", agent_port}, {"protocol", "TCP"}}})},
          // It keeps no objects, so the smallest limit of the parts will do.
          {"resources", resources(s, server.resources, {.part = ControlPlanePart::scheduler, .cpu = "20m", .memory = "64Mi"})},
          {"volumeMounts", mounts},
          {"livenessProbe", with(http_probe("/healthz", agent_port + 2, false), 10, 6, 10)},
          {"readinessProbe", readiness},
          {"terminationMessagePolicy", "FallbackToLogsOnError"},
          {"securityContext", container_security()}};
}

}  // namespace

// It doesn't depend on the tunnel's port in the Services: the server refuses ports above 49151, and needs the next two as well.
int tunnel_server_port(const Site& s) {
  constexpr int usual = 8132, other = 18'132;
  return s.served().port >= usual && s.served().port <= usual + 2 ? other : usual;
}

std::vector<std::string> tunnel_flags() {
  // Webhooks and aggregated APIs are called at their pods, so that they don't depend on the kube-proxy of the agent's host.
  return {"--egress-selector-config-file=" + std::string(tunnel_folder) + "/egress-selector.json", "--enable-aggregator-routing=true"};
}

void add_tunnel_server(const Site& s, const PartVersion& version, Object& pod) {
  if (!version.tunnel_server) return;
  auto& notes = pod["metadata"]["annotations"];
  notes[std::string(tunnel_certificate)] = version.tunnel_certificate;
  notes[std::string(egress_note)] = egress_selector().dump();
  notes[std::string(kubeconfig_note)] = tunnel_kubeconfig(s).dump();
  auto& spec = pod["spec"];
  spec["initContainers"] = Object::array({tunnel_container(s, *version.tunnel_server)});
  for (const auto& mount : tunnel_mounts()) spec["containers"][0]["volumeMounts"].push_back(mount);
  std::vector<KeyFile> files{{"ca", "ca.crt", "ca.crt"}};
  add_pair(files, tunnel_leaf, "tunnel");
  auto keys = key_volume(s, files);
  keys["name"] = "tunnel-pki";
  const auto items = Object::array({annotation_file("egress-selector.json", egress_note), annotation_file("kubeconfig", kubeconfig_note)});
  spec["volumes"].push_back(std::move(keys));
  spec["volumes"].push_back({{"name", "tunnel"}, {"downwardAPI", {{"items", items}}}});
  spec["volumes"].push_back({{"name", "tunnel-socket"}, {"emptyDir", {{"medium", "Memory"}, {"sizeLimit", "1Mi"}}}});
}

}  // namespace endstate::cluster
