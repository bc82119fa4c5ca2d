// endstate-agent runs on each worker host. This file connects the parts; each part's header describes it.
#include <iostream>

#include "apis/v1alpha1/identity.hpp"
#include "reconcile/telemetry/events.hpp"
#include "reconcile/tls/credentials.hpp"
#include "reconcile/transport/curl_env.hpp"
#include "src/agent/enrol_command.hpp"
#include "src/agent/health/crashes.hpp"
#include "src/agent/host/file_watch.hpp"
#include "src/agent/identity/enrolling.hpp"
#include "src/agent/identity/enrolment.hpp"
#include "src/agent/kubeadm/command.hpp"
#include "src/agent/linux_host.hpp"
#include "src/agent/lone_commands.hpp"
#include "src/agent/options.hpp"
#include "src/agent/services/systemd.hpp"
#include "src/agent/services/watchdog.hpp"
#include "src/agent/state/own_version.hpp"
#include "src/common/logging.hpp"
#include "src/common/memory.hpp"
#include "src/common/output.hpp"
#include "src/common/signals.hpp"
#include "src/common/version.hpp"

namespace {

using namespace endstate::agent;

constexpr const char* host_certificate_file = "host.pem";

int refuse(const std::string& why) {
  std::cerr << "endstate-agent: " << why << "\n";
  return 2;
}

// Members are destroyed in reverse order, so a member is declared after those that it refers to.
class Program {
 public:
  Program(const AgentCommandLine& options, std::optional<reconcile::Credentials> credentials, reconcile::Log log)
      : options_(options),
        log_(std::move(log)),
        host_(host_of(options)),
        identity_host_(linux_host({.root = options.root}, nullptr)),
        identity_(*identity_host_),
        engine_(*host_, options.engine),
        env_({.user_agent = "endstate-agent/" + std::string(endstate::version)}, std::move(credentials)),
        events_(env_, {.controller = "endstate-agent", .instance = options.agent.identity}, metrics_, log_) {}

  Result<void> start() {
    auto agent = options_.agent;
    if (options_.kubeconfig.empty()) {
      auto file = identity_.enrolment();
      if (!file) return fail(file.error());
      file_ = std::move(*file);
      if (auto pem = identity_.pem(host_certificate_file)) began_with_ = std::move(*pem);
      if (file_) agent.host_uid = file_->host_uid;
      const auto cluster = identity_.cluster();
      agent.is_free = file_ && cluster && !*cluster;
    }
    make_agent(std::move(agent));
    if (!options_.kubeconfig.empty()) {
      agent_->follow();
      return {};
    }
    look_for_enrolment();
    if (file_) return enrol();
    log_(reconcile::Level::warning,
         "this host has not enrolled: 'kubectl endstate enrol HOST' prints what 'endstate-agent --enrol -' takes", {});
    return {};
  }
  void run() {
    env_.run();
    note_stop(*identity_host_);
  }
  // May be called from any thread. It also ends the work on the worker thread: a running hook is killed, and the next agent runs it again.
  void stop() {
    host_->cancel();
    env_.stop();
  }
  bool begins_again() const { return begins_again_; }

 private:
  void make_agent(AgentOptions options) {
    const auto uid = options.host_uid;
    options.system = system_info(*identity_host_);
    options.crashes = note_start(*identity_host_);
    options.idle = endstate::give_memory_back;  // returns memory that was needed for an archive or for TLS
    options.begin_again = [this] { begin_again(); };
    options.watch = [this](const std::vector<std::string>& paths) {
      if (!files_->watch(paths))
        log_(reconcile::Level::warning, "some files can't be watched: their changes are found when the host is examined the next time", {});
    };
    options.first_to_expire = [this] { return enrolment_ ? enrolment_->first_to_expire() : std::nullopt; };
    options.assigned = [this](const auto& assignment) {
      if (enrolment_) enrolment_->assigned(assignment);
      if (enrolment_) move_home(assignment.metadata);
    };
    const auto emit = [this, uid](const PackageEvent& event, const Text& assignment) {
      events_.emit({.api_version = "endstate.dev/v1alpha1", .kind = "HostAssignment", .key = {{}, uid}, .uid = assignment},
                   {.warning = event.warning, .reason = Text(event.reason), .action = "Converge", .note = event.note});
    };
    agent_ = std::make_unique<HostAgent>(env_, engine_, std::move(options), log_, emit);
    files_ = std::make_unique<FileWatch>(options_.root, [this] { env_.post([this] { agent_->look(); }); });
    agent_->start();
    watchdog_ = std::make_unique<Watchdog>(
        env_, [this] { return agent_->rounds() + host_->signs_of_life(); }, notify_systemd);
  }
  Result<void> enrol() {
    Worker worker{[this] { agent_->follow(); }, [this] { agent_->leave(); }, [this] { return agent_->is_assigned(); },
                  [this] { return agent_->silence(); }, [this](const auto& info) { agent_->report_cluster_info(info); },
                  // Runs on the worker thread, like the engine's rounds, and therefore never during one.
                  [this](std::function<void(Result<void>)> end) {
                    return env_.compute([this, end]() -> std::function<void()> {
                      return [end, done = restart_kubelet(*host_, engine_.journal())] { end(done); };
                    });
                  },
                  [this] { return agent_->health(); }};
    enrolment_ = std::make_unique<Enrolment>(env_, identity_, *file_, Enrolment::Options{options_.certificate_life}, std::move(worker),
                                             nullptr, log_);
    return enrolment_->start();
  }
  // Each token is tried once. look_for_enrolment() does the rest.
  void move_home(const reconcile::ObjectMeta& assignment) {
    if (!assignment.annotations.has(endstate::v1alpha1::annotation::home)) return;
    const auto stored = identity_.enrolment();
    const auto home = stored && *stored ? new_home(assignment, **stored) : std::nullopt;
    if (!home || home->token == home_token_) return;
    home_token_ = home->token;
    log_(reconcile::Level::info, "the HostAssignment names another meta cluster", {{"server", home->server.address}});
    if (const auto begun = begin_enrolment(identity_, *home, env_.now().wall); !begun)
      log_(reconcile::Level::error, "the new enrolment can't be stored", {{"error", begun.error().message}});
  }
  // Checks every 3 s whether a user has enrolled this host again, and if so restarts the agent. Also goes on with a new enrolment that
  // `endstate-agent --enrol` has begun and not ended.
  void look_for_enrolment() {
    timer_ = env_.at(env_.now().mono + std::chrono::seconds(3), [this] {
      const auto held = std::move(timer_);
      new_enrolment_.look();
      if (!has_enrolled_again()) return look_for_enrolment();
      log_(reconcile::Level::info, "this host has enrolled again: the agent starts again", {});
      begin_again();
    });
  }
  // Returns true if the enrolment file has another Host or another token. If `endstate-agent --enrol` has used the token up between two
  // checks, the new enrolment is known by host.pem: it is neither our current certificate nor the one with which this process started
  // (which may have expired since, and is not new).
  bool has_enrolled_again() const {
    const auto now = identity_.enrolment();
    if (!now || !*now) return false;
    if (!file_ || (*now)->host_uid != file_->host_uid) return true;
    if (!(*now)->token.empty()) return (*now)->token != file_->token;
    const auto pem = identity_.pem(host_certificate_file);
    return pem && !pem->empty() && *pem != began_with_ && *pem != enrolment_->certificate();
  }
  void begin_again() {
    begins_again_ = true;
    stop();
  }

  const AgentCommandLine& options_;
  reconcile::Log log_;
  std::unique_ptr<HostSystem> host_,
      identity_host_;  // two, because a HostSystem may be used by one thread only: host_ is used by the worker thread
  Identity identity_;
  Engine engine_;
  reconcile::CurlEnv env_;
  reconcile::Metrics metrics_{"endstate_agent"};
  reconcile::Events events_;
  std::optional<EnrolmentFile> file_;
  std::string began_with_;  // certificate 1 as it was on the disk at the start; empty: none
  std::string home_token_;
  std::unique_ptr<FileWatch> files_;
  std::unique_ptr<HostAgent> agent_;
  std::unique_ptr<Enrolment> enrolment_;
  NewEnrolment new_enrolment_{env_, identity_, options_.certificate_life, log_};
  std::unique_ptr<Watchdog> watchdog_;
  reconcile::Handle timer_;
  bool begins_again_ = false;
};

int run(const AgentCommandLine& options, bool& begins_again) {
  const auto log = endstate::stderr_log(options.log_level);
  for (const auto& name : options.unknown_options)
    log(reconcile::Level::warning, "an option in the file of --config is not known to this version of the agent, and is ignored",
        {{"option", name}});
  if (!options.enrol.empty()) return enrol_command(options, log);
  if (!options.kubeadm_step.empty()) return kubeadm::step_command(options.kubeadm_step);
  if (!options.leave_etcd.empty()) return kubeadm::leave_etcd_command(options.leave_etcd);
  if (!options.remove.paths.empty() || !options.remove.folders.empty()) return remove_command(options.remove);
  if (options.prints_health) return health_command(options);
  if (options.checks_modules) return modules_command(options);
  if (!options.seed.empty()) return seed_command(options, log);
  if (!options.reset.empty()) return reset_command(options, log);
  std::optional<reconcile::Credentials> credentials;
  if (!options.kubeconfig.empty()) {
    auto read = reconcile::default_credentials(options.kubeconfig, options.context);
    if (!read) return refuse(read.error().message);
    credentials = std::move(*read);
  }
  Program program(options, std::move(credentials), log);
  const endstate::StopSignal on_signal([&] { program.stop(); });
  log(reconcile::Level::info, "starting", {{"version", std::string(endstate::version)}});
  if (const auto started = program.start(); !started) return refuse(started.error().message);
  program.run();
  begins_again = program.begins_again();
  if (!begins_again) log(reconcile::Level::info, "stopped; the host stays as it is", {});
  return 0;
}

}  // namespace

int main(int argc, char** argv) {
  if (const auto code = run_as_rm(argv)) return *code;
  endstate::agent::become_current(argv);
  endstate::keep_memory_small();
  endstate::block_stop_signals();
  const auto parsed = parse_command_line(argc, argv);
  if (const auto* code = std::get_if<int>(&parsed)) return endstate::with_output_checked("endstate-agent", *code);
  bool begins_again = false;
  const int code = run(std::get<AgentCommandLine>(parsed), begins_again);
  if (!begins_again) return endstate::with_output_checked("endstate-agent", code);
  endstate::agent::begin_again(argv);
  return 1;  // the supervisor (systemd) starts the agent again
}
