#include "src/kubectl/kubeadm/inspection.hpp"

#include <algorithm>

#include "controllers/common/minor.hpp"
#include "reconcile/json/bounds.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/parse/yaml.hpp"

namespace endstate::kubectl {
namespace {

constexpr int deepest_kubelet_config = 32;
constexpr std::size_t most_shown_edits = 12;

// Returns the first word that looks like a version, without its "v"; "" if there is none.
std::string version_word(const std::string& text) {
  for (auto word : split_at(text, ' ')) {
    if (word.starts_with('v')) word.erase(0, 1);
    if (word.size() < 40 && reconcile::matches_pattern("^[0-9]+[.][0-9]+[A-Za-z0-9.+~_-]*[A-Za-z0-9]$", word)) return word;
  }
  return {};
}

bool is_plain_path(const std::string& path) {
  return path.size() < 200 && reconcile::matches_pattern("^(/[A-Za-z0-9_][A-Za-z0-9._-]*)+$", path);
}

void judge_kubelet_config(const HostFacts& facts, const KubeadmCluster& cluster, FoundNode& out) {
  const auto json = reconcile::yaml_config_to_json(fact_of(facts, "kubelet_config"));
  const auto config = reconcile::parse_untrusted(json.value_or("null"), deepest_kubelet_config);
  if (!config.is_object()) return out.refusals.push_back("/var/lib/kubelet/config.yaml can't be read");
  out.kubelet_patch = merge_difference(cluster.kubelet_config, config);
  if (config.value("healthzPort", Json(10'248)) != 10'248 ||
      !std::ranges::count(std::vector<Json>{"127.0.0.1", "0.0.0.0"}, config.value("healthzBindAddress", Json("127.0.0.1"))))
    out.refusals.emplace_back("its kubelet doesn't report its health at 127.0.0.1:10248, where endstate looks");
  if (dig(config, "serverTLSBootstrap") == true && dig_items(out.node, "status.addresses").size() > 2)
    out.refusals.emplace_back("its kubelet asks for a certificate for several addresses (serverTLSBootstrap), and endstate approves one");
}

void judge_kubelet(const HostFacts& facts, const KubeadmCluster& cluster, FoundNode& out) {
  const auto command = split_at(fact_of(facts, "kubelet_command"), '\n');
  if (command.empty()) return out.refusals.push_back("kubelet.service doesn't run");
  out.kubelet_path = command.front();
  out.kubelet_version = version_word(fact_of(facts, "kubelet_version"));
  if (!facts.contains("joined") || std::ranges::count(command, "--kubeconfig=/etc/kubernetes/kubelet.conf") == 0 ||
      std::ranges::count(command, "--config=/var/lib/kubelet/config.yaml") == 0)
    return out.refusals.push_back("its kubelet doesn't use kubeadm's files, /etc/kubernetes/kubelet.conf and /var/lib/kubelet/config.yaml");
  if (!is_plain_path(out.kubelet_path) || out.kubelet_version.empty())
    out.refusals.push_back("kubelet.service runs " + out.kubelet_path + ", which is no kubelet at a plain absolute path");
  judge_kubelet_config(facts, cluster, out);
}

void judge_runtime(const HostFacts& facts, FoundNode& out) {
  const auto told = dig_text(out.node, "status.nodeInfo.containerRuntimeVersion");
  const auto name = told.substr(0, told.find(':'));
  out.runtime = name == "cri-o" ? "crio" : name;
  out.runtime_version = version_word(told.substr(told.rfind('/') + 1));
  if (out.runtime_version.empty()) out.runtime_version = "0";
  const auto units = split_at(fact_of(facts, "runtimes"), '\n');
  if (std::ranges::count(units, out.runtime) == 0)
    out.refusals.push_back("its container runtime (" + told + ") doesn't run as containerd.service or crio.service");
}

void judge_member(const HostFacts& facts, FoundNode& out) {
  if (!facts.contains("server_version")) return out.refusals.push_back("it lacks kubeadm's static pods of the API server and etcd");
  out.kubeadm_version = version_word(fact_of(facts, "server_version"));
  out.port = fact_of(facts, "port");
  out.keys = fact_of(facts, "keys") + "\n";
  out.static_pods = fact_of(facts, "static_pods");
  if (out.kubeadm_version.empty() || !reconcile::matches_pattern("^[0-9]{1,5}$", out.port))
    out.refusals.emplace_back("the version or the port of its API server can't be read from the manifest");
  if (!facts.contains("curl")) out.refusals.emplace_back("a member needs curl: install it");
  for (const std::string key : {"ca.key", "sa.key", "front-proxy-ca.key", "etcd/ca.key"})
    if (out.keys.find(" /etc/kubernetes/pki/" + key + " ") == std::string::npos)
      out.refusals.push_back("it lacks /etc/kubernetes/pki/" + key + ", so no certificate can be renewed there");
  auto edits = split_at(fact_of(facts, "edits"), '\n');
  if (edits.size() > most_shown_edits) edits.resize(most_shown_edits);
  if (!edits.empty())
    out.refusals.push_back(
        "its manifests (>) aren't what kubeadm makes (<), and an upgrade would lose that. Put it into the ConfigMap kubeadm-config, or "
        "give --patches:\n    " +
        join_with(edits, "\n    "));
}

}  // namespace

std::string address_of_node(const Json& node) {
  for (const auto& address : dig_items(node, "status.addresses"))
    if (auto text = dig_text(address, "address"); dig_text(address, "type") == "InternalIP" && text.find(':') == std::string::npos)
      return text;
  return {};
}

bool is_control_plane_node(const Json& node) { return dig(node, "metadata.labels").contains("node-role.kubernetes.io/control-plane"); }

FoundNode judge_node(const Json& node, const HostFacts& facts, const KubeadmCluster& cluster) {
  FoundNode out{.node = node, .is_member = is_control_plane_node(node)};
  if (fact_of(facts, "boot_id") != dig_text(node, "status.nodeInfo.bootID") ||
      fact_of(facts, "machine_id") != dig_text(node, "status.nodeInfo.machineID")) {
    out.refusals.push_back("ssh reaches another machine at " + address_of_node(node) + " than the one that reports as this Node");
    return out;
  }
  if (dig_text(dig_condition(node, "Ready"), "status") != "True") out.refusals.emplace_back("its Node isn't Ready");
  judge_kubelet(facts, cluster, out);
  judge_runtime(facts, out);
  out.kubeadm_path = fact_of(facts, "kubeadm_path");
  out.kubeadm_version = version_word(fact_of(facts, "kubeadm_version"));
  if (!is_plain_path(out.kubeadm_path) || out.kubeadm_version.empty())
    out.refusals.emplace_back("there is no program kubeadm in root's PATH");
  else if (cluster::minor_of(out.kubeadm_version) < cluster::minor_of("1.31"))
    out.refusals.push_back("its kubeadm is " + out.kubeadm_version + ", and endstate needs 1.31 or later");
  else if (out.is_member)
    judge_member(facts, out);
  else if (facts.contains("member"))
    out.refusals.emplace_back("it runs an API server, but its Node lacks the label node-role.kubernetes.io/control-plane");
  return out;
}

std::vector<std::string> control_plane_refusals(const KubeadmCluster& cluster, std::size_t members) {
  std::vector<std::string> out;
  const std::string otherwise = "; without --control-plane, only the workers are adopted";
  if (!dig(cluster.config, "etcd.external").is_null()) out.push_back("the cluster's etcd is external" + otherwise);
  if (dig_text(cluster.config, "controlPlaneEndpoint").empty())
    out.push_back("the cluster has no controlPlaneEndpoint, so no member could ever be replaced" + otherwise);
  if (dig_text(cluster.config, "certificatesDir") != "/etc/kubernetes/pki")
    out.push_back("its certificatesDir isn't /etc/kubernetes/pki" + otherwise);
  if (members % 2 == 0 || members > 5)
    out.push_back("the control plane has " + std::to_string(members) + " nodes, and etcd needs 1, 3 or 5" + otherwise);
  return out;
}

std::vector<std::string> extra_volumes(const Json& config) {
  std::vector<std::string> out;
  for (const std::string component : {"apiServer", "controllerManager", "scheduler"})
    for (const auto& volume : dig_items(config, component + ".extraVolumes"))
      if (auto path = dig_text(volume, "hostPath"); dig(volume, "readOnly") == true || path.starts_with("/etc/"))
        out.push_back(std::move(path));
  return out;
}

Json merge_difference(const Json& from, const Json& to) {
  Json out;
  for (const auto& item : from.items())
    if (!to.contains(item.key())) out[item.key()] = nullptr;
  for (const auto& item : to.items()) {
    const auto before = from.find(item.key());
    if (before != from.end() && *before == item.value()) continue;
    out[item.key()] =
        before != from.end() && before->is_object() && item.value().is_object() ? merge_difference(*before, item.value()) : item.value();
  }
  return out;
}

}  // namespace endstate::kubectl
