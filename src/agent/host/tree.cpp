#include "src/agent/host/tree.hpp"

#include <dirent.h>
#include <linux/openat2.h>
#include <openssl/evp.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstring>
#include <memory>
#include <thread>

#include "src/agent/types/reasons.hpp"

namespace endstate::agent {
namespace {

constexpr std::uint64_t inside = RESOLVE_IN_ROOT | RESOLVE_NO_MAGICLINKS;

FileInfo info_of(const struct stat& s) {
  FileInfo info;
  info.kind = S_ISREG(s.st_mode)   ? FileKind::file
              : S_ISDIR(s.st_mode) ? FileKind::folder
              : S_ISLNK(s.st_mode) ? FileKind::link
                                   : FileKind::other;
  info.mode = s.st_mode & 07777U;
  info.size = static_cast<std::uint64_t>(s.st_size);
  info.changed = static_cast<std::int64_t>(s.st_mtim.tv_sec) * 1'000'000'000 + s.st_mtim.tv_nsec;
  return info;
}

Result<std::string> link_target(int folder, const std::string& name, const std::string& path) {
  std::array<char, 4096> target{};
  const auto n = ::readlinkat(folder, name.c_str(), target.data(), target.size());
  if (n < 0) return fail(file_error(errno, "read", path));
  return std::string(target.data(), static_cast<std::size_t>(n));
}

// The service and `endstate-agent --enrol` write the same files, under the same temporary name. So they take turns: each locks the folder,
// until it closes it. Only a private folder is locked, because whoever can open a folder can hold its lock.
Result<void> take_turn(int folder, const std::string& path) {
  using namespace std::chrono_literals;
  struct stat s {};
  if (::fstat(folder, &s) != 0) return fail(file_error(errno, "write", path));
  if ((s.st_mode & (S_IRWXG | S_IRWXO)) != 0) return {};
  const auto limit = std::chrono::steady_clock::now() + 20s;
  while (::flock(folder, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK) {  // with another error, the file system has no locks
    if (std::chrono::steady_clock::now() >= limit)
      return fail(Error{Code::unavailable,
                        "can't write " + path + ": another process has kept its folder locked for 20 seconds",
                        {},
                        std::string(reason::install_failed)});
    std::this_thread::sleep_for(1ms);
  }
  return {};
}

// Returns the name under which the file `name` is prepared. An interrupted change leaves that behind, and the next try removes it here.
Result<std::string> clear_temporary(int folder, const std::string& name, const std::string& path) {
  if (auto turn = take_turn(folder, path); !turn) return fail(turn.error());
  auto temporary = ".endstate-new." + name;
  ::unlinkat(folder, temporary.c_str(), 0);
  return temporary;
}

// A folder is safe if only root and we can put something else into it between a check and a write.
Result<void> must_be_own(int folder, const std::string& path) {
  struct stat s {};
  if (::fstat(folder, &s) != 0) return fail(file_error(errno, "look at", path));
  const bool ours = s.st_uid == 0 || s.st_uid == ::geteuid();
  if (ours && (s.st_mode & S_IWOTH) == 0) return {};
  return fail(Error{Code::invalid,
                    path + " belongs to another user or is writable by everybody: nothing is put below it",
                    {},
                    std::string(reason::install_failed)});
}

}  // namespace

Error file_error(int error, const std::string& doing, const std::string& path) {
  std::array<char, 128> text{};
  const std::string why = ::strerror_r(error, text.data(), text.size());
  const bool full = error == ENOSPC || error == EDQUOT;
  // EBUSY: something is mounted there.
  const auto code = error == ENOENT                                           ? Code::not_found
                    : error == ENOTEMPTY || error == EEXIST || error == EBUSY ? Code::exists
                    : full || error == EIO || error == ENOMEM                 ? Code::unavailable
                                                                              : Code::invalid;
  return {code, "can't " + doing + " " + path + ": " + why, {}, std::string(full ? reason::disk_full : reason::install_failed)};
}

int open_resolved(int folder, const std::string& path, int flags, std::uint64_t resolve, unsigned mode) {
  open_how how{};
  how.flags = static_cast<std::uint64_t>(flags) | O_CLOEXEC;
  how.mode = mode;
  how.resolve = resolve;
  for (int tries = 0;; ++tries) {  // EAGAIN: a rename elsewhere raced a ".." (openat2(2))
    const auto fd = static_cast<int>(::syscall(SYS_openat2, folder, path.c_str(), &how, sizeof how));
    if (fd >= 0 || (errno != EAGAIN && errno != EINTR) || tries == 8) return fd;
  }
}

Result<void> write_all(int fd, std::string_view bytes, const std::string& path) {
  while (!bytes.empty()) {
    const auto n = ::write(fd, bytes.data(), bytes.size());
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return fail(file_error(errno, "write", path));
    bytes.remove_prefix(static_cast<std::size_t>(n));
  }
  return {};
}

// The kernel copies if it can, which takes no space on some file systems. Otherwise the file is copied in blocks.
Result<void> copy_all(int from, int to, const std::string& path) {
  for (;;) {
    const auto n = ::copy_file_range(from, nullptr, to, nullptr, std::size_t{16} << 20U, 0);
    if (n == 0) break;  // the end; some file systems also return 0 if they can't copy, so the loop below reads on
    if (n < 0 && errno == EINTR) continue;
    if (n < 0 && (errno == ENOSPC || errno == EDQUOT || errno == EIO)) return fail(file_error(errno, "write", path));
    if (n < 0) break;
  }
  std::vector<char> block(std::size_t{1} << 16U);
  for (;;) {
    const auto n = ::read(from, block.data(), block.size());
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return fail(file_error(errno, "read", path));
    if (n == 0) return {};
    if (auto written = write_all(to, {block.data(), static_cast<std::size_t>(n)}, path); !written) return written;
  }
}

Result<std::string> sha256_of(int fd, const std::string& path) {
  const std::unique_ptr<EVP_MD_CTX, decltype(&EVP_MD_CTX_free)> context(EVP_MD_CTX_new(), EVP_MD_CTX_free);
  EVP_DigestInit_ex(context.get(), EVP_sha256(), nullptr);
  std::vector<char> block(1U << 17);
  for (;;) {
    const auto n = ::read(fd, block.data(), block.size());
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return fail(file_error(errno, "read", path));
    if (n == 0) break;
    EVP_DigestUpdate(context.get(), block.data(), static_cast<std::size_t>(n));
  }
  std::array<unsigned char, EVP_MAX_MD_SIZE> digest{};
  unsigned size = 0;
  EVP_DigestFinal_ex(context.get(), digest.data(), &size);
  std::string hex;
  for (unsigned i = 0; i < size; ++i) {
    hex += "0123456789abcdef"[digest.at(i) >> 4U];
    hex += "0123456789abcdef"[digest.at(i) & 15U];
  }
  return hex;
}

FileTree::FileTree(std::string root, bool durable)
    : root_(std::move(root)), durable_(durable), base_(::open(root_.c_str(), O_PATH | O_DIRECTORY | O_CLOEXEC)) {}

Result<Fd> FileTree::open_folder(const std::string& path) const {
  if (!base_) return fail(file_error(ENOENT, "open", root_));
  Fd folder(open_resolved(base_.get(), path, O_RDONLY | O_DIRECTORY, inside));
  if (!folder) return fail(file_error(errno, "open", path));
  return folder;
}

Result<Fd> FileTree::open_own_folder(const std::string& path) const {
  if (!base_) return fail(file_error(ENOENT, "open", root_));
  for (std::size_t end = path.find('/', 1);; end = path.find('/', end + 1)) {
    const auto part = path.substr(0, end);
    Fd folder(open_resolved(base_.get(), part, O_RDONLY | O_DIRECTORY, inside));
    if (!folder) return fail(file_error(errno, "open", part));
    if (auto own = must_be_own(folder.get(), part); !own) return fail(own.error());
    if (end == std::string::npos) return folder;
  }
}

Result<FileTree::Place> FileTree::place_of(const std::string& path) const {
  const auto slash = path.rfind('/');
  if (path.empty() || path.front() != '/' || slash + 1 == path.size())
    return fail(Error{Code::invalid, "'" + path + "' is no absolute path of a file", {}, std::string(reason::install_failed)});
  auto folder = open_own_folder(slash == 0 ? "/" : path.substr(0, slash));
  if (!folder) return fail(folder.error());
  return Place{std::move(*folder), path.substr(slash + 1)};
}

Result<std::optional<FileInfo>> FileTree::look(const std::string& path) const {
  const auto slash = path.rfind('/');
  if (!base_) return fail(file_error(ENOENT, "open", root_));
  const Fd folder(open_resolved(base_.get(), slash == 0 ? "/" : path.substr(0, slash), O_PATH | O_DIRECTORY, inside));
  if (!folder) {
    if (errno == ENOENT || errno == ENOTDIR) return std::optional<FileInfo>();
    return fail(file_error(errno, "look at", path));
  }
  const auto name = path.size() == 1 ? std::string(".") : path.substr(slash + 1);
  struct stat s {};
  if (::fstatat(folder.get(), name.c_str(), &s, AT_SYMLINK_NOFOLLOW) != 0) {
    if (errno == ENOENT) return std::optional<FileInfo>();
    return fail(file_error(errno, "look at", path));
  }
  auto info = info_of(s);
  if (info.kind == FileKind::link) {
    auto target = link_target(folder.get(), name, path);
    if (!target) return fail(target.error());
    info.target = std::move(*target);
  }
  return std::optional(std::move(info));
}

Result<Fd> FileTree::open_file(const std::string& path) const {
  if (!base_) return fail(file_error(ENOENT, "open", root_));
  Fd file(open_resolved(base_.get(), path, O_RDONLY | O_NOFOLLOW | O_NONBLOCK, inside));
  if (!file) return fail(file_error(errno, "open", path));
  return file;
}

Result<std::string> FileTree::read(const std::string& path, std::size_t max_bytes) const {
  auto file = open_file(path);
  if (!file) return fail(file.error());
  std::string content;
  std::array<char, 16'384> block{};
  for (;;) {
    const auto n = ::read(file->get(), block.data(), block.size());
    if (n < 0 && errno == EINTR) continue;
    if (n < 0) return fail(file_error(errno, "read", path));
    if (n == 0) return content;
    content.append(block.data(), static_cast<std::size_t>(n));
    if (content.size() > max_bytes)
      return fail(
          Error{Code::invalid, path + " has more than " + std::to_string(max_bytes) + " bytes", {}, std::string(reason::install_failed)});
  }
}

Result<std::vector<std::string>> FileTree::list(const std::string& folder) const {
  auto fd = open_folder(folder);
  std::vector<std::string> names;
  if (!fd && fd.error().code == Code::not_found) return names;
  if (!fd) return fail(fd.error());
  const std::unique_ptr<DIR, int (*)(DIR*)> stream(::fdopendir(::dup(fd->get())), ::closedir);
  if (!stream) return fail(file_error(errno, "list", folder));
  while (const auto* entry = ::readdir(stream.get())) {  // NOLINT(concurrency-mt-unsafe): a stream of our own
    const std::string name = entry->d_name;
    if (name != "." && name != "..") names.push_back(name);
  }
  std::sort(names.begin(), names.end());
  return names;
}

Result<void> FileTree::make_folder(const std::string& path, std::uint32_t mode) const {
  auto place = place_of(path);
  if (!place) return fail(place.error());
  if (::mkdirat(place->folder.get(), place->name.c_str(), mode) == 0) {
    if (::fchmodat(place->folder.get(), place->name.c_str(), mode, 0) != 0) return fail(file_error(errno, "make", path));
    if (durable_) ::fsync(place->folder.get());
    return {};
  }
  if (errno != EEXIST) return fail(file_error(errno, "make", path));
  const Fd there(open_resolved(place->folder.get(), place->name, O_PATH | O_DIRECTORY, 0));  // a link to a folder counts as a folder
  if (!there) return fail(file_error(errno, "make", path));
  return {};
}

// The rename is atomic: before it the old file is there, after it the new one.
Result<void> FileTree::settle(const Place& place, const std::string& temporary, const std::string& path) const {
  if (::renameat(place.folder.get(), temporary.c_str(), place.folder.get(), place.name.c_str()) != 0) {
    const auto error = errno;
    ::unlinkat(place.folder.get(), temporary.c_str(), 0);
    return fail(file_error(error, "put", path));
  }
  if (durable_ && ::fsync(place.folder.get()) != 0) return fail(file_error(errno, "store", path));
  return {};
}

Result<void> FileTree::make_file(const std::string& path, std::uint32_t mode, const std::function<Result<void>(int)>& fill) const {
  auto place = place_of(path);
  if (!place) return fail(place.error());
  const auto temporary = clear_temporary(place->folder.get(), place->name, path);
  if (!temporary) return fail(temporary.error());
  const Fd file(::openat(place->folder.get(), temporary->c_str(), O_WRONLY | O_CREAT | O_EXCL | O_NOFOLLOW | O_CLOEXEC, 0600));
  if (!file) return fail(file_error(errno, "write", path));
  auto written = fill(file.get());
  if (written && ::fchmod(file.get(), mode) != 0) written = fail(file_error(errno, "write", path));
  if (written && durable_ && ::fsync(file.get()) != 0) written = fail(file_error(errno, "store", path));
  if (!written) {
    ::unlinkat(place->folder.get(), temporary->c_str(), 0);
    return written;
  }
  return settle(*place, *temporary, path);
}

Result<void> FileTree::write(const std::string& path, std::string_view content, std::uint32_t mode) const {
  return make_file(path, mode, [&](int file) { return write_all(file, content, path); });
}

Result<void> FileTree::link(const std::string& path, const std::string& target) const {
  auto place = place_of(path);
  if (!place) return fail(place.error());
  const auto temporary = clear_temporary(place->folder.get(), place->name, path);
  if (!temporary) return fail(temporary.error());
  if (::symlinkat(target.c_str(), place->folder.get(), temporary->c_str()) != 0) return fail(file_error(errno, "write", path));
  return settle(*place, *temporary, path);
}

Result<void> FileTree::copy(const std::string& from, const std::string& to) const {
  auto info = look(from);
  if (!info) return fail(info.error());
  if (*info && (*info)->kind == FileKind::link) return link(to, (*info)->target);
  if (!*info || (*info)->kind != FileKind::file)
    return fail(Error{Code::invalid, from + " is neither a file nor a link: it is not put aside", {}, std::string(reason::install_failed)});
  auto source = open_file(from);
  if (!source) return fail(source.error());
  // The copy belongs to the same user. Otherwise a service couldn't read its file when it is put back, and another user's program with the
  // set-user-id bit would become one of root.
  return make_file(to, (*info)->mode, [&](int file) -> Result<void> {
    struct stat s {};
    if (::fstat(source->get(), &s) != 0 || ::fchown(file, s.st_uid, s.st_gid) != 0) return fail(file_error(errno, "write", to));
    if (auto copied = copy_all(source->get(), file, to); !copied) return copied;
    const std::array<timespec, 2> times{s.st_atim, s.st_mtim};
    if (::futimens(file, times.data()) != 0) return fail(file_error(errno, "write", to));
    return {};
  });
}

Result<void> FileTree::set_mode(const std::string& path, std::uint32_t mode) const {
  auto place = place_of(path);
  if (!place) return fail(place.error());
  const Fd there(open_resolved(place->folder.get(), place->name, O_RDONLY | O_NONBLOCK | O_NOFOLLOW, 0));
  if (!there || ::fchmod(there.get(), mode) != 0) return fail(file_error(errno, "set the mode of", path));
  return {};
}

Result<void> FileTree::rename(const std::string& from, const std::string& to) const {
  auto old_place = place_of(from);
  if (!old_place) return fail(old_place.error());
  auto new_place = place_of(to);
  if (!new_place) return fail(new_place.error());
  if (::renameat(old_place->folder.get(), old_place->name.c_str(), new_place->folder.get(), new_place->name.c_str()) != 0)
    return fail(file_error(errno, "move", from + " to " + to));
  if (!durable_) return {};
  if (::fsync(new_place->folder.get()) != 0 || ::fsync(old_place->folder.get()) != 0) return fail(file_error(errno, "store", to));
  return {};
}

Result<void> FileTree::remove(const std::string& path) const {
  auto place = place_of(path);
  if (!place) {
    if (place.error().code == Code::not_found) return {};
    return fail(place.error());
  }
  if (::unlinkat(place->folder.get(), place->name.c_str(), 0) != 0) {
    const bool folder = errno == EISDIR || errno == EPERM;
    if (errno == ENOENT) return {};
    if (!folder || ::unlinkat(place->folder.get(), place->name.c_str(), AT_REMOVEDIR) != 0) return fail(file_error(errno, "remove", path));
  }
  if (durable_) ::fsync(place->folder.get());
  return {};
}

Result<void> FileTree::overwrite(const std::string& path, std::string_view content) const {
  const Fd file(open_resolved(base_.get(), path, O_WRONLY | O_TRUNC | O_NOFOLLOW, inside));
  if (!file) return fail(file_error(errno, "write", path));
  return write_all(file.get(), content, path);
}

Result<void> FileTree::sync(const std::string& folder) const {
  if (!durable_) return {};
  auto fd = open_folder(folder);
  if (!fd) return fail(fd.error());
  if (::syncfs(fd->get()) != 0) return fail(file_error(errno, "store", folder));
  return {};
}

}  // namespace endstate::agent
