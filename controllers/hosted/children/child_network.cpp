// Services, NetworkPolicies and PodDisruptionBudgets of a Hosted cluster.
#include "controllers/hosted/children/child_jobs.hpp"
#include "controllers/hosted/children/child_workloads.hpp"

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
Object api_service_ports(const Site& s) {
  const auto https = [](std::string name, int number) {
    return Object{{"name", std::move(name)}, {"port", number}, {"targetPort", "https"}, {"protocol", "TCP"}};
  };
  Object all = Object::array({https("https", s.port)});
  for (const int port : s.former_ports) all.push_back(https("https-" + std::to_string(port), port));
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
    case ControlPlanePart::api_server: return {{{"ports", api_ports(s)}}};  // from anywhere, with credentials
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
  out.push_back(std::move(kubelets));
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
  return child(reconcile::kind_of<reconcile::PodDisruptionBudget>, metadata(s, s.child(suffix(part)), suffix(part)),
               {{"maxUnavailable", 1}, {"selector", {{"matchLabels", selector(s, suffix(part))}}}});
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
  for (std::int64_t i = 0; i < s.members; ++i) {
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
