// Tests the plan of a Host's power pass by pass. controllers/bmc/loop/simulation_test.cpp lets it run against a whole BMC.
#include "controllers/bmc/plan.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/reasons/cluster.hpp"
#include "apis/v1alpha1/reasons/machine.hpp"
#include "apis/v1alpha1/reasons/repair.hpp"
#include "controllers/common/operation_name.hpp"
#include "reconcile/plan/http.hpp"
#include "reconcile/plan/testing.hpp"

using namespace endstate;
using namespace std::chrono_literals;
using nlohmann::json;
using reconcile::Code, reconcile::Error, reconcile::WallTime;
using Step = v1alpha1::RepairStepType;
namespace api = v1alpha1;
namespace reason = v1alpha1::reason;

namespace {

constexpr WallTime start{1'795'392'000s};
const std::string list_url = "https://10.1.0.7/redfish/v1/Systems", system_url = list_url + "/1";

// One Host and its Machine. Each run() is a pass; the status that it writes is kept.
struct Rig {
  std::shared_ptr<api::Host> host = std::make_shared<api::Host>();
  std::shared_ptr<api::Machine> machine = std::make_shared<api::Machine>();
  bmc::BmcSnapshot s;
  reconcile::Plan plan;

  explicit Rig(std::optional<Step> step = Step::reboot) {
    host->metadata.name = "h1";
    host->metadata.name_space = "prod";
    host->metadata.uid = "host-uid";
    host->metadata.resource_version = "1";
    host->spec.hardware.serial_number = "S1";
    host->spec.bmc.emplace().address = "https://10.1.0.7";
    machine->metadata.name = "m1";
    machine->metadata.name_space = "prod";
    machine->metadata.uid = "machine-uid";
    machine->spec.cluster_name = "blue";
    machine->status.node_ref = api::UidRef{"h1", "node-uid"};
    agent(api::ConditionStatus::unknown, api::reason::agent_silent);
    if (step) begin(*step);
    s.ranges = {"10.1.0.0/16"};
    s.now = {reconcile::MonoTime(1h), start};
    json list;
    list["Members"][0]["@odata.id"] = "/redfish/v1/Systems/1";
    answers(list_url, list);
  }
  void agent(api::ConditionStatus status, std::string_view why) {
    auto& all = machine->status.conditions;
    all.assign(1, {});
    all[0].type = api::condition::agent_alive;
    all[0].status = status;
    all[0].reason = why;
  }
  // Locks the machine, as the machine loop does.
  void begin(Step step, const std::string& order = "r-1", std::chrono::seconds lasts = 600s) {
    api::Operation op;
    op.type = step == Step::reinstall ? api::OperationType::reinstall : api::OperationType::repair;
    op.owner = "repair";
    op.revision = order;
    op.start_time = s.now.wall == WallTime{} ? start : s.now.wall;
    op.deadline = op.start_time + lasts;
    op.step = step;
    op.by_bmc = true;
    op.id = reconcile::PermitRequest{.operation = operation_name(op), .subject_uid = machine->metadata.uid, .revision = op.revision}.id();
    machine->status.operation = op;
  }
  void answers(const std::string& url, const json& body, int status = 200) {
    auto& fact = s.facts[url];
    fact = {};
    fact.at = s.now.mono;
    fact.time = s.now.wall;
    fact.body = body.dump();
    fact.status = status;
  }
  static json system(const std::string& power) {
    return {{"@odata.id", "/redfish/v1/Systems/1"},
            {"@odata.etag", "\"7\""},
            {"SerialNumber", "S1"},
            {"PowerState", power},
            {"Boot", {{"BootSourceOverrideTarget", "None"}}},
            {"Actions", {{"#ComputerSystem.Reset", {{"target", "/redfish/v1/Systems/1/Actions/ComputerSystem.Reset"}}}}}};
  }
  void reads(const std::string& power) { answers(system_url, system(power)); }
  void fails(Error error) {
    answers(system_url, json::object(), 0);
    s.facts[system_url].body = reconcile::fail(std::move(error));
  }
  void pass_time(std::chrono::seconds by) {
    s.now.mono += by;
    s.now.wall += by;
  }
  const reconcile::Plan& run() {
    s.host = std::make_shared<api::Host>(*host);
    s.machine = machine;
    plan = bmc::plan(s);
    s.failures.clear();
    if (plan.status && plan.status->changed) host->status.bmc = plan.status->status.as<bmc::HostBmcStatus>()->bmc;
    return plan;
  }
  // Does a pass, and returns the ResetType that is sent, or "". The BMC accepts it.
  std::string sends() {
    run();
    std::string out;
    for (const auto& a : plan.actions) {
      if (!a.mark.empty()) s.accepted[a.mark] = s.now.mono;
      if (const auto body = reconcile::body_of(a); body.contains("ResetType")) out = body["ResetType"].get<std::string>();
    }
    return out;
  }
  // The Host is off, and the BMC accepts the boot override.
  void overrides_boot() {
    reads("Off");
    CHECK(sends().empty());
    REQUIRE(plan.actions.size() == 1);
    CHECK(reconcile::body_of(plan.actions[0])["Boot"]["BootSourceOverrideTarget"] == "Pxe");
    CHECK(plan.actions[0].guarded);
    pass_time(5s);
    reads("Off");
  }
  // The last request gets this error.
  void request_fails(Error error) {
    s.failures.push_back({.what = "create computersystems prod/h1",
                          .verb = reconcile::Verb::create,
                          .resource = bmc::device_kind.resource,
                          .key = {"prod", "h1"},
                          .error = std::move(error)});
    s.failed = s.now.mono;
  }
  // Does a pass that sends this, and gets that error.
  void sends_in_vain(const std::string& type, Error error) {
    run();
    REQUIRE_FALSE(plan.actions.empty());
    CHECK(reconcile::body_of(plan.actions.back())["ResetType"] == type);
    request_fails(std::move(error));
  }
  // What the BMC answers if it refuses a request: 400, 403 or 409.
  static Error refusal(int http_status) {
    const auto code = http_status == 403 ? Code::forbidden : http_status == 409 ? Code::conflict : Code::invalid;
    return {code, "the server answered HTTP " + std::to_string(http_status), {}, {}, http_status};
  }
  const api::BmcStatus& status() const {
    REQUIRE(host->status.bmc);
    return *host->status.bmc;
  }
  std::string failure() const {  // the reason, or "" while nothing has failed
    const auto& known = host->status.bmc;
    return known && known->result == api::BmcResult::failed ? known->reason.str() : std::string();
  }
  bool is_done() const { return status().result == api::BmcResult::done; }
};

}  // namespace

TEST_CASE("bmc: a host that answers again before the first request isn't switched off", "[bmc]") {
  const auto step = GENERATE(Step::reboot, Step::evict);
  Rig r(step);
  const auto come_back = [&](api::ConditionStatus node) {
    r.agent(api::ConditionStatus::true_, api::reason::agent_alive);
    r.machine->status.conditions.push_back({.type = api::condition::node_ready, .status = node});
  };
  r.fails({Code::unavailable, "connection refused"});
  REQUIRE(r.sends().empty());
  r.pass_time(60s);
  SECTION("whether its BMC answers or not") {
    if (GENERATE(true, false)) r.reads("On");
    come_back(api::ConditionStatus::true_);
    CHECK(r.sends().empty());
    CHECK(r.failure() == "Superseded");
    CHECK(r.plan.events.empty());
    r.reads("On");
    CHECK(r.sends().empty());
  }
  SECTION("but its agent alone isn't enough") {
    r.reads("On");
    come_back(api::ConditionStatus::unknown);
    CHECK(r.sends() == "ForceOff");
  }
  SECTION("also if it was off when its BMC last answered") {
    r.host->status.bmc->power = api::PowerState::off;
    come_back(api::ConditionStatus::true_);
    r.run();
    CHECK(r.failure().empty());
    r.reads("On");
    CHECK(r.sends().empty());
    CHECK(r.failure() == "Superseded");
  }
  SECTION("but a Reinstall goes on") {
    r.begin(Step::reinstall, "r-2");
    come_back(api::ConditionStatus::true_);
    auto system = Rig::system("On");
    system["Boot"]["BootSourceOverrideTarget@Redfish.AllowableValues"] = json::array({"Pxe"});
    r.answers(system_url, system);
    CHECK(r.sends() == "ForceOff");
  }
  SECTION("and what has begun is finished") {
    r.reads("On");
    REQUIRE(r.sends() == "ForceOff");
    come_back(api::ConditionStatus::true_);
    r.run();
    CHECK(r.failure().empty());
  }
}

TEST_CASE("bmc: a reboot is ForceOff until Off is read, then On until On is read", "[bmc]") {
  Rig r;
  CHECK(r.sends().empty());  // the system isn't read yet
  REQUIRE(r.plan.queries.size() == 2);
  CHECK(r.plan.queries[1].http->url == system_url);
  CHECK_FALSE(r.plan.status);

  r.reads("On");
  CHECK(r.sends() == "ForceOff");
  REQUIRE(r.plan.permit);
  CHECK(r.plan.permit->id() == r.machine->status.operation->id.view());  // the grant that the machine has already
  CHECK(r.plan.actions.at(0).guarded);
  REQUIRE(r.plan.status);
  CHECK(r.plan.status->first);  // a leader with an old cache fails here, and sends nothing
  CHECK(r.status().operation_id == r.machine->status.operation->id);

  r.pass_time(5s);
  r.reads("On");
  CHECK(r.sends().empty());  // it takes some seconds
  r.pass_time(5s);
  r.reads("Off");
  CHECK(r.sends() == "On");
  CHECK(r.plan.status->first);
  CHECK(r.status().off_time == r.s.now.wall);
  r.pass_time(5s);
  r.reads("PoweringOn");
  CHECK(r.sends().empty());
  r.pass_time(5s);
  r.reads("On");
  CHECK(r.sends().empty());
  CHECK(r.is_done());
  r.pass_time(5s);
  CHECK(r.sends().empty());
  CHECK_FALSE(r.plan.permit);
}

TEST_CASE("bmc: whoever leads next goes on from what is stored and read", "[bmc]") {
  Rig r;
  r.reads("On");
  CHECK(r.sends() == "ForceOff");
  r.s.accepted.clear();  // another process
  r.pass_time(30s);
  r.reads("Off");
  CHECK(r.sends() == "On");
  r.s.accepted.clear();
  r.pass_time(5s);
  SECTION("the request had arrived") {
    r.reads("On");
    CHECK(r.sends().empty());
    CHECK(r.is_done());
  }
  SECTION("it had not") {
    r.reads("Off");
    CHECK(r.sends() == "On");
  }
  SECTION("an answer from before the host was off says nothing") {
    r.reads("On");
    r.s.facts[system_url].time = r.status().off_time;
    CHECK(r.sends().empty());
    CHECK_FALSE(r.is_done());
  }
}

TEST_CASE("bmc: a host that is off already is switched on", "[bmc]") {
  Rig r;
  r.reads("Off");
  CHECK(r.sends() == "On");
}

TEST_CASE("bmc: a host isn't left off because its machine is being deleted", "[bmc]") {
  Rig r;
  r.reads("On");
  CHECK(r.sends() == "ForceOff");
  r.machine->metadata.deletion_timestamp = r.s.now.wall;
  r.pass_time(5s);
  r.reads("Off");
  CHECK(r.sends() == "On");
  r.pass_time(5s);
  r.reads("On");
  r.run();
  CHECK(r.is_done());
}

TEST_CASE("bmc: OutOfService needs two readings of Off, 10 s apart, and the host stays off", "[bmc]") {
  Rig r(Step::evict);
  r.reads("On");
  CHECK(r.sends() == "ForceOff");
  r.pass_time(10s);
  r.reads("Off");
  CHECK(r.sends().empty());
  r.pass_time(5s);
  r.reads("Off");
  CHECK(r.sends().empty());
  CHECK_FALSE(r.is_done());
  SECTION("it is off") {
    r.pass_time(5s);
    r.reads("Off");
    CHECK(r.sends().empty());
    CHECK(r.is_done());
    CHECK(r.status().off_again_time - r.status().off_time >= 10s);
    r.pass_time(60s);
    r.reads("On");  // somebody has switched it on
    CHECK(r.sends().empty());
    CHECK(r.status().power == api::PowerState::on);
    CHECK(r.status().off_again_time == WallTime{});
  }
  SECTION("the BMC has lied") {
    r.pass_time(5s);
    r.reads("On");
    CHECK(r.status().off_time != WallTime{});
    r.sends();
    CHECK(r.status().off_time == WallTime{});
    r.pass_time(60s);
    r.reads("On");
    CHECK(r.sends() == "ForceOff");
    CHECK_FALSE(r.is_done());
  }
}

// Kubernetes would start the pods of a running host elsewhere, and detach its volumes.
TEST_CASE("bmc: a BMC that says Off is believed only after it has answered ForceOff", "[bmc]") {
  Rig r(Step::evict);
  r.reads("Off");
  SECTION("it accepts it") { CHECK(r.sends() == "ForceOff"); }
  SECTION("another process leads, and doesn't know what was accepted") {
    CHECK(r.sends() == "ForceOff");
    r.s.accepted.clear();
    r.pass_time(5s);
    r.reads("Off");
    CHECK(r.sends() == "ForceOff");
  }
  SECTION("it refuses it, because the host is off") {
    r.sends_in_vain("ForceOff", Rig::refusal(GENERATE(400, 409)));
    CHECK(r.sends().empty());
    CHECK(r.status().off_refused_time == r.s.now.wall);
    r.s.failed.reset();  // another process leads, and goes on
  }
  SECTION("its answer is lost, and then it refuses it") {
    r.sends_in_vain("ForceOff", {Code::maybe_done, "the reply was lost", {}, {}});
    r.pass_time(15s);
    r.reads("Off");
    r.sends_in_vain("ForceOff", Rig::refusal(409));
  }
  SECTION("the first request isn't sent, because the Secret has no password") {
    r.sends_in_vain("ForceOff", {Code::invalid, "Secret prod/bmc: has no key password", {}, {}});
    r.pass_time(15s);
    r.reads("Off");
    CHECK(r.sends() == "ForceOff");
  }
  r.pass_time(5s);
  r.reads("Off");
  CHECK(r.sends().empty());
  CHECK(r.status().off_time == WallTime{});  // the host may still be going off
  for (int reading = 0; reading < 2; ++reading) {
    CHECK_FALSE(r.is_done());
    r.pass_time(10s);
    r.reads("Off");
    CHECK(r.sends().empty());
  }
  CHECK(r.is_done());
}

TEST_CASE("bmc: a host that is on doesn't count as off because its BMC refuses ForceOff", "[bmc]") {
  Rig r(GENERATE(Step::evict, Step::reboot));
  const int http_status = GENERATE(400, 409);
  for (; r.failure().empty(); r.pass_time(5s)) {
    REQUIRE(r.s.now.wall < start + 600s);
    r.reads("On");
    r.run();
    if (!r.plan.actions.empty()) r.request_fails(Rig::refusal(http_status));
  }
  CHECK(r.failure() == reason::bmc_refused);
  CHECK(r.status().off_refused_time == WallTime{});
}

TEST_CASE("bmc: a reinstallation boots from the network once, with a new token", "[bmc]") {
  Rig r(Step::reinstall);
  r.reads("On");
  CHECK(r.sends() == "ForceOff");
  r.pass_time(10s);
  r.overrides_boot();
  CHECK(r.plan.actions[0].get<reconcile::write::HttpRequest>()->if_match == "\"7\"");
  CHECK(r.sends() == "On");
  REQUIRE(r.plan.actions.size() == 2);
  const auto id = r.machine->status.operation->id.str();
  CHECK(reconcile::body_of(r.plan.actions[0]) == json{{"metadata", {{"annotations", {{api::enrolment::wanted, id}}}}}});
  CHECK(r.plan.actions[0].stage < r.plan.actions[1].stage);  // the host is switched on after that
  r.pass_time(10s);
  r.reads("On");
  CHECK(r.sends().empty());
  CHECK(r.is_done());
}

TEST_CASE("bmc: nothing is switched off that can't be switched on, or can't boot as it must", "[bmc]") {
  auto system = Rig::system("On");
  const auto step = GENERATE(Step::reboot, Step::reinstall);
  if (step == Step::reboot)
    system["Actions"]["#ComputerSystem.Reset"]["ResetType@Redfish.AllowableValues"] = {"ForceOff", "ForceRestart", "Nmi"};
  else
    system.erase("Boot");
  Rig r(step);
  r.answers(system_url, system);
  CHECK(r.sends().empty());
  CHECK(r.failure() == reason::bmc_refused);
}

TEST_CASE("bmc: the BMC of another machine gets nothing but GETs", "[bmc]") {
  Rig r;
  auto other = Rig::system("On");
  other["SerialNumber"] = "S2";
  r.answers(system_url, other);
  CHECK(r.sends().empty());
  CHECK(r.failure() == reason::bmc_mismatch);
  CHECK(r.plan.actions.empty());
  CHECK(r.plan.events.size() == 1);
  for (const auto& q : r.plan.queries) CHECK(q.http->method == "GET");
}

TEST_CASE("bmc: an answer from before the operation isn't used", "[bmc]") {
  Rig r(std::nullopt);
  r.reads("Off");
  r.pass_time(55s);
  r.begin(Step::reboot);
  r.run();
  CHECK_FALSE(r.host->status.bmc);
  r.reads("Off");
  r.run();
  CHECK(r.status().off_time == r.s.now.wall);
}

TEST_CASE("bmc: an answer from a former address isn't used", "[bmc]") {
  Rig r;
  r.reads("On");
  r.host->spec.bmc->address = "https://10.1.0.8";
  CHECK(r.sends().empty());
  CHECK_FALSE(r.host->status.bmc);
}

TEST_CASE("bmc: what only a user can mend ends the operation at once", "[bmc]") {
  Rig r;
  std::string_view why = reason::bmc_refused;
  SECTION("401") { r.answers(system_url, json::object(), 401); }
  SECTION("403") { r.answers(system_url, json::object(), 403); }
  SECTION("a redirect") { r.answers(system_url, json::object(), 302); }
  SECTION("its certificate") { r.fails({Code::unavailable, "no trust", {}, std::string(reconcile::http_error::bad_certificate)}); }
  SECTION("its address") {
    r.fails({Code::invalid, "not in a range", {}, std::string(reconcile::http_error::not_allowed)});
    why = reason::bmc_not_allowed;
  }
  SECTION("a link to another server") {
    auto system = Rig::system("On");
    system["Actions"]["#ComputerSystem.Reset"]["target"] = "https://evil/reset";
    r.answers(system_url, system);
  }
  SECTION("no ranges") {
    r.s.ranges.clear();
    why = reason::bmc_not_allowed;
  }
  SECTION("no spec.bmc any more") {
    r.host->spec.bmc.reset();
    why = reason::no_bmc;
  }
  SECTION("the request is refused") {
    r.reads("On");
    r.sends_in_vain("ForceOff", Rig::refusal(403));
  }
  CHECK(r.sends().empty());
  CHECK(r.failure() == why);
}

TEST_CASE("bmc: if the BMC can't be used any more while the host is off, a user is told, and it is tried until the deadline", "[bmc]") {
  Rig r;
  r.reads("On");
  CHECK(r.sends() == "ForceOff");
  if (GENERATE(false, true)) r.s.accepted.clear();  // another process leads
  const bool is_read_off = GENERATE(false, true);
  if (is_read_off) {
    r.pass_time(5s);
    r.reads("Off");
    r.run();
  }
  if (GENERATE(false, true)) {
    r.pass_time(5s);
    r.answers(system_url, json::object(), 503);
    r.run();
  }
  const int status = GENERATE(401, 404, 200);
  const auto fails = [&] {
    auto system = Rig::system("Off");
    system["SerialNumber"] = "";  // 200: it doesn't know the host without power
    r.pass_time(5s);
    r.answers(system_url, system, status);
    CHECK(r.sends().empty());
  };
  fails();
  CHECK(r.failure().empty());
  CHECK_FALSE(r.status().reason.empty());
  CHECK_THAT(r.status().message.str(), Catch::Contains("the Host may be off"));
  CHECK(r.plan.events.size() == 1);
  fails();
  CHECK(r.plan.events.empty());
  SECTION("it is mended, for instance by the new password in the Secret") {
    r.pass_time(5s);
    r.reads("Off");
    CHECK(r.sends() == "On");
    CHECK(r.status().reason.empty());
    r.pass_time(5s);
    r.reads("On");
    r.run();
    CHECK(r.is_done());
  }
  SECTION("it isn't") {
    while (r.failure().empty()) {
      fails();
      REQUIRE(r.s.now.wall < start + 600s);
    }
    CHECK(r.s.now.wall > start + 580s);
    CHECK_THAT(r.status().message.str(), Catch::Contains("the Host may be off"));
    CHECK(r.plan.events.size() == 1);
  }
}

TEST_CASE("bmc: a host that is off isn't given up because its BMC refuses to switch it on, and a user is told once", "[bmc]") {
  Rig r;
  r.reads("On");
  CHECK(r.sends() == "ForceOff");
  std::size_t events = 0;
  for (int tries = 0; tries < 5; ++tries) {
    r.pass_time(15s);
    r.reads("Off");
    r.sends_in_vain("On", Rig::refusal(403));
    REQUIRE(r.plan.status);
    CHECK(r.plan.status->first);  // a leader with an old cache sends nothing
    CHECK(r.sends().empty());
    events += r.plan.events.size();
    CHECK(r.failure().empty());
    CHECK(r.status().reason == reason::bmc_refused);
    CHECK_THAT(r.status().message.str(), Catch::Contains("the Host may be off"));
  }
  CHECK(events == 1);
  r.pass_time(15s);
  r.reads("Off");
  CHECK(r.sends() == "On");
  r.pass_time(5s);
  r.reads("On");
  r.run();
  CHECK(r.is_done());
  CHECK(r.status().reason.empty());
}

TEST_CASE("bmc: if a BMC can't switch on a host that it has switched off, a user is told once", "[bmc]") {
  Rig r;
  r.reads("On");
  CHECK(r.sends() == "ForceOff");
  auto system = Rig::system("Off");
  system["Actions"]["#ComputerSystem.Reset"]["ResetType@Redfish.AllowableValues"] = {"ForceOff", "ForceRestart", "Nmi"};
  std::size_t events = 0;
  for (int reading = 0; reading < 5; ++reading) {
    r.pass_time(5s);
    r.answers(system_url, system);
    CHECK(r.sends().empty());
    events += r.plan.events.size();
  }
  CHECK(events == 1);
  CHECK(r.status().reason == reason::bmc_refused);
}

TEST_CASE("bmc: an address in the networks of the Host's own cluster isn't called, unless --bmc-ranges names a part of them", "[bmc]") {
  Rig r(GENERATE(std::optional<Step>(), std::optional<Step>(Step::reboot)));  // also while the power is only watched
  auto cluster = std::make_shared<api::Cluster>();
  auto& network = cluster->spec.cluster_network.emplace();
  (GENERATE(false, true) ? network.pods : network.services).cidr_blocks = {"10.1.0.0/24"};
  r.s.cluster = cluster;
  r.s.ranges = {"10.0.0.0/8"};
  r.run();
  CHECK(r.plan.queries.empty());
  CHECK(r.status().reason == reason::bmc_not_allowed);
  r.host->status.bmc.reset();
  r.s.ranges = {"10.0.0.0/8", "10.1.0.0/28"};
  r.run();
  CHECK(r.plan.queries.size() == 2);
}

TEST_CASE("bmc: each request names the networks of the Host's cluster, so that a name can't lead into them", "[bmc]") {
  Rig r(Step::reinstall);
  auto cluster = std::make_shared<api::Cluster>();
  auto& network = cluster->spec.cluster_network.emplace();
  network.pods.cidr_blocks = {"10.128.0.0/14"};
  network.services.cidr_blocks = {"10.96.0.0/16"};
  r.s.cluster = cluster;
  const std::vector<std::string> both{"10.128.0.0/14", "10.96.0.0/16"};
  r.reads("On");
  REQUIRE(r.sends() == "ForceOff");
  r.pass_time(10s);
  r.overrides_boot();
  std::vector<std::vector<std::string>> read, written;
  for (const auto& query : r.plan.queries)
    if (query.http) read.push_back(query.http->reserved);
  for (const auto& action : r.plan.actions)
    if (const auto* request = action.get<reconcile::write::HttpRequest>()) written.push_back(request->to.reserved);
  CHECK(read == std::vector(2, both));  // the list of systems, and the Host's
  CHECK(written == std::vector(1, both));
}

TEST_CASE("bmc: a BMC that doesn't answer is asked until the operation's deadline", "[bmc]") {
  Rig r;
  const bool busy = GENERATE(true, false);
  int writes = 0;
  while (r.failure().empty()) {
    if (busy)
      r.answers(system_url, json::object(), 503);
    else
      r.fails({Code::unavailable, "no reply within " + std::to_string(r.s.now.mono.time_since_epoch().count()) + " ms", {}, {}});
    CHECK(r.sends().empty());
    writes += r.plan.status && r.plan.status->changed;
    r.pass_time(5s);
    REQUIRE(r.s.now.wall < start + 600s);  // the machine loop must still find the reason
  }
  CHECK(r.failure() == reason::bmc_unreachable);
  CHECK(r.s.now.wall > start + 580s);
  CHECK(writes == 2);
}

TEST_CASE("bmc: while its cluster can't be seen, the time of an operation stands still", "[bmc]") {
  Rig r;
  r.pass_time(900s);
  r.s.gaps = {{start + 10s, start + 890s}};
  r.reads("On");
  CHECK(r.sends() == "ForceOff");
}

TEST_CASE("bmc: while its cluster can't be seen, a host is switched on, but neither off nor installed, and its status says so", "[bmc]") {
  const auto step = GENERATE(Step::reboot, Step::reinstall);
  Rig r(step);
  r.s.sight.seen = false;
  r.reads("On");
  CHECK(r.sends().empty());
  CHECK(r.status().reason == api::reason::waiting_for_connection);
  CHECK(r.plan.events.empty());
  r.s.sight.seen = true;
  CHECK(r.sends() == "ForceOff");
  CHECK_FALSE(r.plan.permit->forced);
  CHECK(r.status().reason.empty());
  r.s.sight.seen = false;  // perhaps because its API server runs on this host
  r.pass_time(5s);
  r.reads("Off");
  if (step == Step::reinstall) {
    CHECK(r.sends().empty());
    CHECK(r.status().reason == api::reason::waiting_for_connection);
    CHECK_THAT(r.status().message.str(), Catch::Contains("the Host may be off"));
    CHECK(r.plan.events.size() == 1);
    r.run();
    CHECK(r.plan.events.empty());
    if (GENERATE(false, true)) {  // but not for ever
      r.pass_time(11min);
      r.s.gaps = {{start, r.s.now.wall}};
      r.reads("Off");
      CHECK(r.sends() == "On");
      CHECK(r.plan.actions.size() == 1);
      CHECK(r.plan.permit->forced);
      return;
    }
    r.s.sight.seen = true;
    r.overrides_boot();
  }
  CHECK(r.sends() == "On");
  REQUIRE(r.plan.permit);
  CHECK(r.plan.permit->forced == (step == Step::reboot));
  CHECK(r.plan.permit->id() == r.machine->status.operation->id.view());
}

TEST_CASE("bmc: a host whose BMC always reports On is switched on when a step fails, because it may be off", "[bmc]") {
  const auto step = GENERATE(Step::reboot, Step::reinstall, Step::evict);
  const auto lasts = GENERATE(600s, 100s);  // there isn't always the time for three requests
  Rig r(step);
  r.begin(step, "r-1", lasts);
  std::vector<std::string> sent;
  std::size_t events = 0;
  for (; r.s.now.wall < start + 600s; r.pass_time(5s)) {
    r.reads("On");
    const auto type = r.sends();
    events += r.plan.events.size();
    if (type.empty()) continue;
    sent.push_back(type);
    CHECK(r.plan.actions.size() == 1);  // it doesn't boot from the network any more
    CHECK(r.plan.status->first);
  }
  std::vector<std::string> wanted(lasts == 600s ? 3U : 2U, "ForceOff");
  wanted.emplace_back("On");
  CHECK(sent == wanted);
  CHECK(r.failure() == reason::power_unchanged);
  CHECK_THAT(r.status().message.str(), Catch::StartsWith("the Host is on again"));
  CHECK(r.status().on_due_time == WallTime{});
  CHECK(events == 1);
}

TEST_CASE("bmc: a host that hangs while its power changes gets ForceOff, but a long self-test is waited for", "[bmc]") {
  Rig r(GENERATE(Step::reboot, Step::evict));
  const std::string state = GENERATE("PoweringOff", "PoweringOn");
  r.reads(state);
  CHECK(r.sends().empty());
  r.pass_time(60s);
  r.reads(state);
  CHECK(r.sends() == "ForceOff");
  if (r.machine->status.operation->step == Step::evict) return;
  r.pass_time(5s);
  r.reads("Off");
  CHECK(r.sends() == "On");
  for (int minute = 0; minute < 6; ++minute) {
    r.pass_time(60s);
    r.reads("PoweringOn");
    CHECK(r.sends().empty());
  }
  CHECK(r.failure().empty());
}

TEST_CASE("bmc: a host whose operation has ended while it was off is switched on, unless that would be wrong", "[bmc]") {
  Rig r;
  r.reads("On");
  CHECK(r.sends() == "ForceOff");
  r.machine->status.operation.reset();
  r.pass_time(5s);
  r.reads("On");  // ForceOff hasn't had its effect yet
  CHECK(r.sends().empty());
  r.pass_time(5s);
  r.reads("Off");
  std::string wanted;
  SECTION("it was cancelled") { wanted = "On"; }
  SECTION("its Machine is gone") {
    r.machine.reset();
    wanted = "On";
  }
  SECTION("its Machine is paused") { r.machine->spec.paused = true; }
  SECTION("it is in maintenance") { r.host->spec.maintenance.emplace(); }
  SECTION("the BMC is another's now") { r.host->spec.hardware.serial_number = "S2"; }
  SECTION("a day has passed") {
    r.pass_time(25h);
    r.reads("Off");
  }
  SECTION("an eviction follows") {
    r.begin(Step::evict, "r-2");
    CHECK(r.sends() == "ForceOff");
    const int readings = GENERATE(0, 1, 3);
    for (int i = 0; i < readings; ++i) {
      r.pass_time(10s);
      r.reads("Off");
      r.run();
    }
    REQUIRE(r.is_done() == (readings == 3));
    if (!r.is_done()) wanted = "On";  // nothing is gained by a host that may be off
    r.machine->status.operation.reset();
    r.pass_time(5min);
    r.reads("Off");
  }
  CHECK(r.sends() == wanted);
  if (wanted.empty()) return;
  CHECK(r.plan.status->first);
  CHECK_FALSE(r.plan.permit);
  r.pass_time(5s);
  r.reads("On");
  r.run();
  CHECK(r.status().on_due_time == WallTime{});
}

TEST_CASE("bmc: a fenced host is switched on later if its BMC doesn't answer during the reboot that follows", "[bmc]") {
  Rig r(Step::evict);
  r.reads("On");
  CHECK(r.sends() == "ForceOff");
  for (int i = 0; i < 3; ++i) {
    r.pass_time(10s);
    r.reads("Off");
    r.run();
  }
  REQUIRE(r.is_done());
  r.begin(Step::reboot, "r-2");
  while (r.failure().empty()) {
    r.pass_time(5s);
    r.fails({Code::unavailable, "no reply", {}, {}});
    r.run();
    REQUIRE(r.s.now.wall < start + 1h);
  }
  r.machine->status.operation.reset();
  r.pass_time(5min);
  r.reads("Off");
  CHECK(r.sends() == "On");
}

TEST_CASE("bmc: among several systems, only the one that is the Host is switched", "[bmc]") {
  Rig r;
  const std::string board_url = list_url + "/Board";
  json list;
  list["Members"][0]["@odata.id"] = "/redfish/v1/Systems/Board";
  list["Members"][1]["@odata.id"] = "/redfish/v1/Systems/1";
  r.answers(list_url, list);
  r.s.facts[list_url].time = start - 30min;  // it was read while the power was watched
  auto board = Rig::system("On");
  board["SerialNumber"] = "B1";
  board["Actions"]["#ComputerSystem.Reset"]["target"] = "/board/reset";
  r.reads("On");
  CHECK(r.sends().empty());  // the other one may have the same number
  bool is_found = false;
  int status = 200;
  SECTION("one matches") { is_found = true; }
  SECTION("the other one is broken") {
    is_found = true;
    status = 500;
  }
  SECTION("both match") { board["SerialNumber"] = "S1"; }
  SECTION("none matches") { r.host->spec.hardware.serial_number = "S2"; }
  r.answers(board_url, board, status);
  REQUIRE(r.sends() == (is_found ? "ForceOff" : ""));
  if (is_found)
    CHECK(r.plan.actions[0].get<reconcile::write::HttpRequest>()->to.url.starts_with(system_url));
  else
    CHECK(r.failure() == reason::bmc_mismatch);
}

TEST_CASE("bmc: a request that failed is repeated later, and only if a newer reading asks for it", "[bmc]") {
  Rig r;
  r.reads("On");
  r.run();
  REQUIRE(r.plan.actions.size() == 1);  // its answer is lost
  r.s.failed = r.s.now.mono + 1s;
  r.pass_time(5s);
  r.reads("On");
  CHECK(r.sends().empty());
  r.pass_time(15s);
  SECTION("it had no effect") {
    r.reads("On");
    CHECK(r.sends() == "ForceOff");
  }
  SECTION("it had arrived") {
    r.reads("Off");
    CHECK(r.sends() == "On");
  }
  SECTION("the last reading is too old") {
    r.pass_time(30s);
    CHECK(r.sends().empty());
  }
}

TEST_CASE("bmc: a host isn't switched off so late that it can't be switched on again", "[bmc]") {
  Rig r;
  r.pass_time(545s);
  r.reads("On");
  CHECK(r.sends().empty());
  r.reads("Off");
  CHECK(r.sends() == "On");  // but that always helps
}

TEST_CASE("bmc: a pause stops everything", "[bmc]") {
  Rig r;
  r.reads("On");
  SECTION("of the machine") { r.machine->spec.paused = true; }
  SECTION("of its cluster") {
    auto cluster = std::make_shared<api::Cluster>();
    cluster->spec.paused = true;
    r.s.cluster = cluster;
  }
  CHECK(r.sends().empty());
  CHECK(r.plan.queries.empty());
  CHECK_FALSE(r.plan.status);
}

TEST_CASE("bmc: the power of a silent machine is read once a minute, and BMCs aren't asked while all is well", "[bmc]") {
  Rig r(std::nullopt);
  const auto has_plan = [&] {
    r.s.host = r.host;
    r.s.machine = r.machine;
    return bmc::needs_plan(r.s);
  };
  CHECK(has_plan());
  r.reads("Off");
  r.run();
  CHECK(r.status().power == api::PowerState::off);
  CHECK(r.plan.actions.empty());
  CHECK(r.plan.again == 60s);
  r.agent(api::ConditionStatus::true_, api::reason::agent_alive);
  CHECK(has_plan());  // until it is read that the host is on
  r.reads("On");
  r.run();
  CHECK(r.status().power == api::PowerState::on);
  CHECK_FALSE(has_plan());
  SECTION("its cluster can't be seen: that says nothing about the machine") {
    r.agent(api::ConditionStatus::unknown, api::reason::agent_silent);
    r.s.sight.seen = false;
    CHECK_FALSE(has_plan());
  }
  SECTION("the BMC can't be read: the last state stays, with the reason") {
    r.agent(api::ConditionStatus::unknown, api::reason::agent_silent);
    r.answers(system_url, json::object(), 503);
    r.run();
    CHECK(r.status().power == api::PowerState::on);
    CHECK(r.status().reason == reason::bmc_unreachable);
    r.run();
    CHECK_FALSE(r.plan.status);
  }
  SECTION("without --bmc-ranges") {
    r.agent(api::ConditionStatus::unknown, api::reason::agent_silent);
    r.s.ranges.clear();
    CHECK_FALSE(has_plan());
  }
}
