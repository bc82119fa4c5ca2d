// The flags of the command kubeconfig.
#include <CLI/CLI.hpp>
#include <memory>

#include "src/kubectl/args/args.hpp"
#include "src/kubectl/args/command_tools.hpp"

namespace endstate::kubectl {

void add_kubeconfig_command(CLI::App& root, const CommandTools& tools) {
  struct Given {
    KubeconfigArgs args;
    std::vector<std::string> target;
    std::string ttl;
  };
  const auto given = std::make_shared<Given>();
  auto* app = tools.command(root, "kubeconfig", "A kubeconfig of a cluster, with a new certificate that is valid for a day",
                            "Exit codes: 0 good; 1 there is none, with the reason; 2 wrong command line;\n"
                            "5 the API server can't be reached or rejected the request.");
  app->add_option("target", given->target, "NAME, or cluster/NAME")->expected(0, 2);
  const std::array of_certificate{
      app->add_option("--user", given->args.user, "The name in the certificate; absent: your name in the meta cluster"),
      app->add_option("--group", given->args.groups, "A group of it; may be repeated. Without this and --user: the administrators")
          ->allow_extra_args(false),
      app->add_option("--ttl", given->ttl, "How long it is valid, at most 8760h; absent: 24h")};
  app->add_flag("--oidc", given->args.oidc, "One for everybody instead: it has no credentials, and logs in with kubelogin");
  app->add_option("--oidc-scope", given->args.scopes, "The login also asks for this scope, like groups for Dex; may be repeated")
      ->allow_extra_args(false)
      ->delimiter(',')
      ->needs("--oidc");
  app->add_flag("--admin", given->args.admin, "The lasting one from the Cluster's Secret instead, which is the same for everybody")
      ->excludes("--oidc");
  for (auto* option : of_certificate) option->excludes("--oidc")->excludes("--admin");
  app->add_option("--output", given->args.output, "A file that only you can read (mode 0600); absent: the standard output");
  tools.on_parsed(app, [given, app, tools]() -> std::variant<Args, int> {
    auto [args, words, ttl] = *given;
    if (app->count("--ttl") > 0) args.ttl = tools.seconds(ttl).value_or(std::chrono::seconds(0));
    if (args.ttl.count() <= 0 || args.ttl > std::chrono::hours(8760)) return tools.wrong("--ttl: give a time like 30m or 8h, up to 8760h");
    if ((app->count("--user") > 0 && args.user.empty()) || std::ranges::count(args.groups, "") > 0)
      return tools.wrong("--user and --group need a name");
    if (words.size() == 1 && words[0].find('/') == std::string::npos) words.insert(words.begin(), "cluster");
    const auto target = parse_target(words, {"Cluster"});
    if (!target) return tools.wrong("name a cluster, like hz-a" + kind_hint(words, {"Cluster"}));
    args.target = *target;
    return Args{{}, std::move(args)};
  });
}

}  // namespace endstate::kubectl
