#include "src/kubectl/helm/values.hpp"

#include <catch2/catch.hpp>

#include "reconcile/tls/base64.hpp"

using namespace endstate;
using namespace endstate::kubectl;

TEST_CASE("of the values in a backup, only those that somebody has chosen are restored", "[kubectl]") {
  const std::string all =
      R"({"replicas": 2, "image": {"tag": "old"}, "console": {"enabled": true, "replicas": 1}, "nodeSelector": {"a.b": ""},
    "networkPolicy": {"enabled": true, "egressPorts": [443, 9090]}, "podLabels": {}})";
  const Json secret{{"data", {{"values.json", reconcile::to_base64(all)}}}};
  CHECK(chosen_values(secret) ==
        Json::parse(R"({"console": {"enabled": true}, "nodeSelector": {"a.b": ""}, "networkPolicy": {"egressPorts": [443, 9090]}})"));
  CHECK(chosen_values(Json()).empty());
}
