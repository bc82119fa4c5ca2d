#include "controllers/machine_set/write.hpp"

#include <catch2/catch.hpp>

#include "controllers/common/walk.hpp"
#include "controllers/machine_set/names.hpp"
#include "controllers/machine_set/rollout/delete_order.hpp"
#include "controllers/machine_set/testing.hpp"
#include "reconcile/plan/testing.hpp"

using namespace endstate::machine_set;
using namespace endstate::machine_set::testing;
using reconcile::Verb;

namespace {

std::string as_sent(const reconcile::Action& a) { return encode_body(a, a.uid, a.resource_version); }

}  // namespace

TEST_CASE("an edit replaces lists as a whole and takes away what the new template doesn't have", "[machine_set]") {
  const auto set = set_of(1, "v1");
  auto old_template = template_of("v1");
  old_template.metadata.labels.set("old", "1");
  old_template.metadata.annotations.set("note", "1");
  old_template.spec.packages.push_back({.name = "runtime", .version_ref = {"containerd-1"}});
  old_template.spec.labels = {{"a", "1"}, {"b", "2"}};
  old_template.spec.deletion.node_drain_timeout = seconds(5);
  const auto from = revision_of(old_template, 1);
  auto new_template = template_of("v2");
  new_template.spec.labels = {{"a", "3"}};
  new_template.spec.taints = {{.key = "gpu", .value = "", .effect = api::TaintEffect::no_schedule}};
  const auto to = revision_of(new_template, 2);

  auto m = machine_of(set, "m1", "v1");
  m.metadata.labels.set("old", "1");
  m.metadata.labels.set("theirs", "1");
  m.metadata.annotations = {{"note", "1"}, {"theirs", "2"}, {api::annotation::was_unavailable, "x"}};
  m.spec = api::machine_spec(old_template.spec, "local");
  m.spec.host_name = "pinned";
  const auto a = edit_machine(set, m, &from, to, false, false, "why");
  CHECK(a.verb() == Verb::merge_patch);
  CHECK((a.uid == m.metadata.uid && a.resource_version == m.metadata.resource_version && a.stage == 1));
  CHECK(encode_body(a) ==
        R"({"metadata":{"labels":{"endstate.dev/cluster-name":"local","endstate.dev/revision":")" + to.hash.str() +
            R"(","endstate.dev/set-name":"workers","pool":"workers","old":null},)"
            R"("annotations":{"endstate.dev/labels-with-revision":"a,b","endstate.dev/was-unavailable":null,"note":null}},)"
            R"("spec":{"packages":[{"name":"kubelet","versionRef":{"name":"v2"}}],"readinessGates":[],)"
            R"("taints":[{"key":"gpu","effect":"NoSchedule"}],"labels":{"a":"3","b":null},)"
            R"("deletion":{"nodeDrainTimeoutSeconds":null,"nodeDeletionTimeoutSeconds":null,"nodeVolumeDetachTimeoutSeconds":null}}})");
}

TEST_CASE("an edit says when a machine was unavailable before, and how long it may take", "[machine_set]") {
  auto set = set_of(1, "v1");
  set.spec.rollout.machine_timeout = seconds(90);
  const auto to = revision_of(template_of("v2"), 2);
  const auto a = edit_machine(set, machine_of(set, "m1", "v1"), nullptr, to, true, false, "why");
  auto annotations = reconcile::body_of(a)["metadata"]["annotations"];
  CHECK(annotations["endstate.dev/operation-timeout-seconds"] == "90");
  CHECK(annotations["endstate.dev/was-unavailable"] == to.hash.str());
}

TEST_CASE("a rollback is marked by an annotation, and the next update removes it", "[machine_set]") {
  const auto set = set_of(1, "v1");
  const auto r = revision_of(template_of("v1"), 1);
  auto m = machine_of(set, "m1", "v2");
  const auto mark = [&](bool rollback) {
    const auto body = reconcile::body_of(edit_machine(set, m, nullptr, r, false, rollback, "why"));
    return body.at("metadata").at("annotations").at("endstate.dev/rollback-to");
  };
  CHECK(mark(true) == r.hash.str());
  m.metadata.annotations.set(api::annotation::rollback_to, r.hash);
  CHECK(mark(false).is_null());
}

TEST_CASE("a revision's data is as Go writes it, so that a strategic merge patch leaves it byte for byte", "[machine_set]") {
  auto t = template_of("v1");
  t.metadata.annotations = {{"z", "<a> & \"b\"\n\xE2\x80\xA8"}};
  t.spec.deletion.node_drain_timeout = seconds(60);
  CHECK(stored_template(t) ==
        R"({"metadata":{"annotations":{"z":"\u003ca\u003e \u0026 \"b\"\n\u2028"},"labels":{"pool":"workers"}},)"
        R"("spec":{"deletion":{"nodeDrainTimeoutSeconds":60},"packages":[{"name":"kubelet","versionRef":{"name":"v1"}}]}})");
  // The revision's hash stays that of the text that older versions stored.
  CHECK(canonical_template(t).find(R"("packages")") < canonical_template(t).find(R"("deletion")"));
}

TEST_CASE("a created machine belongs to its set and carries its loop's finalizer", "[machine_set]") {
  const auto set = set_of(1, "v1");
  const auto r = revision_of(template_of("v1"), 1);
  const auto a = create_machine(set, r, "workers-abcde");
  CHECK((a.get<reconcile::write::Create>()->or_exists && a.stage == 1));
  CHECK(encode_body(a) ==
        R"({"apiVersion":"endstate.dev/v1alpha1","kind":"Machine","metadata":{"name":"workers-abcde","namespace":"default",)"
        R"("labels":{"endstate.dev/cluster-name":"local","endstate.dev/revision":")" +
            r.hash.str() +
            R"(","endstate.dev/set-name":"workers","pool":"workers"},"finalizers":["endstate.dev/machine"],)"
            R"("ownerReferences":[{"apiVersion":"endstate.dev/v1alpha1","kind":"MachineSet","name":"workers","uid":"set-uid",)"
            R"("controller":true,"blockOwnerDeletion":true}]},)"
            R"("spec":{"clusterName":"local","packages":[{"name":"kubelet","versionRef":{"name":"v1"}}]}})");
}

TEST_CASE("finalizer and annotations are taken off only if they are still what was read", "[machine_set]") {
  auto set = set_of(1, "v1");
  set.metadata.finalizers = {"other/one", api::finalizer::machine_set};
  CHECK(as_sent(remove_finalizer(set)) == R"([{"op":"test","path":"/metadata/uid","value":"set-uid"},)"
                                          R"({"op":"test","path":"/metadata/finalizers/1","value":"endstate.dev/machine-set"},)"
                                          R"({"op":"remove","path":"/metadata/finalizers/1"}])");
  set.metadata.finalizers = {"other/one"};
  const auto add = add_finalizer(set);
  CHECK(encode_body(add) == R"({"metadata":{"finalizers":["other/one","endstate.dev/machine-set"]}})");
  CHECK(add.resource_version == set.metadata.resource_version);
  set.metadata.annotations.set(api::annotation::promote, "x/y");
  CHECK(as_sent(remove_annotation(set, api::annotation::promote)) ==
        R"([{"op":"test","path":"/metadata/uid","value":"set-uid"},)"
        R"({"op":"test","path":"/metadata/annotations/endstate.dev~1promote","value":"x/y"},)"
        R"({"op":"remove","path":"/metadata/annotations/endstate.dev~1promote"}])");
}

TEST_CASE("which machines are deleted first when a set shrinks", "[machine_set]") {
  auto scene = settled(0, "v1");
  edit_template(scene, "v2");
  const auto add = [&](std::string_view name, std::string_view version, int age) -> api::Machine& {
    scene.machines.push_back(machine_of(scene.set, name, version, epoch - seconds(age)));
    return scene.machines.back();
  };
  scene.machines.reserve(10);
  add("a-old-revision", "v1", 10);
  add("b-newer", "v1", 5);
  add("c-canary", "v2", 1);
  set_ready(add("d-unhealthy", "v1", 50), api::ConditionStatus::false_, "NotReady", epoch);
  add("e-no-host", "v1", 60).status.host_ref.reset();
  add("f-asked", "v1", 100).metadata.annotations.set(api::annotation::delete_machine, "");
  add("g-kept", "v1", 0).metadata.annotations.set(api::annotation::delete_protection, "Always");
  set_ready(add("h-unhealthy-canary", "v2", 1), api::ConditionStatus::unknown, "AgentSilent", epoch);
  const auto s = scene.snapshot();
  const auto revisions = plan_revisions(s);
  const auto facts = judge(s, revisions);
  RolloutPlan rollout;
  rollout.direction = RolloutPlan::Direction::forward;
  rollout.current = revision_for("v1");
  const auto names = [&] {
    std::vector<std::string> out;
    for (const auto* f : delete_order(facts, revisions, rollout)) out.push_back(f->machine->metadata.name.str());
    return out;
  };
  CHECK(names() ==
        std::vector<std::string>{"f-asked", "e-no-host", "d-unhealthy", "b-newer", "a-old-revision", "h-unhealthy-canary", "c-canary"});
  rollout.direction = RolloutPlan::Direction::rollback;  // machines of the rejected revision go before healthy ones
  rollout.rejected.push_back({.revision = revision_for("v2"), .step = {}, .reason = {}, .message = {}});
  CHECK(names() ==
        std::vector<std::string>{"f-asked", "e-no-host", "h-unhealthy-canary", "d-unhealthy", "c-canary", "b-newer", "a-old-revision"});
}

TEST_CASE("an edit of the hostSelector is no rollout, and reaches only machines without a host", "[machine_set]") {
  auto scene = settled(3, "v1");
  const auto revision = scene.set.status.update_revision;
  scene.set.spec.template_.spec.host_selector = api::LabelSelector{.match_labels = {{"gpu", "true"}}};
  auto p = scene.pass();
  CHECK(p.plan.actions.empty());
  CHECK(scene.set.status.update_revision == revision);

  auto& waiting = scene.machines[1];
  waiting.status = {};
  waiting.spec.host_selector = api::LabelSelector{.match_labels = {{"gpuu", "true"}}};
  p = scene.pass();
  REQUIRE(p.plan.actions.size() == 1);
  CHECK(p.plan.actions[0].name == waiting.metadata.name);
  CHECK_THAT(as_sent(p.plan.actions[0]),
             Catch::Contains(R"({"op":"add","path":"/spec/hostSelector","value":{"matchLabels":{"gpu":"true"}}})"));

  CHECK_THAT(as_sent(create_machine(scene.set, scene.revisions[0], "m")),
             Catch::Contains(R"("hostSelector":{"matchLabels":{"gpu":"true"}})"));
  CHECK_THAT(as_sent(edit_machine(scene.set, waiting, nullptr, scene.revisions[0], false, false, "why")), !Catch::Contains("hostSelector"));
}

TEST_CASE("what follows from the same lists is computed once, and many different lists are no burden", "[machine_set]") {
  const std::vector<std::vector<int>> lists(20, std::vector{1});
  endstate::OncePerLists<int, 2> once;
  int computed = 0;
  const auto of = [&](std::size_t a, std::size_t b) { return once([&] { return ++computed; }, lists[a], lists[b]); };
  CHECK(of(0, 1) == 1);
  CHECK(of(1, 0) == 2);
  CHECK(of(0, 1) == 1);
  for (std::size_t i = 2; i < lists.size(); ++i) of(0, i);
  CHECK(of(0, 1) == 21);
}
