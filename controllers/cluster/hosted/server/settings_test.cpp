#include <catch2/catch.hpp>

#include "apis/v1alpha1/reasons/api_server.hpp"
#include "controllers/cluster/hosted/server/sources.hpp"
#include "controllers/cluster/hosted/testing_meta.hpp"

using namespace endstate::cluster;
using namespace endstate::cluster::meta_testing;
using Catch::Contains;

namespace {

void sign_on_with(MetaCluster& m, const std::string& issuer, const json& more = json::object()) {
  json config{{"kind", "AuthenticationConfiguration"}, {"jwt", json::array({{{"issuer", {{"url", issuer}}}}})}};
  config.update(more);
  m.cluster.spec.control_plane.authentication = api::Authentication{{"sso"}};
  m.facts.settings[std::string(authentication_source) + "sso"] = {.text = config.dump()};
}
MetaCluster with_egress() {
  auto m = running(1);
  m.facts.network.egress = {"10.9.0.0/16,10.9.9.0/24"};
  m.settle(2);
  return m;
}
const reconcile::Workload& servers(const MetaCluster& m) { return m.facts.workloads.at("hz-a-apiserver"); }
std::string stalled_by(const MetaCluster& m) { return reconcile::find_condition(m.cluster.status.conditions, "Stalled")->message.str(); }
auto settings_secrets(const MetaCluster& m) {
  return std::ranges::count_if(m.facts.secrets, [](const auto& one) { return one.first.starts_with(settings_prefix); });
}

}  // namespace

TEST_CASE("an edit of authentication or audit, or of what they refer to, is a release with a permit", "[hosted][settings]") {
  auto m = with_egress();
  const auto plain = servers(m).spec.raw;
  sign_on_with(m, "https://sso.example.com");
  m.cluster.spec.control_plane.audit.emplace();
  m.no = reconcile::Refused{};
  m.settle(5);
  CHECK(servers(m).spec.raw == plain);
  m.no.reset();
  m.settle(5);
  CHECK(flag_of(servers(m), "--authentication-config"));
  CHECK(flag_of(servers(m), "--audit-log-path") == "-");
  const auto first = m.cluster.status.control_plane.settings.value().current;
  sign_on_with(m, "https://10.9.0.1:5556/dex");
  m.settle(5);
  CHECK_FALSE(m.cluster.status.control_plane.settings.value().current == first);
  CHECK(settings_secrets(m) == 1);
  m.cluster.spec.control_plane.authentication.reset();
  m.cluster.spec.control_plane.audit.reset();
  m.settle(5);
  CHECK(servers(m).spec.raw == plain);
  CHECK(settings_secrets(m) == 0);
  CHECK_FALSE(m.cluster.status.control_plane.settings);
  CHECK(std::set(m.operations.begin(), m.operations.end()) == std::set<std::string>{"ControlPlaneUpdate"});
}

TEST_CASE("settings with which the API server doesn't start are taken back, and aren't tried again", "[hosted][settings]") {
  auto m = with_egress();
  m.cluster.spec.control_plane.audit.emplace();
  m.settle(5);
  const auto good = servers(m).spec.raw;
  m.fatal_flag = "--authentication-config";
  sign_on_with(m, "https://sso.example.com");
  m.settle(10);
  REQUIRE_FALSE(servers(m).spec.raw == good);
  m.no = reconcile::Refused{};  // a freeze
  m.settle(70);
  CHECK(servers(m).spec.raw == good);
  CHECK(m.operations.back() == api::operation::control_plane_rollback);
  CHECK(m.why("Stalled") == api::reason::settings_rejected);
  CHECK(m.is("Ready", ConditionStatus::true_));
  CHECK(m.idle());
  m.no.reset();
  m.fatal_flag.clear();
  sign_on_with(m, "https://other.example.com");
  m.settle(5);
  CHECK(flag_of(servers(m), "--authentication-config"));
  CHECK(m.is("Stalled", ConditionStatus::false_));
}

TEST_CASE("settings that can't work change nothing, and say why", "[hosted][settings]") {
  auto m = with_egress();
  sign_on_with(m, "https://sso.example.com");
  m.settle(5);
  const auto good = servers(m).spec.raw;
  const auto refusal = [&] {
    m.settle(3);
    CHECK(servers(m).spec.raw == good);
    return stalled_by(m);
  };
  sign_on_with(m, "https://10.9.9.1");
  CHECK_THAT(refusal(), Contains("may not call 10.9.9.1"));
  sign_on_with(m, "http://sso.example.com");
  CHECK_THAT(refusal(), Contains("https://"));
  sign_on_with(m, "https://sso.example.com", {{"anonymous", {{"enabled", true}, {"conditions", {{{"path", "/livez"}}}}}}});
  CHECK_THAT(refusal(), Contains("/readyz"));
  sign_on_with(m, "https://sso.example.com", {{"kind", "Policy"}});
  CHECK_THAT(refusal(), Contains("AuthenticationConfiguration"));
  m.facts.settings.begin()->second = {.problem = "it doesn't exist"};
  CHECK(refusal() == "ConfigMap sso: it doesn't exist");
  m.facts.settings.clear();  // a new leader has no answer yet
  CHECK(refusal().empty());
  m.cluster.status = {};
  m.facts.settings[std::string(authentication_source) + "sso"] = {.problem = "it doesn't exist"};
  CHECK(refusal() == "ConfigMap sso: it doesn't exist");
}

TEST_CASE("a new cluster's first API server has its settings, and a version is released together with other ones", "[hosted][settings]") {
  MetaCluster m(1);
  m.facts.network.egress = {"0.0.0.0/0"};
  m.cluster.spec.control_plane.authentication = api::Authentication{{"sso"}};
  m.settle(15);
  CHECK_FALSE(m.facts.workloads.contains("hz-a-apiserver"));
  sign_on_with(m, "https://sso.example.com");
  m.settle(15);
  REQUIRE(m.is("Ready", ConditionStatus::true_));
  CHECK(flag_of(servers(m), "--authentication-config"));
  CHECK(m.operations.empty());
  m.cluster.spec.control_plane.audit.emplace();
  m.cluster.spec.package_version = api::PackageVersionRef{"v1.34.4"};
  const auto before = *servers(m).metadata.generation;
  m.settle(40);
  CHECK(m.cluster.status.control_plane.package_version == "v1.34.4");
  CHECK(servers(m).metadata.generation == before + 1);
  CHECK(flag_of(servers(m), "--audit-policy-file"));
}
