// What the health of Hosts means for a Machine: which one it claims, and when its Node is opened.
#include "apis/v1alpha1/reasons/hardware.hpp"

#include <catch2/catch.hpp>

#include "controllers/machine/loop/testing.hpp"

using namespace endstate;
using namespace endstate::machine;
using reconcile::resource_of;

namespace {

struct Rack : TestWorld {
  ConditionStatus verdict = ConditionStatus::true_;
  std::string checked;  // not empty: the agent is still at this check

  Rack() {
    package("k-1");
    package("k-2", "Drain");
    on_report = [this](const api::Host&, const api::HostAssignment& a, api::HostAssignmentStatus& status) {
      const auto id = checked.empty() ? a.metadata.annotations.get(api::validation::annotation) : std::string_view(checked);
      reconcile::set_condition(status.conditions, {api::validation::condition, verdict, "Any", api::validation::about(id)}, {});
    };
  }
  void mark(const std::string& name, const std::string& type, const std::string& status = "True") {
    const auto list = type.empty() ? "" : R"({"type":")" + type + R"(","status":")" + status + R"(","reason":"Any","message":"a part"})";
    patch(resource_of<api::Host>, "default", name, "status", R"({"status":{"conditions":[)" + list + "]}}");
  }
  void steps(int count) {
    for (; count > 0; --count) step();
  }
  bool runs(const std::string& name, const std::string& revision = "rev1") {
    return settle([&] { return running(name, revision); }, 90);
  }
  std::string host_of(const std::string& name) const { return m(name)->status.host_ref.value_or(api::UidRef{}).name.str(); }
  std::string signs() const {
    std::string out;
    const auto machine = m("m1");
    for (const auto& sign : machine->status.signs) out += sign.type.str() + " ";
    return out;
  }
  void isolate_for_repair() {
    must({.verb = reconcile::Verb::create,
          .resource = &resource_of<api::Repair>,
          .name_space = "default",
          .body = R"({"metadata":{"name":"r"},"spec":{"clusterName":"c","subject":{"kind":"Machine","name":"m1","uid":")" +
                  m("m1")->metadata.uid.str() + R"("}}})"});
    patch(resource_of<api::Repair>, "default", "r", "status", R"({"status":{"phase":"Running","isolated":true}})");
    REQUIRE(settle([&] { return condition("m1", "Isolated") == "True/Repairing"; }, 30));
  }
  void end_repair() { patch(resource_of<api::Repair>, "default", "r", "status", R"({"status":{"phase":"Recovered","isolated":false}})"); }
};

}  // namespace

TEST_CASE_METHOD(Rack, "a doubtful Host is claimed last, and a broken one never", "[machine]") {
  for (const auto* name : {"h1", "h2", "h3", "h4"}) host(name, std::string("rack-") + name);
  mark("h1", GENERATE("RepeatedFailures", "HardwareDegraded"));
  mark("h2", "PartLost");
  mark("h3", "HardwareFailed");
  for (const auto& [name, wanted] : {std::pair{"m1", "h4"}, {"m2", "h1"}}) {
    machine(name, "k-1", "rev1");
    REQUIRE(runs(name));
    CHECK(host_of(name) == wanted);
  }
  machine("m3", "k-1", "rev1");
  steps(5);
  CHECK(condition("m3", "HostClaimed") == "False/NoFreeHost");
}

TEST_CASE_METHOD(Rack, "a claim that no agent sees moves to another Host, wherever the operator dies", "[machine]") {
  host("h1");
  hosts_state["h1"].alive = false;
  const bool is_pinned = GENERATE(false, true);
  machine("m1", "k-1", "rev1", is_pinned ? R"(,"hostName":"h1")" : "");
  steps(GENERATE(3, 60));
  host("h2");
  mark("h1", "AgentAlive", "Unknown");
  deaths_per_mille = GENERATE(0, 400);
  CHECK(runs("m1") != is_pinned);
  CHECK(host_of("m1") == (is_pinned ? "h1" : "h2"));
  CHECK(get<api::Host>("h1")->spec.consumer_ref.has_value() == is_pinned);
  CHECK(view.list<api::HostAssignment>("").size() == 1);
}

TEST_CASE_METHOD(Rack, "a new host takes no pods before it has passed its check", "[machine]") {
  host("h1");
  verdict = ConditionStatus::unknown;
  machine("m1", "k-1", "rev1");
  steps(30);
  CHECK(condition("m1", "Ready") == "False/Validating");
  verdict = ConditionStatus::false_;
  steps(10);
  CHECK(condition("m1", "Stalled") == "True/ValidationFailed");
  CHECK(m("m1")->status.last_operation->result == api::OperationResult::lost);
  CHECK(signs() == "ValidationOK ");
  verdict = ConditionStatus::true_;
  CHECK(runs("m1"));
}

TEST_CASE_METHOD(Rack, "a repaired host takes no pods before it has passed another check, with all its parts", "[machine]") {
  host("h1");
  machine("m1", "k-1", "rev1");
  REQUIRE(runs("m1"));
  isolate_for_repair();
  checked = "as a new host";
  end_repair();
  deaths_per_mille = GENERATE(0, 400);
  steps(30);
  CHECK(condition("m1", "Ready") == "Unknown/Validating");
  CHECK(signs() == "");
  checked.clear();
  mark("h1", "PartLost");
  steps(30);
  CHECK(condition("m1", "Ready") == "False/ValidationFailed");
  mark("h1", "");
  CHECK(runs("m1"));
}

TEST_CASE_METHOD(Rack, "a part that is lost in service is a symptom, and fails no update", "[machine]") {
  host("h1");
  machine("m1", "k-1", "rev1");
  REQUIRE(runs("m1"));
  mark("h1", "PartLost");
  steps(5);
  CHECK(signs() == "PartLost ");
  update("m1", "k-2", "rev2");
  CHECK(runs("m1", "rev2"));
}

TEST_CASE_METHOD(Rack, "a set's Job must succeed on a new Node, and is repeated after a failure", "[machine]") {
  const auto& jobs = resource_of<reconcile::Job>;
  must({.verb = reconcile::Verb::create,
        .resource = &resource_of<api::MachineSet>,
        .name_space = "default",
        .body = R"({"metadata":{"name":"s"},"spec":{"clusterName":"c","validation":{"timeoutSeconds":7200,
          "jobTemplate":{"spec":{"ttlSecondsAfterFinished":0,"template":{"spec":{
          "nodeName":"elsewhere"}}}}}}})"});
  host("h1");
  machine("m1", "k-1", "rev1");
  patch(
      resource_of<api::Machine>, "default", "m1", "",
      R"({"metadata":{"ownerReferences":[{"apiVersion":"endstate.dev/v1alpha1","kind":"MachineSet","name":"s","controller":true,"uid":")" +
          get<api::MachineSet>("s")->metadata.uid.str() + R"("}]}})");
  deaths_per_mille = GENERATE(0, 400);
  const auto ends = [&](const std::string& type) {
    REQUIRE(api_server.list(jobs).size() == 1);
    const auto name = view.list<reconcile::Job>("").front()->metadata.name.str();
    patch(jobs, "default", name, "status", R"({"status":{"conditions":[{"type":")" + type + R"(","status":"True","message":"why"}]}})");
    steps(30);
    must({.verb = reconcile::Verb::remove, .resource = &jobs, .name_space = "default", .name = name});
    steps(30);
  };
  if (GENERATE(false, true)) {
    api_server.admit = [](const reconcile::Call& call, const std::string&) -> std::optional<reconcile::Error> {
      if (call.resource->plural != "jobs") return std::nullopt;
      return reconcile::Error{reconcile::Code::forbidden, "jobs.batch is forbidden"};
    };
    steps(60);
    CHECK(condition("m1", "Stalled") == "True/ValidationRefused");
    CHECK(m("m1")->status.last_operation->result == api::OperationResult::lost);
    CHECK(signs() == "");
    api_server.admit = {};
  }
  steps(60);
  CHECK(condition("m1", "ValidationOK") == "Unknown/Validating");
  CHECK_THAT(api_server.list(jobs).at(0), Catch::Contains(R"("values":["h1"])") && !Catch::Contains("elsewhere"));
  CHECK_THAT(api_server.list(jobs).at(0), Catch::Contains(R"("ttlSecondsAfterFinished":60)"));
  const auto creation = get<api::Machine>("m1")->status.operation;
  CHECK(creation->deadline - creation->start_time > std::chrono::hours(2));
  ends("Failed");
  CHECK(condition("m1", "Stalled") == "True/ValidationFailed");
  CHECK_FALSE(node_of("m1")->spec.taints.empty());
  ends("Complete");
  CHECK(runs("m1"));
  CHECK(api_server.list(jobs).empty());
}
