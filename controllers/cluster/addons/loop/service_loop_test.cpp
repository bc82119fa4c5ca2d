#include "controllers/cluster/addons/loop/service_loop.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "controllers/cluster/loop/loop.hpp"
#include "controllers/guard/loop/disruptive.hpp"
#include "controllers/testing/loop_world.hpp"
#include "reconcile/kube/workloads.hpp"

using namespace endstate::testing;
using namespace endstate::addons;
using namespace reconcile;
using namespace std::chrono_literals;
using nlohmann::json;
namespace api = endstate::v1alpha1;

namespace {

struct World : LoopWorld {
  SimApi business{world};
  NameAnswer dns;
  endstate::cluster::ClusterLoop cluster_loop;  // only keeps the connection
  KubernetesServiceLoop loop{[this](const std::string&, MonoTime) { return dns; }};
  std::unique_ptr<OperatorProcess> process;
  int writes = 0;

  explicit World(const json& endpoint, const char* services = "10.96.0.0/16") : LoopWorld(1, "prod") {
    create<Secret>({{"metadata", {{"name", "hz-a-kubeconfig"}}}, {"data", {{"value", "a3ViZWNvbmZpZw=="}}}});
    const json network{{"services", {{"cidrBlocks", {services}}}}};
    create<api::Cluster>({{"metadata", {{"name", "hz-a"}, {"finalizers", {"endstate.dev/cluster"}}}},
                          {"spec", {{"controlPlane", {{"type", "Hosted"}}}, {"clusterNetwork", network}}}});
    patch<api::Cluster>("hz-a", {{"status", {{"controlPlane", {{"endpoint", endpoint}, {"certificates", {{{"name", "kubeconfig"}}}}}}}}},
                        "status");
  }
  void start() {
    process.reset();
    const ManagerOptions options{.program = "endstate", .also_watch = {watched<Deployment>()}, .disruptive = endstate::guard::disruptive};
    process = std::make_unique<OperatorProcess>(world, server, Loops{&cluster_loop, &loop}, options);
    process->env.reachable("kubeconfig", business);
    process->env.on_send = [this](const Call& call) { writes += call.verb == Verb::apply && !call.cluster.empty(); };
    process->manager.start();
    world.run_for(20s);
  }
  json slice() const { return Objects::object<KubernetesSlice>(business, "default", "kubernetes"); }
  json endpoints() const { return Objects::object<KubernetesEndpoints>(business, "default", "kubernetes"); }
  // Returns the addresses, which must be the same in both objects.
  std::string served() const {
    std::string in_slice, in_endpoints;
    for (const auto& e : slice().value("endpoints", json::array())) in_slice += e["addresses"][0].get<std::string>() + " ";
    for (const auto& a : endpoints().value("/subsets/0/addresses"_json_pointer, json::array()))
      in_endpoints += a["ip"].get<std::string>() + " ";
    CHECK(in_slice == in_endpoints);
    return in_slice;
  }
  void serve(const char* address) {  // null: none
    const json in_slice{{{"addresses", {address ? address : ""}}}}, subsets{{{"addresses", {{{"ip", address ? address : ""}}}}}};
    Objects::patch<KubernetesSlice>(business, "default", "kubernetes", {{"endpoints", address ? in_slice : json()}});
    Objects::patch<KubernetesEndpoints>(business, "default", "kubernetes", {{"subsets", address ? subsets : json()}});
    world.run_for(1s);
  }
  std::string line() const {
    const auto c = condition_of(object<api::Cluster>("hz-a"), "KubernetesServiceReady");
    return c.value("status", "") + " " + c.value("reason", "") + ": " + c.value("message", "");
  }
};

}  // namespace

TEST_CASE("the Service kubernetes gets endpoints as kube-apiserver makes them, and gets them back within a second", "[addons]") {
  World w(json{{"host", "10.0.0.1"}, {"port", 443}});
  w.start();
  const auto ports = json::parse(R"([{"name":"https","port":443,"protocol":"TCP"}])");
  CHECK(w.slice()["metadata"]["labels"] == json{{"kubernetes.io/service-name", "kubernetes"}});
  CHECK(w.slice()["addressType"] == "IPv4");
  CHECK(w.slice()["endpoints"] == json::parse(R"([{"addresses":["10.0.0.1"],"conditions":{"ready":true}}])"));
  CHECK(w.slice()["ports"] == ports);
  CHECK(w.endpoints()["metadata"]["labels"] == json{{"endpointslice.kubernetes.io/skip-mirror", "true"}});
  CHECK(w.endpoints()["subsets"][0]["ports"] == ports);
  CHECK(w.line() == "True Ready: pods use 10.0.0.1");
  w.world.run_for(1h);
  CHECK(w.writes == 2);
  for (const char* edit : {static_cast<const char*>(nullptr), "10.9.9.9"}) {
    w.serve(edit);
    CHECK(w.served() == "10.0.0.1 ");
  }
  Objects::remove<KubernetesSlice>(w.business, "default", "kubernetes");
  w.world.run_for(1s);
  CHECK(w.served() == "10.0.0.1 ");
  // The meta cluster's own Service isn't touched.
  CHECK(w.all<KubernetesSlice>().empty());
}

TEST_CASE("an API server that reconciles the endpoints itself isn't contradicted, but helped when it erases them", "[addons]") {
  World w(json{{"host", "10.0.0.1"}});
  w.create<Deployment>({{"metadata", {{"name", "hz-a-apiserver"}}}, {"spec", {{"args", {"--advertise-address=10.0.0.2"}}}}});
  w.start();
  w.serve("10.0.0.2");
  CHECK(w.served() == "10.0.0.2 ");
  w.serve(nullptr);
  CHECK(w.served() == "10.0.0.1 ");
  w.serve("10.0.0.2");
  w.patch<Deployment>("hz-a-apiserver", {{"spec", {{"args", {"--endpoint-reconciler-type=none"}}}}});
  w.world.run_for(61s);
  CHECK(w.served() == "10.0.0.1 ");
}

TEST_CASE("the endpoints follow a DNS name, and keep its last addresses while it doesn't resolve", "[addons]") {
  World w(json{{"host", "api.example.com"}});
  w.dns = {.error = "Name or service not known"};
  w.start();
  CHECK_THAT(w.line(), Catch::StartsWith("False EndpointNotResolved: the operator can't resolve api.example.com: Name or service") &&
                           Catch::Contains("endpoint.addresses"));
  w.dns = {.addresses = {"10.0.0.2", "fd00::1", "127.0.0.1", "169.254.1.1", "10.0.0.1", "10.0.0.2"}};
  w.world.run_for(31s);
  CHECK(w.served() == "10.0.0.1 10.0.0.2 ");
  CHECK(w.line() == "True Ready: pods use 10.0.0.1, 10.0.0.2");
  w.dns = GENERATE(NameAnswer{.error = "Name or service not known"}, NameAnswer{.addresses = {"127.0.0.1"}});
  w.start();  // an operator that knows nothing
  w.serve("10.9.9.9");
  CHECK(w.served() == "10.0.0.1 10.0.0.2 ");
  CHECK_THAT(w.line(), Catch::StartsWith("True EndpointNotResolved: "));
  w.dns = {.addresses = {"10.0.0.3"}};
  w.world.run_for(31s);
  CHECK(w.served() == "10.0.0.3 ");
}

TEST_CASE("listed addresses take the place of the name's, in the family of the Service", "[addons]") {
  World w(json{{"host", "api.example.com"}, {"addresses", {"10.0.0.1", "FD00:0::1"}}}, "fd01::/112");
  w.dns = {.addresses = {"fd00::9"}};
  Objects::create<KubernetesSlice>(w.business, "default", {{"metadata", {{"name", "kubernetes"}}}, {"addressType", "IPv4"}});
  w.start();
  CHECK(w.served() == "fd00::1 ");
  CHECK(w.slice()["addressType"] == "IPv6");
  CHECK_THAT(w.line(), Catch::Contains("pods can't use 10.0.0.1: they need an IPv6 address"));
}

TEST_CASE("a refused write of the endpoints is reported and tried again", "[addons]") {
  World w(json{{"host", "10.0.0.1"}});
  w.business.admit = [](const Call&, const std::string&) { return std::optional(Error{Code::forbidden, "a policy says no"}); };
  w.start();
  CHECK_THAT(w.line(), Catch::StartsWith("False EndpointsRefused: ") && Catch::EndsWith("a policy says no"));
  w.business.admit = nullptr;
  w.world.run_for(2min);
  CHECK(w.line() == "True Ready: pods use 10.0.0.1");
}
