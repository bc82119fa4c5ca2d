#include "src/kubectl/create/obstacles.hpp"

#include <map>

#include "controllers/cluster/addons/pattern.hpp"
#include "controllers/cluster/hosted/past/retained_data.hpp"
#include "controllers/common/host_selector.hpp"
#include "controllers/common/indexes.hpp"
#include "reconcile/json/untrusted.hpp"
#include "src/kubectl/create/balancer.hpp"
#include "src/kubectl/objects/installation.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

using Obstacles = std::vector<std::string>;

constexpr std::size_t longest_addon_value = 1024;

void check_installation(const ClusterRequest& request, const MetaFacts& facts, Obstacles& out) {
  if (facts.installed == false)
    out.emplace_back(
        "endstate isn't installed in this cluster: install its chart with --set hostedControlPlanes.enabled=true, or select "
        "the meta cluster with --context");
  if (facts.hosts_control_planes == false)
    out.emplace_back(
        "endstate is installed without hosted control planes: run helm upgrade with --reuse-values --set "
        "hostedControlPlanes.enabled=true");
  if (facts.has_namespace == false)
    out.push_back("the namespace " + request.name_space + " doesn't exist, or is being deleted: select that of your Hosts with -n");
  if (!facts.operator_deployment) return;
  const auto allowed = operator_argument(*facts.operator_deployment, "--control-plane-exposure-types=");
  if (allowed && allowed->find(request.args.expose) == std::string::npos)
    out.push_back("this installation doesn't allow --expose " + request.args.expose +
                  ": choose the other type, or add it to the chart's value hostedControlPlanes.exposure.types");
}

void check_storage(const std::string& wanted, const std::vector<Json>& classes, Obstacles& out) {
  std::vector<std::string> names;
  for (const auto& storage_class : classes) {
    names.push_back(dig_text(storage_class, "metadata.name"));
    const auto& notes = dig(storage_class, "metadata.annotations");
    const bool is_default = reconcile::text_at(notes, "storageclass.kubernetes.io/is-default-class") == "true" ||
                            reconcile::text_at(notes, "storageclass.beta.kubernetes.io/is-default-class") == "true";
    if (wanted.empty() ? is_default : wanted == names.back()) return;
  }
  if (names.empty())
    out.emplace_back(
        "the meta cluster has no StorageClass for the volumes of etcd: install a provisioner of volumes, such as a CSI driver");
  else
    out.push_back((wanted.empty() ? "the meta cluster has no default StorageClass" : "there is no StorageClass " + wanted) +
                  ": choose one for the volumes of etcd with --storage-class: " + join_with(names, ", "));
}

void check_etcd_nodes(std::int64_t members, const std::vector<Json>& nodes, Obstacles& out) {
  const auto open = open_nodes(nodes);
  if (open >= members) return;
  out.push_back("etcd needs " + counted(members, "node") + " of the meta cluster, one for each member, and " + std::to_string(open) +
                " of " + std::to_string(nodes.size()) + " are Ready and free of taints: uncordon or add nodes" +
                (open > 0 ? ", or give --control-plane-replicas 1 --etcd-replicas 1" : ", or remove a taint"));
}

// k3s' own load balancer takes each port of a Service on each node. On a server that would be the port of the meta cluster's own API.
void check_service_lb(const ClusterRequest& request, const std::vector<Json>& nodes, Obstacles& out) {
  constexpr int k3s_api_port = 6443;
  const auto is_k3s = [](const Json& node) { return dig_text(node, "status.nodeInfo.kubeletVersion").find("+k3s") != std::string::npos; };
  const auto disables_it = [](const Json& node) {
    return reconcile::text_at(dig(node, "metadata.annotations"), "k3s.io/node-args").find("servicelb") != std::string::npos;
  };
  const auto& port = dig(request.endpoint, "port");
  if (request.args.expose != "LoadBalancer" || (!port.is_null() && port != k3s_api_port)) return;
  if (std::ranges::any_of(nodes, is_k3s) && std::ranges::none_of(nodes, disables_it))
    out.emplace_back(
        "the meta cluster is k3s, whose load balancer would take port 6443 from its own API server: give --expose NodePort --endpoint "
        "HOST:30443, or an --endpoint HOST:PORT and a --tunnel-port that nothing else there uses");
}

const char* why_not_claimable(const v1alpha1::Host& host) {
  if (host.spec.consumer_ref) return "in use";
  if (is_in_maintenance(host)) return "in maintenance";
  if (is_quarantined(host)) return "in quarantine";
  if (host.metadata.deleting()) return "being deleted";
  return host.status.phase == v1alpha1::HostPhase::failed ? "failed" : "not enrolled";
}

void check_hosts(const ClusterRequest& request, const MetaFacts& facts, const std::vector<Ref<v1alpha1::Host>>& hosts, Obstacles& out) {
  std::optional<v1alpha1::LabelSelector> selector;
  if (reconcile::Pool pool; !request.host_selector.is_null())
    selector = reconcile::decode<v1alpha1::LabelSelector>(request.host_selector.dump(), pool).value();
  std::int64_t usable = 0;
  std::map<std::string, std::vector<reconcile::Text>> others;
  for (const auto& host : hosts) {
    const auto& user = host->spec.consumer_ref;
    const bool is_own = user && std::any_of(facts.machines.begin(), facts.machines.end(),
                                            [&](const Json& machine) { return user->uid == identity_in(machine); });
    if (is_own || (selects(selector, *host) && claimable(*host)))
      ++usable;
    else
      others[selects(selector, *host) ? why_not_claimable(*host) : "not selected by --host-selector"].push_back(host->metadata.name);
  }
  if (usable >= request.args.workers) return;
  auto line = "--workers " + std::to_string(request.args.workers) + " needs as many free Hosts, and the namespace " + request.name_space +
              " has " + std::to_string(usable);
  for (const auto& [why, names] : others) line.append("; ").append(why).append(": ").append(some_of(names, 5));
  line +=
      others.contains("not enrolled") ? ". Run `kubectl endstate enrol --all --ssh`" : ". Add some with `kubectl endstate hosts import`";
  out.push_back(line + (selector ? ", change --host-selector" : "") + ", or lower --workers");
}

struct FlagOfField {
  const char *path, *flag;
};

void compare_existing(const Json& wanted, const Json& found, std::initializer_list<FlagOfField> fields, Obstacles& out) {
  if (found.is_null()) return;
  const auto what = dig_text(wanted, "kind") + " " + dig_text(wanted, "metadata.name");
  if (!dig(found, "metadata.deletionTimestamp").is_null()) return out.push_back(what + " is being deleted: wait until it is gone");
  const auto shown = [](const Json& value) { return value.is_null() ? "none" : value.dump(); };
  std::vector<std::string> differences;
  for (const auto& [path, flag] : fields)
    if (dig(wanted, path) != dig(found, path))
      differences.push_back(std::string(path) + " is " + shown(dig(found, path)) + ", not " + shown(dig(wanted, path)) + " (" + flag + ")");
  if (!differences.empty())
    out.push_back(what + " exists, and differs: " + join_with(differences, "; ") +
                  ". Give the flags that it was made with, or another name; to change it, use kubectl edit");
}

std::string names_of_elements(const Json& list) {
  std::vector<std::string> names;
  for (const auto& item : list) names.push_back(dig_text(item, "name"));
  return names.empty() ? "none" : join_with(names, ", ");
}

// Returns "" if the add-on takes the value.
std::string addon_value_fault(const Json& addon, const std::string& name, const std::string& text) {
  const auto* value = element_named(dig_items(addon, "values"), name);
  if (value == nullptr) return "there is no such value; the add-on has " + names_of_elements(dig_items(addon, "values"));
  if (text.size() > longest_addon_value) return "it may have at most " + std::to_string(longest_addon_value) + " bytes";
  const auto pattern = dig_text(*value, "pattern");
  if (pattern.empty() || addons::matches_pattern(pattern, text).value_or(true)) return {};  // the operator reports a wrong pattern
  return "'" + text + "' doesn't match " + pattern + ". " + dig_text(*value, "description");
}

}  // namespace

Obstacles meta_obstacles(const ClusterRequest& request, const ClusterChoices& choices, const MetaFacts& facts) {
  Obstacles out;
  check_installation(request, facts, out);
  if (facts.cluster.is_null()) {
    if (!facts.retained.empty() && !request.args.reuse_data)
      out.push_back(cluster::retained_text(request.name_space, request.args.name, facts.retained, "give --reuse-data"));
    if (facts.storage_classes) check_storage(request.args.storage_class, *facts.storage_classes, out);
    if (facts.nodes) check_etcd_nodes(choices.etcd_members, *facts.nodes, out);
    if (facts.nodes) check_service_lb(request, *facts.nodes, out);
    for (auto& line : range_conflicts(choices.ranges, used_ranges(request, facts))) out.push_back(std::move(line));
  } else {
    for (auto& line : wrong_ranges(choices.ranges, request.args.nodes())) out.push_back(std::move(line));
  }
  auto used = used_ranges(request, facts);
  used.insert(used.end(), facts.balancer_ranges.begin(), facts.balancer_ranges.end());
  used.insert(used.end(),
              {{choices.ranges.pods, "the range of the cluster's pods"}, {choices.ranges.services, "the range of its Services"}});
  if (const auto conflict = balancer_conflict(request.args.load_balancer, used); !conflict.empty())
    out.push_back("--load-balancer: " + conflict);
  if (facts.hosts) check_hosts(request, facts, *facts.hosts, out);
  return out;
}

Obstacles existing_differences(const ClusterObjects& wanted, const MetaFacts& facts) {
  Obstacles out;
  compare_existing(wanted.cluster, facts.cluster,
                   {{"spec.controlPlane.type", "it isn't from this command"},
                    {"spec.packageVersion.name", "--kubernetes, or the catalog's flags"},
                    {"spec.controlPlane.exposure.type", "--expose"},
                    {"spec.controlPlane.endpoint.host", "--endpoint"},
                    {"spec.controlPlane.endpoint.port", "--endpoint"},
                    {"spec.controlPlane.tunnel.port", "--tunnel-port"},
                    {"spec.controlPlane.replicas", "--control-plane-replicas"},
                    {"spec.controlPlane.etcd.replicas", "--etcd-replicas"},
                    {"spec.controlPlane.etcd.storage.storageClassName", "--storage-class"},
                    {"spec.clusterNetwork.pods.cidrBlocks", "--pod-cidr"},
                    {"spec.clusterNetwork.services.cidrBlocks", "--service-cidr"},
                    {"spec.controlPlane.audit", "--audit"},
                    {"spec.controlPlane.authentication.configRef.name", "--oidc-issuer"},
                    {"spec.addons", "--addon, --set, --local-storage, --load-balancer"}},
                   out);
  compare_existing(wanted.set, facts.set,
                   {{"spec.clusterName", "it belongs to another cluster"},
                    {"spec.replicas", "--workers; kubectl scale changes it"},
                    {"spec.template.spec.hostSelector", "--host-selector"}},
                   out);
  return out;
}

Obstacles wrong_addons(const Json& cluster_addons, const Json& package) {
  Obstacles out;
  const auto& known = dig_items(package, "spec.addons");
  for (const auto& setting : cluster_addons) {
    const auto name = dig_text(setting, "name");
    const auto* addon = element_named(known, name);
    if (addon == nullptr) {
      out.push_back("there is no add-on " + name + ": --addon and --set take " + names_of_elements(known));
      continue;
    }
    for (const auto& value : dig(setting, "values").items())
      if (const auto fault = addon_value_fault(*addon, value.key(), dig_text(value.value(), "")); !fault.empty())
        out.push_back(std::string("--set ").append(name).append(".").append(value.key()).append(": ").append(fault));
  }
  return out;
}

}  // namespace endstate::kubectl
