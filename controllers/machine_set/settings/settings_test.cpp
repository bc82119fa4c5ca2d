#include "controllers/machine_set/settings/settings.hpp"

#include <catch2/catch.hpp>

#include "controllers/machine_set/consent/testing.hpp"

using namespace endstate::machine_set;
using namespace endstate::machine_set::testing;

namespace {

template <class Has>
std::int64_t machines_that(const Scene& scene, const Has& has) {
  return std::ranges::count_if(scene.machines, has);
}
std::int64_t with_node_label(const Scene& scene, std::string_view key) {
  return machines_that(scene, [&](const api::Machine& m) { return m.spec.labels.has(key); });
}
bool is_set_ready(const Scene& scene) { return reconcile::is_true(scene.set.status.conditions, api::condition::ready); }

// As a backup has it: without a status, and perhaps without its revisions.
void restore_set(Scene& scene, bool with_revisions) {
  scene.set.status = {};
  if (!with_revisions) scene.revisions.clear();
}

}  // namespace

TEST_CASE("an edit of settings reaches the machines of all revisions in place, and the rollout stays where it is", "[machine_set]") {
  auto scene = at_canary(4);
  SECTION("at a canary") {}
  SECTION("of type Recreate") { scene.set.spec.rollout.type = api::RolloutType::recreate; }
  SECTION("after an abort") {
    abort_rollout(scene);
    run_set(scene);
    finish_updates(scene);
    run_set(scene);
  }
  const auto before = scene.set.status;
  const auto canaries = given(scene, "v2");
  auto& t = scene.set.spec.template_;
  t.metadata.labels.set("team", "a");
  t.spec.labels.set("tier", "web");
  t.spec.taints = {{.key = "dedicated", .effect = api::TaintEffect::no_schedule}};
  t.spec.deletion.node_drain_timeout = seconds(3600);
  note_edit(scene);
  CHECK(run_set(scene) == 4);
  CHECK(machines_that(scene, [&](const api::Machine& m) {
          return m.metadata.labels.has("team") && m.spec.labels == t.spec.labels && m.spec.taints == t.spec.taints &&
                 m.spec.deletion == t.spec.deletion && m.status.revision == m.metadata.labels.get(api::label::revision);
        }) == 4);
  CHECK((given(scene, "v2") == canaries && being_deleted(scene) == 0 && scene.revisions.size() == 2));
  const auto& after = scene.set.status;
  CHECK((after.update_revision == before.update_revision && after.rollout->phase == before.rollout->phase &&
         after.history == before.history));

  scene.machines[0].metadata.labels.set("theirs", "1");
  t = template_of("v2");
  note_edit(scene);
  CHECK(run_set(scene) == 4);
  CHECK(machines_that(
            scene, [](const auto& m) { return m.metadata.labels.has("team") || !m.spec.labels.empty() || !m.spec.taints.empty(); }) == 0);
  CHECK(scene.machines[0].metadata.labels.has("theirs"));
}

TEST_CASE("a label that comes with a package comes and goes with it, and one that was edited before stays", "[machine_set]") {
  auto scene = settled(4, "v1");
  scene.set.spec.rollout.steps = {promoted_canary()};
  auto& t = scene.set.spec.template_.spec;
  t.labels.set("tier", "web");
  note_edit(scene);
  scene.pass();
  CHECK_FALSE(is_set_ready(scene));
  run_set(scene);
  CHECK(is_set_ready(scene));
  t.packages = template_of("v2").spec.packages;
  t.labels.set("driver", "2");
  note_edit(scene);
  run_set(scene);
  CHECK((with_node_label(scene, "driver") == 1 && with_node_label(scene, "tier") == 4));
  finish_updates(scene);
  abort_rollout(scene);
  run_set(scene);
  CHECK((with_node_label(scene, "driver") == 0 && with_node_label(scene, "tier") == 4));
}

TEST_CASE("a return to rejected packages is tried again only if the template differs in something else", "[machine_set]") {
  auto scene = at_canary(4);
  abort_rollout(scene);
  run_set(scene);
  finish_updates(scene);
  edit_template(scene, "v1");
  run_set(scene);
  edit_template(scene, "v2");
  const bool differs = GENERATE(false, true);
  if (differs) scene.set.spec.template_.metadata.annotations.set("try", "2");
  run_set(scene);
  CHECK(given(scene, "v2") == (differs ? 1 : 0));
}

TEST_CASE("what can disturb pods is rolled out", "[machine_set]") {
  auto scene = settled(4, "v1");
  scene.set.spec.template_.spec.taints = {{.key = "evict", .effect = api::TaintEffect::no_execute}};
  note_edit(scene);
  CHECK(run_set(scene) == 1);
  CHECK_FALSE(scene.set.status.update_revision == scene.set.status.current_revision);
  auto gated = template_of("v1").spec;
  gated.readiness_gates.push_back({"GpuReady"});
  CHECK_FALSE(same_rolled_out(gated, template_of("v1").spec));
  // A field that is added to the template is rolled out (same_rolled_out, hash_of_rolled_out) or a setting (in_place.cpp).
  CHECK(reconcile::type_of<api::MachineTemplateSpec>.fields.size() == 6);
}

TEST_CASE("a Recreate set doesn't replace a machine whose label was edited or removed by hand", "[machine_set]") {
  auto scene = settled(4, "v1");
  scene.set.spec.rollout.type = api::RolloutType::recreate;
  auto& m = scene.machines[0];
  SECTION("a label of its Node") { m.spec.labels.set("mine", "1"); }
  SECTION("the label of its revision") { m.metadata.labels.erase(api::label::revision); }
  CHECK(run_set(scene) == 1);
  CHECK((being_deleted(scene) == 0 && m.spec.labels.empty() && m.metadata.labels.get(api::label::revision) == revision_for("v1").view()));
}

TEST_CASE("an edited time limit reaches a machine that is being deleted, whatever the set is doing", "[machine_set]") {
  auto scene = settled(2, "v1");
  auto& m = scene.machines[0];
  m.metadata.deletion_timestamp = scene.now;
  SECTION("nothing") {}
  SECTION("it is paused") { scene.set.spec.paused = true; }
  SECTION("it is being deleted") { scene.set.metadata.deletion_timestamp = scene.now; }
  SECTION("its cluster can't be seen") { scene.cluster.sight = {.seen = false}; }
  run_set(scene);
  scene.set.spec.template_.spec.deletion.node_drain_timeout = seconds(3600);
  scene.set.spec.rollout.machine_timeout = seconds(7200);
  note_edit(scene);
  run_set(scene);
  CHECK(m.spec.deletion.node_drain_timeout == seconds(3600));
  CHECK(m.metadata.annotations.get(api::annotation::operation_timeout) == "7200");
  m.spec.deletion.node_drain_timeout = seconds(5);  // the later word
  CHECK(run_set(scene) == 0);
}

TEST_CASE("a hook of the template isn't put back on a machine that is being deleted", "[machine_set]") {
  auto scene = settled(1, "v1");
  const Text hook(std::string(api::annotation::pre_drain_hook_prefix) + "storage");
  scene.set.spec.template_.metadata.annotations.set(hook, "ceph");
  run_set(scene);
  auto& m = scene.machines[0];
  REQUIRE(m.metadata.annotations.has(hook));
  m.metadata.deletion_timestamp = scene.now;
  m.metadata.annotations.erase(hook);
  CHECK(run_set(scene) == 0);
}

TEST_CASE("a set keeps its machines when spec.replicas is left out", "[machine_set]") {
  auto scene = settled(5, "v1");
  scene.set.spec.replicas.reset();
  SECTION("by its status") {}
  SECTION("by its machines") { restore_set(scene, false); }
  CHECK(run_set(scene) == 0);
  CHECK(scene.set.spec.replicas == 5);
}

TEST_CASE("a new set without spec.replicas has one machine, or the autoscaler's minimum", "[machine_set]") {
  const auto [minimum, machines] = GENERATE(table<std::string, int>({{"", 1}, {"3", 3}, {"0", 0}, {"-1", 1}, {"3x", 1}}));
  auto scene = unborn(1, "v1");
  scene.set.spec.replicas.reset();
  if (!minimum.empty()) scene.set.metadata.annotations.set("endstate.dev/cluster-api-autoscaler-node-group-min-size", Text(minimum));
  CHECK(run_set(scene) == machines);
  CHECK(scene.set.spec.replicas.has_value() == !minimum.empty());
}

TEST_CASE("a restored set reads its past from its machines", "[machine_set]") {
  const bool with_revisions = GENERATE(true, false), paused_at_first = GENERATE(true, false);
  auto scene = at_canary(4);
  std::int64_t updated = 0;
  SECTION("an aborted revision stays rejected, even without steps") {
    abort_rollout(scene);
    run_set(scene);
    finish_updates(scene);
    scene.set.spec.rollout.steps.clear();
  }
  SECTION("a canary waits for its promotion") { updated = 1; }
  SECTION("the last machines don't skip it because most have the revision") {
    for (std::size_t i = 0; i < 4; ++i) scene.machines[i] = machine_of(scene.set, "m" + std::to_string(i), i == 0 ? "v1" : "v2");
    updated = 3;
  }
  restore_set(scene, with_revisions);
  if (paused_at_first) {  // and before its machines are there
    const auto machines = std::exchange(scene.machines, {});
    scene.set.spec.paused = true;
    run_set(scene);
    scene.machines = machines;
    scene.set.spec.paused.reset();
  }
  CHECK(run_set(scene) == 0);
  if (updated > 0) {  // nothing records which of the two is good
    CHECK(reconcile::find_condition(scene.set.status.conditions, "Stalled")->reason == "CurrentRevisionUnknown");
    scene.set.metadata.annotations.set(api::annotation::current_revision, revision_for("v1"));
    CHECK(run_set(scene) == 0);
  }
  CHECK(given(scene, "v2") == updated);
  CHECK(scene.set.status.current_revision == revision_for("v1"));
  CHECK(scene.set.status.rejected_revisions.size() == (updated == 0 ? 1 : 0));
  CHECK(scene.revisions.size() == 2);
}

TEST_CASE("a set whose settings were edited finds its lost revision again, and rolls nothing out", "[machine_set]") {
  auto scene = settled(4, "v1");
  scene.set.spec.rollout.type = api::RolloutType::recreate;
  scene.set.spec.template_.spec.labels.set("tier", "web");
  run_set(scene);
  restore_set(scene, false);
  CHECK(run_set(scene) == 0);
  CHECK((scene.set.status.update_revision == revision_for("v1") && is_set_ready(scene)));
}

TEST_CASE("a retry takes the marks of the rejection off", "[machine_set]") {
  auto scene = at_canary(4);
  abort_rollout(scene);
  run_set(scene);
  finish_updates(scene);
  const auto is_marked = [](const api::Machine& m) { return m.metadata.annotations.has(rejected_mark); };
  REQUIRE(machines_that(scene, is_marked) == 1);
  scene.set.status.rejected_revisions.clear();
  scene.set.status.rollout = api::RolloutStatus{};
  scene.cluster.ready = api::ConditionStatus::false_;  // the pre-flight holds the canary
  run_set(scene);
  CHECK(machines_that(scene, is_marked) == 0);
}

TEST_CASE("a scale-down keeps the spread over racks and data centers, after it has taken what is worth least", "[machine_set]") {
  auto scene = settled(24, "v1");
  for (std::size_t i = 0; i < 24; ++i) {
    auto& m = scene.machines[i];
    m.status.failure_domain = Text((i < 12 ? "a/r" : "b/r") + std::to_string(i / 2));
    m.metadata.creation_timestamp = epoch + seconds(i);
  }
  const auto staying = [&](std::string_view place) {
    return machines_that(
        scene, [&](const api::Machine& m) { return !m.metadata.deleting() && m.status.failure_domain.view().starts_with(place); });
  };
  reconcile::set_condition(scene.machines[0].status.conditions, {.type = api::condition::cordoned, .status = api::ConditionStatus::true_},
                           epoch);
  scene.machines[23].spec.paused = true;
  scene.set.spec.replicas = 12;
  run_set(scene);
  for (std::size_t i = 0; i < 24; i += 2) CHECK(scene.machines[i].metadata.deleting() != scene.machines[i + 1].metadata.deleting());
  CHECK((scene.machines[0].metadata.deleting() && !scene.machines[23].metadata.deleting()));
  scene.set.spec.replicas = 4;
  run_set(scene);
  CHECK((staying("a/") == 2 && staying("b/") == 2));
}
