// The flags of the commands release and fleet.
#include <CLI/CLI.hpp>
#include <memory>

#include "src/kubectl/args/args.hpp"
#include "src/kubectl/args/command_tools.hpp"

namespace endstate::kubectl {
namespace {

constexpr std::size_t longest_comment = 256;  // Approval.spec.comment

// The variables that CLI11 fills for one verb.
struct ReleaseFlags {
  ReleaseArgs args;
  std::vector<std::string> words;
  std::string dry_run = "none", timeout;
};

std::variant<Args, int> made_release_args(const ReleaseFlags& flags, const CommandTools& tools) {
  auto args = flags.args;
  auto words = flags.words;
  const bool reads = args.verb == ReleaseVerb::status || args.verb == ReleaseVerb::history;
  if (words.size() == 1 && words[0].find('/') == std::string::npos) words.insert(words.begin(), "releasechannel");
  const auto target = parse_target(words, {"ReleaseChannel"});
  if (!target && !(reads && words.empty())) return tools.wrong("name a ReleaseChannel, like stable" + kind_hint(words, {"ReleaseChannel"}));
  if (target) args.channel = target->name;
  const auto timeout = tools.seconds(flags.timeout);
  if (!timeout) return tools.wrong("--timeout: give a time like 90s, 10m or 1h");
  args.timeout = *timeout;
  args.wait = {.wanted = args.wait.wanted && timeout->count() > 0, .timeout = *timeout};
  args.dry_run = flags.dry_run == "none" ? DryRun::none : flags.dry_run == "client" ? DryRun::client : DryRun::server;
  if (args.comment.size() > longest_comment) return tools.wrong("--comment may have at most " + std::to_string(longest_comment) + " bytes");
  if (!args.gate.empty() && args.wave.empty()) return tools.wrong("--gate needs --wave");
  return Args{{}, std::move(args)};
}

void add_release_verb(CLI::App& parent, const CommandTools& tools, ReleaseVerb verb, const char* name, const char* what) {
  const auto flags = std::make_shared<ReleaseFlags>();
  auto& args = flags->args;
  args.verb = verb;
  const bool reads = verb == ReleaseVerb::status || verb == ReleaseVerb::history;
  flags->timeout = reads ? "0s" : "20s";
  auto* app = tools.command(parent, name, what, verb == ReleaseVerb::status ? codes_of_status : reads ? codes_of_read : codes_of_request);
  app->add_option("channel", flags->words, reads ? "NAME, or releasechannel/NAME; absent: the only one" : "NAME, or releasechannel/NAME")
      ->expected(0, 2);
  if (reads) {
    app->add_option("-o,--output", args.output, "json; absent: for people")->check(CLI::IsMember({"json"}));
  } else {
    app->add_flag("--wait,!--no-wait", args.wait.wanted, "Waits until the operator has taken the request; --wait=false: only stores it");
    app->add_option("--timeout", flags->timeout, "Longest wait for that")->capture_default_str();
    app->add_flag("--dry-run{client}", flags->dry_run,
                  "client: only prints what would be sent; server: the API server checks it, and stores nothing")
        ->check(CLI::IsMember({"none", "client", "server"}));
    tools.add_dry_run(*app);
  }
  if (verb == ReleaseVerb::status) {
    app->add_flag("--watch,-w,!--no-watch", args.watch, "Follow it until it is over; --watch=false: one look")->capture_default_str();
    app->add_option("--timeout", flags->timeout, "Give up after this, e.g. 10m; 0s: never")->capture_default_str();
  }
  if (verb == ReleaseVerb::approve || verb == ReleaseVerb::reject) {
    app->add_option("--wave", args.wave, "Which wave; may be ahead of time. Absent: the one whose gate the release waits at");
    app->add_option("--gate", args.gate, "Before or After; absent: the next one of the wave")
        ->transform(CLI::IsMember({"Before", "After"}, CLI::ignore_case));
    app->add_option("--release", args.release, "The id that you have looked at: nothing is done if the channel has another one");
    app->add_option("-m,--comment", args.comment, "A text for the history");
  }
  if (verb == ReleaseVerb::undo) app->add_option("--to", args.release, "The id of a release that was complete; absent: the last one");
  tools.on_parsed(app, [flags, tools] { return made_release_args(*flags, tools); });
}

void add_fleet_command(CLI::App& root, const CommandTools& tools) {
  const auto args = std::make_shared<FleetArgs>();
  auto* app = tools.command(root, "fleet", "What runs where: each cluster with its release, control plane and packages", codes_of_read);
  app->add_flag("-A,--all-namespaces")->description("All namespaces are shown anyway, unless -n names one");
  app->add_option("-l,--selector", args->selector, "Only Clusters with these labels, as in kubectl");
  app->add_option("-o,--output", args->output, "json or csv; absent: for people")->check(CLI::IsMember({"json", "csv"}));
  tools.on_parsed(app, [args]() -> std::variant<Args, int> { return Args{{}, *args}; });
}

}  // namespace

void add_release_commands(CLI::App& root, const CommandTools& tools) {
  auto& app = *root.add_subcommand("release", "Follows and controls the release of a ReleaseChannel")->require_subcommand(1);
  add_release_verb(app, tools, ReleaseVerb::status, "status", "Follows a release through its waves until it ends");
  add_release_verb(app, tools, ReleaseVerb::approve, "approve", "Approves a gate of the release, in your name");
  add_release_verb(app, tools, ReleaseVerb::reject, "reject", "Rejects a gate, which ends the release like a failure");
  add_release_verb(app, tools, ReleaseVerb::pause, "pause", "Lets no further cluster or machine begin (annotation endstate.dev/paused)");
  add_release_verb(app, tools, ReleaseVerb::resume, "resume", "Ends a pause");
  add_release_verb(app, tools, ReleaseVerb::undo, "undo", "Restores a release that was complete: the clusters go back without approvals");
  add_release_verb(app, tools, ReleaseVerb::history, "history", "Lists who released what and when, who approved it, and the result");
  add_fleet_command(root, tools);
}

}  // namespace endstate::kubectl
