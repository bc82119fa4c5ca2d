#include <catch2/catch.hpp>

#include "controllers/testing/fleet_scene.hpp"
#include "src/kubectl/release/fleet.hpp"
#include "src/kubectl/release/requests.hpp"
#include "src/kubectl/release/texts.hpp"

using namespace endstate;
using namespace endstate::kubectl;
using namespace endstate::channel::testing;
using Catch::Contains;
using What = WriteDecision::What;

namespace {

FleetScene gated() {
  auto f = released();
  f.spec().waves[1].approval = v1alpha1::WaveApproval{.before = true, .count = 2, .group = "sre"};
  f.release("1.33.2");
  f.wait(10s);
  return f;
}

}  // namespace

TEST_CASE("approve takes the gate that waits, and an early one only by its name", "[kubectl][release]") {
  auto f = gated();
  const auto approve = [&](ReleaseArgs args) { return args.verb = ReleaseVerb::approve, decide_gate(args, *f.s.channel, "bob"); };
  CHECK_THAT(approve({}).write.message, Contains("--wave prod approves the next one ahead of time"));
  CHECK(approve({.wave = "prod"}).write.what == What::write);
  CHECK(approve({.wave = "test"}).write.message == "wave test needs no approval");
  CHECK(approve({.wave = "prd"}).write.message == "there is no wave prd; there are: test, prod");
  CHECK(approve({.wave = "prod", .gate = "After"}).write.message == "wave prod has no gate After");
  f.finish_all();
  CHECK(progress_of(*f.s.channel).verdict == Progress::Verdict::waits);
  CHECK(approve({.release = "1.33.1"}).write.what == What::refused);
  const auto decision = approve({.comment = "fine"});
  CHECK_THAT(decision.write.body, Contains(R"("wave":"prod","gate":"Before","decision":"Approve","approvedBy":"bob","comment":"fine")"));
  CHECK(effect_of_decision(decision.spec, *f.s.channel).is == RequestEffect::Is::awaited);
  f.decide("bob", "prod");
  f.wait(10s);
  CHECK(effect_of_decision(decision.spec, *f.s.channel).why == "1 more of the group sre must approve");
  CHECK_THAT(waves_text(*f.s.channel, f.s.now), Contains("1 of 2 approvals by sre, before (bob)"));
  f.release("1.33.3");
  f.wait(10s);
  CHECK(effect_of_decision(decision.spec, *f.s.channel).is == RequestEffect::Is::missed);
}

TEST_CASE("undo restores the last complete release in the caller's name", "[kubectl][release]") {
  auto f = gated();
  const auto decision = decide_undo({}, *f.s.channel, "carol", {.of_template = "Flux"});
  CHECK_THAT(decision.body,
             Contains(R"({"id":"1.33.1","author":"carol","packages":[{"name":"kubelet","versionRef":{"name":"k-1.33.1"}}]})"));
  CHECK_THAT(decision.notes.at(0), Contains("revert the change in Git"));
  CHECK(decide_undo({.release = "1.33.2"}, *f.s.channel, "carol", {}).what == What::refused);
  CHECK(decide_undo({}, *released().s.channel, "carol", {}).what == What::refused);
  CHECK(restoring_release(*f.s.channel, {.release = {.id = "a", .cluster_class = "team"}}, "carol").class_ref.value().name == "team");
  const auto numbered =
      restoring_release(*f.s.channel, {.release = {.control_plane = "v1.33.1-a", .kubernetes_version = "v1.33.1"}}, "carol");
  CHECK((numbered.kubernetes_version == "v1.33.1" && !numbered.control_plane));
}

TEST_CASE("fleet counts what machines run, and no cell of its CSV is a formula", "[kubectl][release]") {
  auto f = gated();
  f.cluster("test-a").status.control_plane.version = "=HYPERLINK(\"x\",1)";
  const auto machine = [](const char* wanted, const char* has) {
    v1alpha1::Machine m{.metadata = {.name_space = "default", .labels = {{v1alpha1::label::revision, wanted}}},
                        .spec = {.cluster_name = "test-a", .packages = {{"kubelet", {std::string("k-") + wanted}}}}};
    m.status.revision = has;
    return std::make_shared<const v1alpha1::Machine>(std::move(m));
  };
  const auto fleet = fleet_of(f.s.clusters, f.s.sets, {machine("1", "1"), machine("2", "1"), machine("2", "2"), machine("2", "")});
  CHECK_THAT(fleet_table(fleet), Contains("Updating") && Contains("k-1 (2), k-2 (1), changing (1)"));
  CHECK_THAT(fleet_csv(fleet), Contains(R"x(default,test-a,"'=HYPERLINK(""x"",1)",,stable,test,1.33.2,Updating,kubelet,k-1,2)x"));
}
