// The flags of the commands export cluster and delete cluster.
#include <CLI/CLI.hpp>

#include "src/kubectl/args/args.hpp"
#include "src/kubectl/args/command_tools.hpp"

namespace endstate::kubectl {

void add_export_command(CLI::App& root, const CommandTools& tools) {
  const auto args = std::make_shared<ExportArgs>();
  auto* parent = root.add_subcommand("export", "Prints the manifest of a running cluster")->require_subcommand(1);
  auto* app = tools.command(*parent, "cluster", "Prints a Cluster in its short form; applying that touches no machine",
                            "Exit codes: 0 it is printed; 1 it has no such form now, with the reason; 2 wrong command line;\n"
                            "5 the API server can't be reached or rejected the request.");
  app->add_option("name", args->cluster, "The cluster's name");
  tools.on_parsed(app, [args, tools]() -> std::variant<Args, int> {
    if (args->cluster.empty()) return tools.wrong("name the cluster, as in: export cluster NAME");
    return Args{{}, *args};
  });
}

void add_delete_command(CLI::App& root, const CommandTools& tools) {
  const auto args = std::make_shared<DeleteArgs>();
  const auto timeout = std::make_shared<std::string>("0s"), dry_run = std::make_shared<std::string>("none");
  auto* parent = root.add_subcommand("delete", "Deletes a cluster with its machines")->require_subcommand(1);
  auto* app = tools.command(*parent, "cluster", "Lists what goes and what stays, asks, deletes the cluster and wipes its hosts",
                            "Exit codes: 0 it is gone; 1 refused, not confirmed, or stalled; 2 wrong command line;\n"
                            "4 not over yet (--timeout); 5 the API server can't be reached or rejected the request.");
  app->add_option("name", args->cluster, "The cluster's name");
  app->add_flag("--yes", args->confirmed, "Doesn't ask");
  app->add_flag("--dry-run{client}", *dry_run, "Only lists what goes and what stays")->check(CLI::IsMember({"none", "client"}));
  app->add_flag("--wait,!--no-wait", args->wait, "Follows the deletion to its end; without this, endstate carries it out all the same");
  app->add_option("--timeout", *timeout, "Longest wait for that; 0s: no limit")->capture_default_str();
  tools.on_parsed(app, [args, timeout, dry_run, tools]() -> std::variant<Args, int> {
    if (args->cluster.empty()) return tools.wrong("name the cluster, as in: delete cluster NAME");
    const auto limit = tools.seconds(*timeout);
    if (!limit) return tools.wrong("--timeout: give a time like 90s, 10m or 1h");
    args->timeout = *limit;
    args->dry_run = *dry_run != "none";
    return Args{{}, *args};
  });
}

}  // namespace endstate::kubectl
