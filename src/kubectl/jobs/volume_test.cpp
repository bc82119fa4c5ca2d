#include "src/kubectl/jobs/volume.hpp"

#include <catch2/catch.hpp>

#include "src/kubectl/archive/testing.hpp"

using namespace endstate::kubectl;

TEST_CASE("a swap and its way back go on from wherever they were interrupted", "[kubectl][backup]") {
  const backup_testing::Scratch disk;
  const MemberVolume volume(disk.root, "a");
  const auto [old_in, new_in] =
      GENERATE(table<std::string, std::string>({{"data", "data-next-a"}, {"data-before-a", "data-next-a"}, {"data-before-a", "data"}}));
  disk.put(old_in + "/member/db", "old");
  disk.put(new_in + "/member/db", "new");
  disk.put("data-before-b/member/db", "of another restore");
  const bool forward = GENERATE(true, false);
  for (int i = 0; i < 2; ++i) {
    REQUIRE((forward ? volume.swap() : volume.swap_back()));
    CHECK(disk.get("data/member/db") == (forward ? "new" : "old"));
    CHECK(disk.get(forward ? "data-before-a/member/db" : "data-next-a/member/db") == (forward ? "old" : "new"));
  }
  REQUIRE(volume.clean());
  CHECK(std::distance(std::filesystem::directory_iterator(disk.root), {}) == 2);
  CHECK(disk.get("data/member/db") == (forward ? "new" : "old"));
}

TEST_CASE("a member without data gets the restored one, and loses it on the way back", "[kubectl][backup]") {
  const backup_testing::Scratch disk;
  const MemberVolume volume(disk.root, "a");
  disk.put("data-next-a/member/db", "new");
  REQUIRE(volume.swap());
  REQUIRE(volume.swap());
  CHECK(disk.get("data/member/db") == "new");
  REQUIRE(volume.swap_back());
  CHECK(disk.get("data/member/db") == "none");
}

TEST_CASE("no step gives up a member's only data", "[kubectl][backup]") {
  const backup_testing::Scratch disk;
  const MemberVolume volume(disk.root, "a");
  disk.put("data/member/db", "old");
  CHECK_FALSE(volume.swap());
  CHECK_FALSE(volume.end_filling());
  CHECK_THAT(volume.make_room(std::int64_t{1} << 60U).error().message, Catch::Contains("MiB free"));
  std::filesystem::rename(disk.root / "data", disk.root / "data-before-a");
  CHECK_FALSE(volume.clean());
  CHECK(disk.get("data-before-a/member/db") == "old");
}
