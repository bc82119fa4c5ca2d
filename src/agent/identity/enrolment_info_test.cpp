// The server of a business cluster changes while a host works there. The host tries the new one first, its kubelet follows, and nothing is
// lost wherever the agent is killed.
#include "apis/v1alpha1/cluster_info.hpp"
#include "src/agent/enrolment_testing.hpp"

using namespace endstate;
using namespace endstate::agent;
using namespace endstate::agent::testing;

namespace {

constexpr const char* old_server = "https://business:6443";
constexpr const char* new_server = "https://business:7443";
constexpr const char* kubeconfig_file = "/var/lib/kubelet/kubeconfig";
constexpr const char* client_file = "/var/lib/kubelet/pki/kubelet-client-current.pem";

struct InfoRig : Rig {
  explicit InfoRig(std::uint64_t seed = 1, const Server& far = {.address = old_server}) : Rig(seed, far), ca(far.ca) {
    put(at("/etc/systemd/system/kubelet.service"), "[Service]\n");
    units->active.insert("kubelet.service");
  }
  void join() {
    enrol(request_token("w1"));
    start();
    claim("far");
    REQUIRE(until([&] { return reports("far"); }));
    bootstrap();
    REQUIRE(until([&] { return !report().empty(); }));
  }
  // Writes the kubeconfig that a kubelet has after its bootstrap: without the proxy.
  void bootstrap() {
    const auto from = json::parse(get(at("/etc/endstate/kubelet/bootstrap-kubeconfig")));
    const json cluster{{"server", from["clusters"][0]["cluster"]["server"]}};
    const json config{
        {"apiVersion", "v1"},
        {"kind", "Config"},
        {"clusters", {{{"name", "default-cluster"}, {"cluster", cluster}}}},
        {"users", {{{"name", "default-auth"}, {"user", {{"client-certificate", client_file}, {"client-key", client_file}}}}}},
        {"contexts", {{{"name", "default-context"}, {"context", {{"cluster", "default-cluster"}, {"user", "default-auth"}}}}}},
        {"current-context", "default-context"}};
    put(at(kubeconfig_file), config.dump());
  }
  void certify_kubelet() {
    const auto key = make_key().value();
    const auto request = reconcile::to_base64(make_request(key, "system:node:h1", {"system:nodes"}).value());
    put(at(client_file), plain(sign(request, world.wall(), life, signer)) + key);
  }
  // Writes clusterInfo into the HostAssignment, like the machine loop.
  void set_cluster_info(const std::string& server, const std::string& issuer = {}, const std::string& proxy = {}) {
    api::ClusterInfo info{.server = Text(server), .ca_bundle = Text(ca), .proxy_url = Text(proxy), .issuer = Text(issuer)};
    json spec{{"server", server}, {"hash", api::hash_of(info)}};
    for (const auto& [key, value] : {std::pair{"caBundle", ca}, {"issuer", issuer}, {"proxyURL", proxy}})
      spec[key] = value.empty() ? json() : json(value);
    wanted = api::hash_of(info);
    patch<api::HostAssignment>(business, "", uid, {{"spec", {{"clusterInfo", spec}}}});
  }
  json report() const { return object<api::HostAssignment>(business, "", uid).value("/status/clusterInfo"_json_pointer, json::object()); }
  bool has_taken() const { return report().value("hash", "") == wanted && !report().contains("reason"); }
  bool hears() {  // new orders arrive, and so do reports
    const auto revision = "r" + std::to_string(++revisions);
    patch<api::HostAssignment>(business, "", uid, {{"spec", {{"revision", revision}}}});
    return until(
        [&] { return object<api::HostAssignment>(business, "", uid).value("/status/observedRevision"_json_pointer, "") == revision; });
  }
  void fall_silent(const std::string& since = "2026-01-01T00:00:00Z") {  // as reported by the machine loop
    const json silent{{"type", "AgentAlive"}, {"status", "Unknown"}, {"reason", "AgentSilent"}, {"lastTransitionTime", since}};
    patch<api::Machine>(meta, "default", "m-far",
                        {{"status", {{"hostRef", {{"name", "h1"}, {"uid", uid}}}, {"conditions", json::array({silent})}}}}, "status");
  }
  std::string agent_pem() const { return get(at("/var/lib/endstate/identity/agent.pem")); }
  json kubelet() const { return json::parse(get(at(kubeconfig_file)))["clusters"][0]["cluster"]; }
  int restarts() const { return units->starts["kubelet.service"]; }
  std::string ca, wanted;
  int revisions = 0;
};

std::string fingerprint_of(const cluster::KeyPair& ca) { return reconcile::fingerprints_of(ca.certificate).front(); }

}  // namespace

TEST_CASE("when the server's address changes, the host tries it, changes its kubelet, and reports it", "[cluster-info]") {
  InfoRig r;
  r.join();
  CHECK(r.report()["hash"] == api::hash_of(api::ClusterInfo{.server = old_server}));
  r.set_cluster_info(old_server);  // the current server: nothing happens
  CHECK(r.hears());
  CHECK(r.restarts() == 0);
  r.net.served = {old_server, new_server};
  r.set_cluster_info(new_server);
  REQUIRE(r.until([&] { return r.has_taken(); }));
  CHECK(r.restarts() == 1);
  CHECK(r.kubelet()["server"] == new_server);
  CHECK(get(r.at(kubeconfig_file)).find("default-auth") != std::string::npos);
  CHECK(r.mode(kubeconfig_file) == 0600);
  CHECK(get(r.at("/etc/endstate/kubelet/bootstrap-kubeconfig")).find(new_server) != std::string::npos);
  r.net.served = {new_server};
  r.business.cut_watches();
  CHECK(r.hears());
  r.kill();
  r.start();
  CHECK(r.hears());
  CHECK(r.restarts() == 1);
}

TEST_CASE("a host changes to a new address only when its cluster answers there", "[cluster-info]") {
  InfoRig r;
  r.join();
  const auto cluster = get(r.at("/var/lib/endstate/identity/cluster.json")), kubelet = get(r.at(kubeconfig_file));
  const std::string wrong = GENERATE("https://business:7443", "https://meta:6443");  // no server listens there; another cluster answers
  r.set_cluster_info(wrong);
  REQUIRE(r.until([&] { return r.report().value("reason", "") == "ClusterInfoRefused"; }));
  CHECK(r.report()["hash"] == api::hash_of(api::ClusterInfo{.server = old_server}));
  CHECK_FALSE(r.report()["message"].get<std::string>().empty());
  REQUIRE_FALSE(r.until([&] { return false; }, 30min));
  CHECK(r.hears());
  CHECK(r.restarts() == 0);
  CHECK(get(r.at("/var/lib/endstate/identity/cluster.json")) == cluster);
  CHECK(get(r.at(kubeconfig_file)) == kubelet);
  if (wrong == new_server) {
    r.net.served.insert(new_server);
    CHECK(r.until([&] { return r.has_taken(); }, 15min));
  } else {
    r.set_cluster_info(old_server);  // the change is withdrawn
    CHECK(r.until([&] { return r.has_taken(); }));
  }
}

TEST_CASE("the CA of a cluster is replaced: both are trusted, then all certificates are renewed, then the old CA goes", "[cluster-info]") {
  const endstate::testing::SeededKeys keys(0);
  const auto now = SimWorld(1).wall();
  const auto first = cluster::make_ca("first", cluster::KeyType::ecdsa, now).value(),
             second = cluster::make_ca("second", cluster::KeyType::ecdsa, now).value();
  InfoRig r(1, {.address = old_server, .ca = first.certificate});
  r.net.ca = r.net.accepted = first.certificate;
  r.signer = first.key;
  r.join();
  r.certify_kubelet();
  r.ca = first.certificate + second.certificate;
  r.set_cluster_info(old_server, fingerprint_of(first));
  REQUIRE(r.until([&] { return r.has_taken(); }));
  CHECK(r.restarts() == 1);
  CHECK(r.until([&] { return r.report()["issuers"] == json{fingerprint_of(first)}; }));
  CHECK(get(r.at("/etc/endstate/kubelet/ca.crt")) == r.ca);

  r.net.ca = second.certificate;  // the new CA has signed the API server's certificate
  r.net.accepted = r.ca;
  r.signer = second.key;
  r.business.cut_watches();
  CHECK(r.hears());
  r.set_cluster_info(old_server, fingerprint_of(second));
  REQUIRE(r.until([&] { return r.restarts() == 2; }));
  CHECK(get(r.at(client_file)).empty());  // so that the kubelet requests another one
  CHECK_FALSE(r.until([&] { return r.report()["issuers"] == json{fingerprint_of(second)}; }, 1min));
  r.certify_kubelet();
  REQUIRE(r.until([&] { return r.report()["issuers"] == json{fingerprint_of(second)}; }));

  r.ca = second.certificate;
  r.set_cluster_info(old_server, fingerprint_of(second));
  REQUIRE(r.until([&] { return r.has_taken(); }));
  r.net.accepted = second.certificate;
  r.business.cut_watches();
  CHECK(r.hears());
  CHECK(r.restarts() == 2);  // it does no harm that the kubelet still trusts the old CA
}

TEST_CASE("the proxy is added to the kubelet's kubeconfig again whenever the kubelet has bootstrapped", "[cluster-info]") {
  InfoRig r;
  r.join();
  const std::string proxy = "http://proxy:3128";
  r.set_cluster_info(old_server, {}, proxy);
  REQUIRE(r.until([&] { return r.has_taken(); }));
  r.net.proxy = proxy;
  r.business.cut_watches();
  CHECK(r.hears());
  CHECK(r.kubelet()["proxy-url"] == proxy);
  CHECK(r.restarts() == 1);
  r.bootstrap();
  REQUIRE(r.until([&] { return r.kubelet().value("proxy-url", "") == proxy; }));
  CHECK(r.until([&] { return r.restarts() == 2; }));
}

TEST_CASE("a change of the address is reported as done only when the kubelet has it", "[cluster-info]") {
  InfoRig r;
  r.join();
  r.restart_time = 5s;
  r.set_cluster_info(new_server);
  REQUIRE(r.until([&] { return r.report().contains("reason"); }));  // at first the new server is refused
  r.net.served.insert(new_server);
  REQUIRE(r.until([&] { return r.has_taken(); }, 15min));
  CHECK(r.restarts() == 1);
}

TEST_CASE("while the new CA doesn't sign yet, only a few certificates are requested", "[cluster-info]") {
  const endstate::testing::SeededKeys keys(0);
  const auto now = SimWorld(1).wall();
  const auto first = cluster::make_ca("first", cluster::KeyType::ecdsa, now).value(),
             second = cluster::make_ca("second", cluster::KeyType::ecdsa, now).value();
  InfoRig r(1, {.address = old_server, .ca = first.certificate + second.certificate});
  r.signer = first.key;
  r.join();
  const auto requests = [&] { return r.business.list(resource_of<CertificateSigningRequest>).size(); };
  const auto before = requests();
  r.set_cluster_info(old_server, fingerprint_of(second));
  r.until([&] { return false; }, 2min);
  CHECK(requests() - before >= 1);
  CHECK(requests() - before <= 2);
  r.signer = second.key;
  CHECK(r.until([&] { return r.report()["issuers"] == json{fingerprint_of(second)}; }, 5min));
}

TEST_CASE("a kubelet without a new certificate gets its old one back when the change of the CA is reverted", "[cluster-info]") {
  const endstate::testing::SeededKeys keys(0);
  const auto now = SimWorld(1).wall();
  const auto first = cluster::make_ca("first", cluster::KeyType::ecdsa, now).value(),
             second = cluster::make_ca("second", cluster::KeyType::ecdsa, now).value();
  InfoRig r(1, {.address = old_server, .ca = first.certificate + second.certificate});
  r.signer = first.key;
  r.join();
  r.certify_kubelet();
  const auto own = get(r.at(client_file));
  r.signer = second.key;
  r.set_cluster_info(old_server, fingerprint_of(second));
  REQUIRE(r.until([&] { return get(r.at(client_file)).empty() && r.restarts() == 1; }));
  SECTION("there is no new certificate") {
    r.set_cluster_info(old_server);
    REQUIRE(r.until([&] { return r.restarts() == 2; }));
    CHECK(get(r.at(client_file)) == own);
  }
  SECTION("a new certificate is not replaced") {
    r.certify_kubelet();
    const auto other = get(r.at(client_file));
    r.set_cluster_info(old_server);
    CHECK_FALSE(r.until([&] { return r.restarts() == 2; }));
    CHECK(get(r.at(client_file)) == other);
  }
}

struct LostRig : InfoRig {
  // The old address doesn't exist any more, and the operator knows the new one.
  LostRig() {
    join();
    certify_kubelet();
    pem = agent_pem();
    const auto moved = token_kubeconfig({.address = new_server}, "operators");
    op->env.reachable(moved, business);
    patch<reconcile::Secret>(meta, "default", "kc", {{"data", {{"value", reconcile::to_base64(moved)}}}});
    net.served = {new_server};
    business.cut_watches();
  }
  void forget_ca() {  // the CA that signed the host's certificate
    next = cluster::make_ca("next", cluster::KeyType::ecdsa, world.wall()).value();
    net.accepted = next.certificate;
    signer = next.key;
  }
  bool has_moved() const { return get(at("/var/lib/endstate/identity/cluster.json")).find(new_server) != std::string::npos; }
  std::string pem;
  cluster::KeyPair next;
};

TEST_CASE("a host that can't reach the old address finds the new one in the meta cluster", "[cluster-info]") {
  const bool forgotten = GENERATE(false, true);  // whether the CA that signed the host's certificate is gone, too
  LostRig r;
  if (forgotten) r.forget_ca();
  r.until([&] { return false; }, 3min);
  r.fall_silent();
  bool always_certified = true;  // the old certificate is kept until there is a new one
  REQUIRE(r.until(
      [&] {
        always_certified = always_certified && !r.agent_pem().empty();
        return r.has_moved();
      },
      15min));
  CHECK(always_certified);
  CHECK(r.hears());
  CHECK((r.agent_pem() == r.pem) == !forgotten);
  CHECK(r.until([&] { return r.kubelet()["server"] == new_server && r.restarts() == 1; }));
  CHECK(get(r.at(client_file)).empty() == forgotten);  // so that the kubelet requests another one
}

TEST_CASE("a host keeps its certificate if it finds the new address before its role exists", "[cluster-info]") {
  LostRig r;
  r.net.roles_late = true;
  r.fall_silent();
  REQUIRE_FALSE(r.until([&] { return r.agent_pem() != r.pem || r.has_moved(); }, 20min));
  r.net.roles_late = false;
  REQUIRE(r.until([&] { return r.has_moved(); }, 15min));
  CHECK(r.hears());
  CHECK(r.agent_pem() == r.pem);
}

TEST_CASE("a host that was off while the address and the CA changed rejoins after hours", "[cluster-info]") {
  LostRig r;
  r.forget_ca();
  r.kill();
  r.fall_silent();
  r.until([&] { return false; }, 3h);  // longer than the hour for which a one-time token is valid
  r.start();
  REQUIRE(r.until([&] { return r.has_moved(); }, 15min));
  CHECK(r.hears());
}

TEST_CASE("a host whose certificate has expired while its cluster was down rejoins when the cluster is back", "[cluster-info]") {
  InfoRig r;
  r.life = 6h;
  r.join();
  const auto before = r.agent_pem();
  r.net.served.clear();
  r.business.cut_watches();
  r.fall_silent();
  REQUIRE_FALSE(r.until([&] { return false; }, 8h));
  r.net.served = {old_server};
  REQUIRE(r.until([&] { return r.agent_pem() != before; }, 15min));
  CHECK(r.hears());
}

TEST_CASE("a host that is silent for minutes gets no other token, but after an hour it does", "[cluster-info]") {
  InfoRig r;
  r.join();
  const auto hand_over = [&] {
    return r.object<reconcile::Secret>(r.meta, "endstate-system", names::hand_over_secret(r.uid)).value("/metadata/uid"_json_pointer, "");
  };
  r.until([&] { return false; }, 30min);  // the first token was used long ago
  const auto before = hand_over();
  r.fall_silent(reconcile::format_rfc3339(r.world.wall()));
  r.until([&] { return false; }, 50min);
  CHECK(hand_over() == before);
  CHECK(r.until([&] { return !hand_over().empty() && hand_over() != before; }, 20min));
}

TEST_CASE("an agent that ends at any step of a change of the server continues it", "[cluster-info]") {
  for (int step = 0; step < 12; ++step) {
    INFO("step " << step);
    InfoRig r;
    r.join();
    r.net.served = {old_server, new_server};
    r.identity_host->fail_from = r.identity_host->steps + step;  // from this step on all writes to the disk fail
    r.identity_host->fail_to = 1'000'000;
    r.set_cluster_info(new_server);
    r.until([&] { return r.has_taken(); }, 20s);
    r.kill();
    r.start();
    REQUIRE(r.until([&] { return r.has_taken(); }));
    CHECK(r.kubelet()["server"] == new_server);
    CHECK(r.restarts() >= 1);
    r.net.served = {new_server};
    r.business.cut_watches();
    CHECK(r.hears());
  }
}
