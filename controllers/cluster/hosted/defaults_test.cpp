// What a Hosted Cluster gets whose manifest says nothing, and what an existing one keeps.
#include <catch2/catch.hpp>

#include "apis/v1alpha1/reasons/backup.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/cluster/hosted/children/sizes.hpp"
#include "controllers/cluster/hosted/testing_meta.hpp"

using namespace endstate::cluster;
using namespace endstate::cluster::meta_testing;
using Catch::Contains;

namespace {

std::string in_workload(const MetaCluster& m, const std::string& part, const char* path) {
  return json::parse(m.facts.workloads.at("hz-a-" + part).spec.raw.view()).value(json::json_pointer(path), "");
}
std::string memory_limit(const MetaCluster& m, const std::string& part) {
  return in_workload(m, part, "/template/spec/containers/0/resources/limits/memory");
}
// The quota, a member's volume, and that of the snapshots.
std::string sizes(const MetaCluster& m) {
  return in_mebibytes(bytes_in(flag_of(m.facts.workloads.at("hz-a-etcd"), "--quota-backend-bytes").value())) + " " +
         in_workload(m, "etcd", "/volumeClaimTemplates/0/spec/resources/requests/storage") + " " +
         requested_storage(find_child(m.facts, kind_of<reconcile::PersistentVolumeClaim>, "hz-a-etcd-snapshots")->spec);
}
std::string message_of(const MetaCluster& m, std::string_view type) {
  const auto* c = reconcile::find_condition(m.cluster.status.conditions, type);
  return c ? c->message.str() : "";
}
bool encrypts(const MetaCluster& m) { return flag_of(m.facts.workloads.at("hz-a-apiserver"), "--encryption-provider-config").has_value(); }

// Its volumes are there before its etcd, so it gets none of the defaults of a new one.
MetaCluster made_without_defaults() {
  MetaCluster m(1);
  m.cluster.spec.control_plane.encryption = api::Encryption{.enabled = false, .resources = {}};
  m.pass();
  std::erase_if(m.facts.children, [](const ChildObject& c) { return c.kind == &kind_of<reconcile::PersistentVolumeClaim>; });
  add_volumes(m);
  m.cluster.spec.control_plane.encryption.reset();
  m.settle(20);
  return m;
}

void delete_and_create_again(MetaCluster& m) {
  const auto manifest = m.cluster;
  m.cluster.metadata.deletion_timestamp = m.now;
  m.settle(10);
  REQUIRE(m.gone);
  m.cluster = manifest;
  m.cluster.metadata.uid = "u2";
  m.cluster.status = {};
  m.gone = false;
  m.writes = 0;
}

}  // namespace

TEST_CASE("a new Cluster encrypts its Secrets unless it says that it doesn't", "[hosted][defaults]") {
  CHECK(encrypts(running(1)));
  CHECK(running(1).is("Encrypted", ConditionStatus::true_));
  CHECK_FALSE(encrypts(running_unencrypted()));
}

TEST_CASE("the quota, the volumes and the memory limits of a new control plane fit each other", "[hosted][defaults]") {
  MetaCluster m(1);
  auto& plane = m.cluster.spec.control_plane;
  std::string expected = "3328Mi 10Gi 20Gi", limit = "4352Mi", volume = "10Gi";
  SECTION("by default") {}
  SECTION("from the volume") {
    plane.etcd->storage.size = volume = "1Gi";
    expected = "256Mi 1Gi 2Gi", limit = "1280Mi";
  }
  SECTION("up to the largest quota") {
    plane.etcd->storage.size = volume = "1Ti";
    expected = "8192Mi 1Ti 48Gi", limit = "9216Mi";
  }
  SECTION("from the quota") {
    plane.components.emplace().etcd.args = {"--quota-backend-bytes=8589934592"};
    expected = "8192Mi 25Gi 48Gi", limit = "9216Mi", volume = "25Gi";
  }
  SECTION("a limit leaves room above a large request") {
    plane.components.emplace().etcd.resources.requests = {{"memory", "10Gi"}};
    limit = "20480Mi";
  }
  m.settle(20);
  add_volumes(m, volume);
  CHECK(sizes(m) == expected);
  CHECK(memory_limit(m, "etcd") == limit);
  for (const auto* part : {"apiserver", "controller-manager", "scheduler"}) {
    CHECK(bytes_in(memory_limit(m, part)) > bytes_in("1Gi"));
    CHECK(bytes_in(in_workload(m, part, "/template/spec/containers/0/resources/requests/memory")) < bytes_in("1Gi"));
  }
  CHECK(m.why("Undersized").empty());
  CHECK(m.idle());
}

TEST_CASE("values that contradict the quota are reported, and hold up nothing", "[hosted][defaults]") {
  auto m = running(1);
  add_volumes(m);
  auto& plane = m.cluster.spec.control_plane;
  std::string text;
  SECTION("a larger quota") {
    plane.components.emplace().etcd.args = {"--quota-backend-bytes=4294967296"};
    text = "data-hz-a-etcd-0 is 10Gi and should be 12544Mi";
  }
  SECTION("more snapshots, whose volume isn't made to grow") {
    plane.etcd->snapshots = api::EtcdSnapshots{.keep = 9};
    text = "hz-a-etcd-snapshots is 20Gi and should be 33280Mi";
  }
  SECTION("a low limit") {
    plane.components.emplace().etcd.resources.limits = {{"memory", "1Gi"}};
    text = "memory limit is 1Gi and should be 3328Mi";
  }
  m.settle(30);
  CHECK(m.why("Undersized") == api::reason::quota_does_not_fit);
  CHECK_THAT(message_of(m, "Undersized"), Contains(text));
  CHECK(m.is("Ready", ConditionStatus::true_));
  CHECK(m.is("Stalled", ConditionStatus::false_));
}

TEST_CASE("a control plane keeps the defaults that it was made with, whatever is lost", "[hosted][defaults]") {
  const bool is_former = GENERATE(false, true);
  auto m = is_former ? made_without_defaults() : running(1);
  if (!is_former) add_volumes(m);
  SECTION("nothing") {}
  SECTION("its status") { m.cluster.status = {}; }
  SECTION("its workloads and volumes, as in a restore") {
    m.facts.workloads.clear();
    m.facts.volumes.clear();
  }
  SECTION("all but the retained data") {
    delete_and_create_again(m);
    m.cluster.metadata.annotations.set(api::annotation::reuse_data, "true");
  }
  m.settle(20);
  CHECK(sizes(m) == (is_former ? "8192Mi 10Gi 10Gi" : "3328Mi 10Gi 20Gi"));
  CHECK(encrypts(m) == !is_former);
  for (const auto* part : {"etcd", "apiserver", "controller-manager", "scheduler"}) CHECK(memory_limit(m, part).empty() == is_former);
  CHECK(m.why("Undersized").empty());
}

TEST_CASE("a control plane with the former sizes is warned when its database nears what its volumes allow", "[hosted][defaults]") {
  auto m = made_without_defaults();
  auto& etcd = m.cluster.status.control_plane.etcd;
  if (!etcd) etcd.emplace();
  etcd->members = {{.name = "hz-a-etcd-0", .database_bytes = bytes_in("1Gi")}};
  m.pass();
  CHECK_THAT(message_of(m, "Undersized"), Contains("hz-a-etcd-snapshots is 10Gi") && !Contains("data-"));
}

TEST_CASE("a new Cluster starts on a deleted one's data only if it is told to", "[hosted][defaults]") {
  auto m = running(1);
  const bool has_volumes = GENERATE(true, false);
  if (has_volumes) add_volumes(m);
  const auto before = m.cluster;
  delete_and_create_again(m);
  const auto ca = m.facts.cas[0].issuing;
  m.cluster.metadata.annotations.set(api::annotation::reuse_data, "false");
  m.settle(10);
  CHECK(m.writes == 0);
  CHECK(m.why("Stalled") == api::reason::retained_data);
  CHECK(m.is("Ready", ConditionStatus::false_));
  CHECK_THAT(message_of(m, "Stalled"), Contains("secret/hz-a-ca") && Contains("reuse-data=true") && Contains("kubectl delete"));
  CHECK(Contains("pvc/data-hz-a-etcd-0").match(message_of(m, "Stalled")) == has_volumes);
  SECTION("its manifest was exported from a restored Cluster") {
    m.cluster.metadata.annotations.set("endstate.dev/identity-uid", before.metadata.uid);
    m.settle(10);
    CHECK(m.writes == 0);
    CHECK(m.why("Stalled") == api::reason::retained_data);
  }
  SECTION("it is restored from a backup, with its keys and its status") {
    m.cluster.metadata.annotations.set("endstate.dev/identity-uid", before.metadata.uid);
    m.cluster.status = before.status;
    m.cluster.status.control_plane.etcd.reset();
    m.facts.volumes.clear();
    m.settle(20);
    CHECK(m.why("Stalled") != api::reason::retained_data);
    CHECK(message_of(m, "Ready") == "not ready: etcd 0 of 1");  // it waits for the data of its ClusterRestore
    CHECK_FALSE(m.facts.workloads.empty());
    CHECK(m.facts.cas[0].issuing == ca);
  }
  SECTION("it is told to") {
    m.cluster.metadata.annotations.set(api::annotation::reuse_data, "true");
    m.settle(20);
    INFO(message_of(m, "Ready"));
    CHECK(m.is("Ready", ConditionStatus::true_));
    CHECK(m.facts.cas[0].issuing == ca);
  }
  SECTION("the data is deleted") {
    m.facts.volumes.clear();
    m.settle(3);
    CHECK(m.writes == 0);
    m.facts.secrets.clear();
    m.facts.cas = {};
    m.facts.signing_keys = {};
    m.facts.encryption.reset();
    m.settle(20);
    CHECK(m.is("Ready", ConditionStatus::true_));
    CHECK(m.facts.cas[0].issuing != ca);
  }
  SECTION("it is deleted, with a policy that isn't for this data") {
    m.cluster.spec.control_plane.etcd->storage.deletion_policy = api::DeletionPolicy::delete_;
    m.cluster.metadata.deletion_timestamp = m.now;
    m.settle(3);
    CHECK(m.gone);
    CHECK(m.facts.secrets.size() == 5);
  }
}

TEST_CASE("a Cluster that never had data leaves no keys in the way of the next one", "[hosted][defaults]") {
  MetaCluster m(1);
  m.pass();
  REQUIRE(m.facts.secrets.contains("ca"));
  delete_and_create_again(m);
  CHECK(m.facts.secrets.empty());
}

TEST_CASE("a cluster without backups says so, unless it needs none", "[hosted][defaults]") {
  auto m = running(1);
  CHECK(m.is("BackupProven", ConditionStatus::false_));
  CHECK(m.why("BackupProven") == api::reason::no_backup_target);
  std::string reason;
  SECTION("it needs none") { m.cluster.metadata.annotations.set(api::annotation::no_backups, "true"); }
  SECTION("a target has just come") {
    m.facts.backups.takes_etcd = true;
    reason = api::reason::backup_pending;
  }
  m.pass();
  CHECK(m.why("BackupProven") == reason);
}
