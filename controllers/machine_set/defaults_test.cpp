// Tests what a set does whose manifest says nothing but its size and its packages.
#include <catch2/catch.hpp>
#include <set>

#include "controllers/machine_set/consent/testing.hpp"

using namespace endstate::machine_set;
using namespace endstate::machine_set::testing;

TEST_CASE("a rollout without steps begins with one machine, which serves for a while", "[machine_set]") {
  auto scene = settled(40, "v1");
  scene.set.spec.rollout = {};
  edit_template(scene, "v2");
  run_set(scene);
  finish_updates(scene);
  run_set(scene);
  CHECK(given(scene, "v2") == 1);
  CHECK(scene.set.status.rollout->step == "canary");
  scene.now += seconds(30);
  run_set(scene);
  CHECK(given(scene, "v2") == 5);
}

TEST_CASE("a set that is deleted without a budget gives up three machines, also together with its Cluster", "[machine_set]") {
  auto scene = settled(10, "v1");
  scene.has_guard = true;
  scene.cluster.deleting = GENERATE(false, true);
  scene.set.metadata.deletion_timestamp = scene.now;
  run_set(scene);
  CHECK(being_deleted(scene) == 3);
  scene.cluster.takes_machines_along = true;
  run_set(scene);
  CHECK(being_deleted(scene) == 10);
}

TEST_CASE("a set marks a Machine before it deletes it", "[machine_set]") {
  auto scene = settled(2, "v1");
  scene.set.spec.replicas = 1;
  const auto actions = plan(scene.snapshot()).actions;
  const auto of_machine = [](const reconcile::Action& a) { return a.kind->resource->kind == "Machine"; };
  const auto mark = std::ranges::find_if(actions, of_machine);
  REQUIRE(mark != actions.end());
  const auto deletion = std::find_if(mark + 1, actions.end(), of_machine);
  REQUIRE(deletion != actions.end());
  CHECK(reconcile::body_of(*mark)["metadata"]["annotations"].contains("endstate.dev/deleted-by-set"));
  CHECK(deletion->verb() == reconcile::Verb::remove);
  CHECK(deletion->name == mark->name);
  CHECK(deletion->stage > mark->stage);
}

TEST_CASE("no Machine gets the name of an earlier one, also when the set's status is lost", "[machine_set]") {
  auto set = set_of(3, "v1");
  auto now = epoch;
  std::set<std::string> live, ever;
  const auto is_taken = [&](const std::string& name) { return live.contains(name); };
  for (int round = 0; round < 20; ++round, now += seconds(1)) {
    if (round % 7 == 6) set.status.next_ordinal.reset();
    const auto found = find_names(set, 3 - live.size(), false, now, is_taken);
    set.status.next_ordinal = found.next_ordinal;
    CHECK(find_names(set, 3 - live.size(), false, now + seconds(5), is_taken).free == found.free);  // for a cache that is behind
    for (const auto& name : found.free) {
      CHECK(ever.insert(name.str()).second);
      live.insert(name.str());
    }
    set.status.next_ordinal = find_names(set, 0, true, now, is_taken).next_ordinal;
    live.erase(found.free.back().str());
  }
}
