#include "src/kubectl/repair/effects.hpp"

#include <catch2/catch.hpp>

using namespace endstate::kubectl;
namespace api = endstate::v1alpha1;

TEST_CASE("a person's pause forbids repairs", "[repair]") {
  api::Cluster cluster;
  CHECK(forbids_repairs(cluster).empty());
  cluster.spec.paused = true;
  CHECK_THAT(forbids_repairs(cluster), Catch::Contains("Cluster is paused"));
}

TEST_CASE("a request about a repair is taken when the status has it", "[repair]") {
  using Is = RequestEffect::Is;
  api::Repair asked;
  asked.metadata.annotations = {{api::annotation::acknowledge, "known"}, {api::annotation::release, "go@2"}};
  asked.status.released = "go";
  auto now = asked;
  for (const auto verb : {RepairVerb::ack, RepairVerb::release, RepairVerb::cancel}) CHECK(effect_of(verb, asked, now).is == Is::awaited);
  now.status.phase = api::RepairPhase::recovered;
  for (const auto verb : {RepairVerb::ack, RepairVerb::release, RepairVerb::cancel}) CHECK(effect_of(verb, asked, now).is == Is::missed);
  now.status.phase = api::RepairPhase::cancelled;
  now.status.released = "go@2";
  now.status.acknowledged = api::Acknowledgement{.text = "known"};
  for (const auto verb : {RepairVerb::ack, RepairVerb::release, RepairVerb::cancel}) CHECK(effect_of(verb, asked, now).is == Is::reached);

  api::Machine machine;
  machine.metadata.annotations.set(api::annotation::remediate_machine, "kernel@5");
  now.status.start_time = reconcile::WallTime(std::chrono::seconds(1));
  now.spec.requested_by = "kernel@4";
  CHECK(effect_of_start(machine, {std::make_shared<const api::Repair>(now)}).is == Is::awaited);
  now.spec.requested_by = "kernel@5";
  CHECK(effect_of_start(machine, {std::make_shared<const api::Repair>(now)}).is == Is::reached);
}
