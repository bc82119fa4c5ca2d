#include "src/kubectl/verify/verdicts.hpp"

#include <algorithm>

#include "apis/v1alpha1/names.hpp"
#include "reconcile/base/strings.hpp"
#include "src/kubectl/objects/addon_names.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

constexpr std::size_t most_faults_named = 3, longest_fault = 400, check_name_width = 15;
constexpr const char* tunnel_cause =
    "the API server doesn't reach the nodes: see the pods konnectivity-agent in kube-system, and whether hosts reach the tunnel's port";

const Json& probe_container_status(const Json& pod, const std::string& container) {
  for (const auto& status : dig_items(pod, "status.containerStatuses"))
    if (dig_text(status, "name") == container) return status;
  return dig(pod, "none");
}

class ClusterJudge {
 public:
  explicit ClusterJudge(const ClusterSight& sight) : s_(sight), site_(sight.site) {}

  std::vector<ClusterCheck> run() const {
    const auto pod = connections("pod-to-pod", "pod",
                                 "the add-on network: see the pods kube-router in kube-system, and whether a firewall "
                                 "between the hosts drops BGP (TCP port 179) or packets with the addresses of pods");
    const bool routes = pod.result == CheckOutcome::passed;
    const auto service =
        connections("service", "service", routes ? "the add-on kube-proxy: see its pods in kube-system" : "see pod-to-pod");
    auto dns = connections("dns", "dns",
                           service.result == CheckOutcome::passed
                               ? "the add-on coredns: see its pods in kube-system, and whether the kubelet's clusterDNS is their Service"
                               : "see service");
    if (!s_.has_dns && (is_off("coredns") || !is_hosted())) dns = skipped(dns, "the cluster has no DNS: the add-on coredns is off");
    auto measured = metrics();
    if (!s_.has_metrics && (is_off("metrics-server") || !is_hosted()))
      measured = skipped(measured, "the cluster has no metrics API: the add-on metrics-server is off");
    std::vector<ClusterCheck> out{nodes(),
                                  addons(),
                                  pods(),
                                  pod,
                                  service,
                                  dns,
                                  api(),
                                  by_tunnel(logs(), true),
                                  by_tunnel(exec(), true),
                                  by_tunnel(webhook(), false),
                                  by_tunnel(measured, false)};
    if (has_own_addon(s_.cluster, storage_addon))
      out.push_back(by_own_pod("storage", "storage", "a pod wrote to a new volume", "see the pods in local-path-storage"));
    if (has_own_addon(s_.cluster, addresses_addon_name)) out.push_back(balancer());
    return out;
  }

 private:
  bool is_hosted() const { return dig_text(s_.cluster, "spec.controlPlane.type") == "Hosted"; }
  bool has_tunnel() const { return !dig(s_.cluster, "spec.controlPlane.tunnel").is_null(); }
  bool is_off(std::string_view addon) const {
    const auto& settings = dig_items(s_.cluster, "spec.addons");
    return std::any_of(settings.begin(), settings.end(),
                       [&](const Json& a) { return dig_text(a, "name") == addon && dig(a, "enabled") == false; });
  }

  // What works is never skipped: the user may have brought another program for it.
  static ClusterCheck skipped(const ClusterCheck& check, const std::string& why) {
    return check.result != CheckOutcome::failed ? check : ClusterCheck{check.name, CheckOutcome::skipped, why};
  }
  // Without a tunnel the API server connects to kubelets directly, but to no Service.
  ClusterCheck by_tunnel(const ClusterCheck& check, bool to_kubelet) const {
    if (has_tunnel() && is_off("tunnel")) return skipped(check, "the add-on tunnel is off");
    return is_hosted() && !has_tunnel() && !to_kubelet ? skipped(check, "the Cluster has no controlPlane.tunnel") : check;
  }
  std::string way_cause() const {
    return has_tunnel() ? tunnel_cause : "the API server doesn't reach the nodes (kubelets have port 10250)";
  }

  static ClusterCheck verdict(const char* name, std::vector<std::string> faults, const std::string& good, const std::string& cause) {
    if (faults.empty()) return {name, CheckOutcome::passed, good};
    const auto all = faults.size();
    faults.resize(std::min(all, most_faults_named));
    for (auto& fault : faults) fault = std::string(reconcile::cut(fault, longest_fault));
    if (all > faults.size()) faults.push_back("and " + std::to_string(all - faults.size()) + " more");
    return {name, CheckOutcome::failed, join_with(faults, "; "), cause};
  }
  static ClusterCheck untried(const char* name) {
    return {name, CheckOutcome::failed, "not tried, because its pods don't run", "see pods"};
  }

  // Returns the message of the last warning about the pod, or about one of its containers.
  std::string last_warning(const std::string& pod, const std::string& container = {}) const {
    std::string message, time;
    for (const auto& event : s_.events)
      if (dig_text(event, "type") == "Warning" && dig_text(event, "involvedObject.name") == pod &&
          dig_text(event, "lastTimestamp") >= time &&
          (container.empty() || dig_text(event, "involvedObject.fieldPath") == "spec.containers{" + container + "}")) {
        message = dig_text(event, "message");
        time = dig_text(event, "lastTimestamp");
      }
    while (message.ends_with('\n')) message.pop_back();
    constexpr std::string_view of_probes = "Startup probe failed: ";
    return message.starts_with(of_probes) ? message.substr(of_probes.size()) : message;
  }

  ClusterCheck nodes() const {
    std::vector<std::string> faults;
    for (const auto& node : s_.nodes) {
      const auto& ready = dig_condition(node, "Ready");
      if (!is_open_node(node))
        faults.push_back(dig_text(node, "metadata.name") + (dig_text(ready, "status") == "True"
                                                                ? " waits for its readiness gates"
                                                                : " isn't Ready: " + dig_text(ready, "message")));
    }
    const auto& machines = dig(s_.cluster, "status.machines.replicas");
    if (machines.is_number_integer() && machines.get<std::int64_t>() > std::ssize(s_.nodes))
      faults.push_back("there are " + machines.dump() + " Machines, but " + counted(std::ssize(s_.nodes), "node"));
    if (s_.nodes.empty() && faults.empty()) faults.emplace_back("the cluster has no nodes");
    return verdict("nodes", faults, std::to_string(s_.nodes.size()) + " Ready",
                   "`kubectl endstate describe cluster " + dig_text(s_.cluster, "metadata.name") + "` says what the Machines wait for");
  }

  ClusterCheck addons() const {
    if (!is_hosted() && dig_items(s_.cluster, "spec.addons").empty()) return {"add-ons", CheckOutcome::skipped, "the cluster has none"};
    std::vector<std::string> faults;
    for (const auto type : {v1alpha1::condition::addons_ready, v1alpha1::condition::addons_available}) {
      const auto& found = dig_condition(s_.cluster, type);
      if (found.is_null()) faults.push_back("the Cluster has no condition " + std::string(type));
      if (!found.is_null() && dig_text(found, "status") != "True")
        faults.push_back(dig_text(found, "reason") + ": " + dig_text(found, "message"));
    }
    const bool is_applied = dig_text(dig_condition(s_.cluster, v1alpha1::condition::addons_ready), "status") == "True";
    return verdict("add-ons", faults, "all are available",
                   is_applied ? "see the pods in kube-system; the hosts must be able to pull their images"
                              : "the Cluster's status.addons has the state of each add-on");
  }

  // Returns "" if all containers of the pod run.
  std::string pod_fault(const std::string& name, const std::string& node) const {
    const auto& pod = probe_named(s_.pods, name);
    const auto what = name + " on " + node;
    if (pod.is_null()) return what + " wasn't created" + (s_.refusal.empty() ? "" : ": " + s_.refusal);
    for (const auto& container : dig_items(pod, "spec.containers")) {
      if (container_runs(pod, dig_text(container, "name"))) continue;
      const auto& status = probe_container_status(pod, dig_text(container, "name"));
      for (const auto& why : {dig_text(status, "lastState.terminated.message"), dig_text(status, "state.waiting.message"),
                              last_warning(name), dig_text(dig_condition(pod, "PodScheduled"), "message")})
        if (!why.empty()) return std::string(what).append(": ").append(why);
      return what + " hasn't started";
    }
    return {};
  }

  ClusterCheck pods() const {
    if (site_.nodes.empty()) return {"pods", CheckOutcome::failed, s_.refusal.empty() ? "no node takes pods" : s_.refusal, "see nodes"};
    std::vector<std::string> faults;
    for (const auto name : {probe_server_name, probe_client_name})
      for (std::size_t i = 0; i < site_.nodes.size(); ++i) faults.push_back(pod_fault(name(i), site_.nodes[i]));
    std::erase(faults, "");
    const bool pulls = std::any_of(faults.begin(), faults.end(), [](const std::string& f) { return f.find("image") != std::string::npos; });
    return verdict("pods", faults, "they run on " + counted(std::ssize(site_.nodes), "node"),
                   pulls ? "the hosts can't pull or run " + site_.image + "; --image names another copy of agnhost"
                         : "the scheduler, an admission policy, containerd, or the add-on network");
  }

  ClusterCheck connections(const char* name, const std::string& container, const std::string& cause) const {
    std::vector<std::string> faults;
    bool all_run = !site_.nodes.empty();
    for (std::size_t i = 0; i < site_.nodes.size(); ++i) {
      const auto& pod = probe_named(s_.pods, probe_client_name(i));
      all_run = all_run && container_runs(pod, container);
      if (!container_runs(pod, container) || dig(probe_container_status(pod, container), "started") == true) continue;
      const auto why = last_warning(probe_client_name(i), container);
      faults.push_back("from " + site_.nodes[i] + (container == "api" ? "" : " to " + site_.nodes[site_.next(i)]) + ": " +
                       (why.empty() ? "no connection yet" : why));
    }
    if (faults.empty() && !all_run) return untried(name);
    return verdict(name, faults, site_.nodes.size() == 1 ? "within the only node" : "across " + counted(std::ssize(site_.nodes), "node"),
                   cause);
  }

  // The pod and its container have that name, and its startup probe does the check.
  ClusterCheck by_own_pod(const char* check, const std::string& name, const std::string& good, const std::string& cause) const {
    const auto& pod = probe_named(s_.pods, name);
    if (dig(probe_container_status(pod, name), "started") == true) return {check, CheckOutcome::passed, good};
    const auto why = last_warning(name);
    return verdict(check, {why.empty() ? "its pod hasn't got so far" : why}, good, cause);
  }

  ClusterCheck balancer() const {
    const std::string cause = "see MetalLB's pods, and whether one of its addresses is free";
    if (s_.balancer_address.empty()) return verdict("load-balancer", {"a Service has got no address"}, "", cause);
    return by_own_pod("load-balancer", "balancer", "a Service got " + s_.balancer_address + ", at which a pod reaches it", cause);
  }

  ClusterCheck api() const {
    const std::string cause =
        "the Service kubernetes: see kubectl get endpointslices -n default, whether hosts reach these addresses, and "
        "the add-on kube-proxy";
    auto connected = connections("api", "api", cause);
    if (connected.result != CheckOutcome::passed) return connected;
    std::vector<std::string> faults;
    bool all_read = true;
    for (std::size_t i = 0; i < site_.nodes.size(); ++i) {
      const auto found = s_.logs.find(i);
      const auto log = found == s_.logs.end() ? ClusterSight::Answer() : found->second;
      all_read = all_read && log && *log;
      if (!log || !*log || shows_api_call(**log)) continue;
      const auto error = (*log)->rfind("error checking");
      faults.push_back("from " + site_.nodes[i] + ": " +
                       (error == std::string::npos ? "no answer yet" : (*log)->substr(error, (*log)->find('\n', error) - error)));
    }
    return verdict("api", faults, all_read ? "pods call it with their token" : "pods connect to it", cause);
  }

  ClusterCheck logs() const {
    std::vector<std::string> faults;
    for (const auto& [i, log] : s_.logs)
      if (log && !*log) faults.push_back(site_.nodes.at(i) + ": " + log->error().message);
    if (faults.empty() && (site_.nodes.empty() || s_.logs.size() < site_.nodes.size())) return untried("logs");
    const bool by_tls = !faults.empty() && faults.front().find("tls:") != std::string::npos;
    return verdict(
        "logs", faults, "from " + counted(std::ssize(site_.nodes), "node"),
        by_tls ? "the kubelet has no serving certificate for its address: see kubectl get csr, and the Host's spec.address" : way_cause());
  }

  ClusterCheck exec() const {
    if (!s_.can_exec) return {"exec", CheckOutcome::skipped, "it needs kubectl in PATH, and a Cluster with a kubeconfig Secret"};
    if (!s_.exec) return {"exec", CheckOutcome::failed, "not tried, because no log could be read", "see logs"};
    if (*s_.exec) return {"exec", CheckOutcome::passed, "a command ran in a pod"};
    return verdict("exec", {s_.exec->error().message}, "", "a proxy before the API server doesn't pass WebSockets, or containerd fails");
  }

  ClusterCheck webhook() const {
    if (!s_.webhook) {
      const auto fault = site_.nodes.empty() ? std::string() : pod_fault("webhook", site_.nodes.back());
      return fault.empty() ? untried("webhook") : verdict("webhook", {fault}, "", "see pods");
    }
    if (*s_.webhook)
      return verdict("webhook", {"the API server didn't call it"}, "", "its admission plugin ValidatingAdmissionWebhook is off");
    const auto& message = s_.webhook->error().message;
    if (message.find("this webhook denies all requests") != std::string::npos) return {"webhook", CheckOutcome::passed, "it was called"};
    return verdict("webhook", {message}, "", way_cause());
  }

  ClusterCheck metrics() const {
    const std::string cause =
        "the add-on metrics-server: see its pods in kube-system, and kubectl get apiservices; it needs a minute at first";
    if (!s_.metrics || !*s_.metrics) return verdict("metrics", {s_.metrics ? s_.metrics->error().message : "not tried"}, "", cause);
    std::vector<std::string> faults;
    for (const auto& node : site_.nodes)
      if (probe_named(**s_.metrics, node).is_null()) faults.push_back("there are none of " + node);
    if (site_.nodes.empty()) faults.emplace_back("there is no node to measure");
    return verdict("metrics", faults, "of " + counted(std::ssize(**s_.metrics), "node"), cause);
  }

  const ClusterSight& s_;
  const VerifySite& site_;
};

}  // namespace

const Json& probe_named(const std::vector<Json>& pods, const std::string& name) {
  static const Json none;
  const auto found = std::find_if(pods.begin(), pods.end(), [&](const Json& pod) { return dig_text(pod, "metadata.name") == name; });
  return found == pods.end() ? none : *found;
}

bool container_runs(const Json& pod, const std::string& container) {
  return !dig(probe_container_status(pod, container), "state.running").is_null();
}

bool shows_api_call(std::string_view log) {
  // It logs the beginning of each call, and the end only of one that fails.
  bool is_open = false;
  for (const auto& line : split_at(log, '\n')) {
    const bool begins = line.find("calling /healthz") != std::string::npos;
    if (begins && is_open) return true;
    is_open = begins || (is_open && line.find("status=failed") == std::string::npos);
  }
  return false;
}

std::vector<ClusterCheck> judge_cluster(const ClusterSight& sight) { return ClusterJudge(sight).run(); }

bool has_own_addon(const Json& cluster, std::string_view name) {
  return std::ranges::any_of(dig_items(cluster, "spec.addons"), [&](const Json& addon) {
    return dig_text(addon, "name") == name && dig(addon, "enabled") != false &&
           (addon.contains("versionRef") || addon.contains("fromChannel"));
  });
}

std::string check_text(const ClusterCheck& check) {
  const auto* result = check.result == CheckOutcome::passed    ? "ok       "
                       : check.result == CheckOutcome::skipped ? "skipped  "
                                                               : "FAILED   ";
  auto name = check.name;
  name.resize(check_name_width, ' ');
  auto out = result + name + plain(check.detail) + "\n";
  if (!check.cause.empty())
    out.append(std::string_view(result).size() + check_name_width, ' ').append("likely cause: " + plain(check.cause) + "\n");
  return out;
}

std::string checks_json(const std::string& cluster, const std::vector<ClusterCheck>& checks) {
  Json out{{"cluster", cluster}, {"passed", true}, {"checks", Json::array()}};
  for (const auto& check : checks) {
    const auto* result = check.result == CheckOutcome::passed ? "Passed" : check.result == CheckOutcome::skipped ? "Skipped" : "Failed";
    out["checks"].push_back({{"name", check.name}, {"result", result}, {"detail", check.detail}});
    if (check.result != CheckOutcome::failed) continue;
    out["checks"].back()["likelyCause"] = check.cause;
    out["passed"] = false;
  }
  return out.dump(2, ' ', false, Json::error_handler_t::replace) + "\n";
}

}  // namespace endstate::kubectl
