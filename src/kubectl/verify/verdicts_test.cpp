#include "src/kubectl/verify/verdicts.hpp"

#include <catch2/catch.hpp>

#include "reconcile/parse/yaml.hpp"

using namespace endstate;
using namespace endstate::kubectl;
using Catch::Contains;

namespace {

Json yaml(const std::string& text) { return Json::parse(reconcile::yaml_to_json(text).value()); }
Json ready_node(const std::string& name) {
  return yaml("{metadata: {name: " + name + "}, status: {conditions: [{type: Ready, status: 'True'}]}}");
}
std::unexpected<reconcile::Error> failure(const char* message) { return reconcile::fail(reconcile::Code::unavailable, message); }

Json running(Json pod) {
  for (const auto& container : dig_items(pod, "spec.containers"))
    pod["status"]["containerStatuses"].push_back(
        yaml("{name: " + dig_text(container, "name") + ", started: true, state: {running: {startedAt: now}}}"));
  return pod;
}

// A cluster in which everything works. Its pods are the server and the client of each node in turn.
ClusterSight healthy(const std::vector<std::string>& nodes = {"h1", "h2"}) {
  ClusterSight s;
  s.cluster = yaml(R"(
spec: {controlPlane: {type: Hosted, tunnel: {}}}
status: {conditions: [{type: AddonsReady, status: "True"}, {type: AddonsAvailable, status: "True"}]})");
  s.site = {"ns", "agnhost:1", nodes};
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    s.nodes.push_back(ready_node(nodes[i]));
    s.pods.push_back(running(probe_server(s.site, i)));
    s.pods.push_back(running(probe_client(s.site, i, "10.1.0.2", "10.2.0.2", "10.2.0.1:443")));
    s.logs[i].emplace(std::string("calling /healthz\nauthz_header=x\ncalling /healthz\n"));
  }
  s.exec.emplace(std::string("[/agnhost]"));
  s.webhook.emplace(failure("admission webhook denied the request: this webhook denies all requests"));
  s.metrics.emplace(s.nodes);
  return s;
}

std::string with_result(const ClusterSight& sight, CheckOutcome result) {
  std::vector<std::string> names;
  for (const auto& check : judge_cluster(sight))
    if (check.result == result) names.push_back(check.name);
  return join_with(names, " ");
}
std::string failed(const ClusterSight& sight) { return with_result(sight, CheckOutcome::failed); }
std::string text_of(const ClusterSight& sight, const std::string& name) {
  for (const auto& check : judge_cluster(sight))
    if (check.name == name) return check_text(check);
  return {};
}

}  // namespace

TEST_CASE("a cluster that works passes all checks, also with one node", "[verify]") {
  const std::string all = "nodes add-ons pods pod-to-pod service dns api logs exec webhook metrics";
  CHECK(with_result(healthy(), CheckOutcome::passed) == all);
  CHECK(with_result(healthy({"h1"}), CheckOutcome::passed) == all);
  CHECK_THAT(text_of(healthy({"h1"}), "service"), Contains("within the only node"));
  CHECK(dig(Json::parse(checks_json("a", judge_cluster(healthy()))), "passed").dump() == "true");
}

TEST_CASE("nothing passes before it was seen", "[verify]") {
  ClusterSight sight;
  sight.cluster = yaml("spec: {controlPlane: {type: Hosted, tunnel: {}}}");
  CHECK(with_result(sight, CheckOutcome::passed).empty());
  sight.site.nodes = {"h1"};
  CHECK(with_result(sight, CheckOutcome::passed).empty());
  CHECK(dig(Json::parse(checks_json("a", judge_cluster(sight))), "passed").dump() == "false");
}

TEST_CASE("a failed connection has its nodes, the probe's words, and the lowest layer as its cause", "[verify]") {
  auto sight = healthy();
  auto& containers = sight.pods[3]["status"]["containerStatuses"];
  containers[1]["started"] = containers[2]["started"] = false;
  sight.events.push_back(yaml(R"({type: Warning, message: "Startup probe failed: TIMEOUT\n",
                                  involvedObject: {name: client-1, fieldPath: "spec.containers{service}"}})"));
  CHECK(failed(sight) == "service dns");
  CHECK_THAT(text_of(sight, "service"), Contains("from h2 to h1: TIMEOUT\n") && Contains("kube-proxy"));
  CHECK_THAT(text_of(sight, "dns"), Contains("see service"));
  containers[0]["started"] = false;
  CHECK_THAT(text_of(sight, "pod-to-pod"), Contains("the add-on network"));
  CHECK_THAT(text_of(sight, "service"), Contains("see pod-to-pod"));
}

TEST_CASE("a broken tunnel fails only what uses it, and is skipped if it is off", "[verify]") {
  auto sight = healthy();
  sight.logs[0].emplace(failure("No agent available"));
  sight.exec.reset();
  sight.webhook.emplace(failure("failed calling webhook: No agent available"));
  sight.metrics.emplace(failure("service unavailable"));
  CHECK(failed(sight) == "logs exec webhook metrics");
  CHECK_THAT(text_of(sight, "logs"), Contains("h1: No agent available") && Contains("konnectivity-agent"));
  sight.cluster["spec"]["addons"] = yaml("[{name: tunnel, enabled: false}]");
  CHECK(with_result(sight, CheckOutcome::skipped) == "logs exec webhook metrics");
  sight.cluster["spec"]["controlPlane"].erase("tunnel");
  CHECK(failed(sight) == "logs exec");
}

TEST_CASE("what is missing is skipped only if it was switched off", "[verify]") {
  auto sight = healthy();
  sight.has_dns = sight.has_metrics = false;
  sight.metrics.emplace(failure("not found"));
  sight.pods[1]["status"]["containerStatuses"][2]["started"] = false;
  CHECK(failed(sight) == "dns metrics");
  sight.cluster["spec"]["addons"] = yaml("[{name: coredns, enabled: false}, {name: metrics-server, enabled: false}]");
  CHECK(with_result(sight, CheckOutcome::skipped) == "dns metrics");
  sight.has_dns = true;  // the user's own
  CHECK(failed(sight) == "dns");
}

TEST_CASE("only add-ons that are applied get a hint about their pods", "[verify]") {
  auto sight = healthy();
  sight.cluster["status"]["conditions"][1] = yaml("{type: AddonsAvailable, status: 'False', reason: AddonPodsMissing}");
  CHECK_THAT(text_of(sight, "add-ons"), Contains("AddonPodsMissing") && Contains("pull"));
  sight.cluster["status"]["conditions"][0] = yaml("{type: AddonsReady, status: 'False', reason: AddonInvalid}");
  CHECK_THAT(text_of(sight, "add-ons"), Contains("AddonInvalid") && Contains("status.addons") && !Contains("pull"));
}

TEST_CASE("an image that can't be pulled, a silent webhook and a refused token are named", "[verify]") {
  auto sight = healthy();
  sight.pods[0]["status"]["containerStatuses"][0] = yaml("{name: server, state: {waiting: {message: Back-off pulling image}}}");
  sight.webhook.emplace(std::string());
  sight.logs[1].emplace(std::string("calling /healthz\nstatus=failed\nerror checking /healthz: x509\ncalling /healthz\n"));
  CHECK(failed(sight) == "pods api webhook");
  CHECK_THAT(text_of(sight, "pods"), Contains("server-0 on h1: Back-off") && Contains("--image"));
  CHECK_THAT(text_of(sight, "api"), Contains("from h2: error checking /healthz: x509"));
}

TEST_CASE("pods go to open nodes only, and to at most twenty", "[verify]") {
  std::vector<Json> nodes;
  for (int i = 100; i < 143; ++i) nodes.push_back(ready_node("h" + std::to_string(i)));
  nodes[0]["spec"]["unschedulable"] = true;
  nodes[1]["spec"]["taints"] = yaml("[{key: endstate.dev/not-ready, effect: NoSchedule}]");
  nodes[2]["status"]["conditions"][0]["status"] = "Unknown";
  nodes[3]["spec"]["taints"] = yaml("[{key: gpu, effect: NoSchedule}]");
  const auto chosen = nodes_to_probe(nodes);
  REQUIRE(chosen.size() == 20);
  CHECK(chosen.front() == "h103");
  CHECK(chosen.back() == "h141");
}
