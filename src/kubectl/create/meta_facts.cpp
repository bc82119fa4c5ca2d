#include "src/kubectl/create/meta_facts.hpp"

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine_set.hpp"
#include "apis/v1alpha1/names.hpp"
#include "controllers/cluster/hosted/past/retained_data.hpp"
#include "reconcile/json/encode.hpp"
#include "src/kubectl/create/cluster_objects.hpp"
#include "src/kubectl/objects/balancer.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/installation.hpp"
#include "src/kubectl/objects/resources.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::resource_of;

class MetaFactReader {
 public:
  MetaFactReader(Client& client, const ClusterRequest& request) : client_(client), request_(request) {}

  Result<MetaFacts> run() {
    const auto& name_space = request_.name_space;
    const auto cluster = get_json(client_, resource_of<v1alpha1::Cluster>, name_space, request_.args.name);
    if (!cluster && cluster.error().code != Code::not_found) return reconcile::fail(cluster.error());
    f_.installed = cluster.has_value();
    if (cluster) {
      f_.cluster = *cluster;
      own_objects();
      if (cluster->is_null()) retained();
      installation();
      node_port_address();
    }
    if (const auto found = known("the namespace", get_json(client_, core_resource::name_space, "", name_space)))
      f_.has_namespace = !found->is_null() && dig(*found, "metadata.deletionTimestamp").is_null();
    f_.storage_classes = known("the StorageClasses", list_json(client_, core_resource::storage_class, ""));
    f_.nodes = known("the nodes", list_json(client_, core_resource::node, ""));
    service_ranges();
    if (!request_.args.load_balancer.empty())
      f_.balancer_ranges =
          known("the Clusters", ranges_of_balancers(client_, name_space, request_.args.name, false)).value_or(std::vector<UsedRange>());
    if (error_) return reconcile::fail(*error_);
    return std::move(f_);
  }

 private:
  template <class T>
  std::optional<T> known(const char* what, Result<T> answer) {
    if (answer) return std::optional<T>(std::in_place, std::move(*answer));
    if (answer.error().code == Code::forbidden)
      f_.unread.emplace_back(what);
    else if (!error_)
      error_ = answer.error();
    return std::nullopt;
  }

  void own_objects() {
    const auto& name_space = request_.name_space;
    const auto set = request_.args.name + "-" + created_pool;
    f_.set = known("the MachineSet", get_json(client_, resource_of<v1alpha1::MachineSet>, name_space, set)).value_or(Json());
    const auto of_set = std::string(v1alpha1::label::set_name) + "=" + set;
    f_.machines =
        known("the Machines", list_json(client_, resource_of<v1alpha1::Machine>, name_space, of_set)).value_or(std::vector<Json>());
    f_.hosts = known("the Hosts", client_.list<v1alpha1::Host>(name_space));
    f_.releases = known("the package versions", stored_releases(client_)).value_or(std::vector<StoredRelease>());
    f_.control_planes = client_.list<v1alpha1::ClusterPackageVersion>("").value_or(StoredControlPlanes());
    if (f_.cluster.is_null()) return;
    if (const auto cluster = known("the Cluster", client_.read<v1alpha1::Cluster>(f_.cluster.dump())))
      f_.effective_spec = Json::parse(reconcile::encode((*cluster)->spec));
  }

  void node_port_address() {
    const auto meta = get_json(client_, resource_of<v1alpha1::Cluster>, std::string(v1alpha1::system_namespace), meta_cluster_name);
    const auto classes = list_json(client_, resource_of<v1alpha1::ClusterClass>, "");
    if (!meta || !classes) return;
    f_.has_node_port_address = !annotation_in(*meta, v1alpha1::annotation::node_port_address).empty();
    for (const auto& one : *classes) {
      if (annotation_in(one, v1alpha1::annotation::default_class) != "true") continue;
      if (dig(one, "spec").contains("nodePortAddress")) f_.has_node_port_address = true;
      if (dig_text(one, "spec.controlPlane.exposure.type") == "LoadBalancer") f_.has_node_port_address = false;
    }
  }

  // The operator makes the same check, so it doesn't matter if these can't be read.
  void retained() {
    const auto& name = request_.args.name;
    const auto its = std::string(v1alpha1::label::cluster_name) + "=" + name + "," + std::string(v1alpha1::label::component);
    const auto add = [&](const reconcile::Resource& resource, const char* kind, const auto& is_data) {
      for (const auto& object : list_json(client_, resource, request_.name_space, its).value_or(std::vector<Json>()))
        if (const auto own = dig_text(object, "metadata.name");
            dig(object, "metadata.deletionTimestamp").is_null() && dig_items(object, "metadata.ownerReferences").empty() && is_data(own))
          f_.retained.push_back(kind + own);
    };
    add(core_resource::secret, "secret/",
        [&](const std::string& own) { return own.starts_with(name + "-") && cluster::is_lasting_key(own.substr(name.size() + 1)); });
    add(core_resource::volume_claim, "pvc/", [&](const std::string& own) { return own.starts_with("data-" + name + "-etcd-"); });
  }

  // The chart's value gives the operator a flag and a role. An operator that runs outside of the cluster shows only the role.
  void installation() {
    const auto deployment = get_operator(client_);
    f_.operator_deployment = known("the operator's Deployment", deployment);
    if (deployment && !deployment->is_null()) {
      f_.hosts_control_planes = operator_argument(*deployment, "--hosted-control-planes").has_value();
    } else if (const auto role = get_json(client_, core_resource::cluster_role, "", "endstate-operator-hosted")) {
      f_.hosts_control_planes = !role->is_null();
    }
  }

  // ServiceCIDRs are served from Kubernetes 1.33 on. Before, only the range's first address is known.
  void service_ranges() {
    for (const auto& cidr : list_json(client_, core_resource::service_cidr, "").value_or(std::vector<Json>()))
      for (const auto& range : dig_items(cidr, "spec.cidrs"))
        if (range.is_string()) f_.service_ranges.push_back({range.get<std::string>(), "the range of the meta cluster's Services"});
    if (const auto service = get_json(client_, core_resource::service, "default", "kubernetes"))
      f_.service_ranges.push_back({range_of_address(dig_text(*service, "spec.clusterIP")), "a Service of the meta cluster"});
  }

  Client& client_;
  const ClusterRequest& request_;
  MetaFacts f_;
  std::optional<reconcile::Error> error_;
};

}  // namespace

Result<MetaFacts> read_meta_facts(Client& client, const ClusterRequest& request) { return MetaFactReader(client, request).run(); }

Result<std::vector<std::string>> refusals_to_create(Client& client, const std::vector<Json>& objects) {
  std::vector<std::string> out, forbidden;
  for (const auto& object : objects) {
    std::ostream nowhere(nullptr);
    const auto tried = create_missing(client, object, Delivery::dry_run_server, nowhere);
    if (tried) continue;
    const auto& error = tried.error();
    if (error.code == Code::unavailable || error.code == Code::maybe_done || error.code == Code::throttled) return reconcile::fail(error);
    if (error.code == Code::forbidden && error.message.find("\" cannot ") != std::string::npos)
      forbidden.push_back(kubectl_name(object));
    else if (error.code != Code::not_found)  // a missing namespace has a line of its own
      out.push_back(error.message);
  }
  if (!forbidden.empty())
    out.push_back("you lack the rights to read or create " + join_with(forbidden, ", ") +
                  ": ask an administrator for them, or to apply what -o yaml prints");
  return out;
}

std::vector<std::string> node_port_refusals(Client& client, const ClusterRequest& request) {
  Json service{{"apiVersion", "v1"}, {"kind", "Service"}};
  service["metadata"] = {{"generateName", "endstate-ports-"}, {"namespace", request.name_space}};
  service["spec"]["type"] = "NodePort";
  const auto api_port = dig(request.endpoint, "port");
  if (api_port.is_null()) return {};
  const Json tunnel_port = request.args.tunnel_port.value_or(api_port.get<int>() + 1);
  service["spec"]["ports"].push_back({{"name", "api"}, {"port", api_port}, {"nodePort", api_port}});
  service["spec"]["ports"].push_back({{"name", "tunnel"}, {"port", tunnel_port}, {"nodePort", tunnel_port}});
  const auto tried = create_json(client, core_resource::service, service, true);
  const auto at = tried ? std::string::npos : tried.error().message.find("nodePort: ");
  if (at == std::string::npos) return {};
  return {"the meta cluster refuses the node ports " + api_port.dump() + " and " + tunnel_port.dump() + " (" +
          tried.error().message.substr(at) + "): choose others with --endpoint HOST:PORT and --tunnel-port"};
}

}  // namespace endstate::kubectl
