// The flags of the commands hosts accept, hosts install and hosts remove.
#include <CLI/CLI.hpp>

#include "src/kubectl/args/args.hpp"
#include "src/kubectl/args/command_tools.hpp"

namespace endstate::kubectl {
namespace {

std::optional<ObjectArg> host_named(const std::string& word) {
  return parse_target({word.contains('/') ? word : "host/" + word}, {"Host"});
}

void add_accept_host(CLI::App& hosts, const CommandTools& tools) {
  const auto args = std::make_shared<AcceptHostArgs>();
  auto* app =
      tools.command(hosts, "accept", "Accepts the parts that a server has now, and forgives its earlier failures", codes_of_request);
  app->add_option("host", args->host, "The Host's name");
  app->add_option("--reason", args->reason, "Why, for its history");
  tools.add_dry_run(*app);
  tools.on_parsed(app, [args, tools]() -> std::variant<Args, int> {
    if (!read_server_names({&args->host, 1}).empty()) return tools.wrong("name the Host, as in: hosts accept HOST --reason 'new memory'");
    if (!is_all_utf8(args->reason)) return tools.wrong("--reason isn't valid UTF-8: check the encoding of your terminal or script");
    return Args{{}, AcceptHostArgs{args->host, args->reason}};
  });
}

void add_remove_host(CLI::App& hosts, const CommandTools& tools) {
  const auto args = std::make_shared<RemoveHostArgs>();
  const auto timeout = std::make_shared<std::string>("30m");
  auto* app = tools.command(hosts, "remove", "Drains and wipes a server within the budgets, and deletes its Host", codes_of_request);
  app->add_option("host", args->host, "The Host's name");
  app->add_flag("--yes", args->confirmed, "Doesn't ask");
  app->add_flag("--force", args->is_forced, "Also if it can't be wiped: you have made sure that it is off, and stays so");
  app->add_option("--timeout", *timeout, "Longest wait for its Machine to go; 0s: no limit")->capture_default_str();
  tools.add_dry_run(*app);
  tools.on_parsed(app, [args, timeout, tools]() -> std::variant<Args, int> {
    if (!read_server_names({&args->host, 1}).empty()) return tools.wrong("name the Host, as in: hosts remove HOST");
    const auto limit = tools.seconds(*timeout);
    if (!limit) return tools.wrong("--timeout: give a time like 90s, 10m or 1h");
    return Args{{}, RemoveHostArgs{args->host, args->confirmed, *limit, args->is_forced}};
  });
}

void add_install_hosts(CLI::App& hosts, const CommandTools& tools) {
  const auto args = std::make_shared<InstallHostsArgs>();
  auto* app = tools.command(hosts, "install", "Lets their installerRef install servers that have never enrolled", codes_of_request);
  app->add_option("hosts", args->hosts, "The Hosts' names");
  app->add_flag("--yes", args->confirmed, "Doesn't ask");
  tools.add_dry_run(*app);
  tools.on_parsed(app, [args, tools]() -> std::variant<Args, int> {
    const auto is_host = [](const std::string& word) { return host_named(word).has_value(); };
    if (args->hosts.empty() || !std::ranges::all_of(args->hosts, is_host))
      return tools.wrong("name the Hosts, as in: hosts install HOST...");
    for (auto& word : args->hosts) word = host_named(word)->name;
    return Args{{}, *args};
  });
}

}  // namespace

void add_host_commands(CLI::App& hosts, const CommandTools& tools) {
  add_accept_host(hosts, tools);
  add_install_hosts(hosts, tools);
  add_remove_host(hosts, tools);
}

}  // namespace endstate::kubectl
