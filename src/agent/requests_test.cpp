// Requests that repairs make: the restart of one service, and the recovery of one package. Each is carried out once, also if the agent is
// killed at any step of it.
#include <algorithm>
#include <catch2/catch.hpp>
#include <iterator>

#include "src/agent/converge/attempt.hpp"
#include "src/agent/testing.hpp"

using namespace endstate;
using namespace endstate::agent;
using namespace endstate::agent::testing;

namespace {

using State = api::PackageState;
using Type = api::RequestType;
using Catch::Contains;

const std::string binary = "/usr/local/bin/app";

std::string service_of(const std::string& slot, const std::string& more = "") {
  return R"(,"service":{"unit":")" + slot + R"(.service","content":"[Service]\nExecStart=/usr/local/bin/)" + slot + R"(\n")" + more + "}";
}

Order with_request(Order order, Type type, const std::string& slot, const std::string& id = "r1") {
  order.spec.requests = {{.id = Text(id), .type = type, .slot = Text(slot)}};
  return order;
}

struct Bench : Machine {
  std::unique_ptr<FaultHost> fault = host();
  std::unique_ptr<Engine> engine = std::make_unique<Engine>(*fault, settings());
  Order order = order_of({make_package(*this, {.slot = "app", .version = "1", .spec = service_of("app")}),
                          make_package(*this, {.slot = "tool", .version = "1", .spec = service_of("tool")}),
                          make_package(*this, {.slot = "plain", .version = "1"})});

  Bench() { settle(order); }
  void restart_agent() {
    engine.reset();
    fault = host();
    engine = std::make_unique<Engine>(*fault, settings());
  }
  Round settle(const Order& wanted) { return Machine::settle(*engine, wanted); }
  Text good(std::string_view slot = "app") const { return find_slot(engine->journal(), slot)->good; }
  std::string runs() const { return outside_view(disk.path()).at(binary); }
  std::size_t generations() const {
    const std::filesystem::directory_iterator all(at("/var/lib/endstate/generations"));
    return static_cast<std::size_t>(std::distance(begin(all), end(all)));
  }
  std::string blob() const { return at(blob_path(sha256_of_file(shop.path() + "/app-1.tar.gz"))); }
  // Changes the installed program in a way that the agent can't see, as a broken disk does: size, mode and time stay the same.
  void spoil() const {
    const auto file = at(generation_path(good(), "root" + binary));
    const auto time = std::filesystem::last_write_time(file);
    put(file, "app x\n");
    std::filesystem::last_write_time(file, time);
    REQUIRE(runs() == "link to: app x\n");
  }
};

State state_of(const Round& round, std::string_view slot = "app") {
  const auto* r = find_report(round, slot);
  return r == nullptr ? State::unknown : r->state;
}
// "Done", or "Failed: " and the message.
std::string result_of(const Round& round) {
  if (round.plan.requests.size() != 1) return std::to_string(round.plan.requests.size()) + " requests";
  const auto& r = round.plan.requests[0];
  return std::string(reconcile::name_of(r.state)) + (r.message.empty() ? "" : ": " + r.message.str());
}

}  // namespace

TEST_CASE("RestartService restarts the service of one package, once", "[agent][requests]") {
  Bench b;
  const auto request = with_request(b.order, Type::restart_service, "app");
  CHECK(result_of(b.settle(request)) == "Done");
  CHECK(b.units->starts["app.service"] == 2);
  b.restart_agent();
  CHECK(result_of(b.settle(request)) == "Done");
  CHECK(b.units->starts["app.service"] == 2);
  CHECK(b.units->starts["tool.service"] == 1);
  CHECK(result_of(b.settle(with_request(b.order, Type::restart_service, "app", "r2"))) == "Done");
  CHECK(b.units->starts["app.service"] == 3);
}

TEST_CASE("RestartService runs the hooks PreStart, and doesn't ask for onUpdate", "[agent][requests]") {
  Bench b;
  const auto log = b.shop.path() + "/log";
  const auto hook = R"(,"hooks":[{"name":"h","point":"PreStart","command":["/bin/sh","-c","echo start >>)" + log + R"("]}])";
  const auto spec = service_of("app", R"(,"onUpdate":"None")") + hook;
  const auto order = order_of({make_package(b, {.slot = "app", .version = "2", .spec = spec})}, "g2");
  b.settle(order);
  std::filesystem::remove(log);
  const auto starts = b.units->starts["app.service"];
  CHECK(result_of(b.settle(with_request(order, Type::restart_service, "app"))) == "Done");
  CHECK(b.units->starts["app.service"] == starts + 1);
  CHECK(get(log) == "start\n");
}

TEST_CASE("a request for a slot without a package or a service fails", "[agent][requests]") {
  Bench b;
  const auto asked = [&](Type type, const std::string& slot, const std::string& id) {
    return result_of(b.settle(with_request(b.order, type, slot, id)));
  };
  CHECK(asked(Type::restart_service, "none", "r1") == "Failed: no package is installed in the slot 'none'");
  CHECK(asked(Type::restart_service, "plain", "r2") == "Failed: the package in the slot 'plain' has no service");
  CHECK(asked(Type::recover_package, "none", "r3") == "Failed: no package is installed in the slot 'none'");
  CHECK(b.units->starts["app.service"] == 1);
}

TEST_CASE("a service that systemd restarts for ever is reported but not restarted, and is Ready again when it stays up",
          "[agent][requests]") {
  Bench b;
  b.units->crashing = {"app.service"};
  b.pass(look_period);
  const auto round = b.settle(b.order);
  CHECK(state_of(round) == State::drifted);
  CHECK_THAT(find_report(round, "app")->message.str(), Contains("app.service crashes again and again: auto-restart after exit-code"));
  CHECK(b.units->starts["app.service"] == 1);
  b.units->crashing.clear();
  b.pass(look_period);
  CHECK(state_of(b.settle(b.order)) == State::ready);
}

TEST_CASE("a service at its start limit, which is not repaired any more, is started by a request", "[agent][requests]") {
  Bench b;
  b.units->active.erase("app.service");
  b.units->broken = {"app.service"};
  Round round;
  for (int i = 0; i < 30; ++i) {
    b.pass(look_period);
    round = b.settle(b.order);
  }
  REQUIRE(find_report(round, "app")->reason == "DriftContested");
  CHECK_THAT(result_of(b.settle(with_request(b.order, Type::restart_service, "app"))), Contains("Failed") && Contains("start-limit-hit"));
  b.units->broken.clear();  // what kept it from starting has gone
  b.pass(look_period);
  CHECK(state_of(b.settle(b.order)) == State::drifted);
  round = b.settle(with_request(b.order, Type::restart_service, "app", "r2"));
  CHECK(result_of(round) == "Done");
  CHECK(state_of(round) == State::ready);
  CHECK(b.units->starts["tool.service"] == 1);
}

TEST_CASE("RecoverPackage unpacks the installed version again and restarts its service", "[agent][requests]") {
  Bench b;
  const auto before = outside_view(b.disk.path());
  const auto condemned = b.good();
  const auto other = b.good("tool");
  b.spoil();
  b.pass(look_period);
  b.settle(b.order);
  REQUIRE(b.good() == condemned);                            // the agent has not noticed anything
  std::filesystem::remove(b.shop.path() + "/app-1.tar.gz");  // the artifact on the disk is enough

  auto round = b.settle(with_request(b.order, Type::recover_package, "app"));
  CHECK(result_of(round) == "Done");
  CHECK(state_of(round) == State::ready);
  CHECK(b.good() != condemned);
  CHECK(b.good("tool") == other);
  CHECK(outside_view(b.disk.path()) == before);
  CHECK(b.units->starts["app.service"] == 2);
  CHECK(b.units->starts["tool.service"] == 1);
  CHECK(b.generations() == 3);

  SECTION("the same request does nothing more, also after a restart of the agent") {
    const auto good = b.good();
    b.restart_agent();
    CHECK(result_of(b.settle(with_request(b.order, Type::recover_package, "app"))) == "Done");
    CHECK(b.good() == good);
    CHECK(b.units->starts["app.service"] == 2);
  }
  SECTION("another request does it again") {
    b.spoil();
    CHECK(result_of(b.settle(with_request(b.order, Type::recover_package, "app", "r2"))) == "Done");
    CHECK(outside_view(b.disk.path()) == before);
    CHECK(b.generations() == 3);
  }
}

TEST_CASE("RecoverPackage isn't held by the limit of repairs", "[agent][requests]") {
  Bench b;
  for (int i = 0; i < 30; ++i) {
    std::filesystem::remove(b.at(binary));
    b.pass(look_period);
    b.settle(b.order);
  }
  REQUIRE(find_slot(b.engine->journal(), "app")->repairs.size() == max_repairs);
  const auto round = b.settle(with_request(b.order, Type::recover_package, "app"));
  CHECK(result_of(round) == "Done");
  CHECK(state_of(round) == State::ready);
  CHECK(b.runs() == "link to: app 1\n");
}

TEST_CASE("RecoverPackage fetches an artifact that was damaged on the disk again", "[agent][requests]") {
  Bench b;
  b.spoil();
  auto bytes = get(b.blob());
  REQUIRE_FALSE(bytes.empty());
  bytes[bytes.size() / 2] = static_cast<char>(bytes[bytes.size() / 2] ^ 1);
  put(b.blob(), bytes);
  SECTION("the server has it") {
    CHECK(result_of(b.settle(with_request(b.order, Type::recover_package, "app"))) == "Done");
    CHECK(b.runs() == "link to: app 1\n");
  }
  SECTION("the server doesn't have it any more: the request fails after some tries, and the service runs on") {
    std::filesystem::remove(b.shop.path() + "/app-1.tar.gz");
    const auto request = with_request(b.order, Type::recover_package, "app");
    Round round = b.settle(request);
    for (int i = 0; i < 20 && result_of(round) == "Running"; ++i) {
      b.pass(std::chrono::minutes(1));
      round = b.settle(request);
    }
    CHECK_THAT(result_of(round), Contains("Failed") && Contains("app-1.tar.gz"));
    CHECK(b.units->active.contains("app.service"));
    CHECK(b.units->starts["app.service"] == 1);
  }
}

TEST_CASE("RecoverPackage fails if the service doesn't start from the new files either, and is not repeated", "[agent][requests]") {
  Bench b;
  b.units->broken = {"app.service"};
  const auto request = with_request(b.order, Type::recover_package, "app");
  CHECK_THAT(result_of(b.settle(request)), Contains("Failed") && Contains("start-limit-hit"));
  b.units->broken.clear();
  b.pass(repair_window);
  const auto round = b.settle(request);
  CHECK_THAT(result_of(round), Contains("Failed"));
  CHECK(state_of(round) == State::ready);  // the drift was repaired as always
  CHECK(b.generations() == 3);
}

TEST_CASE("RecoverPackage recovers the running version while another one is wanted and has failed", "[agent][requests]") {
  Bench b;
  const auto probe = R"(,"probes":[{"name":"p","command":["/bin/false"],"periodSeconds":1,"failureThreshold":1}])";
  const auto bad = order_of({make_package(b, {.slot = "app", .version = "2", .spec = service_of("app") + probe})}, "g2");
  REQUIRE(state_of(b.settle(bad)) == State::failed);
  b.spoil();
  const auto round = b.settle(with_request(bad, Type::recover_package, "app"));
  CHECK(result_of(round) == "Done");
  CHECK(state_of(round) == State::failed);  // of the wanted version
  CHECK(b.runs() == "link to: app 1\n");
}

TEST_CASE("an agent or a host that dies at any step of a request has carried it out in the end", "[agent][requests][crash]") {
  const auto type = GENERATE(Type::restart_service, Type::recover_package);
  // Returns the number of steps, or 0 if the agent was killed.
  const auto run = [&](Bench& b, int kill_after) {
    b.restart_agent();
    b.fault->kill_after = kill_after;
    try {
      b.settle(with_request(b.order, type, "app"));
    } catch (const Killed&) {
      return 0;
    }
    return b.fault->steps;
  };
  Bench whole;
  const auto expected = outside_view(whole.disk.path());
  const int steps = run(whole, -1);
  REQUIRE(steps >= 4);
  for (int k = 0; k < steps; ++k) {
    for (const bool host_dies : {false, true}) {
      Bench b;
      if (type == Type::recover_package) b.spoil();
      REQUIRE(run(b, k) == 0);
      if (host_dies) b.reboot();
      b.restart_agent();
      const auto round = b.settle(with_request(b.order, type, "app"));
      INFO(reconcile::name_of(type) << ", killed after step " << k << (host_dies ? " with the host" : ""));
      CHECK(result_of(round) == "Done");
      CHECK(state_of(round) == State::ready);
      CHECK(outside_view(b.disk.path()) == expected);
      CHECK(b.units->active == std::set<std::string, std::less<>>{"app.service", "tool.service"});
      CHECK(b.generations() == 3);
    }
  }
}

TEST_CASE("a restart over which the agent dies again and again is given up", "[agent][requests][starts]") {
  Bench b;
  const auto request = with_request(b.order, Type::restart_service, "app");
  for (int deaths = 0; deaths < max_starts; ++deaths) {
    b.restart_agent();
    b.fault->kill_at = "job app.service";
    REQUIRE_THROWS_AS(b.settle(request), Killed);
  }
  b.restart_agent();
  CHECK_THAT(result_of(b.settle(request)), Contains("Failed") && Contains("died 3 times"));
  CHECK(b.units->starts["app.service"] == 1);
}

TEST_CASE("a request is carried out on a full disk, with the space that is reserved for it", "[agent][requests][disk]") {
  Bench b;
  put(b.at(state_path("reserve")), "reserved");
  b.fault->log.clear();
  b.fault->fail_from = b.fault->steps + 1;  // the first step stores the new order
  b.fault->fail_to = b.fault->fail_from + 1;
  CHECK(result_of(b.settle(with_request(b.order, Type::restart_service, "app"))) == "Done");
  CHECK(b.units->starts["app.service"] == 2);
  CHECK(std::count(b.fault->log.begin(), b.fault->log.end(), "remove " + state_path("reserve")) == 1);
}
