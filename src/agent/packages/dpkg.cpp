// Packages of Debian. New configuration files are installed, and those that a user has changed are kept, which is what dpkg does by
// default, but without asking. If a package must own a configuration file, its spec must list it in `files`.
#include <fnmatch.h>
#include <sys/stat.h>

#include <algorithm>
#include <set>
#include <thread>

#include "src/agent/packages/system_packages.hpp"

namespace endstate::agent {
namespace {

constexpr std::string_view database = "/var/lib/dpkg/";

// What the host leaves out of every package, or not (--path-exclude and --path-include in dpkg(1)): documentation on a minimized system.
struct PathFilter {
  std::string pattern;
  bool excludes = false;
};
bool is_left_out(const std::vector<PathFilter>& filters, const std::string& path) {
  bool out = false;
  for (const auto& f : filters)
    if (::fnmatch(f.pattern.c_str(), path.c_str(), 0) == 0) out = f.excludes;  // the last match counts
  return out;
}

class Dpkg final : public PackageTool {
 public:
  Dpkg(const FileTree& tree, Run run, const Cancelled& cancelled) : tree_(tree), run_(std::move(run)), cancelled_(cancelled) {}

  Result<PackageFileInfo> read(const std::string& file) override {
    auto said = run_package_tool(
        run_, {"dpkg-deb", "--show", "--showformat=>${Package}\\n>${Version}\\n>${Architecture}\\n", tree_.outside(file)}, 4096);
    if (!said) return fail(said.error());
    const auto lines = answers_of(*said);
    if (lines.size() != 3) return fail(package_error("it is no Debian package"));
    return PackageFileInfo{lines[0], lines[1], lines[2] == "all" ? "" : lines[2]};
  }

  // If the package was removed and only its configuration is left, the result has no version.
  Result<std::optional<InstalledPackage>> installed(const std::string& name) override {
    auto said = query({"--show", "--showformat=>${db:Status-Want} ${db:Status-Eflag} ${db:Status-Status}\\n>${Version}\\n", name});
    if (!said && said.error().message.find("no packages found") != std::string::npos) return std::optional<InstalledPackage>();
    if (!said) return fail(said.error());
    const auto lines = answers_of(*said);
    if (lines.empty() || lines[0].ends_with(" not-installed")) return std::optional<InstalledPackage>();
    InstalledPackage found;
    found.whole = lines[0] == "install ok installed" || lines[0] == "hold ok installed";
    if (lines.size() > 1 && !lines[0].ends_with(" config-files")) found.version = lines[1];
    return std::optional(found);
  }

  // Returns the files in dpkg's list, except the configuration files.
  Result<std::vector<std::string>> files(const std::string& name) override {
    auto said = query({"--listfiles", name}, std::size_t{8} << 20U);
    if (!said) return fail(said.error());
    auto settings = query({"--show", "--showformat=${Conffiles}\\n", name}, std::size_t{1} << 20U);
    if (!settings) return fail(settings.error());
    std::set<std::string> excluded;
    for (const auto& line : lines_of(*settings))  // like " /etc/x 0123...": a path and its hash
      if (const auto from = line.find('/'); from != std::string::npos) excluded.insert(line.substr(from, line.find(' ', from) - from));
    std::vector<std::string> out;
    for (auto& path : lines_of(*said)) {
      if (!path.starts_with('/') || excluded.contains(path)) continue;
      auto info = tree_.look(path);
      if (!info) return fail(info.error());
      if (!*info || (*info)->kind != FileKind::folder) out.push_back(std::move(path));
      if (out.size() >= max_package_files) break;
    }
    return out;
  }

  // The output is like "??5??????   /usr/bin/x" or "missing     /usr/bin/x". A "c" before the path marks a configuration file, for which
  // only `missing` counts. Files that the host leaves out of packages are reported as well, and don't count.
  Result<std::string> verify(const std::string& name) override {
    auto ended = ask_package_tool(run_, with_root({"dpkg", "--verify", name}), std::size_t{1} << 20U);
    if (!ended) return fail(ended.error());
    return verdict(ended->output, path_filters());
  }

  Result<std::int64_t> stamp() override {
    auto info = tree_.look(std::string(database) + "status");
    if (!info) return fail(info.error());
    return *info ? (*info)->changed : 0;
  }

  Result<void> install(const std::string& file) override {
    return change({"--install", "--force-confdef,confold,confmiss,downgrade", "--", tree_.outside(file)});
  }
  Result<void> remove(const std::string& name) override { return change({"--purge", "--force-remove-reinstreq", "--", name}); }

 private:
  std::vector<std::string> with_root(std::vector<std::string> argv) const {
    if (tree_.outside("/x") == "/x") return argv;
    argv.insert(argv.begin() + 1, "--root=" + tree_.outside(""));
    return argv;
  }
  Result<std::string> query(std::vector<std::string> arguments, std::size_t keep = 4096) const {
    arguments.insert(arguments.begin(), "dpkg-query");
    return run_package_tool(run_, with_root(std::move(arguments)), keep);
  }
  static std::string verdict(const std::string& said, const std::vector<PathFilter>& filters) {
    for (const auto& line : lines_of(said)) {
      const auto path = line.find('/');
      if (path == std::string::npos || !is_finding(line) || is_left_out(filters, line.substr(path))) continue;
      const bool missing = line.starts_with("missing");
      const bool setting = line.substr(0, path).find(" c ") != std::string::npos;
      if (missing) return line.substr(path) + " was removed";
      if (!setting) return line.substr(path) + " was changed";
    }
    return {};
  }

  std::vector<PathFilter> path_filters() const {
    const std::string folder = "/etc/dpkg/dpkg.cfg.d/";
    std::vector<std::string> files;
    const auto names = tree_.list(folder);
    for (const auto& name : names ? *names : std::vector<std::string>())
      if (name.find('.') == std::string::npos) files.push_back(folder + name);  // dpkg doesn't read the others
    files.emplace_back("/etc/dpkg/dpkg.cfg");
    std::vector<PathFilter> filters;
    for (const auto& file : files) {
      const auto text = tree_.read(file, 65'536);
      for (const auto& line : text ? lines_of(*text) : std::vector<std::string>()) {
        const auto end = line.find_first_of("= \t");
        const auto from = line.find_first_not_of("= \t", end);
        const auto option = line.substr(0, end);
        const bool excludes = option == "path-exclude";
        if (from != std::string::npos && (excludes || option == "path-include")) filters.push_back({line.substr(from), excludes});
      }
    }
    return filters;
  }

  Result<void> change(std::vector<std::string> arguments) {
    if (auto free = wait_for_lock(); !free) return free;
    arguments.insert(arguments.begin(), {"dpkg", "--no-pager"});
    if (tree_.outside("/x") != "/x") arguments.insert(arguments.begin() + 1, "--log=" + tree_.outside("/var/log/dpkg.log"));
    if (!tree_.durable()) arguments.insert(arguments.begin() + 1, "--force-unsafe-io");
    auto done = run_package_tool(run_, with_root(std::move(arguments)), 1024);
    if (!done) return fail(done.error());
    return {};
  }

  // Another apt or dpkg may hold the lock (unattended-upgrades), and dpkg itself would fail at once.
  Result<void> wait_for_lock() {
    const auto until = std::chrono::steady_clock::now() + package_lock_limit;
    for (;;) {
      const auto holder = lock_holder();
      if (holder == 0) return {};
      if (cancelled_) return fail(Code::cancelled, "the agent stops");
      if (std::chrono::steady_clock::now() >= until)
        return fail(package_error("dpkg's database has been locked by process " + std::to_string(holder) + " for " +
                                  std::to_string(package_lock_limit.count()) + " s"));
      std::this_thread::sleep_for(std::chrono::milliseconds(500));
    }
  }
  pid_t lock_holder() const {
    for (const auto* name : {"lock-frontend", "lock"}) {
      auto file = tree_.open_file(std::string(database) + name);
      if (!file) continue;
      struct flock lock {};
      lock.l_type = F_WRLCK;
      lock.l_whence = SEEK_SET;
      if (::fcntl(file->get(), F_GETLK, &lock) == 0 && lock.l_type != F_UNLCK) return std::max<pid_t>(lock.l_pid, 1);
    }
    return 0;
  }

  const FileTree& tree_;
  Run run_;
  const Cancelled& cancelled_;
};

}  // namespace

std::unique_ptr<PackageTool> dpkg_tool(const FileTree& tree, Run run, const Cancelled& cancelled) {
  return std::make_unique<Dpkg>(tree, std::move(run), cancelled);
}

}  // namespace endstate::agent
