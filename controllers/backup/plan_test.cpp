#include "controllers/backup/plan.hpp"

#include <catch2/catch.hpp>

#include "apis/v1alpha1/reasons/backup.hpp"
#include "controllers/backup/pods.hpp"
#include "controllers/backup/testing.hpp"
#include "controllers/model/backups.hpp"

using namespace endstate::backup;
using namespace std::chrono_literals;
namespace api = endstate::v1alpha1;

namespace {

struct Site {
  api::BackupTarget target{.metadata = {.name = "default", .uid = "t1", .generation = 1}};
  std::vector<api::Cluster> clusters;
  BackupSnapshot s{.options = {.image = "endstate:1"}};
  job_testing::PlayedJobs played;
  StepReport backups_end{.bytes = 7}, drills_end{};
  std::vector<std::string> paused;
  std::map<std::string, int> begun;  // by "backup SUBJECT" and "drill SUBJECT"

  explicit Site(int count = 1) {
    const auto m = endstate::cluster::meta_testing::running(1);
    s.now = m.now;
    s.facts.packages = m.facts.packages;
    for (int i = 0; i < count; ++i) {
      clusters.push_back(m.cluster);
      clusters.back().metadata.name = "c" + std::to_string(i);
      s.members["prod/c" + std::to_string(i)] = {0, "10.0.0.1"};
    }
  }
  // `stores`: otherwise the operator dies before it writes the status.
  void pass(bool stores = true) {
    s.target = std::make_shared<api::BackupTarget>(target);
    s.clusters.clear();
    for (const auto& c : clusters) s.clusters.push_back(std::make_shared<api::Cluster>(c));
    s.facts.jobs = played.jobs;
    s.facts.pods = played.pods;
    const auto out = plan_in_full(s);
    REQUIRE(reconcile::find_violation(out.status) == "");
    for (const auto& a : out.plan.actions) {
      if (a.kind == &reconcile::kind_of<api::Cluster>) {
        paused.push_back(a.name.str());
        continue;
      }
      played.write(a, s.now);
      if (a.verb() == reconcile::Verb::create)
        ++begun[a.name.str().substr(0, a.name.view().find('-')) + " " +
                std::string(played.jobs.back()->metadata.annotations.get(subject_note))];
    }
    REQUIRE(played.named("backup-").size() <= backups_at_once);
    if (stores) target.status = out.status;
  }
  void run_for(std::chrono::seconds time, bool dies = false) {
    for (const auto end = s.now + time; s.now < end; s.now += 10s) {
      if (dies) pass(false);
      for (int i = 0; i < 3; ++i) pass();
      for (const auto& name : played.named("backup-")) played.end(name, "upload", backups_end, s.now + 5s);
      for (const auto& name : played.named("drill-")) played.end(name, "drill", drills_end, s.now + 5s);
    }
  }
  const api::BackupSubject& subject(const char* name = "prod/c0") const { return *find_subject(target, name); }
  const reconcile::Condition& proof() const { return *reconcile::find_condition(target.status.conditions, api::condition::backup_proven); }
  BackupCover cover() const { return cover_of({std::make_shared<api::BackupTarget>(target)}, clusters[0], s.now); }
};

Site proven() {
  Site site;
  site.run_for(1min);
  REQUIRE(site.proof().status == api::ConditionStatus::true_);
  site.begun.clear();
  return site;
}

}  // namespace

TEST_CASE("each subject is backed up at its interval, and proven at once", "[backup]") {
  Site site(5);
  site.pass();
  CHECK(site.proof().reason == api::reason::backup_pending);
  site.run_for(61min, GENERATE(false, true));
  CHECK(site.begun["backup state"] == 5);
  CHECK(site.begun["backup prod/c4"] == 2);
  CHECK(site.begun["drill prod/c4"] == 1);
  CHECK(site.subject().latest->bytes == 7);
  CHECK(site.proof().status == api::ConditionStatus::true_);
  CHECK(site.cover().proof->holds);
}

TEST_CASE("a new key, a release and a request each get a backup of the cluster and of the state", "[backup]") {
  auto site = proven();
  REQUIRE(site.cover().lacking.empty());
  auto& c = site.clusters[0];
  switch (GENERATE(0, 1, 2)) {
    case 0: c.status.control_plane.encryption = api::EncryptionStatus{.key = "key-2"}; break;
    case 1: c.status.history.push_back({.start_time = site.s.now}); break;
    default: c.metadata.annotations.set(api::annotation::backup_now, "1");
  }
  CHECK(site.cover().lacking == "default");
  site.pass();
  CHECK(site.cover().lacking == "default");
  site.run_for(1min);
  CHECK(site.begun == std::map<std::string, int>{{"backup prod/c0", 1}, {"backup state", 1}});
  CHECK(site.cover().lacking.empty());
}

TEST_CASE("a release doesn't wait for a paused target, nor for ever for a Job", "[backup]") {
  auto site = proven();
  site.clusters[0].status.history.push_back({.start_time = site.s.now});
  site.pass();
  CHECK_FALSE(site.cover().is_failing);
  if (GENERATE(true, false))
    site.target.metadata.annotations.set(api::annotation::paused, "yes");
  else
    site.s.now = site.cover().ends.value();
  CHECK(site.cover().is_failing);
  CHECK(site.cover().lacking == "default");
}

TEST_CASE("a failure is reported with its cause, is tried again later, and leaves the proof", "[backup]") {
  auto site = proven();
  const auto before = site.subject().proven;
  site.backups_end = {.error = "the bucket is full"};
  site.clusters[0].metadata.annotations.set(api::annotation::backup_now, "1");
  site.run_for(5min);
  CHECK(site.begun["backup prod/c0"] == 3);
  CHECK(site.proof().reason == api::reason::backup_failed);
  CHECK_THAT(site.cover().proof->message, Catch::Contains("the bucket is full"));
  CHECK(site.cover().is_failing);
  site.backups_end = {};
  site.drills_end = {.error = "it was cut"};
  site.run_for(3min);
  site.target.metadata.annotations.set(api::annotation::drill_now, "1");
  site.run_for(1min);
  CHECK(site.proof().reason == api::reason::drill_failed);
  CHECK(site.subject().proven == before);
  CHECK(site.paused.empty());
}

TEST_CASE("a Job that can't start, and an etcd that isn't ready, are failures", "[backup]") {
  Site site;
  site.s.members.clear();
  site.pass();
  site.s.now += 1s;
  site.pass();
  CHECK_THAT(site.subject().backup_failure->message.str(), Catch::Contains("no member of etcd is ready"));
  site.played.pod(site.played.named("backup-state").at(0)).status.container_statuses = {
      {.state = {.waiting = reconcile::Waiting{.reason = "ErrImagePull"}}}};
  site.s.now += 5min;
  site.pass();
  site.pass();
  CHECK_THAT(site.subject("state").backup_failure->message.str(), Catch::Contains("ErrImagePull"));
  CHECK(site.played.named("backup-state").empty());
}

TEST_CASE("a paused target becomes overdue, and a cluster that is being restored is left alone", "[backup]") {
  auto site = proven();
  site.s.restoring = {"prod/c0"};
  site.run_for(70min);
  CHECK_FALSE(site.begun.contains("backup prod/c0"));
  site.target.metadata.annotations.set(api::annotation::paused, "");
  site.run_for(61min);
  CHECK(site.proof().reason == api::reason::backup_overdue);
}

TEST_CASE("a Cluster that was created again begins without backups", "[backup]") {
  auto site = proven();
  site.clusters[0].metadata.uid = "another";
  const bool is_restored = GENERATE(true, false);
  if (is_restored) site.clusters[0].metadata.annotations.set("endstate.dev/identity-uid", "u1");
  site.pass();
  CHECK(site.subject().proven.has_value() == is_restored);
}

TEST_CASE("an operator whose bucket was taken over pauses its Clusters", "[backup]") {
  auto site = proven();
  site.backups_end = {.error = "another one", .reason = std::string(api::reason::bucket_taken_over)};
  site.run_for(16min);
  CHECK(site.proof().reason == api::reason::bucket_taken_over);
  CHECK(std::set(site.paused.begin(), site.paused.end()) == std::set<std::string>{"c0"});
}

TEST_CASE("only endstate's own steps get the token that reads Secrets", "[backup]") {
  Site site;
  for (int i = 0; i < 6; ++i) {
    site.run_for(10s);
    for (auto& [name, pod] : site.played.specs)
      for (const char* list : {"initContainers", "containers"})
        for (const auto& c : pod[list])
          if (c["volumeMounts"].dump().find("serviceaccount") != std::string::npos) CHECK(c["image"] == "endstate:1");
  }
  CHECK(site.begun["drill prod/c0"] == 1);
}

TEST_CASE("etcdutl comes from the package, else in etcd's version, else from etcd's image", "[backup]") {
  const auto [etcd, own, repository, expected] = GENERATE(table<std::string, std::string, std::string, std::string>({
      {"r:5000/etcd:3.6.5-0@sha256:ab", "", "q/etcd", "q/etcd:v3.6.5"},
      {"r/etcd:v3.5.21", "", "q/etcd", "q/etcd:v3.5.21"},
      {"r/etcd:3.6.5-0", "mine:1", "q/etcd", "mine:1"},
      {"r/etcd:3.6.5-0", "", "", "r/etcd:3.6.5-0"},
      {"r:5000/etcd", "", "q/etcd", "r:5000/etcd"},
      {"etcd", "", "q/etcd", "etcd"},
  }));
  CHECK(etcdutl_image({.etcdutl = repository}, {.etcd = {.image = etcd}, .etcdutl_image = own}) == expected);
}

TEST_CASE("a control plane on machines is backed up from a ready member, with the images of its static pods", "[backup]") {
  const auto pod = [](const std::string& component, const char* address, bool is_ready, bool is_mirror = true) {
    reconcile::Pod out;
    out.metadata.labels.set("component", component);
    if (is_mirror) out.metadata.annotations.set("kubernetes.io/config.mirror", "1");
    out.spec.containers = {{.image = reconcile::Text(component + (is_mirror ? ":real" : ":planted"))}};
    out.status.pod_ip = address;
    if (is_ready) out.status.conditions = {{.type = "Ready", .status = reconcile::ConditionStatus::true_}};
    return out;
  };
  Site site;
  site.clusters[0].spec.control_plane.type = api::ControlPlaneType::machines;
  site.clusters[0].status.control_plane = {.version = "v1.34.3"};
  site.s.members.clear();
  site.run_for(20s);
  CHECK(site.begun["backup prod/c0"] == 0);
  CHECK(plan_in_full(site.s).plan.queries.size() == 1);

  std::vector pods{pod("kube-apiserver", "10.0.0.1", true), pod("etcd", "10.0.0.1", false)};
  const auto answer = [&] { site.s.static_pods.insert_or_assign("prod/c0", read_static_pods(reconcile::PodList{.items = pods})); };
  answer();
  site.run_for(10s);
  CHECK_THAT(site.proof().message.str(), Catch::Contains("no member of its control plane is ready"));

  pods.insert(pods.end(), {pod("etcd", "10.0.0.2", true), pod("etcd", "10.0.0.9", true, false)});
  answer();
  site.s.now += backup_retry;
  site.pass();
  REQUIRE(site.played.named("backup-c0").size() == 1);
  CHECK_THAT(site.played.specs[site.played.named("backup-c0")[0]].dump(),
             Catch::Contains("--endpoints=https://10.0.0.2:2379") && Catch::Contains("etcd:real") && !Catch::Contains("planted"));
  site.run_for(1min);
  CHECK(site.subject().proven);
}
