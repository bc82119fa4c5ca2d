// Tests that a person's word reaches a machine at once, whatever it is doing: a pause, an abort, another timeout, other labels.
#include <catch2/catch.hpp>

#include "controllers/machine/loop/testing.hpp"
#include "controllers/machine/pass.hpp"

using namespace endstate;
using namespace endstate::machine;
using namespace std::chrono_literals;
using reconcile::resource_of;

namespace {

struct WordWorld : ProtectedWorld {
  WordWorld() {
    must({.verb = reconcile::Verb::create,
          .resource = &resource_of<api::MachineSet>,
          .name_space = "default",
          .body = R"({"apiVersion":"endstate.dev/v1alpha1","kind":"MachineSet","metadata":{"name":"s"},"spec":{"clusterName":"c"}})"});
    own("m1");
  }
  void own(const std::string& name) {
    patch(
        resource_of<api::Machine>, "default", name, "",
        R"({"metadata":{"ownerReferences":[{"apiVersion":"endstate.dev/v1alpha1","kind":"MachineSet","name":"s","controller":true,"uid":")" +
            get<api::MachineSet>("s")->metadata.uid.str() + "\"}]}}");
  }
  void edit_set(const std::string& body) { patch(resource_of<api::MachineSet>, "default", "s", "", body); }
  void edit(const std::string& spec) { patch(resource_of<api::Machine>, "default", "m1", "", R"({"spec":)" + spec + "}"); }
  void pause(std::string_view kind, bool on) {
    const std::string body = on ? R"({"spec":{"paused":true}})" : R"({"spec":{"paused":null}})";
    if (kind == "MachineSet") edit_set(body);
    if (kind == "Cluster") patch(resource_of<api::Cluster>, "default", "c", "", body);
    if (kind == "Machine") patch(resource_of<api::Machine>, "default", "m1", "", body);
  }
  void refuse(std::string_view operation, std::chrono::seconds time = 1h) {
    guard = [operation, time](const reconcile::PermitRequest& r) -> reconcile::Verdict {
      if (r.operation != operation) return reconcile::Granted{r.id()};
      return reconcile::Refused{.kind = "ChangeBudget", .name = "b", .reason = "WindowFull", .message = "full", .retry_after = time};
    };
  }
  void wait(std::chrono::seconds time) {
    for (; time > 0s; time -= 10s) step(10s);
  }
  std::string blocked(const std::string& name = "m1") const {
    const auto machine = m(name);
    return machine->status.blocked_by ? machine->status.blocked_by->kind.str() + "/" + machine->status.blocked_by->reason.str() : "";
  }
  bool is_untouched() const { return m("m1") && assignment_of("m1")->metadata.generation == 1; }
};

}  // namespace

TEST_CASE_METHOD(WordWorld, "a pause holds a machine that has its permit but no lock", "[machine]") {
  const std::string kind = GENERATE("MachineSet", "Cluster", "Machine");
  const bool deletes = GENERATE(false, true);
  protects = false;
  if (deletes)
    remove("m1");
  else
    update("m1", "k-2", "rev2");
  pass("m1", 0);
  REQUIRE(granted.size() == 1);
  pause(kind, true);
  steps(20);
  REQUIRE(is_untouched());
  CHECK_FALSE(m("m1")->status.operation);
  CHECK(get<Pod>("db"));
  CHECK(condition("m1", "Reconciling").starts_with("True"));
  if (kind == "MachineSet") CHECK(blocked() == "MachineSet/Paused");
  pause(kind, false);
  CHECK(settle([&] { return deletes ? !m("m1") : running("m1", "rev2"); }, 40));
}

TEST_CASE_METHOD(WordWorld, "a new machine of a paused set claims no host", "[machine]") {
  host("h2");
  machine("m2", "k-1", "rev1");
  own("m2");
  pause("MachineSet", true);
  steps(10);
  CHECK(blocked("m2") == "MachineSet/Paused");
  CHECK_FALSE(get<api::Host>("h2")->spec.consumer_ref);
  pause("MachineSet", false);
  CHECK(settle([&] { return running("m2", "rev1"); }, 10));
}

TEST_CASE_METHOD(WordWorld, "a pause or an abort of the set ends a drain before the host is changed, and opens the Node", "[machine]") {
  update("m1", "k-2", "rev2");
  steps(8);
  REQUIRE(is_cordoned());
  edit_set(GENERATE(R"({"spec":{"paused":true}})", R"({"metadata":{"annotations":{"endstate.dev/reject":"rev2"}}})"));
  protects = false;
  steps(10);
  CHECK(is_untouched());
  CHECK(running("m1", "rev1"));
  CHECK(m("m1")->status.last_operation->result == api::OperationResult::superseded);
  CHECK_FALSE(is_cordoned());
  CHECK(get<Pod>("db"));
  edit_set(R"({"metadata":{"annotations":null},"spec":{"paused":null}})");
  CHECK(settle([&] { return running("m1", "rev2"); }, 30));
}

TEST_CASE_METHOD(WordWorld, "the time under a pause ends no wait of a deletion", "[machine]") {
  const std::string kind = GENERATE("MachineSet", "Cluster", "Machine");
  edit(R"({"onDrainTimeout":"Continue","deletion":{"nodeDrainTimeoutSeconds":60,"nodeVolumeDetachTimeoutSeconds":60}})");
  SECTION("for pods") {}
  SECTION("for volumes") {
    protects = false;
    must({.verb = reconcile::Verb::create,
          .resource = &resource_of<Attachment>,
          .body = R"({"apiVersion":"storage.k8s.io/v1","kind":"VolumeAttachment","metadata":{"name":"v"},"spec":{"nodeName":"h1"}})"});
  }
  remove("m1");
  steps(30);
  pause(kind, true);
  wait(150s);
  REQUIRE(is_untouched());
  pause(kind, false);
  steps(15);
  REQUIRE(is_untouched());
  CHECK(settle([&] { return !m("m1"); }, 40));
}

TEST_CASE_METHOD(WordWorld, "a creation that is paused before its status is written isn't late afterwards", "[machine]") {
  host("h2");
  hosts_state["h2"].node_ready = false;
  machine("m2", "k-1", "rev1");
  annotate("m2", "endstate.dev/operation-timeout-seconds", "\"60\"");
  step();
  pause("Cluster", true);
  wait(150s);
  CHECK(condition("m2", "Ready") == "False/Paused");
  pause("Cluster", false);
  steps(40);
  CHECK_FALSE(m("m2")->status.last_operation);
  CHECK(settle([&] { return m("m2")->status.phase == api::MachinePhase::failed; }, 30));
}

TEST_CASE_METHOD(WordWorld, "a running drain has the timeout that the spec has now", "[machine]") {
  const bool deletes = GENERATE(false, true);
  annotate("m1", "endstate.dev/operation-timeout-seconds", "\"60\"");
  edit(R"({"onDrainTimeout":"Continue","deletion":{"nodeDrainTimeoutSeconds":45}})");
  if (deletes)
    remove("m1");
  else
    update("m1", "k-2", "rev2");
  steps(10);
  edit(R"({"deletion":{"nodeDrainTimeoutSeconds":3600}})");
  steps(2);
  SECTION("longer") { wait(200s); }
  SECTION("and then left out, which doesn't bring back the default") {
    edit(R"({"deletion":null})");
    wait(700s);
  }
  REQUIRE(is_untouched());
  REQUIRE(m("m1")->status.operation);
  edit(R"({"deletion":{"nodeDrainTimeoutSeconds":30}})");  // the update still has its own 60 s
  CHECK(settle([&] { return deletes ? !m("m1") : running("m1", "rev2"); }, 20));
}

TEST_CASE_METHOD(WordWorld, "a running update has the timeout that its set has now", "[machine]") {
  package("k-3", "None");
  edit_set(R"({"spec":{"rollout":{"machineTimeoutSeconds":60}}})");
  hosts_state["h1"].node_ready = false;
  update("m1", "k-3", "rev3");
  steps(10);
  const auto before = get<api::MachineSet>("s");
  edit_set(R"({"spec":{"rollout":{"machineTimeoutSeconds":900}}})");
  std::vector<std::string> woken;
  for (const auto& source : loop->sources())
    if (source.kind == &reconcile::kind_of<api::MachineSet>)
      source.keys(view, "", before.get(), get<api::MachineSet>("s").get(), [&](const reconcile::Key& key) { woken.push_back(key.str()); });
  CHECK(woken == std::vector<std::string>{"default/m1"});
  steps(120);
  const auto running_one = m("m1");
  REQUIRE(running_one->status.operation);
  CHECK(running_one->status.operation->deadline - running_one->status.operation->start_time == 900s);
  edit_set(R"({"spec":{"rollout":{"machineTimeoutSeconds":100}}})");
  step();
  CHECK(m("m1")->status.last_operation->reason == "MachineTimedOut");
}

TEST_CASE_METHOD(WordWorld, "the refusal of an update doesn't delay a rollback or a deletion", "[machine]") {
  refuse("MachineUpdate");
  protects = false;
  update("m1", "k-2", "rev2");
  steps(5);
  REQUIRE(blocked() == "ChangeBudget/WindowFull");
  SECTION("a rollback") {
    annotate("m1", "endstate.dev/rollback-to", "\"rev2\"");
    CHECK(settle([&] { return running("m1", "rev2"); }, 20));
  }
  SECTION("a deletion") {
    remove("m1");
    CHECK(settle([&] { return !m("m1"); }, 20));
  }
}

TEST_CASE_METHOD(WordWorld, "labels and taints reach the Node whatever its machine does", "[machine]") {
  SECTION("it waits for a permit") {
    refuse("MachineUpdate");
    update("m1", "k-2", "rev2");
  }
  SECTION("it waits for its set") {
    pause("MachineSet", true);
    update("m1", "k-2", "rev2");
  }
  SECTION("it is drained") { update("m1", "k-2", "rev2"); }
  SECTION("it has failed") {
    protects = false;
    hosts_state["h1"].fails["k-2"] = "ProbeFailed";
    update("m1", "k-2", "rev2");
  }
  SECTION("its Node isn't Ready") { hosts_state["h1"].node_ready = false; }
  SECTION("it is being deleted") { remove("m1"); }
  steps(10);
  const auto generation = assignment_of("m1")->metadata.generation;
  const auto waits_for = blocked();
  edit(R"({"labels":{"team":"db"},"taints":[{"key":"db","effect":"NoSchedule"}]})");
  steps(4);
  CHECK(node()->metadata.labels.get("team") == "db");
  CHECK(has_taint(*node(), "db"));
  edit(R"({"labels":null,"taints":null})");
  steps(4);
  CHECK_FALSE(node()->metadata.labels.has("team"));
  CHECK_FALSE(has_taint(*node(), "db"));
  CHECK(assignment_of("m1")->metadata.generation == generation);
  CHECK(blocked() == waits_for);
}

TEST_CASE_METHOD(WordWorld, "a label that comes with a package reaches the Node when that is installed", "[machine]") {
  update("m1", "k-2", "rev2");
  patch(resource_of<api::Machine>, "default", "m1", "",
        R"({"metadata":{"annotations":{"endstate.dev/labels-with-revision":"driver"}},"spec":{"labels":{"driver":"2","team":"db"}}})");
  steps(10);
  CHECK(node()->metadata.labels.has("team"));
  CHECK_FALSE(node()->metadata.labels.has("driver"));
  protects = false;
  wait(120s);
  CHECK(node()->metadata.labels.get("driver") == "2");
}

TEST_CASE_METHOD(WordWorld, "labels don't wait while a budget refuses a taint that closes the Node", "[machine]") {
  refuse("CloseScheduling");
  edit(R"({"labels":{"team":"db"},"taints":[{"key":"db","effect":"NoExecute"}]})");
  steps(5);
  CHECK(node()->metadata.labels.get("team") == "db");
  CHECK_FALSE(has_taint(*node(), "db"));
}

TEST_CASE_METHOD(WordWorld, "a revision that changes nothing on the host costs one write and no permit", "[machine]") {
  update("m1", "k-1", "rev1b");
  steps(3);
  CHECK(running("m1", "rev1b"));
  CHECK(granted.empty());
  CHECK(write_kinds == std::map<std::string, int>{{"apply machines/status", 1}});
  SECTION("an update that is taken back during its drain returns to it") {
    update("m1", "k-2", "rev2");
    steps(5);
    update("m1", "k-1", "rev1b");
    CHECK(settle([&] { return running("m1", "rev1b"); }, 5));
    CHECK(is_untouched());
  }
  SECTION("the set may reject the name that the assignment still has") {
    patch(resource_of<api::MachineSet>, "default", "s", "status", R"({"status":{"rejectedRevisions":[{"revision":"rev1"}]}})");
    update("m1", "k-2", "rev2");
    step();
    REQUIRE(granted.size() == 1);
    CHECK(granted[0].operation == "MachineUpdate");
  }
}

TEST_CASE_METHOD(WordWorld, "a retry drains the Node, and then gives the host a new grant", "[machine]") {
  protects = false;
  hosts_state["h1"].fails["k-2"] = "ProbeFailed";
  update("m1", "k-2", "rev2");
  REQUIRE(settle([&] { return m("m1")->status.phase == api::MachinePhase::failed; }, 20));
  annotate("m1", "endstate.dev/retry", "\"rev2\"");
  steps(10);
  REQUIRE(granted.size() == 2);
  CHECK(assignment_of("m1")->spec.grant_id == granted.back().id());
}

TEST_CASE_METHOD(WordWorld, "a machine that a budget refuses again gets a pass in which it can report what is new", "[machine]") {
  refuse("MachineUpdate", 20s);
  update("m1", "k-2", "rev2");
  steps(5);
  REQUIRE(blocked() == "ChangeBudget/WindowFull");
  const bool is_edited = GENERATE(true, false);
  if (is_edited)
    edit(R"({"deletion":{"nodeDrainTimeoutSeconds":77}})");
  else
    patch(resource_of<Node>, "", "h1", "", R"({"spec":{"unschedulable":true}})");
  const auto stored = m("m1")->status;
  world.run_for(21s);
  pass("m1");
  REQUIRE(last_plan.permit);
  REQUIRE(m("m1")->status == stored);
  REQUIRE((m("m1")->status.observed_generation != m("m1")->metadata.generation) == is_edited);
  CHECK(last_plan.again == 200ms);
  pass("m1");
  CHECK_FALSE(last_plan.permit);
}

TEST_CASE_METHOD(WordWorld, "a pause holds the update by which a host that a restore has left in doubt gets all again", "[machine]") {
  pause("MachineSet", true);
  patch(resource_of<api::Machine>, "default", "m1", "status",
        R"({"status":{"assignmentSequence":4000000000,"lastOperation":{"type":"Update","result":"Superseded"}}})");
  wait(60s);
  CHECK(blocked() == "MachineSet/Paused");
  CHECK_FALSE(m("m1")->status.operation);
  pause("MachineSet", false);
  CHECK(settle([&] { return m("m1")->status.operation.has_value(); }, 30));
}
