#include <catch2/catch.hpp>

#include "src/agent/testing.hpp"

using namespace endstate::agent;
using namespace endstate::agent::testing;

namespace {

struct NewHost : Machine {
  std::unique_ptr<FaultHost> fault = host();
  std::unique_ptr<Engine> engine = std::make_unique<Engine>(*fault, settings());
  Order order = order_of({make_package(
      *this, {.slot = "burn", .version = "1", .spec = R"(,"hooks":[{"name":"burn-in","point":"Validate","command":["stress"]}])"})});
  int runs = 0, code = 0;

  NewHost() {
    units->answer = [this](const HostCommand&) { return ++runs, Ended{.code = code, .output = "too hot"}; };
  }
  void restart() {
    engine.reset();
    fault = host();
    engine = std::make_unique<Engine>(*fault, settings());
  }
  std::string verdict() {
    const auto round = settle(*engine, order);
    const auto* c = reconcile::find_condition(round.plan.conditions, "ValidationOK");
    return std::string(reconcile::name_of(c->status)) + ": " + c->message.str();
  }
};

}  // namespace

TEST_CASE_METHOD(NewHost, "a host is checked once for each request", "[agent]") {
  CHECK(verdict() == "True: no check was asked for");
  order.validation = "one";
  CHECK(verdict() == "True: check one");
  restart();
  CHECK(verdict() == "True: check one");
  CHECK(runs == 1);
  order.validation = "two";
  CHECK(verdict() == "True: check two");
  CHECK(runs == 2);
}

TEST_CASE_METHOD(NewHost, "a check that has failed says why, and is repeated after five minutes", "[agent]") {
  order.validation = "one";
  SECTION("the team's") {
    code = 3;
    CHECK(verdict() == "False: check one: hook burn-in ended with 3: too hot");
  }
  SECTION("the built-in one") {
    units->kernel_errors = "nvme 0000:01:00.0: PCIe Bus Error: severity=Uncorrected (Fatal)\n";
    CHECK(verdict() == "False: check one: PCIe device nvme 0000:01:00.0 has errors");
  }
  code = 0;
  units->kernel_errors.clear();
  CHECK(verdict().starts_with("False"));
  pass(std::chrono::minutes(5));
  CHECK(verdict() == "True: check one");
}

TEST_CASE_METHOD(NewHost, "a check that kills the host is given up", "[agent]") {
  order.validation = "one";
  for (int i = 0; i < 3; ++i) {
    fault->kill_at = "run stress";
    CHECK_THROWS_AS(verdict(), Killed);
    restart();
  }
  CHECK(verdict() == "False: check one: the agent or the host died 3 times over it");
  CHECK(runs == 0);
}
