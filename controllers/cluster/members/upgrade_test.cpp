#include "controllers/cluster/members/upgrade.hpp"

#include <catch2/catch.hpp>

#include "controllers/model/control_plane.hpp"

using namespace endstate;
using namespace endstate::cluster;

namespace {

// Three members run 1.33, and their set has just been given 1.34.
struct MembersInUpgrade {
  std::shared_ptr<v1alpha1::Cluster> cluster = std::make_shared<v1alpha1::Cluster>();
  std::shared_ptr<v1alpha1::MachineSet> set = std::make_shared<v1alpha1::MachineSet>();
  std::vector<std::shared_ptr<v1alpha1::Machine>> members;
  ClusterSnapshot s;

  MembersInUpgrade() {
    cluster->spec.control_plane.type = v1alpha1::ControlPlaneType::machines;
    cluster->spec.control_plane.machine_set_ref.emplace().name = set->metadata.name = "members";
    cluster->spec.control_plane.rehearse_upgrades = false;
    cluster->status.control_plane.version = "v1.33.0";
    set->status.current_revision = "a";
    set->status.update_revision = "b";
    auto& slot = set->spec.template_.spec.packages.emplace_back();
    slot.name = "kubeadm";
    slot.version_ref.name = "1.34.0";
    for (const char* version : {"1.33.0", "1.34.0"}) {
      auto package = std::make_shared<v1alpha1::MachinePackageVersion>();
      package->metadata.name = package->spec.version = version;
      s.packages.push_back(package);
    }
    for (std::size_t i = 0; i < 3; ++i) {
      s.machines.push_back(members.emplace_back(std::make_shared<v1alpha1::Machine>()));
      members[i]->metadata.labels.set(v1alpha1::label::set_name, "members");
      members[i]->status.packages.emplace_back().name = "kubeadm";
      install(i, "1.33.0");
    }
    s.cluster = cluster;
    s.sets = {set};
    s.hosted.nodes_known = s.hosted.backups.takes_etcd = true;
    pass();
  }
  void install(std::size_t i, const char* version) { members[i]->status.packages[0].actual.emplace().name = version; }
  std::string pass() {
    auto status = cluster->status;
    const auto [plane, history, problem, upkeep] = plan_members(s);
    status.control_plane = plane;
    status.history = history;
    cluster->status = status;
    return problem ? std::string(problem->reason) : "";
  }
  bool may_begin() const { return cleared_kubeadm(*cluster) == "1.34.0"; }
};

}  // namespace

TEST_CASE_METHOD(MembersInUpgrade, "members get a new minor version only after its rehearsal", "[cluster]") {
  cluster->spec.control_plane.rehearse_upgrades.reset();
  CHECK(pass() == "");
  CHECK_FALSE(may_begin());
  auto& rehearsal = cluster->status.control_plane.rehearsal.value();
  CHECK(rehearsal.version == "v1.34.0");
  rehearsal.result = v1alpha1::RehearsalResult::failed;
  rehearsal.message = "a finding";
  CHECK(pass() == "RehearsalFailed");
  CHECK_FALSE(may_begin());
  cluster->status.control_plane.rehearsal->result = v1alpha1::RehearsalResult::passed;
  CHECK(pass() == "");
  CHECK(may_begin());
}

TEST_CASE_METHOD(MembersInUpgrade, "members are upgraded only after a backup, or if a person does without", "[cluster]") {
  CHECK_FALSE(may_begin());
  s.hosted.backups.lacking = "bucket";
  CHECK(pass() == "BackupPending");
  s.hosted.backups.is_failing = true;
  cluster->metadata.annotations.set(v1alpha1::annotation::skip_snapshot, "1.33.0");
  CHECK(pass() == "BackupFailed");
  CHECK_FALSE(may_begin());
  SECTION("the backup") { s.hosted.backups.lacking.clear(); }
  SECTION("the annotation") { cluster->metadata.annotations.set(v1alpha1::annotation::skip_snapshot, "1.34.0"); }
  CHECK(pass() == "");
  CHECK(may_begin());

  for (std::size_t i = 0; i < 3; ++i) install(i, "1.34.0");
  set->status.current_revision = "b";
  CHECK(pass() == "");
  CHECK(cluster->status.history.back().result == v1alpha1::ReleaseResult::complete);
  CHECK(control_plane_of(*cluster, set.get()).summary() == "runs v1.34.0");
}

TEST_CASE_METHOD(MembersInUpgrade, "without a BackupTarget, members get no new minor version unless a person says so", "[cluster]") {
  s.hosted.backups.takes_etcd = false;
  cluster->metadata.annotations.set("endstate.dev/no-backups", "false");
  CHECK(pass() == "NoBackupTarget");
  CHECK_FALSE(may_begin());
  SECTION("a target comes") { s.hosted.backups.takes_etcd = true; }
  SECTION("it needs no backups") { cluster->metadata.annotations.set("endstate.dev/no-backups", "true"); }
  SECTION("this upgrade needs none") { cluster->metadata.annotations.set(v1alpha1::annotation::skip_snapshot, "1.34.0"); }
  SECTION("it is a patch, which can be undone") {
    auto patch = std::make_shared<v1alpha1::MachinePackageVersion>(*s.packages[1]);
    patch->spec.version = "1.33.1";
    s.packages[1] = patch;
  }
  CHECK(pass() == "");
  CHECK(may_begin());
}

TEST_CASE_METHOD(MembersInUpgrade, "members that are all being deleted are backed up before their successors get another version",
                 "[cluster]") {
  cluster->status.history.clear();
  for (const auto& member : members) member->metadata.deletion_timestamp = reconcile::WallTime{std::chrono::seconds(1)};
  s.hosted.backups.lacking = "bucket";
  pass();
  CHECK(pass() == "BackupPending");
}

TEST_CASE_METHOD(MembersInUpgrade, "members wait while a kubelet is too old for the next version, or unknown", "[cluster]") {
  s.hosted.nodes_known = false;
  pass();
  CHECK_FALSE(may_begin());
  auto node = std::make_shared<reconcile::Node>();
  node->status.node_info.kubelet_version = "v1.30.2";
  s.hosted.nodes = {node};
  s.hosted.nodes_known = true;
  CHECK(pass() == "VersionSkew");
  CHECK_FALSE(may_begin());
}

TEST_CASE_METHOD(MembersInUpgrade, "members that are left between two minor versions call for a person", "[cluster]") {
  pass();
  install(0, "1.34.0");
  set->status.rejected_revisions.emplace_back().revision = "b";
  CHECK(pass() == "ReleaseFailed");
  CHECK(control_plane_of(*cluster, set.get()).has_failed);
  CHECK(control_plane_of(*cluster).is_between_minors());
}

TEST_CASE_METHOD(MembersInUpgrade, "the end of the members' CA is reported, also while the cluster is out of sight", "[cluster]") {
  CHECK(cluster->status.control_plane.certificates.empty());
  const auto end = s.now + std::chrono::days(20);
  for (const auto known : {end, WallTime{}}) {
    s.connection.ca_end = known;
    pass();
    CHECK(cluster->status.control_plane.certificates == std::vector<v1alpha1::CertificateStatus>{{"ca", end, {}}});
  }
  cluster->spec.control_plane.machine_set_ref.reset();  // the members were given back
  pass();
  CHECK(cluster->status.control_plane.certificates.empty());
}
