#include "reconcile/cache/caches.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "reconcile/cache/excess.hpp"
#include "reconcile/run/manager.hpp"
#include "reconcile/sim/seeds.hpp"
#include "reconcile/sim/sim_api.hpp"
#include "reconcile/sim/toy.hpp"

using namespace reconcile;
using namespace std::chrono_literals;
using nlohmann::json;
using toy::Part, toy::Widget;

namespace {

const Resource& widgets = resource_of<Widget>;

void make_widget(SimApi& api, const std::string& name, const json& spec = {{"parts", 1}}) {
  const json body{{"metadata", {{"name", name}, {"namespace", "ns"}}}, {"spec", spec}};
  REQUIRE(api.request({.verb = Verb::create, .resource = &widgets, .name_space = "ns", .body = body.dump()}));
}
void edit_widget(SimApi& api, const std::string& name, const json& spec) {
  REQUIRE(api.request(
      {.verb = Verb::merge_patch, .resource = &widgets, .name_space = "ns", .name = name, .body = json{{"spec", spec}}.dump()}));
}

struct Watching {
  SimWorld world;
  SimApi api;
  SimEnv env;
  Caches caches;

  explicit Watching(std::uint64_t seed = 1, SimApiOptions api_options = {}, CachesOptions options = {})
      : world(seed), api(world, std::move(api_options)), env(world, "p"), caches(env, seed_log("p"), options) {
    env.serve("", api);
  }
  WatchState state(std::string_view plural = "widgets") const {
    for (const auto& s : caches.states())
      if (s.kind->resource->plural == plural) return s;
    FAIL("not watched");
    return caches.states().front();
  }
};

}  // namespace

TEST_CASE("caches: the objects of an index can be counted, and the first ones read without the others", "[cache]") {
  constexpr Index by_color = index<Widget>("color", [](const Widget& w, auto& emit) { emit(w.spec.color.view()); });
  Watching w;
  for (const char* name : {"c", "a", "b"}) make_widget(w.api, name, {{"color", "red"}});
  make_widget(w.api, "d", {{"color", "blue"}});
  w.caches.watch("", {.kind = &kind_of<Widget>});
  w.world.run_for(5s);
  const View& view = w.caches;
  CHECK(view.count<Widget>("", by_color, "red") == 3);
  CHECK(view.count<Widget>("", by_color, "green") == 0);
  CHECK(view.count<Widget>("elsewhere", by_color, "red") == 0);
  const auto first = view.by_index<Widget>("", by_color, "red", 2);
  REQUIRE(first.size() == 2);
  CHECK(first[0]->metadata.name == "a");
  CHECK(first[1]->metadata.name == "b");
}

// An operator of the previous release reads objects of a newer one, in which a field has another type.
TEST_CASE("caches: objects that this version can't decode are known by name, and cause no relist", "[unreadable]") {
  SimWorld world(1);
  SimApi api(world);
  make_widget(api, "good");
  make_widget(api, "new", {{"parts", "as many as there are"}});
  make_widget(api, "changed", {{"parts", 2}});
  SimEnv env(world, "p");
  env.serve("", api);
  Caches caches(env, seed_log("p"));
  toy::ToyGuard guard(env);
  toy::WidgetLoop loop;
  Metrics metrics("toy");
  Manager manager(env, caches, guard, {&loop}, {.program = "toy"}, metrics, seed_log("p"));
  manager.start();
  REQUIRE(world.run_until([&] { return api.count(resource_of<Part>) == 3; }, 30s));
  const auto unreadable = caches.unreadable("", kind_of<Widget>);
  REQUIRE(unreadable.size() == 1);
  CHECK(unreadable[0].key.str() == "ns/new");
  CHECK(json::parse(unreadable[0].text)["spec"]["parts"] == "as many as there are");
  CHECK(caches.newest_object("", widgets) > 0);

  // The object changes while the operator runs. The operator then overwrites its status with that of the old record.
  edit_widget(api, "changed", {{"parts", {{"exactly", 3}}}});
  world.run_for(2s);
  CHECK(caches.any_unreadable("", kind_of<Widget>));
  CHECK(caches.get<Widget>("", "ns", "changed")->spec.parts == 2);
  manager.enqueue("widget_maker", {"ns", "changed"});
  REQUIRE(api.request({.verb = Verb::remove, .resource = &resource_of<Part>, .name_space = "ns", .name = "changed-1"}));  // causes a write
  world.run_for(20min);
  for (const auto& s : caches.states()) CHECK(s.relists == 1);  // only the first list
  CHECK(caches.newest_object("", widgets) <= caches.version("", widgets));

  edit_widget(api, "changed", {{"parts", 1}});
  edit_widget(api, "new", {{"parts", 1}});
  REQUIRE(world.run_until([&] { return !caches.any_unreadable("", kind_of<Widget>); }, 10s));
  CHECK(world.run_until([&] { return api.count(resource_of<Part>) == 3; }, 30min));
}

TEST_CASE("caches: an undecodable object that was deleted or created again leaves nothing behind", "[unreadable]") {
  Watching w;
  make_widget(w.api, "a");
  w.caches.watch("", {.kind = &kind_of<Widget>});
  w.world.run_for(5s);
  REQUIRE(w.api.request({.verb = Verb::remove, .resource = &widgets, .name_space = "ns", .name = "a"}));
  make_widget(w.api, "a", {{"parts", "x"}});
  w.world.run_for(5s);
  CHECK(!w.caches.get<Widget>("", "ns", "a"));  // the version that could be decoded belonged to the deleted object
  CHECK(w.caches.unreadable("", kind_of<Widget>).size() == 1);
  w.api.forget_history();
  w.api.cut_watches();
  w.world.run_for(1min);
  CHECK(w.caches.unreadable("", kind_of<Widget>).size() == 1);
  REQUIRE(w.api.request({.verb = Verb::remove, .resource = &widgets, .name_space = "ns", .name = "a"}));
  w.world.run_for(5s);
  CHECK(!w.caches.any_unreadable("", kind_of<Widget>));
}

namespace {

struct Crowded : Watching {
  explicit Crowded(CachesOptions options) : Watching(1, {}, std::move(options)) { env.serve("far", api); }
  bool is_cut() const { return has_too_many_objects(caches.sight("far")); }
};

}  // namespace

TEST_CASE("caches: a connection with too many objects is dropped while they are received, and tried again later", "[excess]") {
  Crowded w({.limits = {.max_objects = 1'000}});
  for (int i = 0; i < 1'500; ++i) make_widget(w.api, "w" + std::to_string(i));
  int broke = 0;
  w.caches.on_progress([&](std::string_view cluster, const Kind&, bool b) { broke += cluster == "far" && b; });
  w.caches.watch("far", {.kind = &kind_of<Widget>});
  w.caches.watch("far", {.kind = &kind_of<Part>});
  w.caches.watch("", {.kind = &kind_of<Widget>});  // the limits don't apply to the meta cluster
  w.world.run_for(20s);
  CHECK(w.is_cut());
  CHECK(w.caches.sight("far").why.find(" of them widgets; at most 1000 of 128 MiB") != std::string::npos);
  CHECK(broke == 2);
  CHECK(w.caches.states().size() == 1);  // only the meta cluster's watch is left
  CHECK(w.caches.synced("", kind_of<Widget>));
  CHECK(w.caches.sight("").seen);
  int calls = 0;
  w.env.on_send = [&](const Call& c) { calls += c.cluster == "far"; };
  w.world.run_for(4min);
  CHECK(calls == 0);
  CHECK(w.is_cut());
  for (int i = 100; i < 1'500; ++i)
    REQUIRE(w.api.request({.verb = Verb::remove, .resource = &widgets, .name_space = "ns", .name = "w" + std::to_string(i)}));
  REQUIRE(w.world.run_until([&] { return w.caches.sight("far").seen; }, 2min));
  CHECK(w.caches.list<Widget>("far").size() == 100);

  for (int i = 0; i < 1'500; ++i) make_widget(w.api, "x" + std::to_string(i));  // now by single events
  w.world.run_for(20s);
  CHECK(w.is_cut());
  w.caches.drop("far");
  w.world.run_for(10min);  // it was dropped, so it isn't tried again
  CHECK(w.caches.states().size() == 1);
}

TEST_CASE("caches: a kind of the meta cluster that hosts can create without limit is dropped alone", "[excess]") {
  Crowded w({.limits = {.max_objects = 1'000}, .open_to_hosts = {&widgets}});
  w.caches.watch("", {.kind = &kind_of<Widget>});
  w.caches.watch("", {.kind = &kind_of<Part>});
  for (int i = 0; i < 900; ++i) make_widget(w.api, "w" + std::to_string(i));
  w.world.run_for(20s);
  CHECK(w.caches.synced("", kind_of<Widget>));
  for (int i = 900; i < 1'500; ++i) make_widget(w.api, "w" + std::to_string(i));
  w.world.run_for(20s);
  CHECK_FALSE(w.caches.synced("", kind_of<Widget>));
  CHECK(w.caches.list<Widget>("").empty());  // none of it is kept
  CHECK(w.caches.synced("", kind_of<Part>));
  CHECK(w.caches.states().size() == 1);
  w.world.run_for(6min);  // tried again, with the same result
  CHECK_FALSE(w.caches.synced("", kind_of<Widget>));
  for (int i = 100; i < 1'500; ++i)
    REQUIRE(w.api.request({.verb = Verb::remove, .resource = &widgets, .name_space = "ns", .name = "w" + std::to_string(i)}));
  REQUIRE(w.world.run_until([&] { return w.caches.synced("", kind_of<Widget>); }, 6min));
  CHECK(w.caches.list<Widget>("").size() == 100);
}

TEST_CASE("caches: there is also a limit for bytes, and one for all connections together", "[excess]") {
  const std::string big(1u << 20, 'x');
  SECTION("of one connection") {
    Crowded w({.limits = {.max_bytes = 10u << 20}});
    for (int i = 0; i < 9; ++i) make_widget(w.api, "w" + std::to_string(i), {{"color", big + std::to_string(i)}});
    w.caches.watch("far", {.kind = &kind_of<Widget>});
    w.world.run_for(20s);
    CHECK(!w.is_cut());
    edit_widget(w.api, "w0", {{"color", big + big + big}});
    w.world.run_for(5s);
    CHECK(w.is_cut());
  }
  SECTION("of all connections: the largest one is dropped") {
    Crowded w({.limits = {.max_total_bytes = 10u << 20}});
    SimApi small(w.world);
    w.env.serve("near", small);
    for (int i = 0; i < 8; ++i) make_widget(w.api, "w" + std::to_string(i), {{"color", big + std::to_string(i)}});
    for (int i = 0; i < 4; ++i) make_widget(small, "w" + std::to_string(i), {{"color", big + std::to_string(i)}});
    w.caches.watch("far", {.kind = &kind_of<Widget>});
    w.world.run_for(20s);
    CHECK(!w.is_cut());
    w.caches.watch("near", {.kind = &kind_of<Widget>});
    w.world.run_for(20s);
    CHECK(w.is_cut());
    CHECK(w.caches.sight("near").seen);
  }
  SECTION("a text that many objects share counts once, and one that no object has any more doesn't count") {
    Crowded w({.limits = {.max_bytes = 10u << 20}});
    for (int i = 0; i < 30; ++i) make_widget(w.api, "w" + std::to_string(i), {{"color", big}});
    w.caches.watch("far", {.kind = &kind_of<Widget>});
    w.world.run_for(20s);
    CHECK(w.caches.usage()["far"].bytes >> 20 == 1);
    CHECK(w.caches.usage()["far"].share == Approx(0.11).margin(0.01));  // with the pool's table
    for (int i = 0; i < 7; ++i) edit_widget(w.api, "w" + std::to_string(i), {{"color", big + std::to_string(i)}});
    for (int i = 0; i < 20; ++i) {
      edit_widget(w.api, "w0", {{"color", std::to_string(i) + big}});
      w.world.run_for(1s);
    }
    CHECK(!w.is_cut());
    CHECK(w.caches.usage()["far"].share > 0.8);
  }
  SECTION("a relist of the same objects doesn't count twice") {
    Crowded w({.limits = {.max_objects = 1'000}});
    for (int i = 0; i < 900; ++i) make_widget(w.api, "w" + std::to_string(i));
    w.caches.watch("far", {.kind = &kind_of<Widget>});
    w.world.run_for(20s);
    w.api.forget_history();
    w.api.cut_watches();
    w.world.run_for(1min);
    CHECK(w.caches.states().front().relists >= 2);
    CHECK(w.caches.sight("far").seen);
  }
}
