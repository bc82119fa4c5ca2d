#include "src/common/remove_tree.hpp"

#include <fcntl.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

#include <catch2/catch.hpp>
#include <cstdlib>
#include <fstream>
#include <optional>
#include <thread>
#include <utility>

using namespace endstate;
namespace fs = std::filesystem;

namespace {

struct Trees {
  Trees() {
    auto name = (fs::temp_directory_path() / "endstate-trees-XXXXXX").string();
    REQUIRE(::mkdtemp(name.data()) != nullptr);
    root = name;
    put("theirs/2026/ledger");
    put("ours/pods/a/token");
  }
  ~Trees() { (void)remove_tree(root); }
  void put(const std::string& file) const {
    fs::create_directories((root / file).parent_path());
    std::ofstream(root / file) << "x";
  }
  bool has(const std::string& file) const { return fs::exists(fs::symlink_status(root / file)); }
  std::string left_by(const std::string& path, TreeRemoval how = {}) const {
    const auto done = remove_tree(root / path, how);
    return done ? "" : done.error().message;
  }
  // Removes `path` in a thread with mounts of its own, in which `from` is mounted at `place`. Returns nullopt without the right to mount.
  std::optional<std::string> left_with_mount(const std::string& from, const std::string& place, const std::string& path,
                                             TreeRemoval how) const {
    std::optional<std::string> left;
    std::thread([&] {
      if (::unshare(CLONE_NEWNS) != 0 || ::mount(nullptr, "/", nullptr, MS_REC | MS_PRIVATE, nullptr) != 0) return;
      for (int stacked = 0; stacked < 2; ++stacked)
        if (::mount((root / from).c_str(), (root / place).c_str(), nullptr, MS_BIND, nullptr) != 0) return;
      left = left_by(path, how);
    }).join();
    if (!left) WARN("nothing was tested: it needs the right to mount");
    return left;
  }
  fs::path root;
};

}  // namespace

TEST_CASE_METHOD(Trees, "a recursive deletion follows no link", "[remove_tree]") {
  fs::create_directory_symlink(root / "theirs", root / "ours/pods/a/volume");
  fs::create_directory_symlink(root / "theirs", root / "link");
  SECTION("in the tree") {
    CHECK(left_by("ours").empty());
    CHECK_FALSE(has("ours"));
    CHECK(left_by("ours/pods").empty());
  }
  SECTION("at its top") {
    CHECK(left_by(GENERATE("link", "link/")).empty());
    CHECK_FALSE(has("link"));
  }
  SECTION("and what is behind a linked data folder counts as left") {
    const auto how = GENERATE(TreeRemoval{.keeps_folder = true}, TreeRemoval{.minds_link = true});
    CHECK_THAT(left_by("link", how), Catch::Contains("link is a link") && Catch::Contains("2026"));
    CHECK(has("link"));
  }
  SECTION("but the way to the tree may be one") {
    fs::create_directory_symlink(root / "ours", root / "kubelet");
    CHECK(left_by("kubelet/pods").empty());
    CHECK_FALSE(has("ours/pods"));
    CHECK(left_by("kubelet", {.keeps_folder = true}).empty());
  }
  SECTION("nor a name that stands for another folder") { CHECK_FALSE(left_by(GENERATE("link/.", "ours/..")).empty()); }
  CHECK(has("theirs/2026/ledger"));
}

TEST_CASE_METHOD(Trees, "a recursive deletion enters no bind mount of the same file system", "[remove_tree]") {
  fs::create_directory(root / "ours/pods/a/my volume");
  const bool unmounts = GENERATE(false, true);
  SECTION("in the tree") {
    const auto left = left_with_mount("theirs", "ours/pods/a/my volume", "ours", {.unmounts = unmounts});
    if (!left) return;
    CHECK(*left == (unmounts ? "" : (root / "ours/pods/a/my volume").string() + " is a mount point: unmount it"));
    CHECK(has("ours") == !unmounts);
    CHECK_FALSE(has("ours/pods/a/token"));
  }
  SECTION("at its top") {
    const auto left = left_with_mount("theirs", "ours/pods", "ours/pods", {.unmounts = unmounts});
    if (!left) return;
    CHECK_THAT(*left, Catch::Contains("pods is a mount point"));
  }
  SECTION("of a file") {
    const auto left = left_with_mount("theirs/2026/ledger", "ours/pods/a/token", "ours/pods/a/token", {.unmounts = unmounts});
    if (!left) return;
    CHECK(left->empty() == unmounts);
  }
  SECTION("but a data folder that is emptied may be a disk") {
    put("disk/lost+found/1");
    put("disk/images/1");
    const auto left = left_with_mount("disk", "ours", "ours", {.keeps_folder = true, .unmounts = unmounts});
    if (!left) return;
    CHECK(left->empty());
    CHECK_FALSE(has("disk/images"));
    CHECK(has("disk/lost+found/1"));
  }
  CHECK(has("theirs/2026/ledger"));
}

TEST_CASE_METHOD(Trees, "folders are deleted that are nested deeper than a path is long", "[remove_tree]") {
  int folder = ::open((root / "ours").c_str(), O_RDONLY | O_CLOEXEC);
  for (int depth = 0; depth < 3000 && ::mkdirat(folder, "deep", 0700) == 0; ++depth)
    ::close(std::exchange(folder, ::openat(folder, "deep", O_RDONLY | O_CLOEXEC)));
  ::close(folder);
  CHECK(left_by("ours").empty());
  CHECK_FALSE(has("ours"));
}
