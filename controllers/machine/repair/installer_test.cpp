#include "controllers/machine/repair/installer.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "controllers/machine/repair/orders_testing.hpp"

namespace endstate::machine {
namespace {

constexpr const char* installer_template = R"({"spec": {"suspend": true, "jobTemplate": {"metadata": {}, "spec": {"template": {"spec": {
  "containers": [{"name": "maas", "env": [{"name": "OWN", "value": "1"}]}]}}}}}})";

reconcile::Error not_there() { return {reconcile::Code::not_found, "not found"}; }

void order_installation(testing::RepairWorld& w) {
  w.host.spec.installer_ref = api::NameRef{"maas"};
  w.installer.job = reconcile::fail(not_there());
  w.installer.cron_job = std::string(installer_template);
  w.order(api::RepairStepType::reinstall).identity = w.host.status.identity.value_or(0);
}

TEST_CASE("an installer's Job runs once, whenever the operator dies, and the step ends when the host has enrolled", "[repair]") {
  for (int dies_in = 0; dies_in < 5; ++dies_in)
    for (int write = 0; write < 2; ++write) {
      testing::RepairWorld w;
      order_installation(w);
      for (int round = 0; round < 10; ++round) w.pass(round == dies_in ? write : -1);
      REQUIRE(w.jobs.size() == 1);
      REQUIRE(w.machine.status.operation);
      CHECK(w.machine.status.operation->job == "reinstall-5ca1ab1e-1");
      CHECK_FALSE(w.machine.status.operation->by_bmc);
      ++w.boots;
      w.live(3);
      CHECK(w.machine.status.operation);  // the old system has started again
      w.host.status.identity = w.host.status.identity.value_or(0) + 1;
      w.host.status.conditions.clear();
      w.installer.job = reconcile::fail(not_there());
      w.live(3);
      CHECK(w.ended().result == api::OperationResult::succeeded);
      CHECK(w.jobs.size() == 1);
      CHECK(w.trusted);
    }
}

TEST_CASE("an installer's Job is told its host, as text", "[repair]") {
  testing::RepairWorld w;
  order_installation(w);
  w.host.spec.hardware.serial_number = "$(OWN)";
  w.live(5);
  REQUIRE(w.jobs.size() == 1);
  const auto spec = nlohmann::json::parse(w.jobs[0]).at("spec");
  CHECK(spec.at("backoffLimit") == 0);
  CHECK(spec.at("activeDeadlineSeconds") <= 600);
  const auto& pod = spec.at("template").at("spec");
  CHECK(pod.at("volumes").at(0).at("secret").at("secretName") == "endstate-enrol-" + w.host.metadata.uid.str());
  const auto& variables = pod.at("containers").at(0).at("env");
  CHECK(variables.front().at("value") == w.host.metadata.name.str());
  CHECK(variables.back().at("name") == "OWN");
  CHECK(std::ranges::count(variables, nlohmann::json{{"name", "ENDSTATE_SERIAL_NUMBER"}, {"value", "$$(OWN)"}}) == 1);
}

TEST_CASE("an installer that fails is named, isn't repeated, and loses its token", "[repair]") {
  testing::RepairWorld w;
  order_installation(w);
  std::string cause;
  std::size_t jobs = 0;
  SECTION("no CronJob") {
    w.installer.cron_job = reconcile::fail(not_there());
    cause = "CronJob maas can't be read";
  }
  SECTION("a CronJob that runs by its schedule") {
    w.installer.cron_job = std::string(R"({"spec": {"suspend": false}})");
    cause = "isn't suspended";
  }
  SECTION("the Job fails") {
    w.live(5);
    w.installer.job = reconcile::Job{.status = {.conditions = {{.type = "Failed", .status = ConditionStatus::true_, .reason = "Why"}}}};
    cause = "has failed: Why";
    jobs = 1;
  }
  SECTION("the Job is deleted") {
    w.live(5);
    w.installer.job = reconcile::fail(not_there());
    cause = "was deleted";
    jobs = 1;
  }
  w.live(5);
  CHECK(w.ended().reason == "InstallerFailed");
  CHECK(w.ended().message.view().find(cause) != std::string_view::npos);
  CHECK(w.jobs.size() == jobs);
  CHECK(w.installer.token_request.view().ends_with(";ttl=60") == (jobs == 1));
}

TEST_CASE("no Job is made while it is unknown whether there is one, or after the order is withdrawn", "[repair]") {
  testing::RepairWorld w;
  order_installation(w);
  w.installer.job = reconcile::fail(reconcile::Code::unavailable, "timeout");
  w.live(5);
  CHECK(w.machine.status.operation);
  w.repair.status.order.reset();
  w.installer.job = reconcile::fail(not_there());
  w.live(5);
  CHECK(w.jobs.empty());
  CHECK(w.ended().result == api::OperationResult::superseded);
}

}  // namespace
}  // namespace endstate::machine
