// Plays a BMC that is slow, busy, reports old states and loses answers, while the operator is killed. The test plays the machine loop: it
// locks the Machine, and ends the operation when the BMC has a result.
#include <algorithm>
#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>
#include <set>
#include <utility>

#include "apis/v1alpha1/cluster.hpp"
#include "apis/v1alpha1/machine.hpp"
#include "controllers/bmc/loop/loop.hpp"
#include "controllers/bmc/redfish.hpp"
#include "controllers/guard/loop/disruptive.hpp"
#include "controllers/testing/loop_world.hpp"
#include "reconcile/kube/secret.hpp"

using namespace endstate;
using namespace std::chrono_literals;
using nlohmann::json;
using reconcile::Code, reconcile::HttpAnswer, reconcile::HttpCall, reconcile::MonoTime, reconcile::Result, reconcile::SimApi,
    reconcile::SimWorld;
namespace api = v1alpha1;

namespace {

// A BMC with one system. It accepts only sessions, and forgets them whenever the power changes.
class Device {
 public:
  explicit Device(SimWorld& world) : world_(world) {}
  std::string serial = "S1", password = "p";
  bool says_off = false;                // whatever the power is
  bool says_on = false;                 // the same
  bool refuses = false;                 // to switch the power to the state that it has already
  int busy = 0, lost = 0;               // per mille: 503; requests that are carried out, but not answered
  std::chrono::nanoseconds old{0};      // how long it goes on reporting the state before a change
  std::function<void()> after_request;  // called when it has accepted a reset
  int gets = 0, resets = 0, logins = 0;
  std::vector<MonoTime> wrong_logins;  // also each try of basic authentication
  bool adds_slash = false, has_location = true, has_settings = false;
  // Returns the answer to a PATCH that isn't carried out, or nullopt.
  std::function<std::optional<HttpAnswer>(const HttpCall&, const json& boot)> objects;
  json boot{{"BootSourceOverrideTarget", "None"}, {"BootSourceOverrideEnabled", "Disabled"}, {"BootSourceOverrideMode", "UEFI"}};
  std::string health = "OK";
  int network_boots = 0;
  std::size_t sessions() const { return sessions_.size(); }
  int switched_off = 0, switched_on = 0;  // changes of the power

  bool is_on() {
    settle();
    return on_;
  }
  void push_button() { change(!is_on(), 0s); }

  Result<HttpAnswer> answer(const HttpCall& call) {
    settle();
    if (call.method != "DELETE" && world_.with_probability(busy)) return HttpAnswer{503, "busy", {{"retry-after", "2"}}};
    std::string path = call.url.substr(call.url.find("/redfish"));
    if (adds_slash && call.method != "DELETE") {
      if (!path.ends_with('/')) return HttpAnswer{308, "", {{"location", call.url + "/"}}};
      path.pop_back();
    }
    if (path.starts_with("/redfish/v1/SessionService/Sessions")) return session(call);
    if (!call.password.empty()) wrong_logins.push_back(world_.now());
    if (!is_known(call)) return HttpAnswer{401, "", {}};
    if (call.method == "PATCH") {
      const auto wanted = json::parse(call.body)["Boot"];
      if (path.ends_with("/Settings") != has_settings || on_) return HttpAnswer{400, "", {}};
      if (const auto answer = objects ? objects(call, wanted) : std::nullopt) return *answer;
      boot.update(wanted);
      return HttpAnswer{200, R"({"error":{"@Message.ExtendedInfo":[{"MessageId":"Base.1.4.Success"}]}})", {}};
    }
    if (path.ends_with("/Settings")) return HttpAnswer{200, (has_settings ? json{{"Boot", boot}} : json::object()).dump(), {}};
    if (call.method == "GET") {
      ++gets;
      return HttpAnswer{200,
                        path.ends_with("/Systems") ? R"({"Members":[{"@odata.id":"/redfish/v1/Systems/1"}]})" : system().dump(),
                        {{"etag", "W/\"7\""}}};
    }
    ++resets;
    const bool on = json::parse(call.body)["ResetType"] == "On";
    if (refuses && on == is_on()) return HttpAnswer{409, "", {}};
    if (on != is_on() && !next_) change(on, world_.between(1s, 20s));
    if (after_request) after_request();
    if (world_.with_probability(lost)) return reconcile::fail(Code::maybe_done, "the reply was lost");
    return HttpAnswer{202, "", {}};
  }

 private:
  struct Change {
    MonoTime at;
    bool on;
  };
  void change(bool on, std::chrono::nanoseconds after) {
    next_ = Change{world_.now() + after, on};
    settle();
  }
  void settle() {
    if (!next_ || world_.now() < next_->at) return;
    ++(next_->on ? switched_on : switched_off);
    on_ = next_->on;
    if (on_ && boot["BootSourceOverrideEnabled"] == "Once") {
      ++network_boots;
      boot["BootSourceOverrideEnabled"] = "Disabled";
    }
    changed_ = next_->at;
    next_.reset();
    sessions_.clear();
  }
  json system() const {
    const bool reported = says_on || (!says_off && (world_.now() < changed_ + old ? !on_ : on_));
    return {{"@odata.id", "/redfish/v1/Systems/1"},
            {"SerialNumber", serial},
            {"Status", {{"Health", "OK"}, {"HealthRollup", health}}},
            {"Boot", has_settings ? json{{"BootSourceOverrideTarget", "None"}, {"BootSourceOverrideEnabled", "Disabled"}} : boot},
            {"@Redfish.Settings", {{"SettingsObject", {{"@odata.id", "/redfish/v1/Systems/1/Settings"}}}}},
            {"PowerState", reported ? "On" : "Off"},
            {"Actions", {{"#ComputerSystem.Reset", {{"target", "/redfish/v1/Systems/1/Actions/ComputerSystem.Reset"}}}}}};
  }
  Result<HttpAnswer> session(const HttpCall& call) {
    if (call.method == "DELETE") {
      sessions_.erase(call.url.substr(call.url.rfind('/') + 1));
      return HttpAnswer{204, "", {}};
    }
    const auto login = json::parse(call.body);
    if (login["UserName"] != "root" || login["Password"] != password) {
      wrong_logins.push_back(world_.now());
      return HttpAnswer{400, "", {}};
    }
    ++logins;
    if (sessions_.size() >= 4) return HttpAnswer{503, "too many sessions", {}};
    const auto token = "t" + std::to_string(++last_session_);
    sessions_.insert(token);
    if (!has_location)
      return HttpAnswer{201, json{{"@odata.id", "/redfish/v1/SessionService/Sessions/" + token}}.dump(), {{"x-auth-token", token}}};
    return HttpAnswer{201, "{}", {{"x-auth-token", token}, {"location", "/redfish/v1/SessionService/Sessions/" + token}}};
  }
  bool is_known(const HttpCall& call) const {
    return std::any_of(call.headers.begin(), call.headers.end(),
                       [&](const auto& h) { return h.name == "X-Auth-Token" && sessions_.contains(h.value); });
  }

  SimWorld& world_;
  bool on_ = true;
  MonoTime changed_ = MonoTime(-1h);
  std::optional<Change> next_;
  std::set<std::string> sessions_;
  int last_session_ = 0;
};

struct Operator {
  bmc::BmcLoop loop;  // what it remembers is gone with its process
  endstate::testing::OperatorProcess process;
  Operator(SimWorld& world, SimApi& server, Device& device, bool powers, reconcile::SimFaults faults)
      : loop(powers ? std::vector<std::string>{"10.1.0.0/16"} : std::vector<std::string>()),
        process(world, server, {&loop}, {.program = "endstate", .disruptive = guard::disruptive}, faults) {
    process.env.on_http = [&device](const HttpCall& call) { return device.answer(call); };
    process.manager.start();
  }
};

struct Rig : endstate::testing::LoopWorld {
  Device device{world};
  std::unique_ptr<Operator> op;
  bool dies = false;  // the operator was killed, and the next one must start
  reconcile::SimFaults faults;

  explicit Rig(std::uint64_t seed = 1) : LoopWorld(seed) {
    const json login{{"username", "cm9vdA=="}, {"password", "cA=="}};  // root, p
    create<reconcile::SecretData>({{"metadata", {{"name", "bmc"}}}, {"data", login}});
    create<api::Cluster>({{"metadata", {{"name", "blue"}}}, {"spec", {{"controlPlane", {{"type", "External"}}}}}});
    create<api::Machine>({{"metadata", {{"name", "m1"}}}, {"spec", {{"clusterName", "blue"}}}});
    const std::string uid = object<api::Machine>("m1")["metadata"]["uid"];
    create<api::Host>({{"metadata", {{"name", "h1"}}},
                       {"spec",
                        {{"address", "10.0.0.1"},
                         {"hardware", {{"serialNumber", "S1"}}},
                         {"bmc", {{"address", "https://10.1.0.7"}, {"secretRef", {{"name", "bmc"}}}}},
                         {"consumerRef", {{"kind", "Machine"}, {"namespace", "default"}, {"name", "m1"}, {"uid", uid}}}}}});
    patch_machine({{"hostRef", {{"name", "h1"}}}, {"nodeRef", {{"name", "h1"}}}});
  }
  void patch_machine(const json& status) { patch<api::Machine>("m1", {{"status", status}}, "status"); }
  void agent(bool silent) {
    json alive{{"type", "AgentAlive"}, {"lastTransitionTime", reconcile::format_rfc3339(world.wall())}};
    alive["status"] = silent ? "Unknown" : "True";
    alive["reason"] = silent ? "AgentSilent" : "AgentAlive";
    patch_machine({{"conditions", json::array({alive})}});
  }

  void start(bool powers = true) { op = std::make_unique<Operator>(world, server, device, powers, faults); }
  // Starts an operator in a world in which everything goes wrong, in another way for each seed.
  void start_in_trouble(std::uint64_t seed) {
    faults = {.refused = 20, .reply_lost = 20, .request_lost = 10, .watch_lag = std::chrono::milliseconds(seed % 3 * 700)};
    device.busy = seed % 4 == 0 ? 100 : 0;
    device.lost = seed % 3 == 0 ? 300 : 0;
    device.old = std::chrono::seconds(seed % 5 * 2);
    device.refuses = seed / 4 % 2 == 0;
    const int deadly = static_cast<int>(seed % 4);  // the operator dies after this request; 0: it lives
    device.after_request = [this, deadly, requests = 0]() mutable {
      if (++requests != deadly) return;
      op->process.env.kill();
      dies = true;
    };
    start();
    op->process.env.http_takes = std::chrono::seconds(seed % 4);
  }
  // Locks the Machine for a step that a BMC must carry out.
  void lock(const std::string& id, const std::string& step) {
    patch_machine({{"operation",
                    {{"id", id},
                     {"type", "Repair"},
                     {"owner", "repair"},
                     {"revision", "order-" + id},
                     {"startTime", reconcile::format_rfc3339(world.wall())},
                     {"deadline", reconcile::format_rfc3339(world.wall() + 900s)},
                     {"step", step},
                     {"byBMC", true}}}});
  }
  json bmc() const { return object<api::Host>("h1").value("/status/bmc"_json_pointer, json::object()); }
  // Runs until the BMC has a result for that operation, and then unlocks the Machine. A killed operator is replaced.
  std::string result_of(const std::string& id) {
    for (int second = 0; second < 900; ++second) {
      world.run_for(1s);
      if (std::exchange(dies, false)) start();
      const auto known = bmc();
      if (known.value("operationID", "") != id || !known.contains("result")) continue;
      patch_machine({{"operation", nullptr}});
      return known["result"].get<std::string>() + known.value("reason", "");
    }
    return "none";
  }
};

}  // namespace

TEST_CASE("whatever a BMC does, and whenever the operator dies, a host is switched off once and ends on", "[bmc]") {
  reconcile::for_seeds(150, [](std::uint64_t seed) {
    INFO("seed " << seed);
    Rig r(seed);
    r.agent(true);
    r.start_in_trouble(seed);
    r.lock("op-1", "Reboot");
    REQUIRE(r.result_of("op-1") == "Done");
    r.world.run_for(1min);
    REQUIRE(r.device.is_on());
    REQUIRE(r.device.switched_off == 1);
    REQUIRE(r.device.switched_on == 1);

    // It is never switched off for another operation, or for none.
    r.agent(false);
    const int resets = r.device.resets;
    r.world.run_for(20min);
    REQUIRE(r.device.resets == resets);
    REQUIRE(r.device.is_on());
  });
}

TEST_CASE("whatever a BMC does, and whenever the operator dies, an eviction ends with a host that is off", "[bmc]") {
  reconcile::for_seeds(100, [](std::uint64_t seed) {
    INFO("seed " << seed);
    Rig r(seed);
    r.agent(true);
    const bool was_off = seed % 7 < 2;
    if (was_off) r.device.push_button();
    r.start_in_trouble(seed);
    r.lock("op-1", "Evict");
    REQUIRE(r.result_of("op-1") == "Done");
    REQUIRE_FALSE(r.device.is_on());
    r.world.run_for(1min);
    REQUIRE_FALSE(r.device.is_on());
    REQUIRE(r.device.switched_off == 1);
  });
}

TEST_CASE("bmc loop: a host that is switched off for good stays off until the next reboot", "[bmc]") {
  Rig r;
  r.agent(true);
  r.start();
  r.lock("op-1", "Evict");
  CHECK(r.result_of("op-1") == "Done");
  CHECK_FALSE(r.device.is_on());
  CHECK(r.bmc()["power"] == "Off");
  CHECK(r.bmc().contains("offAgainTime"));
  r.world.run_for(10min);
  CHECK_FALSE(r.device.is_on());
  SECTION("by endstate") {
    r.lock("op-2", "Reboot");
    CHECK(r.result_of("op-2") == "Done");
    CHECK(r.device.is_on());
    CHECK(r.device.switched_off == 1);
  }
  SECTION("by a person: then it doesn't count as off any more") {
    r.device.push_button();
    r.world.run_for(2min);
    CHECK(r.bmc()["power"] == "On");
    CHECK_FALSE(r.bmc().contains("offAgainTime"));
  }
}

TEST_CASE("bmc loop: a host that runs is switched off, even if its BMC has always said that it is off", "[bmc]") {
  Rig r;
  r.device.says_off = true;
  r.agent(true);
  r.start();
  r.lock("op-1", "Evict");
  CHECK(r.result_of("op-1") == "Done");
  r.world.run_for(5s);
  CHECK_FALSE(r.device.is_on());
}

TEST_CASE("bmc loop: a host isn't left off because its BMC always reports On", "[bmc]") {
  Rig r;
  r.device.says_on = true;
  r.device.refuses = GENERATE(false, true);
  r.agent(true);
  r.start();
  r.lock("op-1", "Reboot");
  CHECK(r.result_of("op-1") == "FailedPowerUnchanged");
  r.world.run_for(30s);
  CHECK(r.device.switched_off == 1);
  CHECK(r.device.is_on());
}

TEST_CASE("bmc loop: a password that ends while the host is off", "[bmc]") {
  Rig r;
  r.agent(true);
  r.device.after_request = [&] { r.device.password = "n"; };
  r.start();
  r.lock("op-1", "Reboot");
  r.world.run_for(2min);
  CHECK_FALSE(r.device.is_on());
  CHECK(r.bmc()["reason"] == "BmcRefused");
  CHECK_FALSE(r.bmc().contains("result"));
  SECTION("its Secret gets the new one in time") {
    r.patch<reconcile::SecretData>("bmc", {{"data", {{"password", "bg=="}}}});
    CHECK(r.result_of("op-1") == "Done");
    CHECK(r.device.is_on());
  }
  SECTION("only after the operation has failed") {
    CHECK(r.result_of("op-1") == "FailedBmcRefused");
    r.start();
    r.world.run_for(1h);
    r.patch<reconcile::SecretData>("bmc", {{"data", {{"password", "bg=="}}}});
    r.world.run_for(3min);
    CHECK(r.device.is_on());
    CHECK_FALSE(r.bmc().contains("onDueTime"));
  }
}

TEST_CASE("bmc loop: the BMC of another machine is never asked to do anything", "[bmc]") {
  Rig r;
  r.device.serial = "S2";
  r.agent(true);
  r.start();
  r.lock("op-1", "Reboot");
  CHECK(r.result_of("op-1") == "FailedBmcMismatch");
  r.world.run_for(10min);
  CHECK(r.device.resets == 0);
}

TEST_CASE("bmc loop: without --bmc-ranges no BMC is called", "[bmc]") {
  Rig r;
  r.agent(true);
  r.start(false);
  r.lock("op-1", "Reboot");
  CHECK(r.result_of("op-1") == "FailedBmcNotAllowed");
  r.world.run_for(10min);
  CHECK(r.device.gets == 0);
}

TEST_CASE("bmc loop: BMCs cost nothing while all is well, and little while a machine is silent", "[bmc]") {
  Rig r;
  r.agent(false);
  r.start();
  r.world.run_for(1h);
  CHECK(r.device.gets == 2);  // the check
  CHECK(r.bmc()["check"]["reason"] == "Ready");
  r.start();
  r.world.run_for(1h);
  CHECK(r.device.gets == 2);
  r.agent(true);
  r.world.run_for(10min);
  CHECK(r.device.gets <= 14);
  CHECK(r.device.gets >= 8);
  CHECK(r.bmc()["power"] == "On");
  CHECK(r.server.writes["apply hosts/status"] == 1);
  r.agent(false);
  r.world.run_for(1min);
  const int gets = r.device.gets;
  r.world.run_for(1h);
  CHECK(r.device.gets == gets);
}

TEST_CASE("bmc loop: a reinstallation works with the habits of real BMCs", "[bmc]") {
  const auto answer_takes = GENERATE(0s, 11s);
  Rig r;
  const auto only_if = [&](int status, const std::function<bool(const HttpCall&, const json&)>& is_good) {
    r.device.objects = [=](const HttpCall& call, const json& boot) {
      return is_good(call, boot) ? std::nullopt : std::optional(HttpAnswer{status, "", {}});
    };
  };
  const auto matches = [](const std::string& etag) {
    return [etag](const HttpCall& call, const json&) {
      return std::any_of(call.headers.begin(), call.headers.end(), [&](const auto& h) { return h.name == "If-Match" && h.value == etag; });
    };
  };
  SECTION("the ETag is only in the header") { only_if(428, matches("W/\"7\"")); }
  SECTION("a weak ETag is refused") { only_if(412, matches("\"7\"")); }
  SECTION("Boot is writable only in the Settings object") { r.device.has_settings = true; }
  SECTION("the mode must be repeated") {
    only_if(GENERATE(400, 204), [](const HttpCall&, const json& boot) { return boot.value("BootSourceOverrideMode", "") == "UEFI"; });
  }
  SECTION("the mode is refused") {
    only_if(400, [](const HttpCall&, const json& boot) { return !boot.contains("BootSourceOverrideMode"); });
  }
  SECTION("paths end with a slash") { r.device.adds_slash = true; }
  SECTION("a login has no Location") { r.device.has_location = false; }
  r.agent(false);
  r.start();
  r.op->process.env.http_takes = answer_takes;
  r.lock("op-1", "Reinstall");
  CHECK(r.result_of("op-1") == "Done");
  CHECK(r.device.is_on());
  CHECK(r.device.network_boots == 1);
  CHECK(r.device.logins == 3);  // the BMC forgets its sessions when the power changes
  r.world.run_for(3min);
  CHECK(r.device.sessions() == 0);
  CHECK(r.device.boot["BootSourceOverrideEnabled"] == "Disabled");
}

TEST_CASE("bmc loop: if the boot override can't be set, the host is switched on, and the step fails with the cause", "[bmc]") {
  Rig r;
  const auto [status, body, says] =
      GENERATE(table<int, std::string, std::string>({{400, "", "HTTP 400"},
                                                     {403, "", "HTTP 403"},
                                                     {405, "", "HTTP 405"},
                                                     {412, "", "HTTP 412"},
                                                     {500, "", "HTTP 500"},
                                                     {200, R"({"error":{"message":"no licence"}})", "no licence"},
                                                     {204, "", "doesn't show it"}}));
  r.device.objects = [answer = HttpAnswer{status, body, {}}](const HttpCall&, const json&) { return std::optional(answer); };
  r.agent(false);
  r.start();
  r.lock("op-1", "Reinstall");
  const auto began = r.world.now();
  CHECK(r.result_of("op-1") == "FailedBmcRefused");
  CHECK(r.world.now() - began < 4min);
  CHECK(r.device.is_on());
  CHECK_THAT(r.bmc().value("message", ""), Catch::Contains(says));
  CHECK_FALSE(r.object<api::Host>("h1")["metadata"].contains("annotations"));  // no token for an enrolment
}

TEST_CASE("whenever a step is ended, its host ends on, and no boot from the network is left behind", "[bmc]") {
  reconcile::for_seeds(300, [](std::uint64_t seed) {
    INFO("seed " << seed);
    Rig r(seed);
    r.agent(true);
    r.device.has_settings = seed % 2 == 0;
    r.start_in_trouble(seed);
    r.lock("op-1", seed % 5 == 0 ? "Reboot" : "Reinstall");
    const auto ends = r.world.now() + r.world.between(1s, 60s);
    bool has_ended = false;
    for (int second = 0; second < 600; ++second) {
      r.world.run_for(1s);
      if (std::exchange(r.dies, false)) r.start();
      if (r.world.now() < ends || std::exchange(has_ended, true)) continue;
      if (seed % 3 == 1)
        endstate::testing::Objects::remove<api::Machine>(r.server, "default", "m1");
      else
        r.patch_machine({{"operation", nullptr}});
    }
    INFO(r.bmc());
    REQUIRE(r.device.is_on());
    REQUIRE(r.device.switched_off <= 1);
    REQUIRE(r.device.boot["BootSourceOverrideEnabled"] == "Disabled");
    if (!r.bmc().value("networkBoot", false)) REQUIRE(r.device.network_boots == 0);
    REQUIRE_FALSE(r.bmc().contains("onDueTime"));
  });
}

TEST_CASE("bmc loop: a check says what is wrong, locks no account, and notices when it is mended", "[bmc]") {
  Rig r;
  r.device.password = "n";
  r.agent(false);
  r.start();
  r.world.run_for(5s);
  CHECK(r.bmc()["check"]["reason"] == "BmcRefused");
  CHECK(r.bmc()["reason"] == "BmcRefused");
  r.world.run_for(50min);
  CHECK(r.device.wrong_logins.size() == 2);
  CHECK(r.server.writes["apply hosts/status"] == 1);
  r.start();
  r.world.run_for(5min);
  CHECK(r.device.wrong_logins.size() == 2);
  r.agent(true);  // and then a step comes
  r.world.run_for(10s);
  r.lock("op-1", "Reboot");
  CHECK(r.result_of("op-1") == "FailedBmcRefused");
  r.world.run_for(10min);
  CHECK(r.device.wrong_logins.size() == 4);
  r.agent(false);
  r.patch<reconcile::SecretData>("bmc", {{"data", {{"password", "bg=="}}}});
  r.world.run_for(20min);
  CHECK(r.bmc()["check"]["reason"] == "Ready");
  r.patch<api::Host>("h1", {{"spec", {{"hardware", {{"serialNumber", "S2"}}}}}});
  r.world.run_for(5s);
  CHECK(r.bmc()["check"]["reason"] == "BmcMismatch");
  r.patch<api::Host>("h1", {{"spec", {{"bmc", nullptr}}}});
  r.world.run_for(5s);
  CHECK_FALSE(r.bmc().contains("check"));
  CHECK(r.device.resets == 0);
}

TEST_CASE("bmc loop: the summary of the server's health is read twice a day, and switches nothing", "[bmc]") {
  Rig r;
  r.start();
  r.world.run_for(5s);
  const auto gets = r.device.gets;
  r.device.health = "Critical";
  r.world.run_for(11h);
  CHECK(r.device.gets == gets);
  r.world.run_for(2h);
  CHECK(r.bmc()["health"] == "Critical");
  CHECK(r.bmc()["check"]["reason"] == "Ready");
  r.device.health = "OK";
  r.world.run_for(12h);
  CHECK_FALSE(r.bmc().contains("health"));
  CHECK(r.device.resets == 0);
}

TEST_CASE("bmc loop: checks are paced, and an edit doesn't wait for an import", "[bmc]") {
  Rig r;
  r.start();
  r.world.run_for(5s);
  const json bmc{{"address", "https://10.1.0.7"}, {"systemID", "1"}, {"secretRef", {{"name", "bmc"}}}};
  for (int i = 0; i < 100; ++i)
    r.create<api::Host>({{"metadata", {{"name", "new" + std::to_string(i)}}},
                         {"spec", {{"address", "10.0.0.2"}, {"hardware", {{"serialNumber", "S1"}}}, {"bmc", bmc}}}});
  r.world.run_for(3s);
  r.patch<api::Host>("h1", {{"spec", {{"hardware", {{"serialNumber", "S2"}}}}}});
  r.world.run_for(3s);
  CHECK(r.bmc()["check"]["reason"] == "BmcMismatch");
  CHECK(r.device.gets <= 32);
  r.world.run_for(20s);
  CHECK(r.device.gets == 104);
  CHECK(r.server.writes["apply hosts/status"] == 102);
}

TEST_CASE("a request to a BMC counts as disruptive", "[bmc]") {
  api::Host host;
  host.spec.bmc.emplace().address = "https://10.1.0.7";
  bmc::System system;
  system.reset_path = "/reset";
  const auto on = bmc::reset(host, system, "On", "why");
  REQUIRE(on);
  CHECK(guard::disruptive(*on));
}
