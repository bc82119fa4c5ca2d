#include "src/agent/state/own_version.hpp"

#include <linux/close_range.h>
#include <poll.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include <array>
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <cstring>

#include "reconcile/json/encode.hpp"
#include "reconcile/parse/decode.hpp"
#include "src/agent/identity/identity.hpp"
#include "src/agent/identity/reachable.hpp"

namespace endstate::agent {
namespace {

constexpr const char* launched_by = "ENDSTATE_AGENT_LAUNCHER";  // environment variable of a launched version: the path of the first one
constexpr std::string_view generations = "/generations/";

std::optional<Trial> read_trial(const FileTree& tree) {
  auto text = tree.read(trial_path(), 4096);
  if (!text) return std::nullopt;
  reconcile::Pool pool;
  auto trial = reconcile::decode<Trial>(*text, pool);
  if (!trial) return std::nullopt;
  return std::move(*trial);
}
Result<void> write_trial(const FileTree& tree, const Trial& trial) { return tree.write(trial_path(), reconcile::encode(trial), 0600); }

Text current_generation(const FileTree& tree) {
  const auto info = tree.look(current_path(agent_slot));
  if (!info || !*info || (*info)->kind != FileKind::link) return {};
  return Text((*info)->target.substr((*info)->target.rfind('/') + 1));
}

// The order matters. If the process dies between the two steps, the trial is marked as failed, and the next start completes the way back.
void go_back(const FileTree& tree, Trial trial, const std::string& why) {
  if (trial.failed.empty()) trial.failed = Text(why);
  (void)write_trial(tree, trial);  // may fail on a full disk: going back is more important than the reason
  (void)(trial.back.empty() ? tree.remove(current_path(agent_slot))
                            : tree.link(current_path(agent_slot), "../generations/" + trial.back.str()));
}

std::string own_path() {
  std::array<char, 4096> path{};
  const auto n = ::readlink("/proc/self/exe", path.data(), path.size() - 1);
  return n > 0 ? std::string(path.data(), static_cast<std::size_t>(n)) : std::string();
}

// Returns the folder that stands for the host's "/" (--root).
std::string root_of(char** argv) {
  for (char** a = argv; a[0] != nullptr; ++a) {
    const std::string_view word = a[0];
    if (word == "--root" && a[1] != nullptr) return a[1];
    if (word.starts_with("--root=")) return std::string(word.substr(7));
  }
  return "/";
}

// Returns whether a user runs a single command (endstate-agent --enrol -). It isn't a start of the agent, so it isn't counted and needs no
// watchdog.
bool is_command(char** argv) {
  for (char** a = argv; a[0] != nullptr; ++a)
    for (const std::string_view flag :
         {"--enrol", "--kubeadm", "--leave-etcd", "--reset", "--remove", "--empty", "--help", "-h", "--version"})
      if (std::string_view(a[0]) == flag || std::string_view(a[0]).starts_with(std::string(flag) + "=")) return true;
  return false;
}

// Returns the API server of this host's cluster, or the proxy to it. Returns nullopt if the host has not enrolled, because the address is
// then not known here.
std::optional<HostAndPort> api_server(const FileTree& tree) {
  auto text = tree.read(state_path("identity/cluster.json"), std::size_t{1} << 20U);
  if (!text) return std::nullopt;
  reconcile::Pool pool;
  const auto cluster = reconcile::decode<ClusterFile>(*text, pool);
  if (!cluster) return std::nullopt;
  const auto endpoint = endpoint_of(cluster->server.proxy.empty() ? cluster->server.address : cluster->server.proxy);
  return endpoint.host.empty() ? std::nullopt : std::optional(endpoint);
}

// Waits until the trial is over, the agent has ended (its next start is counted), or the limit is reached. Only time in which this host can
// reach the API server counts, because without it no agent could be confirmed.
void watch(const FileTree& tree, const Trial& trial, int agent, std::chrono::milliseconds limit) {
  using Clock = std::chrono::steady_clock;
  const auto server = api_server(tree);
  auto before = Clock::now();
  const auto end = before + std::max<std::chrono::nanoseconds>(longest_trial, limit);
  auto look = before;
  std::chrono::nanoseconds left = limit;
  bool reachable = true;
  for (;;) {
    pollfd ended{agent, POLLIN, 0};
    if (::poll(&ended, 1, 200) > 0) return;
    auto now = read_trial(tree);
    if (!now || now->to != trial.to || !now->failed.empty()) return;
    if (server && Clock::now() >= look) {
      reachable = is_reachable(*server, std::chrono::seconds(3));
      look = Clock::now() + std::chrono::seconds(5);
    }
    const auto passed = Clock::now() - before;
    before += passed;
    if (reachable) left -= passed;
    if (left > std::chrono::nanoseconds(0) && before < end) continue;
    now->late = true;
    const auto seconds = std::to_string(std::chrono::duration_cast<std::chrono::seconds>(limit).count());
    go_back(
        tree, *now,
        "the new agent wasn't confirmed within " +
            (left.count() > 0 ? std::to_string(longest_trial.count()) + " min, in most of which this host could not reach the API server"
                              : seconds + " s in which this host could reach the API server: it hangs, or it can't"));
    ::syscall(SYS_pidfd_send_signal, agent, SIGKILL, nullptr, 0);  // the supervisor then starts the version before it
    return;
  }
}

// The watchdog is a grandchild, so that no process has to wait for it. systemd kills it with the agent.
void start_watchdog(const FileTree& tree, const Trial& trial, std::chrono::milliseconds limit) {
  const auto agent = static_cast<int>(::syscall(SYS_pidfd_open, ::getpid(), 0));
  const pid_t child = ::fork();
  if (child == 0) {
    if (::fork() == 0) watch(tree, trial, agent, limit);
    ::_exit(0);
  }
  if (child > 0) ::waitpid(child, nullptr, 0);
  if (agent >= 0) ::close(agent);
}

}  // namespace

std::string trial_path() { return state_path("trial.json"); }
std::string agent_program(std::string_view generation) {
  return generation_path(generation, "root" + std::string(agent_destination) + "/bin/endstate-agent");
}
Text generation_of_program(std::string_view program) {
  const auto at = program.find(std::string(state_folder).append(generations));
  if (at == std::string_view::npos) return {};
  const auto id = program.substr(at + state_folder.size() + generations.size());
  return Text(id.substr(0, id.find('/')));
}

void take_back(const FileTree& tree, const Trial& trial, const std::string& why) {
  const auto now = read_trial(tree);
  if (now && now->to == trial.to && current_generation(tree) == trial.to) go_back(tree, *now, why);
}

AgentStart choose_start(const FileTree& tree) {
  auto current = current_generation(tree);
  auto trial = read_trial(tree);
  if (trial && trial->to == current && !current.empty()) {
    const bool used_up = trial->starts >= max_trial_starts;
    if (used_up || !trial->failed.empty()) {
      go_back(tree, *trial, "the new agent ended " + std::to_string(trial->starts) + " times before it was confirmed");
      current = trial->back;
      trial.reset();
    } else {
      ++trial->starts;
      if (!write_trial(tree, *trial)) {  // a start that can't be counted is not allowed
        go_back(tree, *trial, "the start of the new agent could not be written down");
        current = trial->back;
        trial.reset();
      }
    }
  } else {
    trial.reset();
  }
  if (current.empty()) return {};
  return {agent_program(current), std::move(trial)};
}

void become_current(char** argv, std::chrono::milliseconds limit) {
  if (::getenv(launched_by) != nullptr || is_command(argv)) return;  // NOLINT(concurrency-mt-unsafe): before any thread
  const FileTree tree(root_of(argv), true);
  for (int tries = 0; tries < 2; ++tries) {
    const auto start = choose_start(tree);
    if (start.program.empty()) return;
    if (start.trial) start_watchdog(tree, *start.trial, limit);
    ::setenv(launched_by, own_path().c_str(), 1);  // NOLINT(concurrency-mt-unsafe)
    ::execv(tree.outside(start.program).c_str(), argv);
    const auto error = errno;
    ::unsetenv(launched_by);   // NOLINT(concurrency-mt-unsafe)
    if (!start.trial) return;  // a confirmed version can't be executed: the first version is the agent
    std::array<char, 128> text{};
    take_back(tree, *start.trial, std::string("the new agent can't be executed: ") + ::strerror_r(error, text.data(), text.size()));
  }
}

void begin_again(char** argv) {
  const char* first = ::getenv(launched_by);  // NOLINT(concurrency-mt-unsafe): after all threads
  const std::string program = first != nullptr ? first : own_path();
  ::unsetenv(launched_by);  // NOLINT(concurrency-mt-unsafe)
  ::syscall(SYS_close_range, 3U, ~0U, CLOSE_RANGE_CLOEXEC);
  sigset_t none;
  sigemptyset(&none);
  ::pthread_sigmask(SIG_SETMASK, &none, nullptr);
  ::execv(program.c_str(), argv);
}

}  // namespace endstate::agent
