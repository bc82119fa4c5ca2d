#include <catch2/catch.hpp>

#include "controllers/repair/testing.hpp"

using namespace endstate::repair;
using namespace endstate::repair::testing;
using namespace std::chrono_literals;

TEST_CASE("without a policy, each symptom of hardware calls a person with what a ticket needs, and nothing is ordered", "[repair]") {
  Scene scene;
  scene.policies.clear();
  scene.hosts[0].spec.hardware = {.rack = "r7", .serial_number = "SN-1", .vendor = "Acme"};
  scene.break_machine(0, 0s, GENERATE("HardwareFailed", "HardwareDegraded", "PartLost", "RepeatedFailures"));
  scene.machine(0).status.signs[0].message = "disk sda (serial number Z1)";
  scene.run(16min);
  const auto* repair = scene.repair_of(0);
  REQUIRE(repair);
  CHECK(repair->status.phase == api::RepairPhase::needs_human);
  CHECK(repair->status.orders == 0);
  CHECK_THAT(repair->status.blocked_by->message.str(),
             Catch::EndsWith("Host h-m-1000, Acme, serial number SN-1, rack r7; disk sda (serial number Z1)"));
}

TEST_CASE("a rack whose disks fail together is one suspicion", "[repair]") {
  Scene scene(40);
  scene.policies.clear();
  for (std::size_t i = 0; i < 5; ++i) {
    scene.machine(i).status.failure_domain = "a/wet";
    scene.break_machine(i, 0s, "HardwareFailed");
  }
  scene.run(5min);
  CHECK(scene.cluster.status.suspects.size() == 1);
  CHECK(scene.repairs.empty());
}

TEST_CASE("the default policy only observes a dead machine, and gives way to a user's", "[repair]") {
  Scene scene;
  scene.policies.clear();
  scene.break_machine(0, 10min, "NodeReady");
  scene.machine(0).status.signs[0].status = api::ConditionStatus::unknown;
  scene.run(60s);
  REQUIRE(scene.repair_of(0));
  CHECK(scene.repair_of(0)->status.blocked_by->reason == "ObserveOnly");
  scene.policies = {policy_of("ours")};
  scene.policies[0].spec.rules[0].when[0].type = "NodeReady";
  scene.run(60s);
  CHECK(scene.repair_of(0)->spec.policy_ref->name == "ours");
  CHECK(scene.repair_of(0)->status.orders == 1);
}
