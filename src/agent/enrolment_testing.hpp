// Test helpers: a host, the operator's own loops, and simulated API servers that authenticate their clients. Tokens and certificates are
// real. They are refused if they have expired, or if the server doesn't know their CA. A server has one address, and only clients that know
// its CA can use it.
#pragma once
#include <openssl/ec.h>
#include <openssl/pem.h>
#include <openssl/x509v3.h>
#include <sys/stat.h>

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/enrolment.hpp"
#include "controllers/cluster/loop/loop.hpp"
#include "controllers/enrolment/loop/loop.hpp"
#include "controllers/enrolment/loop/token.hpp"
#include "controllers/guard/loop/disruptive.hpp"
#include "controllers/pki/keys/pki.hpp"
#include "controllers/testing/loop_world.hpp"
#include "controllers/testing/seeded_keys.hpp"
#include "reconcile/kube/certificates.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/kube/rbac.hpp"
#include "reconcile/kube/workloads.hpp"
#include "reconcile/tls/base64.hpp"
#include "reconcile/tls/credentials.hpp"
#include "reconcile/tls/openssl.hpp"
#include "reconcile/tls/server_info.hpp"
#include "reconcile/transport/url.hpp"
#include "src/agent/agent.hpp"
#include "src/agent/identity/enrolment.hpp"
#include "src/agent/testing.hpp"

namespace endstate::agent::testing {

namespace names = v1alpha1::enrolment;
using namespace std::chrono_literals;
using nlohmann::json;
using reconcile::Call, reconcile::CertificateSigningRequest, reconcile::resource_of, reconcile::SimApi, reconcile::SimEnv,
    reconcile::SimServer, reconcile::SimWorld, reconcile::Verb;

inline std::string plain(const std::string& base64) { return reconcile::from_base64_lines(base64).value(); }

// ---- an API server that authenticates its clients ----

struct Who {
  std::string name;
  std::vector<std::string> groups;
};

// The business cluster's API server, as seen over the network.
struct Net {
  std::set<std::string> served{"https://business:6443"};
  std::string proxy;         // the only proxy that leads to it; empty: it is reached directly, and through any proxy
  std::string ca, accepted;  // ca: signed the server's certificate; accepted: CAs of clients, empty: any
  bool roles_late = false;   // there are no roles yet, so every request is forbidden
  std::optional<reconcile::Error> refuses(const reconcile::Credentials& c) const {
    const auto no = [](const char* why) { return reconcile::Error{reconcile::Code::unavailable, why}; };
    if (!served.contains(c.server)) return no("Connection refused");
    if (!proxy.empty() && c.proxy_url != proxy) return no("no route to host");
    if (!ca.empty() && c.ca.text.find(ca) == std::string::npos) return no("unable to get local issuer certificate");
    return std::nullopt;
  }
};

class Front final : public SimServer {
 public:
  Front(SimApi& api, SimWorld& world, reconcile::Credentials c, const Net* net)
      : api_(api), world_(world), credentials_(std::move(c)), net_(net) {}

  Reply serve(const Call& call) override {
    if (const auto no = net_ ? net_->refuses(credentials_) : std::nullopt) return {.result = reconcile::fail(*no)};
    const auto who = authenticate();
    if (!who) return {.result = reconcile::fail(unauthorized)};
    if (!may(*who, call)) return {.result = reconcile::fail(forbidden(*who, call))};
    if (call.verb != Verb::create || call.resource->plural != "certificatesigningrequests") return api_.serve(call);
    auto body = json::parse(call.body);
    body["spec"]["username"] = who->name;
    body["spec"]["groups"] = who->groups;
    Call known = call;
    known.body = body.dump();
    return api_.serve(known);
  }
  reconcile::Result<reconcile::Handle> serve_watch(const Call& call, Push push, End end) override {
    if (const auto no = net_ ? net_->refuses(credentials_) : std::nullopt) return reconcile::fail(*no);
    const auto who = authenticate();
    if (!who) return reconcile::fail(unauthorized);
    if (!may(*who, call)) return reconcile::fail(forbidden(*who, call));
    return api_.serve_watch(call, std::move(push), std::move(end));
  }

 private:
  // HTTP 401 and 403, as api_error() returns them.
  inline static const reconcile::Error unauthorized{reconcile::Code::forbidden, "Unauthorized", {}, "Unauthorized"};
  static reconcile::Error forbidden(const Who& who, const Call& call) {
    return {reconcile::Code::forbidden, who.name + " may not " + std::string(verb_name(call.verb)), {}, "Forbidden"};
  }
  std::optional<Who> authenticate() const { return credentials_.token.empty() ? by_certificate() : by_token(credentials_.token.text); }
  std::optional<Who> by_token(const std::string& token) const {
    const auto id = token.substr(0, 6);
    const auto text = api_.get(resource_of<reconcile::Secret>, "kube-system", "bootstrap-token-" + id);
    if (!text) return std::nullopt;
    const auto data = json::parse(*text)["data"];
    if (plain(data["token-secret"]) != token.substr(7)) return std::nullopt;
    if (world_.wall() >= reconcile::parse_rfc3339(plain(data["expiration"]))) return std::nullopt;
    Who who{"system:bootstrap:" + id, {"system:bootstrappers"}};
    const auto groups = plain(data["auth-extra-groups"]);
    const auto comma = groups.find(',');
    who.groups.push_back(groups.substr(0, comma));
    who.groups.push_back(groups.substr(comma + 1));
    return who;
  }
  std::optional<Who> by_certificate() const {
    const auto& pem = credentials_.client_certificate.text;
    const auto facts = cluster::read_certificates(pem.substr(0, pem.find("-----BEGIN PRIVATE")));
    if (!facts || world_.wall() >= facts->front().not_after) return std::nullopt;
    if (net_ && !net_->accepted.empty() && reconcile::issuer_of(pem, net_->accepted).empty()) return std::nullopt;
    return Who{facts->front().common_name, organizations(pem)};
  }
  static std::vector<std::string> organizations(const std::string& pem) {
    const auto certificate = reconcile::openssl::read_certificate(pem);
    const auto* subject = X509_get_subject_name(certificate.get());
    std::vector<std::string> out;
    for (int at = -1; (at = X509_NAME_get_index_by_NID(subject, NID_organizationName, at)) >= 0;)
      out.push_back(reconcile::openssl::text_of(X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, at))));
    return out;
  }
  template <class T>
  bool is_bound(const Who& who, const std::string& name_space, std::string_view uid) const {
    const auto text = api_.get(resource_of<T>, name_space, names::role(uid));
    if (!text) return false;
    const json subject = json::parse(*text)["subjects"][0];
    if (subject["kind"] == "User") return subject["name"] == who.name;
    const std::string group = subject["name"];
    return std::find(who.groups.begin(), who.groups.end(), group) != who.groups.end();
  }
  // The rights of manifests/rbac/agent.yaml, and those of the roles that the operator creates.
  bool may(const Who& who, const Call& c) const {
    if (net_ && net_->roles_late) return false;
    const auto plural = c.resource->plural;
    if (plural == "certificatesigningrequests") return c.verb != Verb::remove && c.subresource.empty();
    if (!who.name.starts_with(names::user_prefix)) return false;
    const auto uid = who.name.substr(names::user_prefix.size());
    const bool agent = who.groups[0] == names::agents_group;
    if (plural == "secrets")
      return reconcile::is_read(c.verb) && c.query.find(names::hand_over_secret(uid)) != std::string::npos &&
             is_bound<reconcile::RoleBinding>(who, c.name_space, uid);
    if (plural == "hostassignments" && reconcile::is_read(c.verb))
      return (c.name == uid || c.query.find(uid) != std::string::npos) && is_bound<reconcile::ClusterRoleBinding>(who, {}, uid);
    return plural == "leases" || (agent && plural == "hostassignments" && c.subresource == "status");
  }

  SimApi& api_;
  SimWorld& world_;
  reconcile::Credentials credentials_;
  const Net* net_;  // null: the meta cluster
};

// The agent's Env. Its connections are chosen by the server's address, and authenticated with the credentials in the kubeconfig.
class HostEnv final : public reconcile::Env {
 public:
  using Fronts = std::vector<std::unique_ptr<Front>>;  // outlive it: requests of a killed process still arrive
  HostEnv(SimWorld& world, SimApi& meta, SimApi& business, const Net& net, Fronts& fronts, reconcile::SimFaults faults)
      : sim(world, "agent", faults), world_(world), meta_(meta), business_(business), net_(net), fronts_(fronts) {}
  reconcile::Now now() const override {
    auto time = sim.now();
    time.wall += ahead;
    return time;
  }
  std::uint64_t random() override { return sim.random(); }
  reconcile::Handle at(reconcile::MonoTime when, std::function<void()> task) override { return sim.at(when, std::move(task)); }
  reconcile::Handle call(Call call, std::function<void(std::string_view)> frame, std::function<void(Result<void>)> end) override {
    return sim.call(std::move(call), std::move(frame), std::move(end));
  }
  reconcile::Handle http(reconcile::HttpCall call, std::function<void(Result<reconcile::HttpAnswer>)> end) override {
    return sim.http(std::move(call), std::move(end));
  }
  reconcile::Handle compute(std::function<std::function<void()>()> job) override { return sim.compute(std::move(job)); }
  Result<void> connect(const std::string& cluster, std::string_view kubeconfig) override {
    auto credentials = reconcile::parse_kubeconfig(kubeconfig, {}, {}, cluster);
    if (!credentials) return fail(credentials.error());
    if (!credentials->client_certificate.empty()) REQUIRE(reconcile::load_secrets(*credentials));  // as libcurl would load it
    const bool meta = credentials->server == "https://meta:6443";
    fronts_.push_back(std::make_unique<Front>(meta ? meta_ : business_, world_, std::move(*credentials), meta ? nullptr : &net_));
    sim.serve(cluster, *fronts_.back());
    return {};
  }
  void disconnect(const std::string& cluster) override { sim.disconnect(cluster); }
  SimEnv sim;
  std::chrono::hours ahead{0};  // how far the host's clock is ahead

 private:
  SimWorld& world_;
  SimApi &meta_, &business_;
  const Net& net_;
  Fronts& fronts_;
};

// Signs a request like kube-controller-manager.
inline std::string sign(const std::string& request_base64, reconcile::WallTime now, std::chrono::seconds life,
                        const std::string& by = {}) {  // by: the key of a CA; empty: a CA that no server knows
  static EVP_PKEY* unknown_ca = EVP_EC_gen("P-256");
  const auto key = reconcile::openssl::read_key(by);
  EVP_PKEY* ca = key ? key.get() : unknown_ca;
  const auto pem = plain(request_base64);
  BIO* in = BIO_new_mem_buf(pem.data(), static_cast<int>(pem.size()));
  X509_REQ* request = PEM_read_bio_X509_REQ(in, nullptr, nullptr, nullptr);
  X509* x = X509_new();
  ASN1_INTEGER_set(X509_get_serialNumber(x), 1);
  X509_set_subject_name(x, X509_REQ_get_subject_name(request));
  X509_set_issuer_name(x, X509_REQ_get_subject_name(request));
  X509_set_pubkey(x, X509_REQ_get0_pubkey(request));
  ASN1_TIME_set(X509_getm_notBefore(x), std::chrono::system_clock::to_time_t(std::chrono::floor<std::chrono::seconds>(now)));
  ASN1_TIME_set(X509_getm_notAfter(x), std::chrono::system_clock::to_time_t(std::chrono::floor<std::chrono::seconds>(now + life)));
  REQUIRE(X509_sign(x, ca, EVP_sha256()) > 0);
  BIO* out = BIO_new(BIO_s_mem());
  PEM_write_bio_X509(out, x);
  char* at = nullptr;
  const auto size = BIO_get_mem_data(out, &at);
  const std::string certificate(at, static_cast<std::size_t>(size));
  BIO_free(in);
  BIO_free(out);
  X509_free(x);
  X509_REQ_free(request);
  return reconcile::to_base64(certificate);
}

struct Rig : Machine, endstate::testing::Objects {
  explicit Rig(std::uint64_t seed = 1, const Server& there = {.address = "https://business:6443"})
      : keys(seed), world(seed), meta(world), business(world) {
    kubeconfig = token_kubeconfig(there, "operators");
    create<v1alpha1::Cluster>(meta, "default", {{"metadata", {{"name", "own"}}}, {"spec", {{"controlPlane", {{"type", "External"}}}}}});
    json far{{"metadata", {{"name", "far"}}}};
    far["spec"]["controlPlane"] = {{"type", "External"}, {"kubeconfigSecret", {{"name", "kc"}}}};
    create<v1alpha1::Cluster>(meta, "default", far);
    create<reconcile::Secret>(meta, "default", {{"metadata", {{"name", "kc"}}}, {"data", {{"value", reconcile::to_base64(kubeconfig)}}}});
    create<v1alpha1::Host>(meta, "default", {{"metadata", {{"name", "h1"}}}, {"spec", {{"address", "10.0.0.1"}}}});
    uid = object<v1alpha1::Host>(meta, "default", "h1")["metadata"]["uid"];
    for (auto* server : {&meta, &business})
      create<reconcile::AdmissionPolicyBinding>(*server, "", {{"metadata", {{"name", names::isolation}}}});
    start_operator();
  }
  void start_operator(reconcile::SimFaults faults = {}) {
    op = std::make_unique<endstate::testing::OperatorProcess>(
        world, meta, endstate::testing::Loops{&clusters, &enrolments},
        reconcile::ManagerOptions{.program = "endstate", .disruptive = guard::disruptive, .make = enrolment::generate}, faults);
    op->env.reachable(kubeconfig, business);
    op->manager.start();
  }

  // ---- the user ----
  std::string request_token(const std::string& id) {  // like `kubectl endstate enrol`
    patch<v1alpha1::Host>(meta, "default", "h1", {{"metadata", {{"annotations", {{names::wanted, id}}}}}});
    REQUIRE(until([&] {
      const auto s = object<reconcile::Secret>(meta, "default", names::token_secret(uid));
      return s.contains("data") && s["metadata"]["annotations"].value(std::string(names::published), "") == "true" &&
             s["metadata"]["annotations"][names::wanted] == id;
    }));
    const auto copy = object<reconcile::Secret>(meta, "default", names::token_secret(uid));
    number = std::stoll(copy["metadata"]["annotations"][names::identity].get<std::string>());
    return plain(copy["data"]["token"]);
  }
  EnrolmentFile enrolment_with(const std::string& token) const {  // what `kubectl endstate enrol` prints
    return {.host_uid = uid,
            .name_space = "default",
            .host = "h1",
            .token = token,
            .identity = number,
            .server = {.address = "https://meta:6443", .ca = {}, .tls_server_name = {}, .proxy = {}}};
  }
  void enrol(const std::string& token) {  // like `endstate-agent --enrol` on a host without a valid certificate
    const auto h = host();
    Identity files(*h);
    REQUIRE(files.remove("host.pem"));
    REQUIRE(files.store(enrolment_with(token)));
  }
  void claim(const std::string& cluster) {
    create<v1alpha1::Machine>(meta, "default", {{"metadata", {{"name", "m-" + cluster}}}, {"spec", {{"clusterName", cluster}}}});
    const std::string machine = object<v1alpha1::Machine>(meta, "default", "m-" + cluster)["metadata"]["uid"];
    json consumer;
    consumer["spec"]["consumerRef"] = {{"kind", "Machine"}, {"namespace", "default"}, {"name", "m-" + cluster}, {"uid", machine}};
    patch<v1alpha1::Host>(meta, "default", "h1", consumer);
    create<v1alpha1::HostAssignment>(
        server_of(cluster), "",
        {{"metadata", {{"name", uid}}}, {"spec", {{"state", "Active"}, {"machineUID", machine}, {"nodeName", "h1"}}}});
  }
  void release(const std::string& cluster) {
    remove<v1alpha1::HostAssignment>(server_of(cluster), "", uid);
    patch<v1alpha1::Host>(meta, "default", "h1", {{"spec", {{"consumerRef", nullptr}}}});
    remove<v1alpha1::Machine>(meta, "default", "m-" + cluster);
  }
  SimApi& server_of(const std::string& cluster) { return cluster == "own" ? meta : business; }

  // ---- the host ----
  void start(reconcile::SimFaults faults = {}) {
    fault = host();
    identity_host = host();
    engine = std::make_unique<Engine>(*fault, settings());
    env = std::make_unique<HostEnv>(world, meta, business, net, fronts, faults);
    identity = std::make_unique<Identity>(*identity_host);
    agent = std::make_unique<HostAgent>(
        *env, *engine,
        AgentOptions{.host_uid = uid,
                     .identity = "h1",
                     .version = "1",
                     .capacity = {},
                     .assigned = [this](const auto& a) { enrolment->assigned(a); },
                     .first_to_expire = [this] { return enrolment ? enrolment->first_to_expire() : std::nullopt; }},
        reconcile::seed_log("agent"));
    const auto file = identity->enrolment();
    REQUIRE((file && *file));
    enrolment = std::make_unique<Enrolment>(
        *env, *identity, **file, Enrolment::Options{life},
        Worker{[this] { agent->follow(); }, [this] { agent->leave(); }, [this] { return agent->is_assigned(); },
               [this] { return agent->silence(); }, [this](const auto& info) { agent->report_cluster_info(info); },
               [this](auto end) {
                 return env->at(env->now().mono + restart_time, [this, end] { end(restart_kubelet(*fault, engine->journal())); });
               }},
        nullptr, reconcile::seed_log("enrolment"));
    agent->start();
    REQUIRE(enrolment->start());
  }
  void kill() {
    if (env) env->sim.kill();
    enrolment.reset();
    agent.reset();
    identity.reset();
    engine.reset();
    env.reset();
  }
  void sign_all(SimApi& server) {
    for (const auto& text : server.list(resource_of<CertificateSigningRequest>)) {
      if (text.find(R"("certificate":)") != std::string::npos) continue;  // most are signed, and parsing them would take most of the time
      const auto r = json::parse(text);
      const auto conditions = r.value("/status/conditions"_json_pointer, json::array());
      if (conditions.empty() || conditions[0]["type"] != "Approved") continue;
      patch<CertificateSigningRequest>(
          server, "", r["metadata"]["name"],
          {{"status", {{"certificate", sign(r["spec"]["request"], world.wall(), life, &server == &business ? signer : "")}}}}, "status");
    }
  }
  bool until(const std::function<bool()>& done, std::chrono::nanoseconds limit = 3min) {
    return world.run_until(
        [&] {
          if (world.now() >= next_sign) {
            next_sign = world.now() + 500ms;
            sign_all(meta);
            sign_all(business);
          }
          return done();
        },
        limit);
  }
  bool reports(const std::string& cluster) {
    const auto a = object<v1alpha1::HostAssignment>(server_of(cluster), "", uid);
    return a.value("/status/observedGeneration"_json_pointer, 0) >= 1 && a["status"].contains("agent");
  }
  bool is_free() {
    return get(at("/var/lib/endstate/identity/cluster.json")).empty() && get(at("/var/lib/endstate/identity/agent.pem")).empty();
  }
  int mode(const std::string& file) {
    struct stat s {};
    return ::stat(at(file).c_str(), &s) == 0 ? static_cast<int>(s.st_mode & 0777U) : -1;
  }

  endstate::testing::SeededKeys keys;
  SimWorld world;
  SimApi meta, business;
  Net net;
  std::string signer;  // key of the CA that signs in the business cluster; empty: a CA that no server knows
  HostEnv::Fronts fronts;
  std::string kubeconfig, uid;
  std::int64_t number = 0;  // number of the enrolment for which request_token() was called
  std::chrono::seconds life = std::chrono::hours(24 * 30);
  std::chrono::milliseconds restart_time{5};  // how long a kubelet takes to restart
  reconcile::MonoTime next_sign{};
  cluster::ClusterLoop clusters;
  enrolment::EnrolmentLoop enrolments;
  std::unique_ptr<endstate::testing::OperatorProcess> op;
  std::unique_ptr<FaultHost> fault, identity_host;
  std::unique_ptr<Engine> engine;
  std::unique_ptr<HostEnv> env;
  std::unique_ptr<Identity> identity;
  std::unique_ptr<HostAgent> agent;
  std::unique_ptr<Enrolment> enrolment;
};

}  // namespace endstate::agent::testing
