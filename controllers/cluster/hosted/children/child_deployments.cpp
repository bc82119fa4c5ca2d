// kube-apiserver, kube-controller-manager and kube-scheduler of a Hosted cluster: Deployments.
#include "controllers/cluster/hosted/children/child_workloads.hpp"
#include "controllers/cluster/hosted/children/server_files.hpp"
#include "controllers/common/network.hpp"

namespace endstate::cluster {
namespace {

constexpr int manager_port = 10257, scheduler_port = 10259;

// A new pod must be available before an old one is removed: one replica at a time, and never fewer than desired.
ChildObject deployment(const Site& s, const PartVersion& version, ControlPlanePart which, const Object& pod) {
  const auto part = suffix(which);
  auto meta = metadata(s, s.child(part), part);
  meta.annotations.set(v1alpha1::annotation::package_version, version.package);
  return child(reconcile::kind_of<reconcile::Deployment>, std::move(meta),
               {{"replicas", s.replicas},
                {"selector", {{"matchLabels", selector(s, part)}}},
                {"strategy", {{"type", "RollingUpdate"}, {"rollingUpdate", {{"maxSurge", 1}, {"maxUnavailable", 0}}}}},
                {"minReadySeconds", s.soak.count()},
                {"progressDeadlineSeconds", (s.progress_deadline + s.soak).count()},
                {"revisionHistoryLimit", 2},
                {"template", pod}});
}
ChildObject deployment(const Site& s, const PartVersion& version, const PodSketch& pod) {
  return deployment(s, version, pod.part, pod_template(s, version, pod));
}

bool is_former_api_server(const Site& s) { return s.former_api_server || s.former_pods; }

// Kubernetes' kube-apiserver has the file capability cap_net_bind_service (build/server-image/kube-apiserver/Dockerfile), and Linux refuses
// to execute it in a container without that. The sysctl lets a program without it listen on a low port. Pod Security `restricted` allows
// both.
void allow_low_ports(const Site& s, Object& pod_spec) {
  constexpr int first_unprivileged = 1024;
  pod_spec["containers"][0]["securityContext"]["capabilities"]["add"] = Object::array({"NET_BIND_SERVICE"});
  auto sysctls = Object::array();
  if (const int served = s.served().port; served < first_unprivileged)
    sysctls.push_back({{"name", "net.ipv4.ip_unprivileged_port_start"}, {"value", std::to_string(served)}});
  pod_spec["securityContext"]["sysctls"] = sysctls;
}

Object port(std::string_view name, int number) { return Object::array({{{"name", name}, {"containerPort", number}, {"protocol", "TCP"}}}); }

std::string etcd_servers(const Site& s) {
  std::string out;
  for (std::int64_t i = 0; i < s.members; ++i) out += (i > 0 ? "," : "") + ("https://" + s.member_host(i) + ":2379");
  return out;
}

std::vector<std::string> api_server_flags(const Site& s) {
  std::vector<std::string> out{
      "--allow-privileged=true",
      "--authorization-mode=Node,RBAC",
      "--client-ca-file=" + key_path("ca.crt"),
      "--enable-admission-plugins=NodeRestriction",
      "--enable-bootstrap-token-auth=true",
      "--etcd-cafile=" + key_path("etcd-ca.crt"),
      "--etcd-certfile=" + key_path("etcd-client.crt"),
      "--etcd-keyfile=" + key_path("etcd-client.key"),
      "--etcd-servers=" + etcd_servers(s),
      "--kubelet-client-certificate=" + key_path("kubelet-client.crt"),
      "--kubelet-client-key=" + key_path("kubelet-client.key"),
      "--kubelet-preferred-address-types=InternalIP,ExternalIP,Hostname",
      "--proxy-client-cert-file=" + key_path("front-proxy-client.crt"),
      "--proxy-client-key-file=" + key_path("front-proxy-client.key"),
      "--requestheader-allowed-names=front-proxy-client",
      "--requestheader-client-ca-file=" + key_path("front-proxy-ca.crt"),
      "--requestheader-extra-headers-prefix=X-Remote-Extra-",
      "--requestheader-group-headers=X-Remote-Group",
      "--requestheader-username-headers=X-Remote-User",
      "--secure-port=" + std::to_string(s.served().port),
      "--service-account-issuer=https://kubernetes.default.svc." + s.service_domain,
      "--service-account-key-file=" + key_path("sa.pub"),
      "--service-account-signing-key-file=" + key_path("sa.key"),
      "--service-cluster-ip-range=" + s.service_range,
      "--tls-cert-file=" + key_path("apiserver.crt"),
      "--tls-private-key-file=" + key_path("apiserver.key"),
      // While it shuts down, it fails /readyz and keeps serving until its endpoint is removed; then watches end within their grace period.
      "--shutdown-delay-duration=8s",
      "--shutdown-send-retry-after=true",
      "--shutdown-watch-termination-grace-period=5s",
  };
  if (s.verify_kubelets) out.push_back("--kubelet-certificate-authority=" + key_path("ca.crt"));
  const auto address = s.served().address;
  const bool advertises = canonical_address(address).has_value();
  if (advertises) out.push_back("--advertise-address=" + address);
  // The addons loop writes the endpoints of the Service `kubernetes`. Replicas that share an address would erase them whenever one stops.
  if (!advertises || !is_former_api_server(s)) out.emplace_back("--endpoint-reconciler-type=none");
  // The keys of tokens are published at the advertised address. That would be the pod's, which only the meta cluster reaches.
  if (!advertises && !is_former_api_server(s))
    out.push_back("--service-account-jwks-uri=https://kubernetes.default.svc." + s.service_domain + "/openid/v1/jwks");
  return out;
}

std::vector<std::string> controller_manager_flags(const Site& s) {
  std::vector<std::string> out{
      "--authentication-kubeconfig=" + key_path("kubeconfig"),
      "--authorization-kubeconfig=" + key_path("kubeconfig"),
      "--client-ca-file=" + key_path("ca.crt"),
      "--cluster-signing-cert-file=" + key_path("signer.crt"),
      "--cluster-signing-key-file=" + key_path("signer.key"),
      "--controllers=*,bootstrapsigner,tokencleaner",
      "--kubeconfig=" + key_path("kubeconfig"),
      "--leader-elect=true",
      "--root-ca-file=" + key_path("ca.crt"),
      "--secure-port=" + std::to_string(manager_port),
      "--service-account-private-key-file=" + key_path("sa.key"),
      "--service-cluster-ip-range=" + s.service_range,
      "--use-service-account-credentials=true",
  };
  if (!s.signing_duration.empty()) out.push_back("--cluster-signing-duration=" + s.signing_duration);
  if (!s.pod_range.empty()) {
    out.emplace_back("--allocate-node-cidrs=true");
    out.push_back("--cluster-cidr=" + s.pod_range);
  }
  return out;
}

// For a component that calls the API server. Its kubeconfig refers to files, so that a renewed certificate is loaded without a restart.
std::vector<KeyFile> client_files(std::string_view secret) {
  std::vector<KeyFile> files{{"ca", "ca.crt", "ca.crt"}, {std::string(secret), "kubeconfig", "kubeconfig"}};
  add_pair(files, secret, "client");
  return files;
}

void probe(PodSketch& pod, int port) {
  pod.startup = with(http_probe("/healthz", port, true), 2, 60);
  pod.liveness = with(http_probe("/healthz", port, true), 10, 6, 10);
  pod.readiness = with(http_probe("/healthz", port, true), 5, 3);
}

}  // namespace

ChildObject api_server(const Site& s, const PartVersion& version) {
  PodSketch pod;
  pod.part = ControlPlanePart::api_server;
  pod.flags = api_server_flags(s);
  if (version.tunnel_server)
    for (auto& flag : tunnel_flags()) pod.flags.push_back(std::move(flag));
  pod.files = {{"ca", "ca.crt", "ca.crt"},
               {"etcd", "ca.crt", "etcd-ca.crt"},
               {"proxy", "ca.crt", "front-proxy-ca.crt"},
               {"sa", s.several_signing_keys ? "ca.crt" : "tls.crt", "sa.pub"},
               {"sa", "tls.key", "sa.key"}};
  add_pair(pod.files, "apiserver", "apiserver");
  add_pair(pod.files, "apiserver-etcd-client", "etcd-client");
  add_pair(pod.files, "apiserver-kubelet-client", "kubelet-client");
  add_pair(pod.files, "front-proxy-client", "front-proxy-client");
  add_server_files(s, pod);
  const int served = s.served().port;
  pod.ports = port("https", served);
  pod.startup = with(http_probe("/readyz", served, true), 2, 90);
  pod.liveness = with(http_probe("/livez", served, true), 10, 6, 15);
  pod.readiness = with(http_probe("/readyz", served, true), 2, 2);
  pod.grace = std::chrono::seconds(45);
  pod.cpu = "250m";
  pod.memory = "512Mi";
  auto made = pod_template(s, version, pod);
  if (!is_former_api_server(s)) {
    made["metadata"]["annotations"][std::string(template_generation)] = "2";
    allow_low_ports(s, made["spec"]);
  }
  add_tunnel_server(s, version, made);
  auto out = deployment(s, version, pod.part, made);
  if (version.tunnel_server) out.metadata.annotations.set(tunnel_port_note, std::to_string(s.tunnel_port));
  return out;
}

ChildObject controller_manager(const Site& s, const PartVersion& version) {
  PodSketch pod;
  pod.part = ControlPlanePart::controller_manager;
  pod.flags = controller_manager_flags(s);
  pod.files = client_files("controller-manager");
  pod.files.push_back({"ca", "tls.crt", "signer.crt"});
  pod.files.push_back({"ca", "tls.key", "signer.key"});
  pod.files.push_back({"sa", "tls.key", "sa.key"});
  pod.ports = port("https", manager_port);
  probe(pod, manager_port);
  return deployment(s, version, pod);
}

ChildObject scheduler(const Site& s, const PartVersion& version) {
  PodSketch pod;
  pod.part = ControlPlanePart::scheduler;
  pod.flags = {"--authentication-kubeconfig=" + key_path("kubeconfig"),
               "--authorization-kubeconfig=" + key_path("kubeconfig"),
               "--client-ca-file=" + key_path("ca.crt"),
               "--kubeconfig=" + key_path("kubeconfig"),
               "--leader-elect=true",
               "--secure-port=" + std::to_string(scheduler_port)};
  pod.files = client_files("scheduler");
  pod.ports = port("https", scheduler_port);
  pod.memory = "64Mi";
  probe(pod, scheduler_port);
  return deployment(s, version, pod);
}

ChildObject workload(const Site& site, ControlPlanePart part, const PartVersion& version) {
  switch (part) {
    case ControlPlanePart::etcd: return etcd(site, version);
    case ControlPlanePart::api_server: return api_server(site, version);
    case ControlPlanePart::controller_manager: return controller_manager(site, version);
    case ControlPlanePart::scheduler: break;
  }
  return scheduler(site, version);
}

}  // namespace endstate::cluster
