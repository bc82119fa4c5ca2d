#include "src/console/pages/pages.hpp"

#include <catch2/catch.hpp>

#include "src/console/model/testing.hpp"

using namespace endstate::console;
using namespace std::chrono_literals;

namespace {

json page_at(const FleetPicture& picture, std::vector<std::string> parts, std::map<std::string, std::string> query = {}) {
  return json::parse(page_of(picture, {std::move(parts), std::move(query)})->body);
}
std::string stalled_status(const std::string& more = "") {
  return R"("spec":{},"status":{)" + more + R"("conditions":[{"type":"Stalled","status":"True","reason":"Why"}]})";
}

}  // namespace

TEST_CASE("what needs a person comes worst first, and an acknowledged repair doesn't", "[console]") {
  FleetPicture p;
  p.now = WallTime{1000s};
  add_object<api::Cluster>(p, "shop", "blind", R"("spec":{},"status":{"blind":[{"startTime":"1970-01-01T00:10:00Z"}]})");
  add_object<api::Cluster>(p, "shop", "ending",
                           R"("spec":{},"status":{"controlPlane":{"certificates":[{"name":"ca","notAfter":"1970-01-20T00:00:00Z"}]}})");
  add_object<api::Cluster>(p, "shop", "well",
                           R"("spec":{},"status":{"controlPlane":{"certificates":[{"name":"ca","notAfter":"1971-01-01T00:00:00Z"}]}})");
  add_object<api::ChangeBudget>(
      p, "", "b", R"("spec":{},"status":{"breakers":[{"cluster":"shop/well","state":"Open"},{"cluster":"bank/x","state":"Open"}]})");
  add_object<api::MachineSet>(p, "shop", "stuck", stalled_status());
  add_object<api::Repair>(p, "shop", "known", stalled_status(R"("phase":"NeedsHuman","acknowledged":{"text":"mine"},)"));
  add_object<api::Repair>(p, "shop", "new", stalled_status(R"("phase":"NeedsHuman",)"));
  const auto attention = attention_in(p);
  std::string all;
  for (const auto& one : attention["first"]) all += one["urgency"].get<std::string>() + " " + one["name"].get<std::string>() + ", ";
  CHECK(all == "Critical blind, Critical well, Warning new, Warning stuck, Warning ending, ");
}

TEST_CASE("a Cluster's page has nothing of a budget's other clusters", "[console]") {
  FleetPicture p;
  add_object<api::Cluster>(p, "shop", "c");
  add_object<api::ChangeBudget>(p, "", "b",
                                R"("spec":{},"status":{"usage":[{"cluster":"bank/c","limit":"l"},{"cluster":"shop/c","limit":"l"}]})");
  const auto page = page_at(p, {"clusters", "shop", "c"});
  CHECK(page["budgets"][0]["status"]["usage"].size() == 1);
  CHECK(page.dump().find("bank") == std::string::npos);
  CHECK(page_of(p, {{"clusters", "bank", "c"}})->status == 404);
}

TEST_CASE("the inventory is searched, filtered and paged, and its CSV has all pages and no formula", "[console]") {
  FleetPicture p;
  for (int i = 100; i < 220; ++i) add_object<api::Host>(p, "shop", "h" + std::to_string(i));
  add_object<api::Host>(p, "shop", "odd", R"json("spec":{"hardware":{"vendor":"=SUM(A1,B1)"},"maintenance":{"reason":"fan"}})json");
  CHECK(page_at(p, {"hosts"})["pages"] == 3);
  CHECK(page_at(p, {"hosts"}, {{"page", "9"}})["hosts"].size() == 21);
  CHECK(page_at(p, {"hosts"}, {{"q", "sum("}})["count"] == 1);
  CHECK(page_at(p, {"hosts"}, {{"state", "Maintenance"}})["states"] == json{{"Maintenance", 1}, {"NotReady", 120}});
  for (const char* page : {"0", "-1", "x", "1x"}) CHECK(page_of(p, {{"hosts"}, {{"page", page}}})->status == 400);
  const auto csv = page_of(p, {{"hosts"}, {{"format", "csv"}}})->body;
  CHECK(std::ranges::count(csv, '\n') == 122);
  CHECK_THAT(csv, Catch::Contains(R"csv(,"'=SUM(A1,B1)",)csv"));
}

TEST_CASE("the calendar has a schedule's periods in its own time zone, and says when it can't be read", "[console]") {
  FleetPicture p;
  p.now = *reconcile::parse_rfc3339("2026-03-26T12:00:00Z");
  add_object<api::ChangeBudget>(p, "", "b", R"("spec":{"schedules":[
    {"name":"weekend","type":"Deny","cron":"0 18 * * 5","timeZone":"Europe/Berlin","durationSeconds":3600},
    {"name":"lost","type":"Deny","cron":"0 18 * * 5","timeZone":"Nowhere/Land","durationSeconds":3600}]})");
  const auto page = page_at(p, {"calendar"});
  CHECK(page["schedules"][0]["periods"] == json::parse(R"([{"start":"2026-03-27T17:00:00Z","end":"2026-03-27T18:00:00Z"},
                                                           {"start":"2026-04-03T16:00:00Z","end":"2026-04-03T17:00:00Z"}])"));
  CHECK(page["schedules"][1].contains("error"));
}

TEST_CASE("the search finds the exact name first", "[console]") {
  FleetPicture p;
  add_object<api::Cluster>(p, "shop", "big-h1");
  for (const char* name : {"h1", "h10", "h2"}) add_object<api::Host>(p, "shop", name);
  const auto found = page_at(p, {"search"}, {{"q", "H1"}})["found"];
  REQUIRE(found.size() == 3);
  CHECK(found[0]["name"] == "h1");
  CHECK(page_at(p, {"search"})["found"].empty());
}

TEST_CASE("the page of a Host in maintenance warns until its present request is confirmed", "[console]") {
  const auto warning = [](const std::string& status, int confirmed) {
    FleetPicture p;
    add_object<api::Host>(
        p, "shop", "h",
        R"("spec":{"maintenances":[{"reason":"fan","drain":true}],"consumerRef":{"namespace":"shop","name":"m","uid":"m"}})");
    auto host = std::make_shared<api::Host>(*p.all<api::Host>()[0]);
    host->metadata.generation = 2;
    std::get<Refs<api::Host>>(p.objects) = {host};
    add_object<api::Machine>(p, "shop", "m",
                             R"("status":{"hostGeneration":)" + std::to_string(confirmed) +
                                 R"(,"conditions":[{"type":"Maintenance","message":"a pod is left","status":")" + status + R"("}]})");
    return page_at(p, {"hosts", "shop", "h"})["notReadyForWork"];
  };
  CHECK(warning("False", 2) == "a pod is left");
  CHECK(warning("True", 1) == "The operator hasn't confirmed it.");
  CHECK(warning("True", 2) == "");
}

TEST_CASE("a Host may not be switched off while nothing has drained its node", "[console]") {
  FleetPicture p;
  add_object<api::Host>(p, "shop", "given", R"("spec":{"maintenance":{"reason":"its node was given back, and still runs"}})");
  add_object<api::Host>(p, "shop", "held",
                        R"("spec":{"maintenance":{"reason":"fan","drain":true},"consumerRef":{"namespace":"shop","name":"m","uid":"m"}})");
  add_object<api::Host>(p, "shop", "plain",
                        R"("spec":{"maintenance":{"reason":"fan"},"consumerRef":{"namespace":"shop","name":"m","uid":"m"}})");
  add_object<api::Host>(p, "shop", "spare", R"("spec":{"maintenance":{"reason":"fan"}})");
  for (const char* name : {"given", "held", "plain"}) CHECK(page_at(p, {"hosts", "shop", name})["notReadyForWork"] != "");
  CHECK(page_at(p, {"hosts", "shop", "held"})["state"] == "Draining");
  CHECK(page_at(p, {"hosts", "shop", "spare"})["notReadyForWork"] == "");
}

TEST_CASE("the whole name of a rack selects that rack alone, and the search says how many it leaves out", "[console]") {
  FleetPicture p;
  for (int i = 10; i < 40; ++i)
    add_object<api::Host>(p, "shop", std::format("h{}", i),
                          std::format(R"("spec":{{"hardware":{{"idc":"fra1","rack":"r{}"}}}})", i / 2 - 4));
  for (const char* rack : {"r1", "fra1/r1", "FRA1/R1"}) CHECK(page_at(p, {"hosts"}, {{"q", rack}})["count"] == 2);
  CHECK(page_at(p, {"hosts"}, {{"q", "fra1"}})["count"] == 30);
  CHECK(page_at(p, {"search"}, {{"q", "h"}})["count"] == 30);
}

TEST_CASE("a cluster is healthy only without a problem, and while an operator leads", "[console]") {
  const auto health = [](const std::string& condition, bool has_leader = true) {
    FleetPicture p;
    p.now = WallTime{1000s};
    if (!has_leader) p.leaderless_since = p.now;
    add_object<api::Cluster>(p, "shop", "c", R"("spec":{},"status":{"conditions":[{"type":"Ready","status":"True"})" + condition + "]}");
    return page_at(p, {"overview"})["clusters"][0]["health"];
  };
  CHECK(health("") == "Healthy");
  CHECK(health("", false) == "Unknown");
  CHECK(health(R"(,{"type":"BackupProven","status":"False","reason":"BackupFailed"})") == "Degraded");
  CHECK(health(R"(,{"type":"AddonsAvailable","status":"False","reason":"AddonsUnavailable"})") == "Degraded");
}

TEST_CASE("the calendar reaches the present, however often a window opens", "[console]") {
  FleetPicture p;
  p.now = *reconcile::parse_rfc3339("2026-03-26T12:31:00Z");
  add_object<api::ChangeBudget>(p, "", "b",
                                R"("spec":{"schedules":[{"name":"often","type":"Allow","cron":"*/10 * * * *","durationSeconds":300}]})");
  CHECK(std::ranges::contains(page_at(p, {"calendar"})["schedules"][0]["periods"], json("2026-03-26T12:30:00Z"),
                              [](const json& one) { return one["start"]; }));
}

TEST_CASE("the calendar says when a freeze and a window both permit an operation, and what waits for that", "[console]") {
  FleetPicture p;
  p.now = *reconcile::parse_rfc3339("2026-03-27T19:00:00Z");
  add_object<api::ChangeBudget>(p, "", "b", R"("spec":{"schedules":[
    {"name":"weekend","type":"Deny","cron":"0 18 * * 5","durationSeconds":172800,"operations":["MachineUpdate","MachineRollback"]},
    {"name":"nights","type":"Allow","cron":"0 2 * * *","durationSeconds":3600,"operations":["MachineUpdate"]}]})");
  add_object<api::Machine>(p, "shop", "m", R"("status":{"blockedBy":{"reason":"ScheduleClosed","message":"frozen"}})");
  add_object<api::Machine>(p, "shop", "n", R"("status":{"blockedBy":{"reason":"Other"}})");
  const auto page = page_at(p, {"calendar"});
  CHECK(page["closed"] == json::parse(R"([{"budget":"b","operation":"MachineUpdate","until":"2026-03-30T02:00:00Z"}])"));
  CHECK(page["schedules"][0]["operations"] == json{"MachineUpdate"});
  CHECK(page["held"]["first"] == json::parse(R"([{"kind":"Machine","namespace":"shop","name":"m","message":"frozen"}])"));
}

TEST_CASE("a class has its Clusters, and a Cluster its members", "[console]") {
  FleetPicture p;
  for (const char* name : {"a", "b"})
    add_object<api::Cluster>(p, "shop", name, R"("spec":{"controlPlane":{"machineSetRef":{"name":"members"}}},
      "status":{"resolved":{"class":"small","classSpec":{"nodePortAddress":"example.com"}}})");
  for (const char* name : {"member", "worker"}) add_object<api::Machine>(p, "shop", name, R"("spec":{"clusterName":"a"})");
  auto member = std::make_shared<api::Machine>(*p.all<api::Machine>()[0]);
  member->metadata.labels.set(api::label::set_name, "members");
  std::get<Refs<api::Machine>>(p.objects)[0] = member;
  const auto classes = page_at(p, {"classes"})["classes"];
  REQUIRE(classes.size() == 1);
  CHECK((classes[0]["clusters"].size() == 2 && classes[0]["spec"]["nodePortAddress"] == "example.com"));
  const auto members = page_at(p, {"clusters", "shop", "a"})["members"];
  CHECK((members.size() == 1 && members[0]["name"] == "member"));
  CHECK(page_at(p, {"clusters", "shop", "b"})["members"].empty());
}
