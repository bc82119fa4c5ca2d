// Test helpers: a host in a folder of its own, whose services are only recorded, and which can fail between any two steps.
#pragma once
#include <filesystem>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "src/agent/converge/engine.hpp"
#include "src/agent/linux_host.hpp"

namespace endstate::agent::testing {

// A temporary folder, removed by the destructor.
class Folder {
 public:
  Folder();
  ~Folder();
  Folder(const Folder&) = delete;
  Folder& operator=(const Folder&) = delete;
  const std::string& path() const { return path_; }

 private:
  std::string path_;
};

void put(const std::string& file, const std::string& content);  // creates missing folders
std::string get(const std::string& file);                       // "" if it isn't there

struct Entry {
  std::string path, content;  // content: for links and hard links the target
  char type = 'f';            // f file, d folder, l link, h hard link, c device, p pipe
  unsigned mode = 0644;
  bool capability = false;  // cap_net_bind_service
};
void make_archive(const std::string& file, const std::vector<Entry>& entries);  // .tar.gz
std::string sha256_of_file(const std::string& file);

// Returns what other programs see of a host: every path outside the agent's state, /proc, /sys, /run, /var/log and the package databases,
// with links replaced by the contents of their targets.
std::map<std::string, std::string> outside_view(const std::string& root);

// The states of units, recorded without any process. A unit whose file contains "# fails" doesn't start; one with "# never" stays in the
// state `starting`.
struct UnitBook {
  std::string root;
  std::set<std::string, std::less<>> active;
  std::map<std::string, int, std::less<>> starts;       // number of starts and restarts
  std::map<std::string, std::string, std::less<>> ran;  // the unit file's text at the last start
  std::set<std::string, std::less<>> broken;            // don't start, whatever their files say
  std::set<std::string, std::less<>> crashing;          // end after each start, and are restarted by systemd for ever
  std::vector<std::string> log, failed;                 // failed: what failed_units() returns
  std::string last_output;                              // of every unit
  std::string kernel_errors;
  int reboots = 0, forced_reboots = 0;
  bool refuses_reload = false;
  bool unreachable = false;
  std::function<Ended(const HostCommand&)> answer;  // if it is set, it stands for all commands
};
std::unique_ptr<Services> booked_services(std::shared_ptr<UnitBook> book);

struct Killed {};  // thrown when the simulated machine loses power

// Counts the calls that change something (steps), and simulates a loss of power or a full disk at a chosen step.
class FaultHost final : public HostSystem {
 public:
  explicit FaultHost(std::unique_ptr<HostSystem> host) : host_(std::move(host)) {}

  int steps = 0;                     // steps so far
  int kill_before = -1;              // power is lost before the step with this number (from 0)
  int kill_after = -1;               // power is lost after the step with this number
  std::string kill_at;               // power is lost before the first step whose name begins with this
  int fail_from = -1, fail_to = -1;  // of the steps in [from, to), those that write fail as on a full disk
  // Returned instead of the real disk space, which is a part of reports and differs from run to run.
  DiskSpace disk{.free = std::uint64_t{100} << 30U, .size = std::uint64_t{200} << 30U};
  std::vector<std::string> log;

  Result<std::optional<FileInfo>> look(const std::string& path) override { return alive(), host_->look(path); }
  Result<std::string> read(const std::string& path, std::size_t max) override { return alive(), host_->read(path, max); }
  Result<std::vector<std::string>> list(const std::string& folder) override { return alive(), host_->list(folder); }
  Result<std::string> sysctl(const std::string& name) override { return alive(), host_->sysctl(name); }
  Result<bool> module_loaded(const std::string& name) override { return alive(), host_->module_loaded(name); }
  Result<UnitInfo> unit(const std::string& name) override { return alive(), host_->unit(name); }
  Result<std::vector<std::string>> failed_units() override { return alive(), host_->failed_units(); }
  std::string unit_output(const std::string& name) override { return alive(), host_->unit_output(name); }
  Result<std::string> kernel_errors() override { return alive(), host_->kernel_errors(); }
  Result<PackageFileInfo> package_file(PackageFormat format, const std::string& path) override {
    return alive(), host_->package_file(format, path);
  }
  Result<std::optional<InstalledPackage>> installed_package(PackageFormat format, const std::string& name) override {
    return alive(), host_->installed_package(format, name);
  }
  Result<std::vector<std::string>> package_files(PackageFormat format, const std::string& name) override {
    return alive(), host_->package_files(format, name);
  }
  Result<std::string> verify_package(PackageFormat format, const std::string& name) override {
    return alive(), host_->verify_package(format, name);
  }
  Result<std::int64_t> package_stamp(PackageFormat format) override { return alive(), host_->package_stamp(format); }
  Result<DiskSpace> disk_space(const std::string&) override { return alive(), disk; }
  Result<std::string> boot_id() override { return alive(), host_->boot_id(); }
  Result<std::string> program() override { return alive(), host_->program(); }
  Result<std::string> sha256(const std::string& path) override { return alive(), host_->sha256(path); }

  Result<void> make_folder(const std::string& path, std::uint32_t mode) override {
    return change("make_folder " + path, true, [&] { return host_->make_folder(path, mode); });
  }
  Result<void> write(const std::string& path, const std::string& content, std::uint32_t mode) override {
    return change("write " + path, true, [&] { return host_->write(path, content, mode); });
  }
  Result<void> link(const std::string& path, const std::string& target) override {
    return change("link " + path, true, [&] { return host_->link(path, target); });
  }
  Result<void> copy(const std::string& from, const std::string& to) override {
    return change("copy " + from + " " + to, true, [&] { return host_->copy(from, to); });
  }
  Result<void> set_mode(const std::string& path, std::uint32_t mode) override {
    return change("set_mode " + path, false, [&] { return host_->set_mode(path, mode); });
  }
  Result<void> rename(const std::string& from, const std::string& to) override {
    return change("rename " + from + " " + to, true, [&] { return host_->rename(from, to); });
  }
  Result<void> remove(const std::string& path) override {
    return change("remove " + path, false, [&] { return host_->remove(path); });
  }
  Result<void> remove_tree(const std::string& path) override {
    return change("remove_tree " + path, false, [&] { return host_->remove_tree(path); });
  }
  Result<std::vector<UnpackedEntry>> unpack(const std::string& archive, const std::string& folder, const UnpackLimits& limits) override {
    return change("unpack " + archive, true, [&] { return host_->unpack(archive, folder, limits); });
  }
  Result<void> sync(const std::string& folder) override {
    return change("sync " + folder, false, [&] { return host_->sync(folder); });
  }
  Result<void> fetch(const Fetch& what) override {
    return change("fetch " + what.destination, true, [&] { return host_->fetch(what); });
  }
  Result<void> set_sysctl(const std::string& name, const std::string& value) override {
    return change("sysctl " + name, false, [&] { return host_->set_sysctl(name, value); });
  }
  Result<void> install_package(PackageFormat format, const std::string& path) override {
    return change("install " + path, true, [&] { return host_->install_package(format, path); });
  }
  Result<void> remove_package(PackageFormat format, const std::string& name) override {
    return change("purge " + name, false, [&] { return host_->remove_package(format, name); });
  }
  Result<void> load_module(const std::string& name, const std::vector<std::string>& parameters) override {
    return change("module " + name, false, [&] { return host_->load_module(name, parameters); });
  }
  Result<void> reload_units() override {
    return change("reload", false, [&] { return host_->reload_units(); });
  }
  Result<void> unit_job(const std::string& unit, UnitJob job) override {
    return change("job " + unit, false, [&] { return host_->unit_job(unit, job); });
  }
  Result<Ended> run(const HostCommand& command) override {
    return change("run " + command.argv.front(), false, [&] { return host_->run(command); });
  }
  void start_apart(const std::string& name, const std::vector<std::string>& argv, const std::string& output) override {
    alive(), host_->start_apart(name, argv, output);
  }
  Result<int> http_status(const std::string& url, std::chrono::milliseconds timeout) override {
    return alive(), host_->http_status(url, timeout);
  }
  Result<void> pull_image(const std::string& image, std::chrono::milliseconds timeout) override {
    return alive(), host_->pull_image(image, timeout);
  }
  Result<void> reboot(Shutdown how) override {
    return change("reboot", false, [&] { return host_->reboot(how); });
  }
  void cancel() override { host_->cancel(); }
  std::uint64_t signs_of_life() const override { return host_->signs_of_life(); }

 private:
  void alive() const {
    if (dead_) throw Killed();
  }
  template <class F>
  auto change(const std::string& what, bool needs_space, F&& done) -> decltype(done()) {
    alive();
    const int step = steps++;
    log.push_back(what);
    if (step == kill_before || (!kill_at.empty() && what.starts_with(kill_at))) {
      dead_ = true;
      throw Killed();
    }
    if (needs_space && step >= fail_from && step < fail_to)
      return fail(Error{Code::unavailable, "can't do " + what + ": No space left on device", {}, "DiskFull"});
    auto result = done();
    if (step == kill_after) {
      dead_ = true;
      throw Killed();
    }
    return result;
  }
  std::unique_ptr<HostSystem> host_;
  bool dead_ = false;
};

// A machine. Its disk and its services outlive the agents that work on it.
struct Machine {
  Machine();
  Folder disk, shop;  // shop: holds the artifacts
  std::shared_ptr<UnitBook> units = std::make_shared<UnitBook>();
  std::string program = "/usr/local/bin/endstate-agent";  // the path of the running agent
  reconcile::MonoTime mono{std::chrono::hours(1)};
  reconcile::WallTime wall{std::chrono::hours(24 * 365 * 56)};

  std::unique_ptr<FaultHost> host() const;
  EngineSettings settings() const;
  std::string at(const std::string& path) const { return disk.path() + path; }
  Now now() const { return {mono, wall}; }
  void pass(std::chrono::nanoseconds time);
  void reboot();

  // Runs rounds until the engine asks for a pause of look_period or more, or `rounds` have run. The clock advances by each pause.
  Round settle(Engine& engine, const std::optional<Order>& order, int rounds = 400);
};

// A package whose archive holds bin/SLOT, a file with the slot and the version.
struct PackageSpec {
  std::string slot, version;
  std::vector<Entry> more{};
  std::string spec{};  // more fields of the spec: JSON members, each with a comma before it
};
api::ResolvedPackage make_package(const Machine& machine, const PackageSpec& p);
Order order_of(std::vector<api::ResolvedPackage> packages, std::string grant = "g1", std::string machine_uid = "m-1");

const api::PackageReport* find_report(const Round& round, std::string_view slot);

}  // namespace endstate::agent::testing
