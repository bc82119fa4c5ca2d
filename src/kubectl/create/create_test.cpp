#include <catch2/catch.hpp>

#include "controllers/model/cluster_size.hpp"
#include "reconcile/parse/decode.hpp"
#include "reconcile/parse/yaml.hpp"
#include "src/kubectl/catalog/testing.hpp"
#include "src/kubectl/client/oidc.hpp"
#include "src/kubectl/create/creation_progress.hpp"
#include "src/kubectl/create/obstacles.hpp"

using namespace endstate::kubectl;
using Catch::Contains;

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
  const auto request = request_of(args);
  return join_with(meta_obstacles(request, cluster_choices(request, facts), facts), "\n");
}

ClusterObjects objects_of(const CreateClusterArgs& args, const MetaFacts& facts) {
  const auto request = request_of(args);
  return cluster_objects(request, cluster_choices(request, facts), catalog_packages(made_up_lock(args.source.version), {}));
}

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

TEST_CASE("NodePort needs a port, and the tunnel takes the next one", "[create]") {
  CHECK_THAT(refusal([](auto& a) { a.expose = "NodePort"; }), Contains("needs --endpoint HOST:PORT"));
  CHECK_THAT(refusal([](auto& a) { a.tunnel_port = 6443; }), Contains("--tunnel-port"));
  auto args = usual();
  args.expose = "NodePort";
  args.endpoint = "a.example:30443";
  CHECK(request_of(args).tunnel.dump() == R"({"port":30444})");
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
  const auto ranges = cluster_choices(request_of(usual()), good_facts()).ranges;
  CHECK(ranges.services == "10.112.0.0/16");
  CHECK(ranges.pods == "10.130.0.0/16");
  CHECK(chosen_ranges({}, 300, {{"10.129.0.5/32", ""}}).pods == "10.132.0.0/14");
  CHECK(chosen_ranges({}, 10'000, {{"10.96.0.0/16", ""}, {"10.128.0.0/16", ""}}).pods == "10.192.0.0/10");  // beside a bootstrapped cluster
  CHECK(chosen_ranges({"10.96.0.0/14", ""}, 2, {}).services == "10.100.0.0/16");
  CHECK(chosen_ranges({}, 2, {{"10.0.0.0/8", ""}}).pods == "172.17.0.0/16");
  const std::vector<UsedRange> all{{"0.0.0.0/0", ""}};
  CHECK_THAT(range_conflicts(chosen_ranges({}, 2, all), all).at(0), Contains("no private range is free"));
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

TEST_CASE("a second run keeps what the first has chosen, and names what differs", "[create]") {
  auto facts = good_facts();
  facts.nodes->pop_back();
  const auto first = objects_of(usual(), facts);
  CHECK(dig(first.cluster, "spec.controlPlane.etcd.replicas").dump() == "1");
  facts = good_facts();
  facts.hosts->push_back(host("h3", "10.130.0.9"));
  facts.cluster = first.cluster;
  facts.set = first.set;
  CHECK(Json(objects_of(usual(), facts).all()).dump() == Json(first.all()).dump());
  CHECK(existing_differences(first, facts).empty());
  CHECK(obstacles(usual(), facts).empty());

  auto args = usual();
  args.source.version = "v1.35.0";
  args.workers = 3;
  CHECK_THAT(join_with(existing_differences(objects_of(args, facts), facts), "\n"),
             Contains("spec.packageVersion.name is \"v1.34.3-") && Contains("spec.replicas is 2, not 3"));
}

TEST_CASE("a stored release is used if it is complete and fits the flags", "[create]") {
  MetaFacts facts;
  for (const auto* mirror : {"https://broken.example", "https://new.example", "https://old.example"}) {
    const CatalogOptions source{.mirror = mirror};
    facts.releases.push_back(
        {"v1.34.3", source_of(source, {"amd64"}), "", catalog_packages(made_up_lock("v1.34.3"), source), !facts.releases.empty()});
  }
  auto args = usual();
  CHECK(usable_release(request_of(args), facts) == &facts.releases[1]);
  facts.cluster["spec"]["packageVersion"]["name"] = dig_text(facts.releases[2].packages.cluster, "metadata.name");
  CHECK(usable_release(request_of(args), facts) == &facts.releases[2]);
  args.source.mirror = "https://other.example";
  CHECK(usable_release(request_of(args), facts) == nullptr);
}

TEST_CASE("add-ons that are off are no readiness gates, and their values are checked", "[create]") {
  const auto gates = [](const CreateClusterArgs& args) {
    return dig(objects_of(args, {}).set, "spec.template.spec.readinessGates").dump();
  };
  auto args = usual();
  CHECK_THAT(gates(args), Contains("addon.network") && Contains("addon.kube-proxy"));
  args.addons = {"network=off", "dns=off"};
  args.values = {"coredns.replicas=many", "coredns.colour=red", "kube-proxy.mode=nftables"};
  CHECK_THAT(gates(args), !Contains("addon.network") && Contains("addon.kube-proxy"));
  const auto wrong = wrong_addons(request_of(args).addons, catalog_packages(made_up_lock("v1.34.3"), {}).cluster);
  CHECK(wrong.size() == 3);
  CHECK_THAT(join_with(wrong, "\n"), Contains("no add-on dns") && Contains("'many' doesn't match") && Contains("no such value"));
}

TEST_CASE("a budget selects only its own cluster, also beside a namesake in another namespace", "[create]") {
  const auto own = objects_of(usual(), {});
  const auto other = cluster_objects(read_cluster_request(usual(), "others").value(), {}, {});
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

TEST_CASE("only a new cluster is told not to encrypt, and an issuer gets a ConfigMap", "[kubectl][create]") {
  auto args = usual();
  auto facts = good_facts();
  CHECK(cluster_choices(request_of(args), facts).encryption.is_null());
  facts.cluster = yaml("spec: {controlPlane: {type: Hosted}}");
  CHECK(cluster_choices(request_of(args), facts).encryption.is_null());
  args.encryption = false;
  CHECK(cluster_choices(request_of(args), facts).encryption.is_null());
  CHECK(dig(cluster_choices(request_of(args), good_facts()).encryption, "enabled") == false);

  CHECK_THAT(refusal([](auto& a) { a.oidc_issuer = "https://sso"; }), Contains("--oidc-client-id"));
  CHECK_THAT(refusal([](auto& a) { a.oidc_issuer = a.oidc_client_id = "http://sso"; }), Contains("https URL"));
  args.oidc_issuer = "https://sso.example.com/dex";
  args.oidc_client_id = "no: #1";
  const auto request = request_of(args);
  const auto packages = catalog_packages(catalog_sources(args.source.version, {}), args.source);
  const auto objects = cluster_objects(request, cluster_choices(request, good_facts()), packages);
  CHECK(dig(objects.cluster, "spec.controlPlane.authentication.configRef.name") == dig(objects.all().front(), "metadata.name"));
  const auto issuer = first_issuer(objects.authentication.dump()).value();
  CHECK(issuer.client_id == args.oidc_client_id);
  const auto users = oidc_kubeconfig("{clusters: [{name: prod, cluster: {server: 'https://a'}}], users: [{user: {token: hush}}]}", issuer);
  CHECK_THAT(users.value(),
             Contains("--oidc-issuer-url=https://sso.example.com/dex") && Contains("https://a") && !Contains("hush") && !Contains("scope"));
  const Json by_email{{"data", {{"a", "jwt: [{issuer: {url: u, audiences: [a]}, claimMappings: {username: {claim: email}}}]"}}}};
  CHECK_THAT(oidc_kubeconfig("clusters: [{name: a}]", first_issuer(by_email.dump()).value()).value(), Contains("--oidc-extra-scope=email"));
}

TEST_CASE("a meta cluster that lacks a node only for now doesn't make etcd a single member", "[kubectl][create]") {
  auto facts = good_facts();
  facts.nodes->back()["spec"] = yaml("{unschedulable: true, taints: [{key: node.kubernetes.io/unschedulable, effect: NoSchedule}]}");
  CHECK(cluster_choices(request_of(usual()), facts).etcd_members == 3);
  CHECK_THAT(obstacles(usual(), facts), Contains("2 of 3 are Ready"));
}

TEST_CASE("create cluster: the packages are for the Hosts' architectures", "[kubectl]") {
  auto facts = good_facts();
  const auto request = request_of(usual());
  facts.releases.push_back({.version = request.args.source.version, .source = "--arch amd64", .complete = true});
  facts.releases[0].packages.cluster = yaml("metadata: {name: stored}");
  CHECK(usable_release(request, facts) != nullptr);
  auto arm = host("h3", "10.129.0.6");
  arm->metadata.labels.set("kubernetes.io/arch", "arm64");
  facts.hosts->push_back(arm);
  CHECK(wanted_architectures(request, facts) == std::vector<std::string>{"amd64", "arm64"});
  CHECK(usable_release(request, facts) == nullptr);
}

TEST_CASE("create cluster: a new control plane gets a PriorityClass that exists", "[kubectl]") {
  auto facts = good_facts();
  const auto chosen = [&] { return dig_text(objects_of(usual(), facts).cluster, "spec.controlPlane.placement.priorityClassName"); };
  CHECK(chosen().empty());
  facts.has_priority_class = true;
  CHECK(chosen() == "endstate-control-plane");
  facts.operator_deployment.emplace(
      yaml("spec: {template: {spec: {containers: [{args: ['--job-image=localhost/endstate-operator:1']}]}}}"));
  CHECK(chosen() == "system-cluster-critical");
}

TEST_CASE("a cluster doesn't warn at the size that it was made for, but beyond it", "[create]") {
  auto args = usual();
  args.expected_nodes = GENERATE(2, 80, 81, 100, 1000, 10'000);
  const auto made = objects_of(args, {}).cluster;
  reconcile::Pool pool;
  auto cluster = reconcile::decode<api::Cluster>(made.dump(), pool).value();
  cluster.status.control_plane.addons = cluster.spec.addons;
  const auto runs = [&](const char* addon, std::initializer_list<const char*> workloads) {
    cluster.status.addons.emplace_back().name = addon;
    for (const auto* name : workloads) cluster.status.addons.back().objects.push_back({.api_version = "apps/v1", .name = name});
  };
  runs("coredns", {"coredns"});
  runs("network", {"kube-router", "kube-router-reflector"});
  const api::ClusterPackageVersion package;
  const auto lacks = [&](std::int64_t nodes) { return join_with(endstate::sizing::outgrown(cluster, &package, nodes), "\n"); };
  const bool is_large = args.expected_nodes > 80;
  CHECK(lacks(args.expected_nodes).empty());
  CHECK(made["spec"]["controlPlane"].contains("components") == is_large);
  CHECK_THAT(lacks(std::max<std::int64_t>(args.expected_nodes, 80) + 1), Contains("kubeAPIServer should request"));
  CHECK_THAT(lacks(40'000), Contains("the range of pods") && Contains("coredns should have 502 replicas"));
  CHECK((lacks(40'000).find("full mesh") == std::string::npos) == is_large);
}

TEST_CASE("the flags, and what an existing Cluster has, win over its size", "[create]") {
  auto args = usual();
  args.workers = 1000;
  args.values = {"coredns.replicas=7"};
  MetaFacts facts;
  CHECK(dig(objects_of(args, facts).cluster, "spec.addons").dump() ==
        yaml("[{values: {replicas: '7', memory: 331Mi}, name: coredns}, {name: network, values: {reflectors: '3'}}]").dump());
  facts.cluster = yaml("spec: {addons: [{values: {replicas: '7'}, name: coredns}]}");
  CHECK(dig(objects_of(args, facts).cluster, "spec.addons").dump() == dig(facts.cluster, "spec.addons").dump());
}
