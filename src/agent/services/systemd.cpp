#include "src/agent/services/systemd.hpp"

#include <array>
#include <csignal>
#include <cstring>
#include <thread>

#include "src/agent/host/last_lines.hpp"
#include "src/agent/host/process.hpp"
#include "src/agent/services/logind.hpp"
#include "src/agent/services/transient_unit.hpp"

namespace endstate::agent {
namespace {

using namespace std::chrono_literals;
constexpr auto job_limit = 180s;  // longer than systemd's default of 90 s for a start or a stop
constexpr auto unit_poll = 50ms;
constexpr std::int64_t crash_loop_restarts = 3;  // since the last start by hand or by the agent
constexpr auto crash_loop_run = 10min;           // after a longer run, a crash is a single one, as for the kubelet's CrashLoopBackOff

UnitState state_of(std::string_view active, std::string_view load) {
  if (load == "not-found") return UnitState::absent;
  if (active == "active" || active == "reloading") return UnitState::active;
  if (active == "activating") return UnitState::starting;
  if (active == "deactivating") return UnitState::stopping;
  if (active == "failed") return UnitState::failed;
  if (active == "inactive") return UnitState::inactive;
  return UnitState::unknown;
}

const char* method_of(UnitJob job) {
  switch (job) {
    case UnitJob::start: return "StartUnit";
    case UnitJob::stop: return "StopUnit";
    case UnitJob::restart: return "RestartUnit";
    case UnitJob::reload: return "ReloadOrRestartUnit";
  }
  return "";
}

class Systemd final : public Services {
 public:
  explicit Systemd(SystemdOptions options)
      : memory_percent_(options.memory_percent), system_bus_(std::move(options.system_bus)), bus_(std::move(options.socket)) {}

  Result<UnitInfo> unit(const std::string& name) override {
    auto path = load(name);
    if (!path) return fail(path.error());
    if (path->empty()) return UnitInfo{UnitState::absent, {}};
    auto active = bus_.text(*path, unit_interface, "ActiveState");
    if (!active) return fail(active.error());
    auto loaded = bus_.text(*path, unit_interface, "LoadState");
    if (!loaded) return fail(loaded.error());
    auto sub = bus_.text(*path, unit_interface, "SubState");
    if (!sub) return fail(sub.error());
    UnitInfo info{state_of(*active, *loaded), *sub};
    if (*loaded == "error" || *loaded == "bad-setting") info = {UnitState::failed, "its unit file can't be read: " + *loaded};
    if (info.state != UnitState::failed && info.state != UnitState::starting) return info;  // starting: it may be in a crash loop
    const auto end = end_of(name, *path);
    if (end.empty()) return info;
    info.detail = info.state == UnitState::failed ? end : *sub + " after " + end;
    info.crash_loop = *sub == "auto-restart" && has_crashed_often(*path);
    return info;
  }

  Result<std::vector<std::string>> failed_units() override { return bus_.failed_units(); }

  Result<void> reload_units() override {
    auto reply = bus_.call("Reload");
    if (!reply) return fail(reply.error());
    return {};
  }

  Result<void> unit_job(const std::string& unit_name, UnitJob job, const Cancelled& cancelled) override {
    // Otherwise systemd refuses the job if the unit reached its start limit some time ago.
    if (job != UnitJob::stop) (void)bus_.call("ResetFailedUnit", unit_name.c_str());
    auto reply = bus_.call(method_of(job), unit_name.c_str(), "replace");
    if (!reply) {
      if (job == UnitJob::stop && reply.error().code == Code::not_found) return {};
      return fail(reply.error());
    }
    const char* path = nullptr;
    if (sd_bus_message_read(reply->get(), "o", &path) < 0) return fail(service_error("systemd gave no job for " + unit_name));
    const std::string job_path = path;
    const auto deadline = std::chrono::steady_clock::now() + job_limit;
    while (bus_.text(job_path, "org.freedesktop.systemd1.Job", "State")) {
      if (cancelled) return fail(Code::cancelled, "the agent stops");
      if (std::chrono::steady_clock::now() > deadline) return fail(service_error(unit_name + ": systemd's job doesn't end"));
      std::this_thread::sleep_for(unit_poll);
    }
    auto info = unit(unit_name);
    if (!info) return fail(info.error());
    const bool bad =
        job == UnitJob::stop ? info->state == UnitState::active : info->state == UnitState::failed || info->state == UnitState::absent;
    if (bad) return fail(service_error(unit_name + (job == UnitJob::stop ? " doesn't stop" : " doesn't start: ") + info->detail));
    return {};
  }

  // As `systemctl reboot` does it. Only logind waits for the kubelet's inhibitor, so that pods end before the services are stopped. The
  // manager's own Reboot stops nothing. None of them needs CAP_SYS_BOOT of the agent, which asks as root.
  Result<void> reboot(Shutdown how) override {
    if (how == Shutdown::orderly && reboot_by_logind(system_bus_)) return {};
    auto reply = how == Shutdown::orderly ? bus_.call("StartUnit", "reboot.target", "replace-irreversibly") : bus_.call("Reboot");
    if (!reply) return fail(reply.error());
    return {};
  }

  Result<Ended> run(const HostCommand& command, const Cancelled& cancelled) override {
    return run_as_unit(bus_, command, memory_percent_, cancelled);
  }

  // Runs journalctl as a separate program, because it maps files of many MiB. The filter selects lines of the unit's processes, not those
  // of systemd about the unit. Only the last 5 minutes can explain the failure. --lines can't be used: together with --since, journalctl of
  // Debian 12 returns the first lines, not the last.
  std::string last_output(const std::string& unit_name) override {
    const Cancelled never;
    const auto journal =
        run({.argv = {"journalctl", "--boot", "--since=-5min", "--output=cat", "--no-pager", "--quiet", "_SYSTEMD_UNIT=" + unit_name},
             .timeout = 10s,
             .keep = 8192},
            never);
    const auto said = journal && journal->code == 0 ? last_lines(journal->output) : std::string();
    return said.empty() ? said : "it said last: " + said;
  }

  // Not in a unit of its own, which systemd would log every minute. Programs can write to the kernel's log, but not with its facility.
  Result<std::string> kernel_errors(const Cancelled& cancelled) override {
    auto journal = run_command(
        {.argv = {"journalctl", "--dmesg", "--priority=err", "--since=-1h", "--output=cat", "--no-pager", "--quiet", "SYSLOG_FACILITY=0"},
         .timeout = 5s,
         .keep = max_kernel_errors},
        cancelled);
    if (!journal || journal->code != 0) return fail(Code::unavailable, "journalctl has failed");
    return std::move(journal->output);
  }

  // It has the rights of root, which the agent lacks for raw devices. systemd logs neither its start nor its end.
  void start_apart(const std::string& name, const std::vector<std::string>& argv, const std::string& output,
                   const Cancelled& cancelled) override {
    HostCommand command{.argv = {"systemd-run", "--quiet", "--no-block", "--collect", "--unit=endstate-" + name,
                                 "--property=StandardOutput=truncate:" + output, "--property=StandardError=null",
                                 "--property=RuntimeMaxSec=50", "--property=LogLevelMax=err"},
                        .timeout = 5s};
    command.argv.append_range(argv);
    (void)run_command(command, cancelled);
  }

 private:
  Result<std::string> load(const std::string& name) {  // "": there is no such unit
    auto reply = bus_.call("LoadUnit", name.c_str());
    if (!reply && reply.error().code == Code::not_found) return std::string();
    if (!reply) return fail(reply.error());
    const char* path = nullptr;
    if (sd_bus_message_read(reply->get(), "o", &path) < 0) return fail(service_error("systemd doesn't say where " + name + " is"));
    return std::string(path);
  }

  // With RestartSec=5, as containerd has it, a unit never reaches the default start limit (5 starts in 10 s), so it is never `failed`.
  // NRestarts alone would also count crashes that are months apart. If the main process wasn't even started, both of its times are 0.
  bool has_crashed_often(const std::string& path) {
    const auto number = [&](const char* name, char type) { return bus_.number(path, service_interface, name, type).value_or(0); };
    const std::chrono::microseconds ran(number("ExecMainExitTimestampMonotonic", 't') - number("ExecMainStartTimestampMonotonic", 't'));
    return number("NRestarts", 'u') >= crash_loop_restarts && ran < crash_loop_run;
  }

  // Returns, for example, "exit-code, ended with 1", or "" if the unit has not failed or that is not known.
  std::string end_of(const std::string& name, const std::string& path) {
    if (!name.ends_with(".service")) return {};
    const auto result = bus_.text(path, service_interface, "Result");
    if (!result || *result == "success") return {};
    const auto code = bus_.number(path, service_interface, "ExecMainCode", 'i');
    const auto status = bus_.number(path, service_interface, "ExecMainStatus", 'i');
    if (!code || !status || *code == 0 || *status == 0) return *result;
    if (*code == CLD_EXITED) return *result + ", ended with " + std::to_string(*status);
    const char* signal = ::sigabbrev_np(static_cast<int>(*status));
    return *result + ", killed by " + (signal != nullptr ? std::string("SIG") + signal : "signal " + std::to_string(*status));
  }

  int memory_percent_;
  std::string system_bus_;
  SystemdBus bus_;
};

}  // namespace

std::unique_ptr<Services> systemd_services(SystemdOptions options) { return std::make_unique<Systemd>(std::move(options)); }

}  // namespace endstate::agent
