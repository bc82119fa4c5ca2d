#include "src/kubectl/settings/setting.hpp"

#include <catch2/catch.hpp>

#include "src/kubectl/settings/earlier.hpp"

using namespace endstate;
using namespace endstate::kubectl;
using Catch::Contains;

TEST_CASE("a password is only in the content of the Secret, and stays text there", "[settings]") {
  const SettingInput in{.password = "p\"a'ss @"};
  const auto registry =
      setting_package({.what = Setting::registry, .words = {"docker.io"}, .username = "me", .probe_image = "none"}, in).value();
  CHECK_THAT(registry.secret, Contains("configs.\"registry-1.docker.io\".auth") && Contains(R"(password = "p\"a'ss @")"));
  const auto proxy =
      setting_package({.what = Setting::proxy, .words = {"http://p:3128"}, .username = "me", .probe_image = "i"}, in).value();
  CHECK_THAT(proxy.secret, Contains("https_proxy='http://me:p%22a%27ss%20%40@p:3128'"));
  CHECK_THAT(registry.spec.dump() + proxy.spec.dump(), !Contains("a'ss") && !Contains("%27"));
}

TEST_CASE("a proxy isn't used for the cluster itself", "[settings]") {
  const auto cluster = Json::parse(
      R"({"spec":{"clusterNetwork":{"services":{"cidrBlocks":["10.9.0.0/16"]}},"controlPlane":{"endpoint":{"host":"api.a"}}}})");
  const auto proxy =
      setting_package({.what = Setting::proxy, .words = {"http://p:3128"}, .no_proxy = ".corp"}, {.cluster = cluster}).value();
  CHECK_THAT(proxy.spec["files"][0]["content"].get<std::string>(), Contains(",.corp,.svc,.cluster.local,10.9.0.0/16,api.a'"));
}

TEST_CASE("sysctls are added to those that the set has", "[settings]") {
  const auto present = Json::parse(R"({"sysctls":[{"name":"vm.a","value":"1"},{"name":"vm.b","value":"2"}]})");
  const auto made = setting_package({.what = Setting::sysctl, .words = {"vm.a-", "vm.c=3 4"}}, {.present = present}).value();
  CHECK(made.spec["sysctls"] == Json::parse(R"([{"name":"vm.b","value":"2"},{"name":"vm.c","value":"3 4"}])"));
}

TEST_CASE("a wrong setting is refused, and its password isn't repeated", "[settings]") {
  const auto refusal = [](const SettingsArgs& args) { return setting_package(args, {}).error().message; };
  CHECK_THAT(refusal({.what = Setting::proxy, .words = {"http://me:s3cret@p:3128"}}), Contains("--username") && !Contains("s3cret"));
  CHECK_THAT(refusal({.what = Setting::proxy, .words = {"p:3128"}}), Contains("give http://HOST:PORT"));
  CHECK_THAT(refusal({.what = Setting::proxy, .words = {"http://p:3128"}, .no_proxy = "a';reboot"}), Contains("--no-proxy"));
  CHECK_THAT(refusal({.what = Setting::registry, .words = {"../etc"}, .plain_http = true}), Contains("HOST[:PORT]"));
  CHECK_THAT(refusal({.what = Setting::registry, .words = {"r.example"}, .username = "me"}), Contains("no password"));
  CHECK_THAT(refusal({.what = Setting::registry, .words = {"r.example"}}), Contains("add --mirror"));
  CHECK_THAT(refusal({.what = Setting::sysctl, .words = {"vm.a"}}), Contains("NAME=VALUE"));
  CHECK_THAT(refusal({.what = Setting::patches}), Contains("add --upgrade"));
  CHECK_THAT(refusal({.what = Setting::file, .words = {"/etc/kubernetes/kubelet.conf.d/pods.yaml"}}), Contains("ends in .conf"));
}

TEST_CASE("a new setting comes before the kubelet, and a known one keeps its place", "[settings]") {
  const auto slots = with_slot(Json::parse(R"([{"name":"containerd"},{"name":"kubelet"}])"), "proxy", "a");
  CHECK(slots.at(1)["name"] == "proxy");
  CHECK(with_slot(slots, "proxy", "b").at(1)["versionRef"]["name"] == "b");
  CHECK(with_slot(Json::array(), "proxy", "a").size() == 1);
}

TEST_CASE("a second command keeps what its flags don't mention, and names what it removes", "[settings]") {
  SettingInput in{.password = "p@ss", .ca = "-----BEGIN CERTIFICATE-----"};
  std::vector<std::string> removed;
  const auto run = [&](const SettingsArgs& args) {
    const auto made = amended_package(args, in).value();
    removed = removed_by(in, made);
    in = {.present = made.spec, .present_secret = made.secret};
    return made.spec.dump() + made.secret;
  };
  SECTION("patches") {
    run({.what = Setting::patches, .install = {"open-iscsi", "nfs=1"}});
    CHECK_THAT(run({.what = Setting::patches, .upgrade = "Security"}), Contains(R"([{"name":"open-iscsi"},{"name":"nfs","version":"1"}])"));
    CHECK_THAT(run({.what = Setting::patches, .install = {"nfs-"}}), Contains("Security") && !Contains("nfs"));
    CHECK(removed == std::vector<std::string>{"nfs from what new hosts install"});
  }
  SECTION("a registry") {
    run({.what = Setting::registry, .words = {"r"}, .mirrors = {"https://a"}, .ca_file = "ca.pem", .username = "me"});
    CHECK_THAT(run({.what = Setting::registry, .words = {"r"}, .mirrors = {"https://b"}}), Contains("ca = ") && Contains("secretRef"));
    CHECK(removed == std::vector<std::string>{"the mirror https://a"});
  }
  SECTION("a proxy") {
    const auto first = run({.what = Setting::proxy, .words = {"http://p:1"}, .no_proxy = ".corp", .username = "me"});
    CHECK(run({.what = Setting::proxy, .words = {"http://p:1"}}) == first);
    CHECK_THAT(run({.what = Setting::proxy, .words = {"http://other:1"}}), Contains(".corp") && !Contains("me:"));
    CHECK(removed == std::vector<std::string>{"the login for the proxy"});
  }
}
