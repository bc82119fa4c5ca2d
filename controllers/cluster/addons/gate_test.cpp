#include "controllers/cluster/addons/gate.hpp"

#include <catch2/catch.hpp>

#include "controllers/cluster/addons/custom_resources.hpp"
#include "controllers/model/addons.hpp"

using namespace endstate;
using reconcile::Text;

namespace {

// Version 1 has a Database, a Deployment and its ConfigMap. The gate is asked about version 2.
struct GatedAddon {
  v1alpha1::Cluster cluster;
  addons::Kinds kinds;
  std::vector<addons::WantedObject> before{
      {.group = "db.example", .kind = "Database", .name = "a", .home = "shop"},
      {.group = "apps", .kind = "Deployment", .name = "a", .home = "shop", .has_pods = true, .content = "1", .reads = {"ConfigMap/a"}},
      {.kind = "ConfigMap", .name = "a", .home = "shop", .content = "1"}};
  std::vector<addons::WantedObject> after = before;
  std::map<std::string, std::vector<reconcile::ObjectMeta>> live;  // by plural
  v1alpha1::AddonStatus status{.name = "shop",
                               .objects = {{"db.example/v1", "Database", "databases", "shop", "a"},
                                           {"apps/v1", "Deployment", "deployments", "shop", "a"},
                                           {"v1", "ConfigMap", "configmaps", "shop", "a"}}};

  static v1alpha1::ClusterAddon version(const char* name) { return {.name = "shop", .version_ref = v1alpha1::NameRef{name}}; }
  GatedAddon() {
    cluster.status.control_plane.addons = {version("2")};
    cluster.status.control_plane.addon_rollouts = {{.name = "shop", .last_good = version("1")}};
    status.rollout = {.revision = addons::revision_of(version("2"))};
  }
  void give(const char* plural, const char* uid, const reconcile::OwnerReference& owner) {
    auto& meta = live[plural].emplace_back(reconcile::ObjectMeta{.name = uid, .name_space = "shop", .uid = uid});
    meta.owner_references.edit().push_back(owner);
  }
  std::map<std::string, reconcile::Code> errors;  // of reading one object, by plural
  // Each pass has the answers to the one before it.
  bool admits() {
    auto memory = std::make_shared<reconcile::Memory>();
    bool is_removed = false;
    for (int round = 0; round < 3; ++round) {
      const addons::AddonsSnapshot s{.cluster = std::make_shared<v1alpha1::Cluster>(cluster), .memory = memory, .kinds = &kinds};
      addons::AddonPass pass(s);
      status.unconfirmed.clear();
      if (status.rollout)
        addons::admit(pass, {}, status, after, addons::WantedObjects(before));
      else
        is_removed = addons::admit_removal(pass, status);
      CHECK(pass.plan.actions.empty());
      for (const auto& query : pass.plan.queries) {
        auto& fact = memory->facts[query.id] = {};
        if (const auto error = errors.find(std::string(query.resource->plural)); error != errors.end() && !query.name.empty())
          fact.body = reconcile::fail(error->second, "no");
        for (const auto& meta : live[std::string(query.resource->plural)])
          fact.items.push_back(std::make_shared<reconcile::ObjectMeta>(meta));
      }
    }
    return status.rollout ? addons::is_admitted(status) : is_removed;
  }
};

}  // namespace

TEST_CASE_METHOD(GatedAddon, "the deletion of what owns a claim waits for its confirmation", "[addons]") {
  const reconcile::OwnerReference database{"db.example/v1", "Database", "a"};
  after.erase(after.begin());
  SECTION("directly") { give("persistentvolumeclaims", "claim", database); }
  SECTION("through a StatefulSet") {
    give("statefulsets", "set", database);
    give("persistentvolumeclaims", "claim", {"apps/v1", "StatefulSet", "set", "set"});
  }
  SECTION("perhaps through another custom resource") { give("persistentvolumeclaims", "claim", {"db.example/v1", "Instance", "a-1"}); }
  CHECK_FALSE(admits());
  REQUIRE(status.unconfirmed.size() == 1);
  CHECK_THAT(status.unconfirmed[0].str(), Catch::Matches(R"(Database shop/a \(\w{10}\))"));
  cluster.status.control_plane.addons[0].confirm_deletion = status.unconfirmed;
  CHECK(admits());
  CHECK_FALSE(addons::stays(status.objects[0]));
}

TEST_CASE_METHOD(GatedAddon, "what an unfinished version has deleted needs no second confirmation", "[addons]") {
  after.erase(after.begin(), after.begin() + 2);
  give("persistentvolumeclaims", "claim", {"db.example/v1", "Database", "a"});  // the garbage collector is late
  const bool is_gone = GENERATE(true, false);
  errors["databases"] = is_gone ? reconcile::Code::not_found : reconcile::Code::unavailable;
  REQUIRE_FALSE(admits());
  REQUIRE(status.unconfirmed.size() == (is_gone ? 1 : 2));
  CHECK_THAT(status.unconfirmed.back().str(), Catch::StartsWith("Deployment shop/a"));
  errors["deployments"] = reconcile::Code::not_found;
  CHECK(admits() == is_gone);
}

TEST_CASE_METHOD(GatedAddon, "a confirmation that stays in Git holds for no other loss", "[addons]") {
  after.erase(after.begin());
  give("persistentvolumeclaims", "claim", {"db.example/v1", "Database", "a"});
  REQUIRE_FALSE(admits());
  auto& entry = cluster.status.control_plane.addons[0];
  entry.confirm_deletion = status.unconfirmed;
  SECTION("of another version") { entry.version_ref = v1alpha1::NameRef{"3"}; }
  SECTION("of other values") { entry.values.set("database", "none"); }
  SECTION("of its removal") { entry.enabled = false; }
  SECTION("of a claim that was made again") { live["persistentvolumeclaims"][0].uid = "another"; }
  CHECK_FALSE(admits());
}

TEST_CASE_METHOD(GatedAddon, "a confirmed removal goes on while its claims go one by one", "[addons]") {
  status.rollout.reset();
  for (const auto* claim : {"first", "second"}) give("persistentvolumeclaims", claim, {"db.example/v1", "Database", "a"});
  REQUIRE_FALSE(admits());
  cluster.status.control_plane.addons[0].confirm_deletion = status.unconfirmed;
  REQUIRE(admits());
  live["persistentvolumeclaims"].pop_back();
  CHECK(admits());
}

TEST_CASE_METHOD(GatedAddon, "claims of others hold no change, and a rollback leaves their owners", "[addons]") {
  after.erase(after.begin());
  const bool is_rollback = GENERATE(false, true);
  give("persistentvolumeclaims", "claim", {"db.example/v1", "Database", is_rollback ? "a" : "other"});
  if (is_rollback) cluster.status.control_plane.addon_rollouts[0].last_good = version("2");
  CHECK(admits());
  CHECK(addons::stays(status.objects[0]) == is_rollback);
}

TEST_CASE_METHOD(GatedAddon, "a change that leaves an add-on without pods waits for its confirmation", "[addons]") {
  SECTION("its workload is dropped") { after.erase(after.begin() + 1); }
  SECTION("or has no replicas") { after[1].has_pods = false; }
  CHECK_FALSE(admits());
  REQUIRE(status.unconfirmed.size() == 1);
  CHECK_THAT(status.unconfirmed[0].str(), Catch::Matches(R"(Deployment shop/a \(\w{10}\))"));
}

TEST_CASE_METHOD(GatedAddon, "a workload is restarted if only what it reads has changed", "[addons]") {
  const bool is_read_changed = GENERATE(false, true), is_template_changed = GENERATE(false, true);
  if (is_read_changed) after[2].content = "2";
  if (is_template_changed) after[1].content = "2";
  REQUIRE(admits());
  CHECK(status.rollout->restarts.size() == (is_read_changed && !is_template_changed ? 1 : 0));
}

TEST_CASE("a custom resource is current unless its status says otherwise", "[addons]") {
  const auto fault = [](const char* status) { return addons::why_not_current({.generation = 2}, status); };
  for (const char* current : {"", "null", R"("odd")", R"({"conditions": 1, "observedGeneration": "1"})",
                              R"({"observedGeneration": 2, "conditions": [{"type": "Stalled", "status": "False"}]})"})
    CHECK(fault(current) == "");
  CHECK(fault(R"({"observedGeneration": 1})") == "has a change that its controller hasn't seen");
  CHECK(fault(R"({"conditions": [{"type": "Ready", "status": "Unknown", "message": "why"}]})") == "isn't Ready: why");
  CHECK(fault(R"({"conditions": [{"type": "Stalled", "status": "True"}]})") == "is Stalled");
}

TEST_CASE_METHOD(GatedAddon, "only the versions that a cluster had with endstate 0.2 keep their Secret in endstate-system", "[addons]") {
  const auto shared = [&] {
    cluster.status.addons = {status};
    return status.system_secrets = addons::versions_with_system_secret(cluster, "shop");
  };
  status.rollout->version = "2";
  const bool is_stored_by_0_2 = GENERATE(false, true);
  if (is_stored_by_0_2) CHECK(shared() == std::vector<Text>{"2", "1"});
  status.rollout->start_time += std::chrono::hours(1);
  cluster.status.control_plane.addons = {version("3")};
  CHECK(shared() == (is_stored_by_0_2 ? std::vector<Text>{"1"} : std::vector<Text>()));
}
