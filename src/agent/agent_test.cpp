// The agent on a simulated API server, with a machine in a folder.
#include "src/agent/agent.hpp"

#include <algorithm>
#include <catch2/catch.hpp>

#include "reconcile/json/encode.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/parse/decode.hpp"
#include "reconcile/sim/sim_api.hpp"
#include "reconcile/transport/url.hpp"
#include "src/agent/testing.hpp"

using namespace endstate;
using namespace endstate::agent;
using namespace endstate::agent::testing;

namespace {

using namespace std::chrono_literals;
using reconcile::Call, reconcile::Verb;

struct Rig : Machine {
  reconcile::SimWorld world{7};
  reconcile::SimApi server{world};
  std::unique_ptr<FaultHost> fault;
  std::unique_ptr<Engine> engine;
  std::unique_ptr<reconcile::SimEnv> env;
  std::unique_ptr<HostAgent> agent;
  std::vector<std::string> events, watched;
  std::string passed_on;  // the revision of the last HostAssignment that the agent has passed on
  std::map<std::string, int> sent;
  std::string report;   // body of the last write of the status
  SystemInfo system{};  // what the agent knows of its host
  reconcile::Pool pool;

  void start(reconcile::SimFaults faults = {}) {
    fault = host();
    engine = std::make_unique<Engine>(*fault, settings());
    env = std::make_unique<reconcile::SimEnv>(world, "agent", faults);
    env->serve("", server);
    env->on_send = [this](const Call& c) {
      if (!reconcile::is_read(c.verb))
        ++sent[std::string(reconcile::verb_name(c.verb)) + " " + std::string(c.resource->plural) + "/" + c.name];
      if (c.verb == Verb::apply) report = c.body;
    };
    AgentOptions options{.host_uid = "h-uid", .identity = "h1", .version = "1"};
    options.system = system;
    options.watch = [this](const std::vector<std::string>& paths) { watched = paths; };
    options.assigned = [this](const api::HostAssignment& a) { passed_on = a.spec.revision.str(); };
    agent = std::make_unique<HostAgent>(*env, *engine, std::move(options), reconcile::no_log(),
                                        [this](const PackageEvent& event, const Text&) { events.push_back(event.reason); });
    agent->start();
    agent->follow();
  }
  void kill() {
    env->kill();
    agent.reset();
    engine.reset();
  }
  void must(Call call) {
    auto done = server.request(std::move(call));
    if (!done) FAIL(done.error().message);
  }
  void assign(const Order& order, std::string_view name = "h-uid") {
    api::HostAssignment a;
    a.metadata.name = name;
    a.spec = order.spec;
    const auto body = reconcile::encode_object("endstate.dev/v1alpha1", "HostAssignment", reconcile::type_of<api::HostAssignment>, &a);
    const bool there = server.get(reconcile::resource_of<api::HostAssignment>, {}, name).has_value();
    must({.verb = there ? Verb::merge_patch : Verb::create,
          .resource = &reconcile::resource_of<api::HostAssignment>,
          .name = there ? std::string(name) : "",
          .body = there ? R"({"spec":)" + reconcile::encode(order.spec) + "}" : body});
  }
  api::HostAssignment read() {
    return reconcile::decode<api::HostAssignment>(*server.get(reconcile::resource_of<api::HostAssignment>, {}, "h-uid"), pool).value();
  }
  bool is_ready(std::string_view version) {
    const auto a = read();
    return a.status.packages.size() == 1 && a.status.packages[0].state == api::PackageState::ready && a.status.packages[0].actual &&
           a.status.packages[0].actual->name == version && a.status.observed_generation == a.metadata.generation &&
           a.status.observed_revision == a.spec.revision;
  }
  bool until(const std::function<bool()>& done, std::chrono::nanoseconds limit = 10min) { return world.run_until(done, limit); }
};

std::string managed_by(std::string_view manager, reconcile::WallTime when) {
  return R"({"manager":")" + std::string(manager) + R"(","operation":"Update","time":")" + reconcile::format_rfc3339(when) + R"("})";
}

// Says in each answer about a Lease who has written it and when, as a real API server does.
class DatedServer final : public reconcile::SimServer {
 public:
  DatedServer(reconcile::SimApi& api, reconcile::SimWorld& world) : api_(api), world_(world) {}
  Reply serve(const Call& call) override {
    auto reply = api_.serve(call);
    if (call.resource == nullptr || call.resource->plural != "leases" || reply.frames.size() != 1) return reply;
    static const std::string opening = R"("metadata":{)";
    auto& lease = reply.frames.front();
    const auto at = lease.find(opening);
    REQUIRE(at != std::string::npos);
    lease.insert(at + opening.size(), R"("managedFields":[)" + managed_by("endstate-agent", world_.wall()) + "],");
    return reply;
  }
  Result<reconcile::Handle> serve_watch(const Call& call, Push push, End end) override {
    return api_.serve_watch(call, std::move(push), std::move(end));
  }

 private:
  reconcile::SimApi& api_;
  reconcile::SimWorld& world_;
};

}  // namespace

TEST_CASE("an agent follows its own HostAssignment, reports, and renews its Lease", "[agent]") {
  Rig r;
  r.start();
  r.assign(order_of({make_package(r, {.slot = "other", .version = "1"})}), "another-host");
  r.assign(order_of({make_package(r, {.slot = "runtime", .version = "1"})}));
  REQUIRE(r.until([&] { return r.is_ready("runtime-1"); }));
  const auto a = r.read();
  CHECK(a.status.agent->boot_id == "boot-1");
  CHECK(a.status.capacity.has("endstate.dev/free-disk"));
  CHECK(find_condition(a.status.conditions, "RuntimeReady")->status == reconcile::ConditionStatus::true_);
  CHECK(find_condition(a.status.conditions, "NetworkReady")->status == reconcile::ConditionStatus::true_);
  CHECK_FALSE(outside_view(r.disk.path()).contains("/usr/local/bin/other"));
  CHECK(r.events == std::vector<std::string>{"Installed"});
  const std::string head = R"({"apiVersion":"endstate.dev/v1alpha1","kind":"HostAssignment","metadata":{"name":"h-uid","uid":")";
  CHECK_THAT(r.report, Catch::StartsWith(head + a.metadata.uid.str() + R"("},"status":{)"));
  CHECK_THAT(r.report, Catch::EndsWith(R"("status":)" + reconcile::encode(a.status) + "}"));

  SECTION("a wrong clock is reported until it is right again") {
    DatedServer dated(r.server, r.world);
    r.env->serve("", dated);
    const auto reported = [&] { return find_condition(r.read().status.conditions, "ClockOff") != nullptr; };
    r.world.run_for(5min);
    CHECK_FALSE(reported());
    r.env->jump_wall(45s);
    CHECK(r.until(reported, 3min));
    r.env->jump_wall(-40s);
    CHECK(r.until([&] { return !reported(); }, 3min));
    r.kill();
  }
  SECTION("it writes only its Lease while nothing changes") {
    r.sent.clear();
    r.world.run_for(30min);
    CHECK(r.sent.size() == 1);
    CHECK(r.sent["patch leases/host-h-uid"] >= 26);
    CHECK(r.sent["patch leases/host-h-uid"] <= 34);
  }
  SECTION("the files of its packages are watched, and restored as soon as they change") {
    const auto has = [&](const std::string& path) { return std::find(r.watched.begin(), r.watched.end(), path) != r.watched.end(); };
    REQUIRE(r.until([&] { return has("/usr/local/bin/runtime"); }));
    CHECK(has("/var/lib/endstate/current/runtime"));
    r.world.run_for(11s);
    std::filesystem::remove(r.at("/usr/local/bin/runtime"));
    r.agent->look();
    r.world.run_for(1s);
    CHECK(outside_view(r.disk.path()).contains("/usr/local/bin/runtime"));
  }
  SECTION("an update succeeds although replies are lost and watches break") {
    r.env->set_faults({.refused = 200, .reply_lost = 200, .watch_cut = 200});
    r.assign(order_of({make_package(r, {.slot = "runtime", .version = "2"})}, "g2"));
    CHECK(r.until([&] { return r.is_ready("runtime-2"); }, 30min));
  }
  SECTION("a restarted agent changes nothing, and reports nothing that is known") {
    r.kill();
    r.sent.clear();
    r.start();
    r.world.run_for(5s);
    CHECK(r.sent == std::map<std::string, int>{{"patch leases/host-h-uid", 1}});
    for (const auto& what : r.fault->log) CHECK(what == "");
  }
  SECTION("without its HostAssignment the host keeps its packages, and drift is repaired") {
    r.must({.verb = Verb::remove, .resource = &reconcile::resource_of<api::HostAssignment>, .name = "h-uid"});
    r.world.run_for(1min);
    std::filesystem::remove(r.at("/usr/local/bin/runtime"));
    r.world.run_for(1min);
    CHECK(outside_view(r.disk.path()).contains("/usr/local/bin/runtime"));
    r.sent.clear();
    r.world.run_for(10min);
    CHECK(r.sent.empty());
  }
  SECTION("what a deleted HostAssignment has ordered isn't tried again") {
    const auto tool = make_package(r, {.slot = "tool", .version = "1"});
    const auto artifact = r.shop.path() + "/tool-1.tar.gz";
    std::filesystem::rename(artifact, artifact + ".away");
    r.assign(order_of({tool}, "g2"));
    r.world.run_for(1min);
    const bool restarts = GENERATE(false, true);
    if (restarts) r.kill();
    r.must({.verb = Verb::remove, .resource = &reconcile::resource_of<api::HostAssignment>, .name = "h-uid"});
    if (restarts) r.start();
    r.world.run_for(1min);
    std::filesystem::rename(artifact + ".away", artifact);
    r.world.run_for(20min);
    CHECK_FALSE(outside_view(r.disk.path()).contains("/usr/local/bin/tool"));
    r.assign(order_of({tool}, "g2"));
    CHECK(r.until([&] { return r.is_ready("tool-1"); }));
  }
  SECTION("drift is also repaired without an API server, after a reboot") {
    r.server.stop();
    r.kill();
    r.reboot();
    r.start();
    std::filesystem::remove(r.at("/usr/local/bin/runtime"));
    r.world.run_for(10min);
    CHECK(outside_view(r.disk.path()).contains("/usr/local/bin/runtime"));
    r.server.start();
    CHECK(r.until([&] { return r.read().status.agent->boot_id == "boot-2"; }));
  }
  SECTION("a released host is wiped, reports that, and can work for another Machine") {
    auto released = order_of({});
    released.spec.state = api::AssignmentState::released;
    r.assign(released);
    REQUIRE(r.until([&] {
      const auto now = r.read();
      return now.status.observed_generation == now.metadata.generation && now.status.packages.empty() &&
             find_condition(now.status.conditions, "Wiped");
    }));
    CHECK_FALSE(outside_view(r.disk.path()).contains("/usr/local/bin/runtime"));
    r.must({.verb = Verb::remove, .resource = &reconcile::resource_of<api::HostAssignment>, .name = "h-uid"});
    r.world.run_for(1min);
    r.assign(order_of({make_package(r, {.slot = "tool", .version = "1"})}, "g5", "m-2"));
    CHECK(r.until([&] { return r.is_ready("tool-1"); }));
    CHECK(r.until([&] { return r.server.count(reconcile::resource_of<reconcile::Lease>) > 0; }));
  }
  SECTION("a host that the agent can't work on is reported") {
    put(r.at("/var/lib/endstate/journal.json"), "{}x");
    r.kill();
    r.start();
    r.assign(order_of({make_package(r, {.slot = "runtime", .version = "2"})}, "g2"));
    r.world.run_for(2min);
    CHECK_FALSE(r.is_ready("runtime-2"));
    const auto now = r.read();
    REQUIRE(find_condition(now.status.conditions, "HostWorkable"));
    CHECK(find_condition(now.status.conditions, "HostWorkable")->status == reconcile::ConditionStatus::false_);
    CHECK(now.status.observed_generation == 1);
    CHECK(outside_view(r.disk.path()).at("/usr/local/bin/runtime") == "link to: runtime 1\n");
  }
}

TEST_CASE("a host doesn't go back to a HostAssignment that a restore of etcd has brought back", "[agent]") {
  Rig r;
  r.start();
  const bool numbered = GENERATE(true, false);  // an older operator writes no sequence
  const bool restarts = GENERATE(false, true);
  std::int64_t sequence = 0;
  const auto assign = [&](Order order) {
    if (numbered) order.spec.sequence = ++sequence;
    r.assign(order);
    r.world.run_for(1min);
  };
  const auto runtime = [&](const char* version) { return make_package(r, {.slot = "runtime", .version = version}); };
  const auto delete_assignment = [&] {
    r.must({.verb = Verb::remove, .resource = &reconcile::resource_of<api::HostAssignment>, .name = "h-uid"});
  };
  auto released = order_of({}, "g0", "m-0");
  released.spec.state = api::AssignmentState::released;
  std::shared_ptr<const reconcile::SimApi::Saved> snapshot;
  SECTION("an older version") {
    assign(order_of({runtime("1")}));
    snapshot = r.server.save();
  }
  SECTION("a request to reboot") {
    auto asked = order_of({runtime("2")});
    asked.spec.requests = {{.id = "q1", .type = api::RequestType::reboot}};
    assign(asked);
    snapshot = r.server.save();
    r.must({.verb = Verb::merge_patch,
            .resource = &reconcile::resource_of<api::HostAssignment>,
            .name = "h-uid",
            .body = R"({"spec":{"requests":null}})"});
  }
  SECTION("the release of the Machine before") {
    assign(released);
    snapshot = r.server.save();
    delete_assignment();
  }
  SECTION("the Machine before") {
    assign(order_of({runtime("1")}, "g0", "m-0"));
    snapshot = r.server.save();
    assign(released);
    delete_assignment();
  }
  assign(order_of({runtime("2")}, "g2"));
  REQUIRE(r.until([&] { return r.is_ready("runtime-2"); }));
  if (restarts) r.kill();
  r.server.restore(snapshot);
  if (restarts) r.start();
  r.fault->log.clear();
  r.world.run_for(5min);
  std::erase(r.fault->log, "write /var/lib/endstate/journal.json");  // it notes that a HostAssignment has gone
  CHECK(r.fault->log == std::vector<std::string>());                 // nothing on the host was changed
  CHECK(r.passed_on == "rev-g2");
  const auto reported = r.read().status;
  CHECK(reported.observed_revision == "rev-g2");
  CHECK(reported.kept == api::KeptAssignment{sequence, "m-1"});

  auto next = order_of({runtime("3")}, "g3");
  next.spec.sequence = sequence + 1;
  r.must({.verb = Verb::json_patch,
          .resource = &reconcile::resource_of<api::HostAssignment>,
          .name = "h-uid",
          .body = R"([{"op":"add","path":"/spec","value":)" + reconcile::encode(next.spec) + "}]"});
  CHECK(r.until([&] { return r.is_ready("runtime-3") && !r.read().status.kept; }));
  CHECK(r.passed_on == "rev-g3");
  r.kill();
}

TEST_CASE("an agent reports again what a restore has lost, and follows an operator that drops the sequence", "[agent]") {
  Rig r;
  auto first = order_of({make_package(r, {.slot = "runtime", .version = "1"})});
  first.spec.sequence = 5;
  r.assign(first);
  const auto snapshot = r.server.save();
  r.start();
  r.world.run_for(2min);
  REQUIRE(r.is_ready("runtime-1"));
  r.server.restore(snapshot);
  CHECK(r.until([&] { return r.is_ready("runtime-1"); }));
  const auto next = order_of({make_package(r, {.slot = "runtime", .version = "2"})}, "g2");
  r.must({.verb = Verb::json_patch,
          .resource = &reconcile::resource_of<api::HostAssignment>,
          .name = "h-uid",
          .body = R"([{"op":"add","path":"/spec","value":)" + reconcile::encode(next.spec) + "}]"});
  CHECK(r.until([&] { return r.is_ready("runtime-2"); }));
  r.kill();
}

TEST_CASE("an agent reports which Prefetch it has read, beside the condition about it", "[agent]") {
  Rig r;
  r.start();
  r.assign(order_of({make_package(r, {.slot = "runtime", .version = "1"})}));
  REQUIRE(r.until([&] { return r.is_ready("runtime-1"); }));
  CHECK(r.read().status.observed_prefetch.empty());
  const auto wanted = reconcile::encode(api::Prefetch{.id = "w1", .artifacts = {}});
  r.must({.verb = Verb::merge_patch,
          .resource = &reconcile::resource_of<api::HostAssignment>,
          .name = "h-uid",
          .body = R"({"metadata":{"annotations":{"endstate.dev/prefetch":)" + reconcile::quote(wanted) + "}}}"});
  REQUIRE(r.until([&] { return r.read().status.observed_prefetch == "w1"; }));
  CHECK(find_condition(r.read().status.conditions, "Prefetched")->status == reconcile::ConditionStatus::true_);
  r.kill();
}

TEST_CASE("an agent reports its host's hardware and kernel", "[agent]") {
  Rig r;
  r.system = {.uuid = "board-1", .kernel = "6.1.0-37-amd64"};
  r.start();
  r.assign(order_of({make_package(r, {.slot = "runtime", .version = "1"})}));
  REQUIRE(r.until([&] { return r.is_ready("runtime-1"); }));
  const auto agent = *r.read().status.agent;
  CHECK((agent.system_uuid == "board-1" && agent.kernel_version == "6.1.0-37-amd64"));
  r.kill();
}

TEST_CASE("the difference of the clocks is computed from the answer to a renewal", "[agent][clock]") {
  const auto server = *reconcile::parse_rfc3339("2026-11-23T03:34:15Z");
  const auto lease = [](const std::string& managers) { return R"({"metadata":{"name":"x","managedFields":[)" + managers + "]}}"; };
  const auto answer = lease(managed_by("other", server + 1h) + "," + managed_by("endstate-agent", server - 1h) + "," +
                            managed_by("endstate-agent", server));
  CHECK(clock_ahead(answer, server + 400ms, server + 600ms) == 0ms);
  CHECK(clock_ahead(answer, server + 60s, server + 61s) == 60s);
  CHECK(clock_ahead(answer, server - 60s, server - 60s) == -60'500ms);
  CHECK_FALSE(clock_ahead(answer, server, server + 6s));  // it took too long
  CHECK_FALSE(clock_ahead(answer, server + 1s, server));  // the clock was set back meanwhile
  CHECK_FALSE(clock_ahead(lease(""), server, server));
  CHECK_FALSE(clock_ahead(lease(managed_by("other", server)), server, server));
  CHECK_FALSE(clock_ahead("{}x", server, server));
  CHECK_FALSE(clock_ahead("", server, server));
}
