#include "controllers/host/loop/loop.hpp"

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "controllers/guard/loop/disruptive.hpp"
#include "controllers/testing/loop_world.hpp"

using namespace endstate::testing;
using namespace std::chrono_literals;
namespace api = endstate::v1alpha1;

namespace {

struct World : LoopWorld {
  endstate::host::HostLoop hosts;
  std::string machine_uid, host_uid;
  OperatorProcess op{world, server, {&hosts}, {.program = "endstate", .disruptive = endstate::guard::disruptive}};

  World() : LoopWorld(1, "prod") {
    create<api::Cluster>({{"metadata", {{"name", "blue"}}}, {"spec", {{"controlPlane", {{"type", "External"}}}}}});
    create<api::Machine>({{"metadata", {{"name", "m"}}}, {"spec", {{"clusterName", "blue"}}}});
    machine_uid = object<api::Machine>("m")["metadata"]["uid"];
    create<api::Host>(
        {{"metadata", {{"name", "h1"}, {"labels", {{"endstate.dev/cluster-name", "blue"}}}, {"finalizers", {"endstate.dev/claimed"}}}},
         {"spec",
          {{"address", "10.0.0.1"}, {"consumerRef", {{"kind", "Machine"}, {"namespace", "prod"}, {"name", "m"}, {"uid", machine_uid}}}}}});
    host_uid = record()["metadata"]["uid"];
    create<api::HostAssignment>({{"metadata", {{"name", host_uid}, {"annotations", {{"endstate.dev/machine", "prod/m"}}}}},
                                 {"spec", {{"state", "Active"}, {"machineUID", machine_uid}}}});
    op.manager.start();
  }
  json record() const { return object<api::Host>("h1"); }
  std::string why() const { return condition_of(record(), "Orphaned").value("reason", ""); }
  std::string state() const { return object<api::HostAssignment>(host_uid)["spec"]["state"]; }
};

}  // namespace

TEST_CASE("a Host says that its Machine is gone, and is released on a person's word when the guard permits it", "[host][loop]") {
  World w;
  w.world.run_for(60s);
  CHECK(w.why().empty());
  w.remove<api::Machine>("m");
  SECTION("its set makes another of the same name") {
    w.create<api::Machine>({{"metadata", {{"name", "m"}}}, {"spec", {{"clusterName", "blue"}}}});
  }
  SECTION("somebody also removes the claim") { w.patch<api::Host>("h1", {{"spec", {{"consumerRef", nullptr}}}}); }
  REQUIRE(w.until([&] { return w.why() == "MachineGone"; }, 40s));  // a Host without a claim is polled
  w.op.guard.open = false;
  w.patch<api::Host>("h1", {{"metadata", {{"annotations", {{"endstate.dev/release-host", w.machine_uid}}}}}});
  w.world.run_for(60s);
  CHECK(w.state() == "Active");
  CHECK_THAT(condition_of(w.record(), "Orphaned").value("message", ""), Catch::Contains("ToyBudget night"));
  w.op.guard.open = true;
  REQUIRE(w.until([&] { return w.state() == "Released"; }, 30s));
  w.remove<api::HostAssignment>(w.host_uid);  // as the machine loop does after the wipe
  REQUIRE(w.until([&] { return w.why().empty(); }, 30s));
  CHECK_FALSE(w.record()["spec"].contains("consumerRef"));
  CHECK(w.record()["metadata"].value("finalizers", json::array()).empty());
}
