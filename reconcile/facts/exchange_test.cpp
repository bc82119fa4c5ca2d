#include "reconcile/facts/exchange.hpp"

#include <catch2/catch.hpp>
#include <optional>
#include <vector>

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
    // "root" and "pa:ss\n"
    REQUIRE(api.request({.verb = Verb::create,
                         .resource = &secrets,
                         .name_space = "ns",
                         .body = R"({"metadata":{"name":"bmc"},"data":{"username":"cm9vdA==","password":"cGE6c3MK"}})"}));
  }
  static HttpQuery to_device(const std::string& method) {
    HttpQuery q{.method = method, .url = "https://bmc:443/redfish/v1/x"};
    q.login = HttpLogin{"ns", "bmc", "https://bmc:443/redfish/v1/SessionService/Sessions"};
    q.inside = true;
    q.reserved = {"10.96.0.0/12"};
    return q;
  }
  void send(const HttpQuery& query, HttpBody body = {}) {
    handle = exchange_http(
        env, query, std::move(body), [this] { return may_send; }, [this](Result<HttpAnswer> answer) { result = std::move(answer); });
    CHECK_FALSE(result);  // never from inside the call
    world.run_for(10s);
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
  CHECK(w.methods() == Methods{"POST", "POST", "POST", "DELETE"});
  CHECK(w.seen[1].body == R"({"UserName":"root","Password":"pa:ss"})");
  CHECK(w.seen[1].username.empty());
  CHECK(w.seen[2].body == "{\"a\":1}");
  CHECK(w.seen[2].password.empty());
  CHECK(w.seen[3].url == "https://bmc:443/redfish/v1/SessionService/Sessions/7");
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
    CHECK((*w.result)->status == 401);
  }
  SECTION("it opens one, but gives no token") {
    session = HttpAnswer{201, "{}", {}};
    w.send(World::to_device("GET"));
    CHECK((*w.result)->status == 401);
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
  SECTION("the session is left to its own end, and the answer counts") {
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
  auto handle = ask_by_http(w.env, World::to_device("GET"), [&](const Result<HttpAnswer>&) { ++answers; });
  handle.reset();
  w.world.run_for(10s);
  CHECK(answers == 0);
  CHECK_THROWS_AS(ask_by_http(w.env, World::to_device("POST"), [](const Result<HttpAnswer>&) {}), std::logic_error);
}
