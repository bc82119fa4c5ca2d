// Tests the members of etcd with a simulation of its own rules: which member may start without data, which one is a voter, and what
// `etcdctl member` does. The operator may die between any two actions.
#include "controllers/cluster/etcd/members.hpp"

#include <algorithm>
#include <array>
#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>
#include <set>
#include <sstream>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/etcd.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/cluster/etcd/reports.hpp"
#include "controllers/cluster/etcd/space.hpp"
#include "controllers/cluster/hosted/testing.hpp"
#include "reconcile/sim/seeds.hpp"
#include "reconcile/sim/sim_trace.hpp"

using namespace endstate::cluster;
using namespace std::chrono_literals;
using nlohmann::json;
using reconcile::Action, reconcile::Job, reconcile::Pod, reconcile::Verb;
namespace api = endstate::v1alpha1;

namespace {

struct Entry {
  std::string id, name, url;
  bool learner = false;
};

reconcile::ContainerStatus etcd_container() {
  return {.name = "etcd",
          .image = {},
          .image_id = {},
          .container_id = {},
          .ready = {},
          .started = {},
          .restart_count = {},
          .state = {},
          .last_state = {}};
}

struct Etcd {
  Site site;
  HostedFacts facts;
  std::optional<api::EtcdStatus> status;
  bool created = true, busy = false, refused = false, patient = true;
  WallTime now = std::chrono::sys_days(std::chrono::year(2026) / 3 / 1);
  std::vector<Entry> entries;
  std::vector<bool> data, dead;                          // per member; dead: its pod is missing
  std::vector<std::int64_t> bytes, used;                 // of the members' databases
  std::int64_t live = 0, quota = std::int64_t{8} << 30;  // live: the size of the objects; `used` includes their history
  std::size_t leader = 0;
  std::string alarm;                // in etcd's form
  bool led = false;                 // whether a leader was defragmented
  std::set<std::string> failing;    // Jobs that fail without doing anything
  std::set<std::string> half_done;  // Jobs that fail after they have done their work, or the first part of it
  std::array<int, 5> next_try{}, crashes{};
  int ids = 0, jobs = 0, rounds = 0;
  std::int64_t compacted = 0;
  std::shared_ptr<reconcile::SimTrace> sent = std::make_shared<reconcile::SimTrace>(0);  // of this world and its copies
  bool rejoined = false;  // whether a voter started without its data, so that it has forgotten its votes
  std::vector<std::string> done;
  std::map<std::string, json> bodies;  // of Jobs, by uid
  std::map<std::string, std::string> logs;

  WallTime wipe_since{};
  bool are_learners_ready = false;  // as before etcd 3.5.18
  bool allows_evictions = true;

  explicit Etcd(std::int64_t members = 3) {
    site.name = "hz-a";
    site.name_space = "prod";
    site.uid = "u1";
    site.members = members;
    for (std::int64_t i = 0; i < members; ++i) {
      site.member_addresses.push_back("10.96.0." + std::to_string(i));
      entries.push_back({new_id(), site.member(i), site.peer_url(i)});
      auto pod = std::make_shared<Pod>();
      pod->metadata.name = site.member(i);
      pod->metadata.name_space = "prod";
      pod->metadata.uid = site.member(i);
      facts.pods.push_back(pod);
    }
    data.assign(static_cast<std::size_t>(members), true);
    dead.assign(static_cast<std::size_t>(members), false);
    bytes.assign(static_cast<std::size_t>(members), 1 << 20);
    used = bytes;
    tick();
  }
  // The pods of further members exist, and are counted as joining.
  void grow_to(std::int64_t members) {
    for (auto i = site.members; i < members; ++i) {
      site.member_addresses.push_back("10.96.0." + std::to_string(i));
      auto pod = std::make_shared<Pod>();
      pod->metadata.name = pod->metadata.uid = site.member(i);
      pod->metadata.name_space = "prod";
      facts.pods.insert(facts.pods.begin() + i, pod);
      data.push_back(false);
      dead.push_back(false);
      bytes.push_back(1 << 20);
    }
    used = bytes;
    site.joining = members - site.members;
    site.members = members;
    tick();
  }
  std::string new_id() { return "a" + std::to_string(++ids); }
  Entry* entry(std::size_t i) {
    for (auto& e : entries)
      if (e.url == site.peer_url(static_cast<std::int64_t>(i))) return &e;
    return nullptr;
  }
  std::size_t voters() const {
    return static_cast<std::size_t>(std::count_if(entries.begin(), entries.end(), [](const auto& e) { return !e.learner; }));
  }
  std::size_t serving() {
    std::size_t n = 0;
    for (std::size_t i = 0; i < data.size(); ++i) n += data[i] && !dead[i] && entry(i) && !entry(i)->learner;
    return n;
  }
  bool has_quorum() { return serving() > voters() / 2; }

  // ---- pods ----
  Pod& pod(std::size_t i) {
    auto copy = std::make_shared<Pod>(*facts.pods[i]);
    auto* out = copy.get();
    facts.pods[i] = std::move(copy);
    return *out;
  }
  void crash(std::size_t i, const std::string& why) {
    auto c = etcd_container();
    c.state.waiting = reconcile::Waiting{.reason = "CrashLoopBackOff", .message = {}};
    c.restart_count = crashes[i];
    c.last_state.terminated = reconcile::Terminated{.exit_code = 1, .reason = "Error", .message = why, .finished_at = now};
    pod(i).status.container_statuses = {c};
  }
  void begin(std::size_t i) {
    auto& p = pod(i);
    const auto annotation = std::string(p.metadata.annotations.get(api::annotation::initial_cluster));
    const auto name = site.member(static_cast<std::int64_t>(i));
    if (("," + annotation).find("," + name + "=") == std::string::npos)
      return crash(i, R"({"level":"fatal","msg":"discovery failed","error":"couldn't find local name \")" + name +
                          "\\\" in the initial cluster configuration\"}");
    std::size_t named = 1, matching = 0;
    named += static_cast<std::size_t>(std::count(annotation.begin(), annotation.end(), ','));
    for (const auto& e : entries) matching += (annotation + ",").find("=" + e.url + ",") != std::string::npos;
    if (p.metadata.annotations.get(api::annotation::initial_cluster_state) != "existing" || named != entries.size() ||
        matching != entries.size())
      return crash(i, "error validating peerURLs: member count is unequal");
    auto* e = entry(i);
    if (!e->name.empty() && !e->learner) rejoined = true;
    e->name = name;
    data[i] = true;
  }
  void play_pods() {
    for (std::size_t i = 0; i < data.size(); ++i) {
      const bool was = data[i];
      // The kubelet's backoff: 10 s, 20 s, ... 5 minutes.
      if (!data[i] && !dead[i] && rounds >= next_try[i]) {
        begin(i);
        next_try[i] = rounds + std::min(2 << std::min(crashes[i]++, 5), 60);
      }
      if (!data[i] && was == data[i]) {
        pod(i).status.conditions.clear();
        continue;
      }
      auto& p = pod(i);
      const bool up = !dead[i] && entry(i) && (!entry(i)->learner || are_learners_ready);
      p.status.conditions.clear();
      if (up && has_quorum())
        p.status.conditions = {
            {.type = "Ready", .status = reconcile::ConditionStatus::true_, .reason = {}, .message = {}, .last_transition_time = {}}};
      const bool running = !p.status.container_statuses.empty() && p.status.container_statuses[0].state.running;
      if (running || dead[i]) continue;
      auto c = etcd_container();
      c.state.running = reconcile::Running{now};
      p.status.container_statuses = {c};
    }
  }
  void lose(std::size_t i) {
    data[i] = false;
    next_try[i] = rounds;
    crashes[i] = 0;
    pod(i).status.container_statuses.clear();
    pod(i).status.conditions.clear();
    pod(i).metadata.annotations = {};
  }

  // ---- Jobs ----
  bool carry_out(const std::vector<std::string>& command) {
    const auto at = std::find(command.begin(), command.end(), "member");
    if (!has_quorum()) return false;
    const auto does = [&](const char* word) { return std::find(command.begin(), command.end(), word) != command.end(); };
    CHECK(does("--dial-timeout=30s"));
    CHECK(std::count_if(command.begin(), command.end(), [](const auto& word) { return word.starts_with("--command-timeout="); }) == 1);
    if (does("defrag")) {
      for (std::size_t i = 0; i < data.size(); ++i)
        if (command[1] == "--endpoints=" + site.client_url(static_cast<std::int64_t>(i))) {
          bytes[i] = used[i];
          led = led || (i == leader && data.size() > 1);
        }
      return true;
    }
    if (does("compaction")) {
      compacted = std::stoll(command[command.size() - 2]);
      if (live > 0) used.assign(used.size(), live);
    }
    if (does("disarm")) alarm = std::any_of(bytes.begin(), bytes.end(), [&](auto b) { return b >= quota; }) ? alarm : "";
    if (does("move-leader"))
      for (std::size_t i = 0; i < data.size(); ++i)
        if (member_id(i) == command.back()) leader = i;
    if (at == command.end()) return true;
    const auto verb = at[1];
    if (verb == "remove") return std::erase_if(entries, [&](const auto& e) { return e.id == at[2]; }) == 1;
    if (verb == "add") {
      const auto url = command.back().substr(std::string("--peer-urls=").size());
      for (const auto& e : entries)
        if (e.url == url || e.learner) return false;  // etcd has one learner at a time
      if (serving() < voters()) return false;         // and its older versions refuse a member while another is down
      entries.push_back({new_id(), "", url, true});
      return true;
    }
    if (verb == "promote")
      for (auto& e : entries)
        if (e.id == at[2]) return !e.name.empty() && std::exchange(e.learner, false);
    return verb == "list";
  }
  std::string list() const {
    json out{{"header", json::object()}, {"members", json::array()}};
    for (const auto& e : entries) {
      json m{{"ID", std::stoull(e.id, nullptr, 16)}, {"name", e.name}, {"peerURLs", {e.url}}};
      if (e.learner) m["isLearner"] = true;
      out["members"].push_back(m);
    }
    return "a warning\n" + out.dump() + "\n";
  }
  static std::uint64_t number(std::size_t i) { return 9000000000000000000u + i; }  // not exactly representable as a double
  static std::string member_id(std::size_t i) {
    std::ostringstream out;
    out << std::hex << number(i);
    return out.str();
  }
  std::string sizes() const {
    auto out = json::array();
    for (std::size_t i = 0; i < data.size(); ++i) {
      json report{{"header", {{"member_id", number(i)}, {"revision", 70 + i}}},
                  {"version", "3.6.4"},
                  {"dbSize", bytes[i]},
                  {"dbSizeInUse", used[i]},
                  {"dbSizeQuota", quota},
                  {"leader", number(leader)}};
      if (!alarm.empty()) report["errors"] = {"memberID:" + std::to_string(number(1)) + " alarm:" + alarm + " "};
      out.push_back({{"Endpoint", site.client_url(static_cast<std::int64_t>(i))}, {"Status", report}});
    }
    return out.dump() + "\n";
  }
  void play_jobs() {
    for (auto& j : facts.jobs) {
      if (!j->status.conditions.empty()) continue;
      const auto& spec = bodies[j->metadata.uid.str()]["spec"]["template"]["spec"];
      bool good = !failing.contains(j->metadata.name.str());
      for (const auto& c : spec.value("initContainers", json::array())) good = good && carry_out(c["command"]);
      for (const auto& c : spec["containers"]) good = good && carry_out(c["command"]);
      if (half_done.contains(j->metadata.name.str())) good = false;
      auto ended = std::make_shared<Job>(*j);
      ended->status.conditions.push_back({.type = good ? "Complete" : "Failed",
                                          .status = reconcile::ConditionStatus::true_,
                                          .reason = {},
                                          .message = "it went wrong",
                                          .last_transition_time = now,
                                          .observed_generation = {}});
      const auto uid = j->metadata.uid.str();
      if (good) logs["log/" + uid + "/list"] = list(), logs["log/" + uid + "/status"] = sizes();
      j = ended;
    }
  }
  void write(const Action& a) {
    sent->add(a);
    if (a.get<reconcile::write::Evict>()) {
      const auto i = static_cast<std::size_t>(a.name.str().back() - '0');
      REQUIRE((a.guarded && !data[i] && !dead[i] && !facts.pods[i]->metadata.annotations.has(api::annotation::initial_cluster)));
      if (allows_evictions) lose(i);
      return;
    }
    if (a.kind == &reconcile::kind_of<Pod>) {
      REQUIRE(a.verb() == Verb::merge_patch);  // no member's pod is ever deleted, least of all by force: its node may only be out of reach
      auto& p = pod(static_cast<std::size_t>(a.name.str().back() - '0'));
      const auto patch = json::parse(encode_body(a));
      for (const auto& [key, value] : patch["metadata"]["annotations"].items())
        if (value.is_null())
          p.metadata.annotations.erase(key);
        else
          p.metadata.annotations.set(key, value.get<std::string>());
      return;
    }
    if (a.verb() == Verb::remove) {
      std::erase_if(facts.jobs, [&](const auto& j) { return j->metadata.name == a.name; });
      return;
    }
    const auto body = json::parse(encode_body(a));
    auto job = std::make_shared<Job>();
    job->metadata.name = a.name;
    job->metadata.uid = "job-" + std::to_string(++jobs);
    job->metadata.creation_timestamp = now;
    for (const auto& [k, v] : body["metadata"]["annotations"].items()) job->metadata.annotations.set(k, v.get<std::string>());
    bodies[job->metadata.uid.str()] = body;
    auto pod = std::make_shared<Pod>();
    pod->metadata.name = job->metadata.uid;
    pod->metadata.owner_references = {{.api_version = {},
                                       .kind = "Job",
                                       .name = job->metadata.name,
                                       .uid = job->metadata.uid,
                                       .controller = true,
                                       .block_owner_deletion = {}}};
    facts.pods.push_back(pod);
    facts.jobs.push_back(job);
    done.push_back(std::string(body["metadata"]["annotations"]["endstate.dev/etcd-operation"]));
  }

  MembersPlan plan() const {
    return plan_members({.site = site,
                         .facts = facts,
                         .before = status,
                         .image = "r/etcd:3.6.4",
                         .created = created,
                         .busy = busy,
                         .patient = patient,
                         .now = now,
                         .wipe_since = wipe_since});
  }
  MembersPlan pass(std::size_t limit = 1000) {
    auto p = plan();
    std::size_t n = 0;
    for (const auto& a : p.actions) {
      if (a.guarded) REQUIRE_FALSE(p.permit.empty());
      if (n++ < limit && !(a.guarded && refused)) write(a);
    }
    std::map<std::string, std::string, std::less<>> answers;
    for (const auto& q : p.queries)
      if (logs.contains(q.id)) answers[q.id] = logs[q.id];
    facts.logs = std::move(answers);
    if (n <= limit && p.has_joined) --site.joining;
    if (n <= limit && !p.members.empty()) {
      if (!status) status.emplace();
      status->members = p.members;
      status->members_time = p.members_time;
    }
    return p;
  }
  void tick(std::chrono::seconds by = 5s) {
    now += by;
    ++rounds;
    play_jobs();
    play_pods();
  }
  void settle(int n = 40) {
    for (int i = 0; i < n; ++i) pass(), tick();
  }
  std::string story() {
    std::string out = list();
    for (std::size_t i = 0; i < data.size(); ++i) out += data[i] ? " +" : " -";
    for (auto i = done.size() < 12 ? 0 : done.size() - 12; i < done.size(); ++i) out += "; " + done[i];
    return out;
  }
  bool whole() {
    return std::all_of(data.begin(), data.end(), [](bool d) { return d; }) && voters() == data.size() && entries.size() == data.size() &&
           has_quorum() && std::none_of(facts.pods.begin(), facts.pods.end(), [](const auto& p) {
             return p->metadata.annotations.has(api::annotation::initial_cluster);
           });
  }
};

}  // namespace

TEST_CASE("members may start without data only while the cluster is being created", "[hosted][etcd]") {
  Etcd e;
  e.created = false;
  for (std::size_t i = 0; i < 3; ++i) e.pod(i).status.conditions.clear();
  const auto p = e.pass();
  CHECK(p.actions.size() == 3);
  CHECK(p.permit.empty());
  CHECK(e.facts.pods[1]->metadata.annotations.get(api::annotation::initial_cluster_state) == "new");
  CHECK(e.facts.pods[1]
            ->metadata.annotations.get(api::annotation::initial_cluster)
            .find("hz-a-etcd-2=https://hz-a-etcd-2.hz-a-etcd.prod.svc:2380") != std::string::npos);
  e.tick();
  e.created = true;
  e.pass();
  CHECK(e.whole());
}

TEST_CASE("a member that lost its data is removed, added as a learner, allowed to start, and promoted", "[hosted][etcd]") {
  Etcd e(GENERATE(3, 5));
  e.settle(3);
  const auto old = e.entry(1)->id;
  e.done.clear();
  e.lose(1);
  e.tick(), e.tick(), e.tick();
  const auto first = e.pass();
  CHECK(first.permit.empty());  // listing the members needs no permit
  CHECK(first.progress.find("hz-a-etcd-1 lost its data") != std::string::npos);
  e.settle(80);
  CHECK(e.whole());
  CHECK_FALSE(e.rejoined);
  CHECK(e.entry(1)->id != old);
  CHECK(e.done[0] == "list hz-a-etcd-1");
  CHECK(e.done[1] == "replace hz-a-etcd-1");
  CHECK(e.done.back() == "promote hz-a-etcd-1");
  CHECK(e.plan().progress.empty());
  CHECK_FALSE(e.plan().problem);
}

TEST_CASE("members with unknown problems, and too many lost members, aren't replaced", "[hosted][etcd]") {
  Etcd e;
  e.settle(3);
  e.done.clear();
  SECTION("a member is missing") {
    e.dead[1] = true;
    e.settle();
    CHECK(std::all_of(e.done.begin(), e.done.end(), [](const auto& d) { return d == "list hz-a-etcd-1"; }));
    CHECK(e.entries.size() == 3);
  }
  SECTION("the node of a member is lost: its pod stays, although Kubernetes has marked it as deleted") {
    e.dead[1] = true;
    e.pod(1).metadata.deletion_timestamp = e.now;
    e.settle();
    CHECK(e.entries.size() == 3);
    CHECK(e.has_quorum());
  }
  SECTION("a member ends for another reason") {
    e.data[1] = false;  // but it doesn't report that
    e.crash(1, "panic: wal: crc mismatch");
    for (int i = 0; i < 10; ++i) e.pass(), e.now += 5s;
    CHECK(e.done.empty());
  }
  SECTION("two of three lost their data: none is removed, and the problem is reported") {
    e.lose(0), e.lose(1);
    e.settle();
    CHECK(e.done.empty());
    REQUIRE(e.plan().problem);
    CHECK(e.plan().problem->reason == api::reason::etcd_data_lost);
    CHECK(e.plan().problem->serious);
  }
  SECTION("without a permit nothing is changed, and the other members work") {
    e.refused = true;
    e.lose(2);
    e.settle();
    CHECK(std::all_of(e.done.begin(), e.done.end(), [](const auto& d) { return d == "list hz-a-etcd-2"; }));
    CHECK(e.entries.size() == 3);
    CHECK(e.has_quorum());
    e.refused = false;
    e.settle(150);
    CHECK(e.whole());
  }
}

TEST_CASE("pods that were never ready aren't reported as having lost their data", "[hosted][etcd]") {
  Etcd e;
  for (std::size_t i = 0; i < 3; ++i) {
    e.dead[i] = true;
    e.pod(i).status = {};
    e.pod(i).metadata.annotations.set(api::annotation::initial_cluster, "x");
  }
  CHECK_FALSE(e.plan().problem);
  e.pass();
  CHECK_FALSE(e.facts.pods[0]->metadata.annotations.has(api::annotation::initial_cluster));
}

TEST_CASE("the only member doesn't start without its data", "[hosted][etcd]") {
  Etcd e(1);
  e.lose(0);
  e.settle();
  CHECK_FALSE(e.data[0]);
  REQUIRE(e.plan().problem);
  CHECK(e.plan().problem->reason == api::reason::etcd_data_lost);
}

TEST_CASE("a failed Job is reported and retried", "[hosted][etcd]") {
  Etcd e;
  e.settle(3);
  e.lose(1);
  e.failing.insert("hz-a-etcd-replace");
  e.settle(20);
  REQUIRE(e.plan().problem);
  CHECK(e.plan().problem->reason == api::reason::etcd_member_lost);
  CHECK_FALSE(e.plan().problem->serious);
  CHECK(e.has_quorum());
  e.failing.clear();
  e.settle(150);
  CHECK(e.whole());
}

TEST_CASE("after a Job that did its work but failed, the next step is based on the current members", "[hosted][etcd]") {
  Etcd e;
  e.settle(3);
  e.lose(1);
  e.half_done.insert("hz-a-etcd-replace");  // the member is removed and added, but the list that follows fails
  e.settle(150);
  CHECK(e.has_quorum());
  CHECK(e.whole());
}

TEST_CASE("a learner is promoted even if its replacement was interrupted for an hour", "[hosted][etcd]") {
  Etcd e;
  e.settle(3);
  e.lose(1);
  for (int i = 0; i < 100 && !e.data[1]; ++i) e.pass(), e.tick();
  REQUIRE(e.entry(1)->learner);
  e.tick(1h);     // e.g. the Cluster was paused
  e.busy = true;  // as always while a member isn't ready
  e.settle();
  CHECK(e.whole());
}

TEST_CASE("etcd grows by one learner after the other, and keeps its quorum, wherever the operator dies", "[hosted][etcd]") {
  const auto [from, to] = GENERATE(table<std::int64_t, std::int64_t>({{1, 3}, {1, 5}, {3, 5}}));
  const bool are_learners_ready = GENERATE(false, true);
  for (int dies_in = 0; dies_in < 30; ++dies_in) {
    Etcd e(from);
    e.are_learners_ready = are_learners_ready;
    e.grow_to(to);
    for (int round = 0; round < 200 && e.site.joining > 0; ++round) {
      const auto plan = e.pass(round == dies_in ? 0 : 1000);
      REQUIRE_FALSE(plan.problem);
      REQUIRE(plan.progress.empty());
      REQUIRE(std::cmp_less_equal(e.site.voters(), e.voters()));
      e.tick();
      REQUIRE(e.has_quorum());
    }
    e.settle(3);
    INFO(e.story());
    REQUIRE((e.site.joining == 0 && e.whole()));
    REQUIRE(std::ranges::none_of(e.done, [](const std::string& step) { return step.starts_with("replace"); }));
  }
}

TEST_CASE("a member that has crashed for long doesn't wait for the kubelet's back-off", "[hosted][etcd]") {
  const bool grows = GENERATE(false, true);
  int slower_without = 0;
  for (int held = 60; held < 120; held += 7) {
    Etcd e(grows ? 1 : 3);
    grows ? e.grow_to(3) : e.lose(1);
    e.refused = true;
    e.settle(held);
    e.refused = false;
    auto without_evictions = e;
    e.settle(grows ? 60 : 30);  // for each member, half of the longest back-off
    INFO(held << ": " << e.story());
    CHECK((e.site.joining == 0 && e.whole()));
    without_evictions.allows_evictions = false;
    without_evictions.settle(grows ? 60 : 30);
    slower_without += without_evictions.whole() ? 0 : 1;
    without_evictions.settle(200);
    CHECK((without_evictions.site.joining == 0 && without_evictions.whole()));
  }
  CHECK(slower_without > 0);
}

TEST_CASE("a member is still being replaced while its evicted pod is away", "[hosted][etcd]") {
  Etcd e;
  e.lose(1);
  e.refused = true;
  e.settle(60);
  e.refused = false;
  e.pass();
  REQUIRE(e.facts.pods[1]->status.container_statuses.empty());
  CHECK(e.plan().progress.contains("hz-a-etcd-1 lost its data"));
}

TEST_CASE("a voter that loses its data while etcd grows is replaced, or reported", "[hosted][etcd]") {
  for (int round = 0; round < 30; ++round) {
    Etcd e(3);
    e.grow_to(5);
    e.settle(round);
    e.lose(1);
    e.settle(300);
    INFO(round << ": " << e.story());
    REQUIRE((e.site.joining == 0 && e.whole() && !e.rejoined));
  }
  Etcd only(1);
  only.grow_to(3);
  only.lose(0);
  only.tick();
  only.settle(10);
  CHECK(only.plan().problem->reason == api::reason::etcd_data_lost);
  CHECK(only.entries.size() == 1);
}

TEST_CASE("a member that can't be added is reported, and joins when it can", "[hosted][etcd]") {
  Etcd e(1);
  e.grow_to(3);
  e.failing = {"hz-a-etcd-add"};
  for (int i = 0; i < 10 && !e.pass().problem; ++i) e.tick();
  REQUIRE(e.plan().problem);
  CHECK(e.plan().problem->reason == api::reason::etcd_member_not_joined);
  e.failing.clear();
  e.settle(200);
  CHECK((e.site.joining == 0 && e.whole()));
}

TEST_CASE("a change of etcd waits until all members are ready, unless it may be what they need", "[hosted][etcd]") {
  constexpr auto spec = R"({"template":{"spec":{"nodeSelector":{"pool":"a"},)"
                        R"("containers":[{"image":"a","resources":{"requests":{"memory":"1Gi"}}}]}}})";
  const std::string image = "/template/spec/containers/0/image", memory = "/template/spec/containers/0/resources/requests/memory",
                    pool = "/template/spec/nodeSelector/pool", no_pods = "/minReadySeconds";
  struct Row {
    std::string what;
    std::int64_t members;
    std::size_t down;  // the number of members that aren't ready
    std::string edit;  // the path in `spec`
    bool waits;
    std::string waiting{}, ended{};  // why the containers of these members don't run
    bool has_node = true, created = true, incomplete = false, removed = false;
  };
  const Row rows[] = {
      {.what = "all are ready", .members = 3, .down = 0, .edit = image, .waits = false},
      {.what = "one of three has failed", .members = 3, .down = 1, .edit = image, .waits = true},
      {.what = "one of five has failed", .members = 5, .down = 1, .edit = image, .waits = true},
      {.what = "there is no quorum that could be lost", .members = 3, .down = 2, .edit = image, .waits = false},
      {.what = "the only one has failed", .members = 1, .down = 1, .edit = image, .waits = false},
      {.what = "no pod is replaced, which can't help", .members = 3, .down = 2, .edit = no_pods, .waits = true},
      {.what = "etcd is being created", .members = 3, .down = 1, .edit = image, .waits = false, .created = false},
      {.what = "the last change broke it", .members = 3, .down = 1, .edit = image, .waits = false, .incomplete = true},
      {.what = "its image is gone", .members = 3, .down = 1, .edit = image, .waits = false, .waiting = "ImagePullBackOff"},
      {.what = "its volume is being attached", .members = 3, .down = 1, .edit = image, .waits = true, .waiting = "ContainerCreating"},
      {.what = "it crashes", .members = 3, .down = 1, .edit = memory, .waits = true, .waiting = "CrashLoopBackOff", .ended = "Error"},
      {.what = "no memory", .members = 3, .down = 1, .edit = memory, .waits = false, .waiting = "CrashLoopBackOff", .ended = "OOMKilled"},
      {.what = "no memory, and its limit goes",
       .members = 3,
       .down = 1,
       .edit = memory,
       .waits = false,
       .waiting = "CrashLoopBackOff",
       .ended = "OOMKilled",
       .removed = true},
      {.what = "it has no node", .members = 3, .down = 1, .edit = image, .waits = true, .has_node = false},
      {.what = "it may find another node", .members = 3, .down = 1, .edit = pool, .waits = false, .has_node = false},
      {.what = "it may find room", .members = 3, .down = 1, .edit = memory, .waits = false, .has_node = false},
      {.what = "its node has failed", .members = 3, .down = 1, .edit = pool, .waits = true}};
  for (const auto& row : rows) {
    INFO(row.what);
    Etcd e(row.members);
    e.site.created = row.created;
    for (std::size_t i = 0; i < row.down; ++i) {
      auto c = etcd_container();
      if (!row.waiting.empty()) c.state.waiting = reconcile::Waiting{.reason = row.waiting, .message = {}};
      if (!row.ended.empty())
        c.last_state.terminated = reconcile::Terminated{.exit_code = 1, .reason = row.ended, .message = {}, .finished_at = e.now};
      auto& pod = e.pod(i);
      pod.status.conditions.clear();
      pod.status.container_statuses = {c};
      pod.spec.node_name = row.has_node ? "n1" : "";
    }
    reconcile::Workload there;
    there.spec.raw = spec;
    there.status.current_revision = "1";
    there.status.update_revision = row.incomplete ? "2" : "1";
    auto edited = json::parse(spec);
    const json::json_pointer at(row.edit);
    if (row.removed)
      edited[at.parent_pointer()].erase(at.back());
    else
      edited[at] = "9";
    ChildObject wanted;
    wanted.spec.raw = edited.dump();
    CHECK(must_wait_for_members(e.site, e.facts, there, wanted) == row.waits);
  }
}

TEST_CASE("repeated data loss and a crashing operator never cost the quorum, nor let a member vote without its data", "[hosted][etcd]") {
  reconcile::for_seeds(40, [&](std::uint64_t seed) {
    Etcd e(seed % 2 == 0 ? 3 : 5);
    Random random(static_cast<unsigned>(seed) * 2654435761u);
    INFO("seed " << seed);
    for (int i = 0; i < 150; ++i) {
      // More than half of the members always keep their data, because otherwise nothing is done (EtcdDataLost).
      if (random(12) == 0) {
        const auto which = random(static_cast<unsigned>(e.data.size()));
        const bool voter = e.entry(which) && !e.entry(which)->learner;
        if (!voter || e.serving() - (e.data[which] ? 1 : 0) > e.data.size() / 2) e.lose(which);
      }
      e.failing.clear();
      if (random(5) == 0) e.failing.insert("hz-a-etcd-" + std::string(random(2) == 0 ? "replace" : "promote"));
      e.refused = random(6) == 0;
      e.pass(random(3) == 0 ? 1000 : random(3));
      e.tick();
      REQUIRE(e.has_quorum());
      REQUIRE_FALSE(e.rejoined);
    }
    e.refused = false;
    e.failing.clear();
    e.settle(300);
    UNSCOPED_INFO(e.story());
    CHECK(e.whole());
  });
}

TEST_CASE("sizes are queried on schedule; half-empty members are defragmented once, the leader last", "[hosted][etcd]") {
  Etcd e;
  e.settle(10);
  REQUIRE(e.status);
  REQUIRE(e.status->members.size() == 3);
  CHECK(e.status->members[0].leader == true);
  CHECK_FALSE(e.status->members[1].leader);
  CHECK(e.status->members[2].version == "3.6.4");
  CHECK(e.done == std::vector<std::string>{"status all"});
  e.bytes = {300 << 20, 1 << 20, 300 << 20};
  e.used = {100 << 20, 100, 100 << 20};  // the second one is too small for a defragmentation
  e.done.clear();
  e.now += 3600s;
  SECTION("all succeed") {
    e.settle(20);
    CHECK(e.done == std::vector<std::string>{"status all", "defragment-2 hz-a-etcd-2", "defragment-0 hz-a-etcd-0"});
    CHECK(e.status->members[0].database_bytes == 100 << 20);
    e.done.clear();
    e.used = {1, 1, 1};  // they are defragmented again only after the next survey
    e.settle(20);
    CHECK(e.done.empty());
  }
  SECTION("one fails: the other one is defragmented, and the failed one is retried only after the next survey") {
    e.failing.insert("hz-a-etcd-defragment-2");
    e.settle(40);
    CHECK(e.done == std::vector<std::string>{"status all", "defragment-2 hz-a-etcd-2", "defragment-0 hz-a-etcd-0"});
  }
  SECTION("another operation is running") {
    e.busy = true;
    e.settle(20);
    CHECK(e.done.empty());
  }
}

namespace {

// Returns an etcd that uses 990 of 1000 MiB of its quota, most of it for history.
Etcd full(std::int64_t members = 3) {
  Etcd e(members);
  e.settle(10);
  e.quota = 1000 << 20;
  e.live = 300 << 20;
  e.bytes.assign(e.bytes.size(), 1000 << 20);
  e.used.assign(e.used.size(), 990 << 20);
  e.alarm = "NOSPACE";
  e.done.clear();
  return e;
}
void lose_lease(Etcd& e) {
  auto pod = std::make_shared<Pod>();
  pod->metadata.labels.set(api::label::component, "scheduler");
  auto c = etcd_container();
  c.last_state.terminated =
      reconcile::Terminated{.exit_code = 1, .reason = "Error", .message = "leaderelection lost", .finished_at = e.now};
  pod->status.container_statuses = {c};
  e.facts.pods.push_back(pod);
}

}  // namespace

TEST_CASE("a full etcd is compacted, defragmented one by one and never as the leader, and takes writes again", "[hosted][etcd]") {
  auto e = full();
  lose_lease(e);  // long before the next survey is due
  e.busy = GENERATE(true, false);
  e.settle(12);
  REQUIRE(e.done.front() == "status all");
  const auto plan = e.plan();
  CHECK(plan.full.find("takes no more writes") != std::string::npos);
  CHECK_FALSE(plan.problem);
  e.settle(40);
  CHECK(e.done == std::vector<std::string>{"status all", "compact-0 all", "status all", "defragment-1 hz-a-etcd-1",
                                           "defragment-2 hz-a-etcd-2", "defragment-0 hz-a-etcd-0", "disarm all"});
  CHECK(e.compacted == 72);  // the revision of the survey
  CHECK(e.alarm.empty());
  CHECK_FALSE(e.led);
  CHECK(e.plan().full.empty());
  CHECK(e.status->members[1].alarms.empty());
}

TEST_CASE("an etcd full of live objects is reported, retried every 10 minutes, and works again after deletions", "[hosted][etcd]") {
  auto e = full(GENERATE(1, 3));
  e.live = 980 << 20;
  e.now += 3600s;
  e.settle(30);
  for (int i = 0; i < 360; ++i) {  // the problem is reported all the time, for half an hour
    const auto p = e.pass();
    REQUIRE(p.problem);
    CHECK(p.problem->reason == api::reason::etcd_full);
    CHECK(p.problem->message.find("980 MiB in use of a quota of 1000 MiB (98%)") != std::string::npos);
    e.tick();
  }
  CHECK(std::count_if(e.done.begin(), e.done.end(), [](const auto& d) { return d.starts_with("compact"); }) == 4);
  CHECK(std::count(e.done.begin(), e.done.end(), "disarm all") == 0);
  e.live = 100 << 20;
  e.settle(200);
  CHECK(e.alarm.empty());
  CHECK_FALSE(e.plan().problem);
}

TEST_CASE("a full etcd works again in the end, despite missing permits and a crashing operator", "[hosted][etcd]") {
  for (unsigned seed = 1; seed <= 10; ++seed) {
    auto e = full();
    e.now += 3600s;
    Random random(seed * 2654435761u);
    INFO("seed " << seed);
    for (int i = 0; i < 100; ++i) {
      e.refused = i < 20 || random(4) == 0;
      e.pass(random(3) == 0 ? 1000 : random(3));
      e.tick();
      if (i < 20) REQUIRE(e.compacted == 0);
    }
    e.refused = false;
    e.settle(300);
    CHECK(e.alarm.empty());
    CHECK_FALSE(e.led);
  }
}

TEST_CASE("after an encryption etcd is compacted at a newer revision, and each member is defragmented once", "[hosted][etcd]") {
  Etcd e;
  e.settle();
  e.done.clear();
  e.wipe_since = e.now;
  CHECK_FALSE(is_wiped(access_to(e.site), e.facts, e.wipe_since));
  e.tick();
  e.settle(60);
  CHECK(e.done == std::vector<std::string>{"status all", "compact-0 all", "defragment-1 hz-a-etcd-1", "defragment-2 hz-a-etcd-2",
                                           "defragment-0 hz-a-etcd-0"});
  CHECK(is_wiped(access_to(e.site), e.facts, e.wipe_since));
  CHECK_FALSE(is_wiped(access_to(e.site), e.facts, e.now));
}

TEST_CASE("the alarm CORRUPT is reported and never disarmed", "[hosted][etcd]") {
  auto e = full();
  e.alarm = "CORRUPT";
  e.now += 3600s;
  e.settle(300);
  CHECK(e.alarm == "CORRUPT");
  CHECK(std::all_of(e.done.begin(), e.done.end(), [](const auto& d) { return d == "status all"; }));
  REQUIRE(e.plan().problem);
  CHECK(e.plan().problem->reason == api::reason::etcd_corrupt);
  CHECK(e.plan().problem->name == "prod/hz-a-etcd-1");
}

TEST_CASE("a database near its quota is defragmented earlier and surveyed more often", "[hosted][etcd]") {
  auto e = full(1);
  e.alarm.clear();
  e.bytes = {900 << 20}, e.used = {700 << 20};  // more than half of it is in use
  e.now += 3600s;
  SECTION("the space is freed") {
    e.settle(10);
    CHECK(e.done == std::vector<std::string>{"status all", "defragment-0 hz-a-etcd-0"});
    e.done.clear();
    e.settle(122);  // 10 minutes
    CHECK(e.done == std::vector<std::string>(2, "status all"));
  }
  SECTION("a large one isn't defragmented if its former liveness probe would kill it") {
    e.quota = std::int64_t{8} << 30;
    e.bytes = {std::int64_t{7} << 30}, e.used = {std::int64_t{2} << 30};
    e.patient = false;
    e.settle(10);
    CHECK(e.done == std::vector<std::string>{"status all"});
  }
}

TEST_CASE("the condition EtcdSpaceLow depends on the space in use in the fullest member", "[hosted][etcd]") {
  struct Row {
    std::int64_t in_use, quota;
    std::vector<reconcile::Text> alarms;
    std::string_view reason;
  };
  const Row rows[] = {{79, 100, {}, api::reason::etcd_space_enough},
                      {80, 100, {}, api::reason::etcd_space_low},
                      {10, 100, {"NOSPACE"}, api::reason::etcd_full},
                      {10, 0, {}, ""}};
  for (const auto& row : rows) {
    api::EtcdMember small{
        .name = "a", .version = {}, .database_bytes = 99, .database_bytes_in_use = 1, .quota_bytes = row.quota, .alarms = {}};
    auto large = small;
    large.database_bytes_in_use = row.in_use;
    large.alarms = row.alarms;
    const auto line = space_line({small, large, small});
    CHECK((line ? line->reason : "") == row.reason);
    if (line) CHECK((line->status == reconcile::ConditionStatus::true_) == (row.reason != api::reason::etcd_space_enough));
  }
  api::Component etcd;
  Site site;
  CHECK(quota_of(site, etcd) == std::int64_t{8} << 30);
  etcd.args = {"--quota-backend-bytes=4000000000"};
  CHECK(quota_of(site, etcd) == 4'000'000'000);
}

// This output is from etcdctl 3.6.16, for three members with a full quota of 16 MiB. Version 3.5 prints the same without dbSizeQuota.
TEST_CASE("sizes, alarms and ids are read from the output of etcdctl", "[hosted][etcd]") {
  Etcd e;
  std::string text =
      R"([{"Endpoint":"0","Status":{"header":{"cluster_id":8081255884901296982,"member_id":7059799375513725458,"revision":12,"raft_term":2},)"
      R"("version":"3.6.16","dbSize":16830464,"leader":6457751258351014977,"raftIndex":21,"raftTerm":2,"raftAppliedIndex":21,)"
      R"("errors":["memberID:3402162624949581042 alarm:NOSPACE "],"dbSizeInUse":14032896,"storageVersion":"3.6.0","dbSizeQuota":16777216,)"
      R"("downgradeInfo":{}}},{"Endpoint":"1","Status":{"header":{"member_id":6457751258351014977,"revision":12},"version":"3.6.16",)"
      R"("dbSize":16834560,"leader":6457751258351014977,"errors":["memberID:3402162624949581042 alarm:NOSPACE "],"dbSizeInUse":14032896}},)"
      R"({"Endpoint":"2","Status":{"header":{"member_id":3402162624949581042,"revision":12},"version":"3.6.16","dbSize":17764352,)"
      R"("leader":6457751258351014977,"errors":["memberID:3402162624949581042 alarm:NOSPACE "],"dbSizeInUse":14032896}}])";
  for (std::int64_t i = 0; i < 3; ++i) {
    const auto endpoint = "\"Endpoint\":\"" + std::to_string(i);
    text.replace(text.find(endpoint), endpoint.size(), "\"Endpoint\":\"" + e.site.client_url(i));
  }
  const auto found = read_status(access_to(e.site), text);
  REQUIRE(found);
  CHECK(found->ids == std::vector<std::string>{"61f97220ab052a12", "599e8a8e09d81441", "2f36e8e1c83af4f2"});
  CHECK(found->revision == 12);
  CHECK(found->members[0].quota_bytes == 16 << 20);
  CHECK(found->members[1].leader == true);
  CHECK(found->members[1].alarms.empty());
  CHECK(found->members[2].alarms == std::vector<reconcile::Text>{"NOSPACE"});
}

TEST_CASE("members are read from the output of etcdctl, and unexpected output is rejected", "[hosted][etcd]") {
  const auto members = read_members(
      "{\"level\":\"warn\"}\n"
      R"({"header":{"cluster_id":"1"},"members":[{"ID":635446211148698228,"name":"m1","peerURLs":["https://x:2380"],"clientURLs":["c"]},)"
      R"({"ID":9035666947260895882,"peerURLs":["https://y:2380"],"clientURLs":null,"isLearner":true}]})"
      "\n");
  REQUIRE(members);
  CHECK(members->at(1).learner);
  CHECK(members->at(0).id == "8d18ef65962d274");
  CHECK(members->at(0).peers == std::vector<std::string>{"https://x:2380"});
  for (const auto* bad : {"", "null", "{}", R"({"header":{},"members":[]})", R"({"header":{},"members":[{"ID":"; rm -rf","peerURLs":[]}]})",
                          R"({"header":{},"members":[{"ID":"5","peerURLs":[]}]})", "Error: context deadline exceeded"})
    CHECK_FALSE(read_members(bad));
  Site site;
  for (const auto* bad : {"", "[]", "[1]", "{}"}) CHECK_FALSE(read_status(access_to(site), bad));
}

TEST_CASE("the replacement of a member that doesn't catch up begins again on a new volume", "[hosted][etcd]") {
  Etcd e;
  auto volume = std::make_shared<reconcile::PersistentVolumeClaim>();
  volume->metadata.name = "data-hz-a-etcd-1";
  volume->metadata.creation_timestamp = e.now;
  e.facts.volumes = {volume};
  e.failing = {"promote", "hz-a-etcd-promote"};
  e.lose(1);
  const auto drops_it = [&] { return std::ranges::count(e.plan().actions, volume->metadata.name, &Action::name) > 0; };
  const auto began = e.now;
  while (!drops_it() && e.now < began + 1h) e.settle(1);
  CHECK(e.now - began >= learner_patience);
  REQUIRE(drops_it());
  CHECK(e.entry(1)->learner);
  volume->metadata.creation_timestamp = e.now;
  CHECK_FALSE(drops_it());
  e.failing.clear();
  e.lose(1);
  e.settle(80);
  CHECK(e.whole());
}
