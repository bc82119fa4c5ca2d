// Tests cordons in both directions: others see our drain, we see theirs, and each removes only their own. Also the providerID, by which an
// autoscaler finds the Node that it cordons.
#include <catch2/catch.hpp>

#include "controllers/machine/loop/testing.hpp"
#include "controllers/machine/pass.hpp"
#include "reconcile/sim/seeds.hpp"

using namespace endstate;
using namespace endstate::machine;
using reconcile::resource_of;

namespace {

struct CordonWorld : ProtectedWorld {
  using ProtectedWorld::ProtectedWorld;
  void cordon(bool on) {
    patch(resource_of<Node>, "", "h1", "", on ? R"({"spec":{"unschedulable":true}})" : R"({"spec":{"unschedulable":null}})");
  }
  bool is_recorded() const { return m("m1")->status.owned && m("m1")->status.owned->cordon == true; }
  void finish_update() {
    protects = false;
    REQUIRE(settle([&] { return running("m1", "rev2"); }, 60));
    steps(3);
  }
};

}  // namespace

TEST_CASE_METHOD(CordonWorld, "a drain cordons the Node, at no cost, and the cordon ends with it", "[machine]") {
  update("m1", "k-2", "rev2");
  steps(8);
  CHECK(is_cordoned());
  CHECK(is_recorded());
  CHECK(condition("m1", "Cordoned").empty());
  CHECK(write_kinds["patch nodes"] == 1);
  // Kubernetes and an autoscaler add their taints, before and after ours.
  must({.verb = reconcile::Verb::json_patch,
        .resource = &resource_of<Node>,
        .name = "h1",
        .body =
            R"([{"op":"add","path":"/spec/taints/0","value":{"key":"node.kubernetes.io/unschedulable","effect":"NoSchedule"}},)"
            R"({"op":"add","path":"/spec/taints/-","value":{"key":"DeletionCandidateOfClusterAutoscaler","effect":"PreferNoSchedule"}}])"});
  SECTION("the update succeeds") { finish_update(); }
  SECTION("the old revision is wanted again") {
    update("m1", "k-1", "rev1");
    REQUIRE(settle([&] { return running("m1", "rev1"); }, 10));
  }
  SECTION("the update fails: the Node stays closed until it is taken back") {
    hosts_state["h1"].fails["k-2"] = "ProbeFailed";
    protects = false;
    REQUIRE(settle([&] { return m("m1")->status.phase == api::MachinePhase::failed; }, 30));
    CHECK(is_cordoned());
    update("m1", "k-1", "rev1");
    REQUIRE(settle([&] { return running("m1", "rev1"); }, 30));
  }
  SECTION("the status is lost") {
    patch(resource_of<api::Machine>, "default", "m1", "status", R"({"status":null})");
    steps(3);
    CHECK(is_recorded());
    finish_update();
  }
  CHECK_FALSE(is_cordoned());
  CHECK_FALSE(m("m1")->status.owned);
  CHECK_FALSE(has_cordon_mark(*node()));
  CHECK(node()->spec.taints.size() == 2);
  CHECK(write_kinds["patch nodes"] == 2);
}

TEST_CASE_METHOD(CordonWorld, "a deletion cordons the Node, and goes on if an autoscaler has done so", "[machine]") {
  const bool theirs = GENERATE(false, true);
  cordon(theirs);
  remove("m1");
  steps(5);
  CHECK(is_cordoned());
  CHECK(is_recorded() == !theirs);
  protects = false;
  CHECK(settle([&] { return !m("m1"); }, 40));
}

TEST_CASE_METHOD(CordonWorld, "a cordon of somebody else is shown, and outlasts our drain", "[machine]") {
  update("m1", "k-2", "rev2");
  SECTION("it was there before") { cordon(true); }
  SECTION("it comes after the operator has died between its record and its patch") {
    pass("m1", 1);
    REQUIRE(is_recorded());
    REQUIRE_FALSE(is_cordoned());
    cordon(true);
  }
  SECTION("it comes between our look at the Node and our patch") {
    after_write = [&] {
      if (!is_cordoned()) cordon(true);
    };
    step();
    after_write = nullptr;
  }
  SECTION("a person takes ours over") {
    steps(3);
    patch(resource_of<Node>, "", "h1", "", R"({"metadata":{"annotations":{"endstate.dev/cordon":null}}})");
  }
  SECTION("a person removes ours after the drain, and cordons again later") {
    protects = false;
    hosts_state["h1"].node_ready = false;
    REQUIRE(settle([&] { return assignment_of("m1")->spec.revision == "rev2"; }, 30));
    cordon(false);
    steps(3);
    CHECK_FALSE(is_cordoned());
    cordon(true);
    hosts_state["h1"].node_ready = true;
  }
  steps(15);
  CHECK(condition("m1", "Cordoned") == "True/Cordoned");
  CHECK_FALSE(is_recorded());
  finish_update();
  CHECK(is_cordoned());
  CHECK(condition("m1", "Cordoned") == "True/Cordoned");
  cordon(false);
  step();
  CHECK(condition("m1", "Cordoned").empty());
}

TEST_CASE_METHOD(CordonWorld, "a Node that is uncordoned while it is drained is cordoned again", "[machine]") {
  cordon(GENERATE(false, true));
  update("m1", "k-2", "rev2");
  steps(5);
  cordon(false);
  steps(3);
  CHECK(cordoned_by_us(*node()));
  finish_update();
  CHECK_FALSE(is_cordoned());
}

TEST_CASE_METHOD(CordonWorld, "where cordons and providerIDs are refused, an update goes on without them", "[machine]") {
  patch(resource_of<Node>, "", "h1", "", R"({"spec":{"providerID":null}})");
  api_server.admit = [&](const reconcile::Call& c, const std::string& object) -> std::optional<reconcile::Error> {
    if (c.resource->plural != "nodes" || c.verb != reconcile::Verb::json_patch) return std::nullopt;
    const auto patched = parse<Node>(object);
    if (!patched->spec.unschedulable && patched->spec.provider_id.empty()) return std::nullopt;
    return reconcile::Error{reconcile::Code::forbidden, "denied"};
  };
  protects = false;
  update("m1", "k-2", "rev2");
  CHECK(settle([&] { return running("m1", "rev2"); }, 90));
  CHECK_FALSE(get<Pod>("db"));
}

TEST_CASE_METHOD(CordonWorld, "an API server that is only busy doesn't make a drain do without its cordon", "[machine]") {
  int refusals = 2;
  api_server.admit = [&](const reconcile::Call& c, const std::string& object) -> std::optional<reconcile::Error> {
    if (c.resource->plural != "nodes" || c.verb != reconcile::Verb::json_patch) return std::nullopt;
    if (!parse<Node>(object)->spec.unschedulable || refusals == 0) return std::nullopt;
    --refusals;
    return reconcile::Error{reconcile::Code::throttled, "too many requests"};
  };
  protects = false;
  update("m1", "k-2", "rev2");
  REQUIRE(settle([&] { return !get<Pod>("db"); }, 90));
  CHECK(refusals == 0);
  CHECK(is_cordoned());
}

TEST_CASE("a cordon is recorded before it is set, and none is left, whenever the operator dies", "[machine]") {
  reconcile::for_seeds(20, [](std::uint64_t seed) {
    CordonWorld w(seed);
    w.deaths_per_mille = 400;
    w.after_write = [&w] { CHECK((!w.is_cordoned() || w.is_recorded())); };
    w.update("m1", "k-2", "rev2");
    REQUIRE(w.settle([&] { return w.is_cordoned(); }, 30));
    w.finish_update();
    CHECK_FALSE(w.is_cordoned());
  });
}

TEST_CASE_METHOD(CordonWorld, "a Node gets a providerID, unless it has one or waits for a cloud controller manager", "[machine]") {
  const std::string ours = "endstate://default/h1/" + m("m1")->metadata.uid.str();
  CHECK(node()->spec.provider_id == ours);
  struct Case {
    const char* spec;
    std::string id;
  };
  for (const Case& c :
       {Case{R"({"providerID":null})", ours}, Case{R"({"providerID":"metal://7"})", "metal://7"},
        Case{R"({"providerID":null,"taints":[{"key":"node.cloudprovider.kubernetes.io/uninitialized","effect":"NoSchedule"}]})", ""},
        Case{R"({"taints":null})", ours}}) {
    patch(resource_of<Node>, "", "h1", "", R"({"spec":)" + std::string(c.spec) + "}");
    steps(3);
    CHECK(node()->spec.provider_id == c.id);
  }
  CHECK(granted.empty());
  CHECK(write_kinds == std::map<std::string, int>{{"patch nodes", 2}});
}
