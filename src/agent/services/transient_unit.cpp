#include "src/agent/services/transient_unit.hpp"

#include <algorithm>
#include <csignal>
#include <thread>

#include "src/agent/host/process.hpp"
#include "src/agent/host/spawn.hpp"
#include "src/agent/types/reasons.hpp"

namespace endstate::agent {
namespace {

using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;
constexpr auto grace = 10s;           // how long after the agent's deadline systemd's own one is
constexpr auto end_limit = 15s;       // for killed processes to disappear
constexpr auto shutdown_limit = 90s;  // how long dpkg may run on when the host shuts down
// If the host runs out of memory, the kernel kills the process with the highest sum of this value and its share of the memory in
// thousandths (proc(5)). The kubelet and the units of container runtimes have -999, the agent has -500, pods have -997 to 1000
// (k8s.io/kubernetes pkg/kubelet/qos/policy.go).
constexpr int oom_score_adjust = 500;

// Finds a program like posix_spawnp(3), because systemd needs a path.
Result<std::string> program_path(const std::string& program) {
  if (program.find('/') != std::string::npos) {
    if (::access(program.c_str(), X_OK) == 0) return program;
    return fail(file_error(errno, "start", program));
  }
  std::string_view folders = search_path;
  folders.remove_prefix(folders.find('=') + 1);
  while (!folders.empty()) {
    auto path = std::string(folders.substr(0, folders.find(':'))) + "/" + program;
    if (::access(path.c_str(), X_OK) == 0) return path;
    folders.remove_prefix(std::min(folders.find(':'), folders.size() - 1) + 1);
  }
  return fail(file_error(ENOENT, "start", program));
}

// systemd replaces variables in arguments, so each "$" is written as "$$" (systemd.service(5)).
std::string as_it_is(const std::string& argument) {
  std::string out;
  for (const char c : argument) out.append(c == '$' ? 2 : 1, c);
  return out;
}

// Builds the properties of StartTransientUnit, a(sv). done() returns the first error.
class Properties {
 public:
  explicit Properties(sd_bus_message* m) : m_(m) { also(sd_bus_message_open_container(m_, 'a', "(sv)")); }
  template <class T>
  void add(const char* name, const char* type, T value) {
    also(sd_bus_message_append(m_, "(sv)", name, type, value));
  }
  void add(const char* name, const std::vector<std::string>& texts) {
    begin(name, "as");
    append(texts);
    end();
  }
  void add_command(const std::string& path, const std::vector<std::string>& argv) {
    begin("ExecStart", "a(sasb)");
    also(sd_bus_message_open_container(m_, 'a', "(sasb)"));
    also(sd_bus_message_open_container(m_, 'r', "sasb"));
    also(sd_bus_message_append(m_, "s", path.c_str()));
    append(argv);
    also(sd_bus_message_append(m_, "b", 0));
    close(2);
    end();
  }
  int done() {
    close(1);
    return error_;
  }

 private:
  void begin(const char* name, const char* type) {
    also(sd_bus_message_open_container(m_, 'r', "sv"));
    also(sd_bus_message_append(m_, "s", name));
    also(sd_bus_message_open_container(m_, 'v', type));
  }
  void end() { close(2); }
  void append(const std::vector<std::string>& texts) {
    also(sd_bus_message_open_container(m_, 'a', "s"));
    for (const auto& t : texts) also(sd_bus_message_append(m_, "s", t.c_str()));
    close(1);
  }
  void close(int times) {
    for (; times > 0; --times) also(sd_bus_message_close_container(m_));
  }
  void also(int result) { error_ = error_ < 0 ? error_ : std::min(result, 0); }
  sd_bus_message* m_;
  int error_ = 0;
};

class RunningUnit {
 public:
  RunningUnit(SystemdBus& bus, const HostCommand& command, int memory_percent, const Cancelled& cancelled)
      : bus_(bus),
        command_(command),
        memory_percent_(memory_percent),
        cancelled_(cancelled),
        unit_(command.finishes ? "endstate-package.service" : "endstate-hook.service"),
        path_(unit_path(unit_)) {}

  Result<Ended> run() {
    auto program = program_path(command_.argv.front());
    if (!program) return fail(program.error());
    if (auto cleared = clear_remains(); !cleared) return fail(cleared.error());
    Output output(command_.keep);
    if (auto opened = output.open(command_.argv.front()); !opened) return fail(opened.error());
    if (auto started = start(*program, output.writer()); !started) return fail(started.error());
    output.close_writer();
    return wait(output);
  }

 private:
  struct State {
    bool runs = false, failed = false;
    int code = 0, status = 0;  // of the main process, as in siginfo_t; code 0: it has not ended
  };
  Result<State> look() {
    auto active = bus_.text(path_, unit_interface, "ActiveState");
    if (!active) return fail(active.error());
    auto code = bus_.number(path_, service_interface, "ExecMainCode", 'i');
    if (!code) return fail(code.error());
    auto status = bus_.number(path_, service_interface, "ExecMainStatus", 'i');
    if (!status) return fail(status.error());
    return State{*active != "inactive" && *active != "failed", *active == "failed", static_cast<int>(*code), static_cast<int>(*status)};
  }

  // Cleans up a unit that a dead agent has left behind. A command that must finish is waited for, other commands are killed.
  Result<void> clear_remains() {
    const auto deadline = Clock::now() + command_.timeout + grace;
    for (;;) {
      auto state = look();
      if (!state) return fail(state.error());
      const bool at_work = state->runs && state->code == 0;
      if (!command_.finishes || !at_work || Clock::now() > deadline) {
        if (state->runs || state->failed) end();
        return {};
      }
      if (cancelled_) return fail(Code::cancelled, "the agent stops");
      std::this_thread::sleep_for(100ms);
    }
  }

  Result<void> start(const std::string& program, int output) {
    const auto deadline = Clock::now() + end_limit;
    for (;;) {
      auto started = ask_for_start(program, output);
      if (started || started.error().code != Code::exists || Clock::now() > deadline) return started;
      // systemd has not yet forgotten the unit before this one. If it checked the unit while the last process was dying, it checks again
      // only after another event, so the unit is stopped once more.
      (void)bus_.call("StopUnit", unit_.c_str(), "replace");
      std::this_thread::sleep_for(10ms);
    }
  }

  Result<void> ask_for_start(const std::string& program, int output) {
    auto call = bus_.prepare("StartTransientUnit");
    if (!call) return fail(call.error());
    auto* const m = call->get();
    int r = sd_bus_message_append(m, "ss", unit_.c_str(), "fail");
    Properties p(m);
    p.add("Description", "s", command_.finishes ? "endstate: a package of the distribution" : "endstate: a hook or probe of a package");
    p.add("Slice", "s", "system-endstate.slice");
    p.add("RemainAfterExit", "b", 1);  // otherwise systemd forgets the unit with its exit code
    p.add("RuntimeMaxUSec", "t", static_cast<std::uint64_t>(std::chrono::microseconds(command_.timeout + grace).count()));
    // When the host shuts down, dpkg gets time to finish: SIGCONT does nothing to a running process.
    p.add("KillSignal", "i", command_.finishes ? SIGCONT : SIGKILL);
    p.add("TimeoutStopUSec", "t", static_cast<std::uint64_t>(std::chrono::microseconds(shutdown_limit).count()));
    // MemoryMaxScale is a share of 2^32 - 1. systemd knows the memory of the host, or of the container that it is.
    p.add("MemoryMaxScale", "u", static_cast<std::uint32_t>(std::uint64_t{UINT32_MAX} * static_cast<std::uint64_t>(memory_percent_) / 100));
    p.add("OOMScoreAdjust", "i", oom_score_adjust);
    p.add("IgnoreSIGPIPE", "b", 0);
    p.add("LogLevelMax", "i", 4);  // warnings and worse: no messages about each start and end
    p.add("StandardOutputFileDescriptor", "h", output);
    p.add("StandardErrorFileDescriptor", "h", output);
    p.add("Environment", environment_of(command_));
    std::vector<std::string> argv;
    argv.reserve(command_.argv.size());
    for (const auto& a : command_.argv) argv.push_back(as_it_is(a));
    p.add_command(program, argv);
    const int filled = p.done();
    if (r >= 0) r = filled;
    if (r >= 0) r = sd_bus_message_append(m, "a(sa(sv))", 0);
    if (r < 0) return fail(service_error("what systemd is to run can't be written down: " + command_.argv.front()));
    auto reply = bus_.send(*call);
    if (!reply) return fail(reply.error());
    return {};
  }

  Result<Ended> wait(Output& output) {
    const auto deadline = Clock::now() + command_.timeout;
    Ended out;
    for (std::chrono::milliseconds pause = 2ms;; pause = std::min<std::chrono::milliseconds>(pause * 2, 100ms)) {
      output.listen(pause);
      const auto state = look();  // may fail while systemd is busy (daemon-reexec); then it is asked again
      if (state && state->code != 0) {
        out.code = state->code == CLD_EXITED ? state->status : 128 + state->status;
        break;
      }
      if (state && state->failed) {
        const auto why = bus_.text(path_, service_interface, "Result");
        end();
        return fail(service_error("systemd can't run " + command_.argv.front() + ": " + (why ? *why : "unknown")));
      }
      out.timed_out = Clock::now() >= deadline;
      if (out.timed_out) break;
      if (!cancelled_) continue;
      if (!command_.finishes) end();
      return fail(Code::cancelled, "the agent stops");
    }
    end();
    out.output = output.rest();
    return out;
  }

  // Kills all processes of the unit, also those that the command has started, and makes systemd forget the unit.
  void end() {
    if (auto call = bus_.prepare("KillUnit"))
      if (sd_bus_message_append(call->get(), "ssi", unit_.c_str(), "all", SIGKILL) >= 0) (void)bus_.send(*call);
    (void)bus_.call("StopUnit", unit_.c_str(), "replace");
    const auto deadline = Clock::now() + end_limit;
    for (std::chrono::milliseconds pause = 1ms; Clock::now() < deadline; pause = std::min<std::chrono::milliseconds>(pause * 2, 100ms)) {
      const auto state = look();
      if (state && !state->runs) break;
      std::this_thread::sleep_for(pause);
    }
    (void)bus_.call("ResetFailedUnit", unit_.c_str());
  }

  SystemdBus& bus_;
  const HostCommand& command_;
  int memory_percent_;
  const Cancelled& cancelled_;
  std::string unit_, path_;
};

}  // namespace

Result<Ended> run_as_unit(SystemdBus& bus, const HostCommand& command, int memory_percent, const Cancelled& cancelled) {
  if (command.argv.empty()) return fail(Error{Code::invalid, "a command without a program", {}, std::string(reason::install_failed)});
  return RunningUnit(bus, command, memory_percent, cancelled).run();
}

}  // namespace endstate::agent
