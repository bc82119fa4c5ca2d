#include "src/kubectl/enrolment/run_enrol.hpp"

#include <unistd.h>

#include <filesystem>
#include <list>
#include <map>
#include <sstream>

#include "apis/v1alpha1/enrolment.hpp"
#include "apis/v1alpha1/identity.hpp"
#include "controllers/common/twins.hpp"
#include "controllers/enrolment/token_life.hpp"
#include "controllers/model/catalog.hpp"
#include "reconcile/json/bounds.hpp"
#include "reconcile/transport/url.hpp"
#include "src/common/architecture.hpp"
#include "src/kubectl/client/decision.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/client/secret.hpp"
#include "src/kubectl/enrolment/enrol.hpp"
#include "src/kubectl/input/files.hpp"
#include "src/kubectl/ssh/bundle.hpp"
#include "src/kubectl/ssh/ssh.hpp"
#include "src/kubectl/ssh/ssh_login.hpp"
#include "src/kubectl/text/progress_lines.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

constexpr std::chrono::milliseconds enrol_poll_interval{300};
constexpr std::chrono::minutes longest_ssh_run{15};

std::string new_token_request(const Session& s, const EnrolArgs& args) {
  const auto now = reconcile::format_rfc3339_micro(s.client.now());
  return args.ttl ? enrolment::with_token_life(now, *args.ttl) : now;
}

Result<std::string> patch_host(const Session& s, const v1alpha1::Host& host, const std::string& body) {
  return s.client.send({.verb = reconcile::Verb::merge_patch,
                        .resource = &reconcile::resource_of<v1alpha1::Host>,
                        .name_space = s.name_space,
                        .name = host.metadata.name.str(),
                        .query = "fieldManager=" + std::string(field_manager),
                        .body = body});
}
Result<std::string> ask_for_token(const Session& s, const v1alpha1::Host& host, const std::string& request) {
  return patch_host(s, host, request_token(host, request));
}

// The way of one Host.
struct EnrolJob {
  enum Stage : std::uint8_t { begins, awaits_token, runs_ssh, awaits_condition, ended };
  Ref<v1alpha1::Host> host;
  Stage stage = begins;
  std::string request{};
  std::int64_t identity = 0;  // of its token
  reconcile::MonoTime deadline{};
  std::unique_ptr<SshRun> ssh{};
  Token token{};
  std::string arch{};  // of the bundle that it is sent
  bool has_switched = false;

  std::string name() const { return host->metadata.name.str(); }
};

// Returns "" if there is none that can be read, and written into the agent's configuration.
std::string mirror_of_installation(Client& client) {
  const auto stored = client.get<reconcile::ConfigMap>(v1alpha1::system_namespace, catalog_config_map);
  const auto mirror = stored ? source_in(**stored).mirror : "";
  return mirror.starts_with("http") && mirror.find_first_of("\"\\ @\r\n") == std::string::npos ? mirror : "";
}

// Enrols several Hosts at a time, on one thread: each round moves every job as far as it can go without waiting.
class Enroller {
 public:
  Enroller(const Session& session, const EnrolArgs& args, const reconcile::Credentials& credentials, std::string ca_pem, AgentBundle bundle)
      : s_(session),
        args_(args),
        setup_(args.setup),
        credentials_(credentials),
        ca_pem_(std::move(ca_pem)),
        arch_(setup_.arch.empty() ? own_architecture() : setup_.arch),
        bundles_{{arch_, std::move(bundle)}},
        shown_(s_.out, terminal_of(s_.out), s_.client.mono()) {}

  int run(const std::vector<Ref<v1alpha1::Host>>& hosts) {
    std::list<EnrolJob> jobs;
    auto next = hosts.begin();
    for (;;) {
      for (; next != hosts.end() && !gives_up_ && std::ssize(jobs) < setup_.parallel; ++next)
        jobs.push_back({.host = *next, .arch = arch_});
      if (jobs.empty()) break;
      for (auto& job : jobs) advance(job);
      if (jobs.remove_if([](const EnrolJob& job) { return job.stage == EnrolJob::ended; }) > 0) continue;
      if (setup_.form == EnrolForm::ssh) show_jobs(jobs, hosts.size());
      s_.client.sleep(enrol_poll_interval);
    }
    if (code_ == exit_code::good || !setup_.all) return code_;
    return s_.fail("not done: " + std::to_string(hosts.size() - done_) + " of " + counted(std::ssize(hosts), "Host") +
                       ". Remove the causes and run the command again; it goes on with these",
                   code_);
  }

 private:
  void advance(EnrolJob& job) {
    if (job.stage == EnrolJob::begins) request(job);
    if (job.stage == EnrolJob::awaits_token) look_for_token(job);
    if (job.stage == EnrolJob::runs_ssh) look_at_ssh(job);
    if (job.stage == EnrolJob::awaits_condition) look_at_host(job);
  }

  void show_jobs(const std::list<EnrolJob>& jobs, std::size_t all) {
    ProgressLines::Lines lines{{"enrolled", std::to_string(done_) + " of " + std::to_string(all)}};
    for (const auto& job : jobs)
      lines.emplace_back(job.name(), job.stage == EnrolJob::runs_ssh ? "is checked and set up over ssh" : "waits for the operator");
    shown_.show_meanwhile(lines, s_.client.mono());
  }

  // If the standard output isn't a token or a script, it has a line for each Host.
  bool lists_results() const { return setup_.form == EnrolForm::ssh || !setup_.output_dir.empty(); }
  void succeed(EnrolJob& job, const std::string& what) {
    job.stage = EnrolJob::ended;
    ++done_;
    shown_.erase();
    if (lists_results()) s_.out << job.name() << ": " << what << std::endl;
  }
  void refuse(EnrolJob& job, const std::string& why, int code = exit_code::no) {
    job.stage = EnrolJob::ended;
    code_ = std::max(code_, code);
    shown_.erase();
    if (lists_results())
      s_.out << job.name() << ": failed: " << why << std::endl;
    else
      s_.fail(why, code);
  }
  void refuse(EnrolJob& job, const reconcile::Error& error) {
    gives_up_ = gives_up_ || (!has_got_token_ && (error.code == reconcile::Code::unavailable || error.code == reconcile::Code::forbidden));
    refuse(job, explain_error(error), exit_code::server);
  }
  void wait_for(EnrolJob& job, EnrolJob::Stage stage, std::chrono::seconds limit) {
    job.stage = stage;
    job.deadline = s_.client.mono() + limit;
  }
  bool is_late(const EnrolJob& job) const { return s_.client.mono() >= job.deadline; }

  std::string file_of(const EnrolJob& job) const {
    return (std::filesystem::path(setup_.output_dir) / (job.name() + (setup_.form == EnrolForm::script ? ".sh" : ".yaml"))).string();
  }
  Result<Ref<reconcile::SecretData>> secret_of(const EnrolJob& job) {
    return s_.client.get<reconcile::SecretData>(s_.name_space,
                                                v1alpha1::enrolment::token_secret(v1alpha1::identity_of(job.host->metadata)));
  }
  // Returns the token of the file that an earlier run has written, if it is still valid: a machine may be starting with it.
  std::optional<Token> token_in_file(const EnrolJob& job) {
    if (setup_.output_dir.empty() || !setup_.all) return std::nullopt;
    const auto file = read_whole_file(file_of(job));
    if (!file) return std::nullopt;
    const auto secret = secret_of(job);
    if (!secret) return std::nullopt;
    auto token = token_for(**secret, std::string((*secret)->metadata.annotations.get(v1alpha1::enrolment::wanted)));
    if (!token || token->expires <= s_.client.now() || file->find(token->text) == std::string::npos) return std::nullopt;
    return token;
  }

  void deliver_given_token(EnrolJob& job) {
    auto text = read_whole_file(setup_.token_file);
    if (!text) return refuse(job, "--token-file: " + text.error().message, exit_code::usage);
    text->erase(text->find_last_not_of(" \r\n") + 1);
    if (!reconcile::matches_pattern("^[a-z0-9]{6}[.][a-z0-9]{16}$", *text))
      return refuse(job, "--token-file: " + setup_.token_file + " holds no token of an enrolment", exit_code::usage);
    const auto expires = s_.client.now() + args_.ttl.value_or(v1alpha1::enrolment::token_life);
    deliver(job, {.text = *text, .identity = job.host->status.identity.value_or(0) + 1, .expires = expires});
  }

  void request(EnrolJob& job) {
    if (!setup_.token_file.empty()) return deliver_given_token(job);
    if (const auto token = token_in_file(job)) return deliver(job, *token);
    job.request = new_token_request(s_, args_);
    const auto asked = ask_for_token(s_, *job.host, job.request);
    if (!asked) return refuse(job, asked.error());
    wait_for(job, EnrolJob::awaits_token, args_.timeout);
  }

  void look_for_token(EnrolJob& job) {
    const auto secret = secret_of(job);
    if (!secret && secret.error().code != reconcile::Code::not_found) return refuse(job, secret.error());
    if (const auto token = secret ? token_for(**secret, job.request) : std::nullopt) return deliver(job, *token);
    // The operator removes the request when it has answered it.
    if (const auto host = s_.client.get<v1alpha1::Host>(s_.name_space, job.name());
        host && duplicate_mark(**host) && !(*host)->metadata.annotations.has(v1alpha1::enrolment::wanted))
      return refuse(job, plain(duplicate_mark(**host)->message.str()));
    if (!is_late(job)) return;
    gives_up_ = gives_up_ || !has_got_token_;
    refuse(job, "no token was made within " + std::to_string(args_.timeout.count()) +
                    " s: does endstate-operator run, and may it write Secrets in " + std::string(v1alpha1::enrolment::bootstrap_namespace) +
                    "? (see its log)");
  }

  void deliver(EnrolJob& job, const Token& token) {
    has_got_token_ = true;
    shown_.erase();
    job.identity = token.identity;
    job.token = token;
    const auto now = s_.client.now();
    const auto expires = token.expires.value_or(now + v1alpha1::enrolment::token_life);
    const auto until = "valid until " + reconcile::format_rfc3339(expires);
    if (args_.ttl && !job.request.empty() && expires < now + *args_.ttl - std::chrono::minutes(5))
      s_.err << "warning: the token of " << job.name() << " is only " << until << ": is the operator older than this plugin?\n";
    auto text = enrolment_text(*job.host, token, args_, credentials_, ca_pem_).value();
    if (setup_.form != EnrolForm::token)
      text = setup_script(
          {job.name(), v1alpha1::identity_of(job.host->metadata).str(), text, now, expires, job.host->spec.address.str(), stored_mirror_},
          setup_, bundles_.at(job.arch));
    if (setup_.form == EnrolForm::ssh) return start_ssh(job, text);
    if (setup_.form == EnrolForm::cloud_init) {
      text = cloud_config(text);
      if (text.size() > usual_user_data_bytes && done_ == 0)
        s_.err << "warning: the user data has " << text.size() << " bytes; if your cloud takes only 16 KB, compress it with gzip\n";
    }
    if (!setup_.output_dir.empty()) {
      if (const auto written = write_private(file_of(job), text); !written) return refuse(job, written.error().message);
      return succeed(job, file_of(job) + ", " + until +
                              (job.request.empty() && setup_.token_file.empty() ? " as before; delete the file to get another token" : ""));
    }
    if (!(s_.out << text << std::flush)) return refuse(job, "can't write to the standard output");
    if (setup_.form == EnrolForm::cloud_init) s_.err << "This user data is for one host, and " << until << ".\n";
    if (setup_.form == EnrolForm::token && ::isatty(STDOUT_FILENO) == 1)
      s_.err << "This is for one host, and " << until << ": pipe it into 'endstate-agent --enrol -' there, as root.\n";
    succeed(job, {});
  }

  void start_ssh(EnrolJob& job, const std::string& script) {
    auto started = SshRun::start(ssh_command(ssh_login(job.name(), job.host->spec.address.str(), setup_), setup_), script);
    if (!started) {
      gives_up_ = gives_up_ || started.error().code == reconcile::Code::not_found;
      return refuse(job, started.error().message);
    }
    job.ssh = std::move(*started);
    wait_for(job, EnrolJob::runs_ssh, longest_ssh_run);
  }
  void look_at_ssh(EnrolJob& job) {
    const auto failure = job.ssh->ended();
    if (!failure && !is_late(job)) return;
    shown_.erase();
    if (failure && switch_architecture(job, *failure)) return;
    std::istringstream said(job.ssh->output());
    for (std::string line; std::getline(said, line);)
      if (line.starts_with("warning: ") || line.starts_with("note: ")) s_.err << job.name() << ": " << clip(plain(line), 300) << "\n";
    job.ssh.reset();
    if (!failure) return refuse(job, "ssh hasn't ended within " + std::to_string(longest_ssh_run.count()) + " minutes");
    if (!failure->empty()) return refuse(job, *failure);
    if (const auto labelled = label_architecture(job); !labelled)
      s_.err << job.name() << ": warning: it lacks the label " << v1alpha1::label::architecture << ": " << labelled.error().message << "\n";
    wait_for(job, EnrolJob::awaits_condition, args_.timeout);
  }
  bool has_given_bundle() const { return !setup_.agent.empty() || !setup_.agent_url.empty(); }
  // A host that refuses the bundle hasn't used its token. The next hosts are probably like it.
  bool switch_architecture(EnrolJob& job, const std::string& failure) {
    auto other = setup_;
    other.arch = architecture_of(machine_that_refused(failure));
    if (other.arch.empty() || job.has_switched || has_given_bundle() || !setup_.arch.empty()) return false;
    if (!bundles_.contains(other.arch)) {
      auto bundle = load_agent_bundle(other);
      if (!bundle) return false;
      bundles_[other.arch] = std::move(*bundle);
    }
    arch_ = job.arch = other.arch;
    job.has_switched = true;
    deliver(job, Token(job.token));
    return true;
  }
  Result<std::string> label_architecture(const EnrolJob& job) const {
    if (has_given_bundle() && setup_.arch.empty()) return std::string();
    return patch_host(s_, *job.host,
                      R"({"metadata":{"labels":{")" + std::string(v1alpha1::label::architecture) + R"(":")" + job.arch + R"("}}})");
  }
  // The next command, or this one again, must find the Host enrolled.
  void look_at_host(EnrolJob& job) {
    const auto host = s_.client.get<v1alpha1::Host>(s_.name_space, job.name());
    if (host && is_enrolled(**host) && (*host)->status.identity.value_or(0) >= job.identity) return succeed(job, "enrolled");
    if (is_late(job)) refuse(job, "the host has its certificate, but its Host doesn't say so yet: see the log of endstate-operator");
  }

  const Session& s_;
  const EnrolArgs& args_;
  const SetupArgs& setup_;
  const reconcile::Credentials& credentials_;
  const std::string ca_pem_;
  std::string arch_;  // that is tried first
  std::map<std::string, AgentBundle> bundles_;
  ProgressLines shown_;
  std::size_t done_ = 0;
  int code_ = exit_code::good;
  bool has_got_token_ = false;
  bool gives_up_ = false;  // the other Hosts would fail for the same cause
  const std::string stored_mirror_ = mirror_of_installation(s_.client);
};

Result<std::vector<Ref<v1alpha1::Host>>> named_hosts(const Session& s, const EnrolArgs& args) {
  if (args.setup.all) {
    const auto& selector = args.setup.selector;
    return s.client.list<v1alpha1::Host>(s.name_space, selector.empty() ? "" : "labelSelector=" + reconcile::percent_encode(selector));
  }
  auto host = s.client.get<v1alpha1::Host>(s.name_space, args.host);
  if (!host) return reconcile::fail(host.error());
  return std::vector<Ref<v1alpha1::Host>>{std::move(*host)};
}

}  // namespace

int run_enrol(const Session& s, const EnrolArgs& args, const reconcile::Credentials& credentials) {
  const auto& setup = args.setup;
  if (args.ttl && (*args.ttl < enrolment::shortest_token_life || *args.ttl > enrolment::longest_token_life))
    return s.fail("--ttl: give a time from 1m to 168h", exit_code::usage);
  if (setup.form == EnrolForm::script && setup.agent_url.empty() && setup.output_dir.empty() && ::isatty(STDOUT_FILENO) == 1)
    return s.fail("the script contains the agent, which is too much for a terminal: pipe it into 'ssh root@HOST sh'", exit_code::usage);
  const auto loaded = reconcile::load_secrets(credentials);
  if (!loaded) return s.fail(loaded.error().message, exit_code::usage);
  auto hosts = named_hosts(s, args);
  if (!hosts) return s.fail(hosts.error());
  if (hosts->empty())
    return s.fail("namespace " + s.name_space + " has no Host" +
                      (setup.selector.empty() ? ": 'kubectl endstate hosts import' creates them" : " with the labels " + setup.selector),
                  exit_code::no);
  if (setup.all) {
    const auto others = std::erase_if(*hosts, [](const auto& host) { return !waits_for_enrolment(*host); });
    if (others > 0) s.out << "in use or enrolled, and left alone: " << counted(static_cast<std::int64_t>(others), "Host") << std::endl;
    if (hosts->empty()) return exit_code::good;
  }
  // Report unusable settings before a token is requested.
  if (const auto usable = enrolment_text(*hosts->front(), {.text = "-"}, args, credentials, loaded->ca_pem); !usable)
    return s.fail(usable.error().message, exit_code::usage);
  if (const auto version = s.client.send({.path = "/version"}); version && version->find("-eks-") != std::string::npos)
    return s.fail("the meta cluster is EKS, which signs no client certificates, so no host can enrol: use another meta cluster",
                  exit_code::no);
  auto bundle = setup.form == EnrolForm::token ? Result<AgentBundle>() : load_agent_bundle(setup);
  if (!bundle) return s.fail(bundle.error().message, exit_code::usage);
  if (const auto note = no_proxy_note(setup.no_proxy); !note.empty()) s.err << "note: " << note << "\n";
  if (s.client.is_dry_run()) {
    for (const auto& host : *hosts) {
      if (const auto* mark = duplicate_mark(*host)) return s.fail(plain(mark->message.str()), exit_code::no);
      if (const auto asked = ask_for_token(s, *host, new_token_request(s, args)); !asked) return s.fail(asked.error());
      s.out << host->metadata.name.view() << ": would be enrolled (dry run)\n";
    }
    return exit_code::good;
  }
  std::error_code error;
  if (!setup.output_dir.empty()) std::filesystem::create_directories(setup.output_dir, error);
  if (error) return s.fail("--output-dir " + setup.output_dir + ": " + error.message(), exit_code::usage);
  return Enroller(s, args, credentials, loaded->ca_pem, std::move(*bundle)).run(*hosts);
}

}  // namespace endstate::kubectl
