// The flags of the commands adopt, bootstrap and reset.
#include <CLI/CLI.hpp>
#include <memory>

#include "reconcile/json/bounds.hpp"
#include "src/kubectl/args/args.hpp"
#include "src/kubectl/args/command_tools.hpp"

namespace endstate::kubectl {
namespace {

constexpr const char* codes_of_ground =
    "Exit codes: 0 done; 1 a check has failed and nothing was changed, or a host has failed; 2 wrong command line or file;\n"
    "4 not over yet (--timeout); 5 an API server can't be reached or rejected the request. After 1, 4 and 5 it can be run again.";

template <class Command>
struct GroundFlags {
  Command args;
  std::vector<std::string> words;
  std::string dry_run = "none", timeout = "30m";

  void add_to(CLI::App& app) {
    add_ssh_options(app, args.setup);
    app.add_option("--ignore-preflight-errors", args.ignored_checks,
                   "kubeadm's checks that don't stop its work on these hosts, with commas");
    app.add_flag("--dry-run{client}", dry_run, "Only checks, and says what would be done")->check(CLI::IsMember({"none", "client"}));
    app.add_option("--timeout", timeout, "Longest wait for the Machines; 0s: no limit")->capture_default_str();
  }
  // Returns what is wrong, or "".
  std::string finish(const CLI::App& app, const CommandTools& tools) {
    args.dry_run = dry_run != "none";
    const auto seconds = tools.seconds(timeout);
    if (!seconds) return "--timeout: give a time like 90s, 10m or 1h";
    args.timeout = *seconds;
    if (!reconcile::matches_pattern("^[-A-Za-z0-9_.,]*$", args.ignored_checks))
      return "--ignore-preflight-errors: give kubeadm's names with commas, like NumCPU,Mem";
    return finish_ssh_options(app, args.setup);
  }
};

std::string adopt_problem(const AdoptArgs& args) {
  if (!reconcile::matches_pattern("^[a-z]([-a-z0-9]{0,33}[a-z0-9])?$", args.cluster))
    return "name the cluster with at most 35 letters in lower case, digits and '-', as in: adopt prod --from-kubeconfig admin.conf";
  if (args.undo && (args.control_plane || !args.node_selector.empty())) return "--undo takes names of nodes, or none for all";
  if (!args.undo && !args.nodes.empty()) return "name one cluster; --selector chooses its nodes";
  if (!args.undo && args.from_kubeconfig.empty()) return "add --from-kubeconfig FILE, a kubeconfig of the cluster's administrator";
  if (!args.meta_server.empty() && !args.meta_server.starts_with("https://"))
    return "--meta-server: give an address that starts with https://";
  return {};
}

void add_adopt_command(CLI::App& root, const CommandTools& tools) {
  const auto flags = std::make_shared<GroundFlags<AdoptArgs>>();
  auto& args = flags->args;
  auto* app = tools.command(root, "adopt", "Takes over the nodes of a running kubeadm cluster, and restarts nothing", codes_of_ground);
  app->add_option("name", flags->words, "The name that the cluster gets; with --undo, also nodes");
  app->add_option("--from-kubeconfig", args.from_kubeconfig, "A kubeconfig of its administrator; it isn't stored")
      ->check(CLI::ExistingFile);
  app->add_option("--from-context", args.from_context, "The context in that file; absent: the current one");
  app->add_flag("--ssh")->description("Nodes are reached with your own ssh, also without this flag");
  app->add_option("-l,--selector", args.node_selector, "Only the workers whose Nodes have these labels");
  app->add_flag("--control-plane", args.control_plane, "Also the nodes of the control plane");
  app->add_option("--patches", args.patches, "The folder of patches that you give to kubeadm")->check(CLI::ExistingDirectory);
  app->add_option("--meta-server", args.meta_server, "The meta cluster's API server as hosts reach it; absent: as in the kubeconfig");
  app->add_flag("--undo", args.undo, "Gives the named nodes back, or all; they go on running");
  flags->add_to(*app);
  tools.add_dry_run(*app);
  tools.on_parsed(app, [flags, app, tools]() -> std::variant<Args, int> {
    auto& made = flags->args;
    if (!flags->words.empty()) {
      made.cluster = flags->words.front();
      made.nodes.assign(flags->words.begin() + 1, flags->words.end());
    }
    auto problem = adopt_problem(made);
    if (problem.empty()) problem = flags->finish(*app, tools);
    if (!problem.empty()) return tools.wrong(problem);
    return Args{{}, made};
  });
}

std::string bootstrap_problem(const BootstrapArgs& args) {
  if (args.inventory.empty() || args.members.empty() || args.source.version.empty())
    return "name the hosts and the version, as in: bootstrap hosts.csv --meta m1,m2,m3 --address 10.0.0.10 --kubernetes v1.34.3";
  if (args.members.size() != 1 && args.members.size() != 3)
    return "--meta: give one host or three, not " + std::to_string(args.members.size()) +
           "; with an even number, etcd survives no more losses than with one less. --spare keeps others ready";
  if (args.address.empty() && args.members.size() + args.spares.size() > 1)
    return "add --address: a free address in the subnet of the hosts, which one of them holds at a time";
  return {};
}

void add_bootstrap_command(CLI::App& root, const CommandTools& tools) {
  const auto flags = std::make_shared<GroundFlags<BootstrapArgs>>();
  auto& args = flags->args;
  auto* app = tools.command(root, "bootstrap", "Makes the meta cluster from bare servers, and enrols all others", codes_of_ground);
  app->add_option("file", args.inventory, "The servers, as for `hosts import`");
  add_group_option(*app, args.groups);
  app->add_option("-f,--values", args.value_files, "A file with values of endstate's chart, as for Helm; earlier values stay")
      ->allow_extra_args(false);
  app->add_option("--set", args.value_sets, "KEY=VALUE, as for Helm; may be repeated")->allow_extra_args(false);
  app->add_option("--meta", args.members, "The one or three hosts of the meta cluster")->allow_extra_args(false)->delimiter(',');
  app->add_option("--spare", args.spares, "Hosts that are kept to replace them")->allow_extra_args(false)->delimiter(',');
  app->add_option("--address", args.address, "A free IPv4 address in their subnet, for all control planes; with one host, absent: its own");
  app->add_option("--kubernetes", args.source.version, "The meta cluster's version, like v1.34.3");
  app->add_option("--registry", args.source.registry,
                  "HOST[:PORT][/PREFIX] that has the image ORIGIN/PATH at PATH; absent: the publishers");
  app->add_option("--ca-file", args.source.ca_file, "CAs of the mirror and the registry, in PEM")->check(CLI::ExistingFile);
  app->add_option("--image", args.image, "endstate's image as a file; absent: the one that is installed with this plugin")
      ->check(CLI::ExistingFile);
  app->add_option("--kubeadm-config", args.kubeadm_config, "Documents as for kubeadm init, which are merged into endstate's own")
      ->check(CLI::ExistingFile);
  app->add_option("--pod-cidr", args.pod_cidr, "The range of the meta cluster's pods; absent: a free one");
  app->add_option("--service-cidr", args.service_cidr, "The range of its Services; absent: a free one");
  app->add_option("--kubeconfig-out", args.kubeconfig_out, "Absent: where kubectl reads it, or meta.kubeconfig if that file is another's");
  flags->add_to(*app);
  tools.add_dry_run(*app);
  tools.on_parsed(app, [flags, app, tools]() -> std::variant<Args, int> {
    auto problem = bootstrap_problem(flags->args);
    if (problem.empty()) problem = flags->finish(*app, tools);
    if (!problem.empty()) return tools.wrong(problem);
    flags->args.source.mirror = flags->args.setup.mirror;
    return Args{{}, flags->args};
  });
}

void add_reset_command(CLI::App& root, const CommandTools& tools) {
  const auto args = std::make_shared<ResetArgs>();
  const auto dry_run = std::make_shared<std::string>("none");
  auto* app = tools.command(root, "reset", "Undoes a bootstrap or an enrolment, and destroys what that has made",
                            "Exit codes: 0 done; 1 it is refused or not confirmed, a host has failed, or an uninstall hook was skipped;\n"
                            "2 wrong command line or file; 5 the API server rejected a request. After 1 and 5 it can be run again.");
  app->add_option("file", args->inventory, "The servers, as for `bootstrap`");
  app->add_option("hosts", args->hosts, "Names of some of them; absent: all");
  add_group_option(*app, args->groups);
  app->add_flag("--yes", args->confirmed, "Doesn't ask");
  app->add_flag("--force", args->force, "Also if no meta cluster can say whether clusters depend on these servers");
  app->add_flag("--dry-run{client}", *dry_run, "Only checks, and says what would be destroyed")->check(CLI::IsMember({"none", "client"}));
  app->add_option("--agent", args->setup.agent, "The agent's bundle; absent: the one that is installed with this plugin");
  add_login_options(*app, args->setup);
  tools.on_parsed(app, [args, dry_run, app, tools]() -> std::variant<Args, int> {
    if (args->inventory.empty()) return tools.wrong("name the list of servers, as in: reset hosts.csv, or reset hosts.csv h4 h5");
    if (const auto problem = finish_ssh_options(*app, args->setup); !problem.empty()) return tools.wrong(problem);
    args->dry_run = *dry_run != "none";
    return Args{{}, *args};
  });
}

}  // namespace

void add_ground_commands(CLI::App& root, const CommandTools& tools) {
  add_adopt_command(root, tools);
  add_bootstrap_command(root, tools);
  add_reset_command(root, tools);
}

}  // namespace endstate::kubectl
