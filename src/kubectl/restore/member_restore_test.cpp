#include "src/kubectl/restore/member_restore.hpp"

#include <catch2/catch.hpp>

using namespace endstate::kubectl;

TEST_CASE("members need each key with which a backup's objects are encrypted", "[kubectl][backup]") {
  const auto config = [](const std::string& keys) {
    return "resources:\n- providers:\n  - secretbox: {keys: [" + keys + "]}\n  - identity: {}\n";
  };
  const std::string old_key = "{name: k1, secret: a}", new_key = "{name: k2, secret: b}";
  CHECK(missing_key({"k1"}, config(old_key), config(new_key + ", " + old_key)).empty());
  CHECK(missing_key({"k2"}, config(new_key + ", " + old_key), config(new_key)).empty());
  CHECK(missing_key({}, "", "").empty());
  CHECK(missing_key({"k1"}, config(old_key), config(new_key)) == "k1");
  CHECK(missing_key({"k1"}, config(old_key), config("{name: k1, secret: another}")) == "k1");
  CHECK(missing_key({"k2"}, config(old_key), "") == "k2");
}
