#include "src/kubectl/addon/version.hpp"

#include <catch2/catch.hpp>

#include "controllers/cluster/addons/reader/documents.hpp"
#include "src/kubectl/addon/chart.hpp"
#include "src/kubectl/addon/manifests.hpp"
#include "src/kubectl/objects/balancer.hpp"

using namespace endstate;
using namespace endstate::kubectl;

namespace {

std::vector<Json> with_password(const Json& password) {
  auto secret = Json::parse(R"({"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "a", "labels": null}})");
  secret["stringData"]["password"] = password;
  return std::vector<Json>(1, secret);
}
reconcile::Result<MadeAddon> made_of(const std::vector<Json>& objects) {
  return make_manifest_addon({.name = "a", .version = "v1.2.3+Build_.1", .name_space = "a"}, objects);
}

}  // namespace

TEST_CASE("an AddonVersion tells nothing of its Secrets, not even by its name", "[kubectl][addons]") {
  const auto one = made_of(with_password("one")), two = made_of(with_password("two"));
  REQUIRE((one && two));
  CHECK(one->version == two->version);
  CHECK(one->secret != two->secret);
  CHECK_THAT(dig_text(one->version, "metadata.name"), Catch::StartsWith("a-v1.2.3-build--1-"));
}

TEST_CASE("manifests have no Jobs, and their custom resources no nulls", "[kubectl][addons]") {
  const auto one = [](const char* text) { return made_of(std::vector<Json>(1, Json::parse(text))); };
  CHECK_THAT(one(R"({"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "once"}})").error().message,
             Catch::StartsWith("Job once"));
  const auto made = one(R"({"apiVersion": "a.example/v1", "kind": "Pool", "metadata": {"name": "a"}, "spec": {"zones": null}})");
  CHECK_THAT(dig_text(made.value().version, "spec.manifest"), !Catch::Contains("zones"));
}

TEST_CASE("a chart's value is secret if its Secrets have it, or if it sounds so and no other object shows it", "[kubectl][addons]") {
  const auto values = Json::parse(R"({"db": {"login": "postgres", "hashedPassword": "other", "keyFile": "/a", "on": true}, "mode": "b"})");
  auto objects = with_password("app:postgres@db");
  objects.push_back(Json::parse(R"({"kind": "ConfigMap", "data": {"image": "postgres:16", "file": "/a"}})"));
  CHECK(sort_values(values, {}, &objects).secret.dump() == R"({"db":{"hashedPassword":"other","login":"postgres"}})");
  CHECK(sort_values(values, {}, nullptr).open.dump() == R"({"db":{"on":true}})");
  SECTION("what was sorted before stays where it is") {
    const SortedValues before{Json::parse(R"({"db": {"hashedPassword": "other"}})"), Json::parse(R"({"mode": "a"})")};
    CHECK(sort_values(values, before, &objects).secret.dump() == R"({"db":{"login":"postgres"},"mode":"b"})");
  }
  SECTION("also if the chart makes no Secret without its cluster") {
    objects.erase(objects.begin());
    CHECK(sort_values(values, {}, &objects).secret.dump() == R"({"db":{"hashedPassword":"other"}})");
  }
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
  const auto refused = made_of(with_password(918273645));
  REQUIRE_FALSE(refused);
  CHECK(refused.error().message == "Secret a: stringData.password is no text: put the value into quotes");
}
