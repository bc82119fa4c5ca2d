#include "controllers/cluster/hosted/children/children.hpp"

#include <algorithm>
#include <catch2/catch.hpp>
#include <map>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/names.hpp"
#include "controllers/cluster/hosted/children/child_fit.hpp"
#include "controllers/cluster/hosted/children/covers.hpp"
#include "reconcile/json/encode.hpp"

using namespace endstate::cluster;
using nlohmann::json;
namespace api = endstate::v1alpha1;

namespace {

Site site(std::int64_t replicas = 3) {
  Site s;
  s.name = "hz-a";
  s.name_space = "prod";
  s.uid = "u1";
  s.replicas = s.members = replicas;
  s.pod_range = "10.128.0.0/14";
  s.service_range = "10.112.0.0/16";
  s.service_address = "10.96.7.1";
  for (std::int64_t i = 0; i < s.members; ++i) s.member_addresses.push_back("10.96.8." + std::to_string(i));
  return s;
}
PartVersion version() { return {.package = "v1.34.4-r1", .component = {.image = "k/x:1", .args = {}, .resources = {}}, .trust = "t1"}; }
json spec(const ChildObject& c) { return json::parse(c.spec.raw.view()); }
std::vector<std::string> flags(const ChildObject& c) { return spec(c)["template"]["spec"]["containers"][0]["args"]; }
bool has(const std::vector<std::string>& list, const std::string& text) { return std::find(list.begin(), list.end(), text) != list.end(); }
std::string flag(const ChildObject& c, const std::string& name) {
  for (const auto& f : flags(c))
    if (f.starts_with(name + "=")) return f.substr(name.size() + 1);
  return {};
}
// Which Secret's key a container finds under a path.
std::map<std::string, std::string> files(const ChildObject& c) {
  std::map<std::string, std::string> out;
  const auto object = spec(c);
  for (const auto& volume : object["template"]["spec"]["volumes"])
    if (volume.contains("projected"))
      for (const auto& source : volume["projected"]["sources"])
        for (const auto& item : source["secret"]["items"])
          out[item["path"]] = source["secret"]["name"].get<std::string>() + "/" + item["key"].get<std::string>();
  return out;
}
std::vector<ChildObject> everything(const Site& s) {
  auto all = services(s);
  for (auto& c : guards(s)) all.push_back(std::move(c));
  for (const auto part : all_parts) all.push_back(workload(s, part, version()));
  return all;
}

}  // namespace

TEST_CASE("every child is named once, owned, labelled, and in the Cluster's namespace", "[hosted]") {
  std::vector<std::string> names;
  for (const auto& c : everything(site())) {
    const auto& meta = c.metadata;
    INFO(meta.name.view());
    CHECK(meta.name_space == "prod");
    CHECK(meta.labels.get(api::label::cluster_name) == "hz-a");
    CHECK(meta.labels.has(api::label::component));
    REQUIRE(meta.controller());
    CHECK(meta.controller()->uid == "u1");
    CHECK(spec(c).is_object());
    names.push_back(std::string(c.kind->resource->kind) + "/" + meta.name);
  }
  auto unique = names;
  std::sort(unique.begin(), unique.end());
  CHECK(std::unique(unique.begin(), unique.end()) == unique.end());
  CHECK(names.size() == 5 + 9 + 4);
  CHECK(everything(site(1)).size() == 3 + 9 + 4);
}

TEST_CASE("the same input gives the same text, and a child is covered by itself", "[hosted]") {
  const auto a = everything(site()), b = everything(site());
  for (std::size_t i = 0; i < a.size(); ++i) {
    CHECK(a[i] == b[i]);
    CHECK(covers(a[i].spec.raw, b[i].spec.raw));
  }
}

// A running workload has the hash of the spec that was written last, which tells a manual change from an update of endstate
// (has_drifted). If these texts must change, former.hpp decides what running control planes keep.
TEST_CASE("workloads have the specs that earlier versions of endstate wrote, to the byte", "[hosted]") {
  constexpr std::string_view known_etcd = "h7hqtdf692", known_api_server = "nrdzz24qv8";
  constexpr std::string_view known_controller_manager = "gqb5nzk59n", known_scheduler = "b9jpq7rk67";
  auto s = site();
  s.placement = {.node_selector = {{"pool", "control-planes"}},
                 .tolerations = {{.key = "pool", .op = api::TolerationOperator::equal, .value = "control-planes", .effect = {}}},
                 .priority_class_name = "control-planes",
                 .image_pull_secrets = {{"registry"}},
                 .etcd_anti_affinity = {}};
  s.former_api_server = true;
  s.signing_duration = "168h";
  auto v = version();
  v.component.args = {"--v=2"};
  v.component.resources.requests = {{"cpu", "1"}, {"memory", "1Gi"}};
  const auto hash = [&](ControlPlanePart part) { return reconcile::hash_of(workload(s, part, v).spec.raw); };
  CHECK(hash(ControlPlanePart::etcd) == known_etcd);
  CHECK(hash(ControlPlanePart::api_server) == known_api_server);
  CHECK(hash(ControlPlanePart::controller_manager) == known_controller_manager);
  CHECK(hash(ControlPlanePart::scheduler) == known_scheduler);
}

TEST_CASE("pods run without privileges, and each with the keys that it needs alone", "[hosted]") {
  for (const auto part : all_parts) {
    const auto c = workload(site(), part, version());
    const auto pod = spec(c)["template"]["spec"];
    INFO(suffix(part));
    CHECK(pod["securityContext"]["runAsNonRoot"] == true);
    CHECK(pod["securityContext"]["runAsUser"] != 0);
    CHECK(pod["automountServiceAccountToken"] == false);
    const auto& box = pod["containers"][0];
    CHECK(box["securityContext"]["readOnlyRootFilesystem"] == true);
    CHECK(box["securityContext"]["allowPrivilegeEscalation"] == false);
    CHECK(box["securityContext"]["capabilities"]["drop"] == json{"ALL"});
    for (const auto* probe : {"startupProbe", "livenessProbe", "readinessProbe"}) CHECK(box[probe]["httpGet"].contains("port"));
    CHECK(box["resources"]["requests"].contains("memory"));
    const auto* apart = part == ControlPlanePart::etcd ? "requiredDuringSchedulingIgnoredDuringExecution"
                                                       : "preferredDuringSchedulingIgnoredDuringExecution";
    CHECK(pod["affinity"]["podAntiAffinity"][apart].size() == 1);
    CHECK(pod["topologySpreadConstraints"][0]["whenUnsatisfiable"] == "ScheduleAnyway");
    // A CA's key is where CSRs are signed, and nowhere else.
    for (const auto& [path, source] : files(c)) {
      const bool ca_key = source == "hz-a-ca/tls.key" || source == "hz-a-etcd/tls.key" || source == "hz-a-proxy/tls.key";
      CHECK(ca_key == (part == ControlPlanePart::controller_manager && path == "signer.key"));
    }
    // Every file that a flag names is mounted.
    const auto mounted = files(c);
    for (const auto& f : flags(c))
      if (const auto at = f.find("/etc/kubernetes/pki/"); at != std::string::npos) CHECK(mounted.contains(f.substr(at + 20)));
  }
}

TEST_CASE("etcd: stable names, an address each, Parallel, a quota below the volume's size", "[hosted]") {
  const auto s = site();
  const auto c = workload(s, ControlPlanePart::etcd, version());
  CHECK(flag(c, "--initial-cluster") == "$(INITIAL_CLUSTER)");  // from its pod's annotation: without it, an empty volume is refused
  const auto environment = spec(c)["template"]["spec"]["containers"][0]["env"];
  CHECK(environment[1]["name"] == "INITIAL_CLUSTER");
  CHECK(environment[3]["name"] == "ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL");
  CHECK(environment[1]["valueFrom"]["fieldRef"]["fieldPath"] == "metadata.annotations['endstate.dev/initial-cluster']");
  CHECK(flag(c, "--initial-cluster-token") == "u1");
  CHECK(spec(c)["podManagementPolicy"] == "Parallel");
  CHECK(spec(c)["template"]["spec"]["hostAliases"][2] == json{{"ip", "10.96.8.2"}, {"hostnames", {"hz-a-etcd-2.hz-a-etcd.prod.svc"}}});
  CHECK(spec(c)["persistentVolumeClaimRetentionPolicy"]["whenDeleted"] == "Retain");
  struct Row {
    const char *size, *quota;
  };
  for (const auto& row : {Row{"10Gi", "8589934592"}, Row{"5Gi", "4294967296"}, Row{"500Mi", "419430400"}, Row{"1Ti", "8589934592"}}) {
    auto t = s;
    t.storage_size = row.size;
    CHECK(flag(workload(t, ControlPlanePart::etcd, version()), "--quota-backend-bytes") == row.quota);
  }
}

TEST_CASE("the API server finds every member, and advertises an address only if it has one", "[hosted]") {
  auto s = site();
  auto c = workload(s, ControlPlanePart::api_server, version());
  CHECK(flag(c, "--etcd-servers") ==
        "https://hz-a-etcd-0.hz-a-etcd.prod.svc:2379,https://hz-a-etcd-1.hz-a-etcd.prod.svc:2379,https://"
        "hz-a-etcd-2.hz-a-etcd.prod.svc:2379");
  CHECK(flag(c, "--advertise-address") == "10.96.7.1");
  CHECK(flag(c, "--endpoint-reconciler-type") == "none");
  CHECK(flag(c, "--service-cluster-ip-range") == "10.112.0.0/16");
  s.endpoint = "api.example.com";
  c = workload(s, ControlPlanePart::api_server, version());
  CHECK(flag(c, "--advertise-address").empty());
  CHECK(has(flags(c), "--endpoint-reconciler-type=none"));
  CHECK(flag(c, "--service-account-jwks-uri") == "https://kubernetes.default.svc.cluster.local/openid/v1/jwks");
}

TEST_CASE("a flag of the package wins over ours, whole", "[hosted]") {
  CHECK(merge_flags({"--a=1", "--b=2"}, {"--b=3", "--c"}) == std::vector<std::string>{"--a=1", "--b=3", "--c"});
  CHECK(merge_flags({"--a=1"}, {"--a=2", "--a=3"}) == std::vector<std::string>{"--a=2", "--a=3"});
  CHECK(merge_flags({"--ab=1"}, {"--a=2"}) == std::vector<std::string>{"--ab=1", "--a=2"});
  CHECK(merge_flags({"--a"}, {}) == std::vector<std::string>{"--a"});
}

TEST_CASE("only what changed restarts", "[hosted]") {
  const auto templates = [](const Site& s, const PartVersion& v) {
    std::map<ControlPlanePart, std::string> out;
    for (const auto part : all_parts) out[part] = spec(workload(s, part, v))["template"].dump();
    return out;
  };
  const auto before = templates(site(), version());
  auto v = version();
  v.package = "v1.34.4-r2";  // the same content by another name
  CHECK(templates(site(), v) == before);
  v.component.image = "k/x:2";
  for (const auto& [part, text] : templates(site(), v)) CHECK(text != before.at(part));
  v = version();
  v.trust = "t2";
  for (const auto& [part, text] : templates(site(), v)) CHECK(text != before.at(part));
  auto s = site();
  s.soak = std::chrono::seconds(60);
  s.replicas = 5;
  CHECK(templates(s, version()) == before);  // neither is a matter of the pods
}

TEST_CASE("a NetworkPolicy lets only parts of the same Hosted cluster call its etcd", "[hosted]") {
  std::map<std::string, json> policies;
  for (const auto& c : guards(site()))
    if (c.kind->resource->kind == "NetworkPolicy") policies[c.metadata.name.str()] = spec(c);
  REQUIRE(policies.size() == 5);
  CHECK(policies["hz-a-etcd-job"]["ingress"].empty());
  CHECK(policies["hz-a-etcd-job"]["egress"][0]["to"][0]["podSelector"]["matchLabels"]["endstate.dev/component"] == "etcd");
  CHECK(policies["hz-a-scheduler"]["ingress"].empty());
  CHECK(policies["hz-a-controller-manager"]["ingress"].empty());
  const auto callers = policies["hz-a-etcd"]["ingress"];
  REQUIRE(callers.size() == 2);
  for (const auto& rule : callers)  // never a rule without a `from`, which would mean everyone
    for (const auto& who : rule["from"]) CHECK(who["podSelector"]["matchLabels"][std::string(api::label::cluster_name)] == "hz-a");
  CHECK(policies["hz-a-etcd"]["policyTypes"] == json{"Ingress", "Egress"});
  CHECK(policies["hz-a-apiserver"]["policyTypes"] == json{"Ingress", "Egress"});
}

TEST_CASE("a Hosted API server calls its etcd, kubelets, and what the operator's flags allow", "[hosted]") {
  const auto policy = [](const Site& s, const std::string& name) {
    for (const auto& c : guards(s))
      if (c.kind->resource->kind == "NetworkPolicy" && c.metadata.name == name) return spec(c);
    return json();
  };
  auto s = site();
  auto egress = policy(s, "hz-a-apiserver")["egress"];
  REQUIRE(egress.size() == 2);
  CHECK(egress[0]["to"][0]["podSelector"]["matchLabels"]["endstate.dev/component"] == "etcd");
  CHECK(egress[0]["ports"] == json::parse(R"([{"port": 2379, "protocol": "TCP"}])"));
  CHECK(egress[1] == json::parse(R"({"ports": [{"port": 10250, "protocol": "TCP"}]})"));
  CHECK(policy(s, "hz-a-etcd")["ingress"].size() == 2);
  s.network = {.egress = {"0.0.0.0/0,10.0.0.0/8,172.16.0.0/12"},
               .hosts = {"192.168.0.0/16"},
               .metrics_from = R"([{"namespaceSelector": {"matchLabels": {"name": "monitoring"}}}])"};
  CHECK(refusal(s.network).empty());
  egress = policy(s, "hz-a-apiserver")["egress"];
  REQUIRE(egress.size() == 4);  // names too: what is outside is called by them
  CHECK(egress[1]["to"] == json::parse(R"([{"ipBlock": {"cidr": "192.168.0.0/16"}}])"));
  CHECK(egress[2] == json::parse(R"({"to": [{"ipBlock": {"cidr": "0.0.0.0/0", "except": ["10.0.0.0/8", "172.16.0.0/12"]}}]})"));
  // Who reads metrics reaches no keys: that is another port.
  const auto callers = policy(s, "hz-a-etcd")["ingress"];
  REQUIRE(callers.size() == 3);
  CHECK(callers[2]["from"][0]["namespaceSelector"]["matchLabels"]["name"] == "monitoring");
  CHECK(callers[2]["ports"] == json::parse(R"([{"port": 2382, "protocol": "TCP"}])"));
  CHECK(flag(workload(s, ControlPlanePart::etcd, version()), "--listen-metrics-urls") == "http://0.0.0.0:2381,https://0.0.0.0:2382");
  const auto leaves = wanted_leaves(s, "f1");
  CHECK(std::any_of(leaves.begin(), leaves.end(),
                    [](const auto& w) { return w.spec.name == "etcd-metrics" && w.spec.ca == CaName::etcd && !w.spec.server; }));
}

TEST_CASE("flags about the network that would be refused for each Cluster are refused at once", "[hosted]") {
  struct Row {
    HostedNetwork network;
    const char* says;
  };
  const Row rows[] = {{{.egress = {"10.0.0.1"}, .hosts = {}, .metrics_from = {}}, "10.0.0.1 is no range"},
                      {{.egress = {}, .hosts = {"10.0.0.0/8,"}, .metrics_from = {}}, " is no range"},
                      {{.egress = {"10.0.0.0/8,192.168.0.0/16"}, .hosts = {}, .metrics_from = {}}, "isn't a part of"},
                      {{.egress = {"10.0.0.0/8,10.0.0.0/8"}, .hosts = {}, .metrics_from = {}}, "isn't a part of"},
                      {{.egress = {}, .hosts = {}, .metrics_from = "monitoring"}, "no JSON list"},
                      {{.egress = {}, .hosts = {}, .metrics_from = "[]"}, "no JSON list"},
                      {{.egress = {}, .hosts = {}, .metrics_from = "[{}]"}, "no JSON list"},
                      {{.egress = {}, .hosts = {}, .metrics_from = R"([{"ipblock": {}}])"}, "no JSON list"}};
  for (const auto& row : rows) {
    INFO(refusal(row.network));
    CHECK(refusal(row.network).find(row.says) != std::string::npos);
  }
}

TEST_CASE("what a Cluster's spec becomes, and what is refused", "[hosted]") {
  api::Cluster cluster;
  cluster.metadata.name = "hz-a";
  cluster.metadata.name_space = "prod";
  auto s = site_of(cluster);
  CHECK((s.replicas == 3 && s.members == 3 && s.port == 6443 && s.keep_data));
  CHECK(refusal(s).empty());
  cluster.spec.control_plane.endpoint = api::Endpoint{.host = "FD00:0::1", .port = 8443};
  s = site_of(cluster);
  CHECK(s.server_url(s.client_endpoint()) == "https://[fd00::1]:8443");
  struct Row {
    std::string what;
    void (*change)(Site&);
    const char* says;
  };
  const Row rows[] = {
      {"a long name", [](Site& x) { x.name = std::string(41, 'a'); }, "at most 40"},
      {"no range", [](Site& x) { x.service_range = "10.0.0.1"; }, "no range"},
      {"pods and Services", [](Site& x) { x.pod_range = "10.0.0.0/8"; }, "overlap"},
      {"the meta cluster's Services", [](Site& x) { x.service_range = "10.96.0.0/12", x.pod_range = "10.128.0.0/14"; },
       "10.96.0.0/12 holds 10.96."},
      {"the endpoint", [](Site& x) { x.endpoint = "10.128.0.9"; }, "holds 10.128.0.9"},
  };
  for (const auto& row : rows) {
    auto t = site();
    INFO(row.what);
    CHECK(refusal(t).empty());
    row.change(t);
    INFO(refusal(t));
    CHECK(refusal(t).find(row.says) != std::string::npos);
  }
}

TEST_CASE("certificates: everyone that needs one, with its names", "[hosted]") {
  auto s = site();
  s.endpoint = "api.example.com";
  std::map<std::string, WantedLeaf> all;
  for (const auto& w : wanted_leaves(s, "f1")) all[w.spec.name] = w;
  CHECK(all.size() == 10);
  const auto& server = all["apiserver"].spec;
  CHECK(has(server.dns_names, "api.example.com"));
  CHECK(has(server.dns_names, "kubernetes.default.svc.cluster.local"));
  CHECK(has(server.addresses, "10.112.0.1"));  // the `kubernetes` Service inside
  CHECK(has(server.addresses, "10.96.7.1"));
  CHECK((server.server && !server.client));
  CHECK(std::is_sorted(server.dns_names.begin(), server.dns_names.end()));
  CHECK((all["etcd-peer-client"].spec.dns_names.empty() && all["etcd-peer-client"].spec.addresses.empty()));
  CHECK(has(all["etcd-peer"].spec.dns_names, "hz-a-etcd-2.hz-a-etcd.prod.svc"));
  CHECK(all["kubeconfig"].made_for == "https://api.example.com:6443 f1");
  CHECK(all["scheduler"].made_for == "https://10.96.7.1:6443");
  for (const auto& [name, w] : all)
    CHECK(w.spec.ca == (name.find("etcd") != std::string::npos ? CaName::etcd
                        : name == "front-proxy-client"         ? CaName::front_proxy
                                                               : CaName::cluster));
  // Every Secret of a leaf that a pod mounts is one that is made.
  for (const auto part : all_parts)
    for (const auto& [path, source] : files(workload(site(), part, version()))) {
      const auto secret = source.substr(0, source.find('/')).substr(5);
      CHECK((all.contains(secret) || secret == "ca" || secret == "etcd" || secret == "proxy" || secret == "sa"));
    }
}

TEST_CASE("only the API server may bind low ports, and it gets the sysctl only for one", "[hosted]") {
  auto s = site();
  const auto pod = [&](ControlPlanePart part) { return spec(workload(s, part, version()))["template"]["spec"]; };
  for (const auto part : all_parts)
    CHECK(pod(part)["containers"][0]["securityContext"]["capabilities"].value("add", json()) ==
          (part == ControlPlanePart::api_server ? json{"NET_BIND_SERVICE"} : json()));
  CHECK(pod(ControlPlanePart::api_server)["securityContext"]["sysctls"].empty());
  s.port = 443;
  CHECK(pod(ControlPlanePart::api_server)["securityContext"]["sysctls"] ==
        json::parse(R"([{"name": "net.ipv4.ip_unprivileged_port_start", "value": "443"}])"));
}

TEST_CASE("etcd gets the interval of watch progress from a variable, unless its package has a flag for it", "[hosted]") {
  auto v = version();
  const auto before = workload(site(), ControlPlanePart::etcd, v);
  v.component.args = {GENERATE("--watch-progress-notify-interval=1s", "--experimental-watch-progress-notify-interval=1s")};
  const auto after = workload(site(), ControlPlanePart::etcd, v);
  CHECK_THAT(before.spec.raw.str(), Catch::Contains("WATCH_PROGRESS"));
  CHECK_THAT(after.spec.raw.str(), !Catch::Contains("WATCH_PROGRESS"));
  CHECK(removal(after, before.metadata, before.spec));  // an apply would leave the variable
  CHECK_FALSE(removal(before, after.metadata, after.spec));
}

TEST_CASE("the tunnel's server outlives its API server, has only its own key, and never uses that server's port", "[hosted]") {
  auto s = site();
  s.port = GENERATE(6443, 8133);
  s.tunnel_port = 60'000;
  s.tunnel_ports = {s.tunnel_port};
  auto v = version();
  v.tunnel_server = api::Component{.image = "k/proxy:1", .args = {"--keepalive-time=1m"}};
  v.tunnel_certificate = "f";
  const auto made = workload(s, ControlPlanePart::api_server, v);
  const auto pod = spec(made)["template"];
  const auto& server = pod["spec"]["initContainers"][0];
  const std::vector<std::string> args = server["args"];
  const int port = s.port == 6443 ? 8132 : 18'132;
  CHECK(server["restartPolicy"] == "Always");
  CHECK(has(args, "--agent-port=" + std::to_string(port)));
  CHECK(spec(services(s).front())["ports"][1]["targetPort"] == port);
  CHECK((has(args, "--keepalive-time=1m") && !has(args, "--keepalive-time=20s")));
  CHECK(server["readinessProbe"]["httpGet"]["port"] == s.port);  // its own needs an agent
  for (const auto& mount : server["volumeMounts"]) CHECK(mount["name"] != "pki");
  const auto egress = json::parse(pod["metadata"]["annotations"]["endstate.dev/egress-selector"].get<std::string>())["egressSelections"];
  REQUIRE(egress.size() == 1);
  CHECK(egress[0]["name"] == "cluster");
  CHECK(has(args, "--uds-name=" + egress[0]["connection"]["transport"]["uds"]["udsName"].get<std::string>()));
  CHECK(removal(workload(s, ControlPlanePart::api_server, version()), made.metadata, made.spec));
}

TEST_CASE("annotations of an exposure are allowed by their key or by a prefix", "[hosted]") {
  const HostedNetwork network{.exposure_annotations = {"a.io/pool", "b.io/", "c.io/aws-*"}};
  CHECK(refusal(network).empty());
  for (const auto* key : {"a.io/pool", "b.io/x", "c.io/aws-type"}) CHECK(allows_annotation(network, key));
  for (const auto* key : {"a.io/pools", "b.io.evil/x", "c.io/azure"}) CHECK_FALSE(allows_annotation(network, key));
  CHECK_FALSE(allows_annotation({}, "a.io/pool"));
  CHECK_THAT(refusal(HostedNetwork{.exposure_annotations = {"*.io/x"}}), Catch::Contains("ends with"));
  CHECK_THAT(refusal(HostedNetwork{.exposure_types = {"Ingress"}}), Catch::Contains("NodePort"));
}

TEST_CASE("an exposed cluster may have the meta cluster's range of Services, but not its endpoint in it", "[hosted]") {
  auto s = site();
  s.service_range = "10.96.0.0/16";
  CHECK_FALSE(refusal(s).empty());
  s.exposure.emplace();
  s.endpoint = "192.0.2.7";
  CHECK(refusal(s).empty());
  s.endpoint = "10.96.3.3";
  CHECK_FALSE(refusal(s).empty());
}

TEST_CASE("addresses to which pods can't be led are refused", "[hosted]") {
  auto s = site();
  s.endpoint_addresses = {"192.0.2.7"};
  CHECK(refusal(s).empty());
  s.endpoint_addresses.emplace_back(GENERATE("127.0.0.1", "169.254.1.1", "1.2.3", "10.112.0.9"));
  CHECK_THAT(refusal(s), Catch::Contains(s.endpoint_addresses.back()));
}
