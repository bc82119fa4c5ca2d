// Simulates the replacement of a cluster's CA and of its signing keys with real keys and all their users: API servers that reload some
// files while they run and read others only when they start; the controller manager, which signs the hosts' certificates; hosts that get
// the new CAs late; and programs in pods that read the CAs only once. No running program may receive a certificate or token that it doesn't
// trust.
#include <algorithm>
#include <catch2/catch.hpp>
#include <map>
#include <nlohmann/json.hpp>
#include <set>

#include "controllers/cluster/hosted/children/secret_requests.hpp"
#include "controllers/cluster/hosted/testing.hpp"
#include "controllers/pki/keys/generate.hpp"
#include "controllers/pki/keys/pki.hpp"

using namespace endstate::cluster;
using namespace std::chrono_literals;
using nlohmann::json;

namespace {

constexpr auto trust_time = 24h;

struct ApiServer {
  std::string client_ca, serving, kubelet_client;  // reloaded while it runs
  std::string kubelet_ca, signs;                   // read when it starts
  std::vector<std::string> verifies;
  std::string made_with;  // its Deployment's template
};
struct Manager {
  KeyPair signer;  // reloaded while it runs
  std::string certificate;
  std::string root_ca, made_with;  // read when it starts; it publishes root_ca to pods
};
struct Host {
  std::string trusts, certificate, serving;
  std::optional<WallTime> died;
};
struct Pod {
  std::string trusts, token;  // token: which key signed it
  WallTime renewed{};
};

class World {
 public:
  explicit World(unsigned seed) : random_(seed * 2654435761u + 1) {
    site_.name = "hz-a";
    site_.name_space = "prod";
    site_.uid = "u1";
    site_.members = 1;
    site_.service_address = "10.96.7.1";
    site_.member_addresses = {"10.96.8.1"};
    in_.now = std::chrono::sys_days(std::chrono::year(2026) / 3 / 1);
    in_.audience.trust = trust_time;
    in_.audience.tokens.emplace();  // no Secret holds one
    // Until everything is generated and the operator uses its kubeconfig. Some passes store no status, or can't see the hosts.
    for (int i = 0; i < 20; ++i) operate(100);
    for (auto& a : servers_) start(a), load(a);
    start_manager();
    for (auto& h : hosts_) h.trusts = get("ca", "ca.crt"), renew(h);
    for (auto& p : pods_) p.trusts = manager_.root_ca, renew(p);
  }

  void live(int rounds, const std::string& secret) {
    in_.asked = secret;
    for (int i = 0; i < rounds && !(in_.asked.empty() && in_.rotations.empty() && steps_ >= 3); ++i) {
      something();
      operate(random_(4));
      look(secret);
    }
    INFO(secret << ": " << steps_ << " steps");
    CHECK(steps_ == 3);  // trust, switch, retire
    steps_ = 0;
  }

 private:
  // ---- Secrets ----
  std::string get(const std::string& secret, const std::string& key) const {
    const auto& data = secrets_.at(secret)["data"];
    return data.contains(key) ? from_base64(data[key].get<std::string>()).value() : "";
  }
  std::string wanted_template() const { return get("ca", "ca.crt") + get("ca", "tls.crt") + get("sa", "ca.crt") + get("sa", "tls.crt"); }
  void read() {
    for (const auto ca : all_cas) {
      const std::string name(secret_suffix(ca));
      if (!secrets_.contains(name)) continue;
      auto& s = in_.cas[static_cast<std::size_t>(ca)];
      s = {.exists = true, .issuing = read_certificates(get(name, "tls.crt"))->front(), .trusted = *read_certificates(get(name, "ca.crt"))};
      if (const auto next = get(name, "next.crt"); !next.empty()) s.next = read_certificates(next)->front();
    }
    if (!secrets_.contains("sa")) return;
    in_.signing_keys = {true, {}, read_public_key(get("sa", "tls.crt")).value()};
    if (const auto next = get("sa", "next.crt"); !next.empty()) in_.signing_keys.next = read_public_key(next).value();
    if (const auto all = get("sa", "ca.crt"); !all.empty()) in_.signing_keys.trusted = read_public_keys(all).value();
  }
  void write(const RotationStep& step) {
    const auto name = secret_of(step);
    reconcile::Secret found;
    const auto action = key_action(site_, step, in_.wanted, KeyType::ecdsa, step.exists ? &found : nullptr);
    std::vector<std::string> needed;
    for (const auto& key : action.secret_request->secrets) needed.push_back(secrets_.at(key.name.str().substr(5)).dump());
    const auto body = generate(action.secret_request->what, needed, in_.now);
    REQUIRE(body);
    secrets_[name].merge_patch(json::parse(*body));
    if (step.step == KeyStep::make_leaf) {
      const auto& meta = secrets_[name]["metadata"];
      in_.leaves[name] = {read_certificates(get(name, "tls.crt"))->front(),
                          meta.contains("annotations") ? meta["annotations"].value("endstate.dev/made-for", "") : ""};
    }
    steps_ += step.step == KeyStep::trust || step.step == KeyStep::switch_ || step.step == KeyStep::retire;
    if (step.step == KeyStep::trust) in_.asked.clear();
  }

  // ---- the operator; it dies after that many writes, or before its status is stored ----
  void operate(unsigned writes) {
    read();
    std::string bundle;
    for (const auto& c : in_.cas[0].trusted) bundle += c.fingerprint;
    in_.wanted.clear();
    for (auto& leaf : wanted_leaves(site_, bundle))
      if (leaf.spec.ca == CaName::cluster) in_.wanted.push_back(std::move(leaf));
    in_.settled = std::all_of(servers_.begin(), servers_.end(), [&](const auto& a) { return a.made_with == wanted(); }) &&
                  manager_.made_with == wanted();
    in_.audience.hosts = random_(5) == 0 ? std::nullopt : progress();
    const auto plan = plan_rotation(in_);
    REQUIRE_FALSE(plan.problem);
    rests_ = plan.steps.empty();
    for (const auto& step : plan.steps)
      if (writes-- > 0)
        write(step);
      else
        return;
    if (random_(3) == 0) return;
    in_.rotations = plan.rotations;
    in_.recorded = {};
    read();
    for (const auto ca : all_cas) {
      const auto& s = in_.cas[static_cast<std::size_t>(ca)];
      for (const auto& c : {s.issuing, s.next})
        if (c) in_.recorded.cas[static_cast<std::size_t>(ca)].push_back(c->fingerprint);
    }
    in_.recorded.signing_keys = {in_.signing_keys.fingerprint, in_.signing_keys.next};
  }
  std::string wanted() const { return secrets_.contains("sa") && secrets_.contains("ca") ? wanted_template() : "none"; }
  std::optional<HostProgress> progress() const {
    if (!rests_ || !secrets_.contains("ca")) return std::nullopt;  // the operator doesn't use its current kubeconfig yet
    HostProgress p{.nodes = static_cast<std::int64_t>(hosts_.size())};
    const auto signer = in_.cas[0].issuing->key_id;
    const auto of_signer = [&](const std::string& c) { return !c.empty() && read_certificates(c)->front().issuer_key_id == signer; };
    for (const auto& h : hosts_) {
      if (h.died && in_.now - *h.died >= 24h) continue;
      ++p.hosts;
      p.current += h.trusts == get("ca", "ca.crt");
      p.renewed += h.trusts == get("ca", "ca.crt") && of_signer(h.certificate) && of_signer(h.serving);
    }
    return p;
  }

  // ---- the other programs ----
  void load(ApiServer& a) const {
    a.client_ca = get("ca", "ca.crt");
    a.serving = get("apiserver", "tls.crt");
    a.kubelet_client = get("apiserver-kubelet-client", "tls.crt");
  }
  void start(ApiServer& a) const {
    load(a);
    a.kubelet_ca = get("ca", "ca.crt");
    a.signs = read_public_key(get("sa", "tls.crt")).value();
    const auto all = get("sa", "ca.crt");
    a.verifies = read_public_keys(all.empty() ? get("sa", "tls.crt") : all).value();
    a.made_with = wanted();
  }
  void load_manager() {
    manager_.signer = {get("ca", "tls.crt"), get("ca", "tls.key")};
    manager_.certificate = get("controller-manager", "tls.crt");
  }
  void start_manager() {
    load_manager();
    if (manager_.root_ca != get("ca", "ca.crt")) published_ = in_.now;
    manager_.root_ca = get("ca", "ca.crt");
    manager_.made_with = wanted();
  }
  void renew(Host& h) {
    const LeafSpec client{.name = "node", .common_name = "system:node:a", .organization = "system:nodes", .client = true};
    const LeafSpec server{.name = "node", .common_name = "system:node:a", .dns_names = {"a"}, .server = true};
    h.certificate = make_leaf(manager_.signer, client, KeyType::ecdsa, in_.now)->certificate;
    h.serving = make_leaf(manager_.signer, server, KeyType::ecdsa, in_.now)->certificate;
  }
  void renew(Pod& p) { p.token = servers_[random_(2)].signs, p.renewed = in_.now; }

  void something() {
    auto& server = servers_[random_(2)];
    auto& host = hosts_[random_(static_cast<unsigned>(hosts_.size()))];
    switch (random_(9)) {
      case 0: load(server); break;
      case 1: load_manager(); break;
      case 2:  // it is rolled out only when everything that it reads exists
        if (rests_) start(server);
        break;
      case 3:
        if (rests_) start_manager();
        break;
      case 4:
        if (!host.died) host.trusts = get("ca", "ca.crt");
        break;
      case 5:  // it requests new certificates when it is informed that another CA signs
        if (!host.died && read_certificates(host.certificate)->front().issuer_key_id != in_.cas[0].issuing->key_id) renew(host);
        break;
      case 6:
        if (!hosts_[0].died && random_(5) == 0) hosts_[0].died = in_.now;
        break;
      default: pass(std::chrono::minutes(random_(180))); break;
    }
  }
  // Pods are restarted within `trust_time`, and kubelets renew tokens that are a day old.
  void pass(std::chrono::minutes time) {
    in_.now += time;
    for (auto& p : pods_) {
      if (p.trusts != manager_.root_ca && in_.now - published_ > trust_time - 3h) p.trusts = manager_.root_ca;
      if (in_.now - p.renewed > 21h) renew(p);
    }
  }

  // ---- connections between programs ----
  void meets(const std::string& what, const std::string& certificate, const std::string& trusted, ExtendedKeyUsage usage) {
    if (!good_.contains(certificate + trusted)) {
      INFO(what);
      REQUIRE(verify(certificate, trusted, usage, in_.now));
      good_.insert(certificate + trusted);
    }
  }
  void look(const std::string& secret) {
    INFO("while " << secret << " is replaced, after " << steps_ << " steps");
    for (const auto& a : servers_) {
      meets("controller manager to API server", a.serving, manager_.root_ca, ExtendedKeyUsage::server);
      meets("API server to controller manager", manager_.certificate, a.client_ca, ExtendedKeyUsage::client);
      for (const auto& h : hosts_) {
        if (h.died) continue;
        meets("kubelet to API server", a.serving, h.trusts, ExtendedKeyUsage::server);
        meets("API server to kubelet", h.certificate, a.client_ca, ExtendedKeyUsage::client);
        meets("API server to a kubelet that serves", h.serving, a.kubelet_ca, ExtendedKeyUsage::server);
        meets("serving kubelet to API server", a.kubelet_client, h.trusts, ExtendedKeyUsage::client);
      }
      for (const auto& p : pods_) {
        meets("pod to API server", a.serving, p.trusts, ExtendedKeyUsage::server);
        REQUIRE(std::count(a.verifies.begin(), a.verifies.end(), p.token) == 1);
      }
    }
  }

  Random random_;
  Site site_;
  RotationInput in_;
  std::map<std::string, json> secrets_;
  std::array<ApiServer, 2> servers_;
  Manager manager_;
  std::array<Host, 3> hosts_;
  std::array<Pod, 2> pods_;
  WallTime published_{};
  std::set<std::string> good_;
  int steps_ = 0;
  bool rests_ = false;
};

}  // namespace

TEST_CASE("while keys are replaced, no running program is cut off, and a dead host doesn't block the rotation", "[pki][rotation]") {
  for (const unsigned seed : {1U, 9U}) {
    INFO("seed " << seed);
    World world(seed);
    world.live(4000, "ca");
    world.live(4000, "sa");
  }
}
