#include "reconcile/transport/secret_error.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "reconcile/transport/api_error.hpp"

using namespace reconcile;

namespace {

std::string shown(int status, const std::string& said, std::string_view secret) {
  const nlohmann::json body{{"kind", "Status"}, {"message", said}};
  return without_secret_values(api_error(status, body.dump(), true), secret).message;
}

}  // namespace

TEST_CASE("the refusal of a Secret with a malformed value names only its key", "[secret_error]") {
  const std::string said = "failed to create typed patch object: expected string, got &value.valueUnstructured{Value:9.18273645e+08}";
  for (const auto& [secret, fault] : std::vector<std::pair<std::string, std::string>>{
           {R"({"stringData": {"a": "b", "password": 918273645}})", "stringData.password is no text: put the value into quotes"},
           {R"({"stringData": {"file": {"password": "x"}}})", "stringData.file is no text: write `|` before a value of several lines"},
           {R"({"data": {"password": "not Base64!"}})", "data.password isn't Base64: encode it, or use stringData"},
           {R"({"stringData": "password=x"})", "stringData is no map of keys and texts"}})
    CHECK(shown(500, said, secret) == "the API server refuses it: " + fault);
  CHECK(secret_fault(R"({"data": {"a": "", "b": null, "c": "aHVz\naA=="}, "stringData": null})").empty());
}

TEST_CASE("no other refusal quotes a Secret's values", "[secret_error]") {
  const auto secret = R"({"data": {"a": "aHVzaC1odXNo"}, "stringData": {"b": "user=\"app\"\npassword=quiet\n", "c": "policy"}})";
  CHECK(shown(400, R"(admission webhook "w" denied the request: hush is too short)", secret) ==
        R"(admission webhook "w" denied the request; its reason isn't shown, because it may quote the Secret)");
  CHECK(shown(403, R"(the policy 'p' denied request: hush-hush aHVzaC1odXNo "user=\"app\"" password=quiet)", secret) ==
        R"(the policy 'p' denied request: *** *** "***" ***)");
  CHECK(shown(422, R"(data[c]: Invalid value: "<secret contents redacted>": invalid character 'p')", secret) ==
        R"(data[c]: Invalid value: "<secret contents redacted>")");
  CHECK(shown(403, R"(User "policy" cannot patch resource "secrets")", secret) == R"(User "policy" cannot patch resource "secrets")");
}
