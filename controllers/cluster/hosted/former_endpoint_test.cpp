#include "controllers/cluster/hosted/former_endpoint.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "controllers/cluster/hosted/children/children.hpp"
#include "controllers/cluster/hosted/hosted_facts.hpp"

using namespace endstate::cluster;
using namespace std::chrono_literals;
using Strings = std::vector<std::string>;

namespace {

Site site(std::string endpoint, int port) {
  Site s{.name = "c", .name_space = "default", .uid = "u"};
  s.members = 1;
  s.service_address = "10.0.0.9";
  s.member_addresses = {"10.0.0.1"};
  s.endpoint = std::move(endpoint);
  s.port = port;
  return s;
}
WantedLeaf api_server(const std::vector<WantedLeaf>& all) {
  return *std::find_if(all.begin(), all.end(), [](const auto& l) { return l.spec.name == "apiserver"; });
}
const WallTime made{std::chrono::sys_days(std::chrono::year(2026) / 1 / 1)};

}  // namespace

TEST_CASE("the API server's certificate keeps the names of the former endpoint until its regular renewal", "[hosted]") {
  const auto had = api_server(wanted_leaves(site("old.example", 6443), "f")).spec;
  std::map<std::string, LeafState, std::less<>> leaves;
  leaves["apiserver"].certificate =
      CertificateFacts{.dns_names = had.dns_names, .addresses = had.addresses, .not_before = made, .not_after = made + leaf_lifetime};
  const auto now = [&](WallTime when, const char* endpoint) {
    auto wanted = wanted_leaves(site(endpoint, 6443), "f");
    keep_names(wanted, leaves, when);
    return api_server(wanted).spec;
  };
  const auto both = now(made + 1h, "new.example");
  for (const char* name : {"old.example", "new.example", "kubernetes.default.svc"})
    CHECK(std::count(both.dns_names.begin(), both.dns_names.end(), name) == 1);
  CHECK(std::is_sorted(both.dns_names.begin(), both.dns_names.end()));
  CHECK(now(made + 1h, "old.example") == had);  // nothing changes, so no certificate is replaced
  const auto renewed = now(made + leaf_lifetime, "new.example");
  CHECK(std::count(renewed.dns_names.begin(), renewed.dns_names.end(), "old.example") == 0);
  const auto moved = now(made + 1h, "10.9.9.9");
  CHECK(std::count(moved.addresses.begin(), moved.addresses.end(), "10.9.9.9") == 1);
  CHECK(std::count(moved.dns_names.begin(), moved.dns_names.end(), "old.example") == 1);
}

TEST_CASE("the API server's Service keeps its former ports and refers to the pods' port by name", "[hosted]") {
  const auto spec = [](const Site& s) { return nlohmann::json::parse(services(s).front().spec.raw.view()); };
  const auto former_ports = [](const std::string& service, int port) {
    auto at = site("c.example", port);
    keep_ports(service, at);
    return at.former_ports;
  };
  auto s = site("c.example", 6443);
  const auto first = spec(s);
  CHECK(first["ports"].size() == 1);
  CHECK(former_ports(first.dump(), 6443).empty());
  CHECK(former_ports("", 6443).empty());
  s.port = 7443;
  s.former_ports = former_ports(first.dump(), s.port);
  CHECK(s.former_ports == std::vector<int>{6443});
  const auto second = spec(s);
  REQUIRE(second["ports"].size() == 2);
  CHECK((second["ports"][0]["port"] == 7443 && second["ports"][1]["port"] == 6443));
  for (const auto& port : second["ports"]) CHECK(port["targetPort"] == "https");
  CHECK(second["ports"][0]["name"] != second["ports"][1]["name"]);
  CHECK(former_ports(second.dump(), 7443) == s.former_ports);  // it doesn't change any more
  CHECK(former_ports(second.dump(), 8443) == std::vector<int>{7443, 6443});
}

TEST_CASE("the port that the API servers still use stays in their Service, however many others are tried", "[hosted]") {
  auto s = site("c.example", 6443);
  s.former_served = Site::Served{"c.example", 6443};
  for (int port = 30'001; port <= 30'007; ++port) {
    const auto before = services(s).front();
    s.port = port;
    keep_ports(before.spec.raw.view(), s);
  }
  CHECK(s.former_ports == std::vector<int>{30'006, 30'005, 30'004, 6443});
}
