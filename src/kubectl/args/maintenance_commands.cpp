// The flags of the command maintenance.
#include <CLI/CLI.hpp>

#include "src/kubectl/args/args.hpp"
#include "src/kubectl/args/command_tools.hpp"

namespace endstate::kubectl {
namespace {

struct MaintenanceFlags {
  MaintenanceArgs args;
  std::string timeout = "30m";
};

std::variant<Args, int> made_maintenance_args(const MaintenanceFlags& flags, const CommandTools& tools) {
  auto args = flags.args;
  if (args.hosts.empty() == (args.rack.empty() && args.selector.empty())) return tools.wrong("name Hosts, or give --rack or --selector");
  if (const auto why = read_server_names(args.hosts); !why.empty()) return tools.wrong(why);
  if (args.starts && args.reason.empty()) return tools.wrong("say why, as in: maintenance start HOST --reason 'new firmware'");
  for (const auto& [flag, text] : {std::pair{"--reason", args.reason}, {"--owner", args.owner}})
    if (!is_all_utf8(text)) return tools.wrong(std::string(flag) + " isn't valid UTF-8: check the encoding of your terminal or script");
  const auto timeout = tools.seconds(flags.timeout);
  if (!timeout) return tools.wrong("--timeout: give a time like 90s, 10m or 1h");
  args.timeout = *timeout;
  return Args{{}, std::move(args)};
}

void add_maintenance_verb(CLI::App& parent, const CommandTools& tools, bool starts, const char* what) {
  const auto flags = std::make_shared<MaintenanceFlags>();
  auto& args = flags->args;
  args.starts = starts;
  auto* app = tools.command(parent, starts ? "start" : "end", what, codes_of_request);
  app->add_option("hosts", args.hosts, "Names of Hosts");
  app->add_option("--rack", args.rack, "All Hosts of RACK, or of IDC/RACK");
  app->add_option("-l,--selector", args.selector, "All Hosts with these labels");
  app->add_option("--reason", args.reason,
                  starts ? "Why, for the others" : "The maintenance to end; needed for one of several, or another user's");
  if (starts) {
    app->add_option("--owner", args.owner, "Who does the work");
    app->add_flag("--drain,!--no-drain", args.drain, "Moves the pods away, within the budgets; --drain=false: they stay");
  }
  app->add_flag("--wait,!--no-wait", args.wait, "Waits for the Machines; --wait=false: only stores the request");
  app->add_option("--timeout", flags->timeout, "Longest wait for that; 0s: no limit")->capture_default_str();
  tools.add_dry_run(*app);
  tools.on_parsed(app, [flags, tools] { return made_maintenance_args(*flags, tools); });
}

}  // namespace

void add_maintenance_commands(CLI::App& root, const CommandTools& tools) {
  auto* parent = root.add_subcommand("maintenance", "Keeps updates, reboots and repairs away from hosts")->require_subcommand(1);
  add_maintenance_verb(*parent, tools, true, "Drains hosts within the budgets, and waits until people may work on them");
  add_maintenance_verb(*parent, tools, false, "Ends your maintenance of hosts, and waits until they have caught up");
}

}  // namespace endstate::kubectl
