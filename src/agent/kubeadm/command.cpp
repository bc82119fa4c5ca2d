#include "src/agent/kubeadm/command.hpp"

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>

#include <charconv>
#include <csignal>
#include <cstdlib>
#include <iostream>
#include <iterator>

#include "reconcile/parse/decode.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/agent/kubeadm/actor.hpp"
#include "src/agent/kubeadm/api.hpp"
#include "src/agent/kubeadm/steps.hpp"
#include "src/common/programs.hpp"

namespace endstate::agent::kubeadm {
namespace {

int exit_code_of(const Result<void>& done, const char* prefix = "") {
  if (!done) std::cerr << prefix << done.error().message << "\n";
  return done ? 0 : 1;
}

// NOLINTBEGIN(concurrency-mt-unsafe): there is no other thread
void prepare_process(const given::NodeSettings& settings) {
  ::umask(022);
  ::setenv("LC_ALL", "C", 1);
  ::setenv("HOME", "/root", 1);
  ::setenv("KUBEADM_INIT_DRYRUN_DIR", at::dry_run, 1);
  if (!settings.path.empty()) ::setenv("PATH", settings.path.c_str(), 1);
  sigset_t none;
  sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);  // a step may be killed at any time
}
// NOLINTEND(concurrency-mt-unsafe)

Result<OpenFile> take_turn(KubeadmNode& node) {
  constexpr auto lock = "/run/endstate-kubeadm.lock";
  constexpr std::chrono::seconds pause{1}, patience{1800};
  OpenFile file(::open(lock, O_RDWR | O_CREAT | O_CLOEXEC, 0600));
  if (file.descriptor() < 0) return fail(path_error({errno, std::generic_category()}, "write", lock));
  for (std::chrono::seconds waited{0}; ::flock(file.descriptor(), LOCK_EX | LOCK_NB) != 0; waited += pause) {
    if (waited >= patience) return fail(Code::conflict, "an earlier step doesn't end on this host");
    node.sleep(pause);
  }
  return file;
}

Result<void> run_own_step(Steps& steps, const std::string& name, const std::string& argument) {
  if (name == "accept") return steps.accept();
  if (name == "hold") return steps.hold();
  if (name == "join") return steps.join();
  if (name == "leave") return steps.leave();
  if (name == "settings") return steps.apply_settings();
  if (name == "end-settings") return steps.end_settings();
  if (name == "renew") {
    int days = 90;
    if (!argument.empty() && std::from_chars(argument.data(), argument.data() + argument.size(), days).ec != std::errc())
      return fail(Code::invalid, "renew takes a number of days");
    return steps.renew(std::chrono::days(days));
  }
  if (name == "make-copy") {
    const auto copy = steps.make_safety_copy();
    std::cout << copy.value_or("");
    return copy ? Result<void>() : fail(copy.error());
  }
  using WithArgument = Result<void> (Steps::*)(const std::string&);
  const std::map<std::string, WithArgument> others{
      {"note", &Steps::note}, {"check", &Steps::check}, {"upgrade", &Steps::upgrade}, {"end-copy", &Steps::end_safety_copy}};
  const auto step = others.find(name);
  if (step == others.end()) return fail(Code::invalid, "there is no step '" + name + "'");
  if (argument.empty()) return fail(Code::invalid, "the step " + name + " needs an argument");
  return (steps.*step->second)(argument);
}

using RestoreStep = Result<Report> (Steps::*)(const given::RestoreRequest&);

Result<void> run_restore_step(KubeadmNode& node, Steps& steps, RestoreStep step) {
  reconcile::Pool pool;
  const auto request = reconcile::decode<given::RestoreRequest>(std::string(std::istreambuf_iterator<char>(std::cin), {}), pool);
  if (!request) return fail(request.error());
  prepare_process(given::settings_in(request->settings.view()));
  const auto turn = take_turn(node);
  const auto report = turn ? (steps.*step)(*request) : fail(turn.error());
  if (!report) return fail(report.error());
  for (const auto& [name, value] : *report) std::cout << "fact " << name << " " << reconcile::to_base64(value) << "\n";
  std::cout << "endstate: done\n";
  return {};
}

}  // namespace

int step_command(const Words& words) {
  KubeadmNode node;
  Steps steps(node, [&](const Change& change) { return carry_out(node, change); });
  const std::map<std::string, RestoreStep> of_restore{{"look", &Steps::look},
                                                      {"unpack", &Steps::unpack},
                                                      {"switch", &Steps::switch_data},
                                                      {"look-at-server", &Steps::look_at_server},
                                                      {"lay-out", &Steps::lay_out},
                                                      {"serve", &Steps::serve},
                                                      {"register", &Steps::register_node},
                                                      {"end-revival", &Steps::end_revival}};
  if (const auto step = of_restore.find(words.front()); step != of_restore.end())
    return exit_code_of(run_restore_step(node, steps, step->second), "error: ");
  const auto settings = node.read(std::string(given::settings_file));
  if (!settings) return exit_code_of(fail(settings.error()));
  prepare_process(given::settings_in(settings->value_or("")));
  const auto turn = take_turn(node);
  return exit_code_of(turn ? run_own_step(steps, words.front(), words.size() > 1 ? words[1] : "") : fail(turn.error()));
}

int leave_etcd_command(const Words& words) {
  KubeadmNode node;
  const auto client = node.read(words.at(2));
  return exit_code_of(client ? leave_etcd(node, {words[1], client->value_or("")}, words[0]) : fail(client.error()));
}

}  // namespace endstate::agent::kubeadm
