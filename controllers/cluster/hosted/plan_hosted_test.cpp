// Simulates the life of Hosted clusters, from their creation to their deletion.
#include "controllers/cluster/hosted/plan_hosted.hpp"

#include <algorithm>
#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>
#include <set>

#include "apis/v1alpha1/cluster_info.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/exposure.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "apis/v1alpha1/reasons/keys.hpp"
#include "apis/v1alpha1/reasons/release.hpp"
#include "controllers/cluster/etcd/members.hpp"
#include "controllers/cluster/etcd/snapshots.hpp"
#include "controllers/cluster/hosted/children/child_fit.hpp"
#include "controllers/cluster/hosted/former.hpp"
#include "controllers/cluster/hosted/hosted_facts.hpp"
#include "controllers/cluster/hosted/past/omitted.hpp"
#include "controllers/cluster/hosted/reach/endpoint.hpp"
#include "controllers/cluster/hosted/reach/exposure.hpp"
#include "controllers/cluster/hosted/reach/tunnel.hpp"
#include "controllers/cluster/hosted/replica_repair.hpp"
#include "controllers/cluster/hosted/testing.hpp"
#include "controllers/cluster/hosted/testing_meta.hpp"
#include "controllers/cluster/plan.hpp"
#include "controllers/common/marks.hpp"
#include "controllers/pki/key_request.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/sim/sim_trace.hpp"
#include "reconcile/sim/violation.hpp"
#include "reconcile/tls/server_info.hpp"

using namespace endstate::cluster;
using namespace endstate::cluster::meta_testing;
using namespace std::chrono_literals;
using api::ClusterPhase, api::ConditionStatus;
using nlohmann::json;
using reconcile::Action, reconcile::kind_of, reconcile::Verb;

TEST_CASE("a new control plane becomes Ready, with its objects created in the order of their dependencies", "[hosted][plan]") {
  MetaCluster m(GENERATE(1, 3));
  std::vector<std::string> made;
  for (int i = 0; i < 30; ++i) {
    const auto p = m.pass();
    CHECK_FALSE(p.plan.permit);  // creating objects needs no permit
    for (const auto& a : p.plan.actions)
      if (a.kind == &kind_of<reconcile::Deployment> || a.kind == &kind_of<reconcile::StatefulSet>) made.push_back(a.name.str());
    m.tick();
  }
  CHECK(made == std::vector<std::string>{"hz-a-etcd", "hz-a-apiserver", "hz-a-controller-manager", "hz-a-scheduler"});
  CHECK(m.is("Ready", ConditionStatus::true_));
  CHECK(m.is("ControlPlaneReady", ConditionStatus::true_));
  CHECK(m.is("CertificatesReady", ConditionStatus::true_));
  CHECK(m.is("Stalled", ConditionStatus::false_));
  CHECK(m.cluster.status.phase == ClusterPhase::running);
  CHECK(m.cluster.status.control_plane.package_version == "v1.33.1");
  CHECK(m.cluster.status.control_plane.endpoint->host == "10.96.0.1");
  CHECK(m.cluster.status.control_plane.certificates.size() == 14);
  REQUIRE(m.cluster.status.history.size() == 1);
  CHECK(m.cluster.status.history[0].result == api::ReleaseResult::complete);
  CHECK(m.idle());
  const auto p = m.plan();
  CHECK_FALSE(p.plan.status->changed);
  REQUIRE(p.plan.again);  // for the next renewal
  CHECK(*p.plan.again <= 1h);
  REQUIRE(p.plan.connections.size() == 1);
  CHECK((p.plan.connections[0].connected && p.plan.connections[0].secret_name == "hz-a-kubeconfig"));
}

TEST_CASE("a control plane is created with one CA of each kind, even if the operator dies after any action", "[hosted][plan]") {
  for (unsigned seed = 1; seed <= 4; ++seed) {
    MetaCluster m;
    Random random(seed * 2654435761u);
    for (int i = 0; i < 80; ++i) {
      m.pass(random(3) == 0 ? 1000 : random(6));
      m.tick();
    }
    m.settle(40);
    INFO("seed " << seed << ": " << m.why("Ready"));
    CHECK(m.is("Ready", ConditionStatus::true_));
    CHECK(m.idle());
    for (const auto ca : all_cas) CHECK(m.facts.cas[at(ca)].trusted.size() == 1);
  }
}

TEST_CASE("a lost Secret: a leaf is generated again, a CA never", "[hosted][plan]") {
  auto m = running();
  SECTION("a leaf") {
    const auto* name = GENERATE("apiserver", "etcd-peer", "scheduler", "kubeconfig");
    m.facts.leaves.erase(name), m.facts.secrets.erase(name);
    const auto p = m.pass();
    REQUIRE(p.plan.actions.size() == 1);
    CHECK(p.plan.actions[0].secret_request);
    m.settle(5);
    CHECK(m.is("Ready", ConditionStatus::true_));
    CHECK(m.operations.empty());
  }
  SECTION("a CA") {
    const auto ca = GENERATE(CaName::cluster, CaName::etcd, CaName::front_proxy);
    m.facts.cas[at(ca)] = {};
    m.facts.secrets.erase(std::string(secret_suffix(ca)));
    for (int i = 0; i < 20; ++i) {
      const auto p = m.pass();
      CHECK(p.plan.actions.empty());
      m.tick();
    }
    CHECK(m.why("Stalled") == api::reason::key_lost);
    CHECK(m.why("Ready") == api::reason::key_lost);
    CHECK(m.cluster.status.blocked_by->kind == "Secret");
    CHECK(m.cluster.status.blocked_by->name == "prod/hz-a-" + std::string(secret_suffix(ca)));
  }
  SECTION("the signing keys") {
    m.facts.signing_keys = {};
    m.facts.secrets.erase("sa");
    m.settle(5);
    CHECK(m.writes == 0);
    CHECK(m.why("Stalled") == api::reason::key_lost);
  }
  SECTION("a copy of a Secret, which has the same labels, is ignored") {
    const auto listed = m.cluster.status.control_plane.certificates.size();
    m.facts.leaves["ca.backup"] = m.facts.leaves["apiserver"];  // the status would be refused because of the dot
    m.pass();
    CHECK(m.cluster.status.control_plane.certificates.size() == listed);
  }
  SECTION("restoring the CA ends the problem") {
    const auto kept = m.facts.cas[0];
    m.facts.cas[0] = {};
    m.settle(3);
    REQUIRE(m.why("Stalled") == api::reason::key_lost);
    m.facts.cas[0] = kept;
    m.settle(3);
    CHECK(m.is("Ready", ConditionStatus::true_));
  }
}

TEST_CASE("manual changes are reverted under a permit, and then there is nothing to do", "[hosted][plan]") {
  auto m = running();
  SECTION("a workload was edited") {
    auto& w = m.facts.workloads["hz-a-scheduler"];
    auto spec = json::parse(w.spec.raw.view());
    spec["template"]["spec"]["containers"][0]["image"] = "evil";
    w.spec.raw = spec.dump();
    m.pass();
    CHECK(m.operations == std::vector<std::string>{"ControlPlaneRollback"});
    CHECK(m.writes == 2);  // the lock and the workload
  }
  SECTION("a workload was deleted") {
    m.facts.workloads.erase("hz-a-controller-manager");
    m.pass();
    CHECK(m.facts.workloads.contains("hz-a-controller-manager"));
  }
  SECTION("a policy was deleted, another one edited, and a label changed") {
    std::erase_if(m.facts.children,
                  [](const ChildObject& c) { return c.kind == &kind_of<reconcile::NetworkPolicy> && c.metadata.name == "hz-a-etcd"; });
    for (auto& c : m.facts.children) {
      if (c.kind == &kind_of<reconcile::PodDisruptionBudget> && c.metadata.name == "hz-a-etcd") c.spec.raw = R"({"maxUnavailable":3})";
      if (c.kind == &kind_of<reconcile::Service> && c.metadata.name == "hz-a-etcd-1")
        c.metadata.labels.set("app.kubernetes.io/managed-by", "me");
    }
    m.pass();
    CHECK(m.writes == 3);
    CHECK(m.operations.empty());
  }
  SECTION("fields that the API server adds aren't reverted") {
    for (auto& [name, w] : m.facts.workloads) {
      auto spec = json::parse(w.spec.raw.view());
      spec["template"]["spec"]["dnsPolicy"] = "ClusterFirst";
      spec["template"]["spec"]["containers"][0]["livenessProbe"]["successThreshold"] = 1;
      w.spec.raw = spec.dump();
    }
    CHECK(m.idle());
  }
  m.settle(10);
  CHECK(m.idle());
  CHECK(m.is("Ready", ConditionStatus::true_));
}

TEST_CASE("an edit of the Cluster that changes pods is applied part by part, and waits unlike a repair", "[hosted][plan]") {
  auto m = running();
  m.cluster.spec.control_plane.placement = api::Placement{.priority_class_name = "high"};
  m.no = reconcile::Refused{};
  m.settle(5);
  CHECK(std::set<std::string>(m.operations.begin(), m.operations.end()) == std::set<std::string>{"ControlPlaneUpdate"});
  CHECK(m.writes == 0);
  m.no.reset();
  m.operations.clear();
  m.pass();
  CHECK(m.facts.workloads["hz-a-etcd"].spec.raw.view().find("high") != std::string_view::npos);
  CHECK(m.facts.workloads["hz-a-apiserver"].spec.raw.view().find("high") == std::string_view::npos);
  m.settle();
  CHECK(m.operations == std::vector<std::string>(4, "ControlPlaneUpdate"));
  CHECK(m.idle());
}

TEST_CASE("pods are directed to a new endpoint only after the operator has used it", "[hosted][plan]") {
  auto m = running();
  const auto served = [&] {
    const auto& w = m.facts.workloads["hz-a-apiserver"];
    return flag_of(w, "--advertise-address").value_or("none") + ":" + flag_of(w, "--secure-port").value_or("none");
  };
  m.cluster.spec.control_plane.endpoint = api::Endpoint{.host = "192.0.2.7", .port = 7443};
  m.settle();
  CHECK(served() == "10.96.0.1:6443");
  CHECK(m.operations.empty());
  CHECK(m.idle());
  m.reached = "https://192.0.2.7:7443";
  m.settle();
  CHECK(served() == "192.0.2.7:7443");
  CHECK(m.operations == std::vector<std::string>{"ControlPlaneUpdate"});
  m.connection.server = nullptr;  // a restarted operator hasn't used any endpoint yet
  CHECK(m.idle());
}

TEST_CASE("a release changes one part at a time, each under its own permit, and only parts that differ", "[hosted][plan]") {
  auto m = running();
  m.cluster.spec.package_version = api::PackageVersionRef{"v1.34.4"};
  m.pass();
  m.tick(1s);
  CHECK(m.cluster.status.phase == ClusterPhase::updating);
  CHECK(m.is("Reconciling", ConditionStatus::true_));
  CHECK(m.is("Ready", ConditionStatus::true_));  // it stays Ready during the release
  m.settle(20);
  CHECK(m.operations == std::vector<std::string>(4, "ControlPlaneUpdate"));
  CHECK(m.cluster.status.control_plane.package_version == "v1.34.4");
  CHECK(m.cluster.status.history.back().result == api::ReleaseResult::complete);
  CHECK(m.cluster.status.history.back().from == "v1.33.1");
  CHECK(m.facts.workloads["hz-a-etcd"].metadata.generation == 1);  // the same image: its pods stay
  CHECK(m.facts.workloads["hz-a-scheduler"].metadata.generation == 2);
  CHECK(m.idle());
}

TEST_CASE("a release that changes etcd or the API server waits for a snapshot that was started for it", "[hosted][plan]") {
  auto m = running();
  const auto version = [&](std::string_view part) {
    return m.facts.workloads["hz-a-" + std::string(part)].metadata.annotations.get(api::annotation::package_version);
  };
  const auto taken = m.cluster.status.control_plane.etcd->snapshots.size();
  m.cluster.spec.package_version = api::PackageVersionRef{"v1.34.4"};
  SECTION("the snapshot succeeds, and the release continues") {
    m.pass();
    CHECK(version("apiserver") == "v1.33.1");
    CHECK(m.cluster.status.phase == ClusterPhase::updating);
    CHECK(m.is("Stalled", ConditionStatus::false_));
    m.settle(20);
    const auto& snapshots = m.cluster.status.control_plane.etcd->snapshots;
    REQUIRE(snapshots.size() == taken + 1);
    CHECK(snapshots.back().before == "v1.34.4");
    CHECK(snapshots.back().package_version == "v1.33.1");
    CHECK(version("apiserver") == "v1.34.4");
  }
  SECTION("the snapshot fails: nothing is changed, and the message says how to release without one") {
    m.jobs_fail = "no space left on device";
    m.settle(20);
    CHECK(version("etcd") == "v1.33.1");
    CHECK(version("apiserver") == "v1.33.1");
    CHECK(m.why("Stalled") == api::reason::snapshot_failed);
    CHECK(m.is("Ready", ConditionStatus::true_));
    CHECK(m.why("EtcdBackedUp") == api::reason::snapshot_failed);
    CHECK(m.cluster.status.blocked_by->message.str().find("endstate.dev/skip-snapshot=v1.34.4") != std::string::npos);
    const auto jobs = m.jobs;
    m.settle(20);  // 100 s: too early for a retry
    CHECK(m.jobs == jobs);
    SECTION("retried later") {
      m.jobs_fail.clear();
      m.settle(60);
      CHECK(version("apiserver") == "v1.34.4");
      CHECK(m.is("Stalled", ConditionStatus::false_));
    }
    SECTION("skipped for another version") {
      m.cluster.metadata.annotations.set(api::annotation::skip_snapshot, "v1.33.1");
      m.settle(10);
      CHECK(version("apiserver") == "v1.33.1");
    }
    SECTION("skipped") {
      m.cluster.metadata.annotations.set(api::annotation::skip_snapshot, "v1.34.4");
      m.settle(30);
      CHECK(version("apiserver") == "v1.34.4");
    }
    SECTION("the reference is changed back: nothing waits any more") {
      m.cluster.spec.package_version = api::PackageVersionRef{"v1.33.1"};
      m.settle(5);
      CHECK(m.is("Stalled", ConditionStatus::false_));
    }
  }
  SECTION("a release of the scheduler alone needs none") {
    auto p = std::make_shared<api::ClusterPackageVersion>(*m.facts.packages["v1.33.1"]);
    p->spec.components.kube_scheduler.args = {"--v=2"};
    m.facts.packages["other"] = p;
    m.cluster.spec.package_version = api::PackageVersionRef{"other"};
    m.jobs_fail = "no";
    m.settle(20);
    CHECK(version("scheduler") == "other");
  }
  SECTION("without snapshots") {
    m.cluster.spec.control_plane.etcd->snapshots =
        api::EtcdSnapshots{.enabled = false, .interval = {}, .keep = {}, .storage_class_name = {}, .size = {}};
    m.jobs_fail = "no";
    m.settle(10);
    CHECK(version("apiserver") == "v1.33.1");
    CHECK(m.why("Stalled") == "NoBackupTarget");
    CHECK(m.is("Ready", ConditionStatus::true_));
    SECTION("a backup stands in") {
      m.facts.backups = {.takes_etcd = true, .lacking = "bucket"};
      m.settle(10);
      CHECK(version("apiserver") == "v1.33.1");
      CHECK(m.is("Stalled", ConditionStatus::false_));
      m.facts.backups.lacking.clear();
    }
    SECTION("it needs none") { m.cluster.metadata.annotations.set("endstate.dev/no-backups", "true"); }
    m.settle(30);
    CHECK(version("apiserver") == "v1.34.4");
    CHECK(m.why("EtcdBackedUp").empty());
  }
}

TEST_CASE("a release completes with one or two snapshots, even if the operator dies after any action", "[hosted][plan]") {
  for (unsigned seed = 1; seed <= 4; ++seed) {
    auto m = running();
    const auto jobs = m.jobs;
    m.cluster.spec.package_version = api::PackageVersionRef{"v1.34.4"};
    Random random(seed * 2654435761u);
    for (int i = 0; i < 60; ++i) {
      m.pass(random(3) == 0 ? 1000 : random(3));
      m.tick();
    }
    m.settle(20);
    INFO("seed " << seed);
    CHECK(m.cluster.status.control_plane.package_version == "v1.34.4");
    CHECK(m.jobs - jobs >= 1);
    CHECK(m.jobs - jobs <= 3);
    CHECK(m.idle());
  }
}

TEST_CASE("scheduled snapshots replace the oldest one, but not the one from before a release", "[hosted][plan]") {
  auto m = running();
  m.cluster.spec.control_plane.etcd->snapshots =
      api::EtcdSnapshots{.enabled = {}, .interval = 600s, .keep = 3, .storage_class_name = {}, .size = {}};
  m.cluster.spec.package_version = api::PackageVersionRef{"v1.34.4"};
  m.settle(20);
  for (int i = 0; i < 20; ++i) {
    m.tick(600s);
    m.settle(4);
    const auto& snapshots = m.cluster.status.control_plane.etcd->snapshots;
    CHECK(std::any_of(snapshots.begin(), snapshots.end(), [](const auto& s) { return s.before == "v1.34.4"; }));
    CHECK(std::any_of(snapshots.begin(), snapshots.end(), [&](const auto& s) { return m.now - s.time < 60s; }));
    CHECK(m.is("EtcdBackedUp", ConditionStatus::true_));
  }
  CHECK(m.cluster.status.control_plane.etcd->snapshots.size() == 3);
  CHECK(m.facts.jobs.size() == 3 + 1);  // one of them queries the sizes
  CHECK(m.operations == std::vector<std::string>(4, "ControlPlaneUpdate"));
}

TEST_CASE("if fewer snapshots are to be kept, the surplus ones are emptied and forgotten", "[hosted][plan]") {
  auto m = running();
  auto& snapshots = m.cluster.spec.control_plane.etcd->snapshots;
  snapshots = api::EtcdSnapshots{.enabled = {}, .interval = 600s, .keep = 4, .storage_class_name = {}, .size = {}};
  for (int i = 0; i < 5; ++i) m.tick(600s), m.settle(4);
  REQUIRE(m.cluster.status.control_plane.etcd->snapshots.size() == 4);
  snapshots->keep = 2;
  std::vector<std::string> emptied;
  for (int i = 0; i < 20; ++i) {
    for (const auto& a : m.pass().plan.actions)
      if (a.verb() == Verb::create && a.name.view().find("forget") != std::string_view::npos) {
        const auto mounts = json::parse(encode_body(a))["spec"]["template"]["spec"]["containers"][0]["volumeMounts"];
        emptied.push_back(mounts.back().value("subPath", "") + " at " + mounts.back().value("mountPath", ""));
      }
    m.tick();
  }
  CHECK(emptied == std::vector<std::string>{"snapshot-2.db at /emptied/snapshot.part", "snapshot-3.db at /emptied/snapshot.part"});
  CHECK(m.facts.jobs.size() == 2 + 1);  // one of them queries the sizes
  CHECK(m.is("EtcdBackedUp", ConditionStatus::true_));
}

TEST_CASE("a broken release is rolled back under ControlPlaneRollback, with an event", "[hosted][plan]") {
  const auto* part = GENERATE("apiserver", "controller-manager", "scheduler");
  auto m = running();
  m.add_package("v1.33.9");
  m.broken.insert("v1.33.9/" + std::string(part));
  m.cluster.spec.package_version = api::PackageVersionRef{"v1.33.9"};
  m.settle(120);
  CHECK(m.cluster.status.control_plane.package_version == "v1.33.1");
  CHECK(m.cluster.status.control_plane.rejected_package_version == "v1.33.9");
  CHECK(m.cluster.status.history.back().result == api::ReleaseResult::rolled_back);
  CHECK(m.why("Stalled") == api::reason::release_rejected);
  CHECK(m.is("Ready", ConditionStatus::true_));  // with the old version
  CHECK(std::count(m.operations.begin(), m.operations.end(), "ControlPlaneRollback") >= 1);
  for (const auto& [name, w] : m.facts.workloads) CHECK(w.metadata.annotations.get(api::annotation::package_version) == "v1.33.1");
  CHECK(m.idle());
  m.cluster.spec.package_version = api::PackageVersionRef{"v1.33.1"};
  m.settle(3);
  CHECK(m.is("Stalled", ConditionStatus::false_));
}

TEST_CASE("a release can't fail during a freeze or a pause, and continues afterwards", "[hosted][plan]") {
  auto m = running();
  m.cluster.spec.package_version = api::PackageVersionRef{"v1.34.4"};
  SECTION("a freeze of an hour") {
    m.no = reconcile::Refused{};
    m.settle(20);
    m.tick(3600s);
    m.settle(5);
    CHECK(m.cluster.status.control_plane.rejected_package_version.empty());
    CHECK(m.facts.workloads["hz-a-etcd"].metadata.annotations.get(api::annotation::package_version) == "v1.33.1");
    m.no.reset();
  }
  SECTION("a pause of an hour while the API server is changed, which then needs some more time") {
    m.broken.insert("v1.34.4/apiserver");
    m.settle(15);
    REQUIRE(m.cluster.status.control_plane.upgrade_plan[1].start_time != WallTime{});
    m.cluster.spec.paused = true;
    m.settle(3);
    m.tick(3600s);
    m.cluster.spec.paused = false;
    m.settle(10);
    CHECK(m.cluster.status.control_plane.rejected_package_version.empty());
    m.broken.clear();
  }
  m.settle(30);
  CHECK(m.cluster.status.control_plane.package_version == "v1.34.4");
  CHECK(m.cluster.status.history.back().result == api::ReleaseResult::complete);
}

TEST_CASE("an API server that never works is rolled back in time, although the cluster can't be seen", "[hosted][plan]") {
  auto m = running(1);
  m.cluster.spec.package_version = api::PackageVersionRef{"v1.34.4"};
  m.broken.insert("v1.34.4/apiserver");
  const auto began = m.now;
  while (m.cluster.status.control_plane.rejected_package_version.empty() && m.now - began < 1h) {
    m.pass(), m.tick();
    if (m.now - began > 30s) m.facts.nodes_known = false, m.connection.reachable = ConditionStatus::false_;
  }
  CHECK(m.now - began < 360s);  // the deadline, a snapshot and etcd
  m.settle(20);
  CHECK(m.facts.workloads["hz-a-apiserver"].metadata.annotations.get(api::annotation::package_version) == "v1.33.1");
}

TEST_CASE("if the scheduler fails after the API server's minor upgrade, the release stops until a fixed version is released",
          "[hosted][plan]") {
  auto m = running();
  m.cluster.spec.package_version = api::PackageVersionRef{"v1.34.4"};
  m.broken.insert("v1.34.4/scheduler");
  std::vector<std::string> warnings;
  for (int i = 0; i < 120; ++i) {
    for (const auto& e : m.pass().plan.events)
      if (e.warning) warnings.push_back(e.reason.str());
    m.tick();
  }
  const auto version = [&](const char* part) {
    return std::string(m.facts.workloads["hz-a-" + std::string(part)].metadata.annotations.get(api::annotation::package_version));
  };
  CHECK(warnings == std::vector<std::string>{"ReleaseFailed"});
  CHECK(m.why("Stalled") == api::reason::release_failed);
  CHECK(m.is("Ready", ConditionStatus::true_));
  CHECK((version("apiserver") == "v1.34.4" && version("scheduler") == "v1.33.1"));
  CHECK(m.cluster.status.history.back().message.str().find("kubeScheduler") == 0);
  CHECK(m.idle());
  m.add_package("v1.34.5");
  m.cluster.spec.package_version = api::PackageVersionRef{"v1.34.5"};
  m.settle(40);
  CHECK(m.cluster.status.control_plane.package_version == "v1.34.5");
  CHECK(m.is("Stalled", ConditionStatus::false_));
}

TEST_CASE("an object that the API server refuses delays only what needs it", "[hosted][plan]") {
  const auto* name = GENERATE("hz-a-etcd-snapshots", "hz-a-etcd");
  auto m = running();
  m.cluster.spec.control_plane.etcd->snapshots =
      api::EtcdSnapshots{.enabled = {}, .interval = {}, .keep = {}, .storage_class_name = {}, .size = "99Gi"};
  for (auto& c : m.facts.children)
    if (c.kind == &kind_of<reconcile::PodDisruptionBudget> && c.metadata.name == "hz-a-etcd") c.spec.raw = R"({"maxUnavailable":3})";
  if (name == std::string("hz-a-etcd")) {
    m.cluster.spec.control_plane.etcd->snapshots.reset();
    auto p = std::make_shared<api::ClusterPackageVersion>(*m.facts.packages["v1.33.1"]);
    p->spec.components.kube_scheduler.args = {"--v=2"};
    m.facts.packages["v1.34.4"] = p;  // touches neither etcd nor the API server
  }
  m.refused.insert(name);
  m.settle(2);
  CHECK(m.why("Stalled") == api::reason::child_refused);
  CHECK(m.is("Ready", ConditionStatus::true_));
  m.facts.workloads.erase("hz-a-scheduler");
  m.settle(3);
  CHECK(m.facts.workloads.contains("hz-a-scheduler"));
  if (name == std::string("hz-a-etcd")) return;  // its StatefulSet has that name, too
  m.cluster.spec.package_version = api::PackageVersionRef{"v1.34.4"};
  m.settle(40);
  CHECK(m.cluster.status.control_plane.package_version == "v1.34.4");
}

TEST_CASE("an expanded volume isn't shrunk, and changes that Kubernetes doesn't allow aren't tried", "[hosted][plan]") {
  auto m = running();
  const auto claim = std::find_if(m.facts.children.begin(), m.facts.children.end(),
                                  [](const ChildObject& c) { return c.kind == &kind_of<reconcile::PersistentVolumeClaim>; });
  REQUIRE(claim != m.facts.children.end());
  SECTION("expanded by hand") {
    claim->spec.raw = R"({"accessModes":["ReadWriteOnce"],"storageClassName":"fast","resources":{"requests":{"storage":"64Gi"}}})";
    CHECK(m.idle());
    CHECK(m.is("Stalled", ConditionStatus::false_));
    SECTION("and its class edited") {
      m.cluster.spec.control_plane.etcd->snapshots =
          api::EtcdSnapshots{.enabled = {}, .interval = {}, .keep = {}, .storage_class_name = "cheap", .size = {}};
      m.settle(3);
      CHECK(m.idle());
      CHECK(m.why("Stalled") == api::reason::invalid_spec);
      CHECK(m.is("Ready", ConditionStatus::true_));
      m.cluster.spec.package_version = api::PackageVersionRef{"v1.34.4"};
      m.settle(40);
      CHECK(m.cluster.status.control_plane.package_version == "v1.34.4");
    }
  }
  SECTION("etcd.storage was removed from the spec: a release keeps the volumes as they are") {
    auto& w = m.facts.workloads["hz-a-etcd"];
    auto spec = json::parse(w.spec.raw.view());
    spec["volumeClaimTemplates"][0]["spec"]["resources"]["requests"]["storage"] = "20Gi";
    w.spec.raw = spec.dump();
    CHECK(m.idle());
    m.cluster.spec.package_version = api::PackageVersionRef{"v1.34.4"};
    m.settle(40);
    CHECK(json::parse(w.spec.raw.view())["volumeClaimTemplates"] == spec["volumeClaimTemplates"]);
    CHECK(m.cluster.status.control_plane.package_version == "v1.34.4");
  }
}

TEST_CASE("a part that a release doesn't change is rolled back with the others, each time", "[hosted][plan]") {
  auto m = running();
  m.add_package("v1.33.2"), m.add_package("v1.33.3");  // with the same etcd
  m.cluster.spec.package_version = api::PackageVersionRef{"v1.33.2"};
  m.settle(60);
  REQUIRE(m.cluster.status.control_plane.package_version == "v1.33.2");
  m.broken.insert("v1.33.3/apiserver");
  for (int time = 0; time < 2; ++time) {
    m.cluster.spec.package_version = api::PackageVersionRef{"v1.33.3"};
    for (int i = 0; i < 200 && m.cluster.status.phase != api::ClusterPhase::rolling_back; ++i) m.pass(), m.tick();
    REQUIRE(m.cluster.status.phase == api::ClusterPhase::rolling_back);
    for (int i = 0; i < 8; ++i) m.pass(), m.tick();
    CHECK(m.cluster.status.history.back().result == api::ReleaseResult::rolled_back);
    for (const auto& [name, w] : m.facts.workloads) CHECK(w.metadata.annotations.get(api::annotation::package_version) == "v1.33.2");
    m.cluster.spec.package_version = api::PackageVersionRef{"v1.33.2"};
    m.settle(10);
  }
}

TEST_CASE("a webhook that changes pods doesn't block a creation or a release, nor cause endless writes", "[hosted][plan]") {
  MetaCluster m;
  m.rewrites = true;
  m.settle(60);
  CHECK(m.is("Ready", ConditionStatus::true_));
  CHECK(m.idle());
  m.cluster.spec.package_version = api::PackageVersionRef{"v1.34.4"};
  m.settle(60);
  CHECK(m.cluster.status.control_plane.package_version == "v1.34.4");
  CHECK(m.idle());
  auto& w = m.facts.workloads["hz-a-scheduler"];  // a user's edit is still reverted
  auto spec = json::parse(w.spec.raw.view());
  spec["replicas"] = 7;
  w.spec.raw = spec.dump();
  ++*w.metadata.generation;
  m.settle(3);
  CHECK(json::parse(w.spec.raw.view())["replicas"] == 3);
}

TEST_CASE("the Cluster's status contains the original message of what prevents its pods", "[hosted][plan]") {
  MetaCluster m(1);
  while (!m.facts.workloads.contains("hz-a-etcd")) m.pass(), m.tick();
  const std::string quota = "pods \"hz-a-etcd-0\" is forbidden: failed quota: memory: must specify limits.memory for: etcd";
  auto& etcd = m.facts.workloads["hz-a-etcd"];
  etcd.status.replicas = etcd.status.ready_replicas = 0;
  const auto blocked_by = [&] { return m.plan().status->blocked_by.value_or(api::BlockedBy{}); };
  SECTION("a quota, in a StatefulSet's events") {
    const auto queries = m.plan().plan.queries;
    const auto asked = std::find_if(queries.begin(), queries.end(), [](const auto& q) { return q.id.starts_with("events/"); });
    REQUIRE(asked != queries.end());
    CHECK(asked->query.find("limit=5") != std::string::npos);
    m.facts.events[asked->id] = json{{"items", {{{"note", quota}}}}}.dump();
    CHECK(blocked_by().kind == "StatefulSet");
    CHECK(blocked_by().reason == api::reason::pods_not_running);
    CHECK(blocked_by().message.str().find(quota) != std::string::npos);
    const auto status = *m.plan().status;
    CHECK(reconcile::find_condition(status.conditions, "ControlPlaneReady")->message.str().find(quota) != std::string::npos);
  }
  SECTION("a quota, in a Deployment's condition") {
    etcd.status.conditions = {{.type = "ReplicaFailure", .status = ConditionStatus::true_, .reason = "FailedCreate", .message = quota}};
    CHECK(blocked_by().message.str().find(quota) != std::string::npos);
  }
  SECTION("a missing image") {
    auto pod = std::make_shared<reconcile::Pod>();
    pod->metadata.name = "hz-a-etcd-0";
    pod->metadata.name_space = "prod";
    pod->metadata.labels.set(api::label::component, "etcd");
    pod->metadata.creation_timestamp = m.now - 60s;
    pod->status.container_statuses.resize(1);
    pod->status.container_statuses[0].state.waiting = reconcile::Waiting{"ImagePullBackOff", "Back-off pulling image \"r/etcd:3.6.4\""};
    m.facts.pods = {pod};
    etcd.status.replicas = 1;
    CHECK(blocked_by().kind == "Pod");
    CHECK(blocked_by().message == "etcd: ImagePullBackOff: Back-off pulling image \"r/etcd:3.6.4\"");
  }
}

TEST_CASE("a CA is replaced on request: all parts restart under CertificateRotation, one at a time", "[hosted][plan]") {
  const auto ca = GENERATE(CaName::cluster, CaName::etcd, CaName::front_proxy);
  auto m = running();
  const auto old = m.facts.cas[at(ca)].issuing->fingerprint;
  m.cluster.metadata.annotations.set(api::annotation::rotate_ca, secret_suffix(ca));
  std::size_t most = 0;
  for (int i = 0; i < 100; ++i) {
    const auto p = m.pass();
    std::size_t guarded = 0;
    for (const auto& a : p.plan.actions) guarded += a.guarded && a.subresource().empty();  // beside its lock
    most = std::max(most, guarded);
    m.tick();
  }
  CHECK(most == 1);
  CHECK(m.facts.cas[at(ca)].trusted.size() == 1);
  CHECK(m.facts.cas[at(ca)].issuing->fingerprint != old);
  CHECK_FALSE(m.cluster.metadata.annotations.has(api::annotation::rotate_ca));
  CHECK_FALSE(m.operations.empty());
  for (const auto& o : m.operations) CHECK(o == "CertificateRotation");
  CHECK(m.is("Ready", ConditionStatus::true_));
  CHECK(m.idle());
  for (const auto other : all_cas)
    if (other != ca) CHECK(m.facts.cas[at(other)].issuing->fingerprint.size() > 1);
}

TEST_CASE("a request replaces a key once, although its annotation can't be removed at first", "[hosted][plan]") {
  const std::string name = GENERATE("ca", "etcd", "sa");
  auto m = running(1);
  m.cluster.metadata.annotations.set(api::annotation::rotate_ca, name);
  m.refused = {m.cluster.metadata.name.str()};
  m.pass();
  m.refused.clear();
  REQUIRE(m.cluster.metadata.annotations.has(api::annotation::rotate_ca));
  const auto p = m.pass();
  REQUIRE(m.cluster.status.control_plane.rotations.size() == 1);
  CHECK_FALSE(m.cluster.metadata.annotations.has(api::annotation::rotate_ca));
  CHECK(std::ranges::count(p.plan.events, "RemoveRequest", &reconcile::EventNote::action) == 1);
}

TEST_CASE("a request that comes when the new key signs already is kept for another rotation", "[hosted][plan]") {
  auto m = running(1);
  m.cluster.metadata.annotations.set(api::annotation::rotate_ca, "etcd");
  const auto& rotations = m.cluster.status.control_plane.rotations;
  const auto is_switched = [&] { return !rotations.empty() && rotations.front().stage == api::RotationStage::switch_; };
  for (int i = 0; i < 100 && !is_switched(); ++i) m.settle(1);
  REQUIRE(is_switched());
  const auto second = m.facts.cas[at(CaName::etcd)].issuing->fingerprint;
  m.cluster.metadata.annotations.set(api::annotation::rotate_ca, "etcd");
  m.settle(150);
  CHECK(m.facts.cas[at(CaName::etcd)].issuing->fingerprint != second);
}

TEST_CASE("the rotation of the cluster's CA waits at each stage until the hosts have applied the previous one", "[hosted][plan]") {
  auto m = running();
  m.tick(1s);
  const auto old = m.facts.cas[0].issuing->fingerprint;
  m.host_reports(m.info_hash(), old);
  m.cluster.metadata.annotations.set(api::annotation::rotate_ca, "ca");
  m.settle(60);
  CHECK(m.facts.cas[0].trusted.size() == 2);
  CHECK(m.facts.cas[0].issuing->fingerprint == old);  // the host doesn't trust the next one yet
  CHECK(m.why("CertificatesReady") == api::reason::waiting_for_hosts);
  REQUIRE(m.cluster.status.control_plane.rotations.size() == 1);
  CHECK(m.cluster.status.control_plane.rotations[0].waiting_hosts == 1);
  CHECK(m.is("Ready", ConditionStatus::true_));
  m.host_reports(m.info_hash(), old);
  m.settle(10);
  CHECK(m.why("CertificatesReady") == api::reason::waiting_for_clients);
  CHECK(m.facts.cas[0].issuing->fingerprint == old);
  if (GENERATE(true, false))
    m.tick(24h);
  else
    m.cluster.metadata.annotations.set(api::annotation::confirm_ca, "ca");
  m.settle(60);
  CHECK_FALSE(m.cluster.metadata.annotations.has(api::annotation::confirm_ca));
  const auto next = m.facts.cas[0].issuing->fingerprint;
  CHECK(next != old);
  CHECK(m.facts.cas[0].trusted.size() == 2);  // the host still has certificates of the old one
  CHECK(m.why("CertificatesReady") == api::reason::waiting_for_hosts);
  SECTION("the cluster is out of sight, so the state of the hosts is unknown") {
    m.facts.users.reset();
    m.settle(20);
    CHECK(m.why("CertificatesReady") == api::reason::waiting_for_connection);
    CHECK(m.facts.cas[0].trusted.size() == 2);
  }
  SECTION("the operator itself still uses the former connection") {
    m.host_reports(m.info_hash(), next);
    auto stale = *m.connection.server;
    stale.issuer = old;
    m.connection.server = std::make_shared<const reconcile::ServerInfo>(stale);
    m.pass();
    CHECK(m.why("CertificatesReady") == api::reason::waiting_for_connection);
  }
  m.host_reports(m.info_hash(), next);
  m.settle(30);
  CHECK(m.facts.cas[0].trusted.size() == 1);
  CHECK(m.cluster.status.control_plane.rotations.empty());
  CHECK(m.why("CertificatesReady") == api::reason::ready);
  CHECK(m.idle());
}

TEST_CASE("a cluster's CA is replaced automatically in its last years, once every host can be informed", "[hosted][plan]") {
  auto m = running();
  m.now += ca_lifetime - ca_lifetime / 10;
  m.host_reports("", "");  // an agent that doesn't report its connection data
  m.settle(60);
  CHECK(m.facts.cas[at(CaName::etcd)].issuing->key_id > m.facts.cas[0].issuing->key_id);  // the other CAs don't wait for hosts
  CHECK(m.facts.cas[0].trusted.size() == 1);
  CHECK(m.why("CertificatesReady") == api::reason::waiting_for_hosts);
  CHECK(m.cluster.status.control_plane.rotations.empty());
  m.host_reports(m.info_hash(), m.facts.cas[0].issuing->fingerprint);
  m.settle(3);
  CHECK(m.facts.cas[0].trusted.size() == 2);
}

TEST_CASE("signing keys are replaced on request: API servers verify with both before the next one signs", "[hosted][plan]") {
  auto m = running();
  const auto old = m.facts.signing_keys.fingerprint;
  const auto verifies_by = [&] {  // the Secret's key that the API server finds as sa.pub
    const auto spec = json::parse(m.facts.workloads["hz-a-apiserver"].spec.raw.view());
    for (const auto& volume : spec["template"]["spec"]["volumes"])
      for (const auto& source : volume["projected"]["sources"])
        for (const auto& item : source["secret"]["items"])
          if (item["path"] == "sa.pub") return item["key"].get<std::string>();
    return std::string();
  };
  CHECK(verifies_by() == "tls.crt");
  m.cluster.metadata.annotations.set(api::annotation::rotate_ca, "sa");
  for (int i = 0; i < 60; ++i) {
    m.pass();
    if (m.facts.signing_keys.fingerprint != old) REQUIRE(verifies_by() == "ca.crt");
    m.tick();
  }
  CHECK(m.facts.signing_keys.fingerprint != old);
  CHECK(m.facts.signing_keys.trusted.size() == 2);
  const auto p = m.plan();  // old tokens were not listed yet
  REQUIRE(p.plan.queries.size() == 1);
  CHECK(p.plan.queries[0].cluster == "prod/hz-a");
  m.facts.tokens = {{"ci/robot", m.now - 1000h}};
  m.settle(5);
  CHECK(m.why("CertificatesReady") == api::reason::legacy_tokens_remain);
  m.facts.tokens->clear();
  m.settle(30);
  CHECK(m.facts.signing_keys.trusted == std::vector<std::string>{m.facts.signing_keys.fingerprint});
  CHECK(verifies_by() == "ca.crt");  // existing pods couldn't restart if a key of the Secret were removed
  for (const auto& o : m.operations) CHECK(o == "CertificateRotation");
  CHECK(m.idle());
}

TEST_CASE("API servers verify the kubelets' certificates, except those that were created without that", "[hosted][plan]") {
  auto m = running();
  const auto flag = [&] {
    const auto spec = json::parse(m.facts.workloads["hz-a-apiserver"].spec.raw.view());
    for (const auto& a : spec["template"]["spec"]["containers"][0]["args"])
      if (a.get<std::string>().starts_with("--kubelet-certificate-authority=")) return a.get<std::string>().substr(32);
    return std::string("none");
  };
  const auto release = [&](const std::string& version, const std::string& arg) {
    auto p = std::make_shared<api::ClusterPackageVersion>(*m.facts.packages["v1.33.1"]);
    p->spec.components.kube_api_server.args = {"--v=" + version};
    if (!arg.empty()) p->spec.components.kube_api_server.args.emplace_back(arg);
    m.facts.packages[version] = p;
    m.cluster.spec.package_version = api::PackageVersionRef{version};
    m.settle(40);
    REQUIRE(m.cluster.status.control_plane.package_version == version);
  };
  CHECK(flag() == "/etc/kubernetes/pki/ca.crt");
  auto& w = m.facts.workloads["hz-a-apiserver"];
  auto spec = json::parse(w.spec.raw.view());
  auto& args = spec["template"]["spec"]["containers"][0]["args"];
  args.erase(std::find(args.begin(), args.end(), "--kubelet-certificate-authority=/etc/kubernetes/pki/ca.crt"));
  w.spec.raw = spec.dump();
  CHECK(m.idle());  // an upgrade of endstate restarts nothing
  release("2", "");
  CHECK(flag() == "none");
  release("3", "--kubelet-certificate-authority=/etc/kubernetes/pki/ca.crt");
  release("4", "");
  CHECK(flag() == "/etc/kubernetes/pki/ca.crt");
  release("5", "--kubelet-certificate-authority=");
  CHECK(flag().empty());
}

TEST_CASE("control planes sign for 180 days; existing ones aren't restarted for that", "[hosted][plan]") {
  auto m = running();
  const auto flag = [&] {
    const auto spec = json::parse(m.facts.workloads["hz-a-controller-manager"].spec.raw.view());
    for (const auto& a : spec["template"]["spec"]["containers"][0]["args"])
      if (a.get<std::string>().starts_with("--cluster-signing-duration=")) return a.get<std::string>().substr(27);
    return std::string("none");
  };
  const auto release = [&](const std::string& version, const std::vector<std::string>& args) {
    auto p = std::make_shared<api::ClusterPackageVersion>(*m.facts.packages["v1.33.1"]);
    p->spec.components.kube_controller_manager.args = {"--v=" + version};
    for (const auto& arg : args) p->spec.components.kube_controller_manager.args.emplace_back(arg);
    m.facts.packages[version] = p;
    m.cluster.spec.package_version = api::PackageVersionRef{version};
    m.settle(40);
    REQUIRE(m.cluster.status.control_plane.package_version == version);
  };
  CHECK(flag() == "4320h");
  auto& w = m.facts.workloads["hz-a-controller-manager"];
  auto spec = json::parse(w.spec.raw.view());
  auto& args = spec["template"]["spec"]["containers"][0]["args"];
  const auto at_flag = std::find(args.begin(), args.end(), "--cluster-signing-duration=4320h");
  const bool had_one = GENERATE(false, true);
  if (had_one)
    *at_flag = "--cluster-signing-duration=168h";
  else
    args.erase(at_flag);
  w.spec.raw = spec.dump();
  CHECK(m.idle());
  release("2", {});
  CHECK(flag() == (had_one ? "4320h" : "none"));
  m.cluster.spec.control_plane.certificate_life = 3600s;
  m.settle(5);
  CHECK(flag() == "3600s");
  CHECK(m.operations.back() == api::operation::control_plane_update);
  release("3", {"--cluster-signing-duration=24h"});
  CHECK(flag() == "24h");
}

TEST_CASE("leaves are renewed in time, without a restart", "[hosted][plan]") {
  auto m = running();
  m.now += leaf_lifetime;
  m.settle(5);
  CHECK(m.writes == 10);
  CHECK(m.operations.empty());
  CHECK(m.idle());
  CHECK(m.is("Ready", ConditionStatus::true_));
}

TEST_CASE("while its class is missing, weekly snapshots stay weekly", "[hosted][plan]") {
  MetaCluster m(1);
  auto& plane = m.cluster.spec.control_plane;
  plane.etcd->snapshots.emplace().interval = 168h;
  m.settle();
  plane = {.type = plane.type};
  if (GENERATE(false, true)) m.cluster.status = {};
  const auto snapshots_after = [&](std::chrono::seconds time) {
    m.tick(time);
    for (int i = 0; i < 8; ++i, m.tick()) {
      m.cluster.status.resolved =
          api::Resolved{.observed_generation = m.cluster.metadata.generation,
                        .problem = api::BlockedBy{.kind = "ClusterClass", .name = "next", .reason = "ClassNotFound"}};
      m.pass();
    }
    return m.cluster.status.control_plane.etcd->snapshots.size();
  };
  CHECK(snapshots_after(100h) == 1);
  CHECK(snapshots_after(70h) == 2);
}

TEST_CASE("while its class is missing, a control plane gets snapshots and renewals as it runs, and no other write", "[hosted][plan]") {
  MetaCluster m(3);
  auto& plane = m.cluster.spec.control_plane;
  plane.placement.emplace().tolerations = {{.key = "planes", .op = api::TolerationOperator::exists}};
  plane.etcd->snapshots.emplace().keep = 3;
  const auto hours = GENERATE(1, 3);
  plane.etcd->snapshots->interval = hours * 3600s;
  m.settle();
  for (int hour = 0; hour < 3; ++hour) m.tick(hours * 3600s), m.settle(4);
  const auto spec = m.cluster.spec;
  const auto before = m.facts;
  m.operations.clear();
  plane = {.type = plane.type};
  m.cluster.spec.package_version = api::PackageVersionRef{"v1.34.4"};
  m.cluster.spec.cluster_network.reset();
  if (GENERATE(false, true)) m.cluster.status = {};
  const api::Resolved missing{.observed_generation = m.cluster.metadata.generation,
                              .problem = api::BlockedBy{.kind = "ClusterClass", .name = "next", .reason = "ClassNotFound"}};
  const auto passes = [&] {
    for (int i = 0; i < 8; ++i, m.tick()) {
      m.cluster.status.resolved = missing;
      for (const auto& a : m.pass().plan.actions) CHECK((a.kind == &kind_of<reconcile::Job> || a.kind == &kind_of<reconcile::Secret>));
    }
  };
  m.now += leaf_lifetime - 24h;
  const auto due = m.now;
  for (int hour = 0; hour < 4; ++hour) m.tick(3600s), passes();
  CHECK(m.why("Stalled") == "ClassNotFound");
  CHECK(m.is("EtcdBackedUp", ConditionStatus::true_));
  const auto& snapshots = m.cluster.status.control_plane.etcd->snapshots;
  CHECK(std::ranges::count_if(snapshots, [&](const auto& s) { return s.time > due; }) == (hours == 1 ? 3 : 2));
  CHECK(snapshots.size() == 3);
  CHECK_THAT(m.snapshot_job, Catch::Contains(R"("key":"planes")"));
  for (const auto& [name, leaf] : before.leaves) {
    const auto& now = m.facts.leaves.at(name);
    CHECK(now.certificate->not_before > due);
    CHECK((now.made_for == leaf.made_for && now.certificate->addresses == leaf.certificate->addresses &&
           now.certificate->dns_names == leaf.certificate->dns_names && now.certificate->issuer_key_id == leaf.certificate->issuer_key_id));
  }
  m.cluster.spec = spec;
  m.cluster.status.resolved.reset();
  m.settle(10);
  CHECK(m.is("Ready", ConditionStatus::true_));
  CHECK(m.operations.empty());
}

TEST_CASE("an invalid Cluster is refused before anything is created", "[hosted][plan]") {
  MetaCluster m;
  m.cluster.spec.cluster_network->services.cidr_blocks = {"10.96.0.0/16"};  // the range of the simulated meta cluster
  m.settle(10);
  CHECK(m.why("Stalled") == api::reason::invalid_spec);
  CHECK(m.facts.workloads.empty());
  MetaCluster missing;
  missing.cluster.spec.package_version = api::PackageVersionRef{"gone"};
  missing.settle(10);
  CHECK(missing.why("Stalled") == api::reason::package_not_found);
  CHECK(missing.facts.workloads.empty());
  missing.add_package("gone");
  missing.facts.packages["gone"] = missing.facts.packages["v1.34.4"];
  missing.settle();
  CHECK(missing.is("Ready", ConditionStatus::true_));
}

TEST_CASE("an endpoint that another Cluster has is refused to the younger one until the other is deleted", "[hosted][plan]") {
  MetaCluster m;
  m.facts.endpoint_holder = "Cluster hz-b";
  m.settle(10);
  CHECK(m.why("Stalled") == api::reason::invalid_spec);
  CHECK(m.facts.workloads.empty());
  CHECK(m.plan().plan.again);
  m.facts.endpoint_holder.clear();
  m.settle();
  CHECK(m.is("Ready", ConditionStatus::true_));
}

TEST_CASE("of two Clusters with the same host and port, the older one has the endpoint; at the same age the uid decides", "[hosted]") {
  const auto cluster = [](const char* name, int age, const char* host, std::optional<std::int64_t> port) {
    api::Cluster c;
    c.metadata.name_space = "prod";
    c.metadata.name = c.metadata.uid = name;
    c.metadata.creation_timestamp = WallTime{} - std::chrono::hours(age);
    c.spec.control_plane.type = api::ControlPlaneType::hosted;
    if (*host) c.spec.control_plane.endpoint = api::Endpoint{.host = host, .port = port};
    return std::make_shared<const api::Cluster>(c);
  };
  const auto old = cluster("a", 9, "10.0.0.1", {});
  struct Case {
    Ref<api::Cluster> cluster;
    std::string holder;
  };
  for (const auto& c : {Case{cluster("b", 1, "10.0.0.1", 6443), "Cluster a"}, Case{cluster("b", 1, "10.0.0.1", 6444), ""},
                        Case{cluster("b", 1, "10.0.0.2", {}), ""}, Case{cluster("b", 1, "", {}), ""},
                        Case{cluster("b", 10, "10.0.0.1", {}), ""}, Case{cluster("b", 9, "10.0.0.1", {}), "Cluster a"}}) {
    INFO(c.cluster->metadata.name.str() << " " << c.holder);
    CHECK(endpoint_holder(*c.cluster, {old, c.cluster}) == c.holder);
  }
}

TEST_CASE("only a running Hosted Cluster holds an endpoint; one of another namespace isn't named", "[hosted][trust]") {
  const auto cluster = [](const char* name_space, const char* name, int age) {
    api::Cluster c;
    c.metadata.name_space = name_space;
    c.metadata.name = c.metadata.uid = name;
    c.metadata.creation_timestamp = WallTime{} - std::chrono::hours(age);
    c.spec.control_plane.type = api::ControlPlaneType::hosted;
    c.spec.control_plane.endpoint = api::Endpoint{.host = "10.0.0.1", .port = 6443};
    return c;
  };
  const auto ours = cluster("prod", "ours", 1);
  auto other = cluster("other", "squat", 9);
  const auto holder = [&](const api::Cluster& c) { return endpoint_holder(c, {std::make_shared<const api::Cluster>(other)}); };
  CHECK(holder(ours) == "a Cluster of another namespace");
  SECTION("External: its endpoint is only informative") {
    other.spec.control_plane.type = api::ControlPlaneType::external;
    CHECK(holder(ours).empty());
  }
  SECTION("being deleted") {
    other.metadata.deletion_timestamp = WallTime{};
    CHECK(holder(ours).empty());
  }
  SECTION("paused before it was created") {
    other.spec.paused = true;
    CHECK(holder(ours).empty());
    other.status.control_plane.certificates.push_back({.name = "ca"});
    CHECK_FALSE(holder(ours).empty());
  }
  SECTION("one that was created has it, even if it is younger") {
    auto begun = ours;
    begun.status.control_plane.certificates.push_back({.name = "ca"});
    CHECK(holder(begun).empty());
  }
}

TEST_CASE("two ranges are refused for a new Cluster; an existing one keeps using its first", "[hosted][plan]") {
  MetaCluster m;
  m.cluster.spec.cluster_network.emplace();
  m.cluster.spec.cluster_network->services.cidr_blocks = {"10.112.0.0/16", "fd00:20::/112"};
  SECTION("new") {
    m.settle(10);
    CHECK(m.why("Stalled") == api::reason::invalid_spec);
    CHECK(m.facts.workloads.empty());
  }
  SECTION("it runs") {
    auto one = m.cluster.spec.cluster_network;
    m.cluster.spec.cluster_network->services.cidr_blocks = {"10.112.0.0/16"};
    m.settle();
    m.cluster.spec.cluster_network = one;
    m.settle(3);
    CHECK(m.is("Ready", ConditionStatus::true_));
  }
}

TEST_CASE("a Secret that existed before isn't used as the Cluster's own", "[hosted][trust]") {
  MetaCluster m;
  m.facts.taken_secrets = {"hz-a-ca"};
  m.settle(5);
  CHECK(m.why("Stalled") == api::reason::invalid_spec);
  CHECK(m.facts.workloads.empty());
}

TEST_CASE("a paused control plane is observed but not changed", "[hosted][plan]") {
  auto m = running();
  const auto backed_up = m.why("EtcdBackedUp");
  REQUIRE_FALSE(backed_up.empty());
  m.cluster.spec.paused = true;
  m.facts.workloads.erase("hz-a-scheduler");
  m.settle(3);
  CHECK(m.writes == 0);
  CHECK(m.why("ControlPlaneReady") == api::reason::control_plane_unhealthy);
  CHECK(m.is("CertificatesReady", ConditionStatus::true_));
  CHECK(m.why("EtcdBackedUp") == backed_up);
}

TEST_CASE("while a member of etcd is down, the others keep their pods, and deleted workloads are restored", "[hosted][plan]") {
  auto m = running();
  auto next = std::make_shared<api::ClusterPackageVersion>(*m.facts.packages["v1.33.1"]);
  next->spec.components.etcd.image = "r/etcd:3.6.5";
  m.facts.packages["next"] = next;
  m.cluster.spec.package_version = api::PackageVersionRef{"next"};
  const auto is_changed = [&] { return m.facts.workloads["hz-a-etcd"].spec.raw.view().find("r/etcd:3.6.5") != std::string_view::npos; };
  m.set_first_member(ConditionStatus::false_);
  m.facts.workloads.erase("hz-a-scheduler");
  m.settle(20);
  CHECK(m.facts.workloads.contains("hz-a-scheduler"));
  CHECK_FALSE(is_changed());
  const auto* why = reconcile::find_condition(m.cluster.status.conditions, "ControlPlaneReady");
  REQUIRE(why);
  CHECK(why->message.str().find("a change of etcd waits until all of its members are ready") != std::string::npos);
  m.set_first_member(ConditionStatus::true_);
  m.settle();
  CHECK(is_changed());
  CHECK(m.cluster.status.control_plane.package_version == "next");
}

TEST_CASE("a member of etcd that was down before a release delays it, but isn't a reason to reject it", "[hosted][plan]") {
  auto m = running();
  m.set_first_member(ConditionStatus::false_);
  m.settle(3);
  m.cluster.spec.package_version = api::PackageVersionRef{"v1.34.4"};  // with the same etcd
  m.settle(20);
  m.tick(3600s);
  m.settle(5);
  CHECK(m.cluster.status.control_plane.rejected_package_version.empty());
  CHECK(m.cluster.status.phase == ClusterPhase::updating);
  m.set_first_member(ConditionStatus::true_);
  m.settle();
  CHECK(m.cluster.status.control_plane.package_version == "v1.34.4");
  CHECK(m.cluster.status.history.back().result == api::ReleaseResult::complete);
}

TEST_CASE("a replica that crashes is isolated under the lock that counts its repair", "[hosted][plan][repair]") {
  auto m = running();
  for (int i = 0; i < 3; ++i) {
    auto pod = std::make_shared<reconcile::Pod>();
    pod->metadata.name = "hz-a-apiserver-" + std::to_string(i);
    pod->metadata.name_space = "prod";
    pod->metadata.uid = pod->metadata.name;
    pod->metadata.labels.set(api::label::component, "apiserver");
    pod->spec.node_name = "n1";
    pod->status.container_statuses.resize(1);
    if (i == 0) {
      pod->status.container_statuses[0].restart_count = crashes;
      pod->status.container_statuses[0].state.waiting = reconcile::Waiting{.reason = "CrashLoopBackOff", .message = {}};
    }
    pod->status.conditions = {{.type = "Ready",
                               .status = i == 0 ? ConditionStatus::false_ : ConditionStatus::true_,
                               .reason = {},
                               .message = {},
                               .last_transition_time = {}}};
    m.facts.pods.push_back(pod);
  }
  auto& server = m.facts.workloads["hz-a-apiserver"].status;
  server.ready_replicas = server.available_replicas = 2;
  const auto report = m.plan();  // the state of the control plane is written first
  CHECK_FALSE(report.plan.permit);
  CHECK(report.plan.events.empty());  // nothing was repaired yet
  CHECK(report.status->control_plane.repairs.empty());
  m.cluster.status = *report.status;
  const auto repair = m.plan();
  REQUIRE(repair.plan.permit);
  CHECK(repair.plan.permit->operation == "ControlPlaneRepair");
  CHECK(repair.plan.permit->lasts == std::chrono::seconds(60));
  std::vector<std::string> guarded;
  for (const auto& a : repair.plan.actions)
    if (a.guarded) guarded.push_back(a.name.str());
  CHECK(guarded == std::vector<std::string>{"hz-a", "hz-a-apiserver-0"});
  REQUIRE(repair.status->control_plane.repairs.size() == 1);
  CHECK(repair.status->control_plane.repairs[0].count == 1);
}

TEST_CASE("the status has the time since which etcd lacks a member, whatever else isn't ready", "[hosted][plan]") {
  auto m = running();
  const auto since = [&] { return api::etcd_unready_since(m.cluster.status.control_plane); };
  const auto have = [&](const char* name, std::int64_t ready) {
    m.facts.workloads.at(name).status.ready_replicas = ready;
    m.pass();
  };
  have("hz-a-apiserver", 2);
  CHECK(since() == WallTime{});
  m.now += 10min;
  have("hz-a-etcd", 2);
  const auto began = m.now;
  CHECK(since() == began);
  m.now += 5s;
  have("hz-a-etcd", 1);
  CHECK(since() == began);
  have("hz-a-etcd", 3);
  CHECK(since() == WallTime{});
  CHECK(m.why("ControlPlaneReady") == api::reason::control_plane_unhealthy);
}

TEST_CASE("while caches are behind, nothing is reported, changed or disconnected", "[hosted][plan]") {
  auto m = running();
  m.facts = {};
  const auto p = m.plan();
  CHECK(p.plan.actions.empty());
  CHECK(p.plan.connections.empty());
  CHECK_FALSE(p.plan.status);
  CHECK(p.plan.again);
}

TEST_CASE("a deletion removes the API servers first, then etcd, Services and keys; with kept data, its keys remain", "[hosted][plan]") {
  const bool keep = GENERATE(true, false);
  auto m = running();
  if (!keep) m.cluster.spec.control_plane.etcd->storage.deletion_policy = api::DeletionPolicy::delete_;
  m.cluster.metadata.deletion_timestamp = m.now;
  SECTION("machines first") {
    m.machines.push_back(std::make_shared<api::Machine>());
    m.settle(3);
    CHECK(m.facts.workloads.size() == 4);
    CHECK(m.why("Deleting") == api::reason::machines_remain);
  }
  SECTION("an object that waits for a finalizer is named") {
    auto& child = m.facts.children.front();
    child.metadata.deletion_timestamp = m.now;
    child.metadata.finalizers = {"example.com/backup"};
    m.plan();
    const auto p = m.plan();
    REQUIRE(p.plan.status);
    CHECK(p.plan.status->status.json().find(child.metadata.name.str() + " waits for the owner of its finalizer example.com/backup") !=
          std::string::npos);
    child.metadata.finalizers = {"kubernetes.io/pvc-protection"};
    CHECK(m.plan().plan.status->status.json().find(child.metadata.name.str() + " waits for pods that use it") != std::string::npos);
  }
  SECTION("all of it") {
    const auto p = m.plan();
    REQUIRE(p.plan.permit);
    CHECK(p.plan.permit->operation == "Teardown");
    std::map<std::string, int> stages;
    for (const auto& a : p.plan.actions) stages[a.name.str()] = std::max(stages[a.name.str()], static_cast<int>(a.stage));
    m.settle(10);
    CHECK(m.gone);
    CHECK(m.facts.workloads.empty());
    CHECK(m.facts.children.size() == (keep ? 1u : 0u));  // the volume of the snapshots
    CHECK(m.facts.leaves.empty());
    CHECK(m.facts.secrets.size() == (keep ? 5u : 0u));
    CHECK(m.facts.jobs.empty());
  }
}

TEST_CASE("if the deletion policy is edited just before the deletion, the volumes are treated by the new one", "[hosted][plan]") {
  const bool keep = GENERATE(true, false);
  auto m = running();
  auto& policy = m.cluster.spec.control_plane.etcd->storage.deletion_policy;
  policy = keep ? api::DeletionPolicy::delete_ : api::DeletionPolicy::retain;
  m.settle(10);
  REQUIRE(keeps_volumes(m.facts.workloads["hz-a-etcd"]) != keep);
  policy = keep ? api::DeletionPolicy::retain : api::DeletionPolicy::delete_;
  m.cluster.metadata.deletion_timestamp = m.now;
  m.pass();
  CHECK(m.facts.workloads.size() == 4);
  m.settle(10);
  CHECK(m.gone);
  CHECK(m.volumes_kept == keep);
}

TEST_CASE("a rotation ends with one CA and cuts no program off, even if the operator dies after any action", "[hosted][plan]") {
  for (unsigned seed = 1; seed <= 3; ++seed) {
    auto m = running();
    const auto ca = all_cas[seed % std::size(all_cas)];
    const auto old = m.facts.cas[at(ca)].issuing->fingerprint;
    m.cluster.metadata.annotations.set(api::annotation::rotate_ca, secret_suffix(ca));
    Random random(seed * 2654435761u);
    INFO("seed " << seed);
    for (int i = 0; i < 150; ++i) {
      m.pass(random(3) == 0 ? 1000 : random(4));
      m.tick();
      // The CA that signs is trusted, and so is the old one while leaves of it exist.
      const auto& state_of_ca = m.facts.cas[at(ca)];
      REQUIRE(std::any_of(state_of_ca.trusted.begin(), state_of_ca.trusted.end(),
                          [&](const auto& c) { return c.fingerprint == state_of_ca.issuing->fingerprint; }));
      for (const auto& [name, leaf] : m.facts.leaves)
        if (leaf.certificate && m.issuers.at(name) == ca)
          REQUIRE(std::any_of(state_of_ca.trusted.begin(), state_of_ca.trusted.end(),
                              [&](const auto& c) { return c.key_id == leaf.certificate->issuer_key_id; }));
    }
    m.settle(60);
    CHECK(m.facts.cas[at(ca)].issuing->fingerprint != old);
    CHECK(m.facts.cas[at(ca)].trusted.size() == 1);
    CHECK(m.is("Ready", ConditionStatus::true_));
    CHECK(m.idle());
  }
}

TEST_CASE("a deletion leaves only what the policy keeps, even if the operator dies after any action", "[hosted][plan]") {
  for (unsigned seed = 1; seed <= 6; ++seed) {
    auto m = running();
    const bool keep = seed % 2 == 0;
    if (!keep) m.cluster.spec.control_plane.etcd->storage.deletion_policy = api::DeletionPolicy::delete_;
    m.cluster.metadata.deletion_timestamp = m.now;
    Random random(seed * 2654435761u);
    INFO("seed " << seed);
    for (int i = 0; i < 200 && !m.gone; ++i) {
      m.pass(random(4));
      // CAs are deleted last: until then the remaining parts can be reached and read.
      if (!m.facts.workloads.empty()) REQUIRE(m.facts.secrets.size() >= 4);
      m.tick();
    }
    CHECK(m.gone);
    CHECK(m.facts.workloads.empty());
    CHECK(m.facts.jobs.empty());
    CHECK(m.facts.children.size() == (keep ? 1u : 0u));
    CHECK(m.facts.secrets.size() == (keep ? 5u : 0u));  // three CAs, and the keys of tokens and of the encryption
  }
}

// ---- exposure, tunnel, and what running clusters keep ----

namespace {

using Strings = std::vector<std::string>;
using Ports = std::vector<int>;

const ChildObject* service(const MetaCluster& m, std::string_view name) { return find_child(m.facts, kind_of<reconcile::Service>, name); }
json spec_of(const ChildObject* c) {
  REQUIRE(c);
  return json::parse(c->spec.raw.view());
}
Ports ports(const MetaCluster& m, std::string_view name) {
  Ports out;
  const auto spec = spec_of(service(m, name));
  for (const auto& p : spec["ports"]) out.push_back(p["port"]);
  return out;
}
json api_pod(const MetaCluster& m) { return json::parse(m.facts.workloads.at("hz-a-apiserver").spec.raw.view())["template"]; }
bool has_sidecar(const MetaCluster& m) { return api_pod(m)["spec"].contains("initContainers"); }
std::string api_policy(const MetaCluster& m) {
  return spec_of(find_child(m.facts, kind_of<reconcile::NetworkPolicy>, "hz-a-apiserver")).dump();
}
std::string endpoint_of(const MetaCluster& m) {
  const auto& e = m.cluster.status.control_plane.endpoint;
  return e ? e->host.str() + ":" + std::to_string(api::port(*e)) : "none";
}
std::string offered(const MetaCluster& m) { return endstate::cluster_info(m.cluster, m.connection)->server.str(); }
std::string blocked(const MetaCluster& m) {
  const auto& by = m.cluster.status.blocked_by;
  return by ? by->reason.str() + ": " + by->message.str() : "";
}
// Adds a version that is like v1.33.1, but for what `edit` does.
template <class Edit>
void derive(MetaCluster& m, const std::string& name, Edit edit) {
  auto p = std::make_shared<api::ClusterPackageVersion>(*m.facts.packages["v1.33.1"]);
  p->metadata.name = name;
  edit(p->spec.components);
  m.facts.packages[name] = p;
}
void add_tunnel_package(MetaCluster& m, const std::string& name, const char* image = "r/proxy-server:1") {
  derive(m, name, [&](api::Components& c) { c.konnectivity_server = api::Component{.image = image}; });
}
MetaCluster exposed(bool tunnel = false) {
  MetaCluster m;
  add_tunnel_package(m, "v1.33.1");
  m.cluster.spec.control_plane.exposure = api::Exposure{.type = api::ExposureType::load_balancer};
  if (tunnel) m.cluster.spec.control_plane.tunnel.emplace();
  m.facts.balancer = {{.ip = "192.0.2.7"}};
  m.settle(25);
  REQUIRE(m.is("Ready", ConditionStatus::true_));
  m.host_reports(m.info_hash(), "");
  m.operations.clear();
  return m;
}
// Gives the API server the template of a cluster that was created before there were tunnels. children_test.cpp has its hash.
std::string make_former(MetaCluster& m) {
  auto site = site_of(m.cluster);
  fill_from(m.facts, site);
  site.former_api_server = true;
  constexpr auto part = ControlPlanePart::api_server;
  const auto made = workload(site, part, part_version(m.facts, site, part, "v1.33.1", m.facts.packages["v1.33.1"]->spec.components));
  auto& w = m.facts.workloads["hz-a-apiserver"];
  w.spec.raw = json::parse(made.spec.raw.view()).dump();
  w.metadata.annotations.set(spec_hash, reconcile::hash_of(made.spec.raw));
  return api_pod(m).dump();
}

}  // namespace

TEST_CASE("a control plane waits for its load balancer, says what to do, and takes its address as the endpoint", "[hosted][plan]") {
  MetaCluster m;
  m.cluster.spec.control_plane.exposure = api::Exposure{.type = api::ExposureType::load_balancer, .source_ranges = {"198.51.100.0/24"}};
  m.settle(10);
  CHECK(m.why("Ready") == api::reason::waiting_for_load_balancer);
  CHECK(blocked(m).empty());
  CHECK(*m.plan().plan.again <= balancer_limit);
  m.settle(40);
  CHECK_THAT(blocked(m), Catch::StartsWith("WaitingForLoadBalancer") && Catch::Contains("NodePort"));
  CHECK((m.facts.workloads.empty() && endpoint_of(m) == "none"));
  const std::string host = GENERATE("192.0.2.7", "a1.elb.example.com");
  m.facts.balancer = {host[0] == 'a' ? reconcile::LoadBalancerIngress{.hostname = host} : reconcile::LoadBalancerIngress{.ip = host}};
  m.settle(25);
  CHECK((m.is("Ready", ConditionStatus::true_) && m.idle() && m.operations.empty() && blocked(m).empty()));
  CHECK(endpoint_of(m) == host + ":6443");
  CHECK(spec_of(service(m, "hz-a-loadbalancer"))["loadBalancerSourceRanges"] == json{"198.51.100.0/24"});
  // Users and hosts get the endpoint, and the operator stays inside.
  CHECK(m.facts.leaves["kubeconfig"].made_for.starts_with("https://" + host + ":6443 "));
  CHECK(offered(m) == "https://" + host + ":6443");
  CHECK(endstate::cluster_info(m.cluster, m.connection)->tls_server_name.empty());
  CHECK(m.plan().plan.connections.at(0).secret_name == "hz-a-kubeconfig-inner");
  CHECK(m.connection.server->server == "https://10.96.0.1:6443");
  SECTION("a second address, or none for a while, changes nothing") {
    m.facts.balancer.insert(m.facts.balancer.begin(), {.ip = "192.0.2.1"});
    CHECK(m.idle());
    m.facts.balancer.clear();
    CHECK(m.idle());
    m.settle(3);
    CHECK((endpoint_of(m) == host + ":6443" && m.is("Ready", ConditionStatus::true_)));
  }
}

TEST_CASE("another address of the load balancer reaches the hosts when it is served, and the pods when a host has used it",
          "[hosted][plan]") {
  auto m = exposed();
  m.facts.balancer = {{.ip = "192.0.2.8"}};
  m.settle(5);
  CHECK(offered(m) == "https://192.0.2.7:6443");
  m.tick(backdate + certificate_loaded_after);
  auto refusing = std::make_shared<api::HostAssignment>(*m.facts.users->hosts[0].assignment);
  refusing->status.cluster_info->reason = "ClusterInfoRefused";
  m.facts.users->hosts[0] = {m.facts.users->hosts[0].machine, refusing, m.now};
  m.settle(5);
  CHECK(offered(m) == "https://192.0.2.8:6443");
  CHECK(is_moving(m.cluster, m.facts, m.connection));
  CHECK((endpoint_of(m) == "192.0.2.7:6443" && m.operations.empty()));
  CHECK_THAT(blocked(m), Catch::StartsWith("EndpointNotReached") && Catch::Contains("n1"));
  m.host_reports(m.info_hash(), "");
  m.settle(10);
  CHECK((endpoint_of(m) == "192.0.2.8:6443" && blocked(m).empty() && m.idle()));
  CHECK_FALSE(is_moving(m.cluster, m.facts, m.connection));
}

TEST_CASE("the Service of a former exposure is deleted under a permit, when the hosts have left it", "[hosted][plan]") {
  auto m = exposed();
  const bool node_port = GENERATE(true, false);
  auto& plane = m.cluster.spec.control_plane;
  plane.exposure.reset();
  if (node_port) {
    plane.exposure = api::Exposure{.type = api::ExposureType::node_port};
    plane.endpoint = api::Endpoint{.host = "api.example.com", .port = 30443, .addresses = {"192.0.2.20"}};
  }
  m.settle(5);
  m.tick(backdate + certificate_loaded_after);
  m.facts.users->hosts[0].heard = m.now;
  m.settle(10);
  CHECK(offered(m) == (node_port ? "https://api.example.com:30443" : "https://10.96.0.1:6443"));
  CHECK(service(m, "hz-a-loadbalancer"));
  m.host_reports(m.info_hash(), "");
  m.no = reconcile::Refused{};
  m.settle(10);
  CHECK(service(m, "hz-a-loadbalancer"));
  m.no.reset();
  m.settle(20);
  CHECK((!service(m, "hz-a-loadbalancer") && m.idle()));
  CHECK(m.plan().plan.connections.at(0).secret_name == (node_port ? "hz-a-kubeconfig-inner" : "hz-a-kubeconfig"));
  if (!node_port) return;
  CHECK(spec_of(service(m, "hz-a-nodeport"))["ports"] ==
        json::parse(R"([{"name": "https", "port": 30443, "nodePort": 30443, "targetPort": "https", "protocol": "TCP"}])"));
  CHECK(m.cluster.status.control_plane.endpoint == plane.endpoint);
}

TEST_CASE("an exposure that the operator's flags or the meta cluster refuse is reported with what to do", "[hosted][plan]") {
  MetaCluster m;
  auto& plane = m.cluster.spec.control_plane;
  plane.exposure = api::Exposure{.type = api::ExposureType::node_port};
  plane.endpoint = api::Endpoint{.host = "192.0.2.20", .port = 30443};
  std::string advice;
  SECTION("its type") { m.facts.network.exposure_types = {"LoadBalancer"}, advice = "exposure.types"; }
  SECTION("an annotation") { plane.exposure->annotations = {{"example.com/pool", "a"}}, advice = "example.com/pool"; }
  SECTION("its port") {
    m.refused = {"hz-a-nodeport"};
    m.settle(25);
    for (const auto& [answer, words] : {std::pair("provided port is already allocated", "choose a free one"),
                                        std::pair("provided port is not in the valid range", "choose one of its range")}) {
      m.facts.refused_writes.at(0).message = answer;
      m.pass();
      CHECK_THAT(blocked(m), Catch::Contains(words) && Catch::Contains(answer));
    }
  }
  m.settle(25);
  CHECK_THAT(blocked(m), Catch::StartsWith("ExposureRefused") && Catch::Contains(advice));
  CHECK((m.is("Ready", ConditionStatus::false_) && m.facts.workloads.empty() && !service(m, "hz-a-nodeport")));
  m.refused.clear();
  m.facts.network = {.exposure_annotations = {"example.com/"}};
  m.settle(25);
  CHECK((m.is("Ready", ConditionStatus::true_) && service(m, "hz-a-nodeport")));
  m.facts.network.exposure_types = {"None"};  // hosts depend on it by now
  m.settle(10);
  CHECK((m.is("Ready", ConditionStatus::true_) && service(m, "hz-a-nodeport") && blocked(m).starts_with("ExposureRefused")));
}

TEST_CASE("edits of an exposure reach its Service, except that of the class, which is reported", "[hosted][plan]") {
  auto m = exposed();
  m.facts.network.exposure_annotations = {"a*"};
  auto& exposure = *m.cluster.spec.control_plane.exposure;
  exposure.annotations = {{"a1", "x"}, {"a2", "y"}};
  m.settle(3);
  exposure.annotations = {{"a2", "z"}};
  m.settle(3);
  const auto notes = service(m, "hz-a-loadbalancer")->metadata.annotations;
  CHECK((!notes.has("a1") && notes.get("a2") == "z" && m.idle()));
  exposure.load_balancer_class = "example.com/other";
  m.settle(3);
  CHECK_THAT(blocked(m), Catch::Contains("loadBalancerClass") && Catch::Contains("Delete the Service"));
  CHECK((m.idle() && m.is("Ready", ConditionStatus::true_)));
}

TEST_CASE("the tunnel is turned on, moved and turned off under permits, and old and new pods work side by side", "[hosted][plan]") {
  auto m = exposed();
  const auto in_force = [&] {
    const auto& t = m.cluster.status.control_plane.tunnel;
    return t ? api::port(*t) : 0;
  };
  // Edits the tunnel, and returns after the pass that changes the Deployment.
  const auto edit = [&](std::optional<api::Tunnel> tunnel) {
    const auto before = std::pair(api_pod(m), in_force());
    m.cluster.spec.control_plane.tunnel = tunnel;
    m.no = reconcile::Refused{};
    m.operations.clear();
    m.settle(8);
    CHECK(std::set(m.operations.begin(), m.operations.end()) == std::set<std::string>{"ControlPlaneUpdate"});
    CHECK(std::pair(api_pod(m), in_force()) == before);
    m.no.reset();
    m.pass(), m.pass(), m.pass();
  };
  edit(api::Tunnel{});
  CHECK((has_sidecar(m) && in_force() == 8132));
  CHECK_THAT(api_policy(m), Catch::Contains("8132") && Catch::Contains("10250"));
  m.settle(5);
  CHECK_THAT(api_policy(m), Catch::Contains("8132") && !Catch::Contains("10250"));
  CHECK(ports(m, "hz-a-loadbalancer") == Ports{6443, 8132});

  const auto pod = api_pod(m);
  edit(api::Tunnel{.port = 50'000});
  m.settle(5);
  CHECK((api_pod(m) == pod && in_force() == 50'000 && m.idle()));
  CHECK(ports(m, "hz-a-loadbalancer") == Ports{6443, 50'000, 8132});

  edit(std::nullopt);
  CHECK((!has_sidecar(m) && in_force() == 50'000));
  CHECK_THAT(api_policy(m), Catch::Contains("8132") && Catch::Contains("10250"));
  m.settle(8);
  CHECK((in_force() == 0 && m.idle()));
  CHECK_THAT(api_policy(m), !Catch::Contains("8132"));
  for (const auto* name : {"hz-a-loadbalancer", "hz-a-apiserver"}) CHECK(ports(m, name) == Ports{6443});
}

TEST_CASE("agents aren't sent to a port that the meta cluster refuses", "[hosted][plan]") {
  auto m = exposed(true);
  m.refused = {"hz-a-loadbalancer"};
  m.cluster.spec.control_plane.tunnel = api::Tunnel{.port = 9000};
  m.settle(10);
  CHECK((api::port(*m.cluster.status.control_plane.tunnel) == 8132 && m.operations.empty() && has_sidecar(m)));
}

TEST_CASE("the tunnel's server restarts for its image, its certificate and each stage of a rotation", "[hosted][plan]") {
  auto m = exposed(true);
  m.facts.users.emplace();
  const auto generation = [&] { return *m.facts.workloads["hz-a-apiserver"].metadata.generation; };
  const auto before = generation();
  SECTION("a release in which nothing else differs") {
    add_tunnel_package(m, "next", "r/proxy-server:2");
    m.cluster.spec.package_version = api::PackageVersionRef{"next"};
    for (int i = 0; i < 40; ++i) {
      m.pass(), m.pass(), m.tick();
      REQUIRE_THAT(api_policy(m), !Catch::Contains("10250"));
    }
    CHECK(api_pod(m)["spec"]["initContainers"][0]["image"] == "r/proxy-server:2");
    CHECK(generation() == before + 1);
  }
  SECTION("a renewal") {
    m.tick(24h * 300);
    m.settle(15);
    CHECK(m.operations == Strings{"CertificateRotation"});
    CHECK(generation() == before + 1);
  }
  SECTION("a rotation") {
    m.cluster.spec.control_plane.trust = 0s;
    m.cluster.metadata.annotations.set(api::annotation::rotate_ca, "ca");
    m.settle(150);
    CHECK(m.cluster.status.control_plane.rotations.empty());
    CHECK(generation() == before + 3);
  }
  CHECK(api_pod(m)["metadata"]["annotations"][std::string(tunnel_certificate)] == m.facts.leaves["tunnel"].certificate->fingerprint);
  CHECK(m.idle());
}

TEST_CASE("a package without the tunnel's server is refused for a Cluster with a tunnel", "[hosted][plan]") {
  SECTION("at its creation") {
    MetaCluster m;
    m.cluster.spec.control_plane.tunnel.emplace();
    m.settle(25);
    CHECK((m.why("Ready") == api::reason::tunnel_server_missing && m.writes == 0));
    add_tunnel_package(m, "next");
    m.cluster.spec.package_version = api::PackageVersionRef{"next"};
    m.settle(25);
    CHECK((m.is("Ready", ConditionStatus::true_) && has_sidecar(m)));
  }
  SECTION("as its next version, or as one in between") {
    auto m = exposed(true);
    m.add_package("v1.35.0");
    auto last = std::make_shared<api::ClusterPackageVersion>(*m.facts.packages["v1.35.0"]);
    last->spec.components.konnectivity_server = api::Component{.image = "r/proxy-server:1"};
    m.facts.packages["v1.35.0"] = last;
    m.cluster.spec.package_version = api::PackageVersionRef{GENERATE("v1.34.4", "v1.35.0")};
    m.settle(25);
    CHECK_THAT(blocked(m), Catch::StartsWith("TunnelServerMissing") && Catch::Contains("v1.34.4"));
    CHECK((m.is("Ready", ConditionStatus::true_) && has_sidecar(m) && m.operations.empty()));
  }
}

TEST_CASE("API servers that write their own endpoints keep their template until a release", "[hosted][plan]") {
  auto m = running();
  const auto former = make_former(m);
  const auto writes_endpoints = [&] { return !flag_of(m.facts.workloads["hz-a-apiserver"], "--endpoint-reconciler-type"); };
  m.settle(10);
  CHECK((m.writes == 0 && writes_endpoints()));
  SECTION("a release of another component") {
    derive(m, "next", [](api::Components& c) { c.kube_scheduler.image = "r/other:1"; });
    m.cluster.spec.package_version = api::PackageVersionRef{"next"};
    m.settle(25);
    CHECK((m.cluster.status.control_plane.package_version == "next" && api_pod(m).dump() == former));
  }
  SECTION("a release of the API server") {
    m.add_package("v1.33.2");
    m.cluster.spec.package_version = api::PackageVersionRef{"v1.33.2"};
    m.settle(25);
    CHECK_FALSE(writes_endpoints());
    CHECK(api_pod(m)["spec"]["containers"][0]["securityContext"]["capabilities"]["add"] == json{"NET_BIND_SERVICE"});
    m.cluster.spec.package_version = api::PackageVersionRef{"v1.33.1"};
    m.settle(25);
    CHECK((m.cluster.status.control_plane.package_version == "v1.33.1" && !writes_endpoints()));
  }
  SECTION("the status has the endpoint that they write, until they have another") {
    m.cluster.spec.control_plane.endpoint = api::Endpoint{.host = "192.0.2.7"};
    m.reached = "https://192.0.2.7:6443";
    m.no = reconcile::Refused{};
    m.settle(10);
    CHECK(endpoint_of(m) == "10.96.0.1:6443");
    m.no.reset();
    m.settle(10);
    CHECK((endpoint_of(m) == "192.0.2.7:6443" && writes_endpoints()));
  }
  SECTION("addresses for pods take the writing from them first") {
    m.cluster.spec.control_plane.endpoint = api::Endpoint{.host = "10.96.0.1", .addresses = {"192.0.2.7"}};
    m.no = reconcile::Refused{};
    m.settle(10);
    CHECK(m.cluster.status.control_plane.endpoint->addresses.empty());
    m.no.reset();
    m.settle(10);
    CHECK((m.cluster.status.control_plane.endpoint->addresses.size() == 1 && !writes_endpoints()));
  }
  CHECK(m.idle());
}

TEST_CASE("snapshots count without their check if etcd's image has no etcdutl, until a package names one that has", "[hosted][plan]") {
  auto m = running();
  const auto steps = [&] {
    Strings out;
    const auto pod = json::parse(m.snapshot_job)["spec"]["template"]["spec"];
    for (const auto* list : {"initContainers", "containers"})
      for (const auto& c : pod.value(list, json::array()))
        out.push_back(c["command"][0].get<std::string>() + " " + c["image"].get<std::string>());
    return out;
  };
  const auto message = [&] { return reconcile::find_condition(m.cluster.status.conditions, "EtcdBackedUp")->message.str(); };
  const auto snapshot = [&] {
    m.tick(1h);
    for (int i = 0; i < 3; ++i) m.pass();
  };
  snapshot();
  CHECK(steps() == Strings{"etcdctl r/etcd:3.6.4", "etcdutl r/etcd:3.6.4"});
  auto pod = std::make_shared<reconcile::Pod>();
  const auto job =
      std::find_if(m.facts.jobs.begin(), m.facts.jobs.end(), [](const auto& j) { return j->metadata.name == "hz-a-etcd-snapshot-1"; });
  pod->metadata.owner_references = {{.kind = "Job", .uid = (*job)->metadata.uid, .controller = true}};
  auto& state = pod->status.container_statuses.emplace_back().state;
  SECTION("containerd") {
    state.terminated = {
        .exit_code = 128, .reason = "StartError", .message = R"(exec: "etcdutl": executable file not found in $PATH: unknown)"};
  }
  SECTION("CRI-O") { state.waiting = {.reason = "CreateContainerError", .message = "executable file `etcdutl` not found in $PATH"}; }
  SECTION("a check that fails is no missing program") {
    state.terminated = {.exit_code = 1, .reason = "Error", .message = "etcdutl: snapshot file integrity check failed: bucket not found"};
    m.facts.pods.push_back(pod);
    CHECK(m.idle());
    return;
  }
  m.facts.pods.push_back(pod);
  for (int i = 0; i < 3; ++i) m.pass();
  m.facts.pods.pop_back();
  CHECK(steps() == Strings{"etcdctl r/etcd:3.6.4"});
  m.settle(3);
  CHECK((m.is("EtcdBackedUp", ConditionStatus::true_) && m.cluster.status.control_plane.etcd->snapshots.size() == 2));
  CHECK_THAT(message(), Catch::Contains("r/etcd:3.6.4 has no etcdutl") && Catch::Contains("etcdutlImage"));
  derive(m, "next", [](api::Components& c) { c.etcdutl_image = "r/tools:1", c.kube_api_server.image = "r/other:1"; });
  m.cluster.spec.package_version = api::PackageVersionRef{"next"};
  m.settle(25);
  REQUIRE(m.cluster.status.control_plane.package_version == "next");
  snapshot();
  CHECK(steps() == Strings{"etcdctl r/etcd:3.6.4", "etcdutl r/tools:1"});
  CHECK_THAT(message(), !Catch::Contains("etcdutl"));
}

// ---- a person's word, and omissions ----

namespace {

std::string runs(const MetaCluster& m, const std::string& part) {
  return std::string(m.facts.workloads.at("hz-a-" + part).metadata.annotations.get(api::annotation::package_version));
}
json spec_of(const MetaCluster& m, const std::string& part) { return json::parse(m.facts.workloads.at("hz-a-" + part).spec.raw.view()); }
bool stands_still(const MetaCluster& m, const std::string& part) {
  return m.facts.workloads.at("hz-a-" + part).metadata.annotations.has("endstate.dev/stopped-by-pause");
}
// Runs a release until this part has new pods that don't become ready.
void release_until(MetaCluster& m, const std::string& version, const std::string& part) {
  m.add_package(version);
  m.broken.insert(version + "/" + part);
  m.cluster.spec.package_version = api::PackageVersionRef{version};
  for (int i = 0; i < 30 && runs(m, part) != version; ++i) m.settle(1);
  m.settle(2);
  REQUIRE(runs(m, part) == version);
}
void restore(MetaCluster& m) {
  m.cluster.status = {};
  m.cluster.metadata.uid = "u2";
  m.cluster.metadata.annotations.set(api::annotation::reuse_data, "true");
  m.operations.clear();
  m.writes = 0;
}

}  // namespace

TEST_CASE("a pause also stops the pods of the component that is being changed", "[hosted][plan]") {
  auto m = running();
  release_until(m, "v1.33.9", "apiserver");
  m.cluster.spec.paused = true;
  m.operations.clear();
  m.settle(3);
  CHECK(spec_of(m, "apiserver")["paused"] == true);
  CHECK_FALSE(stands_still(m, "scheduler"));
  CHECK(m.operations.empty());
  CHECK(m.why("Reconciling") == api::reason::paused);
  CHECK(m.idle());
  SECTION("after the pause it goes on") {
    m.broken.clear();
    m.cluster.spec.paused = false;
    m.settle(20);
    CHECK(m.cluster.status.control_plane.package_version == "v1.33.9");
  }
  SECTION("a version that was reverted meanwhile gets no further pod") {
    m.cluster.spec.package_version = api::PackageVersionRef{"v1.33.1"};
    m.settle(3);
    CHECK(runs(m, "apiserver") == "v1.33.9");
    m.cluster.spec.paused = false;
    for (int i = 0; i < 10; ++i) {
      m.settle(1);
      CHECK((stands_still(m, "apiserver") || runs(m, "apiserver") == "v1.33.1"));
    }
  }
  CHECK_FALSE(stands_still(m, "apiserver"));
  CHECK_FALSE(spec_of(m, "apiserver").contains("paused"));
}

TEST_CASE("a pause keeps the members of etcd that weren't replaced yet", "[hosted][plan]") {
  auto m = running();
  auto& status = m.facts.workloads.at("hz-a-etcd").status;
  status.current_revision = "a", status.update_revision = "b", status.updated_replicas = 1;
  m.cluster.spec.paused = true;
  m.pass();
  CHECK(spec_of(m, "etcd")["updateStrategy"]["rollingUpdate"]["partition"] == 2);
  m.cluster.spec.paused = false;
  m.settle(3);
  CHECK(spec_of(m, "etcd")["updateStrategy"]["rollingUpdate"]["partition"] == 0);
}

TEST_CASE("an abort takes a release back, also while the Cluster is paused", "[hosted][plan]") {
  auto m = running();
  release_until(m, "v1.33.9", "controller-manager");
  const bool paused = GENERATE(false, true);
  m.cluster.spec.paused = paused;
  m.settle(3);
  m.operations.clear();
  m.cluster.metadata.annotations.set(api::annotation::reject, "v1.33.9");
  SECTION("at once") {}
  SECTION("a later pause stops the rollback, and another abort continues it") {
    m.settle(2);
    m.cluster.spec.paused = false;
    m.pass();
    m.cluster.spec.paused = true;
    m.settle(20);
    CHECK(runs(m, "apiserver") == "v1.33.9");
    m.cluster.metadata.annotations.set(api::annotation::reject, "v1.33.9");
  }
  m.settle(20);
  for (const auto* part : {"etcd", "apiserver", "controller-manager", "scheduler"}) {
    CHECK(runs(m, part) == "v1.33.1");
    CHECK_FALSE(stands_still(m, part));
  }
  CHECK(std::set<std::string>(m.operations.begin(), m.operations.end()) == std::set<std::string>{"ControlPlaneRollback"});
  CHECK(m.cluster.status.control_plane.rejected_package_version == "v1.33.9");
  CHECK(m.cluster.status.history.back().result == api::ReleaseResult::rolled_back);
  CHECK(m.why("Stalled") == api::reason::release_rejected);
  CHECK(m.is("Reconciling", ConditionStatus::false_));
  CHECK_FALSE(m.cluster.status.control_plane.aborted_in_pause);
  CHECK_FALSE(m.cluster.metadata.annotations.has(api::annotation::reject));
}

TEST_CASE("an abort that can have no effect is removed, and says why", "[hosted][plan]") {
  auto m = running();
  std::string why = "no upgrade or update is under way";
  SECTION("nothing to abort") {}
  SECTION("another version") { release_until(m, "v1.33.9", "apiserver"), why = "spec.packageVersion is v1.33.9"; }
  SECTION("too late") { release_until(m, "v1.34.4", "scheduler"), why = "can't go back"; }
  m.cluster.metadata.annotations.set(api::annotation::reject, "v1.34.4");
  const auto event = m.pass().plan.events.at(0);
  CHECK(event.reason == api::reason::abort_ignored);
  CHECK_THAT(event.note.str(), Catch::Contains(why));
  CHECK_FALSE(m.cluster.metadata.annotations.has(api::annotation::reject));
  CHECK(m.cluster.status.control_plane.rejected_package_version.empty());
}

TEST_CASE("a longer deadline applies to the step that is running", "[hosted][plan]") {
  auto m = running();
  release_until(m, "v1.33.9", "apiserver");
  m.cluster.spec.control_plane.rollout = api::ControlPlaneRollout{.progress_deadline = 7200s};
  m.tick(3600s);
  m.settle(10);
  CHECK(m.cluster.status.control_plane.rejected_package_version.empty());
}

TEST_CASE("the day for which a rotation waits for a host doesn't run out in a pause", "[hosted][plan]") {
  auto m = running();
  m.host_reports("", "");
  m.cluster.metadata.annotations.set(api::annotation::rotate_ca, "ca");
  m.settle(20);
  m.cluster.spec.paused = true;
  m.settle(2);
  m.tick(48h);
  m.cluster.spec.paused = false;
  m.settle(5);
  CHECK(m.why("CertificatesReady") == api::reason::waiting_for_hosts);
  CHECK(m.cluster.status.control_plane.rotations.at(0).stage == api::RotationStage::trust);
  m.tick(24h);
  m.settle(1);
  CHECK(m.cluster.status.control_plane.rotations.at(0).silent_hosts.size() == 1);
}

TEST_CASE("an edit is Reconciling until it is carried out, also while a pause or the guard holds it", "[hosted][plan]") {
  auto m = running();
  m.cluster.metadata.generation = 2;
  m.cluster.spec.paused = true;
  m.settle(2);
  CHECK(m.is("Reconciling", ConditionStatus::false_));
  m.cluster.metadata.generation = 3;
  SECTION("replicas") { m.cluster.spec.control_plane.replicas = 5; }
  SECTION("a version") { m.cluster.spec.package_version = api::PackageVersionRef{"v1.34.4"}; }
  m.settle(2);
  CHECK(m.is("Reconciling", ConditionStatus::true_));
  m.cluster.spec.paused = false;
  m.no = reconcile::Refused{};
  m.settle(5);
  CHECK(m.is("Reconciling", ConditionStatus::true_));
  m.no.reset();
  m.settle(20);
  CHECK(m.is("Reconciling", ConditionStatus::false_));
}

TEST_CASE("replicas and snapshots beyond the defaults stay when their fields are left out", "[hosted][plan]") {
  auto m = running(5);
  auto& plane = m.cluster.spec.control_plane;
  plane.etcd->snapshots = api::EtcdSnapshots{.interval = 600s, .keep = 7};
  for (int i = 0; i < 7; ++i) m.tick(600s), m.settle(2);
  plane.replicas.reset();
  plane.etcd->snapshots.reset();
  m.settle(8);
  CHECK(m.writes == 0);
  CHECK(m.cluster.status.control_plane.etcd->snapshots.size() == 7);
  plane.replicas = 3;
  m.settle(8);
  CHECK(replicas_in(m.facts.workloads.at("hz-a-apiserver")) == 3);
}

TEST_CASE("a restored Cluster takes over its control plane without a restart, whatever it leaves out", "[hosted][plan]") {
  auto m = running(5);
  const auto before = m.facts;
  restore(m);
  m.cluster.spec.control_plane.replicas.reset();
  m.cluster.spec.control_plane.etcd.reset();
  m.settle(12);
  CHECK(m.is("Ready", ConditionStatus::true_));
  CHECK(m.cluster.status.control_plane.package_version == "v1.33.1");
  for (const auto& [name, w] : m.facts.workloads) {
    CHECK(w.spec.raw == before.workloads.at(name).spec.raw);
    CHECK(w.metadata.controller()->uid == "u2");
  }
  CHECK(m.facts.cas[0].issuing == before.cas[0].issuing);
}

TEST_CASE("a lost status skips no step of a release", "[hosted][plan]") {
  auto m = running();
  add_volumes(m);
  SECTION("the snapshot comes first, also if only the volumes and the keys are left") {
    restore(m);
    if (GENERATE(false, true)) m.facts.workloads.clear();
    m.cluster.spec.package_version = api::PackageVersionRef{"v1.34.4"};
    m.jobs_fail = "no space";
    m.settle(12);
    for (const auto* part : {"etcd", "apiserver", "scheduler"}) CHECK(runs(m, part) == "v1.33.1");
    CHECK(m.why("Stalled") == api::reason::snapshot_failed);
  }
  SECTION("an aborted version stays rejected") {
    release_until(m, "v1.33.9", "apiserver");
    m.cluster.metadata.annotations.set(api::annotation::reject, "v1.33.9");
    m.settle(12);
    restore(m);
    m.settle(15);
    CHECK(runs(m, "etcd") == "v1.33.1");
    CHECK(m.why("Stalled") == api::reason::release_rejected);
  }
  SECTION("an API server doesn't go down a minor version") {
    const auto backup = m.cluster;
    release_until(m, "v1.34.4", "scheduler");
    const auto kept = m.cluster.status;
    m.cluster = backup;
    const auto status = GENERATE(as<std::string>(), "old", "lost", "without its package");
    if (status == "lost") restore(m);
    if (status == "without its package") m.cluster.status = kept, m.facts.packages.erase("v1.34.4");
    m.settle(12);
    CHECK(runs(m, "apiserver") == "v1.34.4");
    CHECK(m.why("Stalled") == (status.size() > 4 ? api::reason::package_not_found : api::reason::downgrade_refused));
  }
}

TEST_CASE("a Cluster that can't take over old data writes nothing, and its deletion leaves the data", "[hosted][plan]") {
  auto m = running();
  add_volumes(m);
  restore(m);
  if (GENERATE(false, true)) m.facts.workloads.clear();
  const auto ca = m.facts.cas[0];
  const auto network = m.cluster.spec.cluster_network;
  const bool keys = GENERATE(false, true);
  if (keys)
    m.facts.cas[0] = {};
  else
    m.cluster.spec.cluster_network.reset();
  m.settle(5);
  CHECK(m.why("Stalled") == (keys ? api::reason::key_lost : api::reason::invalid_spec));
  CHECK(m.writes == 0);
  SECTION("it goes on when that is put right") {
    m.facts.cas[0] = ca;
    m.cluster.spec.cluster_network = network;
    m.settle(15);
    CHECK(m.cluster.status.control_plane.package_version == "v1.33.1");
    CHECK(m.is("Stalled", ConditionStatus::false_));
  }
  SECTION("deleted") {
    m.cluster.spec.control_plane.etcd->storage.deletion_policy = api::DeletionPolicy::delete_;
    m.cluster.metadata.deletion_timestamp = m.now;
    m.settle(3);
    CHECK((m.gone && m.writes == 1));
  }
}

TEST_CASE("the administrator's group is bound once, before the Cluster is Ready; an older kubeconfig keeps its group", "[hosted][plan]") {
  MetaCluster m;
  for (int i = 0; i < 30 && !m.is("Ready", ConditionStatus::true_); ++i) m.settle(1);
  const auto group = [&]() -> std::string& { return m.facts.leaves.at("kubeconfig").certificate->organization; };
  CHECK(group() == "endstate:cluster-admins");
  REQUIRE(m.inside.erase("endstate:cluster-admins") == 1);
  SECTION("a binding that was removed doesn't come back") {
    m.cluster.status = {};
    m.settle(8);
    CHECK_FALSE(m.inside.contains("endstate:cluster-admins"));
  }
  SECTION("system:masters stays, until the Secret is deleted") {
    group() = "system:masters";
    m.inside.clear();
    m.cluster.status.conditions.clear();
    m.tick(300 * 24h);
    m.settle(8);
    CHECK(group() == "system:masters");
    CHECK(m.inside.empty());
    m.facts.leaves.erase("kubeconfig"), m.facts.secrets.erase("kubeconfig");
    m.settle(8);
    CHECK(group() == "endstate:cluster-admins");
    CHECK(m.inside.contains("endstate:cluster-admins"));
  }
  CHECK(m.is("Ready", ConditionStatus::true_));
}
