// The encryption and the space of a control plane on machines, which the cluster loop and the topology loop keep together.
#include <format>

#include "controllers/backup/etcd_job.hpp"
#include "controllers/backup/loop/loop.hpp"
#include "controllers/cluster/loop/loop.hpp"
#include "controllers/guard/loop/disruptive.hpp"
#include "controllers/pki/keys/generate.hpp"
#include "controllers/testing/loop_world.hpp"
#include "controllers/topology/loop/loop.hpp"
#include "reconcile/parse/yaml.hpp"
#include "reconcile/tls/base64.hpp"

namespace members_test {

using namespace endstate::testing;
using namespace std::chrono_literals;
using Catch::Contains, reconcile::Job, reconcile::Pod, reconcile::Secret;
namespace api = endstate::v1alpha1;

json yaml(const std::string& text) { return json::parse(reconcile::yaml_documents_to_json(text).value().at(0)); }

// The meta cluster has three members. Their set and etcd's Jobs are played.
struct World : LoopWorld {
  const endstate::backup::JobOptions options{.image = "endstate"};
  endstate::topology::TopologyLoop topology{{}};
  endstate::cluster::ClusterLoop cluster{{.backups = true, .etcd_job = std::bind_front(endstate::backup::member_etcd_job, options)}};
  endstate::backup::BackupLoop backups{options, false};
  OperatorProcess op{world,
                     server,
                     {&topology, &cluster, &backups},
                     {.program = "endstate", .disruptive = endstate::guard::disruptive, .make = endstate::cluster::generate}};
  std::vector<std::string> jobs, configs;  // the operations that have run, and the files that the first member has got
  int followers = 3;                       // how many members get the set's packages
  std::int64_t bytes = 8 << 20;
  bool is_full = false, is_reachable = true;

  World() : LoopWorld(1, "endstate-system") {
    create<api::Cluster>(yaml("{metadata: {name: meta}, spec: {controlPlane: {type: Machines, machineSetRef: {name: members}}}}"));
    create<api::MachineSet>(
        yaml("{metadata: {name: members}, spec: {clusterName: meta, replicas: 3, selector: {matchLabels: {a: b}}, "
             "template: {metadata: {labels: {a: b}}, spec: {packages: [{name: kubeadm, versionRef: {name: a}}]}}}}"));
    for (int i = 0; i < 3; ++i) {
      const auto name = std::format("m{}", i);
      create<api::Machine>(yaml("{metadata: {name: " + name +
                                ", labels: {endstate.dev/set-name: members, endstate.dev/revision: a}}, spec: {clusterName: meta}}"));
      patch<api::Machine>(name, yaml("{status: {revision: a, hostRef: {name: h, uid: u}, nodeRef: {name: " + name + ", uid: u}}}"),
                          "status");
      says_ready(name, "True");
      add_etcd(name, std::format("10.0.0.{}", i), "etcd:3.6");
    }
    create<api::Machine>(yaml("{metadata: {name: without-host, labels: {endstate.dev/set-name: members}}, spec: {clusterName: meta}}"));
    says_ready("without-host", "False");
    add_etcd("a-worker", "10.0.0.9", "foreign");
    each_second = [this] { play_set(), play_jobs(); };
    op.manager.start();
  }
  void says_ready(const std::string& member, const char* status) {
    const json ready{
        {"type", "Ready"}, {"status", status}, {"reason", "R"}, {"lastTransitionTime", reconcile::format_rfc3339(world.wall())}};
    patch<api::Machine>(member, {{"status", {{"conditions", {ready}}}}}, "status");
  }
  void add_etcd(const std::string& node, const std::string& address, const std::string& image) {
    Objects::create<Pod>(server, "kube-system",
                         yaml("{metadata: {name: " + node + ", labels: {tier: control-plane, component: etcd}, annotations: " +
                              "{kubernetes.io/config.mirror: a}}, spec: {nodeName: " + node + ", containers: [{name: etcd, image: '" +
                              image + "', command: [etcd, --quota-backend-bytes=1000000000]}]}}"));
    Objects::patch<Pod>(server, "kube-system", node,
                        yaml("{status: {podIP: " + address + ", conditions: [{type: Ready, status: 'True'}]}}"), "status");
  }
  json slots() const { return object<api::MachineSet>("members")["spec"]["template"]["spec"]["packages"]; }
  std::string config() const {
    for (const auto& file : object<api::MachinePackageVersion>(slots()[0]["versionRef"]["name"]).value("/spec/files"_json_pointer, json()))
      if (file.contains("secretRef"))
        if (const auto secret = object<Secret>(file["secretRef"]["name"]); !secret.empty())
          return reconcile::from_base64(secret["data"].at(file["secretRef"]["key"]).get<std::string>()).value();
    return {};
  }
  void play_set() {
    patch<api::MachineSet>("members", {{"status", {{"observedGeneration", object<api::MachineSet>("members")["metadata"]["generation"]}}}},
                           "status");
    for (int i = 0; i < followers; ++i) patch<api::Machine>(std::format("m{}", i), {{"spec", {{"packages", slots()}}}});
    if (const auto now = config(); !now.empty() && (configs.empty() || configs.back() != now)) configs.push_back(now);
  }
  std::string report() const {
    auto out = json::array();
    for (int i = 0; i < 3; ++i)
      out.push_back({{"Endpoint", std::format("https://10.0.0.{}:2379", i)},
                     {"Status",
                      {{"header", {{"member_id", i + 1}, {"revision", 7}}},
                       {"leader", 1},
                       {"dbSize", bytes},
                       {"dbSizeInUse", 4 << 20},
                       {"errors", is_full ? json::array({"memberID:1 alarm:NOSPACE "}) : json::array()}}}});
    return out.dump();
  }
  void play_jobs() {
    for (const auto& job : all<Job>()) {
      if (job.contains("/status/conditions"_json_pointer)) continue;
      const auto& meta = job["metadata"];
      CHECK_THAT(job["spec"].dump(), !Contains("foreign") && !Contains("10.0.0.9") && Contains("--subject=endstate-system/meta"));
      jobs.push_back(meta["annotations"][std::string(api::annotation::etcd_operation)]);
      is_full = is_full && jobs.back() != "disarm all";
      const auto pod = std::format("pod-{}", ++pods);
      const json owner{{"kind", "Job"}, {"name", meta["name"]}, {"uid", meta["uid"]}, {"controller", true}};
      create<Pod>({{"metadata", {{"name", pod}, {"labels", meta["labels"]}, {"ownerReferences", {owner}}}}});
      server.paths["/api/v1/namespaces/endstate-system/pods/" + pod + "/log"] = report();
      const json end{{"type", is_reachable ? "Complete" : "Failed"},
                     {"status", "True"},
                     {"message", "no route"},
                     {"lastTransitionTime", reconcile::format_rfc3339(world.wall())}};
      patch<Job>(meta["name"], {{"status", {{"conditions", {end}}}}}, "status");
    }
  }
  void edit(const std::string& plane) { patch<api::Cluster>("meta", yaml("{spec: {controlPlane: {" + plane + "}}}")); }
  json condition(const char* type) const { return condition_of(object<api::Cluster>("meta"), type); }
  std::string stage() const { return object<api::Cluster>("meta").value("/status/controlPlane/encryption/stage"_json_pointer, ""); }
  bool is_encrypted() const { return condition("Encrypted").value("reason", "") == "Ready"; }
  void settle(std::chrono::seconds time = 60s) {
    until([] { return false; }, time);
  }

  int pods = 0;
};

std::string writer_of(const std::string& config) {
  const auto first = json::parse(config)["resources"][1]["providers"][0];
  return first.value("/secretbox/keys/0/name"_json_pointer, "");
}

TEST_CASE("members write with a key only when all of them can read it", "[members]") {
  World w;
  w.settle();
  CHECK(w.slots().size() == 1);
  CHECK(w.all<Secret>().empty());
  w.followers = 2;
  w.edit("encryption: {}");
  w.settle(120s);
  CHECK(w.stage() == "Trust");
  REQUIRE(w.configs.size() == 1);
  CHECK(writer_of(w.configs[0]).empty());
  CHECK(w.object<Secret>("meta-encryption")["metadata"]["labels"]["endstate.dev/for-hosts"] == "true");
  CHECK(w.condition("Reconciling")["status"] == "True");

  SECTION("the last one follows") {
    w.followers = 3;
    REQUIRE(w.until([&] { return w.is_encrypted(); }, 300s));
    REQUIRE(w.configs.size() == 2);
    CHECK(w.jobs.at(w.jobs.size() - 4) == "compact-0 all");
    CHECK_THAT(w.jobs.back(), Catch::EndsWith(" m0"));  // the leader
    w.edit("encryption: null");
    w.patch<api::Cluster>("meta", yaml("{metadata: {annotations: {endstate.dev/rotate-ca: encryption}}}"));
    REQUIRE(w.until([&] { return w.configs.size() == 4 && w.is_encrypted(); }, 300s));
    CHECK(writer_of(w.configs[2]) == writer_of(w.configs[1]));
    CHECK_THAT(w.configs[2], Contains(writer_of(w.configs[3])));
    CHECK(writer_of(w.configs[3]) != writer_of(w.configs[1]));

    const auto keys = [&] { return w.object<api::MachinePackageVersion>(w.slots()[0]["versionRef"]["name"])["spec"]["files"].back(); };
    const auto before = keys();
    w.remove<Secret>("meta-encryption");
    w.edit("audit: {}");
    w.settle();
    CHECK(w.condition("Stalled")["reason"] == "KeyLost");
    CHECK(keys() == before);
    const auto slots = w.slots();
    w.patch<api::Cluster>("meta", yaml("{status: null}"), "status");
    w.edit("audit: null");
    w.settle(120s);
    CHECK(w.condition("Stalled")["reason"] == "KeyLost");
    CHECK(w.all<Secret>().empty());
    CHECK(w.slots() == slots);
  }
  SECTION("the set could still be rolled back") {
    w.patch<api::MachineSet>("members", yaml("{status: {currentRevision: a, updateRevision: b}}"), "status");
    w.followers = 3;
    w.settle(120s);
    CHECK(w.stage() == "Trust");
  }
  SECTION("the edit is taken back") {
    w.edit("encryption: null");
    w.settle();
    CHECK(w.config().empty());
    CHECK(w.stage().empty());
    CHECK(w.condition("Encrypted").empty());
  }
  SECTION("the Jobs can't reach etcd") {
    w.followers = 3;
    w.is_reachable = false;
    CHECK(w.until([&] { return w.condition("Stalled")["reason"] == "EtcdNotReached"; }, 300s));
    CHECK(w.condition("Encrypted")["status"] == "False");
    w.jobs.clear();
    CHECK_FALSE(w.until([&] { return w.condition("Stalled")["status"] != "True"; }, 150s));
    CHECK(w.jobs.size() == 2);
    w.is_reachable = true;
    CHECK(w.until([&] { return w.is_encrypted(); }, 300s));
  }
}

TEST_CASE("the etcd of members is surveyed, defragmented while all are healthy, and healed when it is full", "[members]") {
  World w;
  w.settle();
  CHECK(w.jobs == std::vector<std::string>{"status all"});
  CHECK_THAT(w.condition("EtcdSpaceLow").value("message", ""), Contains("4 MiB in use of a quota of 954 MiB"));
  w.jobs.clear();
  w.bytes = 400 << 20;
  w.says_ready("m1", "False");
  SECTION("a member is broken") {
    w.settle(400s);
    CHECK(w.jobs == std::vector<std::string>{"status all"});
    w.op.guard.open = false;
    w.says_ready("m1", "True");
    w.settle();
    CHECK(w.jobs.size() == 1);
    w.op.guard.open = true;
    w.settle(120s);
    CHECK(w.jobs.size() == 4);
    CHECK_FALSE(w.object<api::Cluster>("meta")["status"].contains("operations"));
  }
  SECTION("a survey fails") {
    w.is_reachable = false;
    CHECK(w.until([&] { return w.condition("EtcdSpaceLow")["status"] == "Unknown"; }, 90s));
    w.is_reachable = true;
    w.says_ready("m1", "True");
    CHECK(w.until([&] { return w.condition("EtcdSpaceLow")["status"] == "False"; }, 660s));
    CHECK(w.until([&] { return w.jobs.size() == 5; }, 60s));
  }
  SECTION("no agent can write") {
    w.is_full = true;
    CHECK(w.until([&] { return w.condition("EtcdSpaceLow")["reason"] == "EtcdFull"; }, 90s));
    CHECK(w.until([&] { return w.condition("EtcdSpaceLow")["status"] == "False"; }, 120s));
    CHECK(w.jobs.back() == "disarm all");
  }
}

TEST_CASE("members report a flag that takes a protection away, and refuse files that are too long", "[members]") {
  World w;
  w.edit("components: {kubeAPIServer: {args: [--disable-admission-plugins=NodeRestriction]}}");
  w.settle();
  CHECK(w.condition("SafeguardsOff")["reason"] == "FlagReplaced");
  const json policy{
      {"apiVersion", "audit.k8s.io/v1"}, {"kind", "Policy"}, {"rules", {{{"level", "None"}, {"users", {std::string(70'000, 'a')}}}}}};
  w.create<reconcile::ConfigMap>({{"metadata", {{"name", "long"}}}, {"data", {{"policy.yaml", policy.dump()}}}});
  w.edit("audit: {policyRef: {name: long}}");
  w.settle();
  CHECK_THAT(w.condition("Stalled").value("message", ""), Contains("at most 64 KiB"));
}

}  // namespace members_test
