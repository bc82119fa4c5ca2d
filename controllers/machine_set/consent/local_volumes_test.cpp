#include "controllers/machine_set/consent/local_volumes.hpp"

#include <catch2/catch.hpp>

#include "controllers/machine_set/consent/testing.hpp"

using namespace endstate::machine_set;
using namespace endstate::machine_set::testing;

TEST_CASE("a set gives up the machines without local volumes, and says why the others stay", "[machine_set]") {
  auto scene = settled(3, "v1");
  const auto kept = GENERATE(0U, 1U, 2U);
  scene.volumes = LocalVolumes{.claims = {{scene.machines[kept].status.node_ref->name, "shop/data"}}};
  scene.set.spec.replicas = 1;
  run_set(scene);
  CHECK(being_deleted(scene) == 2);
  SECTION("it is scaled to 0") { scene.set.spec.replicas = 0; }
  SECTION("it is deleted") { scene.set.metadata.deletion_timestamp = scene.now; }
  run_set(scene);
  CHECK_FALSE(scene.machines[kept].metadata.deleting());
  const auto* stalled = reconcile::find_condition(scene.set.status.conditions, api::condition::stalled);
  CHECK(stalled->reason == "LocalVolumes");
  CHECK_THAT(stalled->message.str(), Catch::Contains("shop/data"));
  scene.volumes->claims.clear();
  run_set(scene);
  CHECK(being_deleted(scene) == 3);
}

TEST_CASE("Recreate doesn't begin with a machine that has local volumes", "[machine_set]") {
  auto scene = settled(3, "v1");
  const auto kept = GENERATE(0U, 1U, 2U);
  scene.volumes = LocalVolumes{.claims = {{scene.machines[kept].status.node_ref->name, "shop/data"}}};
  scene.set.spec.rollout.type = api::RolloutType::recreate;
  edit_template(scene, "v2");
  const auto pass = scene.pass();
  const auto deleted = actions_of(pass, reconcile::Verb::remove, "Machine");
  REQUIRE(deleted.size() == 1);
  CHECK(deleted[0]->name != scene.machines[kept].metadata.name);
}

TEST_CASE("volumes that aren't known hold each deletion", "[machine_set]") {
  auto scene = settled(2, "v1");
  const reconcile::Fact refused{.body = reconcile::fail(reconcile::Code::forbidden, "no")};
  SECTION("there is no answer") { scene.volumes = read_local_volumes(nullptr); }
  SECTION("they can't be listed") { scene.volumes = read_local_volumes(&refused); }
  scene.set.spec.replicas = 1;
  run_set(scene);
  CHECK(being_deleted(scene) == 0);
  CHECK(scene.pass().plan.queries.size() == 1);
}
