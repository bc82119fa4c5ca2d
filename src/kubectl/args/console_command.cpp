// The flags of the command console.
#include <CLI/CLI.hpp>
#include <memory>

#include "src/kubectl/args/args.hpp"
#include "src/kubectl/args/command_tools.hpp"

namespace endstate::kubectl {

void add_console_command(CLI::App& root, const CommandTools& tools) {
  const auto args = std::make_shared<ConsoleArgs>();
  auto* app =
      tools.command(root, "console", "Serves a web page that shows what is wrong, what is changing, and what holds it; ends with Ctrl-C",
                    "Exit codes: 0 it was stopped; 1 it can't listen; 2 wrong command line;\n"
                    "5 the API server can't be reached or rejected the request.");
  app->add_flag("-A,--all-namespaces")->description("All namespaces that you may read are shown anyway, unless -n names one");
  app->add_option("--port", args->port, "0: any free one")->check(CLI::Range(0, 65535))->capture_default_str();
  app->add_option("--address", args->address, "Where it listens; *: everywhere. Any other than loopback needs --team")
      ->capture_default_str();
  app->add_flag("--team", args->for_team, "Each viewer brings a bearer token, and has only its rights. Put a proxy with TLS before it");
  app->add_option("--max-streams", args->max_streams, "Tabs that are told of changes at once; further ones ask every few seconds")
      ->check(CLI::Range(0, 2000))
      ->capture_default_str();
  app->add_option("--max-streams-per-user", args->max_streams_per_user, "The same for one user")
      ->check(CLI::Range(0, 2000))
      ->capture_default_str();
  tools.on_parsed(app, [args, tools]() -> std::variant<Args, int> {
    if (args->address == "localhost") args->address = "127.0.0.1";
    if (!args->for_team && args->address != "127.0.0.1" && args->address != "::1")
      return tools.wrong("--address: without --team the console has your own rights, so it listens only on 127.0.0.1 or ::1");
    return Args{{}, *args};
  });
}

}  // namespace endstate::kubectl
