#include "controllers/model/etcd_versions.hpp"

#include <catch2/catch.hpp>

TEST_CASE("etcd keeps to its own steps", "[etcd]") {
  const auto [from, to, advice] = GENERATE(table<std::string, std::string, std::string>({
      {"3.6.8-0", "3.7.0-0", "3.6.11 or a later 3.6"},
      {"v3.6.10", "3.7", "3.6.11 or a later 3.6"},
      {"3.5.16-0", "3.6.5-0", "3.5.20 or a later 3.5"},
      {"3.5.30", "3.7.1", "give it 3.6 first"},
      {"3.6.11-0", "3.7.0-0", ""},
      {"3.6.100", "3.7.0", ""},
      {"3.5.21-0", "3.6.4-0", ""},
      {"3.6.4-0", "3.6.8-0", ""},
      {"3.6", "3.7", ""},
      {"latest", "3.7", ""},
      {"3.6.4", "", ""},
  }));
  const auto why = endstate::cluster::why_no_etcd_step(from, to);
  INFO(from << " to " << to << ": " << why);
  CHECK(why.empty() == advice.empty());
  CHECK(why.contains(advice));
}
