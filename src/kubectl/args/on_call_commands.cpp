// The flags of the commands status, logs and reboot.
#include <CLI/CLI.hpp>

#include "apis/v1alpha1/log_request.hpp"
#include "src/kubectl/args/args.hpp"
#include "src/kubectl/args/command_tools.hpp"

namespace endstate::kubectl {
namespace {

void add_status_command(CLI::App& root, const CommandTools& tools) {
  const auto args = std::make_shared<StatusArgs>();
  auto* app =
      tools.command(root, "status", "What is wrong, the cause first, with the next command",
                    "Exit codes: 0 nothing is wrong; 1 something is; 2 wrong command line; 3 something only waits for a person;\n"
                    "4 it isn't known, because you may not read a part; 5 the API server can't be reached or rejected the request.");
  app->add_option("cluster", args->cluster, "Only this Cluster; absent: all namespaces, unless -n names one");
  app->add_flag("-A,--all-namespaces")->description("All namespaces are shown anyway");
  app->add_option("-o,--output", args->output, "json; absent: for people")->check(CLI::IsMember({"json"}));
  tools.on_parsed(app, [args, tools]() -> std::variant<Args, int> {
    if (!args->cluster.contains('/')) return Args{{}, *args};
    const auto target = parse_target({args->cluster}, {"Cluster"});
    if (!target) return tools.wrong("name a Cluster, or nothing; for other objects there is describe");
    return Args{{}, StatusArgs{target->name, args->output}};
  });
}

void add_logs_command(CLI::App& root, const CommandTools& tools) {
  const auto args = std::make_shared<LogsArgs>();
  const auto timeout = std::make_shared<std::string>("30s");
  auto* app = tools.command(root, "logs", "The last lines of a unit or of the kernel on a server, through its agent", codes_of_request);
  app->add_option("server", args->server, "The name of its Host, Machine or Node");
  auto* unit = app->add_option("-u,--unit", args->unit, "A unit of systemd, such as kubelet; default: endstate-agent");
  auto* kernel = app->add_flag("-k,--kernel")->description("The kernel's lines")->excludes(unit);
  app->add_option("--tail", args->lines, "How many lines")
      ->check(CLI::Range(std::int64_t{1}, v1alpha1::logs::most_lines))
      ->capture_default_str();
  app->add_option("--timeout", *timeout, "Longest wait for the answer")->capture_default_str();
  tools.on_parsed(app, [args, timeout, kernel, tools]() -> std::variant<Args, int> {
    if (args->server.empty()) return tools.wrong("name a server, as in: logs HOST --unit kubelet");
    constexpr std::size_t longest_unit = 255;
    const auto is_of_unit = [](unsigned char c) {
      return std::isalnum(c) != 0 || std::string_view(":-_.@\\").contains(static_cast<char>(c));
    };
    if (args->unit.size() > longest_unit || !std::ranges::all_of(args->unit, is_of_unit))
      return tools.wrong("--unit: give the name of one unit, such as containerd");
    const auto limit = tools.seconds(*timeout);
    if (!limit || limit->count() == 0) return tools.wrong("--timeout: give a time like 30s or 2m");
    const auto unit_name = kernel->count() > 0 ? "" : args->unit.empty() ? "endstate-agent" : args->unit;
    if (const auto why = read_server_names({&args->server, 1}); !why.empty()) return tools.wrong(why);
    return Args{{}, LogsArgs{args->server, unit_name, args->lines, *limit}};
  });
}

void add_reboot_command(CLI::App& root, const CommandTools& tools) {
  const auto args = std::make_shared<RebootArgs>();
  const auto timeout = std::make_shared<std::string>("0s");
  auto* app = tools.command(root, "reboot", "Drains and reboots servers, within the budgets", codes_of_request);
  app->add_option("servers", args->servers, "Names of Hosts, Machines or Nodes");
  app->add_option("--rack", args->rack, "All servers of RACK, or of IDC/RACK");
  app->add_option("--pool", args->pool, "All servers of CLUSTER/POOL, or of the MachineSet of that name");
  app->add_flag("--wait,!--no-wait", args->wait, "Waits until they are back; --wait=false: only stores the requests");
  app->add_option("--timeout", *timeout, "Longest wait for that; 0s: no limit")->capture_default_str();
  tools.add_dry_run(*app);
  tools.on_parsed(app, [args, timeout, tools]() -> std::variant<Args, int> {
    if (args->servers.empty() == (args->rack.empty() && args->pool.empty())) return tools.wrong("name servers, or give --rack or --pool");
    const auto limit = tools.seconds(*timeout);
    if (!limit) return tools.wrong("--timeout: give a time like 90s, 10m or 1h");
    if (const auto why = read_server_names(args->servers); !why.empty()) return tools.wrong(why);
    args->timeout = *limit;
    return Args{{}, *args};
  });
}

}  // namespace

void add_on_call_commands(CLI::App& root, const CommandTools& tools) {
  add_status_command(root, tools);
  add_logs_command(root, tools);
  add_reboot_command(root, tools);
}

}  // namespace endstate::kubectl
