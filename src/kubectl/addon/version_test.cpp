#include "src/kubectl/addon/version.hpp"

#include <catch2/catch.hpp>

#include "controllers/cluster/addons/reader/documents.hpp"
#include "src/kubectl/create/balancer.hpp"

using namespace endstate;
using namespace endstate::kubectl;

namespace {

RenderedAddon with_password(const char* password) {
  auto secret = Json::parse(R"({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "a", "labels": null}})");
  secret["stringData"]["password"] = password;
  return {.objects = std::vector<Json>(1, secret), .version = "v1.2.3+Build_.1", .name_space = "a"};
}

}  // namespace

TEST_CASE("an AddonVersion tells nothing of its Secrets, not even by its name", "[kubectl][addons]") {
  const auto one = make_addon({.name = "a"}, with_password("one")), two = make_addon({.name = "a"}, with_password("two"));
  REQUIRE((one && two));
  CHECK(one->version == two->version);
  CHECK(one->secret != two->secret);
  CHECK_THAT(dig_text(one->version, "metadata.name"), Catch::StartsWith("a-v1.2.3-build--1-"));
}

TEST_CASE("a chart's random parts are named, and its Jobs refused", "[kubectl][addons]") {
  auto rendered = with_password("one");
  rendered.again = with_password("two").objects;
  CHECK_THAT(make_addon({.name = "a"}, rendered).value().notes.at(0), Catch::Contains("parts of Secret a."));
  rendered.objects.push_back(Json::parse(R"({"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "once"}})"));
  const auto refused = make_addon({.name = "a"}, rendered);
  REQUIRE_FALSE(refused);
  CHECK_THAT(refused.error().message, Catch::StartsWith("Job once "));
}

TEST_CASE("a changed password is noticed beside a generated key", "[kubectl][addons]") {
  const auto made = [](const char* password, const char* key) {
    auto rendered = with_password(password);
    rendered.again = rendered.objects;
    rendered.objects[0]["data"]["key"] = key;
    rendered.again[0]["data"]["key"] = "AAAA";
    return make_addon({.name = "a"}, rendered).value();
  };
  CHECK(has_same_secrets(made("one", "BBBB"), made("one", "CCCC").secret));
  CHECK_FALSE(has_same_secrets(made("two", "BBBB"), made("one", "CCCC").secret));
}

TEST_CASE("a compressed manifest is read only if it is whole, and within its limit", "[kubectl][addons]") {
  const auto read = [](const std::string& text) { return addons::manifest_of({.compressed_manifest = text}); };
  const std::string largest(v1alpha1::max_addon_bytes, 'a');
  const auto packed = addons::compressed_manifest(largest);
  CHECK((read(packed) == largest));
  CHECK_FALSE(read(packed.substr(0, packed.size() - 8)));
  CHECK_FALSE(read(addons::compressed_manifest(largest + "a")));
  CHECK_FALSE(read("no Base64!"));
}

TEST_CASE("the addresses of load balancers overlap nothing", "[kubectl][addons]") {
  for (const char* wrong : {"10.0.0.1", "10.0.0.9-10.0.0.1", "10.0.0.1-9", "10.0.0.0/33", "fd00::/120", "127.0.0.1-127.0.0.9", "0.0.0.0/0"})
    CHECK(balancer_range_fault(wrong) != "");
  CHECK(balancer_range_fault("10.0.0.96/28") == "");
  const std::vector<UsedRange> used{{"10.0.0.5/32", "a host"}, {"10.0.0.20-10.0.0.29", "others"}, {"fd00::/64", "pods"}, {"", "none"}};
  CHECK_THAT(balancer_conflict("10.0.0.1-10.0.0.9", used), Catch::Contains("a host"));
  CHECK_THAT(balancer_conflict("10.0.0.24/30", used), Catch::Contains("others"));
  CHECK(balancer_conflict("10.0.0.6-10.0.0.19", used) == "");
}

TEST_CASE("a Secret with a value that is no text is refused by its key", "[kubectl][addons]") {
  auto rendered = with_password("");
  rendered.objects[0]["stringData"]["password"] = 918273645;
  const auto refused = make_addon({.name = "a"}, rendered);
  REQUIRE_FALSE(refused);
  CHECK(refused.error().message == "Secret a: stringData.password is no text: put the value into quotes");
}
