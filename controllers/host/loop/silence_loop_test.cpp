#include "controllers/host/loop/silence_loop.hpp"

#include "controllers/common/indexes.hpp"
#include "controllers/guard/loop/disruptive.hpp"
#include "controllers/testing/loop_world.hpp"

using namespace endstate::testing;
using namespace std::chrono_literals;
namespace api = endstate::v1alpha1;

namespace {

struct Spare : LoopWorld {
  endstate::host::SilenceLoop loop;
  std::optional<OperatorProcess> op;
  std::string lease;

  Spare() : LoopWorld(1, "endstate-system") {
    create<api::Host>({{"metadata", {{"name", "h1"}}}, {"spec", {{"address", "10.0.0.1"}}}});
    lease = "free-" + object<api::Host>("h1")["metadata"]["uid"].get<std::string>();
    create<reconcile::Lease>({{"metadata", {{"name", lease}}}});
    renew();
    start();
  }
  void start() {
    op.emplace(world, server, std::vector<const reconcile::Loop*>{&loop},
               reconcile::ManagerOptions{.program = "endstate", .disruptive = endstate::guard::disruptive});
    op->manager.start();
  }
  void renew() {
    const auto time = *reconcile::parse_rfc3339("2027-01-01T00:00:00Z") + std::chrono::minutes(++renewals);
    patch<reconcile::Lease>(lease, {{"spec", {{"renewTime", reconcile::format_rfc3339_micro(time)}}}});
  }
  std::string why() const { return condition_of(object<api::Host>("h1"), "AgentAlive").value("reason", ""); }
  bool has_lease() const { return object<reconcile::Lease>(lease).contains("metadata"); }
  int renewals = 0;
};

}  // namespace

TEST_CASE_METHOD(Spare, "a spare is silent from three minutes after its last renewal until the next, also for a new leader", "[host]") {
  const auto before = object<api::Host>("h1");
  for (int minute = 0; minute < 10; ++minute) world.run_for(60s), renew();
  world.run_for(175s);
  CHECK(object<api::Host>("h1") == before);
  REQUIRE(until([&] { return why() == "AgentSilent"; }, 10s));
  start();
  world.run_for(60s);
  CHECK(why() == "AgentSilent");
  renew();
  CHECK(until([&] { return why().empty(); }, 5s));
}

TEST_CASE_METHOD(Spare, "the Lease of a spare goes when its agent has joined a cluster, or with its Host", "[host]") {
  patch<api::Host>("h1",
                   {{"spec", {{"consumerRef", {{"kind", "Machine"}, {"namespace", "endstate-system"}, {"name", "m"}, {"uid", "1"}}}}}});
  REQUIRE(until([&] { return why() == "AgentSilent"; }, 200s));
  REQUIRE(has_lease());
  SECTION("joined") {
    auto conditions = object<api::Host>("h1")["status"]["conditions"];
    conditions.push_back(
        {{"type", "Joined"}, {"status", "True"}, {"reason", "HostJoined"}, {"lastTransitionTime", "2027-01-01T00:00:00Z"}});
    patch<api::Host>("h1", {{"status", {{"conditions", conditions}}}}, "status");
    CHECK(until([&] { return why().empty(); }, 5s));
  }
  SECTION("deleted") { remove<api::Host>("h1"); }
  CHECK(until([&] { return !has_lease(); }, 5s));
}

TEST_CASE("no Machine claims a silent Host", "[host]") {
  api::Host host;
  host.status.phase = api::HostPhase::ready;
  REQUIRE(endstate::claimable(host));
  host.status.conditions = {{.type = "AgentAlive", .status = api::ConditionStatus::unknown}};
  CHECK_FALSE(endstate::claimable(host));
}
