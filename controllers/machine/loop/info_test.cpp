// Tests what happens when a cluster gets a new endpoint or CA while its machines run: in which order the hosts are informed, and what
// happens to hosts that can't use it.
#include "apis/v1alpha1/reasons/info.hpp"

#include <catch2/catch.hpp>

#include "apis/v1alpha1/cluster_info.hpp"
#include "controllers/cluster_info/info_pace.hpp"
#include "controllers/machine/loop/testing.hpp"
#include "controllers/model/verdict.hpp"
#include "reconcile/tls/server_info.hpp"

using namespace endstate;
using namespace endstate::machine;
using namespace std::chrono_literals;
using reconcile::resource_of;

namespace {

constexpr const char* first = "https://first:6443";
constexpr const char* second = "https://second:6443";
constexpr const char* nowhere = "https://nowhere:6443";  // no host can reach it

struct InfoWorld : TestWorld {
  explicit InfoWorld(std::uint64_t seed = 1) : TestWorld(seed) {
    patch(resource_of<api::Cluster>, "default", "c", "", R"({"spec":{"controlPlane":{"kubeconfigSecret":{"name":"kc"}}}})");
    package("k-1");
    package("k-2");
    reach(first);
    on_report = [this](const auto& host, const auto& a, auto& status) { add_report(host.metadata.name.str(), a, status); };
  }
  void reach(const char* server) {
    link.server = std::make_shared<const reconcile::ServerInfo>(
        reconcile::ServerInfo{.server = server, .ca = {}, .tls_server_name = {}, .proxy = {}, .cas = {}, .issuer = {}});
  }
  static std::string hash(const char* server) { return api::hash_of(api::ClusterInfo{.server = server}); }
  void serve(int count) {
    for (int i = 0; i < count; ++i) {
      host("h" + std::to_string(i));
      machine("m" + std::to_string(i), "k-1", "rev1");
    }
    REQUIRE(settle([&] { return all([&](const std::string& m) { return running(m, "rev1"); }); }, 100));
    granted.clear();
    writes = 0;
  }
  bool all(const std::function<bool(const std::string&)>& is) const {
    const auto machines = view.list<api::Machine>("");
    return std::all_of(machines.begin(), machines.end(), [&](const auto& m) { return is(m->metadata.name.str()); });
  }
  bool reaches(const std::string& machine, const char* server) const {
    const auto a = assignment_of(machine);
    return a && a->status.cluster_info && a->status.cluster_info->hash == hash(server);
  }
  std::size_t locked() const {
    const auto machines = view.list<api::Machine>("");
    return static_cast<std::size_t>(std::count_if(machines.begin(), machines.end(), [](const auto& m) { return m->status.operation; }));
  }
  // Reports how the host reaches its cluster, as src/agent/identity/enrolment_info.cpp does.
  void add_report(const std::string& name, const api::HostAssignment& a, api::HostAssignmentStatus& status) {
    if (old_agents) return;
    auto& has =
        reached.try_emplace(name, a.spec.cluster_info && !claimed_first ? a.spec.cluster_info->hash.str() : hash(first)).first->second;
    const auto wanted = a.spec.cluster_info ? a.spec.cluster_info->hash.str() : hash(first);
    status.cluster_info = api::ClusterInfoReport{.hash = Text(has)};
    if (wanted == has) return;
    if (refusing || wanted == hash(nowhere)) {
      status.cluster_info->reason = "ClusterInfoRefused";
      status.cluster_info->message = "no route to host";
      return;
    }
    has = wanted;
    status.cluster_info->hash = Text(has);
    ++restarts;
    hosts_state[name].node_ready = !(breaking && wanted == hash(second));
    if (get<Node>(name, ""))
      patch(resource_of<Node>, {}, name, "status",
            R"({"status":{"conditions":[{"type":"Ready","status":")" + std::string(hosts_state[name].node_ready ? "True" : "False") +
                R"(","lastHeartbeatTime":)" + reconcile::quote(reconcile::format_rfc3339(world.wall() + 1s)) + "}]}}");
  }
  std::map<std::string, std::string> reached;  // by host, the hash
  bool old_agents = false, claimed_first = false, refusing = false, breaking = false;
  int restarts = 0;
};

}  // namespace

TEST_CASE_METHOD(InfoWorld, "the host of a new machine is informed at once how it reaches its cluster", "[cluster-info]") {
  serve(1);
  REQUIRE(assignment_of("m0")->spec.cluster_info);
  CHECK(assignment_of("m0")->spec.cluster_info->server == first);
  CHECK(restarts == 0);
}

TEST_CASE_METHOD(InfoWorld, "after an update of endstate, machines that run already are left alone, whatever their agents report",
                 "[cluster-info]") {
  old_agents = GENERATE(true, false);
  const auto server = std::exchange(link.server, nullptr);  // as in an older version
  serve(4);
  REQUIRE_FALSE(assignment_of("m0")->spec.cluster_info);
  link.server = server;
  for (int i = 0; i < 60; ++i) step();  // the agents report what they have
  CHECK(granted.empty());
  CHECK(writes == 0);
  CHECK(restarts == 0);
}

TEST_CASE_METHOD(InfoWorld, "when the endpoint of a cluster changes, its machines follow one after the other", "[cluster-info]") {
  serve(6);
  reach(second);
  std::size_t most = 0;
  after_write = [&] { most = std::max(most, locked()); };
  REQUIRE(settle([&] { return all([&](const auto& m) { return reaches(m, second) && running(m, "rev1"); }); }, 400));
  CHECK(most == 1);
  CHECK(restarts == 6);
  CHECK(granted.size() == 6);
  CHECK(granted.front().operation == "CertificateRotation");
  CHECK(m("m0")->status.last_operation->result == api::OperationResult::succeeded);
  CHECK(condition("m0", api::condition::cluster_info).empty());
  writes = 0;
  for (int i = 0; i < 60; ++i) step();
  CHECK(writes == 0);
}

TEST_CASE_METHOD(InfoWorld, "an endpoint that hosts can't reach changes none of them", "[cluster-info]") {
  serve(4);
  refusing = true;
  reach(second);
  for (int i = 0; i < 300; ++i) step();
  CHECK(restarts == 0);
  CHECK(granted.size() == 1);
  CHECK(locked() == 0);
  CHECK(all([&](const auto& m) { return running(m, "rev1"); }));
  int informed = 0, refused = 0;
  for (int i = 0; i < 4; ++i) {
    const auto name = "m" + std::to_string(i);
    informed += assignment_of(name)->spec.cluster_info->server == second;
    refused += condition(name, api::condition::cluster_info) == "False/ClusterInfoRefused";
  }
  CHECK((informed == 1 && refused == 1));
  refusing = false;  // the network is repaired: that host takes over the change by itself, and the others follow
  CHECK(settle([&] { return all([&](const auto& m) { return reaches(m, second) && running(m, "rev1"); }); }, 400));
}

TEST_CASE_METHOD(InfoWorld, "if a node doesn't come back, its host gets back the former endpoint, and no other host is touched",
                 "[cluster-info]") {
  claimed_first = true;
  const bool informed_before = GENERATE(true, false);
  const auto server = link.server;
  if (!informed_before) link.server = nullptr;
  serve(4);
  link.server = server;
  for (int i = 0; i < 5; ++i) step();
  breaking = true;
  reach(second);
  REQUIRE(settle([&] { return restarts == 1; }, 60));
  REQUIRE(settle([&] { return restarts == 2 && locked() == 0; }, 200));  // there and back
  for (int i = 0; i < 300; ++i) step();
  CHECK(restarts == 2);
  CHECK(all([&](const auto& m) { return running(m, "rev1") && reaches(m, first); }));
  std::string failed;
  for (int i = 0; i < 4; ++i)
    if (condition("m" + std::to_string(i), api::condition::cluster_info) == "False/ClusterInfoFailed") failed = "m" + std::to_string(i);
  REQUIRE_FALSE(failed.empty());
  CHECK(m(failed)->status.last_operation->reason == "ClusterInfoFailed");
  CHECK(assignment_of(failed)->spec.cluster_info.has_value() == informed_before);
  update(failed, "k-2", "rev2");  // after another operation, the failure is still known
  REQUIRE(settle([&] { return running(failed, "rev2"); }, 60));
  for (int i = 0; i < 60; ++i) step();
  CHECK(restarts == 2);
  breaking = false;  // a user has fixed the cause
  annotate(failed, "endstate.dev/retry", reconcile::quote(hash(second)));
  CHECK(settle([&] { return all([&](const auto& m) { return reaches(m, second) && verdict_of(*this->m(m)).is_ready(); }); }, 400));
  CHECK_FALSE(m(failed)->metadata.annotations.has("endstate.dev/retry"));
}

TEST_CASE_METHOD(InfoWorld, "a host that takes over the change later than its operation is checked like any other", "[cluster-info]") {
  serve(4);
  refusing = true;
  reach(second);
  REQUIRE(settle([&] { return granted.size() == 1 && locked() == 0; }, 60));
  refusing = false;
  breaking = true;  // its agent can reach the cluster now, but its kubelet can't
  REQUIRE(settle([&] { return restarts == 1; }, 60));
  REQUIRE(settle([&] { return locked() == 1; }, 10));
  REQUIRE(settle([&] { return restarts == 2 && locked() == 0; }, 300));
  for (int i = 0; i < 200; ++i) step();
  CHECK(restarts == 2);
  CHECK(all([&](const auto& m) { return reaches(m, first) && running(m, "rev1"); }));
}

TEST_CASE_METHOD(InfoWorld, "a host gets back the endpoint that it used, and not one that it had refused", "[cluster-info]") {
  serve(1);
  reach(nowhere);
  REQUIRE(settle([&] { return condition("m0", api::condition::cluster_info) == "False/ClusterInfoRefused"; }, 60));
  breaking = true;
  reach(second);
  REQUIRE(settle([&] { return condition("m0", api::condition::cluster_info) == "False/ClusterInfoFailed"; }, 300));
  CHECK(assignment_of("m0")->spec.cluster_info->server == first);
  CHECK(settle([&] { return reaches("m0", first) && running("m0", "rev1"); }, 60));
}

TEST_CASE_METHOD(InfoWorld, "the host of a machine that does no work is informed at once, and holds up no other", "[cluster-info]") {
  serve(5);
  SECTION("its Node is lost, because it can't reach the cluster any more in the old way") {
    hosts_state[m("m0")->status.host_ref->name.str()].node_ready = false;
    REQUIRE(settle([&] { return condition("m0", "Ready").starts_with("False"); }, 60));
  }
  SECTION("its update waits for a schedule") {
    guard = [](const reconcile::PermitRequest& r) -> reconcile::Verdict {
      if (r.operation == "MachineUpdate") return reconcile::Refused{.kind = "ChangeBudget", .name = "freeze", .reason = "ScheduleClosed"};
      return reconcile::Granted{r.id()};
    };
    update("m0", "k-2", "rev2");
  }
  SECTION("its deletion waits for a schedule") {
    guard = [](const reconcile::PermitRequest& r) -> reconcile::Verdict {
      if (r.operation == "MachineDelete") return reconcile::Refused{.kind = "ChangeBudget", .name = "freeze", .reason = "ScheduleClosed"};
      return reconcile::Granted{r.id()};
    };
    remove("m0");
  }
  for (int i = 0; i < 10; ++i) step();
  reach(second);
  CHECK(settle([&] { return all([&](const auto& m) { return reaches(m, second); }); }, 400));
}

TEST_CASE_METHOD(InfoWorld, "if one host dies right after it was informed, the others still follow", "[cluster-info]") {
  serve(4);
  reach(second);
  std::string dead;
  REQUIRE(settle(
      [&] {
        for (int i = 0; i < 4; ++i)
          if (m("m" + std::to_string(i))->status.operation) dead = std::to_string(i);
        return !dead.empty();
      },
      60));
  hosts_state["h" + dead].alive = false;
  CHECK(settle([&] { return all([&](const auto& name) { return name == "m" + dead || reaches(name, second); }); }, 600));
  CHECK(m("m" + dead)->status.last_operation->result == api::OperationResult::lost);
  hosts_state["h" + dead].alive = true;  // it finds the change in its assignment
  CHECK(settle([&] { return all([&](const auto& m) { return reaches(m, second) && running(m, "rev1"); }); }, 300));
}

TEST_CASE("all hosts follow their cluster, even if the operator dies after any write", "[cluster-info]") {
  for (std::uint64_t seed = 1; seed <= 5; ++seed) {
    INFO("seed " << seed);
    InfoWorld w(seed);
    w.serve(3);
    w.deaths_per_mille = 300;
    w.reach(second);
    CHECK(w.settle([&] { return w.all([&](const auto& m) { return w.reaches(m, second) && w.running(m, "rev1"); }); }, 600));
    CHECK(w.restarts == 3);
  }
}
