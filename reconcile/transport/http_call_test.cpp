// Tests http() with credentials and limited addresses against a local server, as devices need it.
#include <catch2/catch.hpp>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <vector>

#include "reconcile/facts/exchange.hpp"
#include "reconcile/plan/http.hpp"
#include "reconcile/tls/base64.hpp"
#include "reconcile/transport/curl_env.hpp"
#include "reconcile/transport/test_server.hpp"

using namespace reconcile;
using namespace std::chrono_literals;
using test::Peer;

namespace {

const test::Pki& certificates() {
  static const test::Pki made;
  return made;
}

class Server {
 public:
  using Answer = std::function<void(Peer& peer, const std::string& request)>;
  explicit Server(Answer answer)
      : answer_(std::move(answer)), server_(certificates(), [this](Peer& peer) {
          for (auto request = peer.request(); !request.empty(); request = peer.request()) {
            {
              const std::lock_guard lock(mutex_);
              requests_.push_back(request);
            }
            answer_(peer, request);
          }
        }) {}
  std::string url(const std::string& path, const std::string& host = "127.0.0.1") const {
    return "https://" + host + ":" + std::to_string(server_.port()) + path;
  }
  std::vector<std::string> requests() const {
    const std::lock_guard lock(mutex_);
    return requests_;
  }
  int accepted() const { return server_.accepted(); }

 private:
  const Answer answer_;
  mutable std::mutex mutex_;
  std::vector<std::string> requests_;
  test::ScriptedServer server_;
};

void good(Peer& peer, const std::string&) { peer.reply(200, "good", "ETag: \"7\"\r\nX-Other: 1\r\n"); }

// Runs the env until `done` was called with the result.
template <class Begin>
Result<HttpAnswer> result_of(CurlEnv& env, Begin begin) {
  std::optional<Result<HttpAnswer>> out;
  const Handle call = begin([&](Result<HttpAnswer> answer) {
    out = std::move(answer);
    env.stop();
  });
  const auto limit = env.at(env.now().mono + 20s, [&] { env.stop(); });
  env.run();
  REQUIRE(out);
  return *out;
}
Result<HttpAnswer> fetch(CurlEnv& env, HttpCall call) {
  if (call.verify) call.ca_pem = certificates().ca.certificate_pem();
  return result_of(env, [&](auto done) { return env.http(std::move(call), done); });
}

bool has(const std::string& text, const std::string& part) { return text.find(part) != std::string::npos; }

}  // namespace

TEST_CASE("http: a login, further headers, and those of the answer", "[http]") {
  Server server(good);
  CurlEnv env({});
  HttpCall call{.method = "PATCH", .url = server.url("/x"), .body = "{}", .content_type = "application/json"};
  call.username = "root";
  call.password = "pa:ss";
  call.headers = {{"If-Match", "W/\"6\""}};
  call.keep = {"etag", "location"};
  const auto answer = fetch(env, call);
  REQUIRE(answer);
  CHECK(answer->body == "good");
  REQUIRE(answer->headers.size() == 1);
  CHECK(answer->headers[0].name == "etag");
  CHECK(answer->headers[0].value == "\"7\"");
  const auto requests = server.requests();
  REQUIRE(requests.size() == 1);  // the password is in the first request, without a 401 before it
  CHECK(has(requests[0], "PATCH /x "));
  CHECK(has(requests[0], "Authorization: Basic " + to_base64("root:pa:ss") + "\r\n"));
  CHECK(has(requests[0], "If-Match: W/\"6\"\r\n"));
}

TEST_CASE("http: what can't be a header is refused, and no secret goes over http to another machine", "[http]") {
  Server server(good);
  CurlEnv env({});
  const auto refused = [&](HttpCall call) {
    const auto answer = fetch(env, std::move(call));
    REQUIRE_FALSE(answer);
    CHECK(answer.error().code == Code::invalid);
    CHECK_FALSE(has(answer.error().message, "hidden"));
    return answer.error().message;
  };
  HttpCall call{.url = server.url("/x")};
  call.headers = {{"X-Auth-Token", "hidden\r\nX-Evil: 1"}};
  CHECK(has(refused(call), "line breaks"));
  call.headers = {{"X-Auth-Token\n", "hidden"}};
  CHECK(has(refused(call), "line breaks"));
  call.headers = {{"X Y", "hidden"}};
  refused(call);
  call.headers = {{"", "hidden"}};
  refused(call);
  call.headers.clear();
  call.username = "ro:ot";
  CHECK(has(refused(call), "colon"));

  call.url = "http://192.0.2.1/x";
  call.username = "root";
  call.password = "hidden";
  CHECK(has(refused(call), "https://"));
  call.username.clear();
  call.password.clear();
  call.headers = {{"X-Auth-Token", "hidden"}};
  CHECK(has(refused(call), "https://"));
  CHECK(server.requests().empty());
}

TEST_CASE("http: a redirect is an answer, and isn't followed", "[http]") {
  Server elsewhere(good);
  Server server([&](Peer& peer, const std::string&) { peer.reply(307, "", "Location: " + elsewhere.url("/y") + "\r\n"); });
  CurlEnv env({});
  HttpCall call{.url = server.url("/x"), .username = "root", .password = "p"};
  const auto answer = fetch(env, call);
  REQUIRE(answer);
  CHECK(answer->status == 307);
  CHECK(elsewhere.accepted() == 0);
}

TEST_CASE("http: a certificate that isn't trusted has a reason of its own, and may be ignored", "[http]") {
  Server server(good);
  CurlEnv env({});
  const auto refused = result_of(env, [&](auto done) { return env.http({.url = server.url("/x")}, done); });
  REQUIRE_FALSE(refused);
  CHECK(refused.error().reason == http_error::bad_certificate);
  HttpCall call{.url = server.url("/x")};
  call.verify = false;
  CHECK(fetch(env, call));
}

TEST_CASE("http: a name that leads outside of the allowed ranges is not called", "[http]") {
  Server server(good);
  std::vector<std::string> asked;
  bool allowed = false;
  CurlEnv env({.may_connect = [&](const std::string& address, const std::vector<std::string>& reserved) {
    asked.push_back(address);
    CHECK(reserved == std::vector<std::string>(1, "10.96.0.0/12"));
    return allowed && address == "127.0.0.1";
  }});
  HttpCall call{.url = server.url("/x", "localhost")};
  call.verify = false;
  call.inside = true;
  call.reserved = {"10.96.0.0/12"};
  const auto refused = fetch(env, call);
  REQUIRE_FALSE(refused);
  CHECK(refused.error().code == Code::invalid);
  CHECK(refused.error().reason == http_error::not_allowed);
  CHECK_FALSE(asked.empty());
  CHECK(server.accepted() == 0);
  allowed = true;
  CHECK(fetch(env, call));
  CHECK(server.accepted() == 1);
}

TEST_CASE("http: the address of a connection that another call has opened is checked, too", "[http]") {
  Server server(good);
  std::vector<std::string> asked;
  bool allowed = true;
  CurlEnv env({.may_connect = [&](const std::string& address, const auto&) {
    asked.push_back(address);
    return allowed;
  }});
  HttpCall call{.url = server.url("/x")};
  CHECK(fetch(env, call));
  CHECK(asked.empty());
  call.inside = true;
  CHECK(fetch(env, call));
  CHECK(server.accepted() == 1);  // the same connection
  CHECK(asked == std::vector<std::string>(1, "127.0.0.1"));
  allowed = false;
  const auto refused = fetch(env, call);
  REQUIRE_FALSE(refused);
  CHECK(refused.error().reason == http_error::not_allowed);
  CHECK(server.requests().size() == 2);
}

TEST_CASE("http: without allowed ranges no device is called", "[http]") {
  Server server(good);
  CurlEnv env({});
  HttpCall call{.url = server.url("/x")};
  call.inside = true;
  const auto refused = fetch(env, call);
  REQUIRE_FALSE(refused);
  CHECK(refused.error().reason == http_error::not_allowed);
  CHECK(server.accepted() == 0);
}

TEST_CASE("http: a device that refuses passwords gets a session", "[http]") {
  Server api([](Peer& peer, const std::string&) {
    peer.reply(200, R"({"metadata":{"name":"bmc"},"data":{"username":"cm9vdA==","password":"cA=="}})");  // "root", "p"
  });
  Server device([](Peer& peer, const std::string& request) {
    if (has(request, "POST /sessions "))
      peer.reply(201, "{}", "X-Auth-Token: t0ken\r\nLocation: /sessions/1\r\n");
    else if (has(request, "X-Auth-Token: t0ken\r\n"))
      peer.reply(200, "good");
    else
      peer.reply(401, "");
  });
  Credentials meta;
  meta.server = api.url("");
  meta.origin = "test";
  meta.ca.text = certificates().ca.certificate_pem();
  meta.token.text = "token";
  CurlEnv env({.may_connect = [](const std::string& address, const auto&) { return address == "127.0.0.1"; }}, meta);
  HttpQuery query{.method = "POST", .url = device.url("/reset")};
  query.login = HttpLogin{"ns", "bmc", device.url("/sessions")};
  query.verify = false;
  query.inside = true;
  const auto answer = result_of(env, [&](auto done) {
    return exchange_http(
        env, {}, query, {.json = "{}"}, [] { return true; }, done);
  });
  REQUIRE(answer);
  CHECK(answer->body == "good");
  const auto requests = device.requests();
  REQUIRE(requests.size() == 3);
  CHECK(has(requests[0], "Authorization: Basic " + to_base64("root:p")));
  CHECK(has(requests[1], R"({"UserName":"root","Password":"p"})"));
  CHECK(has(requests[2], "POST /reset "));
  CHECK_FALSE(has(requests[2], "Authorization:"));
}

TEST_CASE("http: the answer to a request that was sent in time can be awaited for longer", "[http]") {
  Server slow([](Peer& peer, const std::string& request) {
    std::this_thread::sleep_for(1500ms);
    good(peer, request);
  });
  CurlEnv env({});
  const HttpCall call{.method = "POST", .url = slow.url("/reset"), .timeout = 1s, .verify = false, .longer = 20s};
  const auto answer = fetch(env, call);
  REQUIRE(answer);
  CHECK(answer->body == "good");
}
