#include "controllers/host/loop/installation_loop.hpp"

#include "apis/v1alpha1/machine.hpp"
#include "controllers/guard/loop/disruptive.hpp"
#include "controllers/testing/loop_world.hpp"
#include "reconcile/kube/core.hpp"
#include "reconcile/kube/workloads.hpp"

using namespace endstate::testing;
using namespace std::chrono_literals;
namespace api = endstate::v1alpha1;

namespace {

constexpr reconcile::Resource installers{"batch", "v1", "cronjobs", "CronJob", true};

// Stands for the enrolment loop, which keeps the tokens in the cache.
struct TokenWatcher final : reconcile::Loop {
  std::string_view name() const override { return "tokens"; }
  const reconcile::Kind& kind() const override { return reconcile::kind_of<reconcile::Secret>; }
  std::vector<reconcile::Source> sources() const override { return {reconcile::watched<reconcile::Secret>()}; }
  std::function<reconcile::Plan()> observe(const reconcile::Snapshot&, const reconcile::Key&) const override { return nullptr; }
};

struct NewRack : LoopWorld {
  endstate::host::InstallationLoop loop;
  TokenWatcher tokens;
  std::optional<OperatorProcess> op;

  NewRack() : LoopWorld(1, "endstate-system") {
    Objects::must(server, {.verb = reconcile::Verb::create,
                           .resource = &installers,
                           .name_space = name_space,
                           .body = R"({"metadata": {"name": "maas", "annotations": {"endstate.dev/max-installing": "2"}}, "spec": {
                             "suspend": true, "jobTemplate": {"spec": {"template": {"spec": {"containers": [{"name": "c"}]}}}}}})"});
    for (const char* n : {"1", "2", "3"}) add(std::string("h") + n, std::string("10.0.0.") + n);
    each_second = [this] { give_tokens(); };
    start();
  }
  void start() {
    op.emplace(world, server, Loops{&loop, &tokens},
               reconcile::ManagerOptions{.program = "endstate", .disruptive = endstate::guard::disruptive});
    op->manager.start();
  }
  void add(const std::string& name, const std::string& address) {
    create<api::Host>({{"metadata", {{"name", name}}}, {"spec", {{"address", address}, {"installerRef", {{"name", "maas"}}}}}});
  }
  void annotate(const std::string& name, const char* key, const json& value) {
    patch<api::Host>(name, {{"metadata", {{"annotations", {{key, value}}}}}});
  }
  void request(const std::string& name) { annotate(name, "endstate.dev/install", object<api::Host>(name)["metadata"]["uid"]); }
  std::string token_of(const json& host) const { return "endstate-enrol-" + host["metadata"]["uid"].get<std::string>(); }
  void give_tokens() {
    for (const auto& host : all<api::Host>()) {
      const auto wanted = host.value("/metadata/annotations/endstate.dev~1enrol"_json_pointer, "");
      if (wanted.empty()) continue;
      if (!object<reconcile::Secret>(token_of(host)).empty()) remove<reconcile::Secret>(token_of(host));
      create<reconcile::Secret>(
          {{"metadata",
            {{"name", token_of(host)}, {"annotations", {{"endstate.dev/enrol", wanted}, {"endstate.dev/published", "true"}}}}}});
      annotate(host["metadata"]["name"], "endstate.dev/enrol", nullptr);
    }
  }
  void pass(std::chrono::seconds time) {
    until([] { return false; }, time);
  }
  void enrol(const std::string& name) {
    auto conditions = object<api::Host>(name).value("/status/conditions"_json_pointer, json::array());
    conditions.push_back({{"type", "Enrolled"}, {"status", "True"}, {"reason", "HostEnrolled"}});
    patch<api::Host>(name, {{"status", {{"conditions", conditions}}}}, "status");
  }
  json shown(const std::string& name) const { return condition_of(object<api::Host>(name), "Installing"); }
  std::string reason(const std::string& name) const { return shown(name).value("reason", ""); }
  std::size_t jobs() const { return all<reconcile::Job>().size(); }
};

}  // namespace

TEST_CASE_METHOD(NewRack, "new servers are installed once and within the budget, whenever the operator dies", "[host]") {
  for (const auto* name : {"h1", "h2", "h3"}) request(name);
  for (int deaths = 0; deaths < 12; ++deaths) {
    world.run_for(world.between(20ms, 2s));
    give_tokens();
    start();
  }
  pass(60s);
  CHECK(jobs() == 2);
  CHECK(reason("h1") + reason("h2") + reason("h3") == "InstallingInstallingWaitingForInstaller");
  enrol("h1");
  pass(60s);
  CHECK(jobs() == 3);
  CHECK(reason("h1") + reason("h3") == "Installing");
}

TEST_CASE_METHOD(NewRack, "a failed installation isn't repeated, loses its token, and keeps its place", "[host]") {
  for (const auto* name : {"h1", "h2", "h3"}) request(name);
  pass(60s);
  REQUIRE(jobs() == 2);
  SECTION("its Job is deleted") {
    for (const auto& job : all<reconcile::Job>()) remove<reconcile::Job>(job["metadata"]["name"]);
    pass(60s);
    CHECK(jobs() == 0);
  }
  SECTION("it never enrols") { pass(3700s); }
  CHECK(reason("h1") + reason("h2") + reason("h3") == "InstallerFailedInstallerFailedWaitingForInstaller");
  CHECK_THAT(object<reconcile::Secret>(token_of(object<api::Host>("h1"))).dump(), Catch::Contains(";ttl=60\""));
  const auto before = jobs();
  request("h1");
  pass(60s);
  CHECK(jobs() == before + 1);
  CHECK(reason("h1") == "Installing");
}

TEST_CASE_METHOD(NewRack, "no server is installed that may be in use", "[host]") {
  SECTION("the request is from Git") { annotate("h1", "endstate.dev/install", "an-earlier-uid"); }
  SECTION("it has enrolled") { enrol("h1"), request("h1"); }
  SECTION("it was set up by hand") { patch<api::Host>("h1", {{"status", {{"phase", "Ready"}}}}, "status"), request("h1"); }
  SECTION("another Host has its address") { add("twin", "10.0.0.1"), request("h1"); }
  pass(60s);
  CHECK(jobs() == 0);
  CHECK(reason("h1") != "Installing");
}
