#include "src/kubectl/verify/probes.hpp"

#include <algorithm>

#include "apis/v1alpha1/names.hpp"
#include "reconcile/tls/base64.hpp"

namespace endstate::kubectl {
namespace {

constexpr int probe_port = 9376;
// A run that was killed leaves no running pods for longer than this.
constexpr int probe_lifetime_seconds = 3600;

Json probe_object(const VerifySite& site, const char* kind, const std::string& name) {
  Json out{{"apiVersion", "v1"}, {"kind", kind}};
  out["metadata"] = {{"name", name}, {"namespace", site.name_space}, {"labels", {{"probe", name}}}};
  return out;
}

// It meets the Pod Security Standard `restricted`.
Json probe_pod(const VerifySite& site, const std::string& name, const std::string& node) {
  auto out = probe_object(site, "Pod", name);
  out["spec"] = Json::parse(R"({
    "automountServiceAccountToken": false, "enableServiceLinks": false, "terminationGracePeriodSeconds": 1,
    "securityContext": {"runAsNonRoot": true, "runAsUser": 65532, "runAsGroup": 65532, "seccompProfile": {"type": "RuntimeDefault"}},
    "tolerations": [{"operator": "Exists", "effect": "NoSchedule"}]})");
  out["spec"]["activeDeadlineSeconds"] = probe_lifetime_seconds;
  Json term;
  term["matchFields"].push_back({{"key", "metadata.name"}, {"operator", "In"}, {"values", Json::array({node})}});
  out["spec"]["affinity"]["nodeAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"]["nodeSelectorTerms"].push_back(term);
  return out;
}

Json& add_probe_container(Json& pod, const VerifySite& site, const char* name, const std::vector<std::string>& args) {
  auto container = Json::parse(R"({"imagePullPolicy": "IfNotPresent", "terminationMessagePolicy": "FallbackToLogsOnError",
    "securityContext": {"allowPrivilegeEscalation": false, "readOnlyRootFilesystem": true, "capabilities": {"drop": ["ALL"]}}})");
  container["name"] = name;
  container["image"] = site.image;
  container["args"] = args;
  return pod["spec"]["containers"].emplace_back(std::move(container));
}

void connect_at_startup(Json& container, const std::string& target) {
  auto& probe = container["startupProbe"];
  probe = {{"periodSeconds", 2}, {"timeoutSeconds", 30}, {"failureThreshold", probe_lifetime_seconds}};
  probe["exec"]["command"] = Json::array({"/agnhost", "connect", "--timeout=3s", target});
}

void ready_when_listening(Json& container) { container["readinessProbe"] = {{"periodSeconds", 1}, {"tcpSocket", {{"port", probe_port}}}}; }

bool has_taint(const Json& node, const char* field, std::string_view value) {
  const auto& taints = dig_items(node, "spec.taints");
  return std::any_of(taints.begin(), taints.end(), [&](const Json& taint) { return dig_text(taint, field) == value; });
}

}  // namespace

std::string host_and_port(const std::string& host, int port) {
  return (host.find(':') == std::string::npos ? host : "[" + host + "]") + ":" + std::to_string(port);
}

bool is_open_node(const Json& node) {
  return dig_text(dig_condition(node, "Ready"), "status") == "True" && !has_taint(node, "key", v1alpha1::taint::not_ready);
}

std::vector<std::string> nodes_to_probe(const std::vector<Json>& nodes) {
  std::vector<std::string> open;
  for (const auto& node : nodes)
    if (is_open_node(node) && dig(node, "spec.unschedulable") != true && !has_taint(node, "effect", "NoExecute") &&
        dig_text(node, "status.nodeInfo.operatingSystem") != "windows")
      open.push_back(dig_text(node, "metadata.name"));
  std::sort(open.begin(), open.end());
  std::vector<std::string> out(std::min(open.size(), most_probed_nodes));
  for (std::size_t i = 0; i < out.size(); ++i) out[i] = open[i * open.size() / out.size()];
  return out;
}

Json probe_server(const VerifySite& site, std::size_t i) {
  auto pod = probe_pod(site, probe_server_name(i), site.nodes.at(i));
  ready_when_listening(add_probe_container(pod, site, "server", {"serve-hostname", "--port=" + std::to_string(probe_port)}));
  return pod;
}

Json probe_service(const VerifySite& site, const std::string& pod) {
  auto out = probe_object(site, "Service", pod);
  out["spec"]["selector"]["probe"] = pod;
  out["spec"]["ports"].push_back({{"port", probe_port}});
  return out;
}

Json probe_client(const VerifySite& site, std::size_t i, const std::string& pod_ip, const std::string& service_ip, const std::string& api) {
  auto pod = probe_pod(site, probe_client_name(i), site.nodes.at(i));
  pod["spec"]["automountServiceAccountToken"] = true;
  const auto name = probe_server_name(site.next(i)) + "." + site.name_space + ".svc";  // completed by the pod's search list
  connect_at_startup(add_probe_container(pod, site, "pod", {"pause"}), host_and_port(pod_ip, probe_port));
  connect_at_startup(add_probe_container(pod, site, "service", {"pause"}), host_and_port(service_ip, probe_port));
  connect_at_startup(add_probe_container(pod, site, "dns", {"pause"}), host_and_port(name, probe_port));
  connect_at_startup(add_probe_container(pod, site, "api", {"inclusterclient", "--poll-interval=1"}), api);
  return pod;
}

Json probe_webhook_secret(const VerifySite& site, const std::string& certificate, const std::string& key) {
  auto out = probe_object(site, "Secret", "webhook");
  out["stringData"] = {{"tls.crt", certificate}, {"tls.key", key}};
  return out;
}

Json probe_webhook_pod(const VerifySite& site) {
  auto pod = probe_pod(site, "webhook", site.nodes.back());
  pod["spec"]["volumes"].push_back({{"name", "tls"}, {"secret", {{"secretName", "webhook"}}}});
  auto& container = add_probe_container(
      pod, site, "webhook",
      {"webhook", "--tls-cert-file=/tls/tls.crt", "--tls-private-key-file=/tls/tls.key", "--port=" + std::to_string(probe_port)});
  container["volumeMounts"].push_back({{"name", "tls"}, {"mountPath", "/tls"}, {"readOnly", true}});
  ready_when_listening(container);
  return pod;
}

Json probe_webhook_configuration(const VerifySite& site, const std::string& namespace_uid, const std::string& ca) {
  auto hook = Json::parse(R"({
    "name": "verify.endstate.dev", "admissionReviewVersions": ["v1"], "sideEffects": "None", "failurePolicy": "Fail", "timeoutSeconds": 5,
    "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "resources": ["configmaps"], "operations": ["CREATE"], "scope": "Namespaced"}],
    "objectSelector": {"matchLabels": {"probe": "denied"}}})");
  hook["namespaceSelector"]["matchLabels"]["kubernetes.io/metadata.name"] = site.name_space;
  hook["clientConfig"]["caBundle"] = reconcile::to_base64(ca);
  hook["clientConfig"]["service"] = {{"namespace", site.name_space}, {"name", "webhook"}, {"path", "/always-deny"}, {"port", probe_port}};
  Json out{{"apiVersion", "admissionregistration.k8s.io/v1"}, {"kind", "ValidatingWebhookConfiguration"}};
  out["metadata"]["name"] = site.name_space;
  out["metadata"]["ownerReferences"].push_back(
      {{"apiVersion", "v1"}, {"kind", "Namespace"}, {"name", site.name_space}, {"uid", namespace_uid}});
  out["webhooks"].push_back(hook);
  return out;
}

Json probe_claim(const VerifySite& site) {
  auto out = probe_object(site, "PersistentVolumeClaim", "storage");
  out["spec"] =
      Json::parse(R"({"storageClassName": "local-path", "accessModes": ["ReadWriteOnce"], "resources": {"requests": {"storage": "1Mi"}}})");
  return out;
}

Json probe_storage_pod(const VerifySite& site) {
  auto pod = probe_pod(site, "storage", site.nodes.front());
  pod["spec"]["volumes"].push_back({{"name", "data"}, {"persistentVolumeClaim", {{"claimName", "storage"}}}});
  auto& container = add_probe_container(pod, site, "storage", {"pause"});
  container["volumeMounts"].push_back({{"name", "data"}, {"mountPath", "/data"}});
  container["startupProbe"] = {{"periodSeconds", 2}, {"timeoutSeconds", 30}, {"failureThreshold", probe_lifetime_seconds}};
  container["startupProbe"]["exec"]["command"] = Json::array({"/agnhost", "mounttest", "--new_file_0644=/data/probe"});
  return pod;
}

Json probe_balancer(const VerifySite& site) {
  auto out = probe_service(site, probe_server_name(0));
  out["metadata"]["name"] = "balancer";
  out["spec"]["type"] = "LoadBalancer";
  return out;
}

Json probe_balancer_client(const VerifySite& site, const std::string& address) {
  auto pod = probe_pod(site, "balancer", site.nodes.back());
  connect_at_startup(add_probe_container(pod, site, "balancer", {"pause"}), host_and_port(address, probe_port));
  return pod;
}

Json probe_config_map(const VerifySite& site) { return probe_object(site, "ConfigMap", "denied"); }

}  // namespace endstate::kubectl
