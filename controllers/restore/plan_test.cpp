// The restore loop and the cluster loop together.
#include "controllers/restore/plan.hpp"

#include <catch2/catch.hpp>

#include "apis/v1alpha1/reasons/backup.hpp"
#include "controllers/backup/testing.hpp"
#include "controllers/cluster/hosted/past/omitted.hpp"
#include "controllers/model/restores.hpp"
#include "controllers/restore/jobs.hpp"

using namespace endstate::restore;
using namespace std::chrono_literals;
namespace api = endstate::v1alpha1;
using api::RestorePhase;

namespace {

struct Rewind {
  endstate::cluster::meta_testing::MetaCluster m = endstate::cluster::meta_testing::running(3);
  api::ClusterRestore restore{.metadata = {.name = "r", .name_space = "prod", .uid = "r1", .creation_timestamp = m.now},
                              .spec = {.cluster_name = "hz-a", .backup = endstate::backup::backup_name(m.now - 1h)}};
  std::vector<reconcile::Ref<api::ClusterRestore>> others;
  endstate::backup::job_testing::PlayedJobs played;
  endstate::backup::StepReport fetched{.kubernetes_version = "v1.33.1"};
  std::string failing;                      // a part of the names of Jobs that fail
  std::array<bool, 3> filled{}, swapped{};  // by member
  std::array<std::int64_t, 3> former_revisions{700, 702, 701};
  std::string former_damage;
  std::map<std::string, std::string> refills;  // the specs of those Jobs, and of their source
  std::array<bool, 3> raised{};
  std::size_t nodes_back = 10;
  bool is_gone = false;

  Rewind() {
    for (int i = 0; i < 3; ++i)
      m.facts.volumes.push_back(std::make_shared<reconcile::PersistentVolumeClaim>(
          reconcile::PersistentVolumeClaim{.metadata = {.name = "data-hz-a-etcd-" + std::to_string(i)}}));
  }
  std::int64_t replicas(const std::string& part) const {
    const auto found = m.facts.workloads.find("hz-a-" + part);
    return found == m.facts.workloads.end() ? 0 : endstate::cluster::replicas_in(found->second);
  }
  RestorePhase phase() const { return restore.status.phase; }

  RestoreSnapshot snapshot() {
    auto all = others;
    all.push_back(std::make_shared<api::ClusterRestore>(restore));
    RestoreSnapshot s{.restore = all.back(),
                      .options = {.image = "endstate:1"},
                      .cluster = std::make_shared<api::Cluster>(m.cluster),
                      .running = running_restore(all, m.cluster),
                      .targets = {"default"},
                      .facts = m.facts,
                      .now = m.now};
    s.facts.jobs.insert(s.facts.jobs.end(), played.jobs.begin(), played.jobs.end());
    s.facts.pods.insert(s.facts.pods.end(), played.pods.begin(), played.pods.end());
    for (const auto& job : played.jobs) s.facts.logs["log/" + job->metadata.uid.str() + "/status"] = R"({"hash":1,"revision":500})";
    s.leases.emplace(10, restore.status.data_time);
    std::fill_n(s.leases->begin(), nodes_back, m.now);
    s.leases->push_back(restore.status.data_time - 1h);  // of a node that was dead then
    return s;
  }
  void work_on_volume(const std::string& name) {
    const auto member = static_cast<std::size_t>(name.back() - '0');
    const auto is = [&](const char* work) { return name.find(work) != std::string::npos; };
    if (is("-refill-") || is("-reswap-")) REQUIRE(replicas("etcd") + replicas("apiserver") == 0);
    if (is("-refill-")) refills[name.substr(name.size() - 1)] = played.specs[name].dump();
    if (is("-reswap-")) raised.at(member) = refills.size() == 4;
    if (is("-swap-")) REQUIRE(replicas("etcd") + replicas("apiserver") == 0);
    if (is("-fill-")) filled.at(member) = true;
    if (is("-swap-") && !is("-back-")) REQUIRE(filled == std::array{true, true, true});
    if (is("-swap-")) swapped.at(member) = !is("-back-");
    if (is("-clean-")) filled.at(member) = false;
  }
  void play_jobs() {
    for (const auto& name : played.named("restore-")) {
      if (!played.pod(name).status.phase.empty()) continue;
      REQUIRE(std::ranges::count_if(played.specs[name]["volumes"], [](const auto& v) { return v.contains("persistentVolumeClaim"); }) <= 1);
      if (!failing.empty() && name.find(failing) != std::string::npos) {
        played.end(name, "step", {.error = "it is broken"}, m.now);
      } else if (name.ends_with("source")) {
        if (name.ends_with("former-source")) refills["source"] = played.specs[name].dump();
        played.report(name, "fetch", fetched);
        played.pod(name).status.container_statuses = {{.ready = true}};
        played.pod(name).status.phase = "Running";
      } else {
        work_on_volume(name);
        played.end(name, "swap-back", {.note = former_damage, .revision = former_revisions.at(static_cast<std::size_t>(name.back() - '0'))},
                   m.now);
      }
    }
  }
  // The operator dies after `limit` actions of each loop.
  void step(std::size_t limit = 1000) {
    if (!is_gone) {
      const auto out = plan_in_full(snapshot());
      REQUIRE(reconcile::find_violation(out.status) == "");
      for (std::size_t i = 0; i < std::min(limit, out.plan.actions.size()); ++i) {
        const auto& a = out.plan.actions[i];
        if (a.kind == &reconcile::kind_of<reconcile::Job>)
          played.write(a, m.now);
        else
          is_gone = !std::exchange(restore.metadata.finalizers, {restore_finalizer}).empty();
      }
      if (out.plan.actions.size() < limit) restore.status = out.status;
    }
    m.facts.restore = is_gone ? nullptr : snapshot().running;
    m.pass(limit);
    m.tick();
    play_jobs();
    if (replicas("etcd") > 0) REQUIRE((swapped[0] == swapped[1] && swapped[1] == swapped[2]));
    if (replicas("etcd") > 0) REQUIRE((raised[0] == raised[1] && raised[1] == raised[2]));
  }
  void run(int steps = 40) {
    for (int i = 0; i < steps; ++i) step();
  }
  void run_to(RestorePhase wanted) {
    for (int i = 0; i < 60 && (phase() != wanted || restore.status.conditions.empty()); ++i) step();
    REQUIRE(phase() == wanted);
  }
  bool runs() const { return m.is("Ready", api::ConditionStatus::true_) && replicas("scheduler") == 3 && m.idle(); }
};

constexpr std::array all_members{true, true, true}, no_member{false, false, false};

}  // namespace

TEST_CASE("a restore ends, wherever the operator dies, and keeps the former data for a day", "[restore]") {
  Rewind r;
  const auto templates = r.m.facts.workloads.at("hz-a-apiserver").spec;
  auto seed = GENERATE(1U, 2U, 3U, 4U);
  for (int i = 0; i < 60; ++i) r.step((seed = seed * 1'103'515'245U + 12'345U) >> 29U);
  r.run();
  CHECK(r.phase() == RestorePhase::succeeded);
  CHECK(r.swapped == all_members);
  CHECK(r.filled == all_members);
  CHECK(r.played.jobs.empty());
  CHECK(r.runs());
  CHECK(r.m.facts.workloads.at("hz-a-apiserver").spec == templates);
  CHECK(std::set(r.m.operations.begin(), r.m.operations.end()) == std::set<std::string>{"ControlPlaneRollback"});
  r.m.now += 24h;
  r.run(5);
  CHECK(r.filled == no_member);
  CHECK(r.restore.status.cleaned == true);
}

TEST_CASE("all members start at one revision, which is the present time", "[restore]") {
  Rewind r;
  r.run_to(RestorePhase::filling);
  const auto revision = r.restore.status.revision;
  CHECK(revision == (r.m.now - 5s).time_since_epoch().count());
  r.step();
  REQUIRE(r.played.named("-fill-").size() == 3);
  for (const auto& name : r.played.named("-fill-"))
    CHECK_THAT(r.played.specs[name].dump(), Catch::Contains("--bump-revision=" + std::to_string(revision - 500)));
}

TEST_CASE("a deletion before the release gives the cluster its data back", "[restore]") {
  Rewind r;
  const auto when = GENERATE(RestorePhase::checking, RestorePhase::filling, RestorePhase::stopping, RestorePhase::swapping,
                             RestorePhase::starting, RestorePhase::awaiting_nodes, RestorePhase::releasing, RestorePhase::succeeded);
  r.run_to(when);
  if (when == RestorePhase::swapping) r.step(1);  // one member only
  r.restore.metadata.deletion_timestamp = r.m.now;
  r.run();
  CHECK(r.is_gone);
  CHECK(r.swapped == (when >= RestorePhase::releasing ? all_members : no_member));
  CHECK(r.raised == (when == RestorePhase::starting || when == RestorePhase::awaiting_nodes ? all_members : no_member));
  CHECK(r.filled == no_member);
  CHECK(r.played.jobs.empty());
  CHECK(r.runs());
}

TEST_CASE("after clients have seen the restored data, the former data of the newest member gets a higher revision", "[restore]") {
  Rewind r;
  r.nodes_back = 0;
  r.run_to(RestorePhase::awaiting_nodes);
  const auto seen = r.restore.status.revision;
  r.restore.metadata.deletion_timestamp = r.m.now;
  SECTION("wherever the operator dies") {
    auto seed = GENERATE(1U, 2U, 3U);
    for (int i = 0; i < 60; ++i) r.step((seed = seed * 1'103'515'245U + 12'345U) >> 29U);
    r.run();
    CHECK(r.raised == all_members);
    CHECK(r.restore.status.revision > seen);
    CHECK_THAT(r.refills["source"], Catch::Contains("data-hz-a-etcd-1"));
    for (const char* member : {"0", "1", "2"})
      CHECK_THAT(r.refills[member], Catch::Contains("--bump-revision=" + std::to_string(r.restore.status.revision - 702)));
  }
  SECTION("unless no member had any") {
    r.former_revisions = {};
    r.run();
    CHECK(r.refills.empty());
  }
  SECTION("a revision that can't be read calls a person") {
    r.former_revisions = {};
    r.former_damage = "it is cut";
    r.run();
    CHECK(r.phase() == RestorePhase::swapping_back);
    CHECK_THAT(r.restore.status.message.str(), Catch::Contains("unknown: it is cut") && Catch::Contains("keep-revision"));
    r.restore.metadata.annotations.set(api::annotation::keep_revision, "true");
    r.run();
  }
  SECTION("or a person does without") {
    r.failing = "refill-2";
    r.run();
    CHECK_THAT(r.restore.status.message.str(), Catch::Contains("it is broken") && Catch::Contains("keep-revision"));
    r.restore.metadata.annotations.set(api::annotation::keep_revision, "true");
    r.run();
    CHECK(r.raised == no_member);
  }
  CHECK(r.is_gone);
  CHECK(r.runs());
}

TEST_CASE("a restore that can't work stops nothing, and says why", "[restore]") {
  Rewind r;
  std::string expected = "it is broken";
  switch (GENERATE(range(0, 8))) {
    case 0: r.failing = "source"; break;
    case 1: r.failing = "fill-2"; break;
    case 2: r.fetched.kubernetes_version = "v1.34.0", expected = "Kubernetes 1.34 has written"; break;
    case 3: r.fetched.kubernetes_version = "v1.31.9", expected = "Kubernetes 1.31 has written"; break;
    case 4: r.restore.spec.target_name = "other", expected = "no BackupTarget other"; break;
    case 5: r.restore.spec = {.cluster_name = "hz-a", .snapshot = "snapshot-9"}, expected = "has no snapshot-9"; break;
    case 6: r.m.facts.volumes.pop_back(), expected = "data-hz-a-etcd-2 doesn't exist"; break;
    default:
      r.others = {std::make_shared<api::ClusterRestore>(
          api::ClusterRestore{.metadata = {.name = "first", .name_space = "prod"}, .spec = r.restore.spec})};
      expected = "first is restoring";
  }
  r.run(10);
  r.m.now += phase_patience;
  r.run(10);
  CHECK(r.phase() == RestorePhase::failed);
  CHECK_THAT(r.restore.status.message.str(), Catch::Contains(expected));
  CHECK(r.m.operations.empty());
  CHECK(r.filled == no_member);
}

TEST_CASE("a restore fails if etcd grows after its members were counted", "[restore]") {
  Rewind r;
  r.run_to(RestorePhase::filling);
  r.m.cluster.status.control_plane.etcd->replicas = 5;
  r.step();
  CHECK(r.phase() == RestorePhase::failed);
  CHECK(r.swapped == no_member);
}

TEST_CASE("the controller manager waits for nine of ten nodes, or for a person", "[restore]") {
  Rewind r;
  r.nodes_back = 8;
  r.run();
  r.m.now += phase_patience;
  r.run(2);
  CHECK(r.phase() == RestorePhase::awaiting_nodes);
  CHECK_THAT(r.restore.status.message.str(), Catch::StartsWith("8 of 10 nodes"));
  CHECK(reconcile::find_condition(r.restore.status.conditions, "Stalled")->reason == api::reason::restore_stuck);
  CHECK(r.replicas("controller-manager") == 0);
  CHECK(r.replicas("apiserver") == 3);
  if (GENERATE(true, false))
    r.nodes_back = 9;
  else
    r.restore.metadata.annotations.set(api::annotation::confirm_nodes, "true");
  r.run();
  CHECK(r.runs());
}

TEST_CASE("nothing is swapped while the Cluster is paused or a member still runs, and a swap that fails is repeated", "[restore]") {
  Rewind r;
  r.m.cluster.metadata.annotations.set(api::annotation::paused, "");
  r.run(15);
  CHECK(r.restore.status.message == "the Cluster is paused");
  CHECK(r.replicas("etcd") == 3);
  r.m.cluster.metadata.annotations.erase(api::annotation::paused);
  r.played.pods.push_back(
      std::make_shared<reconcile::Pod>(reconcile::Pod{.metadata = {.name = "late", .labels = {{api::label::component, "etcd"}}}}));
  r.run(15);
  CHECK(r.restore.status.message == "the pod late hasn't ended yet");
  std::erase_if(r.played.pods, [](const auto& pod) { return pod->metadata.name == "late"; });
  r.failing = "swap-1";
  r.run(15);
  CHECK(r.phase() == RestorePhase::swapping);
  r.failing.clear();
  r.run();
  CHECK(r.phase() == RestorePhase::succeeded);
}

TEST_CASE("a Cluster that is deleted while it is stopped gets its control plane back first", "[restore]") {
  Rewind r;
  r.run_to(RestorePhase::swapping);
  r.m.cluster.metadata.deletion_timestamp = r.m.now;
  r.run_to(RestorePhase::releasing);
  CHECK(r.m.why("Deleting") == api::reason::restoring);
  CHECK(r.replicas("apiserver") == 3);
  r.run();
  CHECK(r.m.gone);
  CHECK(r.restore.status.cleaned == true);
}
