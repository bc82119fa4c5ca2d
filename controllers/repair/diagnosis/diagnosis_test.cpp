#include "controllers/repair/diagnosis/diagnosis.hpp"

#include <catch2/catch.hpp>

#include "controllers/repair/testing.hpp"

using namespace endstate::repair;
using namespace endstate::repair::testing;
using namespace std::chrono_literals;
using api::Suspect, api::SuspectScope;

namespace {

const WallTime now = epoch + std::chrono::hours(100);

// 1,000 machines in 10 zones of 10 racks, 10 in each rack. Every tenth machine has the revision r2, every seventh another kernel.
std::vector<DiagnosisMember> fleet() {
  std::vector<DiagnosisMember> out;
  for (int i = 0; i < 1000; ++i) {
    const std::string zone = "z" + std::to_string(i / 100);
    out.push_back(
        {.ill = false,
         .since = {},
         .values = {Text(), zone, zone + "/r" + std::to_string(i / 10 % 10), i % 10 == 3 ? "r2" : "r1", i % 7 == 0 ? "6.6" : "6.1", "v1"}});
  }
  return out;
}
void make_ill(std::vector<DiagnosisMember>& members, int first, int count, int step = 1, std::chrono::seconds apart = 1s) {
  for (int i = 0; i < count; ++i) {
    auto& m = members.at(static_cast<std::size_t>(first + i * step));
    m.ill = true;
    m.since = now - 600s + apart * i;
  }
}
std::vector<std::string> names(const Diagnosis& d) {
  std::vector<std::string> out;
  for (const auto& s : d.suspects) out.push_back(std::string(reconcile::name_of(s.scope)) + " " + s.value.str());
  return out;
}
using Names = std::vector<std::string>;

}  // namespace

TEST_CASE("the test of shares finds the widest scope that explains the ill machines, and nothing else", "[repair]") {
  auto members = fleet();
  const auto found = [&] { return names(diagnose(members, {}, now, {})); };
  SECTION("all is well") { CHECK(found() == Names{}); }
  SECTION("two ill machines are no group") {
    make_ill(members, 0, 2);
    CHECK(found() == Names{});
  }
  SECTION("a rack is off") {
    make_ill(members, 120, 10);
    CHECK(found() == Names{"Rack z1/r2"});
  }
  SECTION("half of a rack is enough, less is not") {
    make_ill(members, 120, 5);
    CHECK(found() == Names{"Rack z1/r2"});
    members[120].ill = false;
    CHECK(found() == Names{});
  }
  SECTION("several racks are off: they don't hide each other") {
    members.resize(100);
    for (const int rack : {0, 30, 70}) make_ill(members, rack, 10);  // 22% of the others are ill for each of them
    CHECK(found() == Names{"Rack z0/r0", "Rack z0/r3", "Rack z0/r7"});
  }
  SECTION("a zone is off: its racks aren't named, too") {
    make_ill(members, 300, 100);
    CHECK(found() == Names{"Zone z3"});
  }
  SECTION("a zone is off, and a rack elsewhere") {
    make_ill(members, 300, 100);
    make_ill(members, 700, 10);
    CHECK(found() == Names{"Zone z3", "Rack z7/r0"});
  }
  SECTION("a revision breaks its machines, wherever they are") {
    make_ill(members, 3, 60, 10);
    CHECK(found() == Names{"Revision r2"});
  }
  SECTION("a kernel breaks its machines") {
    make_ill(members, 0, 100, 7);
    CHECK(found() == Names{"Kernel 6.6"});
  }
  SECTION("a version of the agent breaks its machines") {
    for (std::size_t i = 0; i < members.size(); i += 9) members[i].values[5] = "v2";
    make_ill(members, 0, 112, 9);
    CHECK(found() == Names{"Agent v2"});
  }
  SECTION("more than a third is the whole cluster") {
    make_ill(members, 0, 334, 2);
    CHECK(found() == Names{"Cluster "});
  }
  SECTION("nearly everything is off: its racks aren't named, too") {
    make_ill(members, 0, 990, 1, 0s);
    CHECK(found() == Names{"Cluster "});
  }
  SECTION("a tenth at once with nothing in common is no group") {
    make_ill(members, 5, 100, 10);  // one in each rack; the agent's version is that of all
    CHECK(found() == Names{});
  }
  SECTION("machines of a rack that broke one after the other have no common cause") {
    make_ill(members, 120, 8, 1, 5min);
    CHECK(found() == Names{});
  }
  SECTION("one that was ill before doesn't hide the others") {
    make_ill(members, 120, 10);
    members[120].since = epoch;
    CHECK(found() == Names{"Rack z1/r2"});
  }
}

TEST_CASE("a suspicion has its numbers, stays while half of them are reached, and ends 5 minutes later", "[repair]") {
  auto members = fleet();
  make_ill(members, 120, 10);
  make_ill(members, 500, 1);
  auto stored = diagnose(members, {}, now, {}).suspects;
  REQUIRE(stored.size() == 1);
  CHECK(stored[0] == Suspect{.scope = SuspectScope::rack,
                             .value = "z1/r2",
                             .ill = 10,
                             .machines = 10,
                             .others_ill = 1,
                             .others = 990,
                             .start_time = now,
                             .ease_time = {}});
  CHECK(describe_suspect(stored[0]) == "10 of the 10 machines of rack z1/r2 are unhealthy, and 1 of the other 990");

  for (int i = 120; i < 127; ++i) members[static_cast<std::size_t>(i)].ill = false;  // 3 of 10 are left: a quarter is enough to stay
  stored = diagnose(members, stored, now + 10s, {}).suspects;
  REQUIRE(stored.size() == 1);
  CHECK(stored[0].ill == 3);
  CHECK(stored[0].start_time == now);
  CHECK(stored[0].ease_time == WallTime{});

  members[127].ill = members[128].ill = false;
  const auto eased = diagnose(members, stored, now + 20s, {});
  REQUIRE(eased.suspects.size() == 1);
  CHECK(eased.suspects[0].ease_time == now + 20s);
  CHECK(eased.again == 300s);
  stored = eased.suspects;
  CHECK(diagnose(members, stored, now + 319s, {}).suspects.size() == 1);
  CHECK(diagnose(members, stored, now + 320s, {}).suspects.empty());
  SECTION("times without sight don't count") {
    CHECK(diagnose(members, stored, now + 320s, {{now + 100s, now + 200s}}).suspects.size() == 1);
  }
  SECTION("it is as before when they are ill again") {
    make_ill(members, 120, 10);
    stored = diagnose(members, stored, now + 60s, {}).suspects;
    REQUIRE(stored.size() == 1);
    CHECK(stored[0].ease_time == WallTime{});
    CHECK(stored[0].start_time == now);
  }
}

TEST_CASE("a wider suspicion replaces the narrower ones that it explains", "[repair]") {
  auto members = fleet();
  make_ill(members, 300, 10);
  const auto first = diagnose(members, {}, now, {});
  REQUIRE(names(first) == Names{"Rack z3/r0"});
  make_ill(members, 310, 60);
  CHECK(names(diagnose(members, first.suspects, now + 10s, {})) == Names{"Zone z3"});
}

TEST_CASE("a suspected rack neither begins nor keeps up a suspicion of the cluster", "[repair]") {
  auto members = fleet();
  members.resize(40);
  make_ill(members, 0, 10);
  auto stored = diagnose(members, {}, now, {}).suspects;
  make_ill(members, 10, 4, 8);  // 14 of 40
  CHECK(names(diagnose(members, stored, now, {})) == Names{"Rack z0/r0"});
  for (std::size_t i = 10; i < 40; ++i) members[i].ill = false;
  stored.insert(stored.begin(), {.scope = SuspectScope::cluster, .start_time = now});
  stored = diagnose(members, stored, now, {}).suspects;
  CHECK(names(diagnose(members, stored, now + 300s, {})) == Names{"Rack z0/r0"});
  make_ill(members, 10, 12, 2);
  CHECK(names(diagnose(members, {stored.back()}, now, {})).front() == "Cluster ");
}

TEST_CASE("however many groups break, each is suspected; the status has room for 100, and those that it has stay", "[repair]") {
  auto members = fleet();
  for (int zone = 0; zone < 10; ++zone) make_ill(members, zone * 100 + 70, 30);  // the last 3 racks of each zone
  CHECK(diagnose(members, {}, now, {}).suspects.size() == 30);

  std::vector<Suspect> all;
  for (std::size_t i = 0; i < max_suspects; ++i)
    all.push_back({.scope = SuspectScope::rack, .value = "a/r" + std::to_string(1000 + i), .ill = 3, .start_time = now - 60s});
  const auto stored = all;
  const Suspect newest{.scope = SuspectScope::rack, .value = "a/new", .ill = 20, .start_time = now};
  all.insert(all.begin(), newest);
  CHECK(cut_suspects(all) == stored);
}

TEST_CASE("versions are only read if they could explain something", "[repair]") {
  auto members = fleet();
  int read = 0;
  const auto found = [&](const std::vector<Suspect>& before) {
    return names(diagnose(members, before, now, {}, [&](std::vector<DiagnosisMember>&) { ++read; }));
  };
  for (const int rack : {120, 350, 990}) make_ill(members, rack, 10);
  make_ill(members, 500, 2);
  CHECK(found({}).size() == 3);
  CHECK(read == 0);
  CHECK(found({{.scope = SuspectScope::kernel, .value = "6.6", .start_time = now}}).size() == 4);  // until it has eased for 5 minutes
  CHECK(read == 1);
  make_ill(members, 502, 1);
  CHECK(found({}).size() == 3);
  CHECK(read == 2);
}

TEST_CASE("a bad kernel or agent is found by the Hosts of all Machines, also of healthy ones", "[repair]") {
  const bool is_kernel = GENERATE(true, false);
  Scene scene(40);
  for (std::size_t i = 0; i < 40; i += 4) {
    auto& agent = *scene.hosts[i].status.agent;
    (is_kernel ? agent.kernel_version : agent.version) = "6.6";
    scene.break_machine(i);
  }
  auto s = scene.snapshot();
  for (const auto& m : s.machines) {  // as the loop has it
    if (!m->status.signs.empty()) continue;
    s.other_hosts.push_back(s.hosts.at(m->metadata.uid));
    s.hosts.erase(m->metadata.uid);
  }
  const auto found = diagnose(s);
  REQUIRE(names(found) == Names{is_kernel ? "Kernel 6.6" : "Agent 6.6"});
  CHECK(found.suspects[0].machines == 10);
  CHECK(suspicion_of(member_of(s, *s.machines[4]), found.suspects));
}

TEST_CASE("a machine is concerned by the widest suspicion of a group that it is in", "[repair]") {
  const auto members = fleet();
  const std::vector<Suspect> suspects{{.scope = SuspectScope::zone, .value = "z1"}, {.scope = SuspectScope::revision, .value = "r2"}};
  const auto* both = suspicion_of(members[103], suspects);  // in zone z1, with revision r2
  REQUIRE(both);
  CHECK(both->scope == SuspectScope::zone);
  REQUIRE(suspicion_of(members[203], suspects));
  CHECK(suspicion_of(members[203], suspects)->scope == SuspectScope::revision);
  CHECK_FALSE(suspicion_of(members[204], suspects));
  CHECK(suspicion_of(members[204], {{.scope = SuspectScope::cluster}}));
}

TEST_CASE("members are machines in service; a user's request makes none of them ill", "[repair]") {
  Scene scene(5);
  scene.machine(0).status.node_ref.reset();
  scene.machine(1).metadata.deletion_timestamp = epoch;
  scene.machine(2).status.signs = {sign_of("RepairRequested", epoch, api::SignSource::user)};
  scene.machine(3).status.signs = {sign_of("Ill", epoch), sign_of("NodeReady", epoch + 5s), sign_of("Other", epoch + 9s)};
  scene.machine(4).status.revision = {};  // the update to the revision of its label has failed
  scene.machine(4).metadata.labels.set(api::label::revision, "r9");
  const auto members = members_of(scene.snapshot());
  REQUIRE(members.size() == 3);
  CHECK_FALSE(members[0].ill);
  CHECK(members[1].ill);
  CHECK(members[1].since == epoch + 5s);
  CHECK(members[1].values == std::array<Text, scopes>{Text(), "a", "a/r3", "r1", Text(), Text()});
  CHECK(members[2].values[3] == "r9");
}

TEST_CASE("signs that no rule names make no group, and no older sign hides a rack that breaks", "[repair]") {
  Scene scene(100);
  for (std::size_t i = 0; i < 100; ++i) scene.machine(i).status.failure_domain = "a/r" + std::to_string(i / 20);
  const auto found = [&] {
    const auto s = scene.snapshot();
    return names(diagnose(members_of(s), {}, s.now, {}));
  };
  const auto fill_disks = [&](std::size_t count) {
    for (std::size_t i = 0; i < count; ++i) scene.machine(i).status.signs = {sign_of("DiskAlmostFull", epoch, api::SignSource::agent)};
  };
  const auto break_rack = [&] {
    for (std::size_t i = 0; i < 20; ++i) scene.machine(i).status.signs.push_back(sign_of("NodeReady", scene.now - 60s));
  };
  SECTION("most disks are almost full") {
    fill_disks(60);
    CHECK(found() == Names{});
    break_rack();
    CHECK(found() == Names{"Rack a/r0"});
    scene.policies.clear();  // it is also reported if nothing is ever repaired
    CHECK(found() == Names{"Rack a/r0"});
  }
  SECTION("a rule names the sign, and a quarter of the rack has had it for long") {
    scene.policies[0].spec.rules.push_back(rule_of("disk", "DiskAlmostFull", {step_of(Step::hardware_repair)}));
    fill_disks(5);
    break_rack();
    CHECK(found() == Names{"Rack a/r0"});
    fill_disks(60);
    CHECK(found().front() == "Cluster ");
  }
}
