#include <unistd.h>

#include "apis/v1alpha1/cluster.hpp"
#include "controllers/backup/report.hpp"
#include "controllers/model/restores.hpp"
#include "src/kubectl/archive/meta.hpp"
#include "src/kubectl/restore/deleted.hpp"
#include "src/kubectl/restore/follow.hpp"
#include "src/kubectl/restore/run.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

std::optional<reconcile::WallTime> time_of_source(const v1alpha1::Cluster& cluster, const RestoreClusterArgs& args) {
  if (!args.backup.empty()) return backup::backup_time(args.backup);
  for (const auto& snapshot : cluster.status.control_plane.etcd.value_or(v1alpha1::EtcdStatus{}).snapshots)
    if (snapshot.name == args.snapshot) return snapshot.time;
  return std::nullopt;
}

int await_restore(const Session& s, const RestoreClusterArgs& args, const std::string& name) {
  if (s.client.is_dry_run()) {
    s.out << "clusterrestore.endstate.dev/" << name << " would restore it (dry run)\n";
    return exit_code::good;
  }
  const int code = follow_restores(s, {{s.name_space, name}}, s.client.mono() + args.timeout).begin()->second;
  if (code != exit_code::pending) return code;
  return s.fail("not over yet. To cancel it, but only while it isn't over: kubectl delete -n " + s.name_space + " clusterrestore " + name,
                code);
}

int restore_deleted(const Session& s, const RestoreClusterArgs& args, std::istream& answers) {
  const auto time = backup::backup_time(args.backup);
  if (!time) return s.fail("--backup: give a name like 20260131-235900, as `kubectl endstate backup list` shows it", exit_code::usage);
  if (!is_restore_confirmed(s, args, *time, answers)) return s.fail("nothing was changed: confirm it, or add --yes", exit_code::no);
  const auto name = undelete_cluster(s, args);
  if (!name || s.client.is_dry_run()) return name ? exit_code::good : fail_backup_work(s, name.error());
  if (const int code = await_restore(s, args, *name); code != exit_code::good) return code;
  const auto done = finish_undeleting(s, args);
  return done ? exit_code::good : s.fail(done.error().message + "; run the same command again to go on", exit_code::server);
}

}  // namespace

bool is_restore_confirmed(const Session& s, const RestoreClusterArgs& args, reconcile::WallTime time, std::istream& answers) {
  s.err << "Cluster " << args.cluster << " returns to " << reconcile::format_rfc3339(time) << ", " << age(time, s.client.now())
        << " ago. All that was written since is lost, and kubelets stop the pods that are newer.\n";
  if (s.client.is_dry_run()) return true;
  if (args.confirmed || ::isatty(STDIN_FILENO) != 1) return args.confirmed;
  s.err << "Type the cluster's name to go on: " << std::flush;
  std::string answer;
  return std::getline(answers, answer) && answer == args.cluster;
}

int run_restore_cluster(const Session& s, const RestoreClusterArgs& args, std::istream& answers) {
  const auto cluster = s.client.get<v1alpha1::Cluster>(s.name_space, args.cluster);
  const bool is_gone = !cluster && cluster.error().code == reconcile::Code::not_found && !cluster.error().reason.empty();
  if (!args.backup.empty() && (cluster ? (*cluster)->metadata.annotations.get(undeleting_note) == args.backup : is_gone))
    return restore_deleted(s, args, answers);
  if (!cluster) return s.fail(cluster.error());
  if ((*cluster)->spec.control_plane.type == v1alpha1::ControlPlaneType::machines)
    return s.fail("its control plane is on machines: add --ssh", exit_code::usage);
  const auto others = s.client.list<v1alpha1::ClusterRestore>(s.name_space);
  if (!others) return s.fail(others.error());
  if (const auto running = restore::running_restore(*others, **cluster)) {
    const auto name = running->metadata.name.str();
    if (running->spec.backup == args.backup && running->spec.snapshot == args.snapshot) return await_restore(s, args, name);
    return s.fail("ClusterRestore " + name + " is restoring this Cluster already", exit_code::no);
  }
  const auto time = time_of_source(**cluster, args);
  if (!time && args.backup.empty())
    return s.fail("the Cluster has no " + args.snapshot + ": `kubectl endstate describe cluster/" + args.cluster + "` lists its snapshots",
                  exit_code::no);
  if (!time) return s.fail("--backup: give a name like 20260131-235900, as `kubectl endstate backup list` shows it", exit_code::usage);
  if (!is_restore_confirmed(s, args, *time, answers)) return s.fail("nothing was changed: confirm it, or add --yes", exit_code::no);
  const auto name = create_restore(
      s.client, s.name_space, {.cluster_name = args.cluster, .backup = args.backup, .target_name = args.target, .snapshot = args.snapshot});
  return name ? await_restore(s, args, *name) : s.fail(name.error());
}

}  // namespace endstate::kubectl
