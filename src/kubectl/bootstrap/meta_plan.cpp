#include "src/kubectl/bootstrap/meta_plan.hpp"

#include <algorithm>
#include <regex>
#include <set>

#include "controllers/common/network.hpp"
#include "controllers/model/kubeadm_layout.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/parse/yaml.hpp"
#include "src/catalog/kubeadm_packages.hpp"
#include "src/catalog/templates.hpp"
#include "src/kubectl/bootstrap/embedded.hpp"
#include "src/kubectl/helm/values.hpp"
#include "src/kubectl/inventory/import.hpp"
#include "src/kubectl/kubeadm/members.hpp"
#include "src/kubectl/objects/calls.hpp"

namespace endstate::kubectl {
namespace {

enum BootstrapTemplate : std::uint8_t { of_tools, of_image, of_address };

bool is_ipv4(const std::string& address) { return address.find(':') == std::string::npos && canonical_address(address) == address; }

void sort_hosts(const std::vector<InventoryHost>& hosts, MetaRequest& out, std::vector<std::string>& wrong) {
  std::set<std::string> named;
  for (const auto& [names, into] : {std::pair{&out.args.members, &out.members}, {&out.args.spares, &out.spares}})
    for (const auto& name : *names) {
      const auto host = std::ranges::find(hosts, name, &InventoryHost::name);
      if (!named.insert(name).second)
        wrong.push_back("--meta and --spare name " + name + " twice");
      else if (host == hosts.end())
        wrong.push_back(out.args.inventory + " has no host " + name);
      else if (!is_ipv4(host->address))
        wrong.push_back("host " + name + " needs an IPv4 address, not " + host->address);
      else
        into->push_back(*host);
    }
  for (const auto& host : hosts)
    if (!named.contains(host.name)) out.others.push_back(host);
}

void choose_addresses(const std::vector<InventoryHost>& hosts, MetaRequest& out, std::vector<std::string>& wrong) {
  const auto& args = out.args;
  out.address = !args.address.empty() || out.members.empty() ? args.address : out.members.front().address;
  if (!args.address.empty() && !(is_ipv4(args.address) && is_global_unicast(args.address)))
    wrong.push_back("--address: give an IPv4 address without a port, like 10.0.0.10, not '" + args.address + "'");
  std::vector<UsedRange> used{{range_of_address(out.address), "--address"}};
  for (const auto& host : hosts) {
    if (host.address == args.address) wrong.push_back("--address: host " + host.name + " has " + args.address + "; give a free one");
    used.push_back({range_of_address(host.address), "the address of host " + host.name});
  }
  constexpr std::int64_t room_for_nodes = 16;
  auto faults = wrong_ranges({args.pod_cidr, args.service_cidr}, room_for_nodes);
  if (faults.empty()) {
    out.ranges = chosen_ranges({args.pod_cidr, args.service_cidr}, room_for_nodes, used);
    faults = range_conflicts(out.ranges, used);
    if (out.ranges.pods.empty() || out.ranges.services.empty())
      faults.emplace_back("no private range is free: give --pod-cidr and --service-cidr");
  }
  wrong.insert(wrong.end(), faults.begin(), faults.end());
}

void read_own_config(std::string_view text, MetaRequest& out, std::vector<std::string>& wrong) {
  const auto documents = reconcile::yaml_documents_to_json(text);
  if (!documents) return wrong.push_back("--kubeadm-config: " + documents.error().message);
  const auto ours = template_documents(bootstrap_kubeadm_yaml());
  for (const auto& document : *documents) {
    auto given = Json::parse(document, nullptr, false);
    if (given.is_null()) continue;
    const auto is_same = [&](const Json& our) {
      return dig(our, "kind") == dig(given, "kind") && dig(our, "apiVersion") == dig(given, "apiVersion");
    };
    if (std::ranges::none_of(ours, is_same))
      wrong.push_back("--kubeadm-config: '" + dig_text(given, "apiVersion") + " " + dig_text(given, "kind") +
                      "' is no InitConfiguration or ClusterConfiguration of v1beta4, KubeletConfiguration or KubeProxyConfiguration");
    for (const std::string field : {"kubernetesVersion", "controlPlaneEndpoint", "networking.podSubnet", "networking.serviceSubnet",
                                    "etcd.external", "certificatesDir", "localAPIEndpoint", "nodeRegistration", "patches"})
      if (!dig(given, field).is_null()) wrong.push_back("--kubeadm-config: leave out " + field + ", which bootstrap decides");
    out.own_config.push_back(std::move(given));
  }
}

// Lists are joined, so that a user's extraArgs don't drop the encryption.
void merge_into(Json& ours, const Json& given) {
  if (ours.is_array() && given.is_array())
    ours.insert(ours.end(), given.begin(), given.end());
  else if (ours.is_object() && given.is_object())
    for (const auto& item : given.items()) merge_into(ours[item.key()], item.value());
  else if (!given.is_null())
    ours = given;
}

// An API server reads only one such file, so the user's takes the place of ours.
void drop_our_admission(Json& ours, const Json& given) {
  constexpr const char* flag = "admission-control-config-file";
  if (element_named(dig_items(given, "apiServer.extraArgs"), flag) == nullptr) return;
  auto& flags = ours["apiServer"]["extraArgs"];
  const auto found = std::find_if(flags.begin(), flags.end(), [&](const Json& one) { return dig_text(one, "name") == flag; });
  if (found != flags.end()) flags.erase(found);
}

// No other cluster shares the package, so a restore of those finds none of its packages with another identity.
Json only_for_meta(Json package) {
  package["metadata"]["name"] = meta_package_prefix + dig_text(package, "metadata.name");
  return package;
}

}  // namespace

reconcile::Result<MetaRequest> read_meta_request(const BootstrapArgs& args, const std::vector<InventoryHost>& hosts,
                                                 std::string_view kubeadm_config) {
  MetaRequest out{args};
  std::vector<std::string> wrong;
  sort_hosts(hosts, out, wrong);
  choose_addresses(hosts, out, wrong);
  read_own_config(kubeadm_config, out, wrong);
  if (!wrong.empty()) return reconcile::fail(reconcile::Code::invalid, join_with(wrong, "\n"));
  return out;
}

std::vector<Json> init_configuration(const MetaRequest& request, const InventoryHost& first) {
  const TemplateValues values{{"name", first.name},
                              {"address", first.address},
                              {"version", request.args.source.version},
                              {"endpoint", request.endpoint()},
                              {"pods", request.ranges.pods},
                              {"services", request.ranges.services}};
  auto out = template_documents(bootstrap_kubeadm_yaml());
  for (auto& document : out) document = filled(document, values);
  if (!request.args.source.registry.empty()) {
    const auto repository = image_name("-/coredns:-", request.args.source.registry).repository();
    out.at(1)["imageRepository"] = repository.substr(0, repository.rfind('/'));
    out.at(1)["dns"]["imageRepository"] = repository;
  }
  for (const auto& given : request.own_config) drop_our_admission(out.at(1), given);
  for (auto& document : out)
    for (const auto& given : request.own_config)
      if (dig(given, "kind") == dig(document, "kind")) merge_into(document, given);
  return out;
}

Json image_package(const OwnImage& image) {
  return only_for_meta(kubeadm_package(filled(template_documents(bootstrap_packages_yaml()).at(of_image),
                                              {{"tag", image.tag}, {"archive", image.archive()}, {"image", image.name()}})));
}

std::vector<Json> member_packages(const MetaRequest& request, const MetaSources& sources, const std::string& keys_secret) {
  const auto templates = template_documents(bootstrap_packages_yaml());
  const auto& args = request.args;
  auto out = sources.catalog.machine;
  std::erase_if(out, [](const Json& package) { return dig_text(package, "spec.packageName") == "kubelet"; });
  out.push_back(kubeadm_package(templates.at(of_tools)));
  const auto before_image = std::ssize(out);  // whose import needs tar
  out.push_back(kubeadm_settings({.folders = {"/usr/local/bin"},
                                  .ignored_checks = args.ignored_checks,
                                  .member = MemberSettings{request.endpoint(), "6443", Json::array(), keys_secret, args.address}}));
  out.push_back(kubeadm_program({"kubeadm", "/usr/local/bin/kubeadm"}, sources.programs, args.source));
  if (!args.address.empty()) out.push_back(kubeadm_package(templates.at(of_address)));
  out.push_back(kubeadm_program({"kubelet", "/usr/local/bin/kubelet", std::string(own_kubelet_unit())}, sources.programs, args.source));
  for (auto& package : out) package = only_for_meta(std::move(package));
  out.insert(out.begin() + before_image, image_package(sources.image));
  return out;
}

std::vector<Json> meta_hosts(const MetaRequest& request, const std::string& name_space, const std::string& reserved) {
  std::vector<Json> out;
  for (const auto* rows : {&request.members, &request.spares, &request.others})
    for (const auto& row : *rows) {
      const bool is_of_meta = rows != &request.others;
      out.push_back(Json::parse(host_manifest(row, is_of_meta ? std::string(v1alpha1::system_namespace) : name_space, "")));
      if (is_of_meta) out.back().merge_patch(reserving(reserved, {}));
    }
  return out;
}

std::vector<Json> member_objects(const MetaRequest& request, const MetaSources& sources, const Json& config, const std::string& keys) {
  // The disruption budget of a Hosted etcd holds a drain until its other members are back.
  constexpr std::chrono::seconds member_drain = std::chrono::hours(24);
  auto objects = ground_objects(meta_cluster_name, std::string(v1alpha1::system_namespace), config);
  objects.cluster.merge_patch(naming_members(meta_set_name));
  objects.cluster.merge_patch(annotating(v1alpha1::annotation::node_port_address, request.address));
  const auto secret = keys_secret(objects.cluster, keys);
  auto out = member_packages(request, sources, keys.empty() ? "" : dig_text(secret, "metadata.name"));
  auto set = ground_set(objects.cluster, meta_set_name, out, true);
  set["spec"]["template"]["spec"].merge_patch({{"readinessGates", Json::array({{{"conditionType", "addon.network"}}})},
                                               {"deletion", {{"nodeDrainTimeoutSeconds", member_drain.count()}}}});
  if (!keys.empty()) out.push_back(secret);
  out.insert(out.end(), {objects.budget, objects.cluster, objects.policy, set});
  return out;
}

Json seed_assignment(const std::vector<Json>& packages, const InventoryHost& first, const std::string& attempt) {
  Json out{
      {"state", "Active"}, {"machineUID", "seed"}, {"nodeName", first.name}, {"grantID", attempt}, {"values", {{"nodeIP", first.address}}}};
  for (const auto& package : packages)
    out["packages"].push_back({{"name", dig(package, "spec.packageName")},
                               {"version", {{"name", dig(package, "metadata.name")}}},
                               {"spec", dig(package, "spec")}});
  return out;
}

ChartValues chart_values(const MetaRequest& request, const OwnImage& image, const Json& earlier) {
  auto defaults = bootstrap_values();
  defaults["backups"]["etcdutlRepository"] = image_name("gcr.io/etcd-development/etcd:-", request.args.source.registry).repository();
  // The operator reads the checksums and digests of further versions there.
  for (const auto& address : {request.args.source.mirror, request.args.source.registry}) {
    std::smatch parts;
    const bool has_port = std::regex_match(address, parts, std::regex("(?:https?://)?[^/]*:([0-9]{1,5})(?:/.*)?"));
    const int port = has_port ? std::stoi(parts[1].str()) : address.starts_with("http://") ? 80 : 443;
    if (auto& ports = defaults["networkPolicy"]["egressPorts"]; std::count(ports.begin(), ports.end(), port) == 0) ports.push_back(port);
  }
  return {defaults, earlier, request.value_files, request.args.value_sets, image.name()};
}

}  // namespace endstate::kubectl
