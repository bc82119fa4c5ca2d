// HostSystem is the narrow interface through which the agent does everything on its machine. A test can therefore stop the work between any
// two steps (FaultHost in src/agent/testing.hpp), or replace the machine by a folder with services that are only recorded.
//
// Paths are absolute paths on the machine; an implementation may prefix them with another folder (linux_host.hpp). If a call that changes
// something was interrupted at any point, it can be repeated: it cleans up what the interrupted call left behind.
//
// When write(), link(), copy(), rename(), remove(), make_folder() or fetch() returns, the result is on the disk and survives a loss of
// power. What unpack() has written is on the disk only after sync().
//
// An error's message names the operation and its object; Error::reason is one of reasons.hpp. Code::unavailable: a retry may succeed (the
// network, a full disk). Code::invalid: a retry fails until the desired state changes. Code::cancelled: cancel() was called.
//
// A HostSystem may be used by one thread only, except for cancel() and signs_of_life().
#pragma once
#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "apis/v1alpha1/downloads.hpp"
#include "reconcile/base/result.hpp"
#include "src/agent/types/package_format.hpp"

namespace endstate::agent {

using reconcile::Code, reconcile::Error, reconcile::fail, reconcile::Result;

enum class FileKind : std::uint8_t { file, folder, link, other };
struct FileInfo {
  FileKind kind{};
  std::uint32_t mode = 0;  // permission bits
  std::uint64_t size = 0;
  std::int64_t changed = 0;  // st_mtim, nanoseconds
  std::string target{};      // links only
  friend bool operator==(const FileInfo&, const FileInfo&) = default;
};

struct UnpackLimits {
  std::uint64_t entries = 20'000;
  std::uint64_t bytes = 4ULL << 30;  // of all unpacked files together
  std::uint64_t ratio = 200;         // maximum of unpacked to packed bytes; not applied to archives that unpack to at most `free_bytes`
  std::uint64_t free_bytes = 64ULL << 20;
  std::uint64_t keep_free = 0;  // bytes of the disk that must stay free
};
struct UnpackedEntry {
  std::string path{};  // relative to the folder
  FileKind kind{};     // file, link, or a folder that is an entry of the archive; folders without an entry are not returned
  std::uint32_t mode = 0;
  std::uint64_t size = 0;
  std::string sha256{}, target{};  // sha256: files only; target: links only
};

struct Fetch {
  std::vector<std::string> urls;  // tried in this order until one returns the expected bytes
  std::string sha256;
  std::uint64_t size = 0;  // the expected size; 0: not known
  std::uint64_t max_bytes = 4ULL << 30;
  // Bytes of the disk that must stay free. An artifact that doesn't fit is refused, and its partial download is deleted.
  std::uint64_t keep_free = 0;
  std::string destination;          // an interrupted download is continued from "<destination>.part"
  std::string netrc{};              // netrc(5) file of this machine with credentials by host, used for https only; empty: none
  std::string ca{};                 // file of this machine with the CAs of https servers; empty: the system's
  v1alpha1::DownloadRules rules{};  // which redirects are followed
  std::string proxy{};              // the text of the host's proxy file (apis/v1alpha1/proxy.hpp)
};

// With systemd a command has its own memory limit and rights, not those of the agent (transient_unit.hpp).
struct HostCommand {
  std::vector<std::string> argv;              // run without a shell
  std::chrono::milliseconds timeout{60'000};  // after this the command is killed, with all processes that it started
  std::size_t keep = 1024;                    // how many bytes of its output are returned
  std::vector<std::string> environment{};     // additional variables: "A=b"
  // For a command that must not be interrupted (dpkg, rpm): cancel() doesn't end it. With systemd it outlives the agent, and the next such
  // command waits for its end. For all other commands, what a dead agent left running is killed first.
  bool finishes = false;
  bool is_hook = false;    // ENDSTATE_AGENT is the path of this program
  bool guards_rm = false;  // of a hook: `rm` is this program, too (remove_command.hpp)
};
struct Ended {
  int code = 0;  // exit code, or 128 + n if signal n ended it
  bool timed_out = false;
  std::string output{};  // the last HostCommand::keep bytes of stdout and stderr
};

// A package of the distribution.
struct PackageFileInfo {
  std::string name{}, version{};  // as the package manager writes it, with epoch and revision
  std::string arch{};             // GOARCH; empty: any
};
struct InstalledPackage {
  bool whole = false;  // the installation is complete
  std::string version{};
};

enum class UnitState : std::uint8_t { unknown, absent, inactive, starting, active, stopping, failed };
struct DiskSpace {
  std::uint64_t free = 0, size = 0;  // bytes; free: what every user may use, not only root
  bool no_exec = false;              // it is mounted with noexec
  bool apart = false;                // it isn't the root file system, so it may be mounted late in the boot
};
struct UnitInfo {
  UnitState state{};
  std::string detail{};     // for users: "auto-restart", "dead", or why the unit failed
  bool crash_loop = false;  // with `starting`: it has failed several times, and systemd waits before it starts it again
};
enum class Shutdown : std::uint8_t { orderly, forced };  // forced: processes are killed, and no service is stopped
enum class UnitJob : std::uint8_t { start, stop, restart, reload };

inline constexpr std::size_t max_kernel_errors = std::size_t{256} << 10U;  // bytes

class HostSystem {
 public:
  virtual ~HostSystem() = default;

  // ---- reading ----
  // Returns nullopt if nothing is at `path`. Doesn't follow a link at its end.
  virtual Result<std::optional<FileInfo>> look(const std::string& path) = 0;
  virtual Result<std::string> read(const std::string& path, std::size_t max_bytes) = 0;
  virtual Result<std::vector<std::string>> list(const std::string& folder) = 0;  // sorted names; empty if there is no such folder
  virtual Result<std::string> sysctl(const std::string& name) = 0;  // "net.ipv4.ip_forward"; values are separated by single blanks
  virtual Result<bool> module_loaded(const std::string& name) = 0;  // also true for a module that is built into the kernel
  virtual Result<UnitInfo> unit(const std::string& name) = 0;
  virtual Result<std::vector<std::string>> failed_units() = 0;  // of the whole host, in any order; at most 1000
  // Returns the last output of a unit without secrets (last_lines.hpp), as "it said last: ...", or "" if it is not known.
  virtual std::string unit_output(const std::string& name) = 0;
  // Returns the lines that the kernel has logged as errors within the last hour: their end, if they have more than max_kernel_errors.
  virtual Result<std::string> kernel_errors() = 0;
  virtual Result<PackageFileInfo> package_file(PackageFormat format, const std::string& path) = 0;
  virtual Result<std::optional<InstalledPackage>> installed_package(PackageFormat format, const std::string& name) = 0;
  // The result has neither folders nor configuration files.
  virtual Result<std::vector<std::string>> package_files(PackageFormat format, const std::string& name) = 0;
  // Returns the first file that differs from the package, as "/usr/bin/x was changed", or "" if there is none.
  virtual Result<std::string> verify_package(PackageFormat format, const std::string& name) = 0;
  virtual Result<std::int64_t> package_stamp(PackageFormat format) = 0;  // changes when a package is installed, removed or updated
  virtual Result<DiskSpace> disk_space(const std::string& path) = 0;     // of the file system that holds `path`
  virtual Result<std::string> boot_id() = 0;
  virtual Result<std::string> program() = 0;  // the path of this agent's executable
  virtual Result<std::string> sha256(const std::string& path) = 0;

  // ---- files ----
  // Succeeds if the folder exists already. Its parent must exist.
  virtual Result<void> make_folder(const std::string& path, std::uint32_t mode) = 0;
  virtual Result<void> set_mode(const std::string& path, std::uint32_t mode) = 0;                           // of a folder or a file
  virtual Result<void> write(const std::string& path, const std::string& content, std::uint32_t mode) = 0;  // atomic
  virtual Result<void> link(const std::string& path, const std::string& target) = 0;  // atomically replaces a file or link
  virtual Result<void> copy(const std::string& from, const std::string& to) = 0;      // of a file with mode and time, or of a link; atomic
  virtual Result<void> rename(const std::string& from, const std::string& to) = 0;
  virtual Result<void> remove(const std::string& path) = 0;       // of a file, a link or an empty folder; succeeds if there is none
  virtual Result<void> remove_tree(const std::string& path) = 0;  // for paths below the state folder only
  virtual Result<std::vector<UnpackedEntry>> unpack(const std::string& archive, const std::string& folder, const UnpackLimits& limits) = 0;
  virtual Result<void> sync(const std::string& folder) = 0;  // flushes the file system that holds `folder`
  virtual Result<void> fetch(const Fetch& what) = 0;

  // ---- packages of the distribution ----
  // Replaces any installed version, also a broken one.
  virtual Result<void> install_package(PackageFormat format, const std::string& path) = 0;
  virtual Result<void> remove_package(PackageFormat format, const std::string& name) = 0;  // also removes its configuration

  // ---- the running system ----
  virtual Result<void> set_sysctl(const std::string& name, const std::string& value) = 0;
  // Also loads the modules that this one needs.
  virtual Result<void> load_module(const std::string& name, const std::vector<std::string>& parameters) = 0;
  virtual Result<void> reload_units() = 0;  // must be called after unit files have changed
  // Starts the job and waits for its end, for a bounded time. If a unit doesn't start, the error includes its unit_output().
  virtual Result<void> unit_job(const std::string& unit, UnitJob job) = 0;
  virtual Result<Ended> run(const HostCommand& command) = 0;  // fails only if the command could not be started, or was cancelled
  // Starts a program that the agent doesn't wait for, unless the last one of that name still runs. Its output replaces that file.
  virtual void start_apart(const std::string& name, const std::vector<std::string>& argv, const std::string& output) = 0;
  // For probes. The API allows only loopback addresses in their URLs.
  virtual Result<int> http_status(const std::string& url, std::chrono::milliseconds timeout) = 0;
  virtual Result<void> pull_image(const std::string& image, std::chrono::milliseconds timeout) = 0;  // by containerd, as for a pod
  virtual Result<void> reboot(Shutdown how) = 0;                                                     // only requests the reboot

  // Ends running calls soon, and all later ones, with Code::cancelled. May be called from any thread.
  virtual void cancel() = 0;
  // Returns a number that changes as long as waiting calls make progress. May be called from any thread.
  virtual std::uint64_t signs_of_life() const = 0;
};

}  // namespace endstate::agent
