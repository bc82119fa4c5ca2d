// kubectl-endstate: the kubectl plugin (`kubectl endstate ...`). This file only connects the parts; their headers describe them.
#include <csignal>
#include <cstdlib>
#include <iostream>
#include <system_error>

#include "src/common/output.hpp"
#include "src/common/signals.hpp"
#include "src/console/run.hpp"
#include "src/kubectl/access/run.hpp"
#include "src/kubectl/addon/run.hpp"
#include "src/kubectl/addon/standard.hpp"
#include "src/kubectl/adopt/run.hpp"
#include "src/kubectl/args/args.hpp"
#include "src/kubectl/backup/open.hpp"
#include "src/kubectl/backup/run.hpp"
#include "src/kubectl/bootstrap/run.hpp"
#include "src/kubectl/catalog/run.hpp"
#include "src/kubectl/client/kubeconfig.hpp"
#include "src/kubectl/client/servers.hpp"
#include "src/kubectl/commands/run.hpp"
#include "src/kubectl/commands/run_top.hpp"
#include "src/kubectl/complete.hpp"
#include "src/kubectl/create/run.hpp"
#include "src/kubectl/delete/run.hpp"
#include "src/kubectl/enrolment/run_enrol.hpp"
#include "src/kubectl/export/run.hpp"
#include "src/kubectl/hosts/run.hpp"
#include "src/kubectl/jobs/run.hpp"
#include "src/kubectl/maintenance/run.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/release/run.hpp"
#include "src/kubectl/repair/run.hpp"
#include "src/kubectl/reset/run.hpp"
#include "src/kubectl/restore/run.hpp"
#include "src/kubectl/rollout/run.hpp"
#include "src/kubectl/servers/run.hpp"
#include "src/kubectl/settings/run.hpp"
#include "src/kubectl/support/run.hpp"
#include "src/kubectl/upgrade/run.hpp"
#include "src/kubectl/verify/run.hpp"

namespace endstate::kubectl {
namespace {

int run_in_session(const Session& session, Args args, const reconcile::Credentials& credentials, Interruption& interruption) {
  if (const auto named = use_own_names(session, args); !named) return session.fail(named.error());
  if (const auto* status = std::get_if<StatusArgs>(&args.command)) return run_status(session, *status, args.common.name_space.empty());
  if (const auto* logs = std::get_if<LogsArgs>(&args.command)) return run_logs(session, *logs);
  if (const auto* reboot = std::get_if<RebootArgs>(&args.command)) return run_reboot(session, *reboot);
  if (const auto* rollout = std::get_if<RolloutArgs>(&args.command)) return run_rollout(session, *rollout);
  if (const auto* release = std::get_if<ReleaseArgs>(&args.command)) return run_release(session.in(""), *release);
  if (const auto* fleet = std::get_if<FleetArgs>(&args.command)) return run_fleet(session, *fleet, args.common.name_space.empty());
  if (const auto* create = std::get_if<CreateClusterArgs>(&args.command))
    return run_create_cluster(session, *create,
                              {addons_for_creation, [&](const auto& kubeconfig) { return run_kubeconfig(session, kubeconfig); },
                               [&](const auto& verify) { return run_verify(session, verify, interruption); }});
  if (const auto* upgrade = std::get_if<UpgradeArgs>(&args.command)) return run_upgrade_cluster(session, *upgrade);
  if (const auto* diff = std::get_if<DiffArgs>(&args.command)) return run_diff(session, *diff, std::cin);
  if (const auto* kubeconfig = std::get_if<KubeconfigArgs>(&args.command)) return run_kubeconfig(session, *kubeconfig);
  if (const auto* inventory = std::get_if<ImportArgs>(&args.command)) return run_import(session, *inventory, std::cin);
  if (const auto* enrol = std::get_if<EnrolArgs>(&args.command)) return run_enrol(session, *enrol, credentials);
  if (const auto* adopt = std::get_if<AdoptArgs>(&args.command))
    return adopt->undo ? run_give_back(session, *adopt) : run_adopt(session, *adopt, credentials);
  if (const auto* repair = std::get_if<RepairArgs>(&args.command)) return run_repair(session, *repair);
  if (const auto* rights = std::get_if<RightsArgs>(&args.command)) return run_rights(session, *rights);
  if (std::holds_alternative<DoctorArgs>(args.command)) return run_doctor(session);
  if (const auto* leader = std::get_if<LeaderArgs>(&args.command)) return run_leader(session, *leader);
  if (const auto* settings = std::get_if<SettingsArgs>(&args.command)) return run_settings(session, *settings, std::cin);
  if (const auto* backup = std::get_if<BackupArgs>(&args.command)) {
    if (backup->verb == BackupVerb::open) return run_backup_open(session, *backup, args.common);
    return backup->verb == BackupVerb::close ? run_backup_close(session, *backup) : run_backup(session, *backup, credentials);
  }
  if (const auto* restore = std::get_if<RestoreClusterArgs>(&args.command)) {
    if (restore->by_ssh) return run_restore_members(session, *restore, credentials, std::cin);
    return restore->only_keys ? run_restore_keys(session, *restore) : run_restore_cluster(session, *restore, std::cin);
  }
  if (const auto* restore = std::get_if<RestoreMetaArgs>(&args.command)) return run_restore_meta(session, *restore, credentials);
  if (const auto* versions = std::get_if<VersionArgs>(&args.command)) return run_version(&session.client, *versions, std::cout, std::cerr);
  if (const auto* catalog = std::get_if<CatalogArgs>(&args.command)) return run_catalog(&session.client, *catalog, std::cout, std::cerr);
  if (const auto* addon = std::get_if<AddonArgs>(&args.command)) return run_addon(session, *addon, std::cin);
  if (const auto* verify = std::get_if<VerifyArgs>(&args.command)) return run_verify(session, *verify, interruption);
  if (const auto* maintenance = std::get_if<MaintenanceArgs>(&args.command)) return run_maintenance(session, *maintenance);
  if (const auto* support = std::get_if<SupportArgs>(&args.command)) return run_support(session, *support);
  if (const auto* exported = std::get_if<ExportArgs>(&args.command)) return run_export_cluster(session, *exported);
  if (const auto* deleted = std::get_if<DeleteArgs>(&args.command)) return run_delete_cluster(session, *deleted, std::cin);
  if (const auto* accepted = std::get_if<AcceptHostArgs>(&args.command)) return run_accept_host(session, *accepted);
  if (const auto* installed = std::get_if<InstallHostsArgs>(&args.command)) return run_install_hosts(session, *installed, std::cin);
  if (const auto* removed = std::get_if<RemoveHostArgs>(&args.command)) return run_remove_host(session, *removed, std::cin);
  return run_describe(session, std::get<DescribeArgs>(args.command));
}

int run_command(int argc, char** argv) {
  if (argc > 1 && std::string_view(argv[1]) == "__complete") return run_complete({argv + 2, argv + argc});
  const auto parsed = parse_args(argc, argv);
  if (const auto* code = std::get_if<int>(&parsed)) return *code;
  const auto& args = std::get<Args>(parsed);
  if (const auto* step = std::get_if<BackupStepArgs>(&args.command)) return run_backup_step(*step, args.common, std::cerr);
  if (const auto* first = std::get_if<BootstrapArgs>(&args.command)) return run_bootstrap(*first, args.common, std::cout, std::cerr);
  if (const auto* reset = std::get_if<ResetArgs>(&args.command)) return run_reset(*reset, args.common, std::cin, std::cout, std::cerr);
  const auto* catalog = std::get_if<CatalogArgs>(&args.command);
  if (catalog != nullptr && !needs_cluster(*catalog)) return run_catalog(nullptr, *catalog, std::cout, std::cerr);
  const auto* create = std::get_if<CreateClusterArgs>(&args.command);
  if (const auto* addon = std::get_if<AddonArgs>(&args.command); addon != nullptr && !needs_cluster(*addon, args.common))
    return print_addon(*addon, std::cout, std::cerr);
  const auto* verify = std::get_if<VerifyArgs>(&args.command);
  const auto* inventory = std::get_if<ImportArgs>(&args.command);
  if (inventory != nullptr && !inventory->output.empty())
    return print_import(*inventory, args.common.name_space, std::cin, std::cout, std::cerr);
  const auto* versions = std::get_if<VersionArgs>(&args.command);
  if (versions != nullptr && versions->client) return run_version(nullptr, *versions, std::cout, std::cerr);

  auto credentials = user_credentials(args.common, [](const char* name) { return std::getenv(name); });
  const bool is_offline = !credentials && args.common.kubeconfig.empty() && args.common.context.empty() && args.common.server.empty();
  if (is_offline && versions != nullptr) {
    std::cerr << "note: the operator's version can't be read: " << credentials.error().message << "\n";
    return run_version(nullptr, *versions, std::cout, std::cerr);
  }
  if (is_offline && create != nullptr && create->delivery == Delivery::yaml)
    return print_cluster_unchecked(*create, addons_for_creation, args.common.name_space.empty() ? "default" : args.common.name_space,
                                   std::cout, std::cerr);
  if (!credentials) {
    std::cerr << "kubectl-endstate: " << credentials.error().message << "\n";
    return exit_code::usage;
  }
  std::string name_space = args.common.name_space.empty() ? credentials->name_space : args.common.name_space;
  if (name_space.empty()) name_space = "default";

  if (const auto* top = std::get_if<TopArgs>(&args.command)) {
    endstate::block_stop_signals();
    return run_top(*credentials, name_space, args, *top);
  }
  if (const auto* console = std::get_if<ConsoleArgs>(&args.command)) {
    endstate::block_stop_signals();
    return endstate::console::run_console(*credentials, name_space, !args.common.name_space.empty(), *console);
  }
  Interruption interruption;
  std::optional<endstate::StopSignal> stop;
  if (create != nullptr || verify != nullptr) {
    endstate::block_stop_signals();
    stop.emplace([&] { interruption.request(); });
  }
  Client client(*credentials, {.timeout = args.common.request_timeout, .is_dry_run = args.common.is_dry_run});
  const Session session{client, name_space, args.common.prints_yaml ? std::cerr : std::cout, std::cerr};
  const int code = run_in_session(session, args, *credentials, interruption);
  if (args.common.prints_yaml) print_unstored(client, std::cout);
  return code;
}

}  // namespace
}  // namespace endstate::kubectl

int main(int argc, char** argv) {
  std::signal(SIGXFSZ, SIG_IGN);  // a write beyond the limit for files then fails as on a full disk
  try {
    return endstate::with_output_checked("kubectl-endstate", endstate::kubectl::run_command(argc, argv));
  } catch (const std::system_error& error) {  // that limit also holds for files in memory
    std::cerr << "kubectl-endstate: " << error.what() << "\n";
    return endstate::kubectl::exit_code::usage;
  }
}
