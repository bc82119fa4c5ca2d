// Tests that nothing on a host changes because a status, a field or a HostAssignment is lost, or is restored from a backup.
#include <catch2/catch.hpp>

#include "controllers/machine/loop/testing.hpp"
#include "controllers/machine/pass.hpp"
#include "controllers/model/verdict.hpp"

using namespace endstate;
using namespace endstate::machine;
using namespace std::chrono_literals;
using reconcile::encode, reconcile::resource_of, reconcile::Verb;

namespace {

struct RestoreWorld : ProtectedWorld {
  void delete_assignment() { must({.verb = Verb::remove, .resource = &resource_of<api::HostAssignment>, .name = host_uid()}); }
  void replace(const char* part, const std::string& value) {
    must({.verb = Verb::json_patch,
          .resource = &resource_of<api::HostAssignment>,
          .name = host_uid(),
          .subresource = std::string(part) == "status" ? "status" : "",
          .body = R"([{"op":"add","path":"/)" + std::string(part) + R"(","value":)" + value + "}]"});
  }
  // Brings an earlier assignment back. If the agent `reports`, it says what it keeps instead.
  void bring_back(const api::HostAssignment& earlier, bool reports) {
    const auto later = stored();
    auto status = reports ? later->status : earlier.status;
    if (reports) status.kept = {.sequence = *later->spec.sequence, .machine_uid = later->spec.machine_uid};
    replace("spec", encode(earlier.spec));
    replace("status", encode(status));
  }
  void update_to_rev2() {
    protects = false;
    update("m1", "k-2", "rev2");
    REQUIRE(settle([&] { return running("m1", "rev2"); }, 30));
    pod("h1", "web");
    granted.clear();
    write_kinds.clear();
  }
  void refuse_updates() {
    guard = [](const reconcile::PermitRequest& r) -> reconcile::Verdict {
      if (r.operation != "MachineUpdate") return reconcile::Granted{r.id()};
      return reconcile::Refused{.kind = "ChangeBudget", .name = "b", .reason = "WindowFull", .message = "full", .retry_after = 2s};
    };
  }
  std::string host_uid() const { return get<api::Host>("h1")->metadata.uid.str(); }
  Ref<api::HostAssignment> stored() const { return get<api::HostAssignment>(host_uid()); }
  std::string assigned() const { return stored() && !stored()->spec.packages.empty() ? stored()->spec.packages[0].version.name.str() : ""; }
};

}  // namespace

TEST_CASE_METHOD(RestoreWorld, "a Machine whose status is lost finds its Host, Node and revision again, and touches nothing", "[machine]") {
  host("h2");
  patch(resource_of<api::Machine>, "default", "m1", "", R"({"spec":{"labels":{"team":"db"}}})");
  update_to_rev2();
  for (int i = 0; i < 30; ++i) step(100s);  // longer than a creation may take
  steps(200);
  std::string ready = "True/Ready";
  SECTION("it is well") {}
  SECTION("its Node isn't Ready at that moment") {
    hosts_state["h1"].node_ready = false;
    ready = "False/NodeUnhealthy";
  }
  SECTION("its Node is older than its assignment") {
    delete_assignment();
    steps(5);
  }
  SECTION("an update waits") {
    refuse_updates();
    update("m1", "k-1", "rev3");
  }
  granted.clear();
  write_kinds.clear();
  patch(resource_of<api::Machine>, "default", "m1", "status", R"({"status":null})");
  steps(10);
  const auto found = m("m1");
  CHECK(found->status.phase == api::MachinePhase::running);
  CHECK(found->status.revision == "rev2");
  CHECK(found->status.host_ref == api::UidRef{"h1", Text(host_uid())});
  CHECK(found->status.node_ref == api::UidRef{"h1", node()->metadata.uid});
  CHECK(condition("m1", "Ready") == ready);
  CHECK(condition("m1", "Stalled") == "False/NotStalled");
  CHECK(granted.empty());
  write_kinds.erase("apply machines/status");
  CHECK(write_kinds.empty());
}

TEST_CASE_METHOD(RestoreWorld, "an assignment that is deleted or restored is written again with what the host has", "[machine]") {
  auto earlier = *stored();
  earlier.spec.requests = {{.id = "q1", .type = api::RequestType::reboot}};
  update_to_rev2();
  const auto followed = stored()->spec.sequence;
  CHECK(followed > earlier.spec.sequence);
  const bool update_waits = GENERATE(false, true);
  if (update_waits) {
    package("k-3", "Drain");
    refuse_updates();
    update("m1", "k-3", "rev3");
    steps(5);
  }
  SECTION("deleted") { delete_assignment(); }
  SECTION("restored, before the agent has reported") { bring_back(earlier, false); }
  SECTION("restored, and only the agent knows it") {
    bring_back(earlier, true);
    patch(resource_of<api::Machine>, "default", "m1", "status", R"({"status":{"assignmentSequence":null}})");
  }
  for (int i = 0; i < 4; ++i) {  // the host doesn't act meanwhile
    pass("m1");
    world.run_for(1s);
  }
  REQUIRE(assigned() == "k-2");
  CHECK(stored()->spec.revision == "rev2");
  CHECK(stored()->spec.requests.empty());
  CHECK(stored()->spec.sequence > followed);
  REQUIRE(granted.size() == 1);
  CHECK(granted[0].operation == "MachineCreate");
  steps(10);
  CHECK(running("m1", "rev2"));
  CHECK(assigned() == "k-2");
  CHECK(get<Pod>("web"));
  CHECK(write_kinds["patch nodes"] == 0);
  CHECK(write_kinds["create hostassignments"] + write_kinds["update hostassignments"] == 1);
}

TEST_CASE_METHOD(RestoreWorld, "a deleted assignment whose versions are gone gets a number that the agent ignores", "[machine]") {
  refuse_updates();
  update("m1", "k-2", "rev2");
  steps(5);
  must({.verb = Verb::remove, .resource = &resource_of<api::MachinePackageVersion>, .name = "k-1"});
  delete_assignment();
  steps(3);
  REQUIRE(stored());
  CHECK(stored()->spec.sequence == 0);
}

TEST_CASE_METHOD(RestoreWorld, "a Machine that has lost its status and its Node still counts as unavailable", "[machine]") {
  steps(200);
  must({.verb = Verb::remove, .resource = &resource_of<reconcile::Node>, .name = "h1"});
  patch(resource_of<api::Machine>, "default", "m1", "status", R"({"status":null})");
  pass("m1");
  CHECK(m("m1")->status.node_ref == api::UidRef{"h1", {}});
  CHECK(verdict_of(*m("m1")).is_unavailable());
  steps(10);
  INFO(encode(m("m1")->status));
  REQUIRE(running("m1", "rev1"));
  CHECK(m("m1")->status.node_ref == api::UidRef{"h1", node()->metadata.uid});
}

TEST_CASE_METHOD(RestoreWorld, "a Node is closed and opened by its gates although its update waits", "[machine]") {
  const bool is_deleted = GENERATE(false, true);
  refuse_updates();
  update("m1", "k-2", "rev2");
  steps(3);
  hosts_state["h1"].node_ready = is_deleted;
  steps(40);
  REQUIRE(node()->spec.taints.empty() == is_deleted);
  if (is_deleted) must({.verb = Verb::remove, .resource = &resource_of<reconcile::Node>, .name = "h1"});
  hosts_state["h1"].node_ready = true;
  steps(10);
  CHECK(running("m1", "rev1"));
  CHECK(node()->spec.taints.empty());
  CHECK(m("m1")->status.node_ref == api::UidRef{"h1", node()->metadata.uid});
}

TEST_CASE_METHOD(RestoreWorld, "a host that was at work when its status was lost is asked what it has", "[machine]") {
  patch(resource_of<api::Machine>, "default", "m1", "", R"({"spec":{"paused":true}})");
  steps(3);
  delete_assignment();
  auto packages = m("m1")->status.packages;
  packages.at(0).state = api::PackageState::unknown;
  patch(resource_of<api::Machine>, "default", "m1", "status",
        R"({"status":{"revision":null,"lastOperation":null,"packages":[)" + reconcile::encode(packages[0]) + "]}}");
  patch(resource_of<api::Machine>, "default", "m1", "", R"({"spec":{"paused":null}})");
  for (int i = 0; i < 4 && !stored(); ++i) pass("m1");
  REQUIRE(stored());
  CHECK(stored()->spec.sequence == 0);
}

TEST_CASE_METHOD(RestoreWorld, "a restored assignment of a Machine that is gone is replaced, and wipes nothing", "[machine]") {
  auto earlier = *stored();
  earlier.spec.state = GENERATE(api::AssignmentState::active, api::AssignmentState::released);
  protects = false;
  remove("m1");
  REQUIRE(settle([&] { return !m("m1"); }, 40));
  machine("m1", "k-2", "rev2");
  REQUIRE(settle([&] { return running("m1", "rev2"); }, 20));
  const auto followed = stored()->spec.sequence;
  CHECK(followed > earlier.spec.sequence);
  bring_back(earlier, true);
  for (int i = 0; i < 4; ++i) pass("m1");
  REQUIRE(assigned() == "k-2");
  CHECK(stored()->spec.state == api::AssignmentState::active);
  CHECK(stored()->spec.machine_uid == m("m1")->metadata.uid);
  CHECK(stored()->spec.sequence > followed);
  CHECK(settle([&] { return running("m1", "rev2"); }, 10));
}

TEST_CASE_METHOD(RestoreWorld, "a Node that has registered again is its Machine's, also if the assignment is made after it", "[machine]") {
  must({.verb = Verb::remove, .resource = &resource_of<Node>, .name = "h1"});
  hosts();
  REQUIRE(node());
  world.run_for(5s);
  delete_assignment();
  steps(10);
  CHECK(running("m1", "rev1"));
  CHECK(m("m1")->status.node_ref->uid == node()->metadata.uid);
}

TEST_CASE_METHOD(RestoreWorld, "a Node that has just registered stays its new Machine's if the assignment is deleted", "[machine]") {
  protects = false;
  remove("m1");
  REQUIRE(settle([&] { return !m("m1"); }, 40));
  machine("m2", "k-1", "rev1");
  for (int i = 0; i < 6 && !stored(); ++i) pass("m2");
  for (int i = 0; i < 6 && !node(); ++i) hosts();
  REQUIRE(node());
  world.run_for(5s);
  delete_assignment();
  CHECK(settle([&] { return running("m2", "rev1"); }, 20));
}

TEST_CASE_METHOD(RestoreWorld, "a Machine without a Host names the free one that a restored assignment blocks", "[machine]") {
  auto earlier = *stored();
  protects = false;
  remove("m1");
  REQUIRE(settle([&] { return !m("m1"); }, 40));
  earlier.metadata.resource_version = earlier.metadata.uid = {};
  earlier.metadata.annotations.erase(api::annotation::machine);
  must({.verb = Verb::create, .resource = &resource_of<api::HostAssignment>, .body = encode(earlier)});
  machine("m2", "k-1", "rev1");
  steps(10);
  REQUIRE(m("m2")->status.blocked_by);
  CHECK_THAT(m("m2")->status.blocked_by->message.str(), Catch::Contains("delete the HostAssignment " + host_uid()));
}

TEST_CASE_METHOD(RestoreWorld, "a creation that a restore blocks gives its grant back, is Stalled, and goes on when the way is free",
                 "[machine]") {
  auto earlier = *stored();
  protects = false;
  remove("m1");
  REQUIRE(settle([&] { return !m("m1"); }, 40));
  machine("m2", "k-1", "rev1");
  for (int i = 0; i < 6 && !stored(); ++i) pass("m2");  // the host doesn't act meanwhile
  REQUIRE(stored());
  const auto grant = stored()->spec.grant_id;
  delete_assignment();
  const bool by_node = GENERATE(false, true);
  earlier.metadata.resource_version = earlier.metadata.uid = {};
  earlier.metadata.annotations.erase(api::annotation::machine);
  if (by_node)
    must({.verb = Verb::create, .resource = &resource_of<Node>, .body = R"({"metadata":{"name":"h1"},"spec":{}})"});
  else
    must({.verb = Verb::create, .resource = &resource_of<api::HostAssignment>, .body = encode(earlier)});
  const auto wait = [&](std::chrono::seconds each) {
    for (int i = 0; i < 20; ++i) {
      world.run_for(each);
      pass("m2");
    }
  };
  wait(1s);
  CHECK_FALSE(m("m2")->status.operation);
  REQUIRE(m("m2")->status.last_operation);
  CHECK(m("m2")->status.last_operation->id == grant);
  CHECK(condition("m2", "Stalled") == "False/NotStalled");
  wait(100s);
  CHECK(condition("m2", "Stalled") == (by_node ? "True/NodeNameTaken" : "True/HostNotClaimable"));
  if (by_node) {
    must({.verb = Verb::remove, .resource = &resource_of<Node>, .name = "h1"});
  } else {
    CHECK_THAT(m("m2")->status.blocked_by->message.str(), Catch::Contains("delete the HostAssignment " + host_uid()));
    delete_assignment();
  }
  REQUIRE(settle([&] { return running("m2", "rev1"); }, 60));
  CHECK_FALSE(stored()->spec.grant_id == grant);
}

TEST_CASE_METHOD(RestoreWorld, "an assignment of an older version isn't written because it has no sequence", "[machine]") {
  patch(resource_of<api::HostAssignment>, "", host_uid(), "", R"({"spec":{"sequence":null}})");
  patch(resource_of<api::Machine>, "default", "m1", "status", R"({"status":{"assignmentSequence":null}})");
  steps(20);
  CHECK(writes == 0);
}

TEST_CASE_METHOD(RestoreWorld, "a Machine whose packages are left out keeps them, and says so", "[machine]") {
  update("m1", "", "rev0");
  if (GENERATE(false, true)) {
    steps(10);
    delete_assignment();
  }
  steps(10);
  CHECK(condition("m1", "Stalled") == "True/InvalidSpec");
  CHECK((!stored() || assigned() == "k-1"));
  CHECK(granted.empty());
  update("m1", "k-1", "rev1");
  CHECK(settle([&] { return running("m1", "rev1") && assigned() == "k-1"; }, 10));
}

TEST_CASE_METHOD(RestoreWorld, "a Machine that Velero has restored with a new uid takes no second host, and wipes none", "[machine]") {
  host("h2");
  patch(resource_of<api::Machine>, "default", "m1", "", R"({"metadata":{"finalizers":null}})");
  remove("m1");
  machine("m1", "k-1", "rev1");
  patch(resource_of<api::Machine>, "default", "m1", "", R"({"metadata":{"labels":{"velero.io/restore-name":"r"}}})");
  steps(10);
  CHECK_FALSE(get<api::Host>("h2")->spec.consumer_ref);
  CHECK_THAT(m("m1")->status.blocked_by->message.str(), Catch::Contains("Host h1 names this Machine by another uid"));
  remove("m1");
  steps(5);
  CHECK_FALSE(m("m1"));
  CHECK(stored()->metadata.generation == 1);
  CHECK(node());
  CHECK(granted.empty());
}

TEST_CASE_METHOD(RestoreWorld, "a second restore doesn't take a host back to what a backup says that it has", "[machine]") {
  auto earlier = *stored();
  update_to_rev2();
  const auto look = [&] {  // the host doesn't act meanwhile
    for (int i = 0; i < 4; ++i, world.run_for(30s)) pass("m1");
  };
  SECTION("the agent hasn't reported since the first one") {
    bring_back(earlier, false);
    look();
    REQUIRE(assigned() == "k-2");
  }
  SECTION("the backup has the agent's report after an earlier one") {
    earlier.status.kept = {.sequence = *earlier.spec.sequence, .machine_uid = earlier.spec.machine_uid};
  }
  bring_back(earlier, false);
  look();
  CHECK(assigned() == "k-2");
  CHECK(stored()->spec.revision == "rev2");
}
