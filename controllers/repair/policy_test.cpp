#include "controllers/repair/policy.hpp"

#include <catch2/catch.hpp>

#include "apis/v1alpha1/metric_source.hpp"
#include "apis/v1alpha1/reasons/guard.hpp"
#include "apis/v1alpha1/reasons/machine_set.hpp"
#include "controllers/repair/testing.hpp"

using namespace endstate::repair;
using namespace endstate::repair::testing;
using namespace std::chrono_literals;
namespace reason = api::reason;

namespace {

api::AlertSource alerts_of(std::string_view name, std::string_view query = {}, std::string_view label = {}) {
  return {.name = name, .source_ref = {"prom"}, .query = query, .machine_label = label};
}
api::MetricSource source_of(std::string_view name) {
  api::MetricSource out;
  out.metadata.name = name;
  out.metadata.name_space = "default";
  out.spec.prometheus.address = "http://prom";
  return out;
}
reconcile::Fact fact_of(std::string body, int status = 200) {
  reconcile::Fact out;
  out.body = std::move(body);
  out.status = status;
  return out;
}
std::string vector_of(const std::string& series) {
  return R"({"status":"success","data":{"resultType":"vector","result":[)" + series + "]}}";
}
std::string series_of(const std::string& labels) { return R"({"metric":{)" + labels + R"(},"value":[1,"1"]})"; }

const api::Condition* condition_of(const reconcile::Plan& plan, std::string_view type) {
  const auto* status = plan.status->status.as<api::RepairPolicyStatus>();
  return status ? reconcile::find_condition(status->conditions, type) : nullptr;
}

}  // namespace

TEST_CASE("firing alerts are asked for by the label that names machines", "[repair]") {
  const auto query = alert_query(alerts_of("disks", {}, "node"), source_of("prom"));
  CHECK(query.id == "alerts/disks");
  REQUIRE(query.http);
  CHECK(query.http->url ==
        "http://prom/api/v1/query?query=ALERTS%7Balertstate%3D%22firing%22%2Cnode%21%3D%22%22%7D"
        "&partial_response=false&deny_partial_response=1");
  CHECK_THAT(alert_query(alerts_of("disks", "up"), source_of("prom")).http->url, Catch::Contains("?query=up&"));
}

TEST_CASE("a partial answer doesn't say that no alert fires", "[repair]") {
  const auto with = [](const std::string& field) {
    return read_alerts(alerts_of("disks"), fact_of("{" + field + "," + vector_of("").substr(1)));
  };
  CHECK_THAT(with(R"("warnings":["store s1 is down"])").error, Catch::Contains("partial") && Catch::Contains("s1"));
  CHECK_THAT(with(R"("isPartial":true)").error, Catch::Contains("partial"));
  CHECK(with(R"("warnings":["PromQL info: metric might not be a counter"])").error.empty());
}

TEST_CASE("each series is an alert of the machine that it names, and each pair counts once", "[repair]") {
  const auto found =
      read_alerts(alerts_of("disks"), fact_of(vector_of(series_of(R"("__name__":"ALERTS","alertname":"Slow","machine":"m2","disk":"sda")") +
                                                        "," + series_of(R"("alertname":"Slow","machine":"m1","alertstate":"firing")") +
                                                        "," + series_of(R"("alertname":"Slow","machine":"m2","disk":"sdb")") + "," +
                                                        series_of(R"("machine":"m3")") + "," +      // without a name
                                                        series_of(R"("alertname":"Slow")") + "," +  // of no machine
                                                        series_of(R"("alertname":"not a type","machine":"m1")") + ",7")));  // no series
  CHECK(found.error.empty());
  CHECK(found.alerts == std::vector<FiringAlert>{{"m1", "Slow", ""}, {"m2", "Slow", "disk=sda"}, {"m3", "disks", ""}});
  CHECK(found.dropped == 3);
}

TEST_CASE("of more than 1,000 alerts the first are those that are signs already, then those of other Machines", "[repair]") {
  std::string all;
  for (int i = 0; i < 2'500; ++i)
    all += (i > 0 ? "," : "") + series_of(R"("alertname":"A","machine":"m)" + std::to_string(10'000 + i) + '"');
  auto found = read_alerts(alerts_of("a"), fact_of(vector_of(all)));
  CHECK(found.alerts.size() == 2'500);
  std::string first = "m11000";  // the first Machine that exists
  const auto find = [&](const std::string& name) -> reconcile::Ref<api::Machine> {
    if (name < first) return nullptr;
    auto machine = std::make_shared<api::Machine>();
    if (name == "m12499") machine->status.signs.emplace_back().type = "A";
    return machine;
  };
  choose_alerts(found, find, "m10007");
  CHECK(found.cut);
  CHECK(found.unknown == "m10007");
  REQUIRE(found.alerts.size() == max_alerts);
  CHECK(found.alerts.front().machine == "m11000");
  CHECK(found.alerts.back().machine == "m12499");
  SECTION("those that name no Machine take no place from the others") {
    found = read_alerts(alerts_of("a"), fact_of(vector_of(all)));
    first = "m12498";
    choose_alerts(found, find, "gone");
    CHECK_FALSE(found.cut);
    CHECK(found.unknown == "m10000");
    REQUIRE(found.alerts.size() == max_alerts);
    CHECK(found.alerts[max_alerts - 2].machine == "m12498");
  }
}

TEST_CASE("a policy says which alerts it ignores, and not how many", "[repair]") {
  api::RepairPolicy policy;
  policy.spec.alerts = {alerts_of("disks", {}, "instance")};
  PolicySnapshot s;
  s.now = Scene(1).now;
  s.sources = {std::make_shared<api::MetricSource>(source_of("prom"))};
  s.answers["disks"].unknown = "h1:9100";
  const auto plan = [&] {
    s.policy = std::make_shared<api::RepairPolicy>(policy);
    return plan_policy(s);
  };
  const auto p = plan();
  const auto* ready = condition_of(p, api::condition::ready);
  REQUIRE(ready);
  CHECK(ready->status == api::ConditionStatus::true_);
  CHECK(ready->message.view().find("in their label instance, for example h1:9100") != std::string_view::npos);
  policy.status = *p.status->status.as<api::RepairPolicyStatus>();
  CHECK_FALSE(plan().status->changed);
  for (const std::size_t dropped : {1U, 2U}) {
    s.answers["disks"].dropped = dropped;
    const auto next = plan();
    CHECK(next.status->changed == (dropped == 1));
    if (next.status->changed) policy.status = *next.status->status.as<api::RepairPolicyStatus>();
  }
}

TEST_CASE("no answer and a wrong answer are errors, and an empty one is not", "[repair]") {
  CHECK(read_alerts(alerts_of("a"), fact_of(vector_of(""))).error.empty());
  struct Row {
    std::string body;
    int status;
    std::string error;
  };
  const auto row = GENERATE(values<Row>({{"<html>", 200, "HTML"},
                                         {R"({"status":"error","errorType":"bad_data","error":"parse error"})", 400, "parse error"},
                                         {R"({"status":"success","data":{"resultType":"scalar","result":[1,"1"]}})", 200, "must select"},
                                         {"", 503, "503"}}));
  INFO(row.body);
  const auto found = read_alerts(alerts_of("a"), fact_of(row.body, row.status));
  CHECK(found.alerts.empty());
  CHECK(found.error.find(row.error) != std::string::npos);
  reconcile::Fact silent;
  silent.body = reconcile::fail(reconcile::Code::unavailable, "connection refused");
  CHECK(read_alerts(alerts_of("a"), silent).error.find("connection refused") != std::string::npos);
}

TEST_CASE("a policy counts the machines that it selects, and says which source of alerts doesn't answer", "[repair]") {
  Scene scene(5);
  scene.break_machine(0);
  scene.break_machine(1);
  scene.break_machine(2, 60s, "DiskAlmostFull");  // no rule names it
  scene.machine(4).metadata.labels = {{"pool", "other"}};
  scene.run(20s);
  scene.repairs[1].status.phase = api::RepairPhase::needs_human;
  scene.repairs[1].status.order.reset();
  scene.machine(1).status.operation.reset();
  auto ended = scene.repairs[0];  // it doesn't count, whatever it has ordered
  ended.metadata.name = "ended";
  ended.spec.subject.uid = scene.machine(3).metadata.uid;
  ended.status.phase = api::RepairPhase::cancelled;
  scene.repairs.push_back(ended);
  auto policy = scene.policies[0];
  policy.spec.selector.match_labels = {{"pool", "web"}};
  PolicySnapshot s;
  const auto snapshot = scene.snapshot();
  s.machines = snapshot.machines;
  s.repairs = snapshot.repairs;
  s.now = scene.now;
  const auto plan = [&] {
    s.policy = std::make_shared<api::RepairPolicy>(policy);
    return plan_policy(s);
  };
  auto p = plan();
  const auto* status = p.status->status.as<api::RepairPolicyStatus>();
  REQUIRE(status);
  CHECK(status->machines == 4);
  CHECK(status->unhealthy == 2);
  CHECK(status->active == 1);
  CHECK(status->needs_human == 1);
  CHECK(reconcile::is_true(status->conditions, api::condition::ready));
  CHECK(p.status->settle.count() == 0);
  CHECK(p.queries.empty());
  CHECK_FALSE(p.again);

  policy.status = *status;
  CHECK_FALSE(plan().status->changed);
  policy.status.unhealthy = 1;
  CHECK(plan().status->settle == counters_settle);

  policy.spec.alerts = {alerts_of("disks")};
  CHECK(condition_of(plan(), api::condition::stalled)->reason == reason::metric_source_not_found);
  s.sources = {std::make_shared<api::MetricSource>(source_of("prom"))};
  p = plan();
  CHECK(p.queries.size() == 1);
  CHECK(p.again == alert_period);
  s.answers["disks"].error = "connection refused";
  CHECK(condition_of(plan(), api::condition::stalled)->reason == reason::not_reachable);
}
