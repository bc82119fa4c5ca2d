// The flags of the command support.
#include <CLI/CLI.hpp>

#include "src/kubectl/args/args.hpp"
#include "src/kubectl/args/command_tools.hpp"

namespace endstate::kubectl {

void add_support_command(CLI::App& root, const CommandTools& tools) {
  const auto args = std::make_shared<SupportArgs>();
  const auto since = std::make_shared<std::string>("6h");
  auto* app = tools.command(root, "support", "Writes one archive with objects, events, logs and the journals of hosts, and with no secret",
                            "Exit codes: 0 it is whole; 1 it lacks what its file missing.txt names, or can't be written;\n"
                            "2 wrong command line.");
  app->add_option("hosts", args->hosts, "Hosts whose journals are read over ssh; an address, if the meta cluster is down");
  app->add_option("--output", args->output, "A new file that only you can read; absent: endstate-support-TIME.tar.gz");
  app->add_option("--since", *since, "How far logs and journals go back")->capture_default_str();
  add_login_options(*app, args->ssh);
  tools.on_parsed(app, [args, app, since, tools]() -> std::variant<Args, int> {
    if (const auto problem = finish_ssh_options(*app, args->ssh); !problem.empty()) return tools.wrong(problem);
    args->since = tools.seconds(*since).value_or(std::chrono::seconds(0));
    if (args->since.count() <= 0) return tools.wrong("--since: give a time like 30m or 24h");
    if (const auto why = read_server_names(args->hosts); !why.empty()) return tools.wrong(why);
    for (const auto& word : args->hosts) {
      const auto host = word.substr(word.find('/') + 1);
      if (host.empty() || host.starts_with('-') || host.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789-.") != std::string::npos)
        return tools.wrong("'" + host + "' is neither the name of a Host nor an address");
    }
    return Args{{}, *args};
  });
}

}  // namespace endstate::kubectl
