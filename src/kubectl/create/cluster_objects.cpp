#include "src/kubectl/create/cluster_objects.hpp"

#include "apis/v1alpha1/api_server.hpp"
#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "reconcile/json/encode.hpp"
#include "src/catalog/templates.hpp"
#include "src/kubectl/objects/cluster_templates.hpp"

namespace endstate::kubectl {
namespace {

Json given_control_plane(const ClusterRequest& request) {
  const auto& args = request.args;
  Json out;
  if (args.control_plane_replicas) out["replicas"] = *args.control_plane_replicas;
  if (args.etcd_replicas) out["etcd"]["replicas"] = *args.etcd_replicas;
  if (!args.storage_class.empty()) out["etcd"]["storage"]["storageClassName"] = args.storage_class;
  // A Cluster that says NodePort must give the port. One that says nothing gets node ports wherever their address is known.
  if (!args.expose.empty() && (args.expose != "NodePort" || request.endpoint.contains("port"))) out["exposure"]["type"] = args.expose;
  if (!request.endpoint.is_null()) out["endpoint"] = request.endpoint;
  if (args.tunnel_port) out["tunnel"]["port"] = *args.tunnel_port;
  if (!args.encryption) out["encryption"]["enabled"] = false;
  if (args.audit) out["audit"] = Json::object();
  if (!request.authentication.empty()) out["authentication"]["configRef"]["name"] = args.name + "-authentication";
  return out;
}

Json given_spec(const ClusterRequest& request) {
  const auto& args = request.args;
  Json out, pool{{"name", created_pool}, {"replicas", args.workers}};
  if (!request.host_selector.is_null()) pool["hostSelector"] = request.host_selector;
  out["kubernetesVersion"] = args.source.version;
  out["workers"].push_back(pool);
  if (args.expected_nodes > 0) out["expectedNodes"] = args.nodes();
  if (!args.pod_cidr.empty()) out["clusterNetwork"]["pods"]["cidrBlocks"].push_back(args.pod_cidr);
  if (!args.service_cidr.empty()) out["clusterNetwork"]["services"]["cidrBlocks"].push_back(args.service_cidr);
  if (!request.addons.is_null()) out["addons"] = request.addons;
  if (auto plane = given_control_plane(request); !plane.is_null()) out["controlPlane"] = std::move(plane);
  return out;
}

}  // namespace

std::vector<Json> ClusterObjects::all() const {
  std::vector<Json> out{budget, cluster, policy};
  if (!authentication.is_null()) out.insert(out.begin(), authentication);
  return out;
}

ClusterObjects cluster_objects(const ClusterRequest& request) {
  const auto templates = cluster_templates(request.args.name, request.name_space);
  ClusterObjects out{templates.budget, templates.cluster, templates.policy};
  if (request.args.reuse_data) out.cluster["metadata"]["annotations"][std::string(v1alpha1::annotation::reuse_data)] = "true";
  out.cluster["spec"] = given_spec(request);
  if (const auto name = dig_text(out.cluster, "spec.controlPlane.authentication.configRef.name"); !name.empty()) {
    out.authentication = {{"apiVersion", "v1"}, {"kind", "ConfigMap"}};
    out.authentication["metadata"] = {{"name", name}, {"namespace", request.name_space}};
    out.authentication["data"][std::string(v1alpha1::authentication_key)] = request.authentication;
  }
  return out;
}

}  // namespace endstate::kubectl
