// Rehearsals within the cluster loop's plan.
#include "controllers/rehearsal/plan.hpp"

#include <catch2/catch.hpp>

#include "apis/v1alpha1/reasons/backup.hpp"
#include "controllers/backup/testing.hpp"
#include "controllers/model/rehearsal.hpp"
#include "controllers/rehearsal/job.hpp"

using namespace endstate;
using namespace std::chrono_literals;
using Catch::Contains;

namespace {

// A Hosted cluster of 1.33 with a backup.
struct Rehearsed {
  cluster::meta_testing::MetaCluster m = cluster::meta_testing::running(1);
  backup::job_testing::PlayedJobs played;
  rehearsal::RehearsalFacts facts{.options = {.image = "endstate:1"}};
  reconcile::Plan own;

  Rehearsed() {
    m.cluster.spec.control_plane.rehearse_upgrades.reset();
    m.rehearse = [this](const auto& s, auto& status, auto&) {
      facts.jobs.jobs = played.jobs;
      facts.jobs.pods = played.pods;
      rehearsal::follow_rehearsal(s, facts, status, own);
    };
    m.facts.backups.newest = "20260101-000000";
    m.facts.backups.newest_in = "default";
  }
  void run(int passes = 30) {
    for (int i = 0; i < passes; ++i) {
      own = {};
      m.pass();
      for (const auto& a : own.actions) played.write(a, m.now);
      m.tick();
    }
  }
  void upgrade(const char* version = "v1.34.4") {
    m.cluster.spec.package_version->name = version;
    run();
  }
  std::string job() const {
    REQUIRE(played.jobs.size() == 1);
    return played.jobs.front()->metadata.name.str();
  }
  bool is_untouched() const { return m.operations.empty() && m.cluster.status.control_plane.package_version == "v1.33.1"; }
  const v1alpha1::Rehearsal& status() const { return m.cluster.status.control_plane.rehearsal.value(); }
};

}  // namespace

TEST_CASE_METHOD(Rehearsed, "a new minor version waits for its rehearsal, and a finding holds it", "[rehearsal]") {
  upgrade();
  CHECK(is_untouched());
  CHECK_THAT(played.specs[job()].dump(),
             Contains("r/kube-apiserver:v1.34.4") && Contains("--backup=20260101-000000") && !Contains("v1.33.1"));
  played.end(job(), "rehearse", {.error = "widgets can't be read"}, m.now);
  run();
  CHECK(is_untouched());
  CHECK(played.jobs.empty());
  CHECK(m.is("Ready", reconcile::ConditionStatus::true_));
  CHECK(m.why("Stalled") == "RehearsalFailed");
  CHECK_THAT(m.cluster.status.blocked_by->message.str(), Contains("widgets can't be read") && Contains("skip-rehearsal=v1.34.4"));
  SECTION("it is tried again, and holds meanwhile") {
    m.now += rehearsal::failure_retry;
    run(3);
    CHECK(m.why("Stalled") == "RehearsalFailed");
    played.end(job(), "rehearse", {.note = "checked: all"}, m.now);
  }
  SECTION("other flags are tried at once") {
    m.cluster.spec.control_plane.components.emplace().kube_scheduler.args = {"--v=3"};
    run(3);
    CHECK_THAT(played.specs[job()].dump(), Contains("--v=3"));
    played.end(job(), "rehearse", {}, m.now);
  }
  SECTION("a person overrides it") { m.cluster.metadata.annotations.set(v1alpha1::annotation::skip_rehearsal, "v1.34.4"); }
  run(80);
  CHECK(m.cluster.status.control_plane.package_version == "v1.34.4");
  CHECK(played.jobs.empty());
}

TEST_CASE_METHOD(Rehearsed, "a rehearsal names the flag that a program refuses", "[rehearsal]") {
  upgrade();
  facts.jobs.logs["log/played-1/flags-of-kube-scheduler"] = "Usage:\n  --version\n\nError: unknown flag: --gone\n";
  played.end(job(), "flags-of-kube-scheduler", {.error = "Usage:"}, m.now);
  run(3);
  CHECK(status().message == "kube-scheduler doesn't accept the cluster's flags: unknown flag: --gone");
}

TEST_CASE_METHOD(Rehearsed, "a rehearsal whose pod never starts calls a person", "[rehearsal]") {
  upgrade();
  played.pods.clear();
  run(70);
  CHECK(is_untouched());
  CHECK_THAT(status().message.str(), Contains("its pod can't start"));
}

TEST_CASE_METHOD(Rehearsed, "what needs no rehearsal gets none", "[rehearsal]") {
  m.add_package("v1.33.2");
  const auto* version = GENERATE("v1.33.2", "v1.34.4");
  if (version == std::string_view("v1.34.4")) m.cluster.spec.control_plane.rehearse_upgrades = false;
  upgrade(version);
  run(50);
  CHECK(m.cluster.status.control_plane.package_version == version);
  CHECK(played.made == 0);
}

TEST_CASE_METHOD(Rehearsed, "an operator that can run no Job doesn't call a rehearsal passed", "[rehearsal]") {
  facts.options = {};
  upgrade();
  CHECK(status().result == v1alpha1::RehearsalResult::skipped);
  CHECK(!is_untouched());
}

TEST_CASE_METHOD(Rehearsed, "a user's request is rehearsed once, also without a backup, and changes nothing", "[rehearsal]") {
  m.facts.backups = {};
  m.cluster.metadata.annotations.set(v1alpha1::annotation::rehearse, "v1.34.4 now");
  run(3);
  CHECK_THAT(played.specs[job()].dump(), Contains("\"empty\"") && !Contains("--backup"));
  played.end(job(), "rehearse", {.note = "Not checked: the cluster's objects"}, m.now);
  run();
  CHECK(status().result == v1alpha1::RehearsalResult::passed);
  CHECK(status().message == "Not checked: the cluster's objects");
  CHECK(played.made == 1);
  CHECK(is_untouched());
}

TEST_CASE_METHOD(Rehearsed, "an upgrade doesn't rely on an earlier request, nor on a bucket that is down", "[rehearsal]") {
  m.cluster.metadata.annotations.set(v1alpha1::annotation::rehearse, "v1.34.4 now");
  run(3);
  played.end(job(), "rehearse", {}, m.now);
  run(3);
  m.facts.backups.is_failing = true;
  upgrade();
  CHECK(is_untouched());
  CHECK_THAT(played.specs[job()].dump(), !Contains("--backup"));
}

// The images of members and the flags are a tenant's, and the token reads the keys of all clusters.
TEST_CASE_METHOD(Rehearsed, "a cluster's programs only parse their flags, and can leave nothing for the steps with the token",
                 "[rehearsal]") {
  m.cluster.spec.control_plane.components.emplace().kube_scheduler.args = {"--version=false", "--kubeconfig"};
  upgrade();
  auto steps = played.specs[job()]["initContainers"];
  steps.push_back(played.specs[job()]["containers"][0]);
  for (const auto& step : steps) {
    if (step.dump().find("serviceaccount") != std::string::npos) CHECK(step["env"][0] == nlohmann::json{{"name", "HOME"}, {"value", "/"}});
    if (!step["name"].get<std::string>().starts_with(rehearsal::flags_step)) continue;
    CHECK(step["command"][1] == "--version");
    CHECK_THAT(step.dump(), !Contains("--version=") && !Contains("volumeMounts"));
  }
}

TEST_CASE("members are rehearsed with the flags of their mirror pods", "[rehearsal]") {
  const auto pod = [](const std::string& program, const std::string& image, const char* annotation = "kubernetes.io/config.mirror") {
    nlohmann::json out;
    out["metadata"]["annotations"][annotation] = "1";
    out["spec"]["containers"][0] = {{"image", image}, {"command", {program, "--own=" + program}}};
    return out;
  };
  const nlohmann::json pods{{"items",
                             {pod("etcd", "r:5000/etcd:3.6.5-0"), pod("kube-apiserver", "r:5000/kube-apiserver:v1.33.4@sha256:a"),
                              pod("kube-apiserver", "of-a-tenant", "other")}}};
  const auto next = rehearsal::next_of_members(pods.dump(), "v1.34.3").value();
  CHECK(next.programs.at("etcd").image == "r:5000/etcd:3.6.5-0");
  CHECK(next.programs.at("kube-apiserver").image == "r:5000/kube-apiserver:v1.34.3");
  CHECK(next.programs.at("kube-apiserver").flags == std::vector<std::string>{"--own=kube-apiserver"});
  CHECK_FALSE(rehearsal::next_of_members(std::string("[]"), "v1.34.3"));
}

TEST_CASE("members wait if kubeadm would give etcd a step that it doesn't support", "[rehearsal]") {
  struct Row {
    std::string kubernetes, present, flag, configured, finding;
  };
  const auto row = GENERATE(
      Row{"v1.37.3", "3.6.8-0", "--name=a", "", "3.6.11 or a later 3.6"}, Row{"v1.37.3", "3.6.8-0", "--name=a", "3.6.11-0", ""},
      Row{"v1.37.3", "3.6.8-0", "--name=a", "3.7.1-0", "imageTag"}, Row{"v1.37.3", "3.6.11-0", "--name=a", "", ""},
      Row{"v1.37.3", "3.6.11-0", "--experimental-x=1", "", "no flag --experimental-x:"},
      Row{"v1.34.3", "3.5.21-0", "--experimental-x=1", "", ""}, Row{"v1.34.3", "3.5.21-0", "--name=a", "3.7.1-0", "give it 3.6 first"},
      Row{"v1.37.3", "3.6.11-0", "--name=a", "?", "next version isn't known"});
  INFO(row.present << " " << row.flag << " " << row.configured);
  auto members = std::make_shared<v1alpha1::Cluster>();
  members->spec.control_plane.type = v1alpha1::ControlPlaneType::machines;
  cluster::ClusterSnapshot s;
  s.cluster = members;
  rehearsal::ask_for(*members, row.kubernetes, s.now, members->status.control_plane);
  nlohmann::json pods;
  for (const std::string program : {"etcd", "kube-apiserver"}) {
    auto& pod = pods["items"].emplace_back();
    pod["metadata"]["annotations"]["kubernetes.io/config.mirror"] = "1";
    pod["spec"]["containers"][0] = {{"image", "r:5000/" + program + ":" + row.present}, {"command", {program, row.flag}}};
  }
  using Tag = reconcile::Result<std::string>;
  const auto tag = row.configured == "?" ? Tag(reconcile::fail(reconcile::Code::forbidden, "no")) : Tag(row.configured);
  auto status = members->status.control_plane;
  reconcile::Plan plan;
  for (int pass = 0; pass < 2; ++pass) {  // each has only the answers to the last one's queries
    rehearsal::RehearsalFacts facts{.options = {.image = "endstate:1"}};
    for (const auto& query : std::exchange(plan, {}).queries) {
      if (query.id == rehearsal::members_query) facts.members = pods.dump();
      if (query.id == rehearsal::kubeadm_query) facts.etcd_tag = tag;
    }
    rehearsal::follow_rehearsal(s, facts, status, plan);
  }
  CHECK(plan.actions.size() == (row.finding.empty() ? 1 : 0));
  CHECK((status.rehearsal->result == v1alpha1::RehearsalResult::failed) == !row.finding.empty());
  CHECK_THAT(status.rehearsal->message.str(), Contains(row.finding));
}

TEST_CASE_METHOD(Rehearsed, "a Hosted etcd isn't given a step that it doesn't support", "[rehearsal]") {
  auto next = std::make_shared<v1alpha1::ClusterPackageVersion>(*m.facts.packages.at("v1.34.4"));
  next->spec.components.etcd.image = "r/etcd:3.7.0-0";
  m.facts.packages["v1.34.4"] = next;
  upgrade();
  CHECK(is_untouched());
  CHECK(played.jobs.empty());
  CHECK(m.why("Stalled") == "VersionSkew");
  CHECK_THAT(m.cluster.status.blocked_by->message.str(), Contains("etcd 3.6.4 can't go to 3.7"));
}
