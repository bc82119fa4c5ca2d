// Tests what the deletion and the drain of a Machine keep safe although no field asks for it.
#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "controllers/machine/loop/testing.hpp"
#include "controllers/model/local_volumes.hpp"

using namespace endstate;
using namespace endstate::machine;
using namespace std::chrono_literals;
using nlohmann::json;
using reconcile::Pod, reconcile::resource_of, reconcile::Verb;

namespace {

struct SafeWorld : ProtectedWorld {
  void minutes(int count) {
    for (int i = 0; i < count * 12; ++i) step(5s);
  }
  void edit(const std::string& spec) { patch(resource_of<api::Machine>, "default", "m1", "", R"({"spec":)" + spec + "}"); }
  void system_pod(const std::string& name, std::int64_t priority) {
    const json pod{
        {"apiVersion", "v1"}, {"kind", "Pod"}, {"metadata", {{"name", name}}}, {"spec", {{"nodeName", "h1"}, {"priority", priority}}}};
    must({.verb = Verb::create, .resource = &resource_of<Pod>, .name_space = "default", .body = pod.dump()});
  }
  void cut_off() {
    hosts_state["h1"].alive = false;
    patch(resource_of<Node>, "", "h1", "status",
          R"({"status":{"conditions":[{"type":"Ready","status":"Unknown","reason":"NodeStatusUnknown"}]}})");
  }
  void volume(const std::string& spec) {
    const json volume{{"apiVersion", "v1"}, {"kind", "PersistentVolume"}, {"metadata", {{"name", "pv"}}}, {"spec", json::parse(spec)}};
    must({.verb = Verb::create, .resource = ask_for_local_volumes("", 1s).resource, .body = volume.dump()});
  }
  std::string wiped() const {
    const auto* c = find_condition(get<api::Host>("h1")->status.conditions, api::condition::wiped);
    return c != nullptr ? c->reason.str() + ": " + c->message.str() : "";
  }
};

std::string pinned(const std::string& source, const std::string& term) {
  return "{" + source + R"(,"claimRef":{"namespace":"shop","name":"data"},"nodeAffinity":{"required":{"nodeSelectorTerms":[)" + term +
         "]}}}";
}
std::string label_in(const std::string& key, const std::string& value) {
  return R"({"matchExpressions":[{"key":")" + key + R"(","operator":"In","values":[")" + value + R"("]}]})";
}

}  // namespace

TEST_CASE_METHOD(SafeWorld, "a Machine without a set keeps to a PodDisruptionBudget, unless it says otherwise", "[machine]") {
  const bool deletes = GENERATE(false, true);
  deletes ? remove("m1") : update("m1", "k-2", "rev2");
  minutes(40);
  CHECK(condition("m1", "Stalled") == "True/DrainHeld");
  CHECK(assignment_of("m1")->spec.packages.at(0).version.name == "k-1");
  edit(R"({"onDrainTimeout":"Continue"})");
  CHECK(settle([&] { return deletes ? !m("m1") : running("m1", "rev2"); }, 60));
}

TEST_CASE_METHOD(SafeWorld, "pods that serve the node are evicted when the others are gone", "[machine]") {
  system_pod("dns", 2'000'000'000);
  system_pod("mounter", 2'000'001'000);
  std::vector<std::string> evicted;
  api_server.evict = [&](const std::string& text) -> std::optional<reconcile::Error> {
    const auto name = json::parse(text)["metadata"]["name"].get<std::string>();
    if (protects && name == "db") return reconcile::Error{reconcile::Code::throttled, "disruption budget"};
    evicted.push_back(name);
    return std::nullopt;
  };
  remove("m1");
  minutes(15);
  CHECK(evicted.empty());
  protects = false;
  CHECK(settle([&] { return !m("m1"); }, 90));
  CHECK(evicted == std::vector<std::string>{"db", "dns", "mounter"});
}

TEST_CASE_METHOD(SafeWorld, "the Node of a silent host that its set deletes stays until the host is known to be off", "[machine]") {
  edit(R"({"onDrainTimeout":"Continue"})");
  annotate("m1", std::string(api::annotation::deleted_by_set), R"("true")");
  cut_off();
  remove("m1");
  minutes(60);
  REQUIRE(node());
  CHECK(condition("m1", "Stalled") == "True/DrainHeld");
  CHECK_THAT(m("m1")->status.blocked_by->message.str(), Catch::Contains("default/db") && Catch::Contains("force-delete"));
  SECTION("a person says so") { annotate("m1", std::string(api::annotation::force_delete), R"("it is off")"); }
  SECTION("its owner accepts the risk") { edit(R"({"onDrainTimeout":"Force"})"); }
  SECTION("its BMC proves it") {
    patch(resource_of<api::Host>, "default", "h1", "status", R"({"status":{"bmc":{"power":"Off","offAgainTime":"2026-11-23T00:00:00Z"}}})");
  }
  SECTION("it has no pods any more") { must({.verb = Verb::remove, .resource = &resource_of<Pod>, .name_space = "default", .name = "db"}); }
  minutes(1);
  CHECK_FALSE(m("m1"));
  CHECK_FALSE(node());
}

TEST_CASE_METHOD(SafeWorld, "if a person deletes the Machine of a dead host, its pods' budgets don't prolong the wait", "[machine]") {
  cut_off();
  minutes(1);
  remove("m1");
  minutes(14);
  CHECK(m("m1"));
  minutes(2);
  CHECK_FALSE(m("m1"));
}

TEST_CASE_METHOD(SafeWorld, "a kubelet that is away for a moment doesn't end a held drain", "[machine]") {
  remove("m1");
  minutes(30);
  cut_off();
  minutes(4);
  CHECK(assignment_of("m1")->spec.state == api::AssignmentState::active);
}

TEST_CASE_METHOD(SafeWorld, "a host that keeps a local volume can't be claimed after its Machine's deletion", "[machine]") {
  const std::string csi = R"("csi":{"driver":"d","volumeHandle":"v"})", folder = R"("local":{"path":"/mnt/db"})";
  const auto [spec, is_local] = GENERATE_REF(table<std::string, bool>({
      {pinned(folder, label_in("kubernetes.io/hostname", "h1.example.com")), true},
      {pinned(folder, label_in("disks", "fast")), true},
      {pinned(folder, R"({"matchFields":[{"key":"metadata.name","operator":"In","values":["h1"]}]})"), true},
      {pinned(csi, label_in("openebs.io/nodeid", "7f3a")), true},
      {pinned(csi, label_in("kubernetes.io/hostname", "h2") + "," + label_in("example.com/server", "h1")), true},
      {pinned(folder, label_in("kubernetes.io/hostname", "h2")), false},
      {pinned(csi, label_in("topology.kubernetes.io/zone", "a")), false},
      {pinned(csi, label_in("disks", "fast")), false},
      {"{" + folder + R"(,"nodeAffinity":{"required":{"nodeSelectorTerms":[)" + label_in("disks", "fast") + "]}}}", false},  // unclaimed
  }));
  INFO(spec);
  patch(resource_of<Node>, "", "h1", "", R"({"metadata":{"labels":{"kubernetes.io/hostname":"h1.example.com","disks":"fast",
    "openebs.io/nodeid":"7f3a","example.com/server":"h1","topology.kubernetes.io/zone":"a"}}})");
  volume(spec);
  protects = false;
  remove("m1");
  REQUIRE(settle([&] { return !m("m1"); }, 60));
  CHECK(claimable(*get<api::Host>("h1")) == !is_local);
  if (is_local) CHECK_THAT(wiped(), Catch::StartsWith("LocalVolumes") && Catch::Contains("shop/data"));
}

TEST_CASE_METHOD(SafeWorld, "an agent's late wipe doesn't free a host with volumes, nor do volumes that can't be listed", "[machine]") {
  protects = false;
  SECTION("a late wipe") {
    volume(pinned(R"("hostPath":{"path":"/opt/db"})", R"({"matchFields":[{"key":"metadata.name","operator":"In","values":["h1"]}]})"));
    hosts_state["h1"].alive = false;
  }
  SECTION("no right") { query_errors[std::string(local_volumes_query)] = {reconcile::Code::forbidden, "no"}; }
  remove("m1");
  minutes(10);
  REQUIRE_FALSE(m("m1"));
  hosts_state["h1"].alive = true;
  minutes(2);
  CHECK_FALSE(claimable(*get<api::Host>("h1")));
  CHECK_THAT(wiped(), Catch::StartsWith("LocalVolumes"));
}

TEST_CASE_METHOD(SafeWorld, "a deletion asks again for volumes that can't be listed, until its time limit", "[machine]") {
  protects = false;
  query_errors[std::string(local_volumes_query)] = {reconcile::Code::throttled, "too many requests"};
  remove("m1");
  minutes(4);
  REQUIRE(m("m1"));
  const bool heals = GENERATE(false, true);
  if (heals) query_errors.clear();
  minutes(3);
  CHECK_FALSE(m("m1"));
  CHECK(claimable(*get<api::Host>("h1")) == heals);
}

TEST_CASE_METHOD(SafeWorld, "a host that was given up while its cluster couldn't be seen is freed only without volumes", "[machine]") {
  const bool has_volume = GENERATE(false, true);
  patch(resource_of<Node>, "", "h1", "", R"({"metadata":{"labels":{"disks":"fast"}}})");
  volume(pinned(R"("local":{"path":"/mnt/db"})", label_in("disks", has_volume ? "fast" : "slow")));
  query_errors[remains_query(*assignment_of("m1"))] = {reconcile::Code::throttled, "too many requests"};
  blind();
  annotate("m1", std::string(api::annotation::force_delete), R"("the site is cut off")");
  remove("m1");
  REQUIRE(settle([&] { return !m("m1"); }, 10));
  sees_again();
  minutes(2);
  CHECK_THAT(wiped(), Catch::StartsWith("NotWiped"));
  query_errors.clear();
  minutes(1);
  CHECK(view.list<api::HostAssignment>("").empty());
  CHECK(claimable(*get<api::Host>("h1")) == !has_volume);
  if (has_volume) CHECK_THAT(wiped(), Catch::StartsWith("LocalVolumes") && Catch::Contains("shop/data"));
}
