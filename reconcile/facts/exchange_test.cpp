#include "reconcile/facts/exchange.hpp"

#include <catch2/catch.hpp>
#include <optional>
#include <vector>

#include "reconcile/facts/http_answers.hpp"
#include "reconcile/facts/logins.hpp"
#include "reconcile/sim/sim_api.hpp"
#include "reconcile/sim/sim_env.hpp"

using namespace reconcile;
using namespace std::chrono_literals;

namespace {

constexpr Resource secrets{"", "v1", "secrets", "Secret", true};

struct World {
  SimWorld world{1};
  SimApi api{world};
  SimEnv env{world, "p"};
  std::shared_ptr<HttpLogins> logins = std::make_shared<HttpLogins>(env);
  std::function<Result<HttpAnswer>(const HttpCall&)> server = [](const HttpCall&) { return HttpAnswer{200, "ok", {}}; };
  std::vector<HttpCall> seen;
  std::optional<Result<HttpAnswer>> result;
  bool may_send = true;
  Handle handle;

  World() {
    env.serve("", api);
    env.on_http = [this](const HttpCall& call) {
      seen.push_back(call);
      return server(call);
    };
    // "root", "pa:ss\n" and "a\r\nX: b"
    REQUIRE(api.request(
        {.verb = Verb::create,
         .resource = &secrets,
         .name_space = "ns",
         .body = R"({"metadata":{"name":"bmc"},"data":{"username":"cm9vdA==","password":"cGE6c3MK","token":"YQ0KWDogYg=="}})"}));
  }
  static HttpQuery to_device(const std::string& method) {
    HttpQuery q{.method = method, .url = "https://bmc:443/redfish/v1/x"};
    q.login = HttpLogin{"ns", "bmc", "https://bmc:443/redfish/v1/SessionService/Sessions", 60s};
    q.follow_redirect = true;
    q.inside = true;
    q.reserved = {"10.96.0.0/12"};
    return q;
  }
  void send(const HttpQuery& query, HttpBody body = {}) {
    result.reset();
    handle = exchange_http(
        env, logins, query, std::move(body), [this] { return may_send; },
        [this](Result<HttpAnswer> answer) { result = std::move(answer); });
    CHECK_FALSE(result);  // never from inside the call
    world.run_for(5s);
    REQUIRE(result);
  }
  std::vector<std::string> methods() const {
    std::vector<std::string> out;
    for (const auto& call : seen) out.push_back(call.method);
    return out;
  }
  // Refuses passwords, and knows one session.
  Result<HttpAnswer> with_sessions(const HttpCall& call) {
    if (call.url.ends_with("/Sessions"))
      return HttpAnswer{201, "{}", {{"x-auth-token", "t0ken"}, {"location", "https://its-own-name/redfish/v1/SessionService/Sessions/7"}}};
    for (const auto& h : call.headers)
      if (h.name == "X-Auth-Token" && h.value == "t0ken") return HttpAnswer{200, "good", {}};
    return HttpAnswer{401, "", {}};
  }
};

using Methods = std::vector<std::string>;

}  // namespace

TEST_CASE("exchange: a login is read at each use and sent with the request", "[exchange]") {
  World w;
  w.send(World::to_device("PATCH"), {.json = "{}", .if_match = "W/\"7\""});
  CHECK((*w.result)->body == "ok");
  REQUIRE(w.seen.size() == 1);
  const auto& call = w.seen[0];
  CHECK(call.username == "root");
  CHECK(call.password == "pa:ss");
  CHECK(call.body == "{}");
  CHECK(call.content_type == "application/json");
  CHECK(call.inside);
  CHECK(call.reserved == std::vector<std::string>(1, "10.96.0.0/12"));
  CHECK(call.verify);
  REQUIRE(call.headers.size() == 1);
  CHECK(call.headers[0].name == "If-Match");
  CHECK(call.headers[0].value == "W/\"7\"");
}

TEST_CASE("exchange: without its Secret nothing is sent", "[exchange]") {
  World w;
  auto query = World::to_device("GET");
  query.login->name = "none";
  w.send(query);
  CHECK(w.result->error().message == "Secret ns/none: doesn't exist");
  CHECK(w.seen.empty());
}

TEST_CASE("exchange: a server that refuses passwords gets a session, which is ended on that server", "[exchange]") {
  World w;
  w.server = [&](const HttpCall& call) { return w.with_sessions(call); };
  w.send(World::to_device("POST"), {.json = "{\"a\":1}"});
  CHECK((*w.result)->body == "good");
  w.send(World::to_device("GET"));
  w.world.run_for(session_idles);
  REQUIRE(w.methods() == Methods{"POST", "POST", "POST", "GET", "DELETE"});
  CHECK(w.seen[1].body == R"({"UserName":"root","Password":"pa:ss"})");
  CHECK(w.seen[1].username.empty());
  CHECK(w.seen[2].body == "{\"a\":1}");
  CHECK(w.seen[2].password.empty());
  CHECK(w.seen[4].url == "https://bmc:443/redfish/v1/SessionService/Sessions/7");
  w.send(World::to_device("GET"));
  CHECK(w.seen.size() == 7);  // basic authentication isn't tried again, because it may count as a wrong password
}

TEST_CASE("exchange: a server that refuses sessions, too", "[exchange]") {
  World w;
  Result<HttpAnswer> session = HttpAnswer{403, "no", {}};
  w.server = [&](const HttpCall& call) -> Result<HttpAnswer> {
    if (call.url.ends_with("/Sessions")) return session;
    return HttpAnswer{401, "", {}};
  };
  SECTION("refused") {
    w.send(World::to_device("POST"), {.json = "{}"});
    CHECK(w.result->error().code == Code::forbidden);
    CHECK_THAT(w.result->error().message, Catch::Contains("HTTP 403 for a session") && Catch::Contains("Secret ns/bmc"));
  }
  SECTION("it has no free one, which is no fault of the Secret") {
    session = HttpAnswer{400, R"({"error":{"code":"Base.1.8.SessionLimitExceeded"}})", {}};
    w.send(World::to_device("GET"));
    CHECK(w.result->error().code == Code::unavailable);
    CHECK_THAT(w.result->error().message, Catch::Contains("no free session (HTTP 400)"));
  }
  SECTION("it opens one, but gives no token") {
    session = HttpAnswer{201, "{}", {}};
    w.send(World::to_device("GET"));
    CHECK(w.result->error().http_status == 401);
  }
  SECTION("busy: it may work later") {
    session = HttpAnswer{503, "", {{"retry-after", "5"}}};
    w.send(World::to_device("GET"));
    CHECK((*w.result)->status == 503);
    CHECK((*w.result)->headers.size() == 1);
  }
  SECTION("the reply is lost: the request itself was certainly not carried out") {
    session = fail(Code::maybe_done, "the reply was lost");
    w.send(World::to_device("POST"), {.json = "{}"});
    CHECK(w.result->error().code == Code::unavailable);
  }
  CHECK(w.seen.size() == 2);
}

TEST_CASE("exchange: a session that ends too early is no wrong password", "[exchange]") {
  World w;
  w.server = [&](const HttpCall& call) -> Result<HttpAnswer> {
    if (call.url.ends_with("/Sessions")) return w.with_sessions(call);
    return HttpAnswer{401, "", {}};
  };
  w.send(World::to_device("POST"), {.json = "{}"});
  CHECK(w.result->error().code == Code::unavailable);
  CHECK(w.methods() == Methods{"POST", "POST", "POST", "DELETE"});
}

TEST_CASE("exchange: nothing is sent from the moment at which it may not be sent", "[exchange]") {
  World w;
  w.server = [&](const HttpCall& call) { return w.with_sessions(call); };
  SECTION("from the beginning") {
    w.may_send = false;
    w.send(World::to_device("POST"), {.json = "{}"});
    CHECK(w.result->error().code == Code::fenced);
    CHECK(w.seen.empty());
  }
  SECTION("no session is opened") {
    w.server = [&](const HttpCall&) {
      w.may_send = false;
      return HttpAnswer{401, "", {}};
    };
    w.send(World::to_device("POST"), {.json = "{}"});
    CHECK(w.result->error().code == Code::fenced);
    CHECK(w.seen.size() == 1);
  }
  SECTION("the answer to what was sent counts") {
    w.server = [&](const HttpCall& call) {
      w.may_send = w.seen.size() < 3;
      return w.with_sessions(call);
    };
    w.send(World::to_device("POST"), {.json = "{}"});
    CHECK((*w.result)->body == "good");
    CHECK(w.methods() == Methods{"POST", "POST", "POST"});
  }
}

TEST_CASE("exchange: a dropped handle cancels, and a query can't change anything", "[exchange]") {
  World w;
  int answers = 0;
  auto handle = ask_by_http(w.env, w.logins, World::to_device("GET"), [&](const Result<HttpAnswer>&) { ++answers; });
  handle.reset();
  w.world.run_for(10s);
  CHECK(answers == 0);
  CHECK_THROWS_AS(ask_by_http(w.env, w.logins, World::to_device("POST"), [](const Result<HttpAnswer>&) {}), std::logic_error);
}

TEST_CASE("exchange: a wrong password is sent once, however many ask, and another one is tried at once", "[exchange]") {
  World w;
  w.server = [](const HttpCall& call) { return HttpAnswer{call.password == "n" ? 200 : 401, "", {}}; };
  std::vector<Handle> others(3);
  for (auto& other : others) other = ask_by_http(w.env, w.logins, World::to_device("GET"), [](const Result<HttpAnswer>&) {});
  for (int i = 0; i < 11; ++i) w.send(World::to_device("GET"));
  CHECK(w.result->error().code == Code::forbidden);
  CHECK(w.seen.size() == 2);  // basic authentication, and a session
  w.world.run_for(10s);
  w.send(World::to_device("GET"));
  CHECK(w.seen.size() == 4);
  REQUIRE(w.api.request(
      {.verb = Verb::merge_patch, .resource = &secrets, .name_space = "ns", .name = "bmc", .body = R"({"data":{"password":"bg=="}})"}));
  w.send(World::to_device("GET"));
  CHECK(w.result->has_value());
}

TEST_CASE("exchange: If-Match is tried in each form that some server wants", "[exchange]") {
  World w;
  const auto wanted = GENERATE(as<std::string>(), "W/\"7\"", "\"7\"", "", "*", "never");
  const int refusal = GENERATE(412, 428);
  w.server = [&](const HttpCall& call) {
    return HttpAnswer{(call.headers.empty() ? "" : call.headers[0].value) == wanted ? 204 : refusal, "", {}};
  };
  w.send(World::to_device("PATCH"), {.json = "{}", .if_match = "W/\"7\""});
  CHECK((*w.result)->status == (wanted == "never" ? refusal : 204));
  CHECK(w.seen.size() <= 4);
}

TEST_CASE("exchange: one redirect is followed, and only on the same server", "[exchange]") {
  const struct {
    int status;
    const char *method, *location, *target;
  } rows[] = {{308, "POST", "/y", "https://bmc/y"},
              {301, "PATCH", "https://BMC:443/x/", "https://bmc/x/"},
              {302, "GET", "/y", "https://bmc/y"},
              {302, "POST", "/y", ""},
              {303, "POST", "/x/", ""},
              {308, "GET", "http://bmc/x/", ""},
              {308, "GET", "https://bmc:8443/x/", ""},
              {308, "GET", "https://other/x/", ""},
              {308, "GET", "//other/x", ""},
              {308, "GET", "https://bmc@other/", ""},
              {308, "GET", "", ""}};
  for (const auto& row : rows) {
    CAPTURE(row.status, row.location);
    CHECK(redirect_of({row.status, "", {{"location", row.location}}}, row.method, "https://bmc/x") == row.target);
  }
  World w;
  w.server = [](const HttpCall& call) { return HttpAnswer{308, "", {{"location", call.url + "/"}}}; };
  auto query = World::to_device("GET");
  query.follow_redirect = GENERATE(false, true);
  w.send(query);
  CHECK((*w.result)->status == 308);
  CHECK(w.seen.size() == (query.follow_redirect ? 2U : 1U));
}

TEST_CASE("exchange: an error in the body counts, unless it says Success", "[exchange]") {
  CHECK(complaint_in(R"({"error":{"@Message.ExtendedInfo":[{"Message":"Boot is\nread-only","Severity":"Warning"}]}})") ==
        "Boot is read-only");
  CHECK(complaint_in(R"({"error":{"code":"Base.1.0.GeneralError","message":"no"}})") == "no");
  for (const char* good : {R"({"error":{"code":"iLO.0.10.ExtendedInfo","@Message.ExtendedInfo":[{"MessageId":"Base.1.4.Success"}]}})",
                           R"({"error":{"code":"Base.1.4.Success"}})", R"({"error":null})", "{}", "[]", "", "<html>"})
    CHECK_FALSE(complaint_in(good));
}

TEST_CASE("exchange: headers come from the query or from Secrets, and no secret comes back", "[exchange]") {
  World w;
  w.server = [](const HttpCall& call) { return HttpAnswer{400, "bad key " + call.headers.at(1).value, {}}; };
  HttpQuery query{.url = "https://prom/api"};
  query.headers = {{"X-Scope-OrgID", "a"}, {"X-Key", "", KeyRef{"ns", "bmc", "password"}}};
  w.send(query);
  CHECK_FALSE(w.seen.at(0).headers[0].is_secret);
  CHECK(w.seen[0].headers[1].is_secret);
  CHECK(w.seen[0].headers[1].value == "pa:ss");
  CHECK((*w.result)->body == "bad key [secret]");
  query.headers[1].secret->key = "token";  // two lines
  w.send(query);
  CHECK_THAT(w.result->error().message, Catch::StartsWith("Secret ns/bmc: data.token must be one line"));
  CHECK(w.seen.size() == 1);
}
