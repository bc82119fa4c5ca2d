#include "controllers/model/rules.hpp"

#include <catch2/catch.hpp>

#include "controllers/repair/testing.hpp"

using namespace endstate::repair;
using namespace endstate::repair::testing;
using namespace std::chrono_literals;

namespace {

const WallTime now = epoch + std::chrono::hours(100);
const std::vector<api::BlindGap> no_gaps;

std::vector<Ref<api::RepairPolicy>> refs(const std::vector<api::RepairPolicy>& all) {
  std::vector<Ref<api::RepairPolicy>> out;
  for (const auto& p : all) out.push_back(std::make_shared<api::RepairPolicy>(p));
  return out;
}
std::string names(const std::vector<Ref<api::RepairPolicy>>& policies) {
  std::string out;
  for (const auto& p : policies) out += p->metadata.name.str() + " ";
  return out;
}
std::string rule_in(const std::optional<Match>& match) {
  return match ? match->policy->metadata.name.str() + "/" + match->rule->name.str() : "none";
}

}  // namespace

TEST_CASE("of the policies that select a machine the highest priority comes first, then the oldest, then the first name", "[repair]") {
  auto a = policy_of("a"), b = policy_of("b"), c = policy_of("c"), d = policy_of("d"), e = policy_of("e"), f = policy_of("f");
  b.metadata.creation_timestamp = epoch - 1h;
  c.spec.priority = 5;
  d.spec.selector.match_labels = {{"pool", "other"}};
  e.metadata.deletion_timestamp = epoch;
  f.spec.selector.match_labels = {{"pool", "web"}};
  CHECK(names(policies_for(machine_of("m"), refs({f, e, d, c, b, a}))) == "c b a f ");
}

TEST_CASE("a policy that acts on a few machines goes before an older one that observes all, if the priorities are equal", "[repair]") {
  auto all = policy_of("all"), few = policy_of("few");
  all.metadata.creation_timestamp = epoch - 1h;
  all.spec.mode.reset();
  few.spec.selector.match_labels = {{"pool", "web"}};
  few.spec.rules[0].when[0].lasts = 300s;
  auto m = machine_of("m");
  const auto found = [&] { return match(m, policies_for(m, refs({all, few})), now, no_gaps); };
  m.status.signs = {sign_of("Ill", now - 100s)};
  CHECK(rule_in(found().match) == "none");  // the Repair of `all` would be in the way
  CHECK(found().again == 200s);
  m.status.signs = {sign_of("Ill", now - 300s)};
  CHECK(rule_in(found().match) == "few/ill");
  SECTION("a higher priority") {
    all.spec.priority = 1;
    CHECK(rule_in(found().match) == "all/ill");
  }
  SECTION("a fault that only the other one knows") {
    few.spec.rules[0].when[0].type = "Other";
    CHECK(rule_in(found().match) == "all/ill");
  }
}

TEST_CASE("a machine counts as ill by its readiness gates and by all signs of a rule", "[repair]") {
  auto policy = policy_of("p");
  policy.spec.rules[0].when.push_back({.type = "Initialized", .status = {}, .lasts = {}});
  auto m = machine_of("m");
  const auto faults = [&] {
    std::string out;
    for (const auto* sign : faults_of(m, refs({policy}))) out += sign->type.str() + " ";
    return out;
  };
  m.status.signs = {sign_of("DiskAlmostFull", now), sign_of("Initialized", now)};
  CHECK(faults().empty());
  m.status.signs.push_back(sign_of("Ill", now, api::SignSource::alert));
  CHECK(faults() == "Initialized Ill ");
  SECTION("but not by an alert that nobody can confirm") {
    m.status.signs.back().status = api::ConditionStatus::unknown;
    CHECK(faults().empty());
    m.status.signs.back().type = "NodeReady";  // an alert may have the name of a readiness gate
    CHECK(faults().empty());
  }
  SECTION("of another policy") {
    policy.spec.selector.match_labels = {{"pool", "other"}};
    CHECK(faults().empty());
  }
  SECTION("readiness gates") {
    m.spec.readiness_gates = {{"NetworkReady"}};
    m.status.signs = {sign_of("AgentAlive", now), sign_of("NetworkReady", now), sign_of("NodeReady", now), sign_of("OtherReady", now)};
    CHECK(faults() == "AgentAlive NetworkReady NodeReady ");
  }
  SECTION("never by a user's request") {
    policy.spec.rules = {rule_of("asked", "RepairRequested", {step_of(Step::reboot)})};
    m.status.signs = {sign_of("RepairRequested", now, api::SignSource::user)};
    CHECK(faults().empty());
  }
}

TEST_CASE("a rule applies when the machine has had all of its signs for long enough", "[repair]") {
  auto policy = policy_of("p");
  auto both = rule_of("both", "A", {step_of(Step::reboot)}, 60s);
  both.when.push_back({.type = "B", .status = api::ConditionStatus::false_, .lasts = 300s});
  policy.spec.rules = {both, rule_of("one", "A", {step_of(Step::reboot)}, 600s)};
  const auto policies = refs({policy});
  auto m = machine_of("m");
  const auto found = [&](const std::vector<api::BlindGap>& gaps = no_gaps) { return match(m, policies, now, gaps); };

  CHECK(rule_in(found().match) == "none");
  CHECK_FALSE(found().again);
  m.status.signs = {sign_of("A", now - 100s)};
  CHECK(rule_in(found().match) == "none");
  CHECK(found().again == 500s);  // then the rule "one" applies
  auto b = sign_of("B", now - 200s);
  m.status.signs.push_back(b);
  CHECK(found().again == 500s);  // B is True, and the rule wants False
  m.status.signs[1].status = api::ConditionStatus::false_;
  CHECK(found().again == 100s);
  m.status.signs[1].since = now - 300s;
  REQUIRE(rule_in(found().match) == "p/both");
  CHECK(found().match->signs == m.status.signs);
  CHECK_FALSE(found().again);
  CHECK(found({{now - 50s, now - 40s}}).again == 10s);  // nothing was seen for 10 s
  m.status.signs[1].since = now + 1h;                   // another clock
  CHECK(found().again == 300s);
}

TEST_CASE("a rule that asks for a status counts only the time in that status", "[repair]") {
  auto policy = policy_of("p");
  auto& trigger = policy.spec.rules[0].when[0];
  trigger = {.type = "NodeReady", .status = api::ConditionStatus::unknown, .lasts = 180s};
  auto m = machine_of("m");
  auto& sign = m.status.signs.emplace_back(sign_of("NodeReady", now - 200s));
  sign.status = api::ConditionStatus::unknown;
  const auto found = [&] { return match(m, refs({policy}), now, no_gaps); };
  CHECK(rule_in(found().match) == "p/ill");  // it was Unknown from the beginning
  sign.status_since = now - 10s;             // it was False before
  CHECK(rule_in(found().match) == "none");
  CHECK(found().again == 170s);
  SECTION("any status is enough") { trigger.status.reset(); }
  SECTION("it stays Unknown") { sign.status_since = now - 180s; }
  CHECK(rule_in(found().match) == "p/ill");
}

TEST_CASE("a wrong clock at a change of the status makes no rule apply too early", "[repair]") {
  auto policy = policy_of("p");
  policy.spec.rules[0].when[0].status = api::ConditionStatus::true_;
  auto m = machine_of("m");
  auto& sign = m.status.signs.emplace_back(sign_of("Ill", now - 20s));
  const auto again = [&] { return match(m, refs({policy}), now, no_gaps).again; };
  sign.status_since = now - 24h;
  CHECK(again() == 40s);  // a status can't be older than its sign
  sign.status_since = now + 1h;
  CHECK(again() == 60s);
}

TEST_CASE("the first policy with a rule that applies is used, also if a later one contradicts it", "[repair]") {
  auto gentle = policy_of("gentle", {step_of(Step::restart_service)}), harsh = policy_of("harsh", {step_of(Step::reinstall)});
  gentle.spec.priority = 1;
  auto m = machine_of("m");
  m.status.signs = {sign_of("Ill", now - 1h)};
  auto found = match(m, policies_for(m, refs({harsh, gentle})), now, no_gaps).match;
  REQUIRE(rule_in(found) == "gentle/ill");
  gentle.spec.rules[0].when[0].type = "Other";
  found = match(m, policies_for(m, refs({harsh, gentle})), now, no_gaps).match;
  CHECK(rule_in(found) == "harsh/ill");
}

TEST_CASE("a user chooses a rule by the annotation remediate-machine", "[repair]") {
  auto a = policy_of("a"), b = policy_of("b");
  a.spec.rules.push_back(rule_of("reinstall", "X", {step_of(Step::reinstall)}));
  b.spec.rules.push_back(rule_of("replace", "X", {step_of(Step::replace)}));
  const auto policies = refs({a, b});
  struct Row {
    std::string text, rule, request;
  };
  const auto row = GENERATE(values<Row>({{"reinstall", "a/reinstall", "reinstall"},
                                         {"replace", "b/replace", "replace"},
                                         {"b/ill", "b/ill", "b/ill"},
                                         {"b/ill@2", "b/ill", "b/ill@2"},
                                         {"b/unknown", "a/ill", "b/unknown"},
                                         {"it makes noise", "a/ill", "it makes noise"},
                                         {"", "a/ill", "true"}}));
  INFO(row.text);
  auto m = machine_of("m");
  CHECK(request_of(m).empty());
  CHECK_FALSE(requested(m, policies));
  m.metadata.annotations.set(api::annotation::remediate_machine, row.text);
  m.status.signs = {sign_of("Hot", now), sign_of("Ill", now), sign_of("RepairRequested", now, api::SignSource::user)};
  const auto found = requested(m, policies);
  CHECK(rule_in(found) == row.rule);
  REQUIRE(found);
  CHECK(found->requested_by == row.request);
  CHECK(found->signs == std::vector{sign_of("Ill", now)});  // the Repair must not wait for a sign that may never go
  CHECK_FALSE(requested(m, {}));
}

TEST_CASE("a request that names no rule gets the one that fits the signs, or the only one", "[repair]") {
  auto policy = policy_of("p");
  auto m = machine_of("m");
  m.metadata.annotations.set(api::annotation::remediate_machine, "please");
  const auto rule = [&] { return rule_in(requested(m, refs({policy}))); };
  CHECK(rule() == "p/ill");
  auto& rules = policy.spec.rules;
  rules.push_back(rule_of("kernel", "KernelDeadlock", {step_of(Step::evict)}));
  rules.push_back(rule_of("other", api::sign::any, {step_of(Step::escalate)}));
  m.status.signs = {sign_of("Hot", epoch)};
  CHECK(rule() == "none");
  rules.push_back(rule_of("asked", api::sign::repair_requested, {step_of(Step::reboot)}));
  CHECK(rule() == "p/asked");
  m.status.signs = {sign_of("KernelDeadlock", now)};
  CHECK(rule() == "p/kernel");
  m.status.conditions = {{.type = api::condition::paused, .status = api::ConditionStatus::true_}};
  CHECK(rule() == "p/asked");
  m.status.conditions = {{.type = api::condition::node_ready, .status = api::ConditionStatus::unknown, .reason = "ConnectionLost"}};
  CHECK(rule() == "p/asked");
}

TEST_CASE("a machine still has a sign if it has another one of the same type", "[repair]") {
  auto m = machine_of("m");
  const std::vector signs{sign_of("A", epoch), sign_of("B", epoch)};
  CHECK_FALSE(has_any(m, signs));
  m.status.signs = {sign_of("B", now), sign_of("C", now)};
  CHECK(has_any(m, signs));
  CHECK_FALSE(has_any(m, {}));
}
