// The flags of the commands catalog, create cluster, upgrade cluster and verify.
#include <CLI/CLI.hpp>
#include <memory>

#include "src/kubectl/args/args.hpp"
#include "src/kubectl/args/command_tools.hpp"

namespace endstate::kubectl {
namespace {

using MadeArgs = std::variant<Args, int>;

constexpr const char* codes_of_catalog =
    "Exit codes: 0 good; 1 a publisher, the mirror or the registry can't be reached, or lacks something, or a checksum is wrong;\n"
    "2 wrong command line or lock; 5 the API server can't be reached or rejected the request.";
constexpr const char* codes_of_create =
    "Exit codes: 0 the cluster works; 1 a check has failed and nothing was created, or the cluster is stalled or fails verify;\n"
    "2 wrong command line or lock; 4 not ready yet (--timeout); 5 an API server can't be reached or rejected the request.";
constexpr const char* codes_of_verify =
    "Exit codes: 0 no check has failed; 1 some have; 2 wrong command line; 5 an API server can't be reached or rejected the request.";
constexpr std::int64_t most_new_workers = 5000;  // the nodes that Kubernetes supports
constexpr std::int64_t most_expected_nodes = 10'000;

// The variables that CLI11 fills for one command.
template <class Command>
struct TypedFlags {
  Command args;
  std::vector<std::string> words;
  std::string dry_run = "none", output, timeout;

  Delivery delivery() const {
    if (!output.empty()) return Delivery::yaml;
    return dry_run == "none" ? Delivery::create : dry_run == "client" ? Delivery::dry_run_client : Delivery::dry_run_server;
  }
};

void add_address_flags(CLI::App& app, CatalogOptions& source) {
  app.add_option("--arch", source.archs, "The hosts' architecture; may be repeated; absent: those of the lock, else amd64")
      ->allow_extra_args(false)
      ->delimiter(',');
  app.add_option("--use", source.uses, "NAME=VERSION, like containerd=2.3.10, instead of the catalog's version; may be repeated")
      ->allow_extra_args(false)
      ->delimiter(',');
  app.add_option("--mirror", source.mirror,
                 "A server that has the file https://HOST/PATH at URL/HOST/PATH; absent: the stored one, or none");
  app.add_option("--registry", source.registry,
                 "HOST[:PORT][/PREFIX] that has the image ORIGIN/PATH at PATH; absent: the stored one, or none");
}

void add_download_flags(CLI::App& app, CatalogOptions& source, const char* about_lock) {
  add_address_flags(app, source);
  app.add_option("--lock", source.lock, about_lock);
  app.add_option("--ca-file", source.ca_file, "CAs of the mirror and the registry, in PEM; absent: $SSL_CERT_FILE, else the system's")
      ->check(CLI::ExistingFile);
}

constexpr const char* about_reading_a_lock = "A file from `catalog lock`; absent: the checksums and digests are read now";

template <class Command>
void add_creation_flags(CLI::App& app, TypedFlags<Command>& flags) {
  add_download_flags(app, flags.args.source, about_reading_a_lock);
  app.add_flag("--check", flags.args.source.check, "Compares the mirror and the registry with the lock; --check=false: trusts them");
  app.add_flag("--dry-run{client}", flags.dry_run, "client: only says what would be created; server: the API server checks it, too")
      ->check(CLI::IsMember({"none", "client", "server"}));
  app.add_option("-o,--output", flags.output, "yaml: prints the objects, and creates none")->check(CLI::IsMember({"yaml"}));
}

MadeArgs made_catalog_args(const TypedFlags<CatalogArgs>& flags, const CommandTools& tools) {
  auto args = flags.args;
  auto words = flags.words;
  args.delivery = flags.delivery();
  if (args.verb == CatalogVerb::export_) {
    if (words.empty() || words.front().empty()) return tools.wrong("name a folder, as in: catalog export DIR v1.34.3");
    args.folder = words.front();
    words.erase(words.begin());
  }
  if (!words.empty() && !args.source.version.empty()) return tools.wrong("give the version only once");
  if (!words.empty()) args.source.version = words.front();
  const bool reads_lock = args.verb == CatalogVerb::add || args.verb == CatalogVerb::export_;
  if (args.verb != CatalogVerb::list && args.source.version.empty() && (!reads_lock || args.source.lock.empty()))
    return tools.wrong(std::string("name a version of Kubernetes, like v1.34.3") + (args.folder.empty() ? "" : ", after the folder") +
                       (reads_lock ? ", or give --lock FILE" : ""));
  return Args{{}, std::move(args)};
}

void add_catalog_verb(CLI::App& parent, const CommandTools& tools, CatalogVerb verb, const char* name, const char* what) {
  const auto flags = std::make_shared<TypedFlags<CatalogArgs>>();
  flags->args.verb = verb;
  auto& source = flags->args.source;
  auto* app = tools.command(parent, name, what, codes_of_catalog);
  if (verb == CatalogVerb::export_)
    app->add_option("folder", flags->words, "The folder, and the version of Kubernetes unless --lock is given")->expected(0, 2);
  else if (verb != CatalogVerb::list)
    app->add_option("version", flags->words, "Of Kubernetes, like v1.34.3")->expected(0, 1);
  if (verb != CatalogVerb::list)
    app->add_option_function<std::string>(
           "--layout", [&source](const std::string& word) { source.layout = word == "kubeadm" ? Layout::kubeadm : Layout::endstate; },
           "kubeadm: only kubeadm and the kubelet, for adopted nodes; absent: endstate")
        ->check(CLI::IsMember({"endstate", "kubeadm"}));
  switch (verb) {
    case CatalogVerb::sources: add_address_flags(*app, source); break;
    case CatalogVerb::lock: add_download_flags(*app, source, "The file to write; absent: the standard output"); break;
    case CatalogVerb::add: add_creation_flags(*app, *flags); break;
    case CatalogVerb::export_:
      add_download_flags(*app, source, about_reading_a_lock);
      app->add_option("--kubernetes", source.version, "The version, if it doesn't follow the folder");
      app->add_flag("--dry-run{client}", flags->dry_run, "Only says what would be saved")->check(CLI::IsMember({"none", "client"}));
      break;
    case CatalogVerb::list:
      app->add_flag("-A,--all-namespaces")->description("Package versions have no namespace anyway");
      app->add_option("-l,--selector", flags->args.selector, "Only versions whose ClusterPackageVersion has these labels");
      app->add_option("-o,--output", flags->args.output, "json; absent: for people")->check(CLI::IsMember({"json"}));
      break;
  }
  tools.on_parsed(app, [flags, tools] { return made_catalog_args(*flags, tools); });
}

MadeArgs made_create_args(const TypedFlags<CreateClusterArgs>& flags, const CLI::App& app, const CommandTools& tools) {
  auto args = flags.args;
  if (flags.words.size() != 1) return tools.wrong("name the cluster, as in: create cluster NAME --kubernetes v1.34.3 --workers 2");
  args.name = flags.words.front();
  std::string missing;
  if (args.source.version.empty() && args.source.lock.empty()) missing += " --kubernetes VERSION";
  if (app.count("--workers") == 0) missing += " --workers N";
  if (!missing.empty()) return tools.wrong("add" + missing);
  const auto timeout = tools.seconds(flags.timeout);
  if (!timeout) return tools.wrong("--timeout: give a time like 90s, 10m or 1h");
  args.timeout = *timeout;
  args.delivery = flags.delivery();
  if (!args.kubeconfig_out.empty() && !args.wait) return tools.wrong("--kubeconfig-out needs the control plane: leave out --wait=false");
  return Args{{}, std::move(args)};
}

void add_create_cluster(CLI::App& parent, const CommandTools& tools) {
  const auto flags = std::make_shared<TypedFlags<CreateClusterArgs>>();
  flags->timeout = "20m";
  auto& args = flags->args;
  auto* app = tools.command(
      parent, "cluster", "Checks the meta cluster, creates a Hosted cluster with workers, waits for it, and verifies it", codes_of_create);
  app->add_option("name", flags->words, "The cluster's name")->expected(0, 1);
  app->add_option("--kubernetes", args.source.version, "The version, like v1.34.3");
  app->add_option("--workers", args.workers, "The number of Hosts that become nodes")->check(CLI::Range(std::int64_t{0}, most_new_workers));
  app->add_option("--expected-nodes", args.expected_nodes,
                  "The size that it will grow to, for its range of pods, control plane, DNS and network; absent: --workers")
      ->check(CLI::Range(std::int64_t{1}, most_expected_nodes));
  app->add_option("--expose", args.expose,
                  "The type of Service that leads to the control plane; absent: node ports after `bootstrap`, else LoadBalancer")
      ->transform(CLI::IsMember({"LoadBalancer", "NodePort"}, CLI::ignore_case));
  app->add_option("--endpoint", args.endpoint, "HOST[:PORT] of the control plane, best a DNS name; absent: the load balancer's address");
  app->add_option("--tunnel-port", args.tunnel_port, "The endpoint's port for the tunnel; absent: 8132, with NodePort the next port")
      ->check(CLI::Range(1, 65'535));
  app->add_option("--host-selector", args.host_selector, "Which Hosts, as for kubectl -l; also by endstate.dev/idc and endstate.dev/rack");
  app->add_option("--pod-cidr", args.pod_cidr, "The range of pods, with a /24 for each node; absent: a free one");
  app->add_option("--service-cidr", args.service_cidr, "The range of Services; absent: a free one");
  app->add_option("--storage-class", args.storage_class, "Of the volumes of etcd; absent: the meta cluster's default");
  app->add_option("--control-plane-replicas", args.control_plane_replicas, "Absent: 3, or 1 if the meta cluster has fewer nodes")
      ->check(CLI::IsMember({1, 3}));
  app->add_option("--etcd-replicas", args.etcd_replicas, "It can be raised later; absent: as the control plane's")
      ->check(CLI::IsMember({1, 3, 5}));
  app->add_flag("--encryption", args.encryption, "Encrypts Secrets in etcd; --encryption=false: doesn't");
  app->add_flag("--reuse-data", args.reuse_data, "Starts on the volumes and keys that a deleted Cluster of this name has left");
  app->add_flag("--audit", args.audit, "The API servers write an audit log to their standard output");
  app->add_option("--oidc-issuer", args.oidc_issuer, "The https URL of an issuer whose tokens the cluster accepts");
  app->add_option("--oidc-client-id", args.oidc_client_id, "The audience of these tokens");
  app->add_option("--oidc-ca", args.oidc_ca, "A file with the issuer's CA; absent: a public one");
  app->add_flag("--local-storage", args.local_storage, "Volume claims get a folder on their pod's node, by local-path");
  auto* balancer =
      app->add_option("--load-balancer", args.load_balancer, "FIRST-LAST: Services of type LoadBalancer get these addresses, by MetalLB");
  app->add_option("--load-balancer-chart", args.load_balancer_chart, "A copy of MetalLB's chart, as a file or a URL; absent: its makers'")
      ->needs(balancer);
  app->add_option("--addon", args.addons, "NAME=off leaves out an add-on; may be repeated")->allow_extra_args(false)->delimiter(',');
  app->add_option("--set", args.values, "ADDON.VALUE=TEXT sets a value of an add-on; may be repeated")->allow_extra_args(false);
  add_creation_flags(*app, *flags);
  app->add_option("--timeout", flags->timeout, "Longest wait for the cluster; 0s: no limit")->capture_default_str();
  app->add_flag("--wait", args.wait, "Waits until the cluster is ready; --wait=false: only creates the objects");
  app->add_flag("--verify", args.verify, "Ends with `verify`; --verify=false: doesn't");
  app->add_option("--kubeconfig-out", args.kubeconfig_out, "A file for the new cluster's kubeconfig, which only you can read");
  tools.on_parsed(app, [flags, app, tools] { return made_create_args(*flags, *app, tools); });
}

void add_upgrade_cluster(CLI::App& parent, const CommandTools& tools) {
  const auto flags = std::make_shared<TypedFlags<UpgradeArgs>>();
  flags->timeout = "0s";
  auto* app = tools.command(parent, "cluster", "Takes a cluster to a version of the catalog: its control plane, and then its workers",
                            "Exit codes: 0 it has the version; 1 refused, or the upgrade has failed; 2 wrong command line or lock;\n"
                            "4 not over yet (--timeout); 5 the API server can't be reached or rejected the request.");
  app->add_option("name", flags->words, "The cluster's name")->expected(0, 1);
  app->add_option("--kubernetes", flags->args.source.version, "The version, like v1.34.3");
  add_download_flags(*app, flags->args.source, about_reading_a_lock);
  app->add_flag("--check", flags->args.source.check, "Compares the mirror and the registry with the lock; --check=false: trusts them");
  app->add_flag("--dry-run{client}", flags->dry_run, "Only says what would be changed")->check(CLI::IsMember({"none", "client"}));
  tools.add_dry_run(*app);
  app->add_flag("--rehearse", flags->args.only_rehearses, "Only tries the version on a copy of the cluster's newest backup");
  app->add_flag("--wait,!--no-wait", flags->args.wait,
                "Follows the upgrade to its end; without this, endstate carries it out all the same");
  app->add_option("--timeout", flags->timeout, "Longest wait for that; 0s: no limit")->capture_default_str();
  tools.on_parsed(app, [flags, tools]() -> MadeArgs {
    auto args = flags->args;
    if (flags->words.size() != 1 || (args.source.version.empty() && args.source.lock.empty()))
      return tools.wrong("name the cluster and the version, as in: upgrade cluster NAME --kubernetes v1.34.3");
    args.cluster = flags->words.front();
    const auto timeout = tools.seconds(flags->timeout);
    if (!timeout) return tools.wrong("--timeout: give a time like 90s, 10m or 1h");
    args.timeout = *timeout;
    args.delivery = flags->delivery();
    return Args{{}, std::move(args)};
  });
}

void add_verify_command(CLI::App& root, const CommandTools& tools) {
  const auto flags = std::make_shared<TypedFlags<VerifyArgs>>();
  flags->timeout = "3m";
  auto* app = tools.command(root, "verify", "Proves with pods that a cluster works, and names what doesn't", codes_of_verify);
  app->add_option("target", flags->words, "NAME, or cluster/NAME")->expected(0, 2);
  app->add_option("--from-kubeconfig", flags->args.from_kubeconfig,
                  "An administrator's, for a cluster of which only the workers are adopted");
  app->add_option("--image", flags->args.image, "Kubernetes' test image agnhost; absent: that of the cluster's package version");
  app->add_option("--timeout", flags->timeout, "What doesn't work after this time has failed")->capture_default_str();
  app->add_option("-o,--output", flags->args.output, "json; absent: for people")->check(CLI::IsMember({"json"}));
  tools.on_parsed(app, [flags, tools]() -> MadeArgs {
    auto args = flags->args;
    auto words = flags->words;
    if (words.size() == 1 && words[0].find('/') == std::string::npos) words.insert(words.begin(), "cluster");
    const auto target = parse_target(words, {"Cluster"});
    if (!target) return tools.wrong("name a cluster, like hz-a" + kind_hint(words, {"Cluster"}));
    args.cluster = target->name;
    const auto timeout = tools.seconds(flags->timeout);
    if (!timeout || timeout->count() == 0) return tools.wrong("--timeout: give a time like 90s or 5m");
    args.timeout = *timeout;
    return Args{{}, std::move(args)};
  });
}

}  // namespace

void add_cluster_commands(CLI::App& root, const CommandTools& tools) {
  auto* catalog = root.add_subcommand("catalog", "Makes package versions for a version of Kubernetes")->require_subcommand(1);
  add_catalog_verb(*catalog, tools, CatalogVerb::add, "add", "Creates the packages for a version of Kubernetes");
  add_catalog_verb(*catalog, tools, CatalogVerb::list, "list", "Lists the versions of Kubernetes that were added");
  add_catalog_verb(*catalog, tools, CatalogVerb::sources, "sources",
                   "Prints the addresses of a version's files and images; needs no network");
  add_catalog_verb(*catalog, tools, CatalogVerb::lock, "lock", "Reads the checksums and digests of a version from its publishers");
  add_catalog_verb(*catalog, tools, CatalogVerb::export_, "export",
                   "Saves the files of a version for a mirror, and prints the commands that copy its images");
  add_create_cluster(*root.add_subcommand("create", "Creates the objects of a new cluster")->require_subcommand(1), tools);
  add_upgrade_cluster(*root.add_subcommand("upgrade", "Takes a cluster to another version of Kubernetes")->require_subcommand(1), tools);
  add_verify_command(root, tools);
}

}  // namespace endstate::kubectl
