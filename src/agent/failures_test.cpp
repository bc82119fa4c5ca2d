// What keeps the engine from reaching the desired state: a full disk, work that kills the agent, a damaged version to go back to, and
// values that only a newer endstate knows.
#include <catch2/catch.hpp>

#include "reconcile/base/words.hpp"
#include "reconcile/json/encode.hpp"
#include "src/agent/converge/attempt.hpp"
#include "src/agent/testing.hpp"

using namespace endstate;
using namespace endstate::agent;
using namespace endstate::agent::testing;

namespace {

using State = api::PackageState;
using Catch::Contains;

const std::string service = R"(,"service":{"unit":"app.service","content":"[Service]\nExecStart=/usr/local/bin/app\n"})";
const std::string slow_probe = R"(,"probes":[{"name":"p","command":["/bin/false"],"periodSeconds":1,"failureThreshold":2}])";

struct Bench : Machine {
  std::unique_ptr<FaultHost> fault = host();
  std::unique_ptr<Engine> engine = std::make_unique<Engine>(*fault, settings());
  void restart_agent() {
    engine.reset();
    fault = host();
    engine = std::make_unique<Engine>(*fault, settings());
  }
  Round settle(const Order& order) { return Machine::settle(*engine, order); }
  // Runs an agent that dies at the first step whose name begins with `step`. Returns false if there was no such step.
  bool dies_at(const std::string& step, const Order& order) {
    restart_agent();
    fault->kill_at = step;
    try {
      settle(order);
    } catch (const Killed&) {
      return true;
    }
    return false;
  }
  Order app(const std::string& version, const std::string& grant, const std::string& spec = service) {
    return order_of({make_package(*this, {.slot = "app", .version = version, .spec = spec})}, grant);
  }
  std::string runs() const {
    const auto view = outside_view(disk.path());
    return view.contains("/usr/local/bin/app") ? view.at("/usr/local/bin/app") : "";
  }
  void damage_good() const {
    const auto* record = find_slot(engine->journal(), "app");
    put(at(generation_path(record->good, "root/usr/local/bin/app")), "edited in place");
  }
};

State state_of(const Round& round, std::string_view slot = "app") {
  const auto* r = find_report(round, slot);
  return r == nullptr ? State::unknown : r->state;
}
std::string message_of(const Round& round, std::string_view slot = "app") {
  const auto* r = find_report(round, slot);
  return r == nullptr ? "no report" : r->reason.str() + ": " + r->message.str();
}

}  // namespace

TEST_CASE("an artifact never uses the last tenth of a disk", "[agent][disk]") {
  Bench b;
  b.settle(b.app("1", "g1"));
  auto order = b.app("2", "g2");
  auto spec = order.spec.packages[0].spec.raw.str();
  spec.insert(spec.find("\"sha256\""), R"("sizeBytes":2147483648,)");
  order.spec.packages[0].spec.raw = Text(spec);
  b.fault->disk = DiskSpace{.free = std::uint64_t{1} << 30U, .size = std::uint64_t{20} << 30U};
  b.fault->log.clear();
  const auto round = b.settle(order);
  CHECK_THAT(message_of(round), Contains("DiskFull") && Contains("2048 MiB") && Contains("1024 MiB free") && Contains("the last 2048 MiB"));
  CHECK(b.runs() == "link to: app 1\n");
  for (const auto& what : b.fault->log) CHECK_FALSE(what.starts_with("fetch"));
}

TEST_CASE("a partial download needs space only for the rest, and is deleted if the rest doesn't fit", "[agent][disk]") {
  Bench b;
  b.settle(b.app("1", "g1"));
  auto order = b.app("2", "g2");
  const auto file = b.shop.path() + "/app-2.tar.gz";
  const auto size = std::filesystem::file_size(file);
  auto spec = order.spec.packages[0].spec.raw.str();
  spec.insert(spec.find("\"sha256\""), "\"sizeBytes\":" + std::to_string(size) + ",");
  order.spec.packages[0].spec.raw = Text(spec);
  const auto part = b.at(blob_path(sha256_of_file(file))) + ".part";
  put(part, get(file).substr(0, size / 2));
  SECTION("the rest fits") {
    b.fault->disk = DiskSpace{.free = 2 * size - size / 2 + 1, .size = 10};
    CHECK(state_of(b.settle(order)) == State::ready);
  }
  SECTION("the rest doesn't fit") {
    b.fault->disk = DiskSpace{.free = size, .size = 10};
    CHECK_THAT(message_of(b.settle(order)), Contains("DiskFull"));
    CHECK_FALSE(std::filesystem::exists(part));
  }
}

TEST_CASE("a version that kills the agent while it is prepared is given up, and tried again after a new grant", "[agent][starts]") {
  Bench b;
  b.settle(b.app("1", "g1"));
  const std::string step = GENERATE("unpack ", "fetch ");
  const auto order = b.app("2", "g2");
  for (int deaths = 0; deaths < max_starts; ++deaths) REQUIRE(b.dies_at(step, order));
  CHECK_FALSE(b.dies_at(step, order));
  auto round = b.settle(order);
  CHECK(state_of(round) == State::failed);
  CHECK_THAT(message_of(round), Contains("Interrupted") && Contains("died 3 times") && Contains("memory"));
  CHECK(b.runs() == "link to: app 1\n");
  CHECK(b.engine->journal().preparations.empty());
  b.restart_agent();
  CHECK(state_of(b.settle(b.app("2", "g3"))) == State::ready);
}

TEST_CASE("a normal stop of the agent while it prepares a version is not counted as a failure", "[agent][starts]") {
  Bench b;
  b.settle(b.app("1", "g1"));
  const auto order = b.app("2", "g2");
  for (int i = 0; i < 5; ++i) {
    b.restart_agent();
    b.fault->cancel();
    b.engine->round(order, b.now());
  }
  b.restart_agent();
  CHECK(state_of(b.settle(order)) == State::ready);
}

TEST_CASE("a rollback that kills the agent is delayed, and reported", "[agent][starts]") {
  Bench b;
  b.settle(b.app("1", "g1"));
  const auto order = b.app("2", "g2", service + slow_probe);
  const auto works_on = [&](Work work) {
    const auto* record = find_slot(b.engine->journal(), "app");
    return record->attempt && record->attempt->work == work;
  };
  while (!works_on(Work::revert))
    if (const auto round = b.engine->round(order, b.now()); !round.did) b.pass(std::chrono::seconds(1));
  int deaths = 0;
  while (b.dies_at("link ", order)) REQUIRE(++deaths < max_starts);
  CHECK(deaths == max_starts - 1);  // the agent that was killed first counts, too
  const auto round = b.engine->round(order, b.now());
  CHECK_FALSE(round.did);
  CHECK_THAT(message_of(round),
             Contains("PackageProbeFailed") && Contains("the rollback on the host fails, too") && Contains("died 3 times"));
  b.fault->kill_at.clear();
  b.pass(hopeless_backoff);
  CHECK(state_of(b.settle(order)) == State::failed);
  CHECK(b.runs() == "link to: app 1\n");
  CHECK_FALSE(works_on(Work::revert));
}

TEST_CASE("a damaged version to roll back to is staged again, or replaced by a newer desired version", "[agent][revert]") {
  Bench b;
  b.settle(b.app("1", "g1"));
  const auto bad = b.app("2", "g2", service + slow_probe);
  // Stops when the new version is being probed, and then damages the old one.
  while (!find_slot(b.engine->journal(), "app")->attempt || find_slot(b.engine->journal(), "app")->attempt->phase != InstallPhase::probe)
    b.engine->round(bad, b.now());
  b.damage_good();
  SECTION("its artifact is still on the disk") {
    std::filesystem::remove(b.shop.path() + "/app-1.tar.gz");  // the artifact on the disk is enough
    const auto round = b.settle(bad);
    CHECK(state_of(round) == State::failed);
    CHECK(find_report(round, "app")->actual->name == "app-1");
    CHECK(b.runs() == "link to: app 1\n");
    CHECK(b.units->active.contains("app.service"));
  }
  SECTION("its artifact is gone, and another version is installed at once") {
    std::filesystem::remove_all(b.at("/var/lib/endstate/blobs"));
    std::filesystem::create_directories(b.at("/var/lib/endstate/blobs"));
    std::filesystem::remove(b.shop.path() + "/app-1.tar.gz");
    b.settle(bad);
    REQUIRE(find_slot(b.engine->journal(), "app")->attempt);
    const auto round = b.settle(b.app("3", "g3"));
    CHECK(state_of(round) == State::ready);
    CHECK(b.runs() == "link to: app 3\n");
  }
  SECTION("its artifact is gone, and the host is released") {
    std::filesystem::remove_all(b.at("/var/lib/endstate/blobs"));
    std::filesystem::remove(b.shop.path() + "/app-1.tar.gz");
    b.settle(bad);
    auto released = order_of({});
    released.spec.state = api::AssignmentState::released;
    CHECK(b.settle(released).plan.packages.empty());
    CHECK(b.runs().empty());
  }
}

TEST_CASE("the running version is repaired although another version is desired, which has failed", "[agent][revert]") {
  Bench b;
  b.settle(b.app("1", "g1"));
  const auto bad = b.app("2", "g2", service + slow_probe);
  CHECK(state_of(b.settle(bad)) == State::failed);
  b.damage_good();
  b.pass(look_period);
  b.settle(bad);
  CHECK(b.runs() == "link to: app 1\n");
}

TEST_CASE("the report of a service that doesn't start has its last output", "[agent][output]") {
  Bench b;
  b.units->last_output = "it said last: no such file: /etc/app/config";
  const std::string unit = GENERATE("# fails", "# never");
  const auto round = b.settle(b.app("1", "g1", R"(,"service":{"unit":"app.service","content":"[Service]\n)" + unit + R"(\n"})"));
  CHECK_THAT(message_of(round), Contains("ServiceFailed") && Contains("it said last: no such file: /etc/app/config"));
}

TEST_CASE("the folders of an archive are created with their modes, updated, and removed", "[agent][folders]") {
  Bench b;
  put(b.at("/opt/there/file"), "by hand");
  std::filesystem::permissions(b.at("/opt/there"), std::filesystem::perms(0750));
  const auto bare = outside_view(b.disk.path());
  const auto order = [&](const std::string& version, unsigned mode) {
    auto package = make_package(b, {.slot = "app",
                                    .version = version,
                                    .more = {{.path = "opt/there/", .type = 'd', .mode = 0777},
                                             {.path = "var/lib/app/", .type = 'd', .mode = mode},
                                             {.path = "var/lib/app/empty/", .type = 'd', .mode = 0755}}});
    auto spec = package.spec.raw.str();
    spec.insert(spec.find("\"method\""), R"("destination":"/",)");
    package.spec.raw = Text(spec);
    return order_of({package}, "g" + version);
  };
  const auto mode = [&](const std::string& path) { return std::filesystem::status(b.at(path)).permissions(); };
  CHECK(state_of(b.settle(order("1", 0700))) == State::ready);
  CHECK(mode("/var/lib/app") == std::filesystem::perms(0700));
  CHECK(std::filesystem::is_directory(b.at("/var/lib/app/empty")));
  CHECK(mode("/opt/there") == std::filesystem::perms(0750));  // the folder existed before, so it isn't changed
  CHECK(state_of(b.settle(order("2", 0711))) == State::ready);
  CHECK(mode("/var/lib/app") == std::filesystem::perms(0711));
  std::filesystem::remove(b.at("/var/lib/app/empty"));
  b.pass(look_period);
  b.settle(order("2", 0711));
  CHECK(std::filesystem::is_directory(b.at("/var/lib/app/empty")));
  auto released = order_of({});
  released.spec.state = api::AssignmentState::released;
  b.settle(released);
  CHECK(outside_view(b.disk.path()) == bare);
}

// ---- values that only a newer endstate knows ----

TEST_CASE("of an assignment with an unknown state only the agent's own package is installed", "[agent][unknown]") {
  Bench b;
  b.settle(b.app("1", "g1"));
  auto order = b.app("2", "g2");
  order.generation = 2;
  order.spec.state = static_cast<api::AssignmentState>(reconcile::unknown_word_value("Hibernated"));
  const auto before = outside_view(b.disk.path());
  auto round = b.settle(order);
  CHECK(outside_view(b.disk.path()) == before);
  CHECK(round.order->generation == 1);  // the report is still about the order before
  const auto* workable = find_condition(round.plan.conditions, "HostWorkable");
  REQUIRE(workable != nullptr);
  CHECK(workable->reason == "OrderNotUnderstood");
  CHECK_THAT(workable->message.str(), Contains("'Hibernated'"));
  order.spec.packages.push_back(make_package(b, {.slot = "endstate-agent", .version = "9"}));
  for (int i = 0; i < 50 && !round.begin_again; ++i) round = b.engine->round(order, b.now());
  CHECK(round.begin_again);
  CHECK(b.runs() == "link to: app 1\n");
}

TEST_CASE("if the first assignment has an unknown state, nothing is changed, and that is reported", "[agent][unknown]") {
  Bench b;
  auto order = b.app("1", "g1");
  order.spec.state = static_cast<api::AssignmentState>(reconcile::unknown_word_value("Hibernated"));
  const auto round = b.engine->round(order, b.now());
  REQUIRE(round.error);
  CHECK_THAT(round.error->message, Contains("'Hibernated'"));
  CHECK(b.runs().empty());
}

TEST_CASE("an unknown request fails, also for the next agent", "[agent][unknown]") {
  Bench b;
  auto order = b.app("1", "g1");
  order.spec.requests = {{.id = "r1", .type = static_cast<api::RequestType>(reconcile::unknown_word_value("Defragment"))}};
  for (int agents = 0; agents < 2; ++agents) {
    const auto round = b.settle(order);
    REQUIRE(round.plan.requests.size() == 1);
    CHECK(round.plan.requests[0].state == api::RequestState::failed);
    CHECK_THAT(round.plan.requests[0].message.str(), Contains("'Defragment'"));
    CHECK(state_of(round) == State::ready);
    CHECK(b.units->reboots == 0);
    b.restart_agent();
  }
}

TEST_CASE("a version that a newer agent has staged keeps running under an older agent", "[agent][unknown]") {
  Bench b;
  const auto order = b.app("1", "g1");
  b.settle(order);
  const auto* record = find_slot(b.engine->journal(), "app");
  const auto file = b.at(generation_path(record->good, "manifest.json"));
  auto manifest = get(file);
  SECTION("its spec has an unknown value") {
    manifest.replace(manifest.find("\"service\""), 9, R"("hooks":[{"name":"h","point":"PreDrain","command":["/bin/false"]}],"service")");
    put(file, manifest);
  }
  SECTION("its manifest can't be read") { put(file, "{}x"); }
  b.restart_agent();
  const auto starts = b.units->starts["app.service"];
  const auto round = b.engine->round(std::nullopt, b.now());
  CHECK_FALSE(round.error);
  CHECK(b.runs() == "link to: app 1\n");
  CHECK(b.units->starts["app.service"] == starts);
  CHECK(state_of(b.settle(order)) == State::ready);
  CHECK(b.runs() == "link to: app 1\n");
}
