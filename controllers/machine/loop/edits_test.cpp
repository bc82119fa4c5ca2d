// Tests edits that no revision stands for: each takes effect, or the Machine says that it hasn't.
#include <catch2/catch.hpp>

#include "controllers/machine/loop/testing.hpp"

using namespace endstate;
using namespace endstate::machine;

namespace {

struct AddressedWorld : TestWorld {
  explicit AddressedWorld(const std::string& package = "with-ip") {
    must({.verb = reconcile::Verb::create,
          .resource = &reconcile::resource_of<api::MachinePackageVersion>,
          .body = R"({"metadata":{"name":"with-ip"},"spec":{"packageName":"k","version":"1","disruption":"RestartService",)"
                  R"("files":[{"path":"/k","content":"${endstate.nodeIP}"}]}})"});
    this->package("k-1");
    host("h1");
    machine("m1", package, "rev1");
    REQUIRE(settle([&] { return running("m1", "rev1"); }, 60));
    patch(reconcile::resource_of<Node>, "", "h1", "status", R"({"status":{"addresses":[{"type":"InternalIP","address":"10.0.0.1"}]}})");
    wait();
    granted.clear();
  }
  void wait() {
    for (int i = 0; i < 60; ++i) step();
  }
  void edit(const std::string& spec, const std::string& name = "h1") {
    patch(reconcile::resource_of<api::Host>, "default", name, "", R"({"spec":)" + spec + "}");
  }
  void renumber(const std::string& address) {
    edit(R"({"address":")" + address + "\"}");
    wait();
  }
  std::string node_ip() const { return std::string(assignment_of("m1")->spec.values.get("nodeIP")); }
  bool has_all_edits() const { return reconcile::find_condition(m("m1")->status.conditions, "EditApplied") == nullptr; }
};

}  // namespace

TEST_CASE_METHOD(AddressedWorld, "a Host's new address is an update of its Machine, which the guard must permit", "[machine]") {
  guard = [](const auto&) { return reconcile::Refused{"ChangeBudget", "b", "ScheduleClosed", "a freeze", std::chrono::seconds(2)}; };
  renumber("10.0.0.66");
  CHECK(node_ip() == "10.0.0.1");
  CHECK(condition("m1", "EditApplied") == "False/AddressPending");
  guard = nullptr;
  deaths_per_mille = GENERATE(0, 300);
  wait();
  CHECK(node_ip() == "10.0.0.66");
  CHECK(granted.at(0).operation == "MachineUpdate");
  CHECK(running("m1", "rev1"));
  CHECK(has_all_edits());
  renumber("10.0.0.1");
  CHECK(node_ip() == "10.0.0.1");
}

TEST_CASE_METHOD(AddressedWorld, "an address that was edited before an upgrade of endstate restarts nothing", "[machine]") {
  patch(reconcile::resource_of<api::Machine>, "default", "m1", "status", R"({"status":{"hostAddress":null}})");
  renumber("10.0.0.66");
  CHECK(granted.empty());
  CHECK(condition("m1", "EditApplied") == "False/AddressNotApplied");
  renumber("10.0.0.1");
  CHECK(granted.empty());
  renumber("10.0.0.66");
  CHECK(node_ip() == "10.0.0.66");
}

TEST_CASE_METHOD(AddressedWorld, "a machine doesn't get the address of another server", "[machine]") {
  host("h2");
  edit(R"({"address":"10.0.0.2"})", "h2");
  patch(reconcile::resource_of<api::Host>, "default", "h2", "status", R"({"status":{"agent":{"version":"1"}}})");
  renumber("10.0.0.2");
  CHECK(node_ip() == "10.0.0.1");
  CHECK(condition("m1", "EditApplied") == "False/AddressNotApplied");
  edit(R"({"address":"10.0.0.1"})", "h2");
  wait();
  CHECK(node_ip() == "10.0.0.2");
}

TEST_CASE("an address that no package sets is reported until the Node has it", "[machine]") {
  AddressedWorld w("k-1");
  w.renumber("10.0.0.66");
  CHECK(w.condition("m1", "EditApplied") == "False/AddressNotApplied");
  w.patch(reconcile::resource_of<Node>, "", "h1", "status", R"({"status":{"addresses":[{"type":"InternalIP","address":"10.0.0.66"}]}})");
  w.wait();
  CHECK(w.has_all_edits());
  CHECK(w.granted.empty());
}

TEST_CASE_METHOD(AddressedWorld, "a providerID that comes after the Node is reported", "[machine]") {
  patch(reconcile::resource_of<api::Machine>, "default", "m1", "", R"({"spec":{"providerID":"metal://7"}})");
  wait();
  CHECK(condition("m1", "EditApplied") == "False/ProviderIDDiffers");
}
