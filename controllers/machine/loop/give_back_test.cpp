// A node of kubeadm is adopted by its Host's word, and given back.
#include <catch2/catch.hpp>

#include "apis/v1alpha1/kubeadm.hpp"
#include "controllers/machine/loop/testing.hpp"

using namespace endstate;
using namespace endstate::machine;
using reconcile::resource_of, reconcile::Verb;

namespace {

struct TheirNode : TestWorld {
  const std::string name = "h9.example.com";
  TheirNode() {
    package("k-1");
    host("h9");
    must({.verb = Verb::create,
          .resource = &resource_of<Node>,
          .body = R"({"apiVersion":"v1","kind":"Node","metadata":{"name":"h9.example.com","labels":{"theirs":"x"}},"spec":{}})"});
    pod(name, "p1");
    found = get<Node>(name);
    patch(resource_of<api::Host>, "default", "h9", "",
          R"({"spec":{"nodeName":"h9.example.com"},"metadata":{"labels":{"endstate.dev/reserved":"web"},)"
          R"("annotations":{"endstate.dev/adopt-node":")" +
              found->metadata.uid.str() + "\"}}}");
  }
  void adopt(const std::string& slot = "kubeadm") {
    machine("m9", "k-1", "rev1", R"(,"hostSelector":{"matchLabels":{"endstate.dev/reserved":"web"}})");
    patch(resource_of<api::Machine>, "default", "m9", "",
          R"({"spec":{"packages":[{"name":")" + slot + R"(","versionRef":{"name":"k-1"}}]}})");
  }
  bool is_gone() {
    return settle([this] { return !m("m9"); }, 400);
  }
  void check_is_theirs() {
    const auto node = get<Node>(name);
    REQUIRE(node);
    CHECK(node->metadata.uid == found->metadata.uid);
    CHECK(node->metadata.labels == found->metadata.labels);
    CHECK(node->metadata.annotations.empty());
    CHECK(node->spec == found->spec);
    CHECK(write_kinds["create pods"] == 0);
    CHECK(get<api::Host>("h9")->spec.maintenance);
    CHECK_FALSE(get<api::Host>("h9")->spec.consumer_ref);
  }
  Ref<Node> found;
};

}  // namespace

TEST_CASE_METHOD(TheirNode, "a reserved Host is left to the Machines that name it", "[machine]") {
  machine("other", "k-1", "rev1", GENERATE("", R"(,"hostName":"h9")"));
  for (int i = 0; i < 5; ++i) step();
  CHECK_FALSE(get<api::Host>("h9")->spec.consumer_ref);
}

TEST_CASE_METHOD(TheirNode, "a node that is given back is as it was found, wherever the operator dies", "[machine]") {
  adopt();
  REQUIRE(settle([&] { return running("m9", "rev1"); }, 20));
  CHECK(m("m9")->status.node_ref->name == name);
  after_write = [&] {
    for (const auto& a : view.list<api::HostAssignment>("")) REQUIRE(a->spec.state != api::AssignmentState::released);
  };
  SECTION("with its agent") { deaths_per_mille = 400; }
  SECTION("without its agent") { hosts_state["h9"].alive = false; }
  annotate("m9", "endstate.dev/orphan", "\"true\"");
  remove("m9");
  REQUIRE(is_gone());
  hosts_state["h9"].alive = true;
  for (int i = 0; i < 5; ++i) {
    step();
    pass("m9");
  }
  check_is_theirs();
}

TEST_CASE_METHOD(TheirNode, "an adopted Node that registers again gets no providerID, which could never be removed", "[machine]") {
  adopt();
  REQUIRE(settle([&] { return running("m9", "rev1"); }, 20));
  must({.verb = Verb::remove, .resource = &resource_of<Node>, .name = name});
  must({.verb = Verb::create, .resource = &resource_of<Node>, .body = R"({"metadata":{"name":"h9.example.com"},"spec":{}})"});
  REQUIRE(settle([&] { return running("m9", "rev1") && m("m9")->status.node_ref->uid != found->metadata.uid; }, 60));
  CHECK(get<Node>(name)->spec.provider_id.empty());
}

TEST_CASE_METHOD(TheirNode, "an adoption that has failed is never followed by a wipe", "[machine]") {
  hosts_state["h9"].fails["k-1"] = "HookFailed";
  adopt();
  REQUIRE(settle([&] { return m("m9")->status.phase == api::MachinePhase::failed; }, 60));
  remove("m9");
  REQUIRE(is_gone());
  check_is_theirs();
}

TEST_CASE_METHOD(TheirNode, "a node that needs the agent isn't given back, and isn't wiped either", "[machine]") {
  adopt("kubelet");
  REQUIRE(settle([&] { return running("m9", "rev1"); }, 20));
  annotate("m9", "endstate.dev/orphan", "\"true\"");
  remove("m9");
  CHECK_FALSE(is_gone());
  CHECK(condition("m9", "Deleting") == "True/NotKubeadmNode");
  CHECK(assignment_of("m9")->spec.state == api::AssignmentState::active);
}

TEST_CASE_METHOD(TheirNode, "a control plane that its Cluster doesn't name is given back, and not wiped", "[machine]") {
  patch(resource_of<Node>, "", name, "", R"({"metadata":{"labels":{"node-role.kubernetes.io/control-plane":""}}})");
  found = get<Node>(name);
  adopt();
  REQUIRE(settle([&] { return running("m9", "rev1"); }, 20));
  remove("m9");
  REQUIRE(is_gone());
  check_is_theirs();
}

TEST_CASE_METHOD(TheirNode, "kubeadm's node keeps a slot whose removal would reset it", "[machine]") {
  adopt();
  REQUIRE(settle([&] { return running("m9", "rev1"); }, 20));
  update("m9", "k-1", "rev2");  // in another slot
  for (int i = 0; i < 10; ++i) step();
  CHECK(assignment_of("m9")->spec.revision == "rev1");
  CHECK(condition("m9", "Stalled") == "True/InvalidSpec");
}
