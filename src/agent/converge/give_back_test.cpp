// A host that runs something already: the agent takes it over, and gives it back.
#include <catch2/catch.hpp>

#include "src/agent/identity/kubelet.hpp"
#include "src/agent/testing.hpp"

using namespace endstate;
using namespace endstate::agent;
using namespace endstate::agent::testing;

namespace {

api::ResolvedPackage naming_app(const std::string& more = {}) {
  return {.name = "app",
          .version = {"app-found", "uid-found", "d"},
          .spec = {Text(R"({"packageName":"app","version":"0","service":{"unit":"app.service"})" + more + "}")}};
}

struct RunningHost : Machine {
  RunningHost() {
    put(at("/etc/systemd/system/app.service"), "[Service]\n");
    put(at("/usr/local/bin/app"), "theirs\n");
    units->active.insert("app.service");
  }
  Round follow(const Order& order) {
    const auto system = host();
    Engine engine(*system, settings());
    return settle(engine, order);
  }
  Order upgraded() const {
    return order_of({make_package(*this, {.slot = "app", .version = "2", .spec = R"(,"service":{"unit":"app.service"})"})}, "g2");
  }
};

Order given_back() {
  auto order = order_of({}, "g3");
  order.spec.state = api::AssignmentState::orphaned;
  return order;
}

}  // namespace

TEST_CASE_METHOD(RunningHost, "a package that only names a service leaves it running, also if it fails", "[agent]") {
  const bool fails = GENERATE(false, true);
  units->answer = [&](const HostCommand&) { return Ended{.code = fails ? 1 : 0}; };
  const auto round = follow(order_of({naming_app(R"(,"probes":[{"name":"p","command":["probe"],"failureThreshold":1}])")}));
  CHECK(find_report(round, "app")->state == (fails ? api::PackageState::failed : api::PackageState::ready));
  CHECK(units->active.contains("app.service"));
  CHECK(units->starts["app.service"] == 0);
}

TEST_CASE_METHOD(RunningHost, "the way back to what was found restores its program, and restarts it", "[agent]") {
  follow(order_of({naming_app()}));
  follow(upgraded());
  CHECK(units->starts["app.service"] == 1);
  follow(order_of({naming_app()}, "g3"));
  CHECK(get(at("/usr/local/bin/app")) == "theirs\n");
  CHECK(units->starts["app.service"] == 2);
}

TEST_CASE("a node that is given back keeps its present version, wherever the agent is killed", "[agent]") {
  for (int step = 0;; ++step) {
    INFO("killed after step " << step);
    RunningHost h;
    h.follow(order_of({naming_app()}));
    h.follow(h.upgraded());
    bool is_killed = false;
    try {
      const auto system = h.host();
      system->kill_after = step;
      Engine engine(*system, h.settings());
      h.settle(engine, given_back());
    } catch (const Killed&) {
      is_killed = true;
    }
    CHECK(h.follow(given_back()).plan.packages.empty());
    CHECK(std::filesystem::is_empty(h.at("/var/lib/endstate/generations")));
    REQUIRE(get(h.at("/usr/local/bin/app")) == "app 2\n");
    CHECK(h.units->active.contains("app.service"));
    CHECK(h.units->starts["app.service"] == 1);
    if (!is_killed) break;
  }
}

TEST_CASE_METHOD(RunningHost, "the credentials of kubeadm's kubelet are never deleted", "[agent]") {
  const bool is_kubeadms = GENERATE(true, false);
  put(at("/var/lib/kubelet/pki/kubelet-client-current.pem"), "a key");
  if (is_kubeadms) put(at("/etc/kubernetes/kubelet.conf"), "theirs");
  const auto system = host();
  REQUIRE(Kubelet(*system).forget(Server{}));
  REQUIRE(Kubelet(*system).forget());
  CHECK(get(at("/var/lib/kubelet/pki/kubelet-client-current.pem")) == (is_kubeadms ? "a key" : ""));
}
