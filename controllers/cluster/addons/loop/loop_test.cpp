// Add-ons from end to end: the loop under the real runtime, beside the cluster loop that keeps the connection, on two simulated API
// servers.
#include "controllers/cluster/addons/loop/loop.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>
#include <optional>

#include "apis/v1alpha1/packages.hpp"
#include "controllers/cluster/loop/loop.hpp"
#include "controllers/guard/loop/disruptive.hpp"
#include "controllers/model/catalog_addons.hpp"
#include "controllers/testing/loop_world.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/kube/workloads.hpp"

using namespace endstate::testing;
using namespace reconcile;
using namespace std::chrono_literals;
using nlohmann::json;
namespace api = endstate::v1alpha1;

namespace {

constexpr Resource namespaces{"", "v1", "namespaces", "Namespace", false};
constexpr Resource crds{"apiextensions.k8s.io", "v1", "customresourcedefinitions", "CustomResourceDefinition", false};
constexpr Resource roles{"rbac.authorization.k8s.io", "v1", "roles", "Role"};
constexpr Resource config_maps{"", "v1", "configmaps", "ConfigMap"};
constexpr Resource widgets{"example.com", "v1", "widgets", "Widget"};

constexpr auto deployment = "---\napiVersion: apps/v1\nkind: Deployment\nmetadata: {name: coredns, namespace: dns}\nspec: {replicas: 2}\n";
constexpr auto space = "---\napiVersion: v1\nkind: Namespace\nmetadata: {name: dns}\n";
constexpr auto map = "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: corefile, namespace: dns}\ndata: {a: b}\n";

struct World : LoopWorld {
  SimApi business{world};
  std::shared_ptr<endstate::addons::Kinds> kinds = std::make_shared<endstate::addons::Kinds>();  // calls in flight outlive a process
  endstate::cluster::ClusterLoop cluster_loop;  // not for Hosted control planes: it keeps the connection of one that another made
  std::optional<endstate::addons::AddonsLoop> addons_loop;
  std::unique_ptr<OperatorProcess> process;

  explicit World(std::uint64_t seed = 1) : LoopWorld(seed, "prod") {
    create<Secret>({{"metadata", {{"name", "hz-a-kubeconfig"}}}, {"data", {{"value", "a3ViZWNvbmZpZw=="}}}});
    create<api::Cluster>({{"metadata", {{"name", "hz-a"}, {"finalizers", {"endstate.dev/cluster"}}}},
                          {"spec", {{"controlPlane", {{"type", "Hosted"}}}, {"packageVersion", {{"name", "v1"}}}}}});
    status({{"phase", "Running"}, {"controlPlane", {{"certificates", {{{"name", "kubeconfig"}}}}}}});
    // A CRD's kind is served when the CRD is there, a namespaced object needs its namespace.
    business.admit = [this](const Call& call, const std::string&) -> std::optional<Error> {
      if (call.resource->kind == "Widget" && !business.get(crds, "", "widgets.example.com"))
        return Error{Code::not_found, "the server could not find the requested resource", 0ms, "NotFound"};
      if (call.resource->namespaced && call.name_space != "default" && !business.get(namespaces, "", call.name_space))
        return Error{Code::not_found, "namespaces \"" + call.name_space + "\" not found", 0ms, "NotFound"};
      if (call.resource->plural == refused) return Error{Code::invalid, "it is not as the schema says", 0ms, "Invalid"};
      return std::nullopt;
    };
  }
  std::string refused;  // a plural that the business cluster refuses

  void status(const json& status) { patch<api::Cluster>("hz-a", {{"status", status}}, "status"); }
  void version(const std::string& name, const std::vector<std::pair<std::string, std::string>>& addons) {
    json list = json::array();
    for (const auto& [addon, manifest] : addons) list.push_back({{"name", addon}, {"manifest", manifest}});
    create<api::ClusterPackageVersion>({{"metadata", {{"name", name}}}, {"spec", {{"addons", list}}}});
    went_through(name);
  }
  void went_through(const std::string& name) { status({{"controlPlane", {{"packageVersion", name}}}}); }
  void start(SimFaults faults = {}) {
    process.reset();
    addons_loop.emplace(kinds);  // what it has parsed is gone with its process
    process = std::make_unique<OperatorProcess>(world, server, Loops{&cluster_loop, &*addons_loop},
                                                ManagerOptions{.program = "endstate", .disruptive = endstate::guard::disruptive}, faults);
    process->env.reachable("kubeconfig", business);
    process->manager.start();
  }
  json cluster() const { return object<api::Cluster>("hz-a"); }
  json condition(const std::string& type) const { return condition_of(cluster(), type); }
  json addon(const std::string& name) const {
    for (const auto& a : cluster().value("/status/addons"_json_pointer, json::array()))
      if (a.value("name", "") == name) return a;
    return json::object();
  }
  bool until(const std::string& reason, std::chrono::nanoseconds limit = 60s) {
    return world.run_until([&] { return condition("AddonsReady").value("reason", "") == reason; }, limit);
  }
  bool has(const Resource& resource, const std::string& ns, const std::string& name) const {
    return business.get(resource, ns, name).has_value();
  }
};

}  // namespace

TEST_CASE("a hosted cluster gets endstate's own add-on and those of its package, and its status lists all objects", "[addons]") {
  World w;
  w.version("v1", {{"dns", std::string(deployment) + map + space}});  // out of order
  w.start();
  REQUIRE(w.until("Ready"));
  CHECK(w.has(crds, "", "hostassignments.endstate.dev"));
  CHECK(w.has(namespaces, "", "endstate-system"));
  CHECK(w.has(roles, "endstate-system", "endstate-agents"));
  CHECK(w.has(resource_of<Deployment>, "dns", "coredns"));
  CHECK(w.addon("dns")["objects"].size() == 3);
  CHECK(w.addon("dns")["state"] == "Applied");
  CHECK_FALSE(w.addon("endstate")["hash"].get<std::string>().empty());
  // The cluster loop's part of the status isn't changed.
  CHECK(w.condition("Connected")["status"] == "True");
  CHECK(w.process->metrics.text().find("test_unguarded_total") == std::string::npos);

  // Then it is quiet: everything is applied again once in a period, and nothing else is asked.
  const auto objects = w.addon("dns")["objects"].size() + w.addon("endstate")["objects"].size();
  std::size_t sent = 0;
  w.process->env.on_send = [&](const Call& call) {
    sent += call.cluster == "prod/hz-a" && call.resource != nullptr && call.verb == Verb::apply;
  };
  w.world.run_for(2h);
  CHECK(sent >= 10 * objects);
  CHECK(sent <= 16 * objects);
  CHECK(w.condition("AddonsReady")["reason"] == "Ready");
}

TEST_CASE("objects that were changed or deleted in a hosted cluster are repaired within the period", "[addons]") {
  World w;
  w.version("v1", {{"dns", std::string(space) + deployment}});
  w.start();
  REQUIRE(w.until("Ready"));
  const Call edit{.verb = Verb::merge_patch,
                  .resource = &resource_of<Deployment>,
                  .name_space = "dns",
                  .name = "coredns",
                  .query = "fieldManager=user",
                  .body = R"({"spec":{"replicas":0}})"};
  REQUIRE(w.business.request(edit));
  REQUIRE(w.business.request({.verb = Verb::remove, .resource = &roles, .name_space = "endstate-system", .name = "endstate-agents"}));
  CHECK(w.world.run_until(
      [&] {
        const auto now = w.business.get(resource_of<Deployment>, "dns", "coredns");
        return w.has(roles, "endstate-system", "endstate-agents") && json::parse(*now)["spec"]["replicas"] == 2;
      },
      11min));
}

TEST_CASE("while no machine is Ready, what agents need is repaired within half a minute", "[addons]") {
  World w;
  w.version("v1", {});
  w.start();
  REQUIRE(w.until("Ready"));
  REQUIRE(w.business.request({.verb = Verb::remove, .resource = &crds, .name = "hostassignments.endstate.dev"}));
  w.create<api::Machine>({{"metadata", {{"name", "m"}}}, {"spec", {{"clusterName", "hz-a"}}}});
  CHECK(w.world.run_until([&] { return w.has(crds, "", "hostassignments.endstate.dev"); }, 45s));
}

TEST_CASE("the add-ons of a version to which a cluster goes back are applied at once", "[addons]") {
  World w;
  const auto replicas = [&](int n) {
    return [&w, n] {
      const auto now = w.business.get(resource_of<Deployment>, "dns", "coredns");
      return now && json::parse(*now)["spec"]["replicas"] == n;
    };
  };
  std::string more = deployment;
  more.replace(more.find("replicas: 2"), 11, "replicas: 5");
  w.version("v1", {{"dns", std::string(space) + deployment}});
  w.start();
  REQUIRE(w.world.run_until(replicas(2), 60s));
  w.version("v2", {{"dns", std::string(space) + more}});
  REQUIRE(w.world.run_until(replicas(5), 60s));
  w.went_through("v1");
  CHECK(w.world.run_until(replicas(2), 60s));
  w.went_through("v2");
  CHECK(w.world.run_until(replicas(5), 60s));
}

TEST_CASE("objects that the package no longer has are pruned, except namespaces and objects with another owner", "[addons]") {
  World w;
  w.version("v1", {{"dns", std::string(space) + deployment + map}, {"old", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: theirs}\n"}});
  w.start();
  REQUIRE(w.until("Ready"));
  REQUIRE(w.business.request({.verb = Verb::merge_patch,
                              .resource = &config_maps,
                              .name_space = "default",
                              .name = "theirs",
                              .body = R"({"metadata":{"labels":{"endstate.dev/addon":null}}})"}));
  SECTION("by a version that is good") {
    w.version("v2", {{"dns", deployment}});
    REQUIRE(w.world.run_until([&] { return !w.has(config_maps, "dns", "corefile"); }, 60s));
    REQUIRE(w.world.run_until([&] { return w.addon("dns")["objects"].size() == 1 && w.addon("old").empty(); }, 60s));
    CHECK(w.until("Ready"));
    CHECK((w.has(namespaces, "", "dns") && w.has(config_maps, "default", "theirs") && w.has(resource_of<Deployment>, "dns", "coredns")));
  }
  SECTION("not by an invalid version, because its objects are unknown") {
    w.version("v2", {{"dns", "apiVersion: v1\nkind: [\n"}});
    REQUIRE(w.until("AddonInvalid"));
    CHECK(w.condition("AddonsReady")["message"].get<std::string>().starts_with("add-on dns: document 1 (from line 1): "));
    w.world.run_for(30min);
    CHECK((w.has(config_maps, "dns", "corefile") && w.has(resource_of<Deployment>, "dns", "coredns")));
    CHECK(w.addon("dns")["objects"].size() == 3);
    w.went_through("v1");  // a rollback
    CHECK(w.until("Ready"));
  }
}

TEST_CASE("if all objects of a large add-on get new names, the old ones are pruned to make room in the status", "[addons]") {
  World w;
  const auto maps = [](const std::string& prefix) {
    std::string out;
    for (int i = 0; i < 520; ++i) out += "---\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: " + prefix + std::to_string(i) + "}\n";
    return out;
  };
  w.version("v1", {{"many", maps("a")}});
  w.start();
  REQUIRE(w.until("Ready"));
  w.version("v2", {{"many", maps("b")}});  // 1,040 objects, but the status has room for 1,000
  const auto done = [&] {
    return w.addon("many").value("objects", json::array()).size() == 520 && w.has(config_maps, "default", "b519") &&
           !w.has(config_maps, "default", "a519");
  };
  CHECK(w.world.run_until(done, 10min));
  CHECK(w.until("Ready"));
}

TEST_CASE("if the cluster refuses an object, it is named and tried again, and the others are applied", "[addons]") {
  World w;
  w.refused = "deployments";
  w.version("v1", {{"dns", std::string(space) + deployment}, {"second", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: second}\n"}});
  w.start();
  REQUIRE(w.until("AddonFailed"));
  CHECK(w.condition("AddonsReady")["message"] == "add-on dns: Deployment dns/coredns: it is not as the schema says");
  REQUIRE(w.world.run_until([&] { return w.has(config_maps, "default", "second") && !w.addon("second").value("hash", "").empty(); }, 60s));
  REQUIRE(w.world.run_until([&] { return !w.addon("endstate").value("hash", "").empty(); }, 60s));
  std::size_t tries = 0;
  w.process->env.on_send = [&](const Call& call) {
    tries += call.resource != nullptr && call.resource->plural == "deployments" && call.verb == Verb::apply;
  };
  w.world.run_for(10min);
  CHECK(tries >= 5);
  CHECK(tries <= 40);
  w.refused.clear();
  CHECK(w.until("Ready"));
}

TEST_CASE("an object waits for its CRD: one beside it, or one that the cluster gets from elsewhere", "[addons]") {
  World w;
  const std::string widget = "apiVersion: example.com/v1\nkind: Widget\nmetadata: {name: w}\n";
  const std::string crd =
      "apiVersion: apiextensions.k8s.io/v1\nkind: CustomResourceDefinition\nmetadata: {name: widgets.example.com}\nspec:\n  group: "
      "example.com\n  scope: Namespaced\n  names: {kind: Widget, plural: widgets}\n";
  SECTION("beside it") {
    w.version("v1", {{"widget", widget}, {"crd", crd}});
    w.start();
    REQUIRE(w.until("Ready"));
    CHECK(w.has(widgets, "default", "w"));
  }
  SECTION("from elsewhere") {
    w.version("v1", {{"widget", widget}});
    w.start();
    REQUIRE(w.until("AddonFailed"));
    CHECK(w.condition("AddonsReady")["message"].get<std::string>().find("knows no Widget of example.com/v1") != std::string::npos);
  }
  SECTION("from elsewhere, later than another kind of its group") {
    const auto serve = [&](const char* more) {
      w.business.paths["/apis/example.com/v1"] = std::string(R"({"resources": [{"name": "gadgets", "kind": "Gadget"})") + more + "]}";
    };
    serve("");
    w.version("v1", {{"both", "apiVersion: example.com/v1\nkind: Gadget\nmetadata: {name: g}\n---\n" + widget}});
    w.start();
    REQUIRE(w.until("AddonFailed"));
    Objects::must(w.business, {.verb = Verb::create, .resource = &crds, .body = R"({"metadata": {"name": "widgets.example.com"}})"});
    serve(R"(, {"name": "widgets", "kind": "Widget"})");
    CHECK(w.until("Ready", 20s));
  }
}

TEST_CASE("all add-ons are applied and pruned, whatever calls fail, and however often the operator is killed", "[addons][seeds]") {
  for_seeds(15, [](std::uint64_t seed) {
    World w(seed);
    w.version("v1", {{"dns", std::string(space) + deployment + map}});
    const SimFaults faults{.refused = 50, .reply_lost = 50, .request_lost = 50, .throttled = 20};
    w.start(faults);
    for (int i = 0; i < 3; ++i) {
      w.world.run_for(w.world.between(100ms, 4s));
      w.start(faults);
    }
    w.version("v2", {{"dns", std::string(space) + deployment}});
    for (int i = 0; i < 3; ++i) {
      w.world.run_for(w.world.between(100ms, 4s));
      w.start(faults);
    }
    const auto done = [&] {
      return w.condition("AddonsReady").value("reason", "") == "Ready" && w.addon("dns").value("objects", json::array()).size() == 2 &&
             !w.has(config_maps, "dns", "corefile") && w.has(resource_of<Deployment>, "dns", "coredns");
    };
    REQUIRE(w.world.run_until(done, 20min));
  });
}

namespace {

constexpr Resource daemon_sets{"apps", "v1", "daemonsets", "DaemonSet"};
constexpr auto one_ca = "-----BEGIN CERTIFICATE-----\nold\n",
               two_cas = "-----BEGIN CERTIFICATE-----\nold\n-----BEGIN CERTIFICATE-----\nnew\n";

// The add-on `proxy` is a DaemonSet with the value `mode`, and `tunnel` a ConfigMap that needs the tunnel's port.
struct TemplatedWorld : World {
  TemplatedWorld() {
    const json proxy{{"name", "proxy"},
                     {"templated", true},
                     {"values", {{{"name", "mode"}, {"default", "iptables"}, {"pattern", "^[a-z]+$"}}}},
                     {"manifest", R"(apiVersion: apps/v1
kind: DaemonSet
metadata: {name: proxy}
spec: {mode: "${endstate.values.mode}", server: "${endstate.apiHost}:${endstate.apiPort}", dns: "${endstate.clusterDNS}", trust: "${endstate.trust}"}
)"}};
    const json tunnel{{"name", "tunnel"},
                      {"templated", true},
                      {"manifest", "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: tunnel}\ndata: {port: \"${endstate.tunnelPort}\"}"}};
    create<api::ClusterPackageVersion>({{"metadata", {{"name", "v1"}}}, {"spec", {{"addons", {proxy, tunnel}}}}});
    status({{"controlPlane", {{"packageVersion", "v1"}, {"endpoint", {{"host", "api.example.com"}, {"port", 443}}}}}});
    Objects::must(business, {.verb = Verb::create, .resource = &namespaces, .body = R"({"metadata":{"name":"kube-system"}})"});
    Objects::create<ConfigMap>(business, "kube-system", {{"metadata", {{"name", "kube-root-ca.crt"}}}, {"data", {{"ca.crt", one_ca}}}});
  }
  // This world's cluster loop doesn't run the control plane, so the test puts the settings into force.
  void settings(const json& list) {
    patch<api::Cluster>("hz-a", {{"spec", {{"addons", list}}}});
    status({{"controlPlane", {{"addons", list}}}});
    world.run_for(20s);
  }
  json proxy() const { return json::parse(business.get(daemon_sets, "default", "proxy").value_or("{}")); }
  void pods(int updated, int available) {
    const json status{{"observedGeneration", proxy()["metadata"].value("generation", 0)},
                      {"desiredNumberScheduled", 2},
                      {"updatedNumberScheduled", updated},
                      {"numberAvailable", available}};
    Objects::must(business, {.verb = Verb::merge_patch,
                             .resource = &daemon_sets,
                             .name_space = "default",
                             .name = "proxy",
                             .subresource = "status",
                             .body = json{{"status", status}}.dump()});
  }
  std::string line(const std::string& type) const {
    return condition(type).value("status", "") + ": " + condition(type).value("message", "");
  }
  std::string line_after(std::chrono::seconds time, const std::string& type) {
    world.run_for(time);
    return line(type);
  }
};

}  // namespace

TEST_CASE("a cluster's settings change, disable and enable its add-ons, and wrong ones leave them running", "[addons]") {
  TemplatedWorld w;
  w.start();
  REQUIRE(w.until("Ready"));
  CHECK(w.proxy()["spec"]["server"] == "api.example.com:443");
  CHECK(w.proxy()["spec"]["dns"] == "10.96.0.10");
  w.settings({{{"name", "proxy"}, {"values", {{"mode", "nftables"}}}}});
  CHECK(w.proxy()["spec"]["mode"] == "nftables");
  SECTION("disabled, and enabled again") {
    w.settings({{{"name", "proxy"}, {"enabled", false}}});
    CHECK((w.proxy().empty() && w.addon("proxy").empty()));
    CHECK(w.line("AddonsReady") == "True: ");
    w.settings({{{"name", "proxy"}, {"values", {{"mode", "nftables"}}}}});
    CHECK(w.proxy()["spec"]["mode"] == "nftables");
  }
  SECTION("wrong") {
    const auto before = w.proxy();
    w.settings({{{"name", "proxy"}, {"values", {{"mode", "ip tables"}}}}});
    CHECK_THAT(w.line("AddonsReady"), Catch::StartsWith("False: add-on proxy: the value mode is \"ip tables\", but must match"));
    CHECK(w.condition("AddonsReady")["reason"] == "AddonSettingsInvalid");
    w.settings({{{"name", "proxy"}, {"values", {{"mode", "nftables"}}}}, {{"name", "prox"}, {"enabled", false}}});
    CHECK_THAT(w.line("AddonsReady"), Catch::Contains("v1 has no add-on prox, only proxy, tunnel"));
    CHECK(w.proxy() == before);
  }
  SECTION("an edit that isn't permitted yet") {
    w.patch<api::Cluster>("hz-a", {{"spec", {{"addons", nullptr}}}});
    CHECK_THAT(w.line_after(20s, "AddonsReady"), Catch::Contains("waits for the permit"));
    CHECK(w.proxy()["spec"]["mode"] == "nftables");
  }
  SECTION("the tunnel comes and goes") {
    CHECK(w.addon("tunnel").empty());
    w.status({{"controlPlane", {{"tunnel", {{"port", 8132}}}}}});
    CHECK(w.world.run_until([&] { return w.has(config_maps, "default", "tunnel"); }, 10s));
    w.status({{"controlPlane", {{"tunnel", nullptr}}}});
    CHECK(w.world.run_until([&] { return !w.has(config_maps, "default", "tunnel"); }, 20s));
  }
  SECTION("a variable that is missing for a while, and a new operator") {
    const auto before = w.proxy();
    Objects::remove<ConfigMap>(w.business, "kube-system", "kube-root-ca.crt");
    w.start();
    CHECK_THAT(w.line_after(60s, "AddonsReady"), Catch::Contains("proxy waits until the cluster has a value for ${endstate.trust}"));
    CHECK(w.proxy() == before);
  }
}

TEST_CASE("AddonsAvailable names the workloads that lack pods, and is never True for an earlier generation", "[addons]") {
  TemplatedWorld w;
  w.start();
  REQUIRE(w.until("Ready"));
  w.pods(2, 1);
  CHECK(w.line_after(4s, "AddonsAvailable") == "False: add-on proxy: DaemonSet default/proxy has 1 of 2 pods available");
  w.pods(2, 2);
  CHECK(w.line_after(4s, "AddonsAvailable") == "True: ");
  const auto untrue = [&] { return w.condition("AddonsAvailable")["status"] != "True"; };
  SECTION("it stays over repeated applies and a new operator") {
    CHECK_FALSE(w.world.run_until(untrue, 12min));
    w.start();
    CHECK_FALSE(w.world.run_until(untrue, 2min));
  }
  SECTION("a pod fails") {
    w.pods(2, 0);
    CHECK(w.world.run_until(untrue, 35s));
  }
  SECTION("a change") {
    w.status({{"controlPlane", {{"endpoint", {{"port", 444}}}}}});
    REQUIRE(w.world.run_until(untrue, 2s));
    CHECK_FALSE(w.world.run_until([&] { return !untrue(); }, 60s));
    w.pods(1, 2);
    CHECK_THAT(w.line_after(4s, "AddonsAvailable"), Catch::EndsWith("has 1 of 2 pods updated"));
  }
  SECTION("out of sight") {
    w.business.stop();
    CHECK_THAT(w.line_after(30s, "AddonsAvailable"), Catch::StartsWith("Unknown: "));
    CHECK(w.line("AddonsReady") == "True: ");
    w.business.start();
    CHECK(w.line_after(30s, "AddonsAvailable") == "True: ");
  }
}

TEST_CASE("add-ons are restarted when pods get the next CA, and AddonsRestarted says when that is done", "[addons][rotation]") {
  TemplatedWorld w;
  w.start();
  REQUIRE(w.until("Ready"));
  w.pods(2, 2);
  const auto before = w.proxy()["spec"]["trust"];
  w.status({{"controlPlane", {{"rotations", {{{"name", "ca"}, {"stage", "Trust"}, {"startTime", "2026-01-01T00:00:00Z"}}}}}}});
  CHECK_THAT(w.line_after(60s, "AddonsRestarted"), Catch::StartsWith("False: kube-controller-manager hasn't put the next CA"));
  CHECK(w.proxy()["spec"]["trust"] == before);
  Objects::patch<ConfigMap>(w.business, "kube-system", "kube-root-ca.crt", {{"data", {{"ca.crt", two_cas}}}});
  CHECK_FALSE(w.world.run_until([&] { return w.condition("AddonsRestarted")["status"] == "True"; }, 60s));
  CHECK(w.proxy()["spec"]["trust"] != before);
  w.pods(1, 2);
  CHECK(w.line_after(4s, "AddonsRestarted") == "False: add-on proxy: DaemonSet default/proxy has 1 of 2 pods updated");
  w.pods(2, 1);
  CHECK(w.line_after(4s, "AddonsRestarted") == "True: ");
  w.status({{"controlPlane", {{"rotations", nullptr}}}});
  w.world.run_for(4s);
  CHECK(w.condition("AddonsRestarted").empty());
}

TEST_CASE("an add-on of the catalog becomes an AddonVersion, and its objects stay as they are", "[addons]") {
  World w;
  const std::string reader = R"({"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "reader", "namespace": "dns"},
    "spec": {"template": {"spec": {"volumes": [{"configMap": {"name": "read"}}]}}}})";
  const std::string read = R"({"apiVersion": "v1", "kind": "ConfigMap", "metadata": {"name": "read", "namespace": "dns"}})";
  const auto manifest = space + ("---\n" + read) + "\n---\n" + reader;
  w.create<api::ClusterPackageVersion>({{"metadata", {{"name", "v1"}, {"labels", {{"endstate.dev/catalog", "v1.37.3"}}}}},
                                        {"spec", {{"addons", {{{"name", "dns"}, {"manifest", manifest}}}}}}});
  w.went_through("v1");
  w.start();
  REQUIRE(w.until("Ready"));
  const auto before = w.business.get(resource_of<Deployment>, "dns", "reader");
  api::ClusterPackageVersion package{.metadata = {.labels = {{"endstate.dev/catalog", "v1.37.3"}}}};
  package.spec.addons = {{.name = "dns", .manifest = manifest}};
  const auto name = endstate::addons::catalog_versions(package).at(0).metadata.name.str();
  json entries = {{{"name", "dns"}, {"versionRef", {{"name", name}}}}};
  w.status({{"controlPlane", {{"addons", entries}}}});
  w.world.run_for(20s);
  CHECK(w.addon("dns")["rollout"]["version"] == name);
  CHECK(w.object<api::AddonVersion>(name)["spec"]["addonName"] == "dns");
  CHECK(w.condition("AddonsReady")["reason"] == "Ready");
  CHECK(w.business.get(resource_of<Deployment>, "dns", "reader") == before);

  REQUIRE(w.business.request({.verb = Verb::remove, .resource = &config_maps, .name_space = "dns", .name = "read"}));
  entries[0]["attempt"] = 2;
  w.status({{"controlPlane", {{"addons", entries}}}});
  CHECK(w.world.run_until([&] { return w.has(config_maps, "dns", "read"); }, 20s));
}
