#include "controllers/pki/keys/token_secret.hpp"

#include <catch2/catch.hpp>
#include <nlohmann/json.hpp>

#include "reconcile/tls/base64.hpp"

TEST_CASE("a renewal replaces only the token, and only in a kubeconfig that adopt has made", "[pki]") {
  using nlohmann::json;
  const auto renewed = [](const std::string& user, const std::string& expires) {
    const auto config = "clusters: [{name: prod}]\nusers: [{name: " + user + ", user: {token: old}}]";
    return endstate::cluster::token_patch(json{{"data", {{"value", reconcile::to_base64(config)}}}}.dump(),
                                          json{{"status", {{"token", "new"}, {"expirationTimestamp", expires}}}}.dump(),
                                          *reconcile::parse_rfc3339("2026-01-01T00:00:00Z"));
  };
  auto patch = json::parse(renewed("endstate-operator", "2026-01-11T00:00:00Z").value());
  CHECK(patch["metadata"]["annotations"]["endstate.dev/renew-time"] == "2026-01-02T00:00:00Z");
  CHECK(json::parse(*reconcile::from_base64(patch["data"]["value"].get<std::string>())) ==
        json::parse(R"({"clusters": [{"name": "prod"}], "users": [{"name": "endstate-operator", "user": {"token": "new"}}]})"));
  CHECK_FALSE(renewed("admin", "2026-01-11T00:00:00Z"));
  CHECK_FALSE(renewed("endstate-operator", "2025-12-31T00:00:00Z"));
}
