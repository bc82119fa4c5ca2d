#include <catch2/catch.hpp>

#include "reconcile/parse/yaml.hpp"
#include "src/kubectl/catalog/testing.hpp"
#include "src/kubectl/client/oidc.hpp"
#include "src/kubectl/create/creation_progress.hpp"
#include "src/kubectl/create/obstacles.hpp"

using namespace endstate;
using namespace endstate::kubectl;
using Catch::Contains, endstate::chosen_ranges, endstate::UsedRange;

namespace {

namespace api = endstate::v1alpha1;

Json yaml(const std::string& text) { return Json::parse(reconcile::yaml_to_json(text).value()); }

CreateClusterArgs usual() {
  CreateClusterArgs args;
  args.name = "prod";
  args.source.version = "v1.34.3";
  args.workers = 2;
  args.expose = "LoadBalancer";
  return args;
}
ClusterRequest request_of(const CreateClusterArgs& args) { return read_cluster_request(args, "team").value(); }
std::string refusal(const std::function<void(CreateClusterArgs&)>& change) {
  auto args = usual();
  change(args);
  const auto request = read_cluster_request(args, "team");
  return request ? "accepted" : request.error().message;
}

std::shared_ptr<api::Host> host(const std::string& name, const std::string& address) {
  auto out = std::make_shared<api::Host>();
  out->metadata.name = name;
  out->spec.address = address;
  out->status.phase = api::HostPhase::ready;
  return out;
}

// A meta cluster that has all that `usual()` needs.
MetaFacts good_facts() {
  MetaFacts facts;
  facts.installed = facts.hosts_control_planes = facts.has_namespace = true;
  facts.storage_classes.emplace(1, yaml("metadata: {name: fast, annotations: {storageclass.kubernetes.io/is-default-class: 'true'}}"));
  facts.nodes.emplace(
      3, yaml("{metadata: {name: m}, spec: {podCIDRs: [10.128.3.0/24]}, status: {conditions: [{type: Ready, status: 'True'}]}}"));
  facts.hosts.emplace();
  facts.hosts->push_back(host("h1", "10.129.0.5"));
  facts.hosts->push_back(host("h2", "h2.example.com"));
  facts.service_ranges.push_back({"10.96.0.0/12", "the meta cluster's Services"});
  return facts;
}

std::string obstacles(const CreateClusterArgs& args, const MetaFacts& facts) {
  return join_with(meta_obstacles(request_of(args), facts), "\n");
}

ClusterObjects objects_of(const CreateClusterArgs& args) { return cluster_objects(request_of(args)); }

}  // namespace

TEST_CASE("a host selector is read as kubectl reads -l", "[create]") {
  CHECK(read_label_selector("gpu = a100,endstate.dev/idc in (a, b), !old,ssd,rack!=r1,x==,gpu=h100").value().dump() == yaml(R"(
matchLabels: {gpu: a100, x: ""}
matchExpressions:
- {key: endstate.dev/idc, operator: In, values: [a, b]}
- {key: old, operator: DoesNotExist}
- {key: ssd, operator: Exists}
- {key: rack, operator: NotIn, values: [r1]}
- {key: gpu, operator: In, values: [h100]})")
                                                                                                                           .dump());
  CHECK_FALSE(read_label_selector(GENERATE("a=b,", "a in b", "a in ()", "a=b c", "a>1", "=b", "a in (b")));
}

TEST_CASE("an endpoint is a name or an address, perhaps with a port", "[create]") {
  const auto endpoint = [](const char* text) {
    auto args = usual();
    args.endpoint = text;
    return request_of(args).endpoint.dump();
  };
  CHECK(endpoint("API.example.com") == R"({"host":"api.example.com"})");
  CHECK(endpoint("https://10.1.2.3:443/") == R"({"host":"10.1.2.3","port":443})");
  CHECK(endpoint("[fd00::1]:6443") == R"({"host":"fd00::1","port":6443})");
  CHECK(endpoint("fd00::1") == R"({"host":"fd00::1"})");
  for (const auto* wrong : {"a b", "a:0", "a:70000", "10.1.2", "300.1.2.3", "http://a", "127.0.0.1"})
    CHECK_THAT(refusal([&](auto& a) { a.endpoint = wrong; }), Contains("--endpoint: "));
}

TEST_CASE("NodePort needs a port unless the operator knows the address of the nodes", "[create]") {
  CHECK_THAT(refusal([](auto& a) { a.tunnel_port = 6443; }), Contains("--tunnel-port"));
  auto args = usual();
  auto facts = good_facts();
  args.expose = "NodePort";
  facts.has_node_port_address = false;
  CHECK_THAT(obstacles(args, facts), Contains("needs --endpoint HOST:PORT"));
  facts.has_node_port_address = true;
  CHECK(obstacles(args, facts).empty());
}

TEST_CASE("the Cluster has only what the flags say", "[create]") {
  auto args = usual();
  args.expose.clear();
  CHECK(objects_of(args).all().size() == 3);
  CHECK(objects_of(args).cluster["spec"].dump() == yaml("{kubernetesVersion: v1.34.3, workers: [{name: workers, replicas: 2}]}").dump());
  args.expose = "NodePort";
  args.endpoint = "a.example:30443";
  args.host_selector = "gpu=a100";
  args.expected_nodes = 500;
  args.etcd_replicas = 5;
  args.pod_cidr = "10.0.0.0/12";
  args.encryption = false;
  CHECK(objects_of(args).cluster["spec"].dump() == yaml(R"(
kubernetesVersion: v1.34.3
expectedNodes: 500
workers: [{name: workers, replicas: 2, hostSelector: {matchLabels: {gpu: a100}}}]
clusterNetwork: {pods: {cidrBlocks: [10.0.0.0/12]}}
controlPlane: {exposure: {type: NodePort}, endpoint: {host: a.example, port: 30443}, etcd: {replicas: 5}, encryption: {enabled: false}})")
                                                       .dump());
}

TEST_CASE("all wrong flags are reported at once", "[create]") {
  CHECK_THAT(refusal([](auto& a) {
               a.name = "Prod";
               a.addons = {"network"};
               a.values = {"replicas=4", "coredns.upstream=\xff"};
               a.pod_cidr = "10.0.0.0/24";
               a.service_cidr = "10.0.0.0/16";
             }),
             Contains("can't name a cluster") && Contains("--addon: ") && Contains("--set: ") && Contains("isn't UTF-8") &&
                 Contains("need at least a /23") && Contains("overlap"));
  CHECK_THAT(refusal([](auto& a) { a.pod_cidr = "10.1.2.3/16"; }), Contains("write 10.1.0.0/16"));
  CHECK_THAT(refusal([](auto& a) { a.pod_cidr = "fd00::/48"; }), Contains("one IPv4 range"));
  CHECK_THAT(refusal([](auto& a) { a.service_cidr = "10.0.0.0/8"; }), Contains("between a /12 and a /28"));
  CHECK_THAT(refusal([](auto& a) { a.service_cidr = "169.254.0.0/16"; }), Contains("reserved"));
}

TEST_CASE("default ranges avoid the meta cluster and the hosts, and grow with the workers", "[create]") {
  CHECK(chosen_ranges({}, 300, {{"10.129.0.5/32", ""}}).pods == "10.132.0.0/14");
  CHECK(chosen_ranges({}, 10'000, {{"10.96.0.0/16", ""}, {"10.128.0.0/16", ""}}).pods == "10.192.0.0/10");  // beside a bootstrapped cluster
  CHECK(chosen_ranges({"10.96.0.0/14", ""}, 2, {}).services == "10.100.0.0/16");
  CHECK(chosen_ranges({}, 2, {{"10.0.0.0/8", ""}}).pods == "172.17.0.0/16");
  const std::vector<UsedRange> all{{"0.0.0.0/0", ""}};
  CHECK(chosen_ranges({}, 2, all).pods.empty());
}

TEST_CASE("what the meta cluster lacks is named, and what can't be read isn't judged", "[create]") {
  auto facts = good_facts();
  auto args = usual();
  CHECK(obstacles(args, facts).empty());
  CHECK(obstacles(args, {}).empty());

  facts.hosts_control_planes = facts.has_namespace = false;
  facts.storage_classes.emplace(1, yaml("metadata: {name: slow}"));
  facts.nodes->back()["spec"]["taints"] = yaml("[{key: a, effect: NoSchedule}]");
  args.control_plane_replicas = 3;
  args.pod_cidr = "10.129.0.0/16";
  args.host_selector = "gpu";
  CHECK_THAT(obstacles(args, facts), Contains("hostedControlPlanes.enabled=true") && Contains("namespace team doesn't exist") &&
                                         Contains("--storage-class: slow") && Contains("2 of 3 are Ready") &&
                                         Contains("the address of Host h1") && Contains("not selected by --host-selector: h1, h2"));
}

TEST_CASE("the load balancer of k3s isn't given the port of its own API server", "[create]") {
  auto facts = good_facts();
  auto args = usual();
  facts.nodes->front()["status"]["nodeInfo"]["kubeletVersion"] = "v1.34.1+k3s1";
  CHECK_THAT(obstacles(args, facts), Contains("--expose NodePort"));
  args.endpoint = "api.example.com:7443";
  CHECK(obstacles(args, facts).empty());
  facts.nodes->front()["metadata"]["annotations"]["k3s.io/node-args"] = R"(["server","--disable","servicelb"])";
  CHECK(obstacles(usual(), facts).empty());
}

TEST_CASE("Hosts count if they are free and enrolled, or are the cluster's own", "[create]") {
  auto facts = good_facts();
  const auto waiting = host("h1", ""), claimed = host("h2", "");
  waiting->status.phase = api::HostPhase::registered;
  claimed->spec.consumer_ref = api::ConsumerRef{"Machine", "team", "prod-workers-a", "uid-a"};
  facts.hosts = std::vector<Ref<api::Host>>{waiting, claimed, host("h3", "")};
  CHECK_THAT(obstacles(usual(), facts), Contains("has 1; in use: h2; not enrolled: h1. Run `kubectl endstate enrol"));
  facts.machines.push_back(yaml("metadata: {uid: uid-a}"));
  CHECK(obstacles(usual(), facts).empty());
}

TEST_CASE("a second run names what differs from its flags", "[create]") {
  auto facts = good_facts();
  facts.cluster = objects_of(usual()).cluster;
  facts.effective_spec = facts.cluster["spec"];
  facts.effective_spec["controlPlane"]["replicas"] = 1;
  SECTION("in the short form") {}
  SECTION("in the long form") {
    facts.effective_spec.erase("workers");
    facts.effective_spec.erase("kubernetesVersion");
    facts.cluster["status"]["controlPlane"]["version"] = "v1.34.3";
    facts.set = yaml("spec: {clusterName: prod, replicas: 2}");
  }
  CHECK(existing_differences(objects_of(usual()).cluster, facts).empty());
  CHECK(obstacles(usual(), facts).empty());
  auto args = usual();
  args.source.version = "v1.35.0";
  args.workers = 3;
  args.control_plane_replicas = 3;
  args.audit = true;
  args.addons = {"network=off"};
  CHECK_THAT(existing_differences(objects_of(args).cluster, facts).at(0),
             Contains("spec.kubernetesVersion is \"v1.34.3\"") && Contains("workers.replicas is 2, not 3") &&
                 Contains("controlPlane.replicas is 1, not 3") && Contains("--audit") && Contains("--addon"));
}

TEST_CASE("the values of add-ons are checked", "[create]") {
  auto args = usual();
  args.addons = {"network=off", "dns=off"};
  args.values = {"coredns.replicas=many", "coredns.colour=red", "kube-proxy.mode=nftables"};
  const auto wrong = wrong_addons(request_of(args).addons, catalog_packages(made_up_lock("v1.34.3"), {}).cluster);
  CHECK(wrong.size() == 3);
  CHECK_THAT(join_with(wrong, "\n"), Contains("no add-on dns") && Contains("'many' doesn't match") && Contains("no such value"));
}

TEST_CASE("a budget selects only its own cluster, also beside a namesake in another namespace", "[create]") {
  const auto own = objects_of(usual());
  const auto other = cluster_objects(read_cluster_request(usual(), "others").value());
  CHECK(dig(own.budget, "spec.clusterSelector.matchLabels").dump() == dig(own.cluster, "metadata.labels").dump());
  CHECK(dig(own.cluster, "metadata.labels").dump() != dig(other.cluster, "metadata.labels").dump());
  CHECK(dig_text(own.budget, "metadata.name") != dig_text(other.budget, "metadata.name"));
}

TEST_CASE("progress shows what a new cluster waits for", "[create]") {
  const auto set = yaml("{spec: {replicas: 2}, status: {readyReplicas: 1}}");
  auto progress = creation_progress(yaml(R"(
spec: {controlPlane: {exposure: {type: LoadBalancer}}}
status: {conditions: [{type: Stalled, status: "True", reason: WaitingForLoadBalancer, message: no address}]})"),
                                    set, {});
  CHECK(progress.waits_for_balancer);
  CHECK_FALSE(progress.control_plane_ready);
  CHECK(progress.stalled.at(0) == "control plane: WaitingForLoadBalancer: no address (docs/runbook/WaitingForLoadBalancer.md)");

  const auto cluster = yaml(R"(
status:
  controlPlane: {endpoint: {host: a.example, port: 6443}}
  conditions:
  - {type: ControlPlaneReady, status: "True"}
  - {type: AddonsReady, status: "True"}
  - {type: AddonsAvailable, status: "False", reason: Unavailable, message: ErrImagePull})");
  std::vector<Json> machines(2, yaml("{metadata: {name: b}, status: {phase: Joining}}"));
  machines[0] = yaml(R"(
metadata: {name: a}
status:
  phase: Failed
  hostRef: {name: h1}
  packages: [{name: runc, state: Ready}, {name: kubelet, state: Failed, reason: ArtifactRejected, message: checksum mismatch}]
  conditions: [{type: Stalled, status: "True", reason: InstallFailed}])");
  progress = creation_progress(cluster, set, machines);
  CHECK((progress.control_plane_ready && !progress.workers_ready));
  CHECK(progress.lines.at("control plane") == "ready at a.example, port 6443");
  CHECK(progress.lines.at("add-ons") == "Unavailable: ErrImagePull");
  CHECK(progress.lines.at("machine a on h1") == "Failed, package kubelet: ArtifactRejected: checksum mismatch");
  CHECK(progress.stalled.empty());  // b may still get ready
  machines[1]["status"]["conditions"] = yaml("[{type: Ready, status: 'True'}]");
  CHECK(creation_progress(cluster, set, machines).stalled.size() == 1);
}

TEST_CASE("progress shows what the operator has made of the short fields", "[create]") {
  const auto adding = creation_progress(yaml("status: {resolved: {complete: false, progress: is being added}}"), {}, {});
  CHECK(adding.lines.at("control plane") == "is being added");
  CHECK_FALSE(adding.workers_ready);
  CHECK_THAT(creation_progress(yaml("status: {resolved: {problem: {reason: VersionNotFound, message: none}}}"), {}, {}).stalled.at(0),
             Contains("VersionNotFound: none"));
}

TEST_CASE("an issuer gets a ConfigMap", "[kubectl][create]") {
  auto args = usual();
  CHECK_THAT(refusal([](auto& a) { a.oidc_issuer = "https://sso"; }), Contains("--oidc-client-id"));
  CHECK_THAT(refusal([](auto& a) { a.oidc_issuer = a.oidc_client_id = "http://sso"; }), Contains("https URL"));
  args.oidc_issuer = "https://sso.example.com/dex";
  args.oidc_client_id = "no: #1";
  const auto objects = objects_of(args);
  CHECK(dig(objects.cluster, "spec.controlPlane.authentication.configRef.name") == dig(objects.all().front(), "metadata.name"));
  const auto issuer = first_issuer(objects.authentication.dump()).value();
  CHECK(issuer.client_id == args.oidc_client_id);
  const auto users = oidc_kubeconfig("{clusters: [{name: prod, cluster: {server: 'https://a'}}], users: [{user: {token: hush}}]}", issuer);
  CHECK_THAT(users.value(),
             Contains("--oidc-issuer-url=https://sso.example.com/dex") && Contains("https://a") && !Contains("hush") && !Contains("scope"));
  const Json by_email{{"data", {{"a", "jwt: [{issuer: {url: u, audiences: [a]}, claimMappings: {username: {claim: email}}}]"}}}};
  CHECK_THAT(oidc_kubeconfig("clusters: [{name: a}]", first_issuer(by_email.dump()).value()).value(), Contains("--oidc-extra-scope=email"));
}
