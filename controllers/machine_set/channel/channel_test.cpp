#include "controllers/machine_set/channel/channel.hpp"

#include <catch2/catch.hpp>

#include "controllers/machine_set/testing.hpp"
#include "controllers/model/consent.hpp"
#include "controllers/model/turn.hpp"

using namespace endstate;
using namespace endstate::machine_set;
using namespace endstate::machine_set::testing;

namespace {

// A set with the slot kubelet from the channel, whose Cluster has no turn yet.
struct Follower {
  Scene scene;
  api::Cluster cluster{.spec = {.channel_ref = api::NameRef{"stable"}}};
  api::ReleaseChannel channel{};

  explicit Follower(Scene given) : scene(std::move(given)) {
    scene.set.spec.template_.spec.packages = {{.name = "kubelet", .from_channel = true}};
  }
  api::ChannelTurn& give(std::string_view version) {
    if (std::ranges::count(scene.revisions, revision_for(version), &Revision::hash) == 0)
      scene.revisions.push_back(revision_of(template_of(version), std::ssize(scene.revisions) + 1));
    scene.now += seconds(10);
    channel.spec.release.packages = {{"kubelet", {version}}};
    return cluster.status.channel.emplace(
        api::ChannelTurn{.name = "stable", .release = {version, {}, {{"kubelet", {version}}}}, .start_time = scene.now});
  }
  MachineSetPlan pass() {
    auto s = scene.snapshot();
    follow_number(s, cluster, &channel);
    if (channel::follows(scene.set)) follow_channel(s, &cluster, &channel);
    auto p = plan_in_full(s);
    if (p.status) scene.set.status = *p.status;
    return p;
  }
  std::size_t edits() { return actions_of(pass(), reconcile::Verb::merge_patch, "Machine").size(); }
  const api::MachineSetStatus& status() const { return scene.set.status; }
};

// A set that has been edited from v1 to v2, for the number of its Cluster's turn.
struct Numbered : Follower {
  api::ChannelTurn& turn;

  Numbered() : Follower(settled(3, "v1")), turn(give("v2")) {
    turn.kubernetes_version = {"v1.2.0", "v1.1.0"};
    edit_for("v1.2.0", "v2");
  }
  void edit_for(std::string_view number, std::string_view version) {
    scene.set.metadata.annotations.set(api::annotation::followed_version, number);
    scene.set.spec.template_ = template_of(version);
  }
  void take_back() {
    turn.rollback = true;
    turn.kubernetes_version = {"v1.1.0", "v1.1.0"};
  }
};

}  // namespace

TEST_CASE("fromChannel has the revision of the version that it stands for, so subscribing touches no machine", "[machine_set][channel]") {
  Follower f(settled(3, "v1"));
  const bool has_turn = GENERATE(true, false);
  if (has_turn) f.give("v1");
  const auto p = f.pass();
  CHECK(p.plan.actions.empty());
  CHECK((f.status().update_revision == revision_for("v1") && f.status().channel->reached));
  CHECK(condition(p, "Subscribed")->reason == (has_turn ? "Subscribed" : "WaitingForChannel"));
  CHECK(condition(p, "Ready")->status == api::ConditionStatus::true_);
}

TEST_CASE("a set without a turn and without a status doesn't guess between the versions of its machines", "[machine_set][channel]") {
  Follower f(settled(3, "v1"));
  f.scene.machines[0] = machine_of(f.scene.set, "canary", "v2");
  f.scene.set.status = {};
  const auto p = f.pass();
  CHECK((p.plan.actions.empty() && f.status().current_revision.empty()));
  CHECK(condition(p, "Reconciling")->reason == "WaitingForChannel");
  f.cluster.spec.channel_ref.reset();
  CHECK(condition(f.pass(), "Stalled")->reason == "ChannelNotFound");
}

TEST_CASE("no further machine begins while the channel holds the set", "[machine_set][channel]") {
  Follower f(settled(3, "v1"));
  f.pass();
  auto& turn = f.give("v2");
  REQUIRE(f.edits() == 1);
  CHECK(f.status().history.back().field_manager == "ReleaseChannel/stable");
  SECTION("it is paused") { f.channel.spec.paused = true; }
  SECTION("the release has failed") { f.channel.status.history = {{.release = turn.release, .result = api::ChannelResult::failed}}; }
  SECTION("a later release has replaced it") { f.channel.spec.release.packages = {{"kubelet", {"v3"}}}; }
  SECTION("the cluster was skipped") { turn.result = api::TurnResult::skipped; }
  SECTION("the cluster has left") { f.cluster.spec.channel_ref.reset(); }
  CHECK(f.edits() == 0);
  CHECK((f.status().update_revision == revision_for("v2") && !f.status().channel->reached));
  auto edited = machine_of(f.scene.set, "edited", "v2");
  edited.status.revision = revision_for("v1");
  CHECK(withheld_by_set(f.scene.set, edited, api::OperationType::update));
}

TEST_CASE("a hold of the channel reaches a machine before its set has seen it", "[machine_set][channel]") {
  Follower f(settled(3, "v1"));
  f.pass();
  auto& turn = f.give("v2");
  f.pass();
  auto edited = machine_of(f.scene.set, "edited", "v2");
  edited.status.packages.clear();
  REQUIRE_FALSE(withheld_by_channel(f.cluster, &f.channel, f.scene.set, edited));
  SECTION("it is paused") { f.channel.spec.paused = true; }
  SECTION("the cluster was skipped") { turn.result = api::TurnResult::skipped; }
  CHECK(withheld_by_channel(f.cluster, &f.channel, f.scene.set, edited));
  edited.status.node_ref.reset();
  CHECK_FALSE(withheld_by_channel(f.cluster, &f.channel, f.scene.set, edited));
}

TEST_CASE("machines wait for a control plane that goes first, also the first ones of a set", "[machine_set][channel]") {
  Follower f(GENERATE(settled(3, "v1"), unborn(3, "v2")));
  f.cluster.spec.package_version = api::PackageVersionRef{.from_channel = true};
  auto& turn = f.give("v2");
  turn.release.control_plane = "new";
  f.channel.spec.release.control_plane = {{"new"}};
  turn.control_plane = api::ControlPlaneOrder::first;
  const auto p = f.pass();
  CHECK((p.plan.actions.empty() && condition(p, "Reconciling")->reason == "WaitingForControlPlane"));
  f.cluster.status.control_plane.package_version = "new";
  CHECK_FALSE(f.pass().plan.actions.empty());
}

TEST_CASE("a slot that the release lacks keeps its version, and the set says so", "[machine_set][channel]") {
  Follower f(settled(3, "v1"));
  f.give("v2").release.packages[0].name = "runtime";
  const auto p = f.pass();
  CHECK((f.status().update_revision == revision_for("v1") && condition(p, "Stalled")->reason == "NotInRelease"));
}

TEST_CASE("only a later turn lifts the rejection of the channel's versions", "[machine_set][channel]") {
  Follower f(settled(3, "v1"));
  f.give("v2");
  f.scene.set.status.rejected_revisions = {{.revision = revision_for("v2"), .time = f.scene.now}};
  CHECK(f.edits() == 0);
  f.give("v2");
  CHECK(f.edits() == 1);
  CHECK(f.status().rejected_revisions.empty());
}

TEST_CASE("no further machine gets a release's number while the channel holds it", "[machine_set][channel]") {
  Numbered f;
  REQUIRE(f.edits() == 1);
  CHECK(f.status().history.back().field_manager == "ReleaseChannel/stable");
  auto edited = machine_of(f.scene.set, "edited", "v2");
  edited.status.revision = revision_for("v1");
  edited.status.packages = {{.name = "kubelet"}};
  edited.status.packages[0].actual.emplace().name = template_of("v1").spec.packages[0].version_ref.name;
  REQUIRE_FALSE(withheld_by_channel(f.cluster, &f.channel, f.scene.set, edited));
  SECTION("it is paused") { f.channel.spec.paused = true; }
  SECTION("the release has failed") { f.channel.status.history = {{.release = f.turn.release, .result = api::ChannelResult::failed}}; }
  SECTION("it has failed in this Cluster") { f.turn.result = api::TurnResult::failed; }
  SECTION("it is taken back, and the set's edit is still to come") { f.take_back(); }
  CHECK(withheld_by_channel(f.cluster, &f.channel, f.scene.set, edited));
  CHECK(f.edits() == 0);
  CHECK(withheld_by_set(f.scene.set, edited, api::OperationType::update));
}

TEST_CASE("a hold of a number stops neither the way back nor a change that brings no version", "[machine_set][channel]") {
  Numbered f;
  f.channel.status.history = {{.release = f.turn.release, .result = api::ChannelResult::failed}};
  SECTION("all machines have the number, and the channel takes it back") {
    f.scene = settled(3, "v2");
    f.take_back();
    f.edit_for("v1.1.0", "v1");
    f.scene.revisions.push_back(revision_of(template_of("v1"), 2));
  }
  SECTION("a user adds a package") {
    f.scene.editor = Editor{"kubectl", f.scene.now};
    f.edit_for("v1.1.0", "v1");
    f.scene.set.spec.template_.spec.packages.push_back({"sysctl", {"own"}});
    f.scene.revisions.push_back(revision_of(f.scene.set.spec.template_, 3));
  }
  CHECK(f.edits() == 1);
  if (f.scene.editor) CHECK(f.status().history.back().field_manager == "kubectl");
}

TEST_CASE("only a later turn with that number lifts its rejection", "[machine_set][channel]") {
  Numbered f;
  f.scene.set.status.rejected_revisions = {{.revision = revision_for("v2"), .time = f.scene.now}};
  CHECK(f.edits() == 0);
  f.turn.start_time = f.scene.now += seconds(10);
  const bool is_rollback = GENERATE(false, true);
  if (is_rollback) f.take_back();
  f.pass();
  CHECK(f.status().rejected_revisions.size() == (is_rollback ? 1 : 0));
}
