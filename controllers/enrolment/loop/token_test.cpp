#include "controllers/enrolment/loop/token.hpp"

#include <catch2/catch.hpp>
#include <regex>

#include "controllers/enrolment/token_request.hpp"
#include "controllers/pki/keys/pki.hpp"
#include "reconcile/json/encode.hpp"
#include "reconcile/parse/decode.hpp"
#include "reconcile/tls/base64.hpp"
#include "reconcile/tls/credentials.hpp"

using namespace endstate;
using namespace endstate::enrolment;
using cluster::from_base64, reconcile::encode, reconcile::to_base64;

namespace {

SecretObject generated(const TokenRequest& request, const std::vector<std::string>& secrets = {}) {
  const auto body = generate(request, secrets, {});
  REQUIRE(body);
  reconcile::Pool pool;
  return reconcile::decode<SecretObject>(*body, pool).value();
}
std::string data(const SecretObject& secret, const char* key) { return from_base64(secret.data.get(key)).value(); }
std::string secret_with(const std::string& kubeconfig) {
  SecretObject secret;
  secret.data.set("value", to_base64(kubeconfig));
  return encode(secret);
}
std::string operator_kubeconfig() {
  return R"({"current-context":"c","contexts":[{"name":"c","context":{"cluster":"c","user":"u"}}],"clusters":[{"name":"c","cluster":{"server":"https://api.example.com:6443","tls-server-name":"inside","certificate-authority-data":")" +
         to_base64("-----CA-----") + R"("}}],"users":[{"name":"u","user":{"token":"the-operators-own"}}]})";
}

}  // namespace

TEST_CASE("a one-time token, and the Secret by which an API server knows it", "[enrolment]") {
  TokenRequest request{.make = TokenSecret::enrolment, .token_id = "abc123"};
  request.object.metadata.name = "s";
  const auto a = generated(request), b = generated(request);
  CHECK(std::regex_match(data(a, "token"), std::regex("abc123\\.[a-z0-9]{16}")));
  CHECK(data(a, "token") != data(b, "token"));
  CHECK(a.metadata.name == "s");
  CHECK(a.type == "Opaque");

  const TokenRequest publish{.make = TokenSecret::bootstrap, .expires = "2026-01-01T00:00:00Z", .extra_groups = "g,h"};
  const auto t = generated(publish, {encode(a)});
  CHECK(t.type == "bootstrap.kubernetes.io/token");
  CHECK(data(t, "token-id") + "." + data(t, "token-secret") == data(a, "token"));
  CHECK(data(t, "expiration") == "2026-01-01T00:00:00Z");
  CHECK(data(t, "usage-bootstrap-authentication") == "true");
  CHECK_FALSE(t.data.has("usage-bootstrap-signing"));
  CHECK(data(t, "auth-extra-groups") == "g,h");
  CHECK_FALSE(generate(publish, {"{}"}, {}));
  CHECK_FALSE(generate(publish, {}, {}));

  const auto copy = generated({.make = TokenSecret::copy}, {encode(a)});
  CHECK((copy.data == a.data));
}

TEST_CASE("the hand-over contains the address and CA of the cluster, and no credentials of the operator", "[enrolment]") {
  const TokenRequest request{.make = TokenSecret::hand_over, .token_id = "abc123"};
  const auto s = generated(request, {secret_with(operator_kubeconfig())});
  const auto text = data(s, "value");
  CHECK(text.find("the-operators-own") == std::string::npos);
  const auto c = reconcile::parse_kubeconfig(text, {}, {}, "test").value();
  CHECK(c.server == "https://api.example.com:6443");
  CHECK(c.tls_server_name == "inside");
  CHECK(c.ca.text == "-----CA-----");
  CHECK(c.token.text == data(s, "token"));
  const auto insecure = generate(
      request,
      {secret_with(
          R"({"current-context":"c","contexts":[{"name":"c","context":{"cluster":"c"}}],"clusters":[{"name":"c","cluster":{"server":"https://a","insecure-skip-tls-verify":true}}]})")},
      {});
  REQUIRE_FALSE(insecure);
  CHECK(insecure.error().message.find("insecure") != std::string::npos);
}

TEST_CASE("requests for other Secrets aren't accepted", "[enrolment]") {
  const auto body = generate("a request of another type", {}, {});
  REQUIRE_FALSE(body);
  CHECK(body.error().code == reconcile::Code::invalid);
}

TEST_CASE("only the named keys of an immutable Secret with the label are copied for a host", "[enrolment]") {
  const auto secret = [](const std::string& label, const std::string& immutable) {
    return R"({"metadata":{"name":"s","labels":{"endstate.dev/for-hosts":")" + label + R"("}},"immutable":)" + immutable +
           R"(,"data":{"a_b":"eA==","other":"eQ=="}})";
  };
  const TokenRequest request{.make = TokenSecret::files, .keys = {"s_a_b"}};
  const auto copy = generated(request, {secret("true", "true")});
  CHECK(data(copy, "s_a_b") == "x");
  CHECK(copy.data.size() == 1);
  CHECK_THAT(generate(request, {secret("no", "true")}, {}).error().message, Catch::Contains("without the label"));
  CHECK_THAT(generate(request, {secret("true", "false")}, {}).error().message, Catch::Contains("immutable"));
  auto of_encryption = secret("true", "false");
  CHECK(generate(request, {of_encryption.insert(of_encryption.find(R"("labels")"), R"("annotations":{"endstate.dev/encryption":"{}"},)")},
                 {}));
  CHECK_THAT(generate(TokenRequest{.make = TokenSecret::files, .keys = {"s_c"}}, {secret("true", "true")}, {}).error().message,
             Catch::Contains("no key c"));
}
