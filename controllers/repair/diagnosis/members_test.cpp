#include "controllers/repair/diagnosis/members.hpp"

#include <catch2/catch.hpp>

#include "controllers/repair/testing.hpp"

using namespace endstate::repair;
using namespace endstate::repair::testing;

TEST_CASE("healthy machines with the same values are one member, ill ones are never", "[repair]") {
  Scene scene(12);
  for (std::size_t i = 0; i < 12; ++i) scene.machine(i).status.failure_domain = i < 6 ? "a/r0" : "a/r1";
  for (const std::size_t i : {0, 1}) scene.machine(i).status.signs = {sign_of("NodeReady", epoch)};
  scene.machine(2).status.revision = "r2";
  scene.hosts[11].status.agent->kernel_version = "6.6";
  const auto s = scene.snapshot();
  const auto counts = [](const std::vector<DiagnosisMember>& members) {
    std::vector<std::int64_t> out;
    for (const auto& m : members) out.push_back(m.machines);
    return out;
  };
  CHECK(counts(members_of(s)) == std::vector<std::int64_t>{1, 1, 1, 3, 6});
  const auto with_versions = members_with_versions(s);
  CHECK(counts(with_versions) == std::vector<std::int64_t>{1, 1, 1, 3, 5, 1});
  CHECK(with_versions.back().values[4] == "6.6");
}
