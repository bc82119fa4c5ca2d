#include <catch2/catch.hpp>

#include "src/common/version.hpp"
#include "src/kubectl/client/testing.hpp"
#include "src/kubectl/commands/machine_rows.hpp"
#include "src/kubectl/commands/run.hpp"

namespace {

// Runs `status` on an empty fleet whose operator leads, while the API server answers with an error for the paths that end in `failing`.
std::string status_while(const std::string& failing, int http_status, std::string_view of_operator = endstate::version) {
  const auto answer = [&](const std::string& path) -> std::pair<int, std::string> {
    if (path.ends_with(failing) || path.ends_with(failing + "?table")) return {http_status, R"({"kind":"Status","message":"no"})"};
    if (path.contains("/fences/")) return {200, std::format(R"({{"metadata":{{"name":"f"}},"spec":{{"version":"{}"}}}})", of_operator)};
    if (path.ends_with("?table"))
      return {200, R"({"columnDefinitions":[{"name":"Name"},{"name":"Cluster"},{"name":"Host"},{"name":"Phase"},{"name":"Signs"}]})"};
    if (!path.contains("/leases/")) return {200, R"({"metadata":{"resourceVersion":"1"},"items":[]})"};
    const auto now = std::chrono::floor<std::chrono::microseconds>(std::chrono::system_clock::now());
    return {200, std::format(R"({{"metadata":{{"name":"l"}},"spec":{{"holderIdentity":"a","renewTime":"{:%FT%TZ}"}}}})", now)};
  };
  return endstate::kubectl::with_api_server(answer, [](const auto& s) { return run_status(s, endstate::kubectl::StatusArgs{}, true); });
}

}  // namespace

TEST_CASE("status says that nothing is wrong only if it has read everything", "[kubectl]") {
  using Catch::Contains, Catch::StartsWith;
  CHECK_THAT(status_while("/nothing", 403), StartsWith("0 Nothing is wrong"));
  CHECK_THAT(status_while("/machines", 403), StartsWith("4 It isn't known") && Contains("may not read it: machines"));
  CHECK_THAT(status_while("/v1alpha1/hosts", 403), StartsWith("4 It isn't known") && Contains("other namespaces"));
  CHECK_THAT(status_while("/endstate-operator", 403), StartsWith("4 It isn't known") && Contains("whether an operator leads"));
  CHECK_THAT(status_while("/endstate-operator", 404), StartsWith("1 Critical: No operator leads"));
  CHECK_THAT(status_while(GENERATE("/endstate-operator", "/machines"), 400), StartsWith("5 kubectl-endstate: "));
}

TEST_CASE("status asks for the table of Machines only if the operator has its version", "[kubectl]") {
  CHECK_THAT(status_while("?table", 400), Catch::StartsWith("5 kubectl-endstate: "));
  CHECK_THAT(status_while("?table", 400, "0.1.9"), Catch::StartsWith("0 Nothing is wrong"));
}

TEST_CASE("status leaves out only Machines that a well Host vouches for", "[kubectl]") {
  using namespace endstate;
  const auto rows = kubectl::machine_rows(R"({
    "columnDefinitions":[{"name":"Name"},{"name":"Cluster"},{"name":"Host"},{"name":"Phase"},{"name":"Signs"}],
    "rows":[{"cells":["well","c","h0","Running",null]}, {"cells":["ill","c","h1","Running","NodeReady"]},
            {"cells":["told","c","h2","Running",null]}, {"cells":["hostless","c",null,"Running",null]},
            {"cells":["twice","c","h3","Running",null]}, {"cells":["twice","d","h3","Running",null]},
            {"cells":["broken","c","h4","Running",null]}, {"cells":["drains","c","h5","Draining",null]}]})");
  REQUIRE(rows);
  std::vector<reconcile::Ref<v1alpha1::Host>> hosts;
  for (const std::string machine : {"well", "ill", "told", "twice", "broken", "drains"}) {
    auto host = std::make_shared<v1alpha1::Host>();
    host->metadata.name = std::format("h{}", hosts.size());
    host->spec.consumer_ref.emplace().name = machine;
    if (machine == "told") host->status.problem = "ClusterInfoRefused";
    if (machine == "broken") host->status.conditions.push_back({.type = "HardwareFailed", .status = reconcile::ConditionStatus::true_});
    hosts.push_back(host);
  }
  CHECK(kubectl::suspects_among(*rows, hosts) == std::set<std::string>{"broken", "drains", "hostless", "ill", "told", "twice"});
  CHECK_FALSE(kubectl::machine_rows(R"({"items":[]})"));
}
