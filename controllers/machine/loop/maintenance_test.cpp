// Tests the maintenance of a Host: nothing changes it, its drain keeps to all budgets, and it catches up afterwards.
#include <catch2/catch.hpp>

#include "controllers/machine/loop/testing.hpp"

using namespace endstate;
using namespace endstate::machine;

namespace {

struct MaintainedWorld : ProtectedWorld {
  void maintain(const std::string& value) {
    patch(reconcile::resource_of<api::Host>, "default", "h1", "", R"({"spec":{"maintenance":)" + value + "}}");
  }
  void further(const std::string& value) {
    patch(reconcile::resource_of<api::Host>, "default", "h1", "", R"({"spec":{"maintenances":)" + value + "}}");
  }
  void set_status(const std::string& value) {
    patch(reconcile::resource_of<api::Machine>, "default", "m1", "status", R"({"status":)" + value + "}");
  }
};

}  // namespace

TEST_CASE_METHOD(MaintainedWorld, "a host in maintenance gets its update afterwards, also one whose drain had begun", "[machine]") {
  update("m1", "k-2", "rev2");
  steps(GENERATE(0, 10));
  maintain(R"({"reason":"firmware","drain":false})");
  protects = false;
  steps(30);
  CHECK(assignment_of("m1")->spec.revision == "rev1");
  CHECK(condition("m1", "Maintenance") == "True/InMaintenance");
  CHECK_FALSE(is_cordoned());
  maintain("null");
  CHECK(settle([&] { return running("m1", "rev2"); }, 60));
}

TEST_CASE_METHOD(MaintainedWorld, "a maintenance drains by default, also beside one that doesn't, or if the status is lost", "[machine]") {
  guard = [](const auto&) { return reconcile::Refused{"ChangeBudget", "b", "ScheduleClosed", "a freeze", std::chrono::seconds(2)}; };
  protects = false;
  if (GENERATE(false, true)) further(R"([{"reason":"power","drain":false}])");
  steps(5);
  maintain(R"({"reason":"firmware"})");
  steps(5);
  if (GENERATE(false, true)) set_status("null");
  guard = nullptr;
  steps(60);
  CHECK(condition("m1", "Maintenance") == "True/Drained");
  CHECK(is_cordoned());
}

TEST_CASE_METHOD(MaintainedWorld, "a maintenance of format 5 isn't drained, whatever the status says, but the next one is", "[machine]") {
  const auto pause = [&](const std::string& value) { annotate("m1", std::string(api::annotation::paused), value); };
  protects = false;
  maintain(R"({"reason":"firmware"})");
  const std::string why = GENERATE("InMaintenance", "Progressing", "RebootRequired", "");
  set_status(why.empty() ? "null"
                         : R"({"hostAddress":null,"conditions":[{"type":"Maintenance","status":"False","reason":")" + why +
                               R"(","message":"","lastTransitionTime":"2026-11-23T00:00:00Z"}]})");
  if (GENERATE(false, true)) pause(R"("true")");
  steps(30);
  pause("null");
  steps(30);
  set_status("null");
  steps(30);
  CHECK(condition("m1", "Maintenance") == "True/InMaintenance");
  CHECK_FALSE(is_cordoned());
  CHECK(get<Pod>("db"));
  SECTION("one beside it") { further(R"([{"reason":"power"}])"); }
  SECTION("one after it, with the same reason") {
    maintain("null");
    steps(5);
    maintain(R"({"reason":"firmware"})");
  }
  steps(60);
  CHECK(condition("m1", "Maintenance") == "True/Drained");
}

TEST_CASE_METHOD(MaintainedWorld, "the drain for a maintenance waits for the guard, and for a protected pod as long as it takes",
                 "[machine]") {
  guard = [](const auto&) { return reconcile::Refused{"ChangeBudget", "b", "ScheduleClosed", "a freeze", std::chrono::seconds(2)}; };
  maintain(R"({"reason":"firmware","drain":true})");
  steps(10);
  CHECK(condition("m1", "Maintenance") == "False/Draining");
  CHECK_FALSE(is_cordoned());
  guard = nullptr;
  for (int i = 0; i < 1000; ++i) step(std::chrono::seconds(8));
  CHECK(condition("m1", "Stalled") == "True/DrainHeld");
  const auto op = *m("m1")->status.operation;
  CHECK(op.deadline - op.start_time > std::chrono::seconds(8000));  // so the budgets still count it
  protects = false;
  deaths_per_mille = 300;
  REQUIRE(settle([&] { return condition("m1", "Maintenance") == "True/Drained"; }, 100));
  steps(30);
  CHECK(is_cordoned());
  CHECK_FALSE(m("m1")->status.operation);
  maintain("null");
  CHECK(settle([&] { return running("m1", "rev1") && !is_cordoned(); }, 60));
}

TEST_CASE_METHOD(MaintainedWorld, "a paused machine in a cluster that can't be seen isn't called drained", "[machine]") {
  annotate("m1", "endstate.dev/paused", "\"true\"");
  blind();
  must({.verb = reconcile::Verb::remove, .resource = &reconcile::resource_of<Node>, .name = "h1"});  // as the cache shows it then
  maintain(R"({"reason":"firmware","drain":true})");
  pass("m1");
  CHECK(condition("m1", "Maintenance") == "False/ConnectionLost");
}

TEST_CASE_METHOD(MaintainedWorld, "each maintenance of a failed machine has a permit of its own", "[machine]") {
  protects = false;
  hosts_state["h1"].fails["k-2"] = "ProbeFailed";
  update("m1", "k-2", "rev2");
  REQUIRE(settle([&] { return m("m1")->status.phase == api::MachinePhase::failed; }, 60));
  std::set<std::string> ids;
  for (int i = 0; i < 2; ++i) {
    maintain(R"({"reason":"firmware","drain":true})");
    REQUIRE(settle([&] { return condition("m1", "Maintenance") == "True/Drained"; }, 60));
    for (const auto& request : granted)
      if (request.revision == "maintenance") ids.insert(request.id());
    maintain("null");
    steps(5);
  }
  CHECK(ids.size() == 2);
}

TEST_CASE_METHOD(MaintainedWorld, "a host stays drained until the last of its maintenances has ended", "[machine]") {
  protects = false;
  maintain(R"({"reason":"disk"})");
  further(R"([{"reason":"power","drain":true}])");
  REQUIRE(settle([&] { return condition("m1", "Maintenance") == "True/Drained"; }, 60));
  granted.clear();
  maintain("null");
  update("m1", "k-2", "rev2");
  steps(30);
  CHECK(is_cordoned());
  CHECK(granted.empty());
  CHECK(m("m1")->status.host_generation == get<api::Host>("h1")->metadata.generation);
  further("null");
  CHECK(settle([&] { return running("m1", "rev2") && !is_cordoned(); }, 60));
  CHECK_FALSE(m("m1")->status.host_generation);
}

TEST_CASE_METHOD(MaintainedWorld, "a new request isn't answered by an earlier drain if a pod has come since", "[machine]") {
  const auto is_confirmed = [&] { return m("m1")->status.host_generation == get<api::Host>("h1")->metadata.generation; };
  protects = false;
  maintain(R"({"reason":"disk","drain":true})");
  REQUIRE(settle(is_confirmed, 60));
  protects = true;
  pod("h1", "late");
  step(std::chrono::seconds(20));  // TestWorld keeps the list of pods from the drain before, until it is too old
  maintain(R"({"requestTime":"2027-01-01T00:00:00Z"})");
  steps(30);
  CHECK_FALSE(is_confirmed());
  CHECK(condition("m1", "Maintenance") == "False/Draining");
  protects = false;
  REQUIRE(settle(is_confirmed, 60));
  CHECK_FALSE(get<Pod>("late"));
}
