// What depends on a machine's place: the Hosts that it may claim, the values of its packages, and the version that it comes from.
#include <catch2/catch.hpp>

#include "apis/v1alpha1/downloads.hpp"
#include "controllers/machine/loop/testing.hpp"

using namespace endstate;
using namespace endstate::machine;
using reconcile::resource_of;

namespace {

const std::string wants_gpu = R"(,"hostSelector":{"matchLabels":{"gpu":"true"}})";

struct Place : TestWorld {
  Place() { package("k-1"); }
  void version(const std::string& name, const std::string& number, const std::string& more = {}) {
    package(name);
    patch(resource_of<api::MachinePackageVersion>, "", name, "", R"({"spec":{"version":")" + number + "\"" + more + "}}");
  }
  void run(const std::string& name, const std::string& revision) {
    REQUIRE(settle([&] { return running(name, revision); }, 60));
  }
  void idle() {
    for (int i = 0; i < 5; ++i) step();
  }
  std::string said(const std::string& name, std::string_view type) const {
    const auto machine = m(name);
    const auto* c = find_condition(machine->status.conditions, type);
    return c ? c->reason.str() + ": " + c->message.str() : "";
  }
};

}  // namespace

TEST_CASE_METHOD(Place, "a Machine claims only a Host that its selector selects", "[machine]") {
  for (const auto* name : {"h1", "h2", "h3", "h4"}) host(name, std::string("rack-") + name);
  SECTION("by the rack of its hardware") {
    machine("m1", "k-1", "rev1",
            R"(,"hostSelector":{"matchExpressions":[{"key":"endstate.dev/rack","operator":"In","values":["rack-h3"]}]})");
    run("m1", "rev1");
    CHECK(m("m1")->status.host_ref->name == "h3");
    machine("m2", "k-1", "rev1", R"(,"hostSelector":{"matchLabels":{"endstate.dev/idc":"d","endstate.dev/rack":"rack-h3"}})");
    idle();
    CHECK_THAT(
        said("m2", "HostClaimed"),
        Catch::StartsWith("NoFreeHost") && Catch::Contains("endstate.dev/idc=d,endstate.dev/rack=rack-h3: 1 of 4 Hosts match, 1 claimed"));
  }
  SECTION("a new label wakes it, however many wait for other Hosts") {
    for (int i = 0; i < 20; ++i) machine("a" + std::to_string(i), "k-1", "rev1", R"(,"hostSelector":{"matchLabels":{"fpga":"true"}})");
    machine("m1", "k-1", "rev1", wants_gpu);
    idle();
    const auto before = get<api::Host>("h2");
    patch(resource_of<api::Host>, "default", "h2", "", R"({"metadata":{"labels":{"gpu":"true"}}})");
    std::vector<std::string> woken;
    for (const auto& source : loop->sources())
      if (source.kind == &reconcile::kind_of<api::Host>)
        source.keys(view, "", before.get(), get<api::Host>("h2").get(), [&](const reconcile::Key& key) { woken.push_back(key.str()); });
    CHECK(woken == std::vector<std::string>{"default/m1"});
    run("m1", "rev1");
    CHECK(m("m1")->status.host_ref->name == "h2");

    const auto permits = granted.size();
    patch(resource_of<api::Machine>, "default", "m1", "", R"({"spec":{"hostSelector":{"matchLabels":{"gpu":"false"}}}})");
    idle();
    CHECK(running("m1", "rev1"));
    CHECK(granted.size() == permits);
  }
  SECTION("also if hostName names one") {
    machine("m1", "k-1", "rev1", R"(,"hostName":"h1")" + wants_gpu);
    idle();
    CHECK_THAT(said("m1", "HostClaimed"), Catch::StartsWith("HostNotClaimable: Host h1 doesn't match the hostSelector gpu=true"));
  }
}

TEST_CASE_METHOD(Place, "an assignment has the values that its packages use", "[machine]") {
  const auto edit_cluster = [&](const std::string& spec) {
    patch(resource_of<api::Cluster>, "default", "c", "", R"({"spec":)" + spec + "}");
  };
  version("k-2", "1", R"(,"files":[{"path":"/k","content":"${endstate.clusterDNS} ${endstate.clusterDomain} ${endstate.nodeIP}"}])");
  host("h1");
  machine("m1", "k-1", "rev1");
  run("m1", "rev1");
  CHECK(assignment_of("m1")->spec.values.empty());
  update("m1", "k-2", "rev2");
  idle();
  CHECK_THAT(said("m1", "Stalled"), Catch::StartsWith("ClusterNetworkMissing") && Catch::Contains("k-2 uses ${endstate.clusterDNS}"));
  CHECK(condition("m1", "Ready") == "True/Ready");
  CHECK(assignment_of("m1")->spec.revision == "rev1");

  edit_cluster(R"({"clusterNetwork":{"services":{"cidrBlocks":["10.112.0.0/16"]}}})");
  run("m1", "rev2");
  const reconcile::Labels values{{"clusterDNS", "10.112.0.10"}, {"clusterDomain", "cluster.local"}, {"nodeIP", "10.0.0.1"}};
  CHECK(assignment_of("m1")->spec.values == values);

  patch(resource_of<api::Host>, "default", "h1", "", R"({"spec":{"address":"h1.corp"}})");
  idle();
  CHECK(assignment_of("m1")->spec.values.has("nodeIP"));
  CHECK(assignment_of("m1")->spec.values.get("nodeIP").empty());
}

TEST_CASE_METHOD(Place, "minorChangeDisruption applies to changes of the minor version, in both directions", "[machine]") {
  const std::string drains = R"(,"minorChangeDisruption":"Drain")";
  version("old", "1.33.4");
  version("new", "v1.34.3", drains);
  version("patched", "1.34.4", drains);
  host("h1");
  const auto evicts = [&](const std::string& to, const std::string& revision) {
    if (!get<Pod>("p")) pod("h1", "p");
    step(std::chrono::seconds(20));  // TestWorld keeps the list of pods from the drain before, until it is too old
    update("m1", to, revision);
    run("m1", revision);
    return !get<Pod>("p");
  };
  machine("m1", "old", "rev1");
  run("m1", "rev1");
  SECTION("forth and back") {
    CHECK(evicts("new", "rev2"));
    CHECK_FALSE(evicts("patched", "rev3"));
    CHECK(evicts("old", "rev4"));
  }
  SECTION("after a failed update, the version that the host still runs counts") {
    on_report = [](const api::Host&, const api::HostAssignment& a, api::HostAssignmentStatus& status) {
      if (a.spec.revision == "rev2") status.packages.at(0).actual = api::PackageIdentity{"old", {}, "d"};
    };
    hosts_state["h1"].fails["new"] = "ServiceFailed";
    update("m1", "new", "rev2");
    REQUIRE(settle([&] { return m("m1")->status.phase == api::MachinePhase::failed; }, 60));
    CHECK(evicts("patched", "rev3"));
  }
}

TEST_CASE_METHOD(Place, "the options that an agent reports are neither a condition nor a sign of its Machine", "[machine]") {
  on_report = [](const api::Host&, const api::HostAssignment&, api::HostAssignmentStatus& status) {
    reconcile::set_condition(status.conditions, *api::downloads_report({}), {});
  };
  host("h1");
  machine("m1", "k-1", "rev1");
  run("m1", "rev1");
  idle();
  REQUIRE(api::reported_rules(assignment_of("m1")->status.conditions));
  CHECK(condition("m1", api::downloads_condition).empty());
  CHECK(m("m1")->status.signs.empty());
}
