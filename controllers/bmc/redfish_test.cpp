#include "controllers/bmc/redfish.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "apis/v1alpha1/reasons/repair.hpp"
#include "reconcile/plan/http.hpp"
#include "reconcile/plan/testing.hpp"

using namespace endstate;
using namespace endstate::bmc;
using nlohmann::json;
using reconcile::Code, reconcile::Error, reconcile::Fact;
namespace reason = v1alpha1::reason;

namespace {

api::Host host(const std::string& serial = "S1", const std::string& uuid = {}) {
  api::Host h;
  h.metadata.name = "h1";
  h.metadata.name_space = "prod";
  h.spec.bmc = api::Bmc{.address = "https://10.1.0.7/", .system_id = {}, .secret_ref = {}, .ca_ref = {}, .skip_tls_verify = {}};
  h.spec.hardware.serial_number = serial;
  if (!uuid.empty()) h.status.agent = api::Agent{.version = "1", .boot_id = "b", .system_uuid = uuid};
  return h;
}

json system_json() {
  return {{"@odata.id", "/redfish/v1/Systems/1"},
          {"@odata.etag", "W/\"7\""},
          {"UUID", "11223344-5566-7788-99AA-BBCCDDEEFF00"},
          {"SerialNumber", " s1 "},
          {"PowerState", "On"},
          {"Boot", {{"BootSourceOverrideTarget@Redfish.AllowableValues", {"None", "Pxe", "Hdd"}}}},
          {"Actions",
           {{"#ComputerSystem.Reset",
             {{"target", "/redfish/v1/Systems/1/Actions/ComputerSystem.Reset"},
              {"ResetType@Redfish.AllowableValues", {"On", "ForceOff", "ForceRestart"}}}}}}};
}
Fact answer(const json& body, int status = 200) {
  Fact f;
  f.body = body.dump();
  f.status = status;
  return f;
}
Fact failure(Code code, std::string_view why = {}) {
  Fact f;
  f.body = reconcile::fail(Error{code, "GET https://10.1.0.7/redfish/v1/Systems/1: it failed", {}, std::string(why)});
  return f;
}
System good_system() { return *read_system(answer(system_json())); }

}  // namespace

TEST_CASE("redfish: a System is read with its power state and abilities, also if most fields are missing", "[bmc]") {
  const auto s = good_system();
  CHECK(s.boot.path == "/redfish/v1/Systems/1");
  CHECK(s.power == api::PowerState::on);
  CHECK(s.boot.etag == "W/\"7\"");
  CHECK(s.boot.allows_pxe);
  CHECK(s.reset_types.size() == 3);
  for (const auto& [text, state] : {std::pair("Off", api::PowerState::off), std::pair("PoweringOff", api::PowerState::changing),
                                    std::pair("PoweringOn", api::PowerState::changing), std::pair("Paused", api::PowerState::unknown)}) {
    auto body = system_json();
    body["PowerState"] = text;
    CHECK(read_system(answer(body))->power == state);
  }
  auto bare = system_json();
  bare["PowerState"] = nullptr;
  bare.erase("Boot");
  bare.erase("Actions");
  const auto least = read_system(answer(bare));
  REQUIRE(least);
  CHECK(least->power == api::PowerState::unknown);
  CHECK_FALSE(least->boot.allows_pxe);
  CHECK(least->reset_path.empty());
}

TEST_CASE("redfish: an answer that isn't a System gives an error with the reason for users", "[bmc]") {
  const struct {
    Fact fact;
    std::string_view why;
  } rows[] = {
      {answer(system_json(), 401), reason::bmc_refused},
      {answer(system_json(), 403), reason::bmc_refused},
      {answer(system_json(), 302), reason::bmc_refused},
      {answer(system_json(), 404), reason::bmc_refused},
      {answer(system_json(), 429), reason::bmc_unreachable},
      {answer(system_json(), 500), reason::bmc_unreachable},
      {answer(system_json(), 503), reason::bmc_unreachable},
      {answer(json::array()), reason::bmc_refused},
      {answer(json::object()), reason::bmc_refused},
      {failure(Code::unavailable), reason::bmc_unreachable},
      {failure(Code::unavailable, reconcile::http_error::bad_certificate), reason::bmc_refused},
      {failure(Code::invalid, reconcile::http_error::not_allowed), reason::bmc_not_allowed},
      {failure(Code::not_found), reason::bmc_refused},  // the Secret
  };
  for (const auto& row : rows) {
    CAPTURE(row.fact.status);
    const auto system = read_system(row.fact);
    REQUIRE_FALSE(system);
    CHECK(system.error().reason == row.why);
    CHECK_FALSE(system.error().message.empty());
  }
  Fact text;
  text.status = 200;
  for (const std::string& body : {std::string("<html>"), std::string(), std::string(1'000, '['), std::string("{\"a\":")}) {
    text.body = body;
    const auto system = read_system(text);
    REQUIRE_FALSE(system);
    CHECK(system.error().reason == reason::bmc_refused);
  }
}

TEST_CASE("redfish: no link leads to another server", "[bmc]") {
  for (const char* link : {"https://evil/reset", "evil", ".evil.example/x", "/x y", "/x\r\nX: y", "/x\\y", "@evil/x"}) {
    CAPTURE(link);
    auto body = system_json();
    body["Actions"]["#ComputerSystem.Reset"]["target"] = link;
    const auto system = read_system(answer(body));
    REQUIRE_FALSE(system);
    CHECK(system.error().reason == reason::bmc_refused);
    json list;
    list["Members"][0]["@odata.id"] = link;
    CHECK_FALSE(read_members(answer(list)));
  }
  CHECK(reconcile::authority_of(request(host(), "GET", "//evil/x").url) == "10.1.0.7");
}

TEST_CASE("redfish: a System is the Host if its serial number matches, or without one its UUID", "[bmc]") {
  const auto none = read_members(answer({{"Members", json::array()}}));
  REQUIRE_FALSE(none);
  CHECK(none.error().reason == reason::bmc_refused);

  const std::string uuid = "11223344-5566-7788-99aa-bbccddeeff00", swapped = "44332211-6655-8877-99aa-bbccddeeff00";
  const std::string zeros = "00000000-0000-0000-0000-000000000000", filler = "03000200-0400-0500-0006-000700080009";
  const struct {
    std::string serial, own, theirs;
    bool same;
  } rows[] = {
      {"S1", "", uuid, true},        // the numbers are equal but for their case
      {"S2", uuid, uuid, false},     // the serial number decides
      {"", uuid, uuid, true},        //
      {"", swapped, uuid, true},     // the other byte order
      {"", "", uuid, false},         // nothing to compare
      {"", zeros, zeros, false},     // firmware without a UUID
      {"", filler, filler, false},   // many machines have this one
      {"", uuid, "", false},         //
      {"", uuid, "nonsense", false}  //
  };
  for (const auto& row : rows) {
    CAPTURE(row.serial, row.own, row.theirs);
    auto s = good_system();
    s.uuid = row.theirs;
    CHECK(mismatch(s, host(row.serial, row.own)).empty() == row.same);
  }
}

TEST_CASE("redfish: a serial number that firmware gives to many machines says nothing", "[bmc]") {
  const std::string uuid = "11223344-5566-7788-99aa-bbccddeeff00", another = "21223344-5566-7788-99aa-bbccddeeff00";
  for (const char* filler : {"To Be Filled By O.E.M.", "To be filled by O.E.M", "Default string", "Not Specified", "none", "N/A",
                             "System Serial Number", "00000000", "0123456789", " . "}) {
    CAPTURE(filler);
    auto s = good_system();
    s.serial_number = filler;
    CHECK(mismatch(s, host(filler, uuid)).empty());  // so the UUID decides
    CHECK_FALSE(mismatch(s, host(filler, another)).empty());
    CHECK_FALSE(mismatch(s, host(filler)).empty());
    CHECK(mismatch(s, host("S1", uuid)).empty());  // also if only the Host has a number
    CHECK_FALSE(mismatch(s, host("S1", another)).empty());
    CHECK_FALSE(mismatch(s, host("S1")).empty());
  }
}

TEST_CASE("redfish: SKU is a serial number only at Dell", "[bmc]") {
  auto body = system_json();
  body["SKU"] = "7XK2Q93";
  body["Manufacturer"] = "Dell Inc.";
  for (const char* serial : {"7xk2q93", "S1"}) CHECK(mismatch(*read_system(answer(body)), host(serial)).empty());
  CHECK_THAT(mismatch(*read_system(answer(body)), host("S2")), Catch::Contains("service tag '7XK2Q93'"));
  body["Manufacturer"] = "HPE";
  CHECK_FALSE(mismatch(*read_system(answer(body)), host("7XK2Q93")).empty());
}

TEST_CASE("redfish: a request has the login of the Host's Secret, and sends only what the System supports", "[bmc]") {
  auto h = host();
  CHECK_FALSE(request(h, "GET", "/x").login);
  h.spec.bmc->secret_ref = api::NameRef{"bmc"};
  h.spec.bmc->ca_ref = api::NameRef{"bmc-ca"};
  h.spec.bmc->skip_tls_verify = true;
  const auto q = request(h, "GET", "/redfish/v1/Systems");
  CHECK(q.url == "https://10.1.0.7/redfish/v1/Systems");
  CHECK(q.inside);
  CHECK_FALSE(q.verify);
  REQUIRE(q.login);
  CHECK(q.login->name_space == "prod");
  CHECK(q.login->session_url == "https://10.1.0.7/redfish/v1/SessionService/Sessions");
  REQUIRE(q.ca);
  CHECK(q.ca->key == "ca.crt");

  auto s = good_system();
  const auto off = reset(h, s, "ForceOff", "why");
  REQUIRE(off);
  CHECK(off->guarded);
  CHECK(off->cluster == "http 10.1.0.7");
  CHECK(reconcile::body_of(*off) == json{{"ResetType", "ForceOff"}});
  CHECK(off->get<reconcile::write::HttpRequest>()->to.url == "https://10.1.0.7/redfish/v1/Systems/1/Actions/ComputerSystem.Reset");
  CHECK_FALSE(reset(h, s, "PushPowerButton", "why"));
  s.reset_types = {"ForceOn", "ForceOff"};
  CHECK(reconcile::body_of(*reset(h, s, "On", "why")) == json{{"ResetType", "ForceOn"}});
  s.reset_types.clear();  // the BMC doesn't say what it supports
  CHECK(reset(h, s, "On", "why"));

  const auto boot = override_boot(h, s.boot, true, false);
  CHECK(boot.guarded);
  const auto& patch = *boot.get<reconcile::write::HttpRequest>();
  CHECK(patch.to.method == "PATCH");
  CHECK(patch.if_match == "W/\"7\"");
  CHECK(reconcile::body_of(boot)["Boot"]["BootSourceOverrideEnabled"] == "Once");
  auto with_header = answer(system_json());
  with_header.etag = "\"8\"";
  CHECK(read_system(with_header)->boot.etag == "\"8\"");
}
