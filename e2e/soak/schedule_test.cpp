#include "e2e/soak/schedule.hpp"

#include <algorithm>
#include <catch2/catch.hpp>
#include <map>
#include <set>

#include "src/fleet/host/fault.hpp"

using namespace endstate;
using namespace std::chrono_literals;
using soak::Fault;

namespace {

std::vector<soak::Place> places(const std::string& prefix, std::size_t count, std::size_t racks, const std::string& set) {
  std::vector<soak::Place> out;
  for (std::size_t i = 0; i < count; ++i)
    out.push_back({"default/" + prefix + std::to_string(i), "idc-a/rack-" + std::to_string(i % racks), set});
  return out;
}

// As world.sh makes them for the long form.
soak::SoakPlan long_plan(std::uint64_t seed = 7) {
  soak::SoakPlan plan;
  plan.seed = seed;
  plan.open = places("host-", 1440, 85, "pool");
  for (const auto* set : {"trial-1", "trial-2", "trial-3", "trial-4"}) {
    const auto more = places(std::string(set) + "-", 60, 85, set);
    plan.open.insert(plan.open.end(), more.begin(), more.end());
  }
  plan.limited = places("narrow-", 150, 15, "narrow");
  const auto wide = places("wide-", 150, 15, "wide");
  plan.limited.insert(plan.limited.end(), wide.begin(), wide.end());
  return plan;
}

std::map<Fault, std::size_t> hosts_by_fault(const std::vector<soak::Injection>& all) {
  std::map<Fault, std::size_t> out;
  for (const auto& i : all) out[i.fault] += i.hosts.size();
  return out;
}

}  // namespace

TEST_CASE("the same seed gives the same faults, in whatever order the machines are listed", "[soak]") {
  const auto texts = [](const soak::SoakPlan& plan) {
    std::vector<std::string> out;
    for (const auto& c : soak::changes(soak::schedule(plan))) out.push_back(std::to_string(c.at.count()) + c.host + c.annotation);
    return out;
  };
  auto plan = long_plan();
  const auto first = texts(plan);
  std::reverse(plan.open.begin(), plan.open.end());
  std::reverse(plan.limited.begin(), plan.limited.end());
  CHECK(texts(plan) == first);
  CHECK(texts(long_plan(8)) != first);
}

TEST_CASE("no host breaks twice, and the kinds have the shares of the mix", "[soak]") {
  auto plan = long_plan();
  plan.mix = *soak::parse_mix("10,20,30,40");
  const auto all = soak::schedule(plan);
  std::set<std::string> hosts;
  for (const auto& i : all)
    for (const auto& h : i.hosts) CHECK(hosts.insert(h).second);
  auto of = hosts_by_fault(all);
  CHECK(of[Fault::passes] == 40);
  CHECK(of[Fault::service] == 80);
  CHECK(of[Fault::reboot] == 120);
  CHECK(of[Fault::broken] == 160);
  CHECK(of[Fault::crowd] == 156);
  CHECK(of[Fault::blip] == 80);
  CHECK(of[Fault::flap] == 80);
  CHECK(of[Fault::silent] == 80);
}

TEST_CASE("a rack breaks as a whole, and 90% of a revision", "[soak]") {
  const auto plan = long_plan();
  std::map<std::string, std::set<std::string>> racks;
  for (const auto& p : plan.open) racks[p.rack].insert(p.host);
  std::size_t off = 0, bad = 0;
  for (const auto& i : soak::schedule(plan)) {
    if (i.fault == Fault::rack_off) {
      ++off;
      const std::set<std::string> hosts(i.hosts.begin(), i.hosts.end());
      CHECK(std::any_of(racks.begin(), racks.end(), [&](const auto& r) { return r.second == hosts; }));
    }
    if (i.fault == Fault::revision) {
      ++bad;
      CHECK(i.hosts.size() == 54);
    }
  }
  CHECK(off == 4);
  CHECK(bad == 4);
}

TEST_CASE("single faults spread so evenly over racks that they don't look like a common one", "[soak]") {
  auto plan = soak::short_plan();
  plan.open = places("host-", 110, 15, "pool");
  plan.limited = places("narrow-", 25, 5, "narrow");
  std::map<std::string, std::string> rack;
  for (const auto& p : plan.open) rack[p.host] = p.rack;
  for (plan.seed = 0; plan.seed < 50; ++plan.seed) {
    std::map<std::string, std::size_t> broken;
    for (const auto& i : soak::schedule(plan))
      if (!is_common(i.fault) && i.fault != Fault::crowd) ++broken[rack.at(i.hosts.front())];
    for (const auto& [name, count] : broken) CHECK(count <= 3);  // of 7
  }
}

TEST_CASE("crowds break less than half of each rack and kernel", "[soak]") {
  auto plan = soak::short_plan();
  plan.limited = places("host-", 50, 5, "narrow");
  std::map<std::string, soak::Place> place;
  for (std::size_t i = 0; i < plan.limited.size(); ++i) {
    auto& p = plan.limited[i];
    p.set = i % 2 == 0 ? "narrow" : "wide";
    p.kernel = i < 10 ? "rare" : "usual";
    place[p.host] = p;
  }
  for (plan.seed = 0; plan.seed < 200; ++plan.seed) {
    std::map<std::string, std::size_t> broken;
    for (const auto& i : soak::schedule(plan))
      for (const auto& group : {place.at(i.hosts.front()).rack, place.at(i.hosts.front()).kernel}) ++broken[group];
    CHECK(broken["rare"] + broken["usual"] == 16);
    broken.erase("usual");
    for (const auto& [name, count] : broken) CHECK(count < 5);  // of 10
  }
}

TEST_CASE("the technician comes only after a person had to be called, also for a fault of the first seconds", "[soak]") {
  auto plan = soak::short_plan();
  plan.open = long_plan().open;
  std::size_t broken = 0;
  for (const auto& i : soak::schedule(plan)) {
    if (i.fault != Fault::broken) continue;
    ++broken;
    CHECK(i.ends > plan.settle + 2 * plan.workflow);
    CHECK(i.ends > i.at + plan.for_seconds + 2 * plan.workflow);
  }
  CHECK(broken == 6);
}

TEST_CASE("a fault that passes lasts longer than its rule waits, and ends well before a person would be called", "[soak]") {
  auto plan = GENERATE(soak::short_plan(), long_plan());
  plan.open = long_plan().open;
  std::size_t passing = 0;
  for (const auto& i : soak::schedule(plan)) {
    if (i.fault != Fault::passes) continue;
    ++passing;
    CHECK(i.ends > i.at + plan.for_seconds);
    CHECK(i.ends + std::chrono::seconds(10) <= i.at + plan.for_seconds + plan.workflow);
  }
  CHECK(passing > 0);
}

TEST_CASE("every fault begins early enough to be repaired, and a decoy never lasts long enough for a rule", "[soak]") {
  const auto plan = long_plan();
  const auto all = soak::schedule(plan);
  CHECK(std::is_sorted(all.begin(), all.end(), [](const auto& a, const auto& b) { return a.at < b.at; }));
  for (const auto& i : all)  // a failed disk has no steps to go through
    CHECK(i.at + plan.for_seconds + (is_of_hardware(i.fault) ? 1 : 2) * plan.workflow + plan.spare <= plan.lasts);
  std::map<std::string, std::chrono::seconds> since;
  for (const auto& c : soak::changes(all)) {
    if (c.fault != Fault::blip && c.fault != Fault::flap) continue;
    if (!c.annotation.empty())
      since[c.host] = c.at;
    else
      CHECK(c.at - since.at(c.host) < plan.for_seconds / 2);
  }
}

TEST_CASE("a flap comes back before it would count as gone for good, and ends away", "[soak]") {
  const soak::Injection flap{.fault = Fault::flap, .at = 10s, .ends = 50s, .pulse = 10s, .annotation = "x", .hosts = {"a/b"}};
  const auto changes = soak::changes({flap});
  REQUIRE(changes.size() == 4);
  CHECK(changes[0].at == 10s);
  CHECK(changes[0].annotation == "x");
  CHECK(changes[1].at == 20s);
  CHECK(changes[1].annotation.empty());
  CHECK(changes[2].at == 30s);
  CHECK(changes[3].at == 40s);
  CHECK(changes[3].annotation.empty());
}

TEST_CASE("a soak that ends before an agent counts as silent has other decoys", "[soak]") {
  auto plan = soak::short_plan();
  plan.open = places("host-", 110, 15, "pool");
  auto of = hosts_by_fault(soak::schedule(plan));
  CHECK(of[Fault::silent] == 0);
  CHECK(of[Fault::blip] + of[Fault::flap] == plan.decoys);
}

TEST_CASE("the simulated fleet understands every fault", "[soak]") {
  for (const auto& i : soak::schedule(long_plan())) CHECK(fleet::parse_fault(i.annotation).has_value());
}

TEST_CASE("too few machines give fewer faults, and none give none", "[soak]") {
  auto plan = long_plan();
  plan.open.resize(100);
  plan.limited.clear();
  CHECK(hosts_by_fault(soak::schedule(plan))[Fault::crowd] == 0);
  plan.open.clear();
  CHECK(soak::schedule(plan).empty());
}

TEST_CASE("a mix is four percentages with the sum 100", "[soak]") {
  CHECK(soak::parse_mix("25,25,25,25")->parts == std::array{25, 25, 25, 25});
  CHECK(soak::parse_mix("0,0,0,100").has_value());
  for (const auto* text : {"", "25,25,25", "25,25,25,24", "25,25,25,25,0", "50,50,-25,25", "a,b,c,d", "25, 25,25,25", "25,25,25,25 "}) {
    INFO(text);
    CHECK_FALSE(soak::parse_mix(text).has_value());
  }
}
