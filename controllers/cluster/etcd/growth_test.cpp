// The steps around the joining of members, which members_test.cpp plays.
#include "controllers/cluster/etcd/growth.hpp"

#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/cluster/hosted/past/omitted.hpp"
#include "controllers/cluster/hosted/pod_problem.hpp"
#include "controllers/cluster/hosted/testing_meta.hpp"

namespace endstate::cluster::meta_testing {
namespace {

struct Pilot : MetaCluster {
  std::size_t nodes = 3;

  Pilot() : MetaCluster(running(1)) { add_volumes(*this); }

  void want(std::int64_t members) {
    cluster.spec.control_plane.etcd->replicas = members;
    cluster.metadata.generation = cluster.metadata.generation.value_or(1) + 1;
  }
  const api::EtcdStatus& etcd() const { return *cluster.status.control_plane.etcd; }
  std::int64_t pods() const { return replicas_in(facts.workloads.at("hz-a-etcd")); }
  json pod_spec(const std::string& workload) const { return json::parse(facts.workloads.at(workload).spec.raw.view())["template"]["spec"]; }
  // Returns the pods that the PodDisruptionBudget leaves out.
  json unprotected() const {
    const auto spec = json::parse(find_child(facts, reconcile::kind_of<reconcile::PodDisruptionBudget>, "hz-a-etcd")->spec.raw.view());
    CHECK_FALSE(spec.contains("unhealthyPodEvictionPolicy"));
    return spec.flatten().contains("/selector/matchExpressions/0/key") ? spec["selector"]["matchExpressions"][0]["values"] : json::array();
  }
  // New pods that find a node report that they have no data, and the first member stays ready.
  void play(int rounds = 12) {
    for (int round = 0; round < rounds; ++round) {
      pass();
      facts.pods.resize(1);
      tick();
      for (std::size_t i = 1; i < std::min(nodes, facts.pods.size()); ++i) {
        auto pod = std::make_shared<reconcile::Pod>(*facts.pods[i]);
        auto& container = pod->status.container_statuses.emplace_back();
        container.name = "etcd";
        container.state.terminated.emplace().message = "couldn't find local name";
        facts.pods[i] = pod;
      }
      auto& status = facts.workloads.at("hz-a-etcd").status;
      status.ready_replicas = status.available_replicas = 1;
    }
  }
};

TEST_CASE("the first member knows the new ones before their pods exist, and they join when all have reported", "[hosted][etcd]") {
  Pilot m;
  m.want(3);
  m.nodes = 2;
  for (int round = 0; round < 10 && m.pod_spec("hz-a-etcd")["hostAliases"].size() == 1; ++round) m.play(1);
  CHECK(m.pods() == 1);
  CHECK(m.facts.leaves.at("etcd-peer").certificate->addresses.size() == 4);
  CHECK(m.pod_spec("hz-a-etcd")["affinity"]["podAntiAffinity"].contains("requiredDuringSchedulingIgnoredDuringExecution"));
  m.play();
  CHECK(m.pods() == 3);
  CHECK((m.etcd().replicas == 1 && !m.etcd().joining));
  CHECK(m.unprotected().empty());
  CHECK(m.is("Reconciling", ConditionStatus::true_));
  m.nodes = 3;
  m.play(3);
  CHECK((m.etcd().replicas == 3 && m.etcd().joining == 2));
  CHECK(m.is("Ready", ConditionStatus::true_));
  CHECK(m.is("Stalled", ConditionStatus::false_));
  CHECK(m.unprotected() == json::array({"hz-a-etcd-1", "hz-a-etcd-2"}));
  CHECK(m.pod_spec("hz-a-apiserver")["hostAliases"].size() == 1);
  CHECK(m.operations == std::vector<std::string>(2, std::string(api::operation::control_plane_update)));

  SECTION("one that is ready has its vote, and is protected before the status knows that") {
    auto pod = std::make_shared<reconcile::Pod>(*m.facts.pods[1]);
    pod->status = m.facts.pods[0]->status;
    m.facts.pods[1] = pod;
    m.pass();
    CHECK(m.unprotected() == json::array({"hz-a-etcd-2"}));
  }
  SECTION("they count as missing after a while") {
    m.now += joining_patience;
    m.play(1);
    CHECK(m.why("ControlPlaneReady") == api::reason::control_plane_unhealthy);
  }
  SECTION("the volumes know it when the status is lost, or an older one comes back") {
    if (GENERATE(false, true))
      m.cluster.status = {};
    else
      m.cluster = Pilot().cluster;
    m.play(3);
    CHECK((m.pods() == 3 && m.etcd().replicas == 3 && m.etcd().joining == 2));
  }
}

TEST_CASE("a growth that finds no nodes is taken back by an edit, and holds nothing up", "[hosted][etcd]") {
  Pilot m;
  const auto before = m.facts.workloads.at("hz-a-etcd").spec.raw;
  m.want(3);
  m.nodes = 1;
  m.play();
  REQUIRE(m.pods() == 3);
  CHECK(m.plan().plan.again.value_or(1h) <= report_pods_after);
  SECTION("an edit") {
    m.want(1);
    m.play();
    CHECK(m.facts.workloads.at("hz-a-etcd").spec.raw == before);
    CHECK(m.is("Reconciling", ConditionStatus::false_));
  }
  SECTION("an edit of another part") {
    m.cluster.spec.control_plane.replicas = 2;
    m.play();
    CHECK(replicas_in(m.facts.workloads.at("hz-a-apiserver")) == 2);
    CHECK(m.is("Reconciling", ConditionStatus::true_));
  }
  SECTION("a restore keeps its number of members") {
    m.facts.restore = std::make_shared<api::ClusterRestore>();
    m.nodes = 3;
    m.play();
    CHECK(m.etcd().replicas == 1);
  }
  SECTION("a release") {
    m.cluster.spec.package_version->name = "v1.34.4";
    m.play(60);
    CHECK(m.cluster.status.control_plane.package_version == "v1.34.4");
    CHECK(m.pods() == 3);
  }
}

TEST_CASE("parts that wait for more replicas are healthy, unlike one that was scaled down by hand", "[hosted][etcd]") {
  auto m = running(3);
  m.no.emplace();
  const bool is_edited = GENERATE(true, false);
  if (is_edited) {
    m.cluster.spec.control_plane.replicas = 5;
    m.cluster.metadata.generation = m.cluster.metadata.generation.value_or(1) + 1;
  } else {
    auto& scheduler = m.facts.workloads.at("hz-a-scheduler");
    auto spec = json::parse(scheduler.spec.raw.view());
    spec["replicas"] = scheduler.status.ready_replicas = 1;
    scheduler.spec.raw = spec.dump();
  }
  m.pass();
  CHECK(m.is("ControlPlaneReady", is_edited ? ConditionStatus::true_ : ConditionStatus::false_));
  CHECK(m.is("Reconciling", ConditionStatus::true_));
}

TEST_CASE("etcd grows only by an edit, and under a permit", "[hosted][etcd]") {
  Pilot m;
  const auto before = m.facts.workloads.at("hz-a-etcd").spec.raw;
  SECTION("not by the default") { m.cluster.spec.control_plane.etcd->replicas.reset(); }
  SECTION("not because a Cluster with another number has taken it over") {
    m.want(3);
    m.cluster.status = {};
  }
  SECTION("not in a freeze") {
    m.want(3);
    m.no.emplace();
  }
  m.play();
  CHECK(m.facts.workloads.at("hz-a-etcd").spec.raw == before);
  CHECK(m.etcd().replicas == 1);
}

}  // namespace
}  // namespace endstate::cluster::meta_testing
