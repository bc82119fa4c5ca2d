// The flags of the command settings.
#include <CLI/CLI.hpp>

#include "src/kubectl/args/args.hpp"
#include "src/kubectl/args/command_tools.hpp"
#include "src/kubectl/args/targets.hpp"

namespace endstate::kubectl {
namespace {

struct SettingsFlags {
  SettingsArgs args;
  std::string dry_run = "none", output;
};

struct SettingsVerb {
  Setting what;
  const char *name, *about, *example;
  std::size_t fewest, most;  // words after the set
};

constexpr std::array<SettingsVerb, 6> settings_verbs{{
    {Setting::proxy, "proxy", "Gives the agent, containerd, apt and dnf an HTTP proxy", "http://proxy.example.com:3128", 1, 1},
    {Setting::registry, "registry", "Gives containerd the mirrors, the CA and the password of a registry", "registry.example.com", 1, 1},
    {Setting::sysctl, "sysctl", "Sets kernel parameters; NAME- removes one", "vm.max_map_count=262144", 1, 64},
    {Setting::file, "file", "Puts a file on each host, such as a drop-in for containerd", "/etc/motd --from motd", 1, 1},
    {Setting::patches, "patches", "Installs the distribution's updates and packages, and reboots if needed; it can't be rolled back",
     "--upgrade Security", 0, 0},
    {Setting::remove, "remove", "Takes a setting away", "proxy", 1, 1},
}};

void add_login_flags(CLI::App& app, SettingsArgs& args) {
  auto* user = app.add_option("--username", args.username, "With --password-stdin; both are kept in a Secret");
  auto* password = app.add_flag("--password-stdin")->description("Reads the password from the standard input");
  user->needs(password);
  password->needs(user);
  app.add_option("--probe-image", args.probe_image, "An image that each host must be able to pull with the setting; none: no such probe");
}

void add_setting_flags(CLI::App& app, SettingsArgs& args) {
  switch (args.what) {
    case Setting::proxy:
      app.add_option("--no-proxy", args.no_proxy, "Names, domains and ranges, with commas; the cluster's own are added");
      return add_login_flags(app, args);
    case Setting::registry:
      app.add_option("--mirror", args.mirrors, "A URL that is asked first, and gets the password; may be repeated")
          ->allow_extra_args(false);
      app.add_option("--ca-file", args.ca_file, "CAs of the registry and its mirrors, in PEM")->check(CLI::ExistingFile);
      app.add_flag("--plain-http", args.plain_http, "The registry has no TLS");
      return add_login_flags(app, args);
    case Setting::file:
      app.add_option("--from", args.from, "The local file with its content")->required()->check(CLI::ExistingFile);
      app.add_option("--restart", args.restart, "The package whose service reads it, like containerd or kubelet");
      app.add_flag("--secret", args.is_secret, "Keeps the content in a Secret; only root may read the file");
      return;
    case Setting::patches:
      app.add_option("--upgrade", args.upgrade, "Which installed packages")
          ->transform(CLI::IsMember({"Security", "All", "None"}, CLI::ignore_case));
      app.add_option("--install", args.install, "NAME[=VERSION] of a package, or NAME- to list it no more; may be repeated")
          ->allow_extra_args(false)
          ->delimiter(',');
      return;
    case Setting::sysctl:
    case Setting::remove: return;
  }
}

std::variant<Args, int> made_settings_args(const SettingsVerb& verb, const SettingsFlags& flags, const CommandTools& tools) {
  auto args = flags.args;
  const auto usage = std::string(", as in: settings ") + verb.name + " machineset/NAME " + verb.example;
  const auto first = args.words.empty() ? std::string() : args.words.front();
  const auto target = parse_target({first.find('/') == std::string::npos ? "machineset/" + first : first}, {"MachineSet"});
  if (!target || target->name.empty()) return tools.wrong("name a MachineSet" + usage);
  args.set = target->name;
  args.words.erase(args.words.begin());
  if (args.words.size() < verb.fewest || args.words.size() > verb.most) return tools.wrong("wrong number of arguments" + usage);
  if ((args.what == Setting::proxy || args.what == Setting::registry) && args.probe_image.empty())
    return tools.wrong("add --probe-image IMAGE, so that a mistake stops at the canary; or --probe-image none");
  args.delivery = !flags.output.empty()       ? Delivery::yaml
                  : flags.dry_run == "none"   ? Delivery::create
                  : flags.dry_run == "client" ? Delivery::dry_run_client
                                              : Delivery::dry_run_server;
  return Args{{}, std::move(args)};
}

}  // namespace

void add_settings_commands(CLI::App& root, const CommandTools& tools) {
  auto* parent = root.add_subcommand("settings", "Rolls out a setting of hosts, as a package of a MachineSet")->require_subcommand(1);
  for (const auto& verb : settings_verbs) {
    const auto flags = std::make_shared<SettingsFlags>();
    flags->args.what = verb.what;
    auto* app =
        tools.command(*parent, verb.name, verb.about,
                      "Exit codes: 0 the set has it in its template; 1 it can't have its effect, with the reason; 2 wrong command line;\n"
                      "5 the API server can't be reached or rejected the request.");
    app->add_option("words", flags->args.words, std::string("machineset/NAME ") + verb.example);
    add_setting_flags(*app, flags->args);
    app->add_flag("--dry-run{client}", flags->dry_run, "client: only says what would be done; server: the API server checks it, too")
        ->check(CLI::IsMember({"none", "client", "server"}));
    if (verb.what != Setting::remove)
      app->add_option("-o,--output", flags->output, "yaml: prints the package and its Secret, and changes nothing")
          ->check(CLI::IsMember({"yaml"}));
    else
      tools.add_dry_run(*app);
    tools.on_parsed(app, [&verb, flags, tools] { return made_settings_args(verb, *flags, tools); });
  }
}

}  // namespace endstate::kubectl
