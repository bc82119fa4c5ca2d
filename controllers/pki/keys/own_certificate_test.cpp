#include "controllers/pki/keys/own_certificate.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "controllers/pki/keys/pki.hpp"
#include "reconcile/tls/base64.hpp"

using namespace endstate::cluster;
using namespace std::chrono_literals;
using nlohmann::json;

namespace {

const WallTime now = std::chrono::sys_days(std::chrono::year(2026) / 3 / 1) + 12h;

std::string secret_of(const KeyPair& ca) {
  return json{{"data", {{"tls.crt", reconcile::to_base64(ca.certificate)}, {"tls.key", reconcile::to_base64(ca.key)}}}}.dump();
}

constexpr auto kubeconfig = R"({"apiVersion":"v1","kind":"Config","current-context":"hz-a",
"clusters":[{"name":"hz-a","cluster":{"server":"https://hz-a:6443","certificate-authority-data":"Q0E="}}],
"users":[{"name":"endstate","user":{"client-certificate-data":"b2xk","client-key-data":"b2xk"}}],
"contexts":[{"name":"hz-a","context":{"cluster":"hz-a","user":"endstate"}}]})";

}  // namespace

TEST_CASE("an operator gets a kubeconfig with a certificate of its own name, which the cluster's CA has issued for a day", "[pki]") {
  const auto ca = make_ca("hz-a", KeyType::ecdsa, now);
  REQUIRE(ca);
  const auto own = with_own_certificate(kubeconfig, secret_of(*ca), "endstate-operator-7c9d8b6f5-x2k4p", now);
  REQUIRE(own);
  const auto config = json::parse(*own);
  CHECK(config["clusters"] == json::parse(kubeconfig)["clusters"]);
  const auto& user = config["users"][0]["user"];
  CHECK(config["users"][0]["name"] == "endstate");
  const auto certificate = reconcile::from_base64(user["client-certificate-data"].get<std::string>());
  const auto key = reconcile::from_base64(user["client-key-data"].get<std::string>());
  REQUIRE((certificate && key));
  CHECK(fits({*certificate, *key}));
  CHECK(verify(*certificate, ca->certificate, ExtendedKeyUsage::client, now));
  CHECK_FALSE(verify(*certificate, ca->certificate, ExtendedKeyUsage::client, now + own_certificate_lifetime + 1min));
  const auto facts = read_certificates(*certificate);
  REQUIRE(facts);
  CHECK(facts->at(0).common_name == "endstate:operator:endstate-operator-7c9d8b6f5-x2k4p");
  CHECK(facts->at(0).organization == "system:masters");
}

TEST_CASE("the name of a process in Hosted clusters fits into a certificate, and is its own", "[pki]") {
  CHECK(name_in_clusters("endstate-operator-local") == "endstate-operator-local");
  const std::string of_a_host(60, 'h');
  const auto one = name_in_clusters(of_a_host + ".a.example.com"), other = name_in_clusters(of_a_host + ".b.example.com");
  CHECK(one != other);
  CHECK(one == name_in_clusters(of_a_host + ".a.example.com"));
  const auto ca = make_ca("hz-a", KeyType::ecdsa, now);
  REQUIRE(ca);
  CHECK(with_own_certificate(kubeconfig, secret_of(*ca), one, now));
}

TEST_CASE("without a CA there is no certificate, and the error contains no key", "[pki]") {
  CHECK_FALSE(with_own_certificate(kubeconfig, "{}", "a", now));
  const auto bad = with_own_certificate(kubeconfig, R"({"data":{"tls.crt":"c2VjcmV0","tls.key":"c2VjcmV0"}})", "a", now);
  REQUIRE_FALSE(bad);
  CHECK(bad.error().message.find("secret") == std::string::npos);
  const auto ca = make_ca("hz-a", KeyType::ecdsa, now);
  REQUIRE(ca);
  CHECK_FALSE(with_own_certificate("[]", secret_of(*ca), "a", now));
}
