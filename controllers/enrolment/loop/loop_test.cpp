// Tests enrolments on simulated API servers. The operator runs its real loops, and the test plays the users, the hosts and the signer. At
// the end, the operator is killed at any moment, and the network loses messages.
#include "controllers/enrolment/loop/loop.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>
#include <set>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "apis/v1alpha1/names.hpp"
#include "controllers/cluster/loop/loop.hpp"
#include "controllers/enrolment/loop/token.hpp"
#include "controllers/enrolment/testing.hpp"
#include "controllers/guard/loop/disruptive.hpp"
#include "controllers/testing/loop_world.hpp"
#include "controllers/testing/seeded_keys.hpp"
#include "reconcile/kube/certificates.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/kube/rbac.hpp"
#include "reconcile/kube/workloads.hpp"
#include "reconcile/tls/base64.hpp"

using namespace endstate;
using namespace std::chrono_literals;
namespace api = v1alpha1;
namespace names = v1alpha1::enrolment;
using endstate::testing::Loops, endstate::testing::OperatorProcess;
using nlohmann::json;
using reconcile::resource_of, reconcile::SimApi, reconcile::SimWorld, reconcile::Verb;

namespace {

constexpr std::string_view kubeconfig_text =
    R"({"current-context":"c","contexts":[{"name":"c","context":{"cluster":"c","user":"u"}}],"clusters":[{"name":"c","cluster":{"server":"https://business:6443","certificate-authority-data":"Q0E="}}],"users":[{"name":"u","user":{"token":"operators"}}]})";

struct Rig : endstate::testing::Objects {
  explicit Rig(std::uint64_t seed = 1) : keys(seed), world(seed), meta(world), business(world) {
    create<api::Cluster>(meta, "default", {{"metadata", {{"name", "own"}}}, {"spec", {{"controlPlane", {{"type", "External"}}}}}});
    create<api::Cluster>(
        meta, "default",
        {{"metadata", {{"name", "far"}}}, {"spec", {{"controlPlane", {{"type", "External"}, {"kubeconfigSecret", {{"name", "kc"}}}}}}}});
    create<reconcile::Secret>(meta, "default",
                              {{"metadata", {{"name", "kc"}}}, {"data", {{"value", reconcile::to_base64(kubeconfig_text)}}}});
    create<api::Host>(meta, "default", {{"metadata", {{"name", "h1"}}}, {"spec", {{"address", "10.0.0.1"}}}});
    uid = object<api::Host>(meta, "default", "h1")["metadata"]["uid"];
    for (auto* server : {&meta, &business}) isolate(*server);
    start();
  }
  void start(reconcile::SimFaults faults = {}) {
    op = std::make_unique<OperatorProcess>(
        world, meta, Loops{&clusters, &enrolments},
        reconcile::ManagerOptions{.program = "endstate", .disruptive = guard::disruptive, .make = enrolment::generate}, faults);
    op->env.reachable(std::string(kubeconfig_text), business);
    op->manager.start();
  }

  static void isolate(SimApi& server) {
    create<reconcile::AdmissionPolicyBinding>(server, "", {{"metadata", {{"name", names::isolation}}}});
  }
  template <class T>
  bool exists(const SimApi& server, const std::string& ns, const std::string& name) const {
    return server.get(resource_of<T>, ns, name).has_value();
  }

  // ---- users ----
  void request_token(const std::string& id = "w1") {
    patch<api::Host>(meta, "default", "h1", {{"metadata", {{"annotations", {{names::wanted, id}}}}}});
  }
  void claim(const std::string& cluster) {
    create<api::Machine>(meta, "default", {{"metadata", {{"name", "m-" + cluster}}}, {"spec", {{"clusterName", cluster}}}});
    machine_uid = object<api::Machine>(meta, "default", "m-" + cluster)["metadata"]["uid"];
    patch<api::Host>(
        meta, "default", "h1",
        {{"spec", {{"consumerRef", {{"kind", "Machine"}, {"namespace", "default"}, {"name", "m-" + cluster}, {"uid", machine_uid}}}}}});
    create<api::HostAssignment>(
        server_of(cluster), "",
        {{"metadata", {{"name", uid}}}, {"spec", {{"state", "Active"}, {"machineUID", machine_uid}, {"nodeName", "h1"}}}});
  }
  void claim_again(const std::string& cluster) {
    patch<api::Host>(
        meta, "default", "h1",
        {{"spec", {{"consumerRef", {{"kind", "Machine"}, {"namespace", "default"}, {"name", "m-" + cluster}, {"uid", machine_uid}}}}}});
    create<api::HostAssignment>(
        server_of(cluster), "",
        {{"metadata", {{"name", uid}}}, {"spec", {{"state", "Active"}, {"machineUID", machine_uid}, {"nodeName", "h1"}}}});
  }
  void release(const std::string& cluster) {
    remove<api::HostAssignment>(server_of(cluster), "", uid);
    patch<api::Host>(meta, "default", "h1", {{"spec", {{"consumerRef", nullptr}}}});
  }
  SimApi& server_of(const std::string& cluster) { return cluster == "own" ? meta : business; }

  // ---- a host ----
  std::string token_user(const SimApi& server) {  // the user of the only token that the API server knows
    std::string user;
    for (const auto& text : server.list(resource_of<reconcile::Secret>, "kube-system")) {
      const auto s = json::parse(text);
      if (s["type"] == "bootstrap.kubernetes.io/token") user = "system:bootstrap:" + s["metadata"]["name"].get<std::string>().substr(16);
    }
    return user;
  }
  // The requested subject and the requester's groups contain the number of the enrolment, unless that is 0.
  void ask(SimApi& server, const std::string& name, const std::string& user, const std::string& organization, const std::string& cn = {}) {
    std::vector<std::string> organizations{organization};
    json groups = json::array();
    if (user.starts_with("system:bootstrap:")) groups = {names::token_group, names::token_group_of(uid)};
    if (number > 0) organizations.push_back(names::identity_group(uid, number));
    if (number > 0 && user == names::user(uid)) groups.push_back(names::identity_group(uid, number));
    create<reconcile::CertificateSigningRequest>(
        server, "",
        {{"metadata", {{"name", name}}},
         {"spec",
          {{"request", enrolment::testing::request(cn.empty() ? names::user(uid) : cn, organizations)},
           {"signerName", names::client_signer},
           {"username", user},
           {"groups", groups},
           {"expirationSeconds", 604800},
           {"usages", {"digital signature", "client auth"}}}}});
  }
  json secret(const std::string& name, const std::string& ns = "endstate-system") const {
    return object<reconcile::Secret>(meta, ns, name);
  }
  json host() const { return object<api::Host>(meta, "default", "h1"); }
  std::string bound_to(const json& binding) const {
    return binding.contains("subjects")
               ? binding["subjects"][0]["kind"].get<std::string>() + " " + binding["subjects"][0]["name"].get<std::string>()
               : "";
  }
  std::string decision(const SimApi& server, const std::string& name) const {
    const auto r = object<reconcile::CertificateSigningRequest>(server, "", name);
    if (!r.contains("status") || !r["status"].contains("conditions")) return {};
    return r["status"]["conditions"][0]["type"];
  }
  // Plays the signer of kube-controller-manager.
  void sign(SimApi& server) {
    for (const auto& text : server.list(resource_of<reconcile::CertificateSigningRequest>)) {
      const auto r = json::parse(text);
      const std::string name = r["metadata"]["name"];
      if (decision(server, name) == "Approved" && !r["status"].contains("certificate"))
        patch<reconcile::CertificateSigningRequest>(server, "", name, {{"status", {{"certificate", "Y2VydA=="}}}}, "status");
    }
  }
  std::string condition(const std::string& type) const {
    const auto c = endstate::testing::condition_of(host(), type);
    return c.empty() ? "" : c["status"].get<std::string>() + "/" + c["reason"].get<std::string>();
  }
  bool until(const std::function<bool()>& done, std::chrono::nanoseconds limit = 60s) {
    return world.run_until(
        [&] {
          sign(meta);
          sign(business);
          return done();
        },
        limit);
  }
  void enrol(const std::string& id = "w1") {
    request_token(id);
    REQUIRE(until(
        [&] { return !token_user(meta).empty() && !host()["metadata"].value("annotations", json::object()).contains(names::wanted); }));
    ++number;
    ask(meta, "first-" + id, token_user(meta), "endstate:hosts");
    REQUIRE(until([&] { return condition("Enrolled") == "True/HostEnrolled" && host()["status"].value("identity", 0) == number; }));
  }
  bool handed_over() const {
    return secret(names::hand_over_secret(uid)).value("/metadata/annotations/endstate.dev~1published"_json_pointer, "") == "true";
  }

  endstate::testing::SeededKeys keys;
  SimWorld world;
  SimApi meta, business;
  cluster::ClusterLoop clusters;
  enrolment::EnrolmentLoop enrolments;
  std::unique_ptr<OperatorProcess> op;
  std::string uid, machine_uid;
  std::int64_t number = 0;  // of the host's key
};

}  // namespace

TEST_CASE("a host enrols with a one-time token, and can be claimed", "[enrolment]") {
  Rig r;
  r.enrol();
  CHECK(r.decision(r.meta, "first-w1") == "Approved");
  CHECK(r.object<api::Host>(r.meta, "default", "h1")["status"]["phase"] == "Ready");
  // When the token isn't needed any more, both Secrets and the annotation are gone.
  r.world.run_for(5min);
  CHECK_FALSE(r.token_user(r.meta).empty());  // the host may still have to fetch its certificate with it
  REQUIRE(r.until(
      [&] { return r.token_user(r.meta).empty() && !r.exists<reconcile::Secret>(r.meta, "endstate-system", names::token_secret(r.uid)); },
      15min));
  CHECK_FALSE(r.object<api::Host>(r.meta, "default", "h1")["metadata"].value("annotations", json::object()).contains(names::wanted));
  CHECK_FALSE(r.exists<reconcile::Secret>(r.meta, "default", names::token_secret(r.uid)));  // the copy for users
  const auto role = r.object<reconcile::Role>(r.meta, "default", names::role(r.uid));
  REQUIRE(role["rules"].size() == 1);
  CHECK(role["rules"][0]["resourceNames"] == json::array({"h1"}));
  const auto reads = r.object<reconcile::Role>(r.meta, "endstate-system", names::role(r.uid));
  REQUIRE(reads["rules"].size() == 1);
  CHECK(reads["rules"][0]["resourceNames"] == json::array({names::hand_over_secret(r.uid)}));
  for (const char* ns : {"default", "endstate-system"})
    CHECK(r.bound_to(r.object<reconcile::RoleBinding>(r.meta, ns, names::role(r.uid))) == "Group " + names::identity_group(r.uid, 1));
  r.world.run_for(1min);
  r.meta.writes.clear();
  r.world.run_for(2h);
  CHECK(r.meta.writes == std::map<std::string, int>{});  // nothing is written when nothing changes

  SECTION("renews by itself") {
    r.ask(r.meta, "renewal", names::user(r.uid), "endstate:hosts");
    CHECK(r.until([&] { return r.decision(r.meta, "renewal") == "Approved"; }));
  }
  SECTION("enrols again if a user requests it") {
    r.enrol("w2");
    CHECK(r.decision(r.meta, "first-w2") == "Approved");
  }
}

TEST_CASE("a host in endstate-system enrols with one token, and gets one role", "[enrolment]") {
  Rig r;
  const std::string system = "endstate-system";
  r.create<api::Host>(r.meta, system,
                      {{"metadata", {{"name", "m1"}, {"annotations", {{names::wanted, "w1"}}}}}, {"spec", {{"address", "10.0.0.2"}}}});
  r.uid = r.object<api::Host>(r.meta, system, "m1")["metadata"]["uid"];
  r.world.run_for(1min);
  REQUIRE(r.meta.list(resource_of<reconcile::Secret>, "kube-system").size() == 1);
  r.number = 1;
  r.ask(r.meta, "first", r.token_user(r.meta), "endstate:hosts");
  REQUIRE(r.until([&] { return r.exists<reconcile::RoleBinding>(r.meta, system, names::role(r.uid)); }));
  CHECK(r.object<reconcile::Role>(r.meta, system, names::role(r.uid))["rules"].size() == 2);
}

TEST_CASE("simulations with the same seed get the same token, so that a failure can be replayed", "[enrolment]") {
  const auto token_with = [](std::uint64_t seed) {
    Rig r(seed);
    r.request_token();
    REQUIRE(r.world.run_until([&] { return !r.token_user(r.meta).empty(); }, 60s));
    return r.token_user(r.meta);
  };
  CHECK(token_with(1) == token_with(1));
  CHECK(token_with(1) != token_with(2));
}

TEST_CASE("a token is valid for one key, for one hour, and for one host", "[enrolment]") {
  Rig r;
  r.request_token();
  REQUIRE(r.until([&] { return !r.token_user(r.meta).empty() && r.condition("Enrolled") == "False/EnrolmentOpen"; }));
  const auto token = r.token_user(r.meta);
  r.number = 1;
  SECTION("of two requests with the same token, only the first is approved") {
    r.ask(r.meta, "a", token, "endstate:hosts");
    r.ask(r.meta, "b", token, "endstate:hosts");
    REQUIRE(r.until([&] { return !r.decision(r.meta, "a").empty() && !r.decision(r.meta, "b").empty(); }));
    CHECK(r.decision(r.meta, "a") != r.decision(r.meta, "b"));
    CHECK(r.until([&] { return r.condition("Enrolled") == "True/HostEnrolled"; }));
  }
  SECTION("it expires") {
    r.world.run_for(61min);
    CHECK(r.condition("Enrolled") == "False/EnrolmentExpired");
    CHECK(r.token_user(r.meta).empty());
    CHECK(r.object<api::Host>(r.meta, "default", "h1").value("/status/phase"_json_pointer, "") != "Ready");
    r.ask(r.meta, "late", token, "endstate:hosts");  // created before the token expired, but seen after that
    CHECK(r.until([&] { return r.decision(r.meta, "late") == "Denied"; }));
  }
  SECTION("requests that don't match are denied, and those of others are left alone") {
    r.ask(r.meta, "stranger", "jane", "endstate:hosts");
    r.ask(r.meta, "admin", token, "system:masters");
    r.ask(r.meta, "other", token, "endstate:hosts", "endstate:host:another");
    r.ask(r.meta, "theirs", "jane", "developers", "jane");
    REQUIRE(r.until([&] {
      return r.decision(r.meta, "stranger") == "Denied" && r.decision(r.meta, "admin") == "Denied" &&
             r.decision(r.meta, "other") == "Denied";
    }));
    r.world.run_for(1min);
    CHECK(r.decision(r.meta, "theirs").empty());
  }
}

TEST_CASE("a claim hands the cluster over, the agent gets its certificate there, and a release takes it back", "[enrolment]") {
  const std::string cluster = GENERATE("own", "far");
  Rig r;
  r.enrol();
  r.claim(cluster);
  REQUIRE(r.until([&] { return r.handed_over(); }));
  auto& server = r.server_of(cluster);
  REQUIRE(r.until([&] { return r.exists<reconcile::ClusterRoleBinding>(server, "", names::role(r.uid)); }));
  const auto hand_over = r.secret(names::hand_over_secret(r.uid));
  CHECK(hand_over["metadata"]["annotations"][names::claimed_by] == r.machine_uid);
  CHECK(r.until([&] { return r.condition("Joined") == "False/HandedOver"; }));
  const auto role = r.object<reconcile::ClusterRole>(server, "", names::role(r.uid));
  CHECK(role["rules"].size() == 1);
  CHECK(role["rules"][0]["resourceNames"] == json::array({r.uid}));
  const bool far = cluster == "far";
  CHECK(hand_over.value("data", json::object()).contains("value") == far);
  if (far) {
    const auto kubeconfig = reconcile::from_base64(hand_over["data"]["value"].get<std::string>()).value();
    CHECK(kubeconfig.find("https://business:6443") != std::string::npos);
    CHECK(kubeconfig.find("operators") == std::string::npos);
  }
  const auto user = far ? r.token_user(server) : names::user(r.uid);
  REQUIRE_FALSE(user.empty());
  r.ask(server, "second", user, "endstate:agents");
  REQUIRE(r.until([&] { return r.condition("Joined") == "True/HostJoined"; }));
  CHECK(r.decision(server, "second") == "Approved");
  if (far) {
    r.ask(server, "third", user, "endstate:agents");  // the token again, with another key
    CHECK(r.until([&] { return r.decision(server, "third") == "Denied"; }));
    REQUIRE(r.until([&] { return r.token_user(server).empty(); }, 15min));
    r.ask(server, "hosts", names::user(r.uid), "endstate:hosts");
    CHECK(r.until([&] { return r.decision(server, "hosts") == "Denied"; }));
  }
  r.patch<api::HostAssignment>(server, "", r.uid, {{"status", {{"agent", {{"version", "1"}}}}}}, "status");
  r.world.run_for(2h);  // requests are deleted and tokens expire, but the host keeps what it has
  CHECK(r.condition("Joined") == "True/HostJoined");
  CHECK(r.exists<reconcile::Secret>(r.meta, "endstate-system", names::hand_over_secret(r.uid)));

  r.release(cluster);
  REQUIRE(r.until([&] { return !r.exists<reconcile::Secret>(r.meta, "endstate-system", names::hand_over_secret(r.uid)); }));
  REQUIRE(r.until([&] { return !r.exists<reconcile::ClusterRole>(server, "", names::role(r.uid)); }, 5min));
  CHECK(r.until([&] { return r.condition("Joined").empty(); }));
  r.claim(cluster == "own" ? "far" : "own");
  CHECK(r.until([&] { return r.handed_over(); }));
}

TEST_CASE("a host gets another token if it hasn't used the one of the hand-over, or if it enrols again", "[enrolment]") {
  Rig r;
  r.enrol();
  r.claim("far");
  REQUIRE(r.until([&] { return r.handed_over(); }));
  const auto first = r.token_user(r.business);
  SECTION("in time") {
    r.world.run_for(62min);
    REQUIRE(r.until([&] { return r.handed_over() && r.token_user(r.business) != first; }));
    CHECK(r.secret(names::hand_over_secret(r.uid))["metadata"]["annotations"][names::token_id] != first.substr(17));
    CHECK(r.business.list(resource_of<reconcile::Secret>, "kube-system").size() == 1);  // nothing else deletes the token that has expired
  }
  SECTION("its disk was lost") {
    r.ask(r.business, "second", first, "endstate:agents");
    REQUIRE(r.until([&] { return r.condition("Joined") == "True/HostJoined"; }));
    r.world.run_for(20min);
    r.enrol("w2");
    REQUIRE(r.until([&] { return r.handed_over() && !r.token_user(r.business).empty() && r.token_user(r.business) != first; }));
    r.ask(r.business, "again", r.token_user(r.business), "endstate:agents");
    CHECK(r.until([&] { return r.decision(r.business, "again") == "Approved"; }));
  }
}

// ---- the numbers of identities ----

TEST_CASE("when a host enrols again, its old key loses its rights at once", "[enrolment]") {
  Rig r;
  r.enrol();
  r.claim("far");
  REQUIRE(r.until([&] { return r.handed_over(); }));
  r.ask(r.business, "second", r.token_user(r.business), "endstate:agents");
  REQUIRE(r.until([&] { return r.condition("Joined") == "True/HostJoined"; }));
  const auto first = r.secret(names::hand_over_secret(r.uid))["metadata"]["uid"];
  r.request_token("w2");
  REQUIRE(r.until([&] { return r.condition("TokenOpen") == "True/EnrolmentOpen"; }));
  CHECK(r.condition("Enrolled") == "True/HostEnrolled");  // its certificate is valid until the token is used
  r.number = 2;
  r.ask(r.meta, "again", r.token_user(r.meta), "endstate:hosts");
  REQUIRE(r.until([&] { return r.host()["status"].value("identity", 0) == 2; }));
  CHECK(r.condition("TokenOpen").empty());
  const auto group = "Group " + names::identity_group(r.uid, 2);
  CHECK(r.until([&] {
    return r.bound_to(r.object<reconcile::RoleBinding>(r.meta, "endstate-system", names::role(r.uid))) == group &&
           r.bound_to(r.object<reconcile::RoleBinding>(r.meta, "default", names::role(r.uid))) == group &&
           r.bound_to(r.object<reconcile::ClusterRoleBinding>(r.business, "", names::role(r.uid))) == group;
  }));
  CHECK(r.until([&] { return r.handed_over() && r.secret(names::hand_over_secret(r.uid))["metadata"]["uid"] != first; }));
  // A thief has the key of the first enrolment.
  r.number = 1;
  r.ask(r.meta, "thief-host", names::user(r.uid), "endstate:hosts");
  r.ask(r.business, "thief-agent", names::user(r.uid), "endstate:agents");
  r.ask(r.business, "thief-token", r.token_user(r.business), "endstate:agents");
  CHECK(r.until([&] {
    return r.decision(r.meta, "thief-host") == "Denied" && r.decision(r.business, "thief-agent") == "Denied" &&
           r.decision(r.business, "thief-token") == "Denied";
  }));
  r.number = 2;
  r.ask(r.meta, "renewal", names::user(r.uid), "endstate:hosts");
  CHECK(r.until([&] { return r.decision(r.meta, "renewal") == "Approved"; }));
}

TEST_CASE("an unused token changes nothing for a host that has enrolled", "[enrolment]") {
  Rig r;
  r.enrol();
  r.request_token("w2");
  REQUIRE(r.until([&] { return r.condition("TokenOpen") == "True/EnrolmentOpen"; }));
  r.world.run_for(62min);
  CHECK(r.condition("TokenOpen").empty());
  CHECK(r.condition("Enrolled") == "True/HostEnrolled");
  r.claim("far");
  CHECK(r.until([&] { return r.handed_over(); }));
}

// Format 1 has stored such Hosts. Their agents read the hand-over in the namespace of the Host.
TEST_CASE("a host without a number works as before until it enrols again", "[enrolment]") {
  const std::string cluster = GENERATE("own", "far");
  Rig r;
  const json enrolled{{"type", "Enrolled"}, {"status", "True"}, {"reason", "HostEnrolled"}, {"lastTransitionTime", "2026-01-01T00:00:00Z"}};
  r.patch<api::Host>(r.meta, "default", "h1", {{"status", {{"phase", "Ready"}, {"conditions", json::array({enrolled})}}}}, "status");
  r.claim(cluster);
  const auto beside = [&] { return r.secret(names::hand_over_secret(r.uid), "default"); };
  REQUIRE(r.until([&] { return r.handed_over() && beside().contains("metadata"); }));
  CHECK(beside()["metadata"]["annotations"][names::published] == "true");
  CHECK(beside()["metadata"]["annotations"][names::claimed_by] == r.machine_uid);
  CHECK(beside().value("data", json::object()).contains("value") == (cluster == "far"));
  auto& server = r.server_of(cluster);
  r.ask(server, "second", cluster == "far" ? r.token_user(server) : names::user(r.uid), "endstate:agents");
  REQUIRE(r.until([&] { return r.condition("Joined") == "True/HostJoined"; }));
  r.ask(server, "renewal", names::user(r.uid), "endstate:agents");
  CHECK(r.until([&] { return r.decision(server, "renewal") == "Approved"; }));
  CHECK(r.bound_to(r.object<reconcile::ClusterRoleBinding>(server, "", names::role(r.uid))) == "User " + names::user(r.uid));
  SECTION("after a release, nothing is left in the namespace of the Host") {
    r.release(cluster);
    CHECK(r.until([&] { return !beside().contains("metadata"); }));
  }
  SECTION("it enrols again, and gets a number") {
    r.enrol("w2");
    CHECK(r.until([&] { return r.handed_over() && !beside().contains("metadata"); }));
    CHECK(r.until([&] {
      return r.bound_to(r.object<reconcile::ClusterRoleBinding>(server, "", names::role(r.uid))) ==
             "Group " + names::identity_group(r.uid, 1);
    }));
    r.number = 0;
    r.ask(server, "thief", names::user(r.uid), "endstate:agents");
    CHECK(r.until([&] { return r.decision(server, "thief") == "Denied"; }));
  }
}

TEST_CASE("an agent keeps the hand-over that an older version created in the namespace of the Host", "[enrolment]") {
  Rig r;
  r.op->env.kill();
  r.op.reset();
  r.patch<api::Host>(
      r.meta, "default", "h1",
      {{"status",
        {{"phase", "Ready"},
         {"conditions",
          {{{"type", "Enrolled"}, {"status", "True"}, {"reason", "HostEnrolled"}, {"lastTransitionTime", "2026-01-01T00:00:00Z"}},
           {{"type", "Joined"}, {"status", "True"}, {"reason", "HostJoined"}, {"lastTransitionTime", "2026-01-01T00:00:00Z"}}}}}}},
      "status");
  r.create<reconcile::Secret>(
      r.meta, "default", {{"metadata", {{"name", names::hand_over_secret(r.uid)}, {"labels", {{"endstate.dev/component", "enrolment"}}}}}});
  r.claim("far");
  r.patch<api::HostAssignment>(r.business, "", r.uid, {{"status", {{"agent", {{"version", "1"}}}}}}, "status");
  r.start();
  r.world.run_for(5min);
  CHECK(r.condition("Joined") == "True/HostJoined");
  CHECK(r.exists<reconcile::Secret>(r.meta, "default", names::hand_over_secret(r.uid)));
  CHECK_FALSE(r.exists<reconcile::Secret>(r.meta, "endstate-system", names::hand_over_secret(r.uid)));
  CHECK(r.token_user(r.business).empty());
  CHECK(r.exists<reconcile::ClusterRoleBinding>(r.business, "", names::role(r.uid)));
  r.release("far");
  CHECK(r.until([&] { return !r.exists<reconcile::Secret>(r.meta, "default", names::hand_over_secret(r.uid)); }));
}

// ---- roles ----

TEST_CASE("a host's role is owned by the present assignment, and created again if it is missing", "[enrolment]") {
  Rig r;
  r.enrol();
  r.claim("far");
  const auto there = [&] {
    return r.exists<reconcile::ClusterRole>(r.business, "", names::role(r.uid)) &&
           r.exists<reconcile::ClusterRoleBinding>(r.business, "", names::role(r.uid));
  };
  REQUIRE(r.until(there));
  SECTION("a user deletes it") {
    REQUIRE(r.business.request({.verb = Verb::remove, .resource = &resource_of<reconcile::ClusterRole>, .name = names::role(r.uid)}));
    CHECK(r.until(there));
    REQUIRE(r.meta.request({.verb = Verb::remove,
                            .resource = &resource_of<reconcile::RoleBinding>,
                            .name_space = "endstate-system",
                            .name = names::role(r.uid)}));
    CHECK(r.until([&] { return r.exists<reconcile::RoleBinding>(r.meta, "endstate-system", names::role(r.uid)); }));
  }
  SECTION("the host is claimed again while the role of the old claim still exists") {
    // The garbage collector is behind, so the owner of the role is gone.
    r.patch<reconcile::ClusterRole>(r.business, "", names::role(r.uid), {{"metadata", {{"finalizers", {"example.com/slow"}}}}});
    r.release("far");
    r.world.run_for(1s);
    r.claim_again("far");
    r.world.run_for(20s);
    r.patch<reconcile::ClusterRole>(r.business, "", names::role(r.uid), {{"metadata", {{"finalizers", nullptr}}}});
    r.world.run_for(30s);
    CHECK(there());
    const auto role = r.object<reconcile::ClusterRole>(r.business, "", names::role(r.uid));
    const auto owner = r.object<api::HostAssignment>(r.business, "", r.uid)["metadata"]["uid"];
    CHECK(role["metadata"]["ownerReferences"].back()["uid"] == owner);
  }
}

TEST_CASE("nothing of a Host that is gone is left in endstate-system", "[enrolment]") {
  Rig r;
  r.enrol();
  r.claim("far");
  REQUIRE(r.until([&] { return r.handed_over(); }));
  REQUIRE(r.meta.request({.verb = Verb::remove, .resource = &resource_of<api::Host>, .name_space = "default", .name = "h1"}));
  CHECK(r.until([&] {
    return !r.exists<reconcile::Secret>(r.meta, "endstate-system", names::hand_over_secret(r.uid)) &&
           !r.exists<reconcile::Secret>(r.meta, "endstate-system", names::token_secret(r.uid)) &&
           !r.exists<reconcile::Role>(r.meta, "endstate-system", names::role(r.uid)) &&
           !r.exists<reconcile::RoleBinding>(r.meta, "endstate-system", names::role(r.uid));
  }));
}

// ---- what isn't trusted ----

TEST_CASE("no new agent is let into a cluster that doesn't keep agents apart, but present ones stay", "[enrolment]") {
  const std::string cluster = GENERATE("own", "far");
  Rig r;
  r.enrol();
  auto& server = r.server_of(cluster);
  const auto open_up = [&] {
    REQUIRE(server.request(
        {.verb = Verb::remove, .resource = &resource_of<reconcile::AdmissionPolicyBinding>, .name = std::string(names::isolation)}));
  };
  open_up();
  r.claim(cluster);
  REQUIRE(r.until([&] { return r.handed_over(); }));
  const auto user = cluster == "far" ? r.token_user(server) : names::user(r.uid);
  r.ask(server, "second", user, "endstate:agents");
  REQUIRE(r.until([&] { return r.condition("Joined") == "False/AgentsNotIsolated"; }));
  r.world.run_for(5min);
  CHECK(r.decision(server, "second").empty());
  Rig::isolate(server);
  REQUIRE(r.until([&] { return r.condition("Joined") == "True/HostJoined"; }, 3min));
  r.patch<api::HostAssignment>(server, "", r.uid, {{"status", {{"agent", {{"version", "1"}}}}}}, "status");
  open_up();
  r.world.run_for(3min);
  r.ask(server, "renewal", names::user(r.uid), "endstate:agents");
  CHECK(r.until([&] { return r.decision(server, "renewal") == "Approved"; }));
}

TEST_CASE("whether a kubelet gets certificates depends on endstate's records, not on the Node's annotations", "[enrolment]") {
  Rig r;
  r.enrol();
  r.claim("far");
  int asked = 0;
  const auto ask = [&](const std::string& user, std::string_view signer, const std::string& names_ = {}) {
    const std::string name = "k" + std::to_string(++asked);
    json groups = json::array({names::identity_group(r.uid, 1)});
    r.create<reconcile::CertificateSigningRequest>(
        r.business, "",
        {{"metadata", {{"name", name}}},
         {"spec",
          {{"request", enrolment::testing::request("system:node:h1", {"system:nodes"}, names_)},
           {"signerName", signer},
           {"username", user},
           {"groups", groups},
           {"usages", {"digital signature", signer == names::kubelet_serving_signer ? "server auth" : "client auth"}}}}});
    return name;
  };
  const auto client = [&] { return ask(names::user(r.uid), names::kubelet_client_signer); };
  const auto serving = [&](const std::string& n) { return ask("system:node:h1", names::kubelet_serving_signer, n); };
  const auto waits = [&](const std::string& name) {
    r.world.run_for(20s);
    return r.decision(r.business, name).empty();
  };
  const auto approved = [&](const std::string& name) { return r.until([&] { return r.decision(r.business, name) == "Approved"; }); };
  const auto machine = [&](json status) { r.patch<api::Machine>(r.meta, "default", "m-far", {{"status", std::move(status)}}, "status"); };
  const auto node = [&] {
    r.create<reconcile::Node>(
        r.business, "",
        {{"metadata", {{"name", "h1"}, {"annotations", {{"endstate.dev/machine-uid", r.machine_uid}, {"endstate.dev/adopt", "true"}}}}}});
    return r.object<reconcile::Node>(r.business, "", "h1")["metadata"].value("uid", "");
  };
  const auto first = client();
  CHECK(waits(first));  // the Machine's status doesn't name the Host yet
  machine({{"phase", "Joining"}, {"hostRef", {{"name", "h1"}, {"uid", r.uid}}}});
  CHECK(approved(first));
  const auto uid = node();
  const auto second = client(), third = serving("DNS:h1,IP:10.0.0.1");
  CHECK(waits(second));    // the Node exists, but isn't known to be this Machine's
  CHECK(approved(third));  // it has registered since the host was assigned, and kubectl logs must work before it is in service
  SECTION("in service") {
    machine({{"phase", "Running"}, {"hostRef", {{"name", "h1"}, {"uid", r.uid}}}, {"nodeRef", {{"name", "h1"}, {"uid", uid}}}});
    CHECK(approved(second));
  }
  SECTION("taken over because a user asks for it") {
    r.patch<api::Machine>(r.meta, "default", "m-far", {{"metadata", {{"annotations", {{api::annotation::adopt_node, uid}}}}}});
    CHECK(approved(second));
  }
  SECTION("of another machine") {
    machine({{"phase", "Running"}, {"hostRef", {{"name", "h1"}, {"uid", r.uid}}}, {"nodeRef", {{"name", "h1"}, {"uid", "gone"}}}});
    CHECK(waits(second));
    CHECK(waits(serving("DNS:h1,IP:10.0.0.1")));
    REQUIRE(r.business.request({.verb = Verb::remove, .resource = &resource_of<reconcile::Node>, .name = "h1"}));
    CHECK(approved(second));
  }
  SECTION("a name that two hosts have") {
    machine({{"phase", "Running"}, {"hostRef", {{"name", "h1"}, {"uid", r.uid}}}, {"nodeRef", {{"name", "h1"}, {"uid", uid}}}});
    REQUIRE(approved(second));
    r.create<api::HostAssignment>(
        r.business, "", {{"metadata", {{"name", "twin"}}}, {"spec", {{"state", "Active"}, {"machineUID", "any"}, {"nodeName", "h1"}}}});
    CHECK(waits(client()));
  }
  SECTION("an address of another Node") {
    machine({{"phase", "Running"}, {"hostRef", {{"name", "h1"}, {"uid", r.uid}}}, {"nodeRef", {{"name", "h1"}, {"uid", uid}}}});
    r.create<reconcile::Node>(
        r.business, "", {{"metadata", {{"name", "n2"}}}, {"status", {{"addresses", {{{"type", "InternalIP"}, {"address", "10.0.0.1"}}}}}}});
    r.patch<reconcile::Node>(r.business, "", "n2", {{"status", {{"addresses", {{{"type", "InternalIP"}, {"address", "10.0.0.1"}}}}}}},
                             "status");
    r.world.run_for(2s);
    const auto stolen = serving("DNS:h1,IP:10.0.0.1"), named = serving("DNS:h1");
    CHECK(r.until([&] { return r.decision(r.business, stolen) == "Denied"; }));
    CHECK(approved(named));
  }
}

namespace {
struct Slice {};
constexpr reconcile::Resource resource(const Slice*) { return {"discovery.k8s.io", "v1", "endpointslices", "EndpointSlice", true}; }

// A host in service whose kubelet requests serving certificates.
struct Serving : Rig {
  explicit Serving(std::string where) : cluster(std::move(where)) {
    enrol();
    claim(cluster);
    patch<api::Machine>(meta, "default", "m-" + cluster, {{"status", {{"phase", "Running"}, {"hostRef", {{"name", "h1"}, {"uid", uid}}}}}},
                        "status");
    create<reconcile::Service>(server(), "default", {{"metadata", {{"name", "kubernetes"}}}, {"spec", {{"clusterIP", "10.96.0.1"}}}});
    create<Slice>(
        server(), "default",
        {{"metadata", {{"name", "kubernetes"}}}, {"endpoints", {{{"addresses", {"192.0.2.6"}}}, {{"addresses", {"192.0.2.7"}}}}}});
  }
  SimApi& server() { return server_of(cluster); }
  // Returns the decision about a request for that Node's name and that address, if there is one.
  std::string answer(const std::string& address, const std::string& node = "h1") {
    const std::string name = "serving-" + std::to_string(++asked);
    if (!address.empty()) patch<api::Host>(meta, "default", "h1", {{"spec", {{"address", address}}}});
    patch<api::HostAssignment>(server(), "", uid, {{"spec", {{"nodeName", node}}}});
    world.run_for(2s);
    create<reconcile::CertificateSigningRequest>(
        server(), "",
        {{"metadata", {{"name", name}}},
         {"spec",
          {{"request", enrolment::testing::request("system:node:" + node, {"system:nodes"},
                                                   "DNS:" + node + (address.empty() ? "" : ",IP:" + address))},
           {"signerName", names::kubelet_serving_signer},
           {"username", "system:node:" + node},
           {"usages", {"digital signature", "server auth"}}}}});
    world.run_for(1s);
    patch<api::Host>(meta, "default", "h1", {{"metadata", {{"labels", {{"asked", name}}}}}});  // a Node that isn't named like its Host
    until([&] { return !decision(server(), name).empty(); }, 20s);
    return decision(server(), name);
  }
  std::string cluster;
  int asked = 0;
};
}  // namespace

// Neither Cluster object describes its network: one is External, and the other is the meta cluster itself.
TEST_CASE("no kubelet gets a serving certificate for an address of the API server, of a Service, or of every machine", "[enrolment]") {
  Serving r(GENERATE("own", "far"));
  CHECK(r.answer("10.0.0.1") == "Approved");
  for (const auto* address : {"10.96.0.1", "192.0.2.6", "192.0.2.7", "127.0.0.1", "0.0.0.0", "169.254.169.254", "224.0.0.1", "::1",
                              "fe80::1", "::ffff:10.96.0.1"}) {
    INFO(address);
    CHECK(r.answer(address) == "Denied");
  }
  CHECK(r.answer("") == "Approved");  // its name alone
  SECTION("nor for the endpoint in the Cluster object") {
    r.patch<api::Cluster>(r.meta, "default", r.cluster, {{"spec", {{"controlPlane", {{"endpoint", {{"host", "192.0.2.8"}}}}}}}});
    CHECK(r.answer("192.0.2.8") == "Denied");
  }
}

TEST_CASE("no kubelet gets a serving certificate for a name of the API server, or of every machine", "[enrolment]") {
  Serving r("far");
  for (const auto* node : {"kubernetes", "localhost", "business"}) {  // endstate reaches the API server by the last one
    INFO(node);
    CHECK(r.answer("", node) == "Denied");
  }
  CHECK(r.answer("", "h2") == "Approved");
}

TEST_CASE("a claim by a Machine of another namespace leads nowhere", "[enrolment]") {
  Rig r;
  r.enrol();
  r.create<api::Cluster>(r.meta, "other", {{"metadata", {{"name", "c"}}}, {"spec", {{"controlPlane", {{"type", "External"}}}}}});
  r.create<api::Machine>(r.meta, "other", {{"metadata", {{"name", "m"}}}, {"spec", {{"clusterName", "c"}}}});
  const std::string machine = r.object<api::Machine>(r.meta, "other", "m")["metadata"]["uid"];
  r.patch<api::Host>(r.meta, "default", "h1",
                     {{"spec", {{"consumerRef", {{"kind", "Machine"}, {"namespace", "other"}, {"name", "m"}, {"uid", machine}}}}}});
  r.create<api::HostAssignment>(
      r.meta, "", {{"metadata", {{"name", r.uid}}}, {"spec", {{"state", "Active"}, {"machineUID", machine}, {"nodeName", "h1"}}}});
  r.world.run_for(1min);
  CHECK_FALSE(r.exists<reconcile::Secret>(r.meta, "endstate-system", names::hand_over_secret(r.uid)));
  CHECK_FALSE(r.exists<reconcile::Secret>(r.meta, "default", names::hand_over_secret(r.uid)));
  r.ask(r.meta, "second", names::user(r.uid), "endstate:agents");
  r.world.run_for(1min);
  CHECK(r.decision(r.meta, "second").empty());
}

TEST_CASE("what a business cluster says wakes no Host outside the namespace of its Cluster", "[enrolment]") {
  Rig r;
  r.enrol();
  api::HostAssignment assignment;
  assignment.metadata.name = r.uid;
  reconcile::Node node;
  node.metadata.name = "h1";
  reconcile::ClusterRole role;
  role.metadata.name = names::role(r.uid);
  reconcile::CertificateSigningRequest by_host, by_kubelet;
  by_host.spec.username = names::user(r.uid);
  by_kubelet.spec.username = "system:node:h1";
  const auto woken = [&](const reconcile::Kind& kind, std::string_view connection, const void* object) {
    std::set<std::string> keys;
    for (const auto& source : r.enrolments.sources())
      if (source.kind == &kind)
        source.keys(r.op->caches, connection, nullptr, object, [&](const reconcile::Key& key) { keys.insert(key.str()); });
    return keys.size();
  };
  for (const auto* connection : {"default/far", "", "prod/far", "default2/far", "defaul/far"}) {
    INFO(connection);
    const std::size_t n = std::string_view(connection) == "default/far" || std::string_view(connection).empty() ? 1 : 0;
    CHECK(woken(reconcile::kind_of<api::HostAssignment>, connection, &assignment) == n);
    CHECK(woken(reconcile::kind_of<reconcile::Node>, connection, &node) == n);
    CHECK(woken(reconcile::kind_of<reconcile::ClusterRole>, connection, &role) == n);
    CHECK(woken(reconcile::kind_of<reconcile::CertificateSigningRequest>, connection, &by_host) == n);
    CHECK(woken(reconcile::kind_of<reconcile::CertificateSigningRequest>, connection, &by_kubelet) == n);
  }
}

TEST_CASE("what users write in the namespace of a Host isn't trusted", "[enrolment]") {
  Rig r;
  r.enrol();
  REQUIRE(r.until([&] { return !r.exists<reconcile::Secret>(r.meta, "default", names::token_secret(r.uid)); }, 15min));
  r.create<reconcile::Secret>(r.meta, "kube-system", {{"metadata", {{"name", "bootstrap-token-kubead"}}}});
  for (const auto& name : {names::token_secret(r.uid), names::hand_over_secret(r.uid)})
    r.create<reconcile::Secret>(
        r.meta, "default",
        {{"metadata",
          {{"name", name},
           {"labels", {{"endstate.dev/component", "enrolment"}}},
           {"annotations", {{names::token_id, "kubead"}, {names::token_expires, "2026-01-01T00:00:00Z"}, {names::host, "default/h1"}}},
           {"ownerReferences", {{{"apiVersion", "endstate.dev/v1alpha1"}, {"kind", "Host"}, {"name", "h1"}, {"uid", r.uid}}}}}}});
  r.world.run_for(2h);
  CHECK(r.exists<reconcile::Secret>(r.meta, "kube-system", "bootstrap-token-kubead"));
  CHECK(r.condition("Enrolled") == "True/HostEnrolled");
}

TEST_CASE("a Host that no user has enrolled causes no writes", "[enrolment]") {
  Rig r;
  r.claim("own");
  r.world.run_for(10min);
  CHECK(r.meta.count(resource_of<reconcile::Role>) == 0);
  CHECK(r.meta.count(resource_of<reconcile::ClusterRole>) == 0);
  CHECK(r.condition("Enrolled").empty());
}

TEST_CASE("enrolments succeed although the operator is killed at any moment and the network loses messages", "[enrolment]") {
  reconcile::for_seeds(15, [](std::uint64_t seed) {
    INFO("seed " << seed);
    Rig r(seed);
    const reconcile::SimFaults faults{.refused = 50, .reply_lost = 50, .request_lost = 20, .watch_cut = 20};
    int kills = 0;
    const auto until = [&](const std::function<bool()>& done) {
      auto next = r.world.now() + std::chrono::milliseconds(r.world.random() % 3000);
      REQUIRE(r.until(
          [&] {
            if (kills < 12 && r.world.now() >= next) {
              ++kills;
              r.op->env.kill();
              r.op.reset();
              r.start(faults);
              next = r.world.now() + std::chrono::milliseconds(r.world.random() % 6000);
            }
            return done();
          },
          10min));
    };
    r.request_token();
    until([&] { return !r.token_user(r.meta).empty() && r.condition("Enrolled") == "False/EnrolmentOpen"; });
    r.number = 1;
    r.ask(r.meta, "first", r.token_user(r.meta), "endstate:hosts");
    until([&] { return r.condition("Enrolled") == "True/HostEnrolled"; });
    r.claim("far");
    until([&] { return r.handed_over(); });
    r.ask(r.business, "second", r.token_user(r.business), "endstate:agents");
    until([&] { return r.condition("Joined") == "True/HostJoined"; });
    REQUIRE(r.until([&] { return r.token_user(r.meta).empty() && r.token_user(r.business).empty(); }, 20min));
    r.release("far");
    until([&] {
      return !r.exists<reconcile::Secret>(r.meta, "endstate-system", names::hand_over_secret(r.uid)) && r.condition("Joined").empty();
    });
    CHECK(r.decision(r.meta, "first") == "Approved");
    CHECK(r.decision(r.business, "second") == "Approved");
  });
}

TEST_CASE("a second Host of a server gets no token and can't be claimed, until the first one is gone", "[enrolment]") {
  Rig r;
  r.request_token();
  REQUIRE(r.until([&] { return r.condition("Enrolled") == "False/EnrolmentOpen"; }));
  r.create<api::Host>(
      r.meta, "secret-team",
      {{"metadata", {{"name", "secret-name"}}},
       {"spec",
        {{"address", "10.0.0.2"}, {"consumerRef", {{"kind", "Machine"}, {"namespace", "secret-team"}, {"name", "m"}, {"uid", "u"}}}}}});
  r.patch<api::Host>(r.meta, "default", "h1", {{"spec", {{"address", "10.0.0.2"}}}});
  r.world.run_for(30s);
  r.request_token("w2");
  r.world.run_for(30s);
  CHECK(r.condition("Enrolled") == "False/DuplicateHost");
  CHECK(r.host().dump().find("secret-") == std::string::npos);
  CHECK(r.token_user(r.meta).empty());
  CHECK(endstate::testing::condition_of(r.object<api::Host>(r.meta, "secret-team", "secret-name"), "Enrolled").empty());

  SECTION("the first one is deleted") { r.remove<api::Host>(r.meta, "secret-team", "secret-name"); }
  SECTION("it is in another network") { r.patch<api::Host>(r.meta, "default", "h1", {{"spec", {{"network", "site-b"}}}}); }
  REQUIRE(r.until([&] { return r.condition("Enrolled").empty(); }));
  r.request_token("w3");
  CHECK(r.until([&] { return !r.token_user(r.meta).empty(); }));
}
