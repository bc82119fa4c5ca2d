// Installs packages of the distribution with its own tools, dpkg(1) and rpm(8). Private to linux_host.cpp. Blocking.
//
// If the root is not "/", the tools work on that root (--root). cancel() never interrupts them (HostCommand::finishes): they run until they
// end or reach their own time limit. If the host dies meanwhile, the package is incomplete afterwards, and install() repairs it.
#pragma once
#include <memory>

#include "src/agent/host/process.hpp"
#include "src/common/lines.hpp"

namespace endstate::agent {

inline constexpr std::chrono::seconds package_tool_limit{600};  // for one call
inline constexpr std::chrono::seconds package_lock_limit{300};  // for other programs to release the package database
inline constexpr std::size_t max_package_files = 50'000;

class PackageTool {
 public:
  virtual ~PackageTool() = default;
  virtual Result<PackageFileInfo> read(const std::string& file) = 0;
  virtual Result<std::optional<InstalledPackage>> installed(const std::string& name) = 0;
  virtual Result<std::vector<std::string>> files(const std::string& name) = 0;  // without folders and configuration files
  // Returns the first file that differs from the package, or "" if there is none.
  virtual Result<std::string> verify(const std::string& name) = 0;
  virtual Result<std::int64_t> stamp() = 0;  // changes when the package database may have changed
  virtual Result<void> install(const std::string& file) = 0;
  virtual Result<void> remove(const std::string& name) = 0;  // also removes its configuration; rpm keeps a changed file as .rpmsave
};
std::unique_ptr<PackageTool> dpkg_tool(const FileTree& tree, Run run, const Cancelled& cancelled);
std::unique_ptr<PackageTool> rpm_tool(const FileTree& tree, Run run);

// Helpers for both tools.
Error package_error(std::string message);
Result<Ended> ask_package_tool(const Run& run, std::vector<std::string> argv, std::size_t keep);  // with any exit code
// Returns the output. Fails unless the exit code is 0.
Result<std::string> run_package_tool(const Run& run, std::vector<std::string> argv, std::size_t keep);
// The output of a tool also has its warnings, which may be about any package on the host. So the format of a query begins each line with
// ">". Returns these lines without it.
std::vector<std::string> answers_of(const std::string& text);
// Returns whether a line of --verify is about a file: it begins with a character for each check ("??5??????"), or with "missing".
bool is_finding(const std::string& line);

inline bool has_apt(HostSystem& host) { return host.look("/usr/bin/apt-get").value_or(std::nullopt).has_value(); }

}  // namespace endstate::agent
