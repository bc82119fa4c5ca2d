#include "src/kubectl/reset/plan.hpp"

#include <catch2/catch.hpp>

using namespace endstate;
using namespace endstate::kubectl;

namespace {

// Two members, a spare that is free, and a worker.
struct Installed {
  std::vector<RemoteJob> servers;
  AskedMeta meta;
  bool force = false;

  Installed() {
    for (const std::string name : {"m1", "m2", "s", "w"}) {
      const auto* depth = name == "s" ? "agent" : name == "w" ? "packages" : "cluster";
      servers.push_back({.name = name, .address = "10.0.0.1", .facts = {{"depth", depth}, {"host", name}, {"uid", "of-" + name}}});
      meta.hosts.push_back({{"metadata", {{"name", name}, {"namespace", "default"}, {"uid", "of-" + name}}}});
      if (name != "s") meta.hosts.back()["spec"]["consumerRef"]["name"] = "machine-" + name;
      if (name[0] == 'm') meta.nodes.push_back(node(name, "True"));
    }
    meta.clusters.push_back(cluster("endstate-system", "meta"));
  }
  static Json node(const std::string& name, const char* ready) {
    Json out{{"metadata", {{"name", name}}}};
    out["status"]["conditions"].push_back({{"type", "Ready"}, {"status", ready}});
    return out;
  }
  static Json cluster(const char* name_space, const char* name) {
    return {{"kind", "Cluster"}, {"metadata", {{"name", name}, {"namespace", name_space}}}};
  }
  void only(const std::string& name) {
    std::erase_if(servers, [&](const RemoteJob& server) { return server.name != name; });
  }
  ResetPlan plan() const { return plan_reset(servers, meta, force); }
  std::string refusals() const { return join_with(plan().refusals, "\n"); }
};

}  // namespace

TEST_CASE_METHOD(Installed, "reset: what a cluster depends on is refused, also with --force", "[kubectl]") {
  force = GENERATE(false, true);
  std::string text;
  SECTION("the meta cluster of another") { meta.clusters.push_back(cluster("team", "meta")), text = "Cluster team/meta depends"; }
  SECTION("one member") { only("m1"), text = "its node m2 would stay"; }
  SECTION("one member, while only etcd answers") {
    only("m1"), meta = {.silence = "refused"}, servers[0].facts["members"] = "m1\nm2\n", text = "its node m2 would stay";
  }
  SECTION("a member that was given back") { servers[1].facts["depth"] = "agent", text = "its node m2 would stay"; }
  SECTION("a worker") { only("w"), text = "Machine default/machine-w runs on it"; }
  SECTION("another server at the address") { servers[2].facts["host"] = "db", text = "10.0.0.1 is Host db"; }
  SECTION("a server that is silent") { servers[2].failure = "no route", text = "s: no route"; }
  SECTION("a folder that is a link") { servers[0].facts["links"] = "/var/lib/etcd\n", text = "m1: /var/lib/etcd is a link"; }
  SECTION("two meta clusters") { servers[0].facts["endpoint"] = "a", servers[1].facts["endpoint"] = "b", text = "at a and b"; }
  CHECK_THAT(refusals(), Catch::Contains(text));
}

TEST_CASE_METHOD(Installed, "reset: what can't be known needs --force", "[kubectl]") {
  SECTION("a meta cluster that is down") { meta = {.silence = "refused"}; }
  SECTION("a host of another meta cluster") { servers[3].facts["uid"] = "other"; }
  SECTION("a worker without an identity") { only("w"), servers[0].facts = {{"depth", "packages"}, {"packages", "kubelet"}}; }
  SECTION("a member without an identity") {
    only("m1"), servers[0].facts = {{"depth", "cluster"}, {"joined", "yes"}}, meta = {.silence = "refused"};
  }
  SECTION("a dead member") { meta.nodes.push_back(node("m3", "Unknown")); }
  CHECK_THAT(refusals(), Catch::Contains("add --force"));
  force = true;
  CHECK(refusals().empty());
}

TEST_CASE_METHOD(Installed, "reset: what needs no --force", "[kubectl]") {
  std::size_t deleted = 0;
  SECTION("all servers") {}
  SECTION("a free host, whose Host is deleted") { only("s"), deleted = 1; }
  SECTION("a former member") { only("s"), servers[0].facts["depth"] = "cluster", deleted = 1; }
  SECTION("a bootstrap that has failed early") { only("m1"), servers[0].facts = {{"depth", "cluster"}}, meta = {.silence = "refused"}; }
  SECTION("a bootstrap that has ended before the enrolment") {
    only("m1"), servers[0].facts = {{"depth", "cluster"}, {"joined", "yes"}}, meta = {.nodes = {node("m1", "True")}};
  }
  SECTION("the rest of an interrupted reset") {
    meta = {.silence = "refused"};
    for (auto& server : servers) server.facts["begun"] = "yes";
    servers[0].facts.clear();
  }
  CHECK(refusals().empty());
  CHECK(plan().hosts.size() == deleted);
  CHECK(plan().ends_meta == (deleted == 0));
}
