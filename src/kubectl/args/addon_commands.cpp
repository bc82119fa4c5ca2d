// The flags of the command addon.
#include <CLI/CLI.hpp>

#include "controllers/model/addons.hpp"
#include "src/kubectl/args/args.hpp"
#include "src/kubectl/args/command_tools.hpp"

namespace endstate::kubectl {
namespace {

constexpr const char* codes_of_addon =
    "Exit codes: 0 done; 1 refused, or the version has failed; 2 wrong command line, chart, values or manifest;\n"
    "4 not over yet (--timeout); 5 the API server can't be reached or rejected the request.";

struct AddonFlags {
  AddonArgs args;
  std::string timeout = "30m";
};

std::string addon_problem(const AddonArgs& args) {
  const auto& source = args.source;
  if (args.confirms_deletion && (!args.wait || args.cluster.empty()))
    return "--confirm-deletion needs --cluster, and must wait until the operator has named the objects";
  if (args.verb != AddonVerb::add)
    return source.name.empty() || args.cluster.empty() ? "give a name and --cluster, as in: addon remove cert-manager --cluster prod" : "";
  if (source.name.empty()) return "name the add-on, as in: addon add cert-manager --chart oci://quay.io/jetstack/charts/cert-manager";
  if (!source.chart.empty() && !source.manifests.empty()) return "give either --chart or --manifests";
  if (source.chart.starts_with('-')) return "--chart: give a name, a URL or a path";
  if (!source.manifests.empty() && (!source.value_files.empty() || !source.value_sets.empty() || !source.repository.empty()))
    return "--values, --set and --repo are for a chart";
  if (source.name == addons::storage_addon && source.chart.empty() && source.manifests.empty() &&
      (!(source.repository + source.version + source.name_space).empty() || !source.value_files.empty() || !source.value_sets.empty()))
    return "endstate's own local-path takes no --values, --set, --repo, --version or --target-namespace";
  if (args.resets_values && args.cluster.empty()) return "--reset-values needs --cluster";
  return args.take_ownership && args.cluster.empty() ? "--take-ownership needs --cluster" : "";
}

void add_source_flags(CLI::App& app, AddonArgs& args) {
  auto& source = args.source;
  app.add_option("--chart", source.chart, "A chart as for Helm: oci://..., a URL, a folder, an archive, or a name in --repo");
  app.add_option("--repo", source.repository, "The URL of the chart's repository");
  app.add_option("--version", source.version, "The chart's version; absent: the newest of --chart. With --manifests: any text");
  app.add_option("-f,--values", source.value_files, "A file with values, as for Helm; may be repeated")->allow_extra_args(false);
  app.add_option("--set", source.value_sets, "KEY=VALUE, as for Helm; may be repeated")->allow_extra_args(false);
  app.add_option("--manifests", source.manifests, "A file or a folder with objects, in the place of a chart; may be repeated")
      ->allow_extra_args(false);
  app.add_option("--target-namespace", source.name_space, "Where the add-on runs; absent: for a chart its name, else default");
  app.add_option("--kubernetes", source.kubernetes, "The version with which this command checks the chart; absent: that of --cluster");
  app.add_option("--api-versions", source.api_versions, "Further APIs for that check, as for Helm")->allow_extra_args(false);
  app.add_flag("--skip-hooks", source.skip_hooks, "Helm runs none of the chart's hooks");
  app.add_flag("--reset-values", args.resets_values, "Drops the values that --cluster has for the chart");
  app.add_flag("--irreversible", source.is_irreversible, "If the version fails, it stays: its programs refuse a downgrade");
  app.add_option("--ca-file", source.ca_file, "CAs of the chart's server, in PEM")->check(CLI::ExistingFile);
  app.add_flag("--plain-http", source.plain_http, "The OCI registry has no TLS");
  app.add_option("--version-name", source.version_name, "The AddonVersion's name; absent: NAME-VERSION-HASH");
  app.add_option("--secrets-out", args.secrets_out, "With -o yaml: a file for the add-on's Secrets, which only you can read");
  app.add_option("--registry", source.registry, "For local-path and metallb: HOST[:PORT][/PREFIX] that has their images");
  app.add_option("--addresses", source.addresses, "For metallb: the addresses of Services, as FIRST-LAST or in CIDR notation");
}

void add_addon_verb(CLI::App& parent, const CommandTools& tools, AddonVerb verb, const char* name, const char* what) {
  const auto flags = std::make_shared<AddonFlags>();
  auto& args = flags->args;
  args.verb = verb;
  auto* app = tools.command(parent, name, what, codes_of_addon);
  app->add_option("name", args.source.name, verb == AddonVerb::set ? "The AddonVersion" : "The add-on's name");
  if (verb == AddonVerb::add) add_source_flags(*app, args);
  app->add_option("--cluster", args.cluster, verb == AddonVerb::add ? "A Cluster that gets the version at once" : "The Cluster");
  if (verb == AddonVerb::remove) {
    app->add_flag("--yes", args.confirmed, "Doesn't ask");
    app->add_flag("--orphan", args.orphans, "Deletes nothing: the objects and the Helm release stay, and are yours");
  } else {
    app->add_flag("--take-ownership", args.take_ownership, "Takes over the Helm release of that name, and objects that exist");
  }
  app->add_flag("--confirm-deletion", args.confirms_deletion, "Goes on although volume claims, or all pods of the add-on, are deleted");
  app->add_flag("--wait,!--no-wait", args.wait, "Waits for the cluster; --wait=false: only stores the request");
  app->add_option("--timeout", flags->timeout, "Longest wait for that; 0s: no limit")->capture_default_str();
  tools.add_dry_run(*app);
  tools.on_parsed(app, [flags, tools]() -> std::variant<Args, int> {
    if (const auto problem = addon_problem(flags->args); !problem.empty()) return tools.wrong(problem);
    const auto timeout = tools.seconds(flags->timeout);
    if (!timeout) return tools.wrong("--timeout: give a time like 90s, 10m or 1h");
    flags->args.timeout = *timeout;
    return Args{{}, flags->args};
  });
}

}  // namespace

void add_addon_commands(CLI::App& root, const CommandTools& tools) {
  auto* parent = root.add_subcommand("addon", "Makes versions of add-ons, and gives them to clusters")->require_subcommand(1);
  add_addon_verb(*parent, tools, AddonVerb::add, "add", "Makes an AddonVersion from a Helm chart or from manifests");
  add_addon_verb(*parent, tools, AddonVerb::set, "set", "Gives a cluster an AddonVersion, and waits until it works or has failed");
  add_addon_verb(*parent, tools, AddonVerb::remove, "remove", "Deletes the objects of an add-on from a cluster");
  auto* rights =
      tools.command(*parent, "rights", "Prints what a cluster that isn't Hosted needs before it can have add-ons", codes_of_read);
  tools.on_parsed(rights, []() -> std::variant<Args, int> { return Args{{}, AddonArgs{.verb = AddonVerb::rights}}; });
}

}  // namespace endstate::kubectl
