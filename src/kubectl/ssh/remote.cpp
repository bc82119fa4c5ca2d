#include "src/kubectl/ssh/remote.hpp"

#include <list>
#include <sstream>
#include <thread>

#include "reconcile/tls/base64.hpp"
#include "src/catalog/fields.hpp"
#include "src/kubectl/ssh/ssh.hpp"
#include "src/kubectl/ssh/ssh_login.hpp"

namespace endstate::kubectl {
namespace {

constexpr std::chrono::minutes longest_remote_run{40};

reconcile::MonoTime steady_now() { return reconcile::MonoTime(std::chrono::steady_clock::now().time_since_epoch()); }

struct RemoteRun {
  RemoteJob& job;
  std::unique_ptr<SshRun> ssh;
  reconcile::MonoTime deadline;

  bool has_ended() {
    const auto failure = ssh->ended();
    if (!failure && steady_now() < deadline) return false;
    job.failure = failure.value_or("ssh hasn't ended within " + std::to_string(longest_remote_run.count()) + " minutes");
    job.facts = facts_in(ssh->output());
    return true;
  }
};

}  // namespace

RemoteJob copying(const std::string& name, const std::string& address, const std::string& file, const std::string& sha256,
                  const std::string& to) {
  const auto part = to + ".part";
  return {name, address, "",
          "set -e; umask 077; mkdir -p " + to.substr(0, to.rfind('/')) + "; rm -f " + part + "; cat >" + part + "; sha256sum " + part +
              " | grep -q ^" + sha256 + "; sync; mv " + part + " " + to + "; echo endstate: done",
          file};
}

void skip_checks_of_bare_hosts(SetupArgs& args) {
  args.skip_checks.insert(args.skip_checks.end(), {"ports", "swap", "nftables", "firewall", "networkd", "cgroups"});
}

void run_remotely(std::vector<RemoteJob>& jobs, const SetupArgs& args, const std::string& doing, std::ostream& out) {
  ProgressLines shown(out, terminal_of(out), steady_now());
  std::list<RemoteRun> running;
  for (auto next = jobs.begin(); next != jobs.end() || !running.empty(); std::this_thread::sleep_for(std::chrono::milliseconds(100))) {
    for (; next != jobs.end() && std::ssize(running) < args.parallel; ++next) {
      const auto login = ssh_login(next->name, next->address, args);
      auto started = SshRun::start(next->command.empty() ? ssh_command(login, args) : ssh_command(login, args, next->command), next->script,
                                   next->file);
      if (started)
        running.push_back({*next, std::move(*started), steady_now() + longest_remote_run});
      else
        next->failure = started.error().message;
    }
    running.remove_if([](RemoteRun& run) { return run.has_ended(); });
    ProgressLines::Lines lines;
    for (const auto& run : running) lines.emplace_back(run.job.name, doing);
    shown.show_meanwhile(lines, steady_now());
  }
  shown.erase();
}

reconcile::Result<void> all_ended(const std::vector<RemoteJob>& jobs) {
  std::vector<std::string> lines;
  for (const auto& job : jobs)
    if (!job.failure.empty()) lines.push_back("- " + job.name + ": " + job.failure);
  if (lines.empty()) return {};
  return reconcile::fail(reconcile::Code::conflict, join_with(lines, "\n"));
}

HostFacts facts_in(const std::string& output) {
  HostFacts out;
  std::istringstream lines(output);
  for (std::string line; std::getline(lines, line);) {
    std::string word, name, value;
    std::istringstream(line) >> word >> name >> value;
    if (word == "fact") out[name] = reconcile::from_base64(value).value_or("");
  }
  return out;
}

std::string fact_of(const HostFacts& facts, std::string_view name) {
  const auto at = facts.find(name);
  return at == facts.end() ? "" : at->second.substr(0, at->second.find_last_not_of('\n') + 1);
}

}  // namespace endstate::kubectl
