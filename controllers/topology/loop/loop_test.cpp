#include "controllers/topology/loop/loop.hpp"

#include <format>
#include <set>

#include "apis/v1alpha1/effective_spec.hpp"
#include "apis/v1alpha1/release_channel.hpp"
#include "controllers/guard/loop/disruptive.hpp"
#include "controllers/pki/keys/generate.hpp"
#include "controllers/testing/loop_world.hpp"
#include "reconcile/parse/decode.hpp"
#include "reconcile/parse/yaml.hpp"
#include "reconcile/tls/base64.hpp"

using namespace endstate::testing;
using namespace std::chrono_literals;
using Catch::Contains;
namespace api = endstate::v1alpha1;

namespace topology_test {

json yaml(const std::string& text) { return json::parse(reconcile::yaml_documents_to_json(text).value().at(0)); }

const std::string suffix = "-" + reconcile::hash_of("catalog");

// The kubelet and the control plane of a version, as the catalog names them.
std::vector<json> catalog_version(const std::string& number) {
  const auto kubelet = "kubelet-" + number.substr(1) + suffix;
  const auto labels = "labels: {endstate.dev/catalog: " + number + "}";
  return {yaml("{metadata: {name: " + kubelet + ", " + labels + "}, spec: {packageName: kubelet, version: " + number.substr(1) + "}}"),
          yaml("{metadata: {name: " + number + suffix + ", " + labels + ", annotations: {endstate.dev/machine-packages: " + kubelet +
               "}}, spec: {kubernetesVersion: " + number + ", components: {konnectivityServer: {image: tunnel}}}}")};
}

// Only the topology loop runs. The sets' statuses are played, and a test says what the control plane runs.
struct World : LoopWorld {
  std::vector<endstate::package::CatalogRequest> asked;
  std::set<std::string> published{"v1.36.1", "v1.37.3"};
  endstate::topology::TopologyLoop loop{{.catalog = [this](const auto& request, auto) { return read(request); }}};
  OperatorProcess op{
      world, server, {&loop}, {.program = "endstate", .disruptive = endstate::guard::disruptive, .make = endstate::cluster::generate}};

  explicit World(std::uint64_t seed = 1) : LoopWorld(seed) {
    Objects::create<api::Cluster>(server, "endstate-system",
                                  yaml("{metadata: {name: meta, annotations: {endstate.dev/node-port-address: 10.0.0.10}}, "
                                       "spec: {controlPlane: {type: External}}}"));
    create<reconcile::Node>(yaml("{metadata: {name: m1}, spec: {podCIDRs: [10.128.0.0/24]}}"));
    each_second = [this] { play_sets(); };
    op.manager.start();
  }
  endstate::package::CatalogAnswer read(const endstate::package::CatalogRequest& request) {
    asked.push_back(request);
    if (!published.contains(request.version)) return {.error = "no route to the publisher"};
    endstate::package::CatalogAnswer out;
    for (const auto& object : catalog_version(request.version))
      out.objects.push_back({!out.objects.empty(), object["metadata"]["name"], object.dump()});
    return out;
  }
  void play_sets() {
    for (const auto& one : all<api::MachineSet>())
      patch<api::MachineSet>(
          one["metadata"]["name"],
          {{"status", {{"observedGeneration", one["metadata"]["generation"]}, {"replicas", one["spec"].value("replicas", 1)}}}}, "status");
  }
  void settle(std::chrono::seconds time = 12s) {
    until([] { return false; }, time);
  }
  void store(const std::string& number) {
    const auto objects = catalog_version(number);
    create<api::MachinePackageVersion>(objects[0]);
    create<api::ClusterPackageVersion>(objects[1]);
  }
  void apply(const std::string& spec, const std::string& name = "prod") {
    create<api::Cluster>(yaml("{metadata: {name: " + name + "}, spec: {" + spec + "}}"));
  }
  void edit(const std::string& spec) {
    patch<api::Cluster>("prod", yaml("{spec: {" + spec + "}}"));
    settle();
  }
  void runs(const std::string& name) {
    patch<api::Cluster>("prod", {{"status", {{"controlPlane", {{"packageVersion", name}}}}}}, "status");
    settle();
  }
  void run_usual(const std::string& more = "") {
    apply("kubernetesVersion: v1.36.1, workers: [{name: general, replicas: 2}, {name: storage, replicas: 0}]" + more);
    settle();
    runs("v1.36.1" + suffix);
  }
  api::Cluster cluster(const std::string& name = "prod") const {
    reconcile::Pool pool;
    return reconcile::decode<api::Cluster>(object<api::Cluster>(name).dump(), pool).value();
  }
  std::string problem() const {
    const auto found = cluster().status.resolved->problem;
    return found ? found->reason.str() + ": " + found->message.str() : "";
  }
  json set(const std::string& name) const { return object<api::MachineSet>(name); }
  json machine_spec(const std::string& name) const { return set(name)["spec"]["template"]["spec"]; }
  std::string slot(const std::string& of, const std::string& name) const {
    for (const auto spec = machine_spec(of); const auto& one : spec["packages"])
      if (one["name"] == name) return one.value("/versionRef/name"_json_pointer, "fromChannel");
    return {};
  }
  void hand_written(const std::string& name, const std::string& slots) {
    create<api::MachineSet>(yaml("{metadata: {name: " + name +
                                 "}, spec: {clusterName: prod, replicas: 2, selector: {matchLabels: {a: b}}, " +
                                 "template: {metadata: {labels: {a: b}}, spec: {packages: [" + slots + "]}}}}"));
  }
  // As 26ec9261 leaves a cluster.
  void run_long_form() {
    store("v1.36.1");
    apply("packageVersion: {name: v1.36.1" + suffix + "}, controlPlane: {type: Hosted}");
    hand_written("prod-workers",
                 "{name: sysctl, versionRef: {name: own}}, {name: kubelet, versionRef: {name: kubelet-1.36.1" + suffix + "}}");
    runs("v1.36.1" + suffix);
  }
};

TEST_CASE("ten lines give a version, a class, ranges, an endpoint and the sets", "[topology]") {
  World w;
  Objects::create<reconcile::ConfigMap>(w.server, "endstate-system",
                                        yaml("{metadata: {name: endstate-catalog}, data: {mirror: 'https://m'}}"));
  w.run_usual();
  const auto c = w.cluster();
  REQUIRE(is_resolved(c));
  CHECK(w.asked.at(0).source.mirror == "https://m");
  CHECK(c.spec.package_version->name == "v1.36.1" + suffix);
  CHECK(c.status.resolved->cluster_class == "standard");
  CHECK(c.status.resolved->progress.empty());
  CHECK(c.status.resolved->occupied_pools == std::vector<reconcile::Text>{"general"});
  const auto& plane = c.spec.control_plane;
  CHECK(plane.endpoint == api::Endpoint{"10.0.0.10", 30'000});
  CHECK(plane.tunnel->port == 30'001);
  CHECK((plane.replicas == 1 && plane.etcd->replicas == 1));
  CHECK(c.spec.cluster_network->pods.cidr_blocks.at(0) == "10.129.0.0/16");
  CHECK(w.object<api::Cluster>("prod")["spec"].size() == 2);
  CHECK(w.set("prod-general")["spec"]["replicas"] == 2);
  CHECK(w.set("prod-storage")["spec"]["replicas"] == 0);
  CHECK(w.machine_spec("prod-general")["labels"]["node.endstate.dev/pool"] == "general");
  const auto settings = w.object<api::MachinePackageVersion>(w.slot("prod-general", "kubelet-settings"));
  CHECK(json::parse(settings["spec"]["files"][0]["content"].get<std::string>())["systemReserved"]["memory"] == "256Mi");
}

TEST_CASE("Clusters that are applied together get node ports of their own", "[topology]") {
  World w(GENERATE(1, 2, 3, 4));
  std::set<std::int64_t> ports;
  for (int i = 9; i > 0; --i) {
    w.apply("kubernetesVersion: v1.36.1", "c" + std::to_string(i));
    w.world.run_for(i % 3 * 150ms);
  }
  w.settle(30s);
  for (int i = 9; i > 0; --i) {
    const auto c = w.cluster("c" + std::to_string(i));
    REQUIRE(is_resolved(c));
    ports.insert({*c.spec.control_plane.endpoint->port, *c.spec.control_plane.tunnel->port});
  }
  CHECK(ports.size() == 18);
}

TEST_CASE("pools get a new number when the control plane has it", "[topology]") {
  World w;
  w.run_usual();
  w.hand_written("own", "{name: kubelet, versionRef: {name: kubelet-1.36.1" + suffix + "}}");
  w.edit("kubernetesVersion: v1.37.3");
  CHECK(w.cluster().spec.package_version->name == "v1.37.3" + suffix);
  for (const auto* set : {"prod-general", "own"}) CHECK(w.slot(set, "kubelet") == "kubelet-1.36.1" + suffix);
  w.runs("v1.37.3" + suffix);
  for (const auto* set : {"prod-general", "own"}) CHECK(w.slot(set, "kubelet") == "kubelet-1.37.3" + suffix);

  // What the owner of a hand-written set writes after that stays.
  const auto back = yaml("{spec: {template: {spec: {packages: [{name: kubelet, versionRef: {name: kubelet-1.36.1" + suffix + "}}]}}}}");
  for (const auto* set : {"prod-general", "own"}) w.patch<api::MachineSet>(set, back);
  w.settle();
  CHECK(w.slot("own", "kubelet") == "kubelet-1.36.1" + suffix);
  CHECK(w.slot("prod-general", "kubelet") == "kubelet-1.37.3" + suffix);
}

TEST_CASE("a number that can't be had changes nothing, and says why", "[topology]") {
  const auto [spec, says] = GENERATE(table<std::string, std::string>({
      {"kubernetesVersion: v1.38.0", "VersionSkew: kubernetesVersion v1.38.0: Kubernetes goes up one minor version at a time"},
      {"kubernetesVersion: v1.35.9", "can't go down"},
      {"kubernetesVersion: v1.36.77", "kubectl endstate catalog add v1.36.77"},
      {"packageVersion: {name: none}", "names none, which doesn't exist"},
  }));
  World w;
  w.run_usual();
  const auto before = w.set("prod-general");
  w.edit(spec);
  CHECK_THAT(w.problem(), Contains(says));
  CHECK(is_resolved(w.cluster()));
  CHECK(w.cluster().spec.package_version->name == "v1.36.1" + suffix);
  CHECK(w.set("prod-general") == before);
  w.edit("kubernetesVersion: v1.36.1, packageVersion: null");
  CHECK(w.problem().empty());
}

TEST_CASE("in an air gap a new Cluster waits for its version, and makes nothing", "[topology]") {
  World w;
  w.published.clear();
  w.apply("kubernetesVersion: v1.36.1, workers: [{name: general}]");
  w.settle();
  CHECK_THAT(w.problem(), Contains("VersionNotFound") && Contains("no route to the publisher"));
  CHECK_FALSE(is_resolved(w.cluster()));
  CHECK(w.all<api::MachineSet>().empty());
  w.store("v1.36.1");
  w.settle();
  CHECK(is_resolved(w.cluster()));
  CHECK_FALSE(w.set("prod-general")["spec"].contains("replicas"));
}

TEST_CASE("what was resolved and chosen outlives later versions, defaults and the status", "[topology]") {
  World w;
  w.create<reconcile::Node>(yaml("{metadata: {name: m2}, spec: {podCIDRs: [10.129.0.0/24]}}"));
  w.run_usual();
  const auto before = w.cluster().spec;
  auto newer = catalog_version("v1.36.1")[1];
  newer["metadata"]["name"] = "v1.36.1-" + reconcile::hash_of("newer");
  w.create<api::ClusterPackageVersion>(newer);
  w.create<api::ClusterClass>(
      yaml("{metadata: {name: ours, annotations: {endstate.dev/is-default-class: 'true'}}, spec: {controlPlane: {audit: {}}}}"));
  w.remove<reconcile::Node>("m2");
  w.patch<api::Cluster>("prod", yaml("{status: {resolved: null, controlPlane: null}}"), "status");
  w.settle();
  CHECK(is_resolved(w.cluster()));
  CHECK(w.cluster().spec == before);
  w.apply("kubernetesVersion: v1.36.1", "next");
  w.settle();
  CHECK(w.cluster("next").status.resolved->cluster_class == "ours");
}

TEST_CASE("after the loss of its status a Cluster keeps its address, and still refuses what it refused", "[topology]") {
  World w;
  w.run_usual();
  w.create<api::ClusterClass>(yaml("{metadata: {name: moved}, spec: {nodePortAddress: 10.0.0.99}}"));
  w.store("v1.38.0");
  w.edit("class: {name: moved}, kubernetesVersion: v1.38.0");
  const auto before = w.cluster().spec;
  w.patch<api::Cluster>("prod", yaml("{status: {resolved: null, controlPlane: null}}"), "status");
  w.settle();
  CHECK(w.cluster().spec == before);
  CHECK_THAT(w.problem(), Contains("VersionSkew"));
}

TEST_CASE("a Cluster that is deleted without its sets, and applied again, has what it had", "[topology]") {
  World w;
  w.apply("kubernetesVersion: v1.36.1", "first");
  w.settle();
  w.run_usual();
  const auto before = w.cluster().spec;
  for (const auto* set : {"prod-general", "prod-storage"}) w.patch<api::MachineSet>(set, yaml("{metadata: {ownerReferences: null}}"));
  for (const auto* name : {"prod", "first"}) w.remove<api::Cluster>(name);
  w.create<api::ClusterClass>(
      yaml("{metadata: {name: new, annotations: {endstate.dev/is-default-class: 'true'}}, spec: {workers: {labels: {a: b}}}}"));
  w.run_usual();
  CHECK(w.cluster().spec == before);
}

TEST_CASE("a rollback of a class takes back what it has done to add-ons", "[topology]") {
  World w;
  w.create<api::ClusterClass>(
      yaml("{metadata: {name: bad}, spec: {addons: [{name: dns, enabled: false}, {name: x, versionRef: {name: x-1}}]}}"));
  w.run_usual(", channelRef: {name: stable}");
  w.patch<api::ClusterPackageVersion>("v1.36.1" + suffix, yaml("{spec: {addons: [{name: dns}]}}"));
  for (const std::string turn : {"class: {name: bad}", "class: {name: standard}, rollback: true"}) {
    w.patch<api::Cluster>(
        "prod", yaml("{status: {channel: {name: stable, startTime: '2027-01-01T00:00:00Z', result: Complete, " + turn + "}}}"), "status");
    w.settle();
  }
  const auto addons = w.cluster().spec.addons;
  CHECK((enabled(addons.at(0)) && !enabled(addons.at(1))));
}

TEST_CASE("a new Cluster with a number waits for the class of its channel's release", "[topology]") {
  World w;
  w.create<api::ReleaseChannel>(yaml("{metadata: {name: stable}, spec: {release: {id: a, class: {name: five}}}}"));
  w.apply("kubernetesVersion: v1.36.1, channelRef: {name: stable}");
  w.settle();
  CHECK_FALSE(w.cluster().status.resolved->chosen.etcd_replicas);
}

TEST_CASE("an endpoint whose port is no node port gets a load balancer", "[topology]") {
  World w;
  w.run_usual(", controlPlane: {endpoint: {host: api.example.com, port: 6443}}");
  CHECK(w.cluster().spec.control_plane.exposure->type == api::ExposureType::load_balancer);
}

TEST_CASE("a pool of kubeadm's nodes keeps its packages when a number takes the place of the channel", "[topology]") {
  World w;
  w.store("v1.36.1");
  w.create<api::MachinePackageVersion>(
      yaml("{metadata: {name: theirs, labels: {endstate.dev/layout: kubeadm}}, spec: {packageName: kubelet, version: 1.36.1}}"));
  w.hand_written("prod-nodes", "{name: kubelet, fromChannel: true}");
  w.patch<api::MachineSet>("prod-nodes", yaml("{status: {channel: {packages: [{name: kubelet, versionRef: {name: theirs}}]}}}"), "status");
  w.apply("controlPlane: {type: External}, channelRef: {name: stable}, workers: [{name: nodes}]");
  w.patch<api::Cluster>("prod", yaml("{status: {controlPlane: {version: v1.36.1}}}"), "status");
  w.settle();
  w.edit("kubernetesVersion: v1.36.1");
  CHECK(w.machine_spec("prod-nodes")["packages"] == yaml("[{name: kubelet, versionRef: {name: theirs}}]"));
}

TEST_CASE("a forged record gives no Cluster an address that its namespace may not have", "[topology]") {
  World w;
  w.store("v1.36.1");
  auto forged = yaml("{metadata: {name: prod}, spec: {kubernetesVersion: v1.36.1}}");
  forged["metadata"]["annotations"]["endstate.dev/resolved"] =
      yaml("{cluster: default/prod, settled: true, resolved: {chosen: {exposure: NodePort, host: theirs, port: 30000}}}").dump();
  w.create<api::Cluster>(forged);
  w.settle();
  CHECK_FALSE(is_resolved(w.cluster()));
  CHECK(w.cluster().spec.control_plane.endpoint->host.empty());
}

TEST_CASE("a Cluster's own values come before those of its class", "[topology]") {
  World w;
  w.create<api::ClusterClass>(yaml(R"({metadata: {name: ours}, spec: {
    controlPlane: {replicas: 3, components: {kubeAPIServer: {args: [--v=1, --event-ttl=2h]}, featureGates: [{name: A}]}},
    addons: [{name: coredns, values: {replicas: "4", memory: 1Gi}}, {name: extra, versionRef: {name: extra-1}}],
    workers: {labels: {team: a, tier: b}, kubelet: {maxPods: 50}, rollout: {steps: [{name: one, updated: 1}]}}}})"));
  w.apply(R"(kubernetesVersion: v1.36.1, class: {name: ours}, addons: [{name: coredns, values: {replicas: "2"}}],
    controlPlane: {components: {kubeAPIServer: {args: [--v=4]}, featureGates: [{name: A, enabled: false}]}},
    workers: [{name: general, replicas: 1, labels: {tier: c}, rollout: {partition: 1}}])");
  w.settle();
  const auto spec = w.cluster().spec;
  CHECK(spec.control_plane.components->kube_api_server.args == std::vector<reconcile::Text>{"--event-ttl=2h", "--v=4"});
  CHECK(spec.control_plane.components->feature_gates == std::vector<api::FeatureGate>{{"A", false}});
  CHECK(spec.control_plane.etcd->replicas == 3);
  CHECK(spec.addons.at(0).values == reconcile::Labels{{"replicas", "2"}, {"memory", "1Gi"}});
  CHECK(spec.addons.at(1).version_ref->name == "extra-1");
  CHECK(w.machine_spec("prod-general")["labels"] == yaml("{team: a, tier: c, node.endstate.dev/pool: general}"));
  CHECK(w.set("prod-general")["spec"]["rollout"] == yaml("{partition: 1, maxUnavailable: 20%}"));
}

TEST_CASE("an edit that names a missing or refused class waits, and the cluster goes on as it was", "[topology]") {
  const auto [name, says] = GENERATE(table<std::string, std::string>({{"none", "ClassNotFound"}, {"five", "controlPlane.etcd.replicas"}}));
  World w;
  w.run_usual(", controlPlane: {audit: {}}, addons: [{name: coredns, values: {replicas: '4'}}]");
  w.store("v1.36.2");
  w.create<api::ClusterClass>(yaml("{metadata: {name: five}, spec: {controlPlane: {etcd: {replicas: 5}}}}"));
  const auto before = w.cluster().spec;
  w.edit("class: {name: " + name +
         "}, kubernetesVersion: v1.36.2, expectedNodes: 3000, controlPlane: {audit: null}, addons: null, workers: [{name: general, "
         "replicas: 1}]");
  w.settle(900s);
  CHECK(is_resolved(w.cluster()));
  CHECK_THAT(w.problem(), Contains(says));
  CHECK(w.cluster().status.resolved->cluster_class == "standard");
  CHECK(w.cluster().spec.control_plane == before.control_plane);
  CHECK(w.cluster().spec.addons == before.addons);
  CHECK(w.cluster().spec.package_version == before.package_version);
  CHECK(w.set("prod-general")["spec"]["replicas"] == 2);
  w.edit("class: {name: standard}");
  CHECK_FALSE(w.cluster().spec.control_plane.audit);
  CHECK(w.cluster().spec.package_version->name == "v1.36.2" + suffix);
}

TEST_CASE("a version that is named beside a missing class waits, too", "[topology]") {
  const std::string edit = GENERATE("packageVersion: {name: other}", "channelRef: {name: stable}");
  World w;
  w.run_usual();
  w.edit("class: {name: none}, kubernetesVersion: null, " + edit);
  CHECK_FALSE(is_resolved(w.cluster()));
}

TEST_CASE("a cluster in the long form isn't changed while its first class is missing", "[topology]") {
  World w;
  w.run_long_form();
  w.edit("class: {name: none}");
  w.settle(900s);
  CHECK_FALSE(is_resolved(w.cluster()));
  CHECK_THAT(w.problem(), Contains("ClassNotFound"));
}

TEST_CASE("a pool's set follows its edits, and is deleted only when it is empty", "[topology]") {
  World w;
  w.run_usual();
  const auto settings = w.slot("prod-general", "kubelet-settings");
  w.edit("workers: [{name: general, replicas: 3, kubelet: {maxPods: 60}, packages: [{name: driver, versionRef: {name: d-1}}]}]");
  CHECK(w.set("prod-storage").empty());
  CHECK(w.set("prod-general")["spec"]["replicas"] == 3);
  CHECK(w.slot("prod-general", "kubelet-settings") != settings);
  CHECK(w.machine_spec("prod-general")["packages"].back()["name"] == "kubelet");
  w.edit("workers: [{name: general}]");
  CHECK(w.set("prod-general")["spec"]["replicas"] == 3);
  CHECK(w.slot("prod-general", "driver").empty());
  w.edit("workers: []");  // the API server refuses this, unless the status lags
  CHECK_THAT(w.problem(), Contains("stays because it has machines"));
  CHECK(w.set("prod-general")["spec"]["replicas"] == 3);
}

TEST_CASE("a pool's new agent comes before the packages that may need it", "[topology]") {
  World w;
  w.store("v1.36.1");
  w.apply("controlPlane: {type: External}, workers: [{name: general, packages: [{name: kubeadm, versionRef: {name: a}}]}]");
  w.settle();
  w.edit("workers: [{name: general, packages: [{name: kubeadm, versionRef: {name: b}}, {name: endstate-agent, versionRef: {name: new}}]}]");
  const auto slots = w.machine_spec("prod-general")["packages"];
  CHECK(slots.at(0)["name"] == "endstate-agent");
  CHECK(slots.at(1)["name"] == "kubeadm");
}

TEST_CASE("a paused Cluster's sets aren't written", "[topology]") {
  World w;
  w.run_usual();
  w.edit("paused: true, workers: [{name: general, replicas: 5}, {name: more}]");
  CHECK(w.all<api::MachineSet>().size() == 2);
  CHECK(w.set("prod-general")["spec"]["replicas"] == 2);
}

TEST_CASE("a cluster in the long form is left alone, and becomes short without a change", "[topology]") {
  World w;
  w.run_long_form();
  CHECK_FALSE(w.cluster().status.resolved);
  const auto before = w.cluster().spec;
  const auto packages = w.machine_spec("prod-workers")["packages"];
  w.edit("kubernetesVersion: v1.36.1, packageVersion: null, workers: [{name: workers, replicas: 2}]");
  CHECK_THAT(w.problem(), Contains("would change its packages"));
  w.edit("workers: [{name: workers, replicas: 2, packages: [{name: sysctl, versionRef: {name: own}}]}]");
  CHECK(w.problem().empty());
  CHECK(w.set("prod-workers")["metadata"]["ownerReferences"][0]["name"] == "prod");
  CHECK(w.machine_spec("prod-workers")["packages"] == packages);
  const auto after = w.cluster().spec;
  CHECK((after.control_plane == before.control_plane && after.package_version == before.package_version && !after.cluster_network));
}

TEST_CASE("a private copy of a version is neither given to others nor left for the catalog's", "[topology]") {
  World w;
  w.run_long_form();
  auto copy = catalog_version("v1.36.1")[1];
  copy["metadata"]["name"] = "ours";
  w.create<api::ClusterPackageVersion>(copy);
  w.apply("kubernetesVersion: v1.36.1", "other");
  w.edit("kubernetesVersion: v1.36.1, packageVersion: {name: ours}");
  CHECK(w.cluster("other").spec.package_version->name == "v1.36.1" + suffix);
  w.runs("ours");
  w.store("v1.37.3");
  w.edit("kubernetesVersion: v1.37.3");
  CHECK_THAT(w.problem(), Contains("runs ours, which isn't the catalog's"));
  CHECK(w.cluster().spec.package_version->name == "ours");
  SECTION("the next version is named") {
    w.edit("packageVersion: {name: v1.37.3" + suffix + "}");
    CHECK(w.cluster().spec.package_version->name == "v1.37.3" + suffix);
  }
  SECTION("the copy is no longer named") {
    w.edit("kubernetesVersion: v1.36.1, packageVersion: null");
    CHECK(w.cluster().spec.package_version->name == "v1.36.1" + suffix);
  }
}

TEST_CASE("a number takes kubeadm's members up first, and leaves the programs where they are", "[topology]") {
  World w;
  const auto program = [&](const std::string& name, const std::string& version, const std::string& folder) {
    w.create<api::MachinePackageVersion>(yaml("{metadata: {name: " + name + "-" + version + suffix +
                                              ", labels: {endstate.dev/layout: kubeadm}, annotations: {endstate.dev/program: " + folder +
                                              name + "}}, spec: {packageName: " + name + ", version: " + version +
                                              ", install: {method: File, path: " + folder + name + "}}}"));
    return "{name: " + name + ", versionRef: {name: " + name + "-" + version + suffix + "}}";
  };
  const auto slots = program("kubeadm", "1.36.1", "/opt/") + ", " + program("kubelet", "1.36.1", "/opt/");
  w.apply("controlPlane: {type: Machines, machineSetRef: {name: members}}, channelRef: {name: stable}");
  const bool is_released = GENERATE(false, true);
  const auto give = [&](const std::string& number) {
    if (!is_released) return w.edit("kubernetesVersion: " + number);
    const auto turn = "name: stable, startTime: '2027-01-01T00:00:00Z', result: Complete, kubernetesVersion: {name: " + number + "}";
    w.patch<api::Cluster>("prod", yaml("{status: {channel: {" + turn + "}}}"), "status");
    w.settle();
  };
  for (const auto* name : {"members", "nodes"}) w.hand_written(name, slots);
  w.patch<api::Cluster>("prod", yaml("{status: {controlPlane: {version: v1.36.1}}}"), "status");
  w.patch<api::MachineSet>("members", yaml("{status: {currentRevision: a, updateRevision: b}}"), "status");
  w.published.clear();
  give("v1.37.3");
  CHECK_THAT(w.problem(), Contains("catalog add v1.37.3 --layout kubeadm"));
  for (const auto* name : {"kubeadm", "kubelet"}) program(name, "1.37.3", "/usr/bin/");
  w.settle();
  const auto kubelet = w.object<api::MachinePackageVersion>(w.slot("members", "kubelet"))["spec"];
  CHECK((kubelet["version"] == "1.37.3" && kubelet["install"]["path"] == "/opt/kubelet"));
  CHECK(w.slot("nodes", "kubelet") == "kubelet-1.36.1" + suffix);
  SECTION("the upgrade ends") {
    w.patch<api::MachineSet>("members", yaml("{status: {currentRevision: b}}"), "status");
    w.settle();
    CHECK(w.slot("nodes", "kubelet") != "kubelet-1.36.1" + suffix);
  }
  SECTION("the channel holds it") {
    if (!is_released) return;
    w.patch<api::Cluster>("prod", yaml("{status: {channel: {result: Failed}}}"), "status");
    w.patch<api::MachineSet>("members", yaml("{status: {currentRevision: b}}"), "status");
    w.settle();
    CHECK(w.slot("nodes", "kubelet") == "kubelet-1.36.1" + suffix);
    CHECK(w.cluster().status.resolved->progress == "MachineSet nodes waits for its channel");
    give("v1.37.3");
  }
  SECTION("it is taken back when the members have it") {
    if (!is_released) return;
    w.patch<api::Cluster>("prod", yaml("{status: {channel: {rollback: true, kubernetesVersion: {former: v1.36.1}}}}"), "status");
    w.patch<api::MachineSet>("members", yaml("{status: {currentRevision: b}}"), "status");
    w.settle();
    CHECK(w.slot("nodes", "kubelet") == "kubelet-1.36.1" + suffix);
    CHECK(w.cluster().status.resolved->progress.empty());
    w.edit("workers: [{name: late, replicas: 1}]");
    CHECK_THAT(w.problem(), Contains("would get v1.37.3, which the Cluster's channel has taken back"));
    w.edit("workers: null");
    w.patch<api::Cluster>("prod", yaml("{status: {channel: {rollback: null}}}"), "status");
    w.settle();
  }
  SECTION("it is taken back before a member has it") {
    // Another cluster was adopted with this one. It installs nothing, so here it would bring back the programs of this adoption.
    w.create<api::MachinePackageVersion>(yaml("{metadata: {name: kubelet-1.36.1-" + reconcile::hash_of("theirs") +
                                              ", labels: {endstate.dev/layout: kubeadm}, annotations: {endstate.dev/program: "
                                              "/opt/kubelet}}, spec: {packageName: kubelet, version: 1.36.1}, status: {inUseCount: 2}}"));
    const auto uid = w.set("members")["metadata"]["uid"].get<std::string>();
    w.create<api::Machine>(yaml("{metadata: {name: m, ownerReferences: [{kind: MachineSet, name: members, controller: true, uid: " + uid +
                                "}]}, spec: {clusterName: prod, packages: [" + slots + "]}}"));
    give("v1.36.1");
    CHECK(w.problem().empty());
  }
  CHECK(w.machine_spec("nodes") == w.machine_spec("members"));
}

TEST_CASE("members get their Cluster's own settings as a package, and a wrong edit changes nothing", "[topology]") {
  World w;
  w.apply("controlPlane: {type: Machines, machineSetRef: {name: members}}");
  w.hand_written("members", "{name: containerd, versionRef: {name: c}}, {name: kubeadm, versionRef: {name: a}}");
  const auto revisions = [&](const std::string& both) {
    w.patch<api::MachineSet>("members", yaml("{status: {" + both + "}}"), "status");
    w.settle();
  };
  const auto files = [&] { return w.object<api::MachinePackageVersion>(w.slot("members", "control-plane-settings"))["spec"]["files"]; };
  const auto secrets = [&] { return w.all<reconcile::Secret>().size(); };
  revisions("currentRevision: a, updateRevision: b");
  w.edit("controlPlane: {components: {featureGates: [{name: A}]}}");
  const auto plain = w.machine_spec("members");
  CHECK(files().empty());
  revisions("currentRevision: b");
  CHECK(w.machine_spec("members")["packages"][1]["name"] == "control-plane-settings");
  REQUIRE(files().size() == 3);
  CHECK_THAT(files()[2].dump(), Contains("patches/kube-scheduler_endstate+strategic.json") && Contains("--feature-gates=A=true"));

  const auto good = w.machine_spec("members");
  for (const auto& [edit, cause] : {std::pair("components: {etcd: {args: [--wal-dir=/x]}}", "the cluster could lose its data"),
                                    {"components: {etcd: {args: null, resources: {limits: {cpu: '1'}}}}", "from a patch of kubeadm"},
                                    {"components: null, audit: {webhookSecretRef: {name: sink}}", "Secret sink: it doesn't exist"}}) {
    w.edit("controlPlane: {" + std::string(edit) + "}");
    CHECK_THAT(w.problem(), Contains("SettingsInvalid") && Contains(cause));
    CHECK(w.machine_spec("members") == good);
  }
  const auto kubeconfig = reconcile::to_base64("clusters: [{name: a, cluster: {server: 'https://sink'}}]");
  w.create<reconcile::Secret>(yaml("{metadata: {name: sink}, data: {value: " + kubeconfig + "}}"));
  w.settle(70s);
  CHECK_THAT(w.problem(), Contains("needs the label endstate.dev/for-hosts"));
  w.patch<reconcile::Secret>("sink", yaml("{metadata: {labels: {endstate.dev/for-hosts: 'true'}}}"));
  w.settle(70s);
  CHECK(w.problem().empty());
  const auto from = files().back()["secretRef"];
  CHECK(w.object<reconcile::Secret>(from["name"])["data"].contains(from["key"]));
  const auto with_webhook = w.machine_spec("members");
  w.patch<reconcile::Secret>(from["name"], yaml("{metadata: {ownerReferences: null}}"));
  revisions("updateRevision: c");
  w.patch<api::MachineSet>("members", yaml("{metadata: {annotations: {endstate.dev/rolled-out-settings: null}}}"));
  w.settle(70s);
  CHECK(w.machine_spec("members") == with_webhook);
  CHECK(w.object<reconcile::Secret>(from["name"])["metadata"]["ownerReferences"].size() == 1);

  w.edit("controlPlane: {audit: null}");
  CHECK(w.machine_spec("members") == plain);
  CHECK(secrets() == 2);  // a rollback would need it
  revisions("currentRevision: c");
  CHECK(secrets() == 1);
}

TEST_CASE("the catalog's runtime on a member follows the number, after the settings of the same edit", "[topology]") {
  World w;
  const auto package = [&](const std::string& name, const std::string& version, const std::string& marks) {
    const auto whole = name + "-" + version + suffix;
    w.create<api::MachinePackageVersion>(yaml("{metadata: {name: " + whole + ", " + marks + "}, spec: {packageName: " + name +
                                              ", version: " + version + ", install: {method: File, path: /" + name + "}}}"));
    return "{name: " + name + ", versionRef: {name: " + whole + "}}";
  };
  const auto all_of = [&](const std::string& number, const std::string& runtime) {
    auto slots = package("containerd", runtime, "labels: {endstate.dev/catalog: v" + number + "}");
    for (const auto* name : {"kubeadm", "kubelet"})
      slots.append(", ").append(
          package(name, number, std::format("labels: {{endstate.dev/layout: kubeadm}}, annotations: {{endstate.dev/program: /{}}}", name)));
    return slots;
  };
  w.apply("controlPlane: {type: Machines, machineSetRef: {name: members}}");
  w.hand_written("members", all_of("1.36.1", "2.1.0"));
  w.patch<api::Cluster>("prod", yaml("{status: {controlPlane: {version: v1.36.1}}}"), "status");
  all_of("1.37.3", "2.2.0");
  auto next = catalog_version("v1.37.3")[1];
  next["metadata"]["annotations"]["endstate.dev/machine-packages"] = "containerd-2.2.0" + suffix;
  w.create<api::ClusterPackageVersion>(next);
  w.patch<api::MachineSet>("members", yaml("{status: {currentRevision: a, updateRevision: b}}"), "status");
  w.edit("kubernetesVersion: v1.37.3, controlPlane: {audit: {}}");
  CHECK(w.slot("members", "containerd") == "containerd-2.1.0" + suffix);
  w.patch<api::MachineSet>("members", yaml("{status: {currentRevision: b}}"), "status");
  w.settle(30s);
  CHECK(w.problem().empty());
  CHECK(w.slot("members", "containerd") == "containerd-2.2.0" + suffix);
  w.patch<api::MachineSet>("members", yaml("{status: {updateRevision: c}}"), "status");
  next = catalog_version("v1.36.1")[1];
  next["metadata"]["annotations"]["endstate.dev/machine-packages"] = "containerd-2.1.0" + suffix;
  w.create<api::ClusterPackageVersion>(next);
  w.edit("controlPlane: {audit: {policyRef: {name: missing}}}");
  w.edit("kubernetesVersion: v1.36.1");  // the way back waits for no settings
  CHECK(w.slot("members", "containerd") == "containerd-2.1.0" + suffix);
}

TEST_CASE("another rollout of a set opens no way to an older minor version", "[topology]") {
  World w;
  w.store("v1.35.9");
  w.apply("controlPlane: {type: External}, kubernetesVersion: v1.36.1, workers: [{name: general, replicas: 2}]");
  w.patch<api::Cluster>("prod", yaml("{status: {controlPlane: {version: v1.36.1}}}"), "status");
  w.settle();
  w.patch<api::MachineSet>("prod-general", yaml("{status: {currentRevision: a, updateRevision: b}}"), "status");
  w.edit("kubernetesVersion: v1.35.9");
  CHECK_THAT(w.problem(), Contains("can't go down"));
  CHECK(w.slot("prod-general", "kubelet") == "kubelet-1.36.1" + suffix);
}

TEST_CASE("a set that a tool applies isn't edited, and the Cluster says what to commit", "[topology]") {
  World w;
  w.run_long_form();
  w.patch<api::MachineSet>("prod-workers", yaml("{metadata: {labels: {kustomize.toolkit.fluxcd.io/name: fleet}}}"));
  w.edit("kubernetesVersion: v1.37.3, packageVersion: null");
  w.runs("v1.37.3" + suffix);
  CHECK(w.slot("prod-workers", "kubelet") == "kubelet-1.36.1" + suffix);
  CHECK_THAT(w.problem(), Contains("Flux's Kustomization fleet") && Contains("--kubernetes v1.37.3 -o yaml"));
}

TEST_CASE("workers keep their version while the control plane emulates it", "[topology]") {
  World w;
  w.run_usual();
  w.store("v1.37.3");
  auto copy = catalog_version("v1.37.3")[1];
  copy["metadata"]["name"] = "emulating";
  copy["spec"]["components"]["kubeAPIServer"]["args"] = json::array({"--emulated-version=1.36"});
  w.create<api::ClusterPackageVersion>(copy);
  w.edit("kubernetesVersion: v1.37.3, packageVersion: {name: emulating}");
  CHECK(w.cluster().status.resolved->written_pools.empty());
  w.runs("emulating");
  CHECK(w.slot("prod-general", "kubelet") == "kubelet-1.36.1" + suffix);
  CHECK(w.cluster().status.resolved->progress.empty());
  CHECK(w.cluster().status.resolved->written_pools.size() == 2);
}

TEST_CASE("a stored version that lacks the Hosts' architecture isn't taken", "[topology]") {
  World w;
  w.store("v1.36.1");
  w.patch<api::ClusterPackageVersion>("v1.36.1" + suffix, yaml("{metadata: {annotations: {endstate.dev/catalog-source: '--arch amd64'}}}"));
  w.create<api::Host>({{"metadata", {{"name", "h"}, {"labels", {{api::label::architecture, "arm64"}}}}}});
  w.published.clear();
  w.apply("kubernetesVersion: v1.36.1, workers: [{name: general, hostSelector: {matchLabels: {other: hosts}}}]", "other");
  w.apply("kubernetesVersion: v1.36.1, workers: [{name: general}]");
  w.settle();
  CHECK(w.cluster("other").status.resolved->package_version == "v1.36.1" + suffix);
  CHECK(w.cluster().status.resolved->package_version.empty());
  CHECK_THAT(w.problem(), Contains("--arch amd64,arm64"));
  REQUIRE_FALSE(w.asked.empty());
  CHECK(w.asked.back().source.architectures == std::vector<std::string>{"amd64", "arm64"});
}

TEST_CASE("what a pool has rejected before a class came isn't the class's failure", "[topology]") {
  const bool is_earlier = GENERATE(true, false);
  World w;
  w.run_usual();
  w.patch<api::Cluster>("prod", yaml("{status: {class: {name: standard, time: '2026-06-01T00:00:00Z'}}}"), "status");
  w.patch<api::MachineSet>("prod-general",
                           yaml(std::string("{status: {currentRevision: a, updateRevision: b, rejectedRevisions: [{revision: b, time: '") +
                                (is_earlier ? "2026-05" : "2026-07") + "-01T00:00:00Z'}]}}"),
                           "status");
  w.settle();
  CHECK_THAT(w.problem(), Contains("has rejected"));
  CHECK(w.cluster().status.resolved->failed_class.empty() == is_earlier);
}

TEST_CASE("a Cluster with only a channel begins with the version and the class of its turn", "[topology]") {
  World w;
  w.store("v1.36.1");
  w.create<api::ClusterClass>(yaml("{metadata: {name: five}, spec: {controlPlane: {etcd: {replicas: 5}}}}"));
  w.apply("channelRef: {name: stable}, workers: [{name: general, replicas: 1}]");
  w.settle();
  CHECK_FALSE(is_resolved(w.cluster()));
  w.patch<api::Cluster>("prod",
                        yaml("{status: {channel: {name: stable, startTime: '2027-01-01T00:00:00Z', result: Complete, class: {name: five}, "
                             "release: {controlPlane: v1.36.1" +
                             suffix + ", packages: [{name: kubelet, versionRef: {name: k}}]}}}}"),
                        "status");
  w.settle();
  const auto c = w.cluster();
  REQUIRE(is_resolved(c));
  CHECK(c.spec.package_version->from_channel == true);
  CHECK(c.spec.control_plane.etcd->replicas == 5);
  CHECK(c.status.resolved->own_class == "standard");
  CHECK(w.slot("prod-general", "kubelet") == "fromChannel");
}

TEST_CASE("a large cluster gets ranges, resources and a volume that fit", "[topology]") {
  World w;
  w.run_usual(", expectedNodes: 2000");
  const auto spec = w.cluster().spec;
  CHECK(spec.cluster_network->pods.cidr_blocks.at(0).view().ends_with("/12"));
  CHECK(spec.control_plane.etcd->storage.size == "25Gi");
  CHECK(spec.control_plane.components->kube_api_server.args.at(0) == "--max-requests-inflight=1500");
  w.edit("expectedNodes: 5000");
  CHECK(w.cluster().spec.control_plane.components->kube_api_server.args.at(0) == "--max-requests-inflight=3000");
  CHECK(w.cluster().spec.cluster_network == spec.cluster_network);
}

}  // namespace topology_test
