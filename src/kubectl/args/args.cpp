#include "src/kubectl/args/args.hpp"

#include <CLI/CLI.hpp>
#include <algorithm>
#include <iostream>

#include "src/common/command_line.hpp"
#include "src/common/version.hpp"
#include "src/kubectl/args/command_tools.hpp"

namespace endstate::kubectl {
namespace {

int wrong(const std::string& what) {
  std::string line = what;
  std::replace(line.begin(), line.end(), '\n', ' ');
  std::cerr << "kubectl-endstate: " << line << (line.ends_with('?') ? "\n" : "; see --help\n");
  return exit_code::usage;
}

constexpr std::size_t longest_reason = 256;  // bytes of a text that `repair` stores; the API has room for 512
constexpr int most_words = 100;              // in such a text, if it isn't quoted
constexpr int most_targets = 10'000;
constexpr std::chrono::hours no_request_timeout{24};

constexpr const char* codes_of_verb =
    "Exit codes: 0 done, or nothing to do; 1 refused, with the reason; 2 wrong command line;\n"
    "5 the API server can't be reached or rejected the request.";
constexpr const char* codes_of_one =
    "Exit codes: 0 good; 1 there is none, with the reason; 2 wrong command line;\n"
    "5 the API server can't be reached or rejected the request.";
constexpr const char* codes_of_diff =
    "Exit codes, as kubectl diff: 0 nothing would change; 1 something would; 2 wrong command line or file; 5 the API server can't be\n"
    "reached or rejected the request.";

// The variables that CLI11 fills. They are converted to Args after the whole line was parsed.
struct Raw {
  Common common;
  std::vector<std::string> target;
  std::string request_timeout = "30s", timeout = "0s", interval = "2s", enrol_timeout = "60s", dry_run = "none", machine_seconds;
  RolloutArgs rollout;
  DiffArgs diff;
  TopArgs top;
  EnrolArgs enrol;
  std::string enrol_ttl;
  ImportArgs hosts_import;
  RepairArgs repair;
  LeaderArgs leader;
  DescribeArgs describe;
  VersionArgs version;
  bool all = false, wait = true;
  std::string wait_timeout = "20s";

  WaitArgs parsed_wait() const {  // as in kubectl wait, no time means not to wait
    const auto time = parse_seconds(wait_timeout).value_or(std::chrono::seconds(0));
    return {.wanted = wait && time.count() > 0, .timeout = time};
  }
  std::string any_dry_run = "none", yaml;  // of CommandTools::add_dry_run
  DryRun parsed_dry_run() const { return dry_run == "none" ? DryRun::none : dry_run == "client" ? DryRun::client : DryRun::server; }
};

void add_target(CLI::App& app, Raw& raw, const char* what) { app.add_option("target", raw.target, what)->expected(0, 2); }
void add_targets(CLI::App& app, Raw& raw, const char* what) { app.add_option("targets", raw.target, what)->expected(0, most_targets); }

void add_scope(CLI::App& app, ListScope& scope, const char* selects = "Only objects with these labels, as in kubectl") {
  app.add_flag("-A,--all-namespaces", scope.all_namespaces, "In all namespaces");
  app.add_option("-l,--selector", scope.selector, selects);
}

void add_wait(CLI::App& app, Raw& raw) {
  app.add_flag("--wait,!--no-wait", raw.wait, "Waits until the operator has taken the request; --wait=false: only stores it");
  app.add_option("--timeout", raw.wait_timeout, "Longest wait for that")->capture_default_str();
}

reconcile::Result<std::vector<ObjectArg>> targets_in(const ListScope& scope, const std::vector<std::string>& words,
                                                     const std::vector<std::string>& kinds) {
  auto targets = parse_targets(words, kinds);
  if (targets && !targets->front().name.empty() && (scope.all_namespaces || !scope.selector.empty()))
    return reconcile::fail(reconcile::Code::invalid, "names can't be combined with -A or -l: give only the kind");
  return targets;
}

std::variant<Args, int> parsed_rollout(RolloutVerb verb, const Raw& raw) {
  auto args = raw.rollout;
  args.verb = verb;
  const bool reads = verb == RolloutVerb::status || verb == RolloutVerb::history;
  const bool selects = raw.all || !args.scope.selector.empty() || (reads && args.scope.all_namespaces);
  std::vector<std::string> kinds{"MachineSet"};
  if (verb == RolloutVerb::pause || verb == RolloutVerb::resume || verb == RolloutVerb::abort) kinds.emplace_back("Cluster");
  auto targets = targets_in(args.scope, raw.target.empty() && selects ? std::vector<std::string>{"MachineSet"} : raw.target, kinds);
  if (!targets) return wrong(targets.error().message);
  const bool is_named = !targets->front().name.empty();
  if (is_named && raw.all) return wrong("give either names or --all");
  if (!is_named && !reads && !selects) return wrong("name an object, like machineset/workers, or give -l or --all");
  args.targets = std::move(*targets);
  const auto timeout = parse_seconds(raw.timeout);
  if (!timeout) return wrong("--timeout: give a time like 90s, 10m or 1h");
  args.timeout = *timeout;
  args.wait = raw.parsed_wait();
  args.dry_run = raw.parsed_dry_run();
  return Args{{}, std::move(args)};
}

// Reads NAME or KIND/NAME. Without a kind, it is the only one of `kinds`, or empty if there are several. Returns nullopt if the word is
// neither, or of another kind.
std::optional<ObjectArg> read_name(const std::string& word, const std::vector<std::string>& kinds) {
  if (word.find('/') != std::string::npos) return parse_target({word}, kinds);
  if (word.empty()) return std::nullopt;
  return ObjectArg{kinds.size() == 1 ? kinds.front() : std::string(), word};
}

std::variant<Args, int> parsed_enrol(const CLI::App& app, const Raw& raw) {
  auto args = raw.enrol;
  if (const auto problem = finish_setup_options(app, args.setup); !problem.empty()) return wrong(problem);
  if (raw.target.size() != (args.setup.all ? 0U : 1U)) return wrong("name one Host, or give --all or -l");
  args.ttl = parse_seconds(raw.enrol_ttl);
  if (app.count("--ttl") > 0 && !args.ttl) return wrong("--ttl: give a time like 30m or 24h");
  // kubectl prints host.endstate.dev/h1
  const auto host = args.setup.all ? ObjectArg() : read_name(raw.target[0], {"Host"});
  if (!host) return wrong("name one Host, like h1 or host/h1" + kind_hint(raw.target, {"Host"}));
  args.host = host->name;
  if (!args.server.empty() && args.server.rfind("https://", 0) != 0) return wrong("--server: give an address that starts with https://");
  const auto timeout = parse_seconds(raw.enrol_timeout);
  if (!timeout || timeout->count() == 0) return wrong("--timeout: give a time like 60s or 2m");
  args.timeout = *timeout;
  return Args{{}, args};
}

std::variant<Args, int> started_repair(const Raw& raw) {
  const auto& words = raw.target;
  const auto machine = words.size() == 1 ? read_name(words[0], {"Machine"}) : parse_target(words, {"Machine"});
  if (!machine) return wrong("name a Machine, like workers-5prt2" + kind_hint(words, {"Machine"}));
  auto args = raw.repair;
  args.verb = RepairVerb::start;
  args.kind = machine->kind;
  args.name = machine->name;
  args.dry_run = raw.parsed_dry_run();
  args.wait = raw.parsed_wait();
  return Args{{}, std::move(args)};
}

std::variant<Args, int> steered_repair(RepairVerb verb, const Raw& raw) {
  const auto& words = raw.target;
  std::vector<std::string> kinds{"Repair"};
  if (verb == RepairVerb::release) kinds.emplace_back("Host");
  const auto target = words.empty() ? std::nullopt : read_name(words[0], kinds);
  if (!target)
    return wrong((kinds.size() > 1 ? "name a Repair or a Host" : "name a Repair: kubectl endstate repair list shows them") +
                 kind_hint(words, kinds));
  auto args = raw.repair;
  args.verb = verb;
  args.kind = target->kind;
  args.name = target->name;
  args.dry_run = raw.parsed_dry_run();
  args.wait = raw.parsed_wait();
  for (std::size_t i = 1; i < words.size(); ++i) args.text.append(i == 1 ? "" : " ").append(words[i]);
  if (verb == RepairVerb::ack && args.text.empty()) return wrong("say what you know or do, as in: repair ack NAME 'the disk is ordered'");
  if (args.text.size() > longest_reason) return wrong("the reason may have at most " + std::to_string(longest_reason) + " bytes");
  return Args{{}, std::move(args)};
}

using Make = std::function<std::variant<Args, int>()>;
struct Subcommand {
  CLI::App* app;
  Make make;
};

void add_dry_run(CLI::App& app, Raw& raw) {
  if (app.get_option_no_throw("--dry-run") == nullptr)
    app.add_flag("--dry-run{server}", raw.any_dry_run, "Says what would be done; the API server checks it, and stores nothing")
        ->check(CLI::IsMember({"none", "client", "server"}));
  app.add_option("-o,--output", raw.yaml, "yaml: prints the objects as they would be, and changes nothing")->check(CLI::IsMember({"yaml"}));
}

// For a command with a --dry-run of its own.
template <class Command>
void make_dry(Command& command) {
  if constexpr (requires { command.dry_run = DryRun::server; })
    command.dry_run = DryRun::server;
  else if constexpr (requires { command.dry_run = true; })
    command.dry_run = true;
  else if constexpr (requires { command.delivery; })
    command.delivery = Delivery::dry_run_server;
}

// `rollout` also takes the value of --dry-run as a word of its own.
void join_dry_run(std::vector<std::string>& words) {
  const auto flag = std::ranges::find(words, "--dry-run");
  if (flag == words.end() || flag + 1 == words.end() || std::ranges::count(words, "rollout") == 0) return;
  if (flag[1] != "none" && flag[1] != "client" && flag[1] != "server") return;
  *flag += "=" + flag[1];
  words.erase(flag + 1);
}

class Builder {
 public:
  explicit Builder(CLI::App& app) : app_(app) {
    app.require_subcommand(1);
    app.set_version_flag("--version", std::string(version));
    rollout();
    diff();
    describe();
    top();
    hosts();
    enrol();
    repair();
    rights();
    doctor();
    leader();
    const CommandTools tools{.command = [this](CLI::App& parent, auto... texts) { return sub(parent, texts...); },
                             .on_parsed =
                                 [this](CLI::App* command, Make make) {
                                   commands_.push_back({command, std::move(make)});
                                 },
                             .wrong = wrong,
                             .seconds = parse_seconds,
                             .add_dry_run = [this](CLI::App& command) { add_dry_run(command, raw_); }};
    add_release_commands(app, tools);
    add_console_command(app, tools);
    add_cluster_commands(app, tools);
    add_export_command(app, tools);
    add_delete_command(app, tools);
    add_kubeconfig_command(app, tools);
    add_ground_commands(app, tools);
    add_settings_commands(app, tools);
    add_addon_commands(app, tools);
    add_on_call_commands(app, tools);
    add_maintenance_commands(app, tools);
    add_host_commands(*app.get_subcommand("hosts"), tools);
    add_backup_commands(app, tools);
    add_support_command(app, tools);
    version_command();
    add_globals(app);
  }
  std::variant<Args, int> made() const {
    const auto request = parse_seconds(raw_.request_timeout);
    if (!request) return wrong("--request-timeout: give a time like 30s or 2m");
    if (!parse_seconds(raw_.wait_timeout)) return wrong("--timeout: give a time like 20s or 2m");
    for (const auto& c : commands_)
      if (c.app->parsed()) {
        auto made = c.make();
        if (auto* args = std::get_if<Args>(&made)) {
          args->common = raw_.common;
          args->common.prints_yaml = !raw_.yaml.empty();
          args->common.is_dry_run = args->common.prints_yaml || raw_.any_dry_run != "none";
          if (args->common.prints_yaml) std::visit([](auto& command) { make_dry(command); }, args->command);
          args->common.request_timeout = request->count() > 0 ? *request : no_request_timeout;
        }
        return made;
      }
    return wrong("no command is given");
  }

 private:
  // They may stand before, between and after the words of a command.
  void add_globals(CLI::App& app) {
    add_global_flags(app, raw_.common, raw_.request_timeout);
    for (auto* below : app.get_subcommands(nullptr)) add_globals(*below);
  }

  CLI::App* sub(CLI::App& parent, const char* name, const char* what, const char* codes) {
    auto* app = parent.add_subcommand(name, what);
    app->footer(codes);
    return app;
  }

  void verb(CLI::App& parent, RolloutVerb verb, const char* name, const char* what, const char* codes) {
    auto* app = sub(parent, name, what, codes);
    add_targets(*app, raw_, "KIND/NAME..., or KIND [NAME...]");
    add_scope(*app, raw_.rollout.scope);
    app->add_flag("--all", raw_.all, "All objects of the kind");
    if (verb != RolloutVerb::status && verb != RolloutVerb::history) {
      add_wait(*app, raw_);
      app->add_flag("--dry-run{client}", raw_.dry_run,
                    "client: only prints what would be sent; server: the API server checks it, and stores nothing")
          ->check(CLI::IsMember({"none", "client", "server"}));
      add_dry_run(*app, raw_);
    }
    switch (verb) {
      case RolloutVerb::status:
        app->add_flag("--watch,-w,!--no-watch", raw_.rollout.watch, "Follow it until it is over; --watch=false: one look")
            ->capture_default_str();
        app->add_option("--timeout", raw_.timeout, "Give up after this, e.g. 10m; 0s: never")->capture_default_str();
        break;
      case RolloutVerb::history:
        app->add_option("--revision", raw_.rollout.revision, "All of one revision")->check(CLI::Range(1L, 1'000'000'000L));
        break;
      case RolloutVerb::promote:
        app->add_option("--step", raw_.rollout.step, "Which step's end; may be ahead of time. Absent: the one that waits now");
        break;
      case RolloutVerb::undo:
        app->add_option("--to-revision", raw_.rollout.revision, "Which revision; absent: the one before")
            ->check(CLI::Range(1L, 1'000'000'000L));
        app->add_flag("--force", raw_.rollout.force, "Even to a revision that was rejected");
        break;
      default: break;
    }
    if (verb == RolloutVerb::history || verb == RolloutVerb::status)
      app->add_option("-o,--output", raw_.rollout.output, "json; absent: for people")->check(CLI::IsMember({"json"}));
    commands_.push_back({app, [this, verb] { return parsed_rollout(verb, raw_); }});
  }

  void rollout() {
    auto* app = app_.add_subcommand("rollout", "Follows and controls the rollout of a MachineSet");
    app->require_subcommand(1);
    verb(*app, RolloutVerb::status, "status", "Follows a rollout until it ends", codes_of_status);
    verb(*app, RolloutVerb::history, "history", "Lists the changes of the set: when, by whom, and with which result", codes_of_one);
    verb(*app, RolloutVerb::pause, "pause", "Stops all work on a set or a Cluster until it is resumed (annotation endstate.dev/paused)",
         codes_of_request);
    verb(*app, RolloutVerb::resume, "resume", "Ends a pause", codes_of_request);
    verb(*app, RolloutVerb::promote, "promote", "Continues a rollout that waits at the end of a step", codes_of_request);
    verb(*app, RolloutVerb::retry, "retry", "Tries a rejected revision again", codes_of_request);
    verb(*app, RolloutVerb::undo, "undo", "Restores the template of an earlier revision", codes_of_request);
    verb(*app, RolloutVerb::abort, "abort", "Rejects what is being rolled out: the machines of a set, or a control plane, go back",
         codes_of_request);
  }

  void diff() {
    auto* app = sub(app_, "diff",
                    "What a change would do, in order: which machines, in which step, how long, held by which budget. Changes nothing",
                    codes_of_diff);
    app->add_option("target", raw_.target, "machineset/NAME, with --to-revision")->expected(0, 2);
    app->add_option("-f,--filename", raw_.diff.files, "Files or folders of manifests; -: the standard input")->take_all();
    app->add_option("--to-revision", raw_.diff.to_revision, "Of a set: back to this revision")->check(CLI::Range(1L, 1'000'000'000L));
    app->add_option("-o,--output", raw_.diff.output, "wide: all names; json: for programs")->check(CLI::IsMember({"wide", "json"}));
    app->add_flag("--all", raw_.diff.all, "Every machine's name, as -o wide");
    app->add_flag("-R,--recursive", raw_.diff.recursive, "Also the folders within folders");
    app->add_option("-l,--selector", raw_.diff.selector, "Only the objects of the files with these labels, as in kubectl");
    app->add_flag("--server-side", raw_.diff.server_side, "As kubectl apply --server-side would merge it");
    app->add_option("--machine-seconds", raw_.machine_seconds, "How long one machine takes; absent: as the set's machines took last");
    commands_.push_back({app, [this]() -> std::variant<Args, int> {
                           auto args = raw_.diff;
                           args.all = args.all || args.output == "wide";
                           if (!raw_.target.empty()) {
                             args.target = parse_target(raw_.target, {"MachineSet"});
                             if (!args.target) return wrong("name a set, like machineset/workers" + kind_hint(raw_.target, {"MachineSet"}));
                           }
                           if (args.files.empty() == !args.target.has_value())
                             return wrong("give either -f FILE or machineset/NAME --to-revision N");
                           if (args.target.has_value() != args.to_revision.has_value())
                             return wrong("machineset/NAME and --to-revision N go together");
                           if (!raw_.machine_seconds.empty()) {
                             args.machine_time = parse_seconds(raw_.machine_seconds);
                             if (!args.machine_time || args.machine_time->count() == 0)
                               return wrong("--machine-seconds: give a number of seconds, at least 1");
                           }
                           return Args{{}, std::move(args)};
                         }});
  }

  void describe() {
    auto* app = sub(app_, "describe", "A tree of what is going on, and what blocks it", codes_of_read);
    add_targets(*app, raw_, "A server's name, KIND [NAME...] or KIND/NAME...; without a name: all of the kind");
    add_scope(*app, raw_.describe.scope);
    commands_.push_back({app, [this]() -> std::variant<Args, int> {
                           if (const auto server = server_in(raw_.target))
                             return Args{{}, DescribeArgs{{{std::string(any_server), *server}}, raw_.describe.scope}};
                           auto targets = targets_in(raw_.describe.scope, raw_.target, kinds_of_users());
                           if (!targets) return wrong(targets.error().message);
                           return Args{{}, DescribeArgs{std::move(*targets), raw_.describe.scope}};
                         }});
  }

  void version_command() {
    auto* app = sub(app_, "version", "The versions of this plugin and of the operator",
                    "Exit codes: 0 good, also if the operator's version can't be read; 2 wrong command line.");
    app->add_flag("--client", raw_.version.client, "Only that of the plugin; asks no cluster");
    app->add_option("-o,--output", raw_.version.output, "json or yaml; absent: for people")->check(CLI::IsMember({"json", "yaml"}));
    commands_.push_back({app, [this]() -> std::variant<Args, int> { return Args{{}, raw_.version}; }});
  }

  void rights() {
    auto* app = sub(app_, "rights", "Lists the RBAC rules that endstate lacks in an External Cluster, as YAML that grants them",
                    "Exit codes: 0 it lacks none; 1 it lacks some; 2 wrong command line;\n"
                    "5 an API server can't be reached or rejected the request.");
    add_target(*app, raw_, "NAME, or cluster/NAME");
    commands_.push_back({app, [this]() -> std::variant<Args, int> {
                           auto words = raw_.target;
                           if (words.size() == 1 && words[0].find('/') == std::string::npos) words.insert(words.begin(), "cluster");
                           const auto target = parse_target(words, {"Cluster"});
                           if (!target) return wrong("name a cluster, like hz-a" + kind_hint(words, {"Cluster"}));
                           return Args{{}, RightsArgs{*target}};
                         }});
  }

  void doctor() {
    auto* app = sub(app_, "doctor", "Checks this installation against docs/security.md, and says how to fix it. Changes nothing",
                    "Exit codes: 0 nothing, or notes only; 1 a danger; 2 wrong command line;\n"
                    "5 the API server can't be reached or rejected the request.");
    app->add_flag("-A,--all-namespaces")->description("All namespaces are checked anyway");
    commands_.push_back({app, []() -> std::variant<Args, int> { return Args{{}, DoctorArgs{}}; }});
  }

  void leader() {
    auto* app = sub(app_, "leader", "Which operator leads, since when, where and in which version",
                    "Exit codes: 0 good; 1 none has led yet; 2 wrong command line;\n"
                    "5 the API server can't be reached or rejected the request.");
    app->add_option("-o,--output", raw_.leader.output, "json; absent: for people")->check(CLI::IsMember({"json"}));
    commands_.push_back({app, [this]() -> std::variant<Args, int> { return Args{{}, raw_.leader}; }});
  }

  void top() {
    auto* app = sub(app_, "top", "The fleet by state: clusters, machines, rollouts, budgets", codes_of_read);
    app->add_flag("-w,--watch", raw_.top.watch, "Redraw it live, also where the output is no terminal; ends with Ctrl-C");
    app->add_flag("--once", raw_.top.once, "One look; so it is anyway where the output is no terminal");
    add_scope(*app, raw_.top.scope, "Only Clusters, sets and Machines with these labels, with all that belongs to them");
    app->add_option("--interval", raw_.interval, "Time between two looks, at least 1s")->capture_default_str();
    app->add_option("-o,--output", raw_.top.output, "json: one look, for programs")->check(CLI::IsMember({"json"}));
    commands_.push_back({app, [this]() -> std::variant<Args, int> {
                           auto args = raw_.top;
                           const auto interval = parse_seconds(raw_.interval);
                           if (!interval || interval->count() == 0) return wrong("--interval: give a time of at least 1s");
                           if (args.watch && args.once) return wrong("--watch and --once exclude each other");
                           args.interval = *interval;
                           return Args{{}, args};
                         }});
  }

  void hosts() {
    auto* parent = app_.add_subcommand("hosts", "Manages the inventory of Hosts")->require_subcommand(1);
    auto* app =
        sub(*parent, "import", "Creates and updates Hosts from a CSV file; checks all rows first, and never deletes", codes_of_read);
    add_import_options(*app, raw_.hosts_import);
    commands_.push_back({app, [this]() -> std::variant<Args, int> {
                           if (const auto problem = check_import_options(raw_.hosts_import); !problem.empty()) return wrong(problem);
                           return Args{{}, raw_.hosts_import};
                         }});
  }

  void enrol() {
    auto* app = sub(app_, "enrol",
                    "Installs the agent on hosts and enrols them (--ssh, --script, --cloud-init). Without these, prints a one-time token "
                    "for 'endstate-agent --enrol -'",
                    codes_of_verb);
    app->add_option("host", raw_.target, "The Host's name")->expected(0, 2);
    app->add_option("--server", raw_.enrol.server, "The API server as the host reaches it, https://...; absent: the one in the kubeconfig");
    app->add_option("--tls-server-name", raw_.enrol.tls_server_name, "The name in its certificate, if that is another than the address");
    app->add_option("--timeout", raw_.enrol_timeout, "Longest wait for the operator to create the token")->capture_default_str();
    app->add_option("--ttl", raw_.enrol_ttl, "How long the token is valid, at most 168h; absent: 1h");
    add_setup_options(*app, raw_.enrol.setup);
    app->add_flag("--dry-run{client}", raw_.any_dry_run, "Only lists the Hosts")->check(CLI::IsMember({"none", "client"}));
    add_dry_run(*app, raw_);
    commands_.push_back({app, [this, app] { return parsed_enrol(*app, raw_); }});
  }

  // `named` describes the words that follow the command: a name and, unless a repair is started, the reason.
  void repair_verb(CLI::App& parent, RepairVerb verb, const char* name, const char* named, const char* what) {
    auto* app = sub(parent, name, what, codes_of_request);
    add_wait(*app, raw_);
    app->add_option("name", raw_.target, named)->expected(0, verb == RepairVerb::start ? 2 : 1 + most_words);
    app->add_flag("--dry-run{client}", raw_.dry_run,
                  "client: only says what would be done; server: the API server checks the write, and stores nothing")
        ->check(CLI::IsMember({"none", "client", "server"}));
    add_dry_run(*app, raw_);
    if (verb == RepairVerb::start)
      app->add_option("--rule", raw_.repair.rule, "Which rule of a RepairPolicy: RULE or POLICY/RULE; absent: the first one");
    commands_.push_back({app, [this, verb]() { return verb == RepairVerb::start ? started_repair(raw_) : steered_repair(verb, raw_); }});
  }

  void repair() {
    auto* app = app_.add_subcommand("repair", "Shows and controls the repairs of Machines");
    app->require_subcommand(1);
    auto* list = sub(*app, "list", "Lists the open Repairs: first those that need a person", codes_of_read);
    list->add_flag("--all", raw_.repair.all, "Also those that have ended");
    add_scope(*list, raw_.repair.scope, "Only Repairs that have these labels, or whose Machines have them");
    list->add_option("-o,--output", raw_.repair.output, "json; absent: for people")->check(CLI::IsMember({"json"}));
    commands_.push_back({list, [this]() -> std::variant<Args, int> { return Args{{}, raw_.repair}; }});
    repair_verb(*app, RepairVerb::start, "start", "A Machine, as NAME or machine/NAME",
                "Asks for the repair of a Machine now. --dry-run says what would be done, and what would hold it");
    repair_verb(*app, RepairVerb::ack, "ack", "A Repair, and what you know or do",
                "Says that a person knows of a Repair, so that its alert is silent");
    repair_verb(*app, RepairVerb::release, "release", "A Repair or a Host, as NAME or KIND/NAME, and the reason",
                "Lets a Repair go on with its next step, or a quarantined Host be used again");
    repair_verb(*app, RepairVerb::cancel, "cancel", "A Repair, and the reason", "Ends a Repair");
  }

  CLI::App& app_;
  Raw raw_;
  std::vector<Subcommand> commands_;
};

CommandNames names_of(const CLI::App& app) {
  CommandNames out{.name = app.get_name(), .what = app.get_description(), .flags = {}, .values = {}, .below = {}};
  for (const auto* option : app.get_options()) {
    std::vector<std::string> names;
    for (const auto& n : option->get_lnames()) names.push_back("--" + n);
    for (const auto& n : option->get_snames()) names.push_back("-" + n);
    out.flags.insert(out.flags.end(), names.begin(), names.end());
    if (option->get_items_expected_min() > 0) out.values.insert(out.values.end(), names.begin(), names.end());
  }
  for (const auto* sub : app.get_subcommands([](const CLI::App*) { return true; })) out.below.push_back(names_of(*sub));
  return out;
}

// CLI11's message doesn't name the commands.
std::string which_commands(const CLI::App& app) {
  const CLI::App* at = &app;
  for (const auto* sub : app.get_subcommands()) at = sub;
  std::string names;
  for (const auto* sub : at->get_subcommands([](const CLI::App*) { return true; }))
    names.append(names.empty() ? "" : ", ").append(sub->get_name());
  return "give one of these commands: " + names;
}

}  // namespace

CommandNames command_names() {
  CLI::App app("", "kubectl endstate");
  const Builder builder(app);
  return names_of(app);
}

std::variant<Args, int> parse_args(int argc, const char* const* argv) {
  CLI::App app("Previews, follows and steers what endstate does with machines.", "kubectl endstate");
  Builder builder(app);
  try {
    last_one_counts(app);
    auto words = in_plain_spelling({argv + std::min(argc, 1), argv + argc});
    join_dry_run(words);
    std::ranges::reverse(words);  // as CLI11 wants them
    app.parse(words);
  } catch (const CLI::Success& e) {
    return app.exit(e);
  } catch (const CLI::RequiredError& e) {
    return wrong(which_commands(app));  // nothing else is required
  } catch (const CLI::ParseError& e) {
    return wrong(e.what());
  }
  return builder.made();
}

}  // namespace endstate::kubectl
