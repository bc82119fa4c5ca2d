#include "src/common/remove_tree.hpp"

#include <dirent.h>
#include <fcntl.h>
#include <linux/openat2.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <memory>
#include <vector>

namespace endstate {
namespace {

using OpenFolder = std::unique_ptr<DIR, int (*)(DIR*)>;
constexpr int max_stacked_mounts = 64;
constexpr int max_listings = 3;  // of a folder into which somebody still writes
constexpr std::size_t max_named = 3, longest_named = 200;

OpenFolder as_folder(int descriptor) { return {descriptor < 0 ? nullptr : ::fdopendir(descriptor), ::closedir}; }

// Before Linux 5.6, and under some filters of system calls, there is no openat2. rmdir(2) has refused a mount point by then, so this only
// closes the gap between the two calls.
int open_on_same_mount(int folder, const char* name) {
  constexpr int flags = O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC;
  open_how how{};
  how.flags = flags;
  how.resolve = RESOLVE_NO_XDEV;
  const auto opened = static_cast<int>(::syscall(SYS_openat2, folder, name, &how, sizeof how));
  return opened >= 0 || (errno != ENOSYS && errno != EPERM) ? opened : ::openat(folder, name, flags);
}

std::vector<std::string> entries_of(DIR* folder) {
  std::vector<std::string> names;
  ::rewinddir(folder);
  while (const auto* entry = ::readdir(folder))  // NOLINT(concurrency-mt-unsafe): a stream of our own
    if (const std::string_view name = entry->d_name; name != "." && name != "..") names.emplace_back(name);
  return names;
}

std::vector<std::string> contents_of(DIR* folder) {
  auto names = entries_of(folder);
  std::erase(names, "lost+found");
  return names;
}

// Returns 0 or the errno. EBUSY: it is a mount point. Neither call touches what is mounted, which may be a server that doesn't answer.
int remove_one(int folder, const char* name) {
  if (::unlinkat(folder, name, 0) == 0 || (errno == EISDIR && ::unlinkat(folder, name, AT_REMOVEDIR) == 0)) return 0;
  return errno == ENOENT ? 0 : errno == EEXIST ? ENOTEMPTY : errno;
}

// Only one folder is open at a time, because a pod can nest more of them than a process may have open.
class TreeWalk {
 public:
  TreeWalk(OpenFolder top, std::string path, std::vector<std::string> names, bool unmounts)
      : folder_(std::move(top)), path_(std::move(path)), unmounts_(unmounts) {
    levels_.push_back({.names = std::move(names), .inode = inode()});
  }

  reconcile::Result<void> run() {
    while (folder_ && (levels_.size() > 1 || !levels_.back().names.empty())) {
      if (levels_.back().names.empty())
        go_up();
      else
        take_next();
    }
    if (left_ == 0) return {};
    return reconcile::fail(reconcile::Code::exists,
                           named_ + (left_ > max_named ? "; and " + std::to_string(left_ - max_named) + " more" : ""));
  }

 private:
  struct Level {
    std::vector<std::string> names;  // that are still to be deleted; the last one is at work
    ino_t inode = 0;
    std::size_t left_before = 0;
    int listings = 0;  // of the last name
  };

  int at() const { return ::dirfd(folder_.get()); }
  ino_t inode() const {
    struct stat s {};
    return ::fstat(at(), &s) == 0 ? s.st_ino : 0;
  }
  void end_name() {
    levels_.back().names.pop_back();
    levels_.back().listings = 0;
  }
  void note(const std::string& name, const std::string& why) {
    if (++left_ > max_named) return;
    const auto path = path_ + "/" + name;
    named_ += (named_.empty() ? "" : "; ") + path.substr(0, longest_named) + (path.size() > longest_named ? "... " : " ") + why;
  }

  int detach_and_remove(const std::string& name) const {
    const auto place = "/proc/self/fd/" + std::to_string(at()) + "/" + name;
    int error = remove_one(at(), name.c_str());
    for (int n = 0; unmounts_ && error == EBUSY && n < max_stacked_mounts; ++n) {
      if (::umount2(place.c_str(), MNT_DETACH | UMOUNT_NOFOLLOW) != 0) break;
      error = remove_one(at(), name.c_str());
    }
    return error;
  }

  void take_next() {
    const auto name = levels_.back().names.back();
    int error = detach_and_remove(name);
    if (error == ENOTEMPTY && ++levels_.back().listings <= max_listings) {
      if (auto below = as_folder(open_on_same_mount(at(), name.c_str()))) {
        folder_ = std::move(below);
        path_ += "/" + name;
        levels_.push_back({.names = entries_of(folder_.get()), .inode = inode(), .left_before = left_});
        return;
      }
      error = errno;
    }
    if (error == EBUSY || error == EXDEV)
      note(name, "is a mount point: unmount it");
    else if (error != 0 && error != ENOENT)
      note(name, "can't be deleted: " + std::generic_category().message(error));
    end_name();
  }

  // Then take_next() meets the folder again, unless something is left in it.
  void go_up() {
    const bool is_empty = left_ == levels_.back().left_before;
    levels_.pop_back();
    folder_ = as_folder(open_on_same_mount(at(), ".."));
    path_.erase(path_.rfind('/'));
    if (!folder_ || inode() != levels_.back().inode) {
      note(levels_.back().names.back(), "was moved while it was deleted");
      folder_.reset();
    }
    if (!is_empty) end_name();
  }

  OpenFolder folder_;
  std::string path_, named_;
  std::vector<Level> levels_;
  std::size_t left_ = 0;
  bool unmounts_;
};

reconcile::Result<void> cannot_open(const std::string& path) {
  if (errno == ENOENT || errno == ENOTDIR) return {};
  return reconcile::fail(reconcile::Code::invalid, path + " can't be deleted: " + std::generic_category().message(errno));
}

// For a link to a folder, and a mount point.
reconcile::Result<void> must_lead_to_nothing(const std::string& path, const std::string& what) {
  const auto folder = as_folder(::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!folder) return cannot_open(path);
  const auto names = contents_of(folder.get());
  if (names.empty()) return {};
  return reconcile::fail(reconcile::Code::exists,
                         path + " is a " + what + ", behind which nothing is deleted: it has " + names.front() + ", so empty it yourself");
}

}  // namespace

reconcile::Result<void> remove_tree(const std::filesystem::path& path, TreeRemoval how) {
  auto whole = path.string();
  while (whole.ends_with('/')) whole.pop_back();  // with it, the kernel would follow a link
  const auto slash = whole.rfind('/');
  const auto name = whole.substr(slash + 1), above = slash == std::string::npos ? "." : whole.substr(0, slash);
  if (name.empty() || name == "." || name == "..")
    return reconcile::fail(reconcile::Code::invalid, "'" + path.string() + "' isn't deleted");
  auto parent = as_folder(::open((above + "/").c_str(), O_RDONLY | O_DIRECTORY | O_CLOEXEC));
  if (!parent) return cannot_open(whole);
  const int at = ::dirfd(parent.get());
  struct stat s {};
  if (::fstatat(at, name.c_str(), &s, AT_SYMLINK_NOFOLLOW) != 0) return cannot_open(whole);
  if (std::error_code ignored;
      S_ISLNK(s.st_mode) && (how.keeps_folder || (how.minds_link && std::filesystem::is_directory(whole, ignored))))
    return must_lead_to_nothing(whole, "link");
  if (how.keeps_folder) {
    auto folder = as_folder(::openat(at, name.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC));
    if (!folder) return cannot_open(whole);
    auto names = contents_of(folder.get());
    return TreeWalk(std::move(folder), whole, std::move(names), how.unmounts).run();
  }
  if (S_ISDIR(s.st_mode) && remove_one(at, name.c_str()) == EBUSY) return must_lead_to_nothing(whole, "mount point");
  return TreeWalk(std::move(parent), above, {name}, how.unmounts).run();
}

}  // namespace endstate
