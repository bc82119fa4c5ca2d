// The flags of the commands backup and restore.
#include <CLI/CLI.hpp>

#include "src/kubectl/args/args.hpp"
#include "src/kubectl/args/command_tools.hpp"

namespace endstate::kubectl {
namespace {

constexpr const char* codes_of_backups =
    "Exit codes: 0 done; 1 it has failed, with the reason; 2 wrong command line; 4 not over yet (--timeout);\n"
    "5 the API server can't be reached or rejected the request.";

template <class Own>
struct TimedFlags {
  Own args{};
  std::string timeout = "30m", interval{};
};

// Adds --timeout, and `check`, which returns what is wrong with the other flags, or "".
template <class Own, class Check>
void finish_command(CLI::App* app, const std::shared_ptr<TimedFlags<Own>>& flags, const CommandTools& tools, bool waits, Check check) {
  if (waits) app->add_option("--timeout", flags->timeout, "Longest wait; the work goes on after it")->capture_default_str();
  if (waits) tools.add_dry_run(*app);
  tools.on_parsed(app, [flags, tools, check]() -> std::variant<Args, int> {
    auto args = flags->args;
    const auto timeout = tools.seconds(flags->timeout);
    if (!timeout) return tools.wrong("--timeout: give a time like 90s or 30m");
    args.timeout = *timeout;
    if (const std::string problem = check(args); !problem.empty()) return tools.wrong(problem);
    return Args{{}, std::move(args)};
  });
}

void add_bucket_flags(CLI::App& app, BucketArgs& args) {
  app.add_option("--endpoint", args.endpoint, "The URL of the S3 server; absent: Amazon S3");
  app.add_option("--region", args.region, "The bucket's region");
  app.add_option("--ca-file", args.ca_file, "CAs of that server, in PEM")->check(CLI::ExistingFile);
  app.add_option("--option", args.options, "NAME=VALUE of rclone's S3 backend, like force_path_style=false; may be repeated")
      ->allow_extra_args(false);
  app.add_option("--proxy", args.proxy, "http://HOST:PORT, by which endstate's Jobs reach the server; this machine uses HTTPS_PROXY");
}

void add_backup_setup(CLI::App& parent, const CommandTools& tools) {
  const auto flags = std::make_shared<TimedFlags<BackupArgs>>();
  flags->args = {.verb = BackupVerb::setup, .target = "default"};
  auto* app = tools.command(parent, "setup",
                            "Makes a key and a BackupTarget, and waits for the first drills. The credentials are those in "
                            "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY",
                            codes_of_backups);
  app->add_option("url", flags->args.bucket.url, "s3://BUCKET/PREFIX");
  add_bucket_flags(*app, flags->args.bucket);
  app->add_option("--key", flags->args.key_file, "The file with the private key; it is made if it doesn't exist");
  app->add_option("--target", flags->args.target, "The BackupTarget's name")->capture_default_str();
  app->add_option("--interval", flags->interval, "The time between two backups of a cluster; absent: 1h");
  finish_command(app, flags, tools, true, [flags, tools](BackupArgs& args) -> std::string {
    if (args.bucket.url.empty() || args.key_file.empty()) return "name a bucket and a key file: backup setup s3://BUCKET/PREFIX --key FILE";
    if (!flags->interval.empty()) args.interval = tools.seconds(flags->interval);
    return !flags->interval.empty() && !args.interval ? "--interval: give a time like 30m or 6h" : "";
  });
}

void add_backup_verb(CLI::App& parent, const CommandTools& tools, BackupVerb verb, const char* name, const char* what) {
  const auto flags = std::make_shared<TimedFlags<BackupArgs>>();
  flags->args.verb = verb;
  auto* app = tools.command(parent, name, what, codes_of_backups);
  app->add_option("name", flags->args.cluster, "A Cluster; absent: all, and endstate's own state");
  app->add_option("--target", flags->args.target, "The BackupTarget; absent: the only one");
  if (verb == BackupVerb::now) app->add_flag("--drill", flags->args.drill, "Proves the new backups in a drill, too");
  if (verb == BackupVerb::list)
    app->add_option("-o,--output", flags->args.output, "json; absent: for people")->check(CLI::IsMember({"json"}));
  if (verb == BackupVerb::verify) app->add_option("--key", flags->args.key_file, "The file with the private key")->check(CLI::ExistingFile);
  finish_command(app, flags, tools, verb == BackupVerb::now, [](BackupArgs& args) {
    if (args.cluster.starts_with("cluster/")) args.cluster.erase(0, 8);
    return args.verb == BackupVerb::verify && args.key_file.empty() ? "give the private key: --key FILE" : "";
  });
}

void add_backup_open(CLI::App& parent, const CommandTools& tools) {
  const auto flags = std::make_shared<TimedFlags<BackupArgs>>();
  flags->args.verb = BackupVerb::open;
  flags->timeout = "10m";
  flags->interval = "1h";
  auto* app = tools.command(parent, "open", "Writes a kubeconfig for a read-only copy of a cluster as it was", codes_of_backups);
  app->add_option("name", flags->args.cluster, "The Cluster");
  app->add_option("--at", flags->args.at, "The newest backup up to this time: 09:00, '2026-01-31 09:00', RFC 3339, or a backup's name");
  app->add_option("--for", flags->interval, "How long the copy runs")->capture_default_str();
  app->add_option("--output", flags->args.output, "The file for the kubeconfig; absent: NAME-BACKUP.kubeconfig");
  app->add_option("--target", flags->args.target, "The BackupTarget; absent: the only one");
  app->add_option("--timeout", flags->timeout, "Longest wait for the copy")->capture_default_str();
  finish_command(app, flags, tools, false, [flags, tools](BackupArgs& args) {
    if (args.cluster.starts_with("cluster/")) args.cluster.erase(0, 8);
    args.lasts = tools.seconds(flags->interval).value_or(std::chrono::seconds(0));
    if (args.lasts.count() < 1 || args.lasts > std::chrono::hours(24)) return "--for: give a time like 30m, and at most 24h";
    return args.cluster.empty() ? "name a cluster: backup open NAME" : "";
  });
}

void add_backup_close(CLI::App& parent, const CommandTools& tools) {
  const auto flags = std::make_shared<TimedFlags<BackupArgs>>();
  flags->args.verb = BackupVerb::close;
  auto* app = tools.command(parent, "close", "Ends the copies of a cluster that `backup open` has started", codes_of_backups);
  app->add_option("name", flags->args.cluster, "The Cluster");
  tools.add_dry_run(*app);
  finish_command(app, flags, tools, false, [](BackupArgs& args) {
    if (args.cluster.starts_with("cluster/")) args.cluster.erase(0, 8);
    return args.cluster.empty() ? "name a cluster: backup close NAME" : "";
  });
}

void add_backup_step(CLI::App& parent, const CommandTools& tools) {
  const auto args = std::make_shared<BackupStepArgs>();
  auto* app = tools.command(parent, "step", "What endstate's own Jobs run; not for people", codes_of_backups);
  app->add_option("step", args->step, "Which step");
  for (auto [flag, value] : {std::pair("--target", &args->target),
                             {"--subject", &args->subject},
                             {"--backup", &args->backup},
                             {"--proven", &args->proven},
                             {"--id", &args->id},
                             {"--url", &args->url},
                             {"--image", &args->image},
                             {"--kubernetes", &args->kubernetes},
                             {"--package", &args->package},
                             {"--reader-ca", &args->reader_ca}})
    app->add_option(flag, *value, "Set by the operator");
  app->add_option("--pull-secret", args->pull_secrets, "Set by the operator")->allow_extra_args(false);
  app->add_option("--seconds", args->seconds, "Set by the operator");
  tools.on_parsed(app, [args]() -> std::variant<Args, int> { return Args{{}, *args}; });
}

void add_restore_cluster(CLI::App& parent, const CommandTools& tools) {
  const auto flags = std::make_shared<TimedFlags<RestoreClusterArgs>>();
  auto* app = tools.command(parent, "cluster", "Takes a cluster's etcd back to a backup or a snapshot", codes_of_backups);
  app->add_option("name", flags->args.cluster, "The Cluster");
  app->add_option("--backup", flags->args.backup, "A name that `backup list` shows");
  app->add_option("--snapshot", flags->args.snapshot, "Or one of the Cluster's own snapshots, like snapshot-0");
  app->add_option("--target", flags->args.target, "The BackupTarget; absent: the only one");
  app->add_flag("-y,--yes", flags->args.confirmed, "Doesn't ask first; without a terminal it is required");
  auto* ssh = app->add_flag("--ssh", flags->args.by_ssh, "For a control plane on machines, whose members are reached with your own ssh");
  ssh->excludes("--snapshot");
  app->add_flag("--take-back-changes", flags->args.takes_back_changes, "Restores the meta cluster although it has changed others since")
      ->needs(ssh);
  auto* onto = app->add_option("--onto", flags->args.onto, "If all members are lost: the address of an empty server that becomes the first")
                   ->needs(ssh)
                   ->check(CLI::ValidIPV4);
  app->add_option("--meta-server", flags->args.meta_server, "The meta cluster's API server as it reaches it; absent: as in the kubeconfig")
      ->needs(onto);
  add_ssh_options(*app, flags->args.ssh);
  for (const char* name : {"--ssh-user", "--ssh-option"}) app->get_option(name)->needs(ssh);
  finish_command(app, flags, tools, true, [app](RestoreClusterArgs& args) -> std::string {
    if (args.cluster.empty() || args.backup.empty() == args.snapshot.empty())
      return "name a cluster and one source: restore cluster NAME --backup NAME, or --snapshot NAME";
    return args.by_ssh ? finish_ssh_options(*app, args.ssh) : "";
  });
}

void add_restore_keys(CLI::App& parent, const CommandTools& tools) {
  const auto flags = std::make_shared<TimedFlags<RestoreClusterArgs>>();
  flags->args.only_keys = true;
  auto* app =
      tools.command(parent, "keys", "Brings back the Secrets with a cluster's keys that were deleted, and nothing else", codes_of_backups);
  app->add_option("name", flags->args.cluster, "The Cluster");
  app->add_option("--backup", flags->args.backup, "A name that `backup list` shows; absent: the newest");
  app->add_option("--target", flags->args.target, "The BackupTarget; absent: the only one");
  tools.add_dry_run(*app);
  finish_command(app, flags, tools, false,
                 [](const RestoreClusterArgs& args) { return args.cluster.empty() ? "name a cluster: restore keys NAME" : ""; });
}

void add_restore(CLI::App& root, const CommandTools& tools) {
  const auto flags = std::make_shared<TimedFlags<RestoreMetaArgs>>();
  auto* app = tools.command(root, "restore",
                            "Rebuilds endstate's objects and all Hosted clusters in an empty meta cluster. The credentials are those in "
                            "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY",
                            codes_of_backups);
  add_restore_cluster(*app, tools);  // first, because the first command that was parsed counts
  add_restore_keys(*app, tools);
  auto& args = flags->args;
  app->add_option("--from", args.bucket.url, "s3://BUCKET/PREFIX");
  add_bucket_flags(*app, args.bucket);
  app->add_option("--key", args.key_file, "The file with the private key; it stays on this machine")->check(CLI::ExistingFile);
  app->add_option("--state", args.state, "Which backup of the state; absent: the newest");
  app->add_flag("--old-meta-is-off", args.old_meta_is_off, "Says that the old meta cluster's operator can't run again");
  app->add_flag("--exercise", args.is_exercise, "Tries all of it on copies, writes to no bucket, reaches no host, and cleans up");
  app->add_option("--host-server", args.host_server, "This API server as hosts reach it, https://...; absent: the one in the kubeconfig");
  app->add_option("--host-tls-server-name", args.host_tls_server_name, "The name in its certificate, if that is another than the address");
  finish_command(app, flags, tools, true, [](const RestoreMetaArgs& given) {
    return given.bucket.url.empty() || given.key_file.empty()
               ? "give --from s3://BUCKET/PREFIX and --key FILE; for one cluster: restore cluster NAME --backup NAME"
               : "";
  });
}

}  // namespace

void add_backup_commands(CLI::App& root, const CommandTools& tools) {
  auto* parent = root.add_subcommand("backup", "Sets up, takes and checks backups in S3")->require_subcommand(1);
  add_backup_setup(*parent, tools);
  add_backup_verb(*parent, tools, BackupVerb::now, "now", "Takes backups now, and waits for them");
  add_backup_verb(*parent, tools, BackupVerb::list, "list", "Lists the backups in the bucket");
  add_backup_verb(*parent, tools, BackupVerb::verify, "verify", "Downloads the newest backups, and opens them with your private key");
  add_backup_open(*parent, tools);
  add_backup_close(*parent, tools);
  add_backup_step(*parent, tools);
  add_restore(root, tools);
}

}  // namespace endstate::kubectl
