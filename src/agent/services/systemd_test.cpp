// These tests need root on a machine that was booted with systemd (a container of systemd-nspawn is enough). Elsewhere they warn that
// nothing was tested.
#include "src/agent/services/systemd.hpp"

#include <algorithm>
#include <catch2/catch.hpp>
#include <csignal>
#include <sstream>
#include <thread>

#include "src/agent/testing.hpp"

using namespace endstate;
using namespace endstate::agent;
using namespace endstate::agent::testing;

namespace {

using namespace std::chrono_literals;

bool has_systemd() {
  if (::geteuid() == 0 && ::access("/run/systemd/private", F_OK) == 0) return true;
  WARN("not root, or no systemd: nothing was tested");
  return false;
}
Result<Ended> shell(Services& services, const std::string& script, HostCommand command = {}) {
  command.argv = {"/bin/sh", "-c", script};
  return services.run(command, Cancelled());
}

}  // namespace

TEST_CASE("a command runs in a unit of its own, and ends with all processes that it started", "[agent][systemd]") {
  if (!has_systemd()) return;
  const auto services = systemd_services();
  SECTION("its output, exit code and arguments") {
    const auto ended = shell(*services, R"(echo "out '$0' $HOME %n" '$HOME $$'; echo err >&2; exit 7)");
    REQUIRE(ended);
    CHECK(ended->code == 7);
    CHECK(ended->output == "out '/bin/sh' /root %n $HOME $$\nerr\n");
    CHECK(shell(*services, "kill -9 $$")->code == 137);
    CHECK(services->run({.argv = {"/no/such/program"}}, Cancelled()).error().code == Code::not_found);
    CHECK(services->run({.argv = {"no-such-program"}}, Cancelled()).error().code == Code::not_found);
    CHECK(services->run({.argv = {"true"}}, Cancelled())->code == 0);
  }
  SECTION("its control group and environment are not the agent's") {
    const auto ended = shell(*services, "cat /proc/self/cgroup; umask; ls -d /root; env");
    REQUIRE(ended);
    CHECK_THAT(ended->output, Catch::Contains("/system-endstate.slice/endstate-hook.service") && Catch::Contains("\n0022\n/root\n") &&
                                  Catch::Contains("HOME=/root"));
  }
  SECTION("its memory is limited, and it is killed before the kubelet") {
    const auto adjust = shell(*services, "cat /proc/self/oom_score_adj");
    REQUIRE(adjust);
    CHECK(adjust->output == "500\n");
    const std::string limit =
        "cat /sys/fs/cgroup/memory$(sed -n 's/.*:memory://p' /proc/self/cgroup)/memory.limit_in_bytes 2>/dev/null || "
        "cat /sys/fs/cgroup$(sed -n 's/^0:://p' /proc/self/cgroup)/memory.max";
    const auto bytes = [](int percent, const std::string& command) {
      const auto ended = shell(*systemd_services({.memory_percent = percent}), command);
      return ended ? std::atof(ended->output.c_str()) : 0;
    };
    const std::string asked = "systemctl show --value --property MemoryMax endstate-hook.service";
    CHECK(bytes(10, asked) / bytes(50, asked) == Approx(0.2).epsilon(0.01));
    if (bytes(10, limit) == bytes(50, limit)) return;  // with cgroup v1, a container's systemd has no memory controller
    const auto eater =
        shell(*systemd_services({.memory_percent = 1}), "tail /dev/zero", {.timeout = 60s, .finishes = GENERATE(false, true)});
    REQUIRE(eater);
    CHECK_FALSE(eater->timed_out);
    CHECK(eater->code != 0);
  }
  SECTION("it reaches its deadline") {
    const auto began = std::chrono::steady_clock::now();
    const auto ended = shell(*services, "setsid sleep 1234 & echo begun; wait", {.timeout = 500ms});
    REQUIRE(ended);
    CHECK(ended->timed_out);
    CHECK(ended->output == "begun\n");
    CHECK(std::chrono::steady_clock::now() - began < 5s);
    CHECK(shell(*services, "pgrep -f 'sleep 123[4]'")->code == 1);
  }
  SECTION("processes that it left behind are killed") {
    CHECK(shell(*services, "setsid sleep 4321 >/dev/null 2>&1 & echo done")->output == "done\n");
    CHECK(shell(*services, "pgrep -f 'sleep 432[1]'")->code == 1);
  }
  SECTION("the agent stops") {
    Cancelled cancelled;
    std::thread stopper([&] {
      std::this_thread::sleep_for(300ms);
      cancelled = true;
    });
    CHECK(services->run({.argv = {"sleep", "1000"}}, cancelled).error().code == Code::cancelled);
    stopper.join();
  }
}

TEST_CASE("after the agent has died, its hook is killed, but its dpkg is waited for", "[agent][systemd]") {
  if (!has_systemd()) return;
  const Folder folder;
  const bool finishes = GENERATE(false, true);
  const auto file = folder.path() + "/whole";
  const pid_t agent = ::fork();
  if (agent == 0) {
    (void)shell(*systemd_services(), "sleep 2; touch " + file, {.finishes = finishes});
    ::_exit(0);
  }
  std::this_thread::sleep_for(700ms);
  ::kill(agent, SIGKILL);
  CHECK_FALSE(std::filesystem::exists(file));
  const auto next = shell(*systemd_services(), "ls " + file, {.finishes = finishes});
  REQUIRE(next);
  CHECK(next->code == (finishes ? 0 : 2));
  std::this_thread::sleep_for(2s);
  CHECK(std::filesystem::exists(file) == finishes);
}

TEST_CASE("the error of a service that fails has its exit code and its last output", "[agent][systemd]") {
  if (!has_systemd()) return;
  const auto host = linux_host({}, systemd_services());
  const std::string file = "/run/systemd/system/endstate-test.service";
  put(file, "[Service]\nType=oneshot\nExecStart=/bin/sh -c 'echo no config in /etc/x, password=hunter2; exit 3'\n");
  REQUIRE(host->reload_units());
  const auto started = host->unit_job("endstate-test.service", UnitJob::start);
  REQUIRE_FALSE(started);
  CHECK_THAT(started.error().message,
             Catch::Contains("exit-code, ended with 3") && Catch::Contains("it said last: no config in /etc/x, password=***"));
  CHECK(host->unit("endstate-test.service")->state == UnitState::failed);
  put(file, "[Service]\nExecStart=/bin/sh -c 'kill -SEGV $$$$'\n");
  REQUIRE(host->reload_units());
  (void)host->unit_job("endstate-test.service", UnitJob::start);  // it may have failed already when the job ends
  std::this_thread::sleep_for(500ms);
  CHECK_THAT(host->unit("endstate-test.service")->detail, Catch::Contains("SIGSEGV"));
  std::filesystem::remove(file);
  REQUIRE(host->reload_units());
}

TEST_CASE("a service at its start limit is listed as failed and can be started, and processes that it left run on", "[agent][systemd]") {
  if (!has_systemd()) return;
  const Folder folder;
  const std::string name = "endstate-limit.service", file = "/run/systemd/system/" + name, script = folder.path() + "/run";
  const auto host = linux_host({}, systemd_services());
  // Like the unit of a container runtime: its containers outlive it.
  put(script, "setsid sleep 300 &\necho $! >>" + folder.path() + "/left\nexit 1\n");
  put(file,
      "[Unit]\nStartLimitBurst=2\nStartLimitIntervalSec=600\n[Service]\nKillMode=process\nRestart=always\nRestartSec=10ms\n"
      "ExecStart=/bin/sh " +
          script + "\n");
  REQUIRE(host->reload_units());
  (void)host->unit_job(name, UnitJob::start);
  const auto is_listed = [&] {
    const auto failed = host->failed_units();
    REQUIRE(failed);
    return std::find(failed->begin(), failed->end(), name) != failed->end();
  };
  for (int tries = 0; tries < 100 && !is_listed(); ++tries) std::this_thread::sleep_for(50ms);
  CHECK(is_listed());
  CHECK_THAT(host->unit(name)->detail, Catch::Contains("exit-code") || Catch::Contains("start-limit"));
  std::vector<pid_t> left;
  std::istringstream pids(get(folder.path() + "/left"));
  for (pid_t pid = 0; pids >> pid;) left.push_back(pid);
  CHECK(left.size() == 2);

  put(script, "exec sleep 300\n");  // what kept it from starting has gone
  CHECK(host->unit_job(name, UnitJob::restart));
  CHECK(host->unit(name)->state == UnitState::active);
  CHECK_FALSE(is_listed());
  for (const auto pid : left) CHECK(::kill(pid, 0) == 0);

  CHECK(host->unit_job(name, UnitJob::stop));
  for (const auto pid : left) ::kill(pid, SIGKILL);
  std::filesystem::remove(file);
  REQUIRE(host->reload_units());
}
