#include "src/kubectl/create/cluster_objects.hpp"

#include <set>

#include "apis/v1alpha1/api_server.hpp"
#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/json/untrusted.hpp"
#include "reconcile/parse/yaml.hpp"
#include "src/kubectl/catalog/embedded.hpp"
#include "src/kubectl/catalog/templates.hpp"
#include "src/kubectl/create/size.hpp"
#include "src/kubectl/hosts/bundle.hpp"
#include "src/kubectl/objects/installation.hpp"

namespace endstate::kubectl {
namespace {

constexpr std::int64_t available_replicas = 3;

std::string first_cidr_block(const Json& cluster, const std::string& which) {
  const auto& blocks = dig_items(cluster, "spec.clusterNetwork." + which + ".cidrBlocks");
  return blocks.empty() ? "" : dig_text(blocks.front(), "");
}

std::int64_t replicas_at(const Json& cluster, const char* path) {
  const auto& number = dig(cluster, path);
  return number.is_number_integer() ? number.get<std::int64_t>() : available_replicas;
}

// A Machine waits for the pods of an add-on only if it lists the condition that they report.
Json addon_readiness_gates(const ClusterRequest& request, const Json& package) {
  Json out;
  for (const auto& addon : dig_items(package, "spec.addons")) {
    if (is_switched_off(request.addons, dig_text(addon, "name"))) continue;
    for (const auto& text : reconcile::yaml_documents_to_json(dig_text(addon, "manifest")).value_or(std::vector<std::string>())) {
      const auto object = Json::parse(text, nullptr, false);
      const auto gate = reconcile::text_at(dig(object, "spec.template.metadata.labels"), v1alpha1::label::readiness_gate);
      const Json entry{{"conditionType", gate}};
      if (!gate.empty() && std::find(out.begin(), out.end(), entry) == out.end()) out.push_back(entry);
    }
  }
  return out;
}

void set_unless_null(Json& object, const char* key, const Json& value) {
  if (!value.is_null()) object[key] = value;
}

// Kubernetes' own taints, such as that of a cordon, pass.
bool is_meant_for_pods(const Json& node) {
  return std::ranges::all_of(dig_items(node, "spec.taints"), [](const Json& t) {
    return dig_text(t, "effect") == "PreferNoSchedule" || dig_text(t, "key").starts_with("node.kubernetes.io/");
  });
}

}  // namespace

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

ClusterChoices cluster_choices(const ClusterRequest& request, const MetaFacts& facts) {
  const auto& args = request.args;
  ClusterChoices out{.ranges = {args.pod_cidr, args.service_cidr}};
  out.encryption =
      facts.cluster.is_null() && !args.encryption ? Json{{"enabled", false}} : dig(facts.cluster, "spec.controlPlane.encryption");
  out.stored_spec = dig(facts.cluster, "spec");
  out.audit = dig(facts.cluster, "spec.controlPlane.audit");
  if (args.audit && out.audit.is_null()) out.audit = Json::object();
  out.authentication = dig(facts.cluster, "spec.controlPlane.authentication");
  if (!request.authentication.empty()) out.authentication["configRef"]["name"] = args.name + "-authentication";
  if (facts.cluster.is_null()) {
    out.ranges = chosen_ranges(out.ranges, args.nodes(), used_ranges(request, facts));
    const bool is_small = facts.nodes && std::ranges::count_if(*facts.nodes, is_meant_for_pods) < available_replicas;
    out.replicas = args.control_plane_replicas.value_or(is_small ? 1 : available_replicas);
    out.etcd_members = args.etcd_replicas.value_or(out.replicas);
    // A kubelet evicts no critical pod when its disk fills. Others than bootstrap's meta clusters may have a quota for these.
    if (facts.has_priority_class)
      out.priority_class = is_bootstrapped(facts.operator_deployment.value_or(Json())) ? "system-cluster-critical" : plane_priority_class;
    return out;
  }
  if (out.ranges.pods.empty()) out.ranges.pods = first_cidr_block(facts.cluster, "pods");
  if (out.ranges.services.empty()) out.ranges.services = first_cidr_block(facts.cluster, "services");
  out.replicas = args.control_plane_replicas.value_or(replicas_at(facts.cluster, "spec.controlPlane.replicas"));
  out.etcd_members =
      args.etcd_replicas.value_or(args.control_plane_replicas.value_or(replicas_at(facts.cluster, "spec.controlPlane.etcd.replicas")));
  return out;
}

std::vector<std::string> wanted_architectures(const ClusterRequest& request, const MetaFacts& facts) {
  if (!request.args.source.archs.empty()) return request.args.source.archs;
  std::set<std::string> out;
  for (const auto& host : facts.hosts.value_or(std::vector<Ref<v1alpha1::Host>>()))
    out.insert(host->metadata.labels.get(architecture_label) == "arm64" ? "arm64" : "amd64");
  if (out.empty()) out.insert("amd64");
  return {out.begin(), out.end()};
}

const StoredRelease* usable_release(const ClusterRequest& request, const MetaFacts& facts) {
  const auto& source = request.args.source;
  const bool says_source = kubectl::says_source(source);
  const auto archs = wanted_architectures(request, facts);
  const auto wanted = source_of(source, archs);
  const StoredRelease* out = nullptr;
  for (const auto& release : facts.releases) {
    if (!release.complete || release.version != source.version) continue;
    auto own = split_at(flag_in_source(release.source, "--arch"), ',');
    if (own.empty()) own = archs;
    if (dig(release.packages.cluster, "metadata.name") == dig(facts.cluster, "spec.packageVersion.name") &&
        (!says_source || !source.lock.empty() || release.source == (source.archs.empty() ? source_of(source, own) : wanted)))
      return &release;
    // The default says nothing of Hosts without the label.
    const bool fits_hosts = archs == std::vector<std::string>{"amd64"} || std::ranges::includes(own, archs);
    if (out == nullptr && source.lock.empty() && (says_source ? release.source == wanted : fits_hosts)) out = &release;
  }
  return out;
}

std::vector<Json> ClusterObjects::all() const {
  std::vector<Json> out{budget, cluster, set, policy};
  if (!authentication.is_null()) out.insert(out.begin(), authentication);
  return out;
}

ClusterObjects cluster_templates(const std::string& name, const std::string& name_space) {
  const TemplateValues values{
      {"name", name}, {"namespace", name_space}, {"budget", name + "-" + reconcile::hash_of(name_space + "/" + name)}};
  auto documents = template_documents(catalog_cluster_yaml());
  for (auto& document : documents) document = filled(document, values);
  return {documents.at(0), documents.at(1), documents.at(2), documents.at(3)};
}

ClusterObjects cluster_objects(const ClusterRequest& request, const ClusterChoices& choices, const CatalogPackages& packages) {
  const auto& args = request.args;
  auto out = cluster_templates(args.name, request.name_space);

  if (args.reuse_data) out.cluster["metadata"]["annotations"][std::string(v1alpha1::annotation::reuse_data)] = "true";
  auto& spec = out.cluster["spec"];
  spec["packageVersion"]["name"] = dig_text(packages.cluster, "metadata.name");
  if (!choices.ranges.pods.empty()) spec["clusterNetwork"]["pods"]["cidrBlocks"].push_back(choices.ranges.pods);
  if (!choices.ranges.services.empty()) spec["clusterNetwork"]["services"]["cidrBlocks"].push_back(choices.ranges.services);
  set_unless_null(spec, "addons", request.addons);
  auto& plane = spec["controlPlane"];
  plane["replicas"] = choices.replicas;
  plane["etcd"]["replicas"] = choices.etcd_members;
  if (!args.storage_class.empty()) plane["etcd"]["storage"]["storageClassName"] = args.storage_class;
  if (!choices.priority_class.empty()) plane["placement"]["priorityClassName"] = choices.priority_class;
  plane["exposure"]["type"] = args.expose;
  plane["tunnel"] = request.tunnel;
  set_unless_null(plane, "endpoint", request.endpoint);
  set_unless_null(plane, "encryption", choices.encryption);
  set_unless_null(plane, "audit", choices.audit);
  set_unless_null(plane, "authentication", choices.authentication);
  size_cluster(spec, args.nodes(), packages.cluster, choices.stored_spec);
  if (!request.authentication.empty()) {
    out.authentication = {{"apiVersion", "v1"}, {"kind", "ConfigMap"}};
    out.authentication["metadata"] = {{"name", dig_text(choices.authentication, "configRef.name")}, {"namespace", request.name_space}};
    out.authentication["data"][std::string(v1alpha1::authentication_key)] = request.authentication;
  }

  out.set["spec"]["replicas"] = args.workers;
  auto& machine = out.set["spec"]["template"]["spec"];
  machine["packages"] = packages.slots();
  set_unless_null(machine, "readinessGates", addon_readiness_gates(request, packages.cluster));
  set_unless_null(machine, "hostSelector", request.host_selector);
  return out;
}

}  // namespace endstate::kubectl
