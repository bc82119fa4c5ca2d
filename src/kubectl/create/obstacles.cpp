#include "src/kubectl/create/obstacles.hpp"

#include <map>

#include "controllers/cluster/addons/pattern.hpp"
#include "controllers/cluster/hosted/past/retained_data.hpp"
#include "controllers/common/host_selector.hpp"
#include "controllers/common/indexes.hpp"
#include "reconcile/json/untrusted.hpp"
#include "src/kubectl/objects/balancer.hpp"
#include "src/kubectl/objects/installation.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

using Obstacles = std::vector<std::string>;

constexpr std::size_t longest_addon_value = 1024;

// Returns the number of the meta cluster's nodes that take a pod without tolerations.
std::int64_t open_nodes(const std::vector<Json>& nodes) {
  return std::count_if(nodes.begin(), nodes.end(), [](const Json& node) {
    const auto& taints = dig_items(node, "spec.taints");
    return dig_text(dig_condition(node, "Ready"), "status") == "True" && dig(node, "spec.unschedulable") != true &&
           std::all_of(taints.begin(), taints.end(), [](const Json& t) { return dig_text(t, "effect") == "PreferNoSchedule"; });
  });
}

std::vector<UsedRange> used_ranges(const ClusterRequest& request, const MetaFacts& facts) {
  auto out = facts.service_ranges;
  for (const auto& node : facts.nodes.value_or(std::vector<Json>())) {
    const auto name = "the meta cluster's node " + dig_text(node, "metadata.name");
    for (const auto& range : dig_items(node, "spec.podCIDRs")) out.push_back({dig_text(range, ""), "the range of the pods on " + name});
    for (const auto& address : dig_items(node, "status.addresses"))
      out.push_back({range_of_address(dig_text(address, "address")), "the address of " + name});
  }
  for (const auto& host : facts.hosts.value_or(std::vector<Ref<v1alpha1::Host>>()))
    out.push_back({range_of_address(host->spec.address.str()), "the address of Host " + host->metadata.name.str()});
  out.push_back({range_of_address(dig_text(request.endpoint, "host")), "the address of --endpoint"});
  return out;
}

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
  if (!port.is_null() && port != k3s_api_port) return;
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
  if (is_silent(host)) return "silent";
  if (broken_hardware(host)) return "broken";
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

// Returns the existing Cluster's effective spec, also with the version and the workers of one that has neither field.
Json existing_spec(const MetaFacts& facts) {
  auto out = facts.effective_spec;
  const auto* version = stored_version(facts.control_planes, dig_text(out, "packageVersion.name"));
  if (!out.contains("kubernetesVersion"))
    out["kubernetesVersion"] =
        version != nullptr ? version->spec.kubernetes_version.str() : dig_text(facts.cluster, "status.controlPlane.version");
  const auto* listed = element_named(dig_items(out, "workers"), created_pool);
  auto pool = listed != nullptr ? *listed : dig(facts.set, "spec.template.spec");
  if (!pool.contains("replicas")) pool["replicas"] = dig(facts.set, "spec.replicas");
  out["workers"] = std::move(pool);
  return out;
}

bool has_all_of(const Json& found, const Json& wanted) {
  auto both = found;
  both.merge_patch(wanted);
  return both == found;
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

bool has_node_ports(const ClusterRequest& request, const MetaFacts& facts) {
  return request.args.expose == "NodePort" || (request.args.expose.empty() && facts.has_node_port_address == true);
}

Obstacles meta_obstacles(const ClusterRequest& request, const MetaFacts& facts) {
  const auto& args = request.args;
  Obstacles out;
  check_installation(request, facts, out);
  auto used = used_ranges(request, facts);
  if (facts.cluster.is_null()) {
    if (!facts.retained.empty() && !args.reuse_data)
      out.push_back(cluster::retained_text(request.name_space, args.name, facts.retained, "give --reuse-data"));
    if (facts.storage_classes) check_storage(args.storage_class, *facts.storage_classes, out);
    if (facts.nodes) check_etcd_nodes(args.etcd_replicas.value_or(args.control_plane_replicas.value_or(1)), *facts.nodes, out);
    if (facts.nodes && !has_node_ports(request, facts)) check_service_lb(request, *facts.nodes, out);
    if (args.expose == "NodePort" && !request.endpoint.contains("port") && facts.has_node_port_address == false)
      out.emplace_back(
          "--expose NodePort needs --endpoint HOST:PORT, unless `bootstrap` has made the meta cluster: a name or address that leads to its "
          "nodes, and a free node port, like api.example.com:30443");
    for (auto& line : range_conflicts({args.pod_cidr, args.service_cidr}, used)) out.push_back(std::move(line));
  }
  used.insert(used.end(), facts.balancer_ranges.begin(), facts.balancer_ranges.end());
  used.insert(used.end(), {{args.pod_cidr, "the range of the cluster's pods"}, {args.service_cidr, "the range of its Services"}});
  if (const auto conflict = balancer_conflict(args.load_balancer, used); !conflict.empty()) out.push_back("--load-balancer: " + conflict);
  if (facts.hosts) check_hosts(request, facts, *facts.hosts, out);
  return out;
}

Obstacles existing_differences(const Json& wanted, const MetaFacts& facts) {
  const auto name = dig_text(wanted, "metadata.name");
  if (const auto other = dig_text(facts.set, "spec.clusterName"); !other.empty() && other != name)
    return {"MachineSet " + dig_text(facts.set, "metadata.name") + " exists, and belongs to Cluster " + other + ": give another name"};
  if (facts.cluster.is_null()) return {};
  if (!dig(facts.cluster, "metadata.deletionTimestamp").is_null()) return {"Cluster " + name + " is being deleted: wait until it is gone"};
  auto spec = dig(wanted, "spec");
  spec["workers"] = Json(spec["workers"].at(0));
  spec["controlPlane"]["type"] = "Hosted";
  auto found = existing_spec(facts);
  if (!dig(found, "controlPlane").contains("type")) found["controlPlane"]["type"] = "Hosted";
  std::vector<std::string> differences;
  const auto compare = [&](const std::string& path, const Json& has, const Json& should, const std::string& flag) {
    if (!should.is_null() && !has_all_of(has, should))
      differences.push_back("spec." + path + " is " + (has.is_null() ? "none" : has.dump()) + ", not " + should.dump() + " (" + flag + ")");
  };
  for (const auto& [path, flag] : std::initializer_list<FlagOfField>{{"controlPlane.type", "it isn't from this command"},
                                                                     {"kubernetesVersion", "--kubernetes"},
                                                                     {"packageVersion", "the catalog's flags"},
                                                                     {"expectedNodes", "--expected-nodes"},
                                                                     {"workers.replicas", "--workers"},
                                                                     {"workers.hostSelector", "--host-selector"},
                                                                     {"controlPlane.exposure.type", "--expose"},
                                                                     {"controlPlane.endpoint", "--endpoint"},
                                                                     {"controlPlane.tunnel.port", "--tunnel-port"},
                                                                     {"controlPlane.replicas", "--control-plane-replicas"},
                                                                     {"controlPlane.etcd.replicas", "--etcd-replicas"},
                                                                     {"controlPlane.etcd.storage.storageClassName", "--storage-class"},
                                                                     {"clusterNetwork.pods.cidrBlocks", "--pod-cidr"},
                                                                     {"clusterNetwork.services.cidrBlocks", "--service-cidr"},
                                                                     {"controlPlane.audit", "--audit"},
                                                                     {"controlPlane.authentication", "--oidc-issuer"}})
    compare(path, dig(found, path), dig(spec, path), flag);
  for (const auto& addon : dig_items(spec, "addons")) {
    const auto* has = element_named(dig_items(found, "addons"), dig_text(addon, "name"));
    compare("addons", has != nullptr ? *has : Json(), addon, "--addon, --set, --local-storage, --load-balancer");
  }
  if (differences.empty()) return {};
  return {"Cluster " + name + " exists, and differs: " + join_with(differences, "; ") +
          ". Give the flags that it was made with, or another name; to change it, use kubectl edit"};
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
