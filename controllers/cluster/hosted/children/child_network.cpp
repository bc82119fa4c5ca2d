// Services, NetworkPolicies and PodDisruptionBudgets of a Hosted cluster.
#include <algorithm>

#include "controllers/cluster/hosted/children/child_jobs.hpp"
#include "controllers/cluster/hosted/children/child_workloads.hpp"

namespace endstate::cluster {
namespace {

Object tcp(std::string_view name, int number) { return {{"name", name}, {"port", number}, {"targetPort", number}, {"protocol", "TCP"}}; }

ChildObject service(const Site& s, std::string_view name, std::string_view component, const Object& spec) {
  return child(reconcile::kind_of<reconcile::Service>, metadata(s, name, component), spec);
}

Object policy_port(int number) { return {{"port", number}, {"protocol", "TCP"}}; }

// The API server's port, and those of its pods from before a change of the port. The Service finds the port of each pod by name.
Object api_ports(const Site& s) {
  Object all = Object::array({policy_port(s.port)});
  for (const int port : s.former_ports) all.push_back(policy_port(port));
  return all;
}
// The wanted ports come first, and a former port gives way to them. The tunnel's port is found by its number, because Kubernetes 1.30
// doesn't look for names in sidecars.
Object api_service_ports(const Site& s) {
  Object all = Object::array();
  const auto add = [&](const std::string& name, bool first, int number, const Object& target) {
    if (std::any_of(all.begin(), all.end(), [&](const Object& p) { return p["port"] == number; })) return;
    all.push_back(
        {{"name", first ? name : name + "-" + std::to_string(number)}, {"port", number}, {"targetPort", target}, {"protocol", "TCP"}});
  };
  add("https", true, s.port, "https");
  for (const int port : s.tunnel_ports) add("tunnel", port == s.tunnel_ports.front(), port, tunnel_server_port(s));
  for (const int port : s.former_ports) add("https", false, port, "https");
  for (const int port : s.former_tunnel_ports) add("tunnel", false, port, tunnel_server_port(s));
  return all;
}
Object open_ports(const Site& s) {
  auto all = api_ports(s);
  if (!s.tunnel_ports.empty()) all.push_back(policy_port(tunnel_server_port(s)));
  return all;
}
Object from(const Site& s, ControlPlanePart part) { return {{"podSelector", {{"matchLabels", selector(s, suffix(part))}}}}; }

Object etcd_callers(const Site& s) {
  const Object jobs{{"podSelector", {{"matchLabels", selector(s, job_component)}}}};
  auto out = Object::array(
      {{{"from", Object::array({from(s, ControlPlanePart::api_server), jobs})}, {"ports", Object::array({policy_port(2379)})}},
       {{"from", Object::array({from(s, ControlPlanePart::etcd)})}, {"ports", Object::array({policy_port(2379), policy_port(2380)})}}});
  if (!s.network.metrics_from.empty())
    out.push_back({{"from", Object::parse(s.network.metrics_from)}, {"ports", Object::array({policy_port(etcd_metrics_port)})}});
  return out;
}

// Who may call the pods of a component. The kubelet's probes are not subject to policies.
Object callers(const Site& s, ControlPlanePart part) {
  switch (part) {
    case ControlPlanePart::etcd: return etcd_callers(s);
    case ControlPlanePart::api_server: return {{{"ports", open_ports(s)}}};  // from anywhere, with credentials
    case ControlPlanePart::controller_manager:
    case ControlPlanePart::scheduler: break;
  }
  return Object::array();
}

Object blocks(const std::vector<std::string>& ranges) {
  auto out = Object::array();
  for (const auto& range : ranges) out.push_back(ip_block(range));
  return out;
}

// The administrators of a Hosted cluster decide whom its API server calls: by webhooks, by APIServices, and by the addresses of Nodes. So
// none of these opens an address here. Kubelets have the same port everywhere, and authenticate their own API server by its certificate.
// DNS is needed only for what the operator's flags allow.
Object called_by_api_server(const Site& s) {
  auto out = Object::array({{{"to", Object::array({from(s, ControlPlanePart::etcd)})}, {"ports", Object::array({policy_port(2379)})}}});
  Object kubelets{{"ports", Object::array({policy_port(10250)})}};
  if (!s.network.hosts.empty()) kubelets["to"] = blocks(s.network.hosts);
  if (!s.tunnel_only) out.push_back(std::move(kubelets));
  if (s.network.egress.empty()) return out;
  out.push_back({{"to", blocks(s.network.egress)}});
  out.push_back({{"ports", Object::array({{{"port", 53}, {"protocol", "UDP"}}, policy_port(53)})}});
  return out;
}

// Whom the pods of a component may call.
Object called(const Site& s, ControlPlanePart part) {
  if (part == ControlPlanePart::api_server) return called_by_api_server(s);
  if (part == ControlPlanePart::etcd)
    return {{{"to", Object::array({from(s, ControlPlanePart::etcd)})}, {"ports", Object::array({policy_port(2380)})}}};
  return {{{"to", Object::array({from(s, ControlPlanePart::api_server)})}, {"ports", api_ports(s)}}};
}

ChildObject policy(const Site& s, ControlPlanePart part) {
  Object spec{{"podSelector", {{"matchLabels", selector(s, suffix(part))}}},
              {"policyTypes", Object::array({"Ingress"})},
              {"ingress", callers(s, part)}};
  if (part != ControlPlanePart::api_server || !s.former_egress) {
    spec["policyTypes"].push_back("Egress");
    spec["egress"] = called(s, part);
  }
  return child(reconcile::kind_of<reconcile::NetworkPolicy>, metadata(s, s.child(suffix(part)), suffix(part)), spec);
}

ChildObject budget(const Site& s, ControlPlanePart part) {
  Object spec{{"maxUnavailable", 1}, {"selector", {{"matchLabels", selector(s, suffix(part))}}}};
  if (part == ControlPlanePart::etcd) spec["selector"]["matchExpressions"] = Object::array();  // set while etcd grows
  return child(reconcile::kind_of<reconcile::PodDisruptionBudget>, metadata(s, s.child(suffix(part)), suffix(part)), spec);
}

}  // namespace

std::vector<ChildObject> services(const Site& s) {
  std::vector<ChildObject> all;
  const auto api_server = s.child("apiserver"), etcd = s.child("etcd");
  all.push_back(service(s, api_server, "apiserver",
                        {{"type", "ClusterIP"}, {"selector", selector(s, "apiserver")}, {"ports", api_service_ports(s)}}));
  all.push_back(service(s, etcd, "etcd",
                        {{"clusterIP", "None"},
                         {"publishNotReadyAddresses", true},
                         {"selector", selector(s, "etcd")},
                         {"ports", Object::array({tcp("client", 2379), tcp("peer", 2380)})}}));
  for (std::int64_t i = 0; i < s.named_members(); ++i) {
    auto pods = selector(s, "etcd");
    pods["statefulset.kubernetes.io/pod-name"] = s.member(i);
    // Members must reach their peers before any of them can become ready.
    all.push_back(service(s, s.member(i), "etcd",
                          {{"type", "ClusterIP"},
                           {"publishNotReadyAddresses", true},
                           {"selector", pods},
                           {"ports", Object::array({tcp("client", 2379), tcp("peer", 2380)})}}));
  }
  return all;
}

std::vector<int> ports_of(std::string_view service_spec, PortUse use) {
  std::vector<int> out;
  const auto spec = Object::parse(service_spec, nullptr, false);
  if (!spec.is_object() || !spec.contains("ports") || !spec["ports"].is_array()) return out;
  for (const auto& p : spec["ports"])
    if (const int one = p.value("port", 0); one != 0 && p.value("name", "").starts_with("tunnel") == (use == PortUse::tunnel))
      out.push_back(one);
  return out;
}

void keep_ports(std::string_view service_spec, Site& s) {
  constexpr std::size_t max_api_ports = 4, max_tunnel_ports = 1;
  s.former_ports = ports_of(service_spec, PortUse::api);
  std::erase(s.former_ports, s.port);
  // The port that is in use stays, however many others are tried in vain.
  const auto in_use = std::find(s.former_ports.begin(), s.former_ports.end(), s.served().port);
  if (in_use != s.former_ports.end() && static_cast<std::size_t>(in_use - s.former_ports.begin()) >= max_api_ports)
    s.former_ports[max_api_ports - 1] = *in_use;
  s.former_ports.resize(std::min(s.former_ports.size(), max_api_ports));
  s.former_tunnel_ports = ports_of(service_spec, PortUse::tunnel);
  for (const int port : s.tunnel_ports) std::erase(s.former_tunnel_ports, port);
  s.former_tunnel_ports.resize(s.tunnel_ports.size() == 1 ? std::min(s.former_tunnel_ports.size(), max_tunnel_ports) : 0);
}

// Each type has a Service of its own, so that the former one works until the hosts have left it.
std::string exposure_name(const Site& s, v1alpha1::ExposureType type) {
  return s.child(type == v1alpha1::ExposureType::load_balancer ? "loadbalancer" : "nodeport");
}

ChildObject exposure_service(Site s, const v1alpha1::Exposure& exposure, const ChildObject* there) {
  keep_ports(there ? there->spec.raw.view() : std::string_view(), s);
  Object spec{{"type", reconcile::name_of(exposure.type)}, {"selector", selector(s, "apiserver")}, {"ports", api_service_ports(s)}};
  if (exposure.type == v1alpha1::ExposureType::node_port) {
    for (auto& port : spec["ports"]) port["nodePort"] = port.value("port", 0);
  } else {
    if (!exposure.load_balancer_class.empty()) spec["loadBalancerClass"] = exposure.load_balancer_class.str();
    spec["loadBalancerSourceRanges"] = Object::array();
    for (const auto& range : exposure.source_ranges) spec["loadBalancerSourceRanges"].push_back(range.str());
  }
  auto out = service(s, exposure_name(s, exposure.type), "apiserver", spec);
  std::string keys;
  for (const auto& [key, value] : exposure.annotations) keys += (keys.empty() ? "" : ",") + key.str();
  out.metadata.annotations = exposure.annotations;
  out.metadata.annotations.set(exposure_keys, keys.empty() ? "-" : keys);
  return out;
}

std::vector<ChildObject> guards(const Site& s) {
  std::vector<ChildObject> all;
  for (const auto part : all_parts) {
    all.push_back(policy(s, part));
    all.push_back(budget(s, part));
  }
  all.push_back(job_policy(s));
  return all;
}

}  // namespace endstate::cluster
