// A ReleaseChannel with the whole operator and simulated hosts.
#include "apis/v1alpha1/release_channel.hpp"
#include "src/operator/wiring_testing.hpp"

using namespace endstate;
using namespace endstate::wiring_testing;

namespace {

json release_of(const std::string& version) {
  auto release = World::packages(version);
  release.update({{"id", version}, {"author", "alice"}});
  return release;
}

// Its set follows the channel, whose releases k-1 and k-2 are complete.
struct ReleaseWorld : World {
  ReleaseWorld() : World(1, 4) {
    lead("a");
    settle(4);
    create<api::ReleaseChannel>(
        "", {{"metadata", {{"name", "stable"}}},
             {"spec", {{"release", release_of("k-1")}, {"waves", {{{"name", "all"}, {"clusterSelector", json::object()}}}}}}});
    patch<api::Cluster>("default", "blue", {{"spec", {{"channelRef", {{"name", "stable"}}}}}});
    patch<api::MachineSet>("default", "web",
                           {{"spec", {{"template", {{"spec", {{"packages", {{{"name", "kubelet"}, {"fromChannel", true}}}}}}}}}}});
    REQUIRE(completes("k-1"));
    REQUIRE(ended("Succeeded") == 0);
    REQUIRE(completes("k-2"));
    REQUIRE(ended("Succeeded") == 4);
  }
  bool completes(const std::string& version) {
    patch<api::ReleaseChannel>("", "stable", {{"spec", {{"release", release_of(version)}}}});
    world.run_for(1s);
    return until([&] {
      return testing::Objects::object<api::ReleaseChannel>(meta, "", "stable").value("/status/phase"_json_pointer, "") == "Complete";
    });
  }
  bool is_in_use(const std::string& version) const {
    return testing::Objects::object<api::MachinePackageVersion>(meta, "", version).value("/status/inUseCount"_json_pointer, 0) > 0;
  }
};

}  // namespace

TEST_CASE("a way back passes a freeze and a set's promotion, and a new release passes neither", "[operator][channel]") {
  ReleaseWorld w;
  const json canary{{"name", "canary"}, {"updated", 1}, {"pause", {{"type", "Promotion"}}}};
  w.patch<api::MachineSet>("default", "web", {{"spec", {{"rollout", {{"steps", {canary, {{"name", "all"}, {"updated", "100%"}}}}}}}}});
  const json freeze{
      {"name", "freeze"}, {"type", "Deny"}, {"cron", "0 0 * * *"}, {"durationSeconds", 86'400}, {"operations", {"MachineUpdate"}}};
  w.budget({{"clusterSelector", json::object()}, {"schedules", json::array({freeze})}});
  REQUIRE(w.completes("k-1"));
  const auto went_back = [](const json& m) { return m.value("/status/lastOperation/type"_json_pointer, "") == "Rollback"; };
  CHECK(w.count(went_back) == 4);
  CHECK_FALSE(w.completes("k-3"));
  CHECK(w.count(went_back) == 4);
}

TEST_CASE("the release and its way back are in use, and older ones are not", "[operator][channel]") {
  ReleaseWorld w;
  w.world.run_for(30s);
  CHECK((w.is_in_use("k-1") && w.is_in_use("k-2") && !w.is_in_use("k-3")));
  REQUIRE(w.completes("k-3"));
  w.world.run_for(30s);
  CHECK((!w.is_in_use("k-1") && w.is_in_use("k-2") && w.is_in_use("k-3")));
}
