// `restore cluster --ssh`.
#include "controllers/backup/report.hpp"
#include "controllers/model/members.hpp"
#include "reconcile/kube/core.hpp"
#include "src/kubectl/archive/meta.hpp"
#include "src/kubectl/client/phases.hpp"
#include "src/kubectl/client/then.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/restore/member_restore.hpp"
#include "src/kubectl/restore/revival.hpp"
#include "src/kubectl/restore/run.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Code, reconcile::fail;

// Those that are given up are left out.
Result<std::vector<RemoteJob>> members_to_restore(const Session& s, const api::Cluster& cluster) {
  const auto machines = s.client.list<api::Machine>(s.name_space);
  if (!machines) return fail(machines.error());
  std::vector<RemoteJob> out;
  for (const auto& m : *machines) {
    if (!is_member(*m, &cluster) || !m->status.host_ref || m->metadata.annotations.has(api::annotation::force_delete)) continue;
    const auto host = s.client.get<api::Host>(s.name_space, m->status.host_ref->name.view());
    if (!host) return fail(host.error());
    out.push_back({(*host)->metadata.name.str(), (*host)->spec.address.str(), ""});
  }
  if (out.empty()) return fail(Code::invalid, "the Cluster has no member of a control plane on machines; if all are lost, add --onto");
  return out;
}

// The meta cluster's etcd has the keys and templates of the other clusters, but neither their data nor their hosts go back with it.
Result<void> check_others_unchanged(Client& client, const api::Cluster& meta, reconcile::WallTime since) {
  const auto clusters = list_json(client, *state_resource("Cluster"), "");
  const auto revisions =
      clusters ? list_json(client, *state_resource("ControllerRevision"), "", std::string(api::label::set_uid)) : clusters;
  if (!revisions) return fail(revisions.error());
  const auto is_later = [&](const Json& object, std::string_view path) { return reconcile::parse_rfc3339(dig_text(object, path)) > since; };
  const auto is_written_later = [&](const Json& object) {
    return is_later(object, "metadata.creationTimestamp") ||
           std::ranges::any_of(dig_items(object, "metadata.managedFields"), [&](const Json& write) { return is_later(write, "time"); });
  };
  std::set<std::string> changed;
  for (const auto& revision : *revisions)  // a set that returns to an old revision writes to it
    for (const auto& set : dig_items(revision, "metadata.ownerReferences"))
      if (is_written_later(revision)) changed.insert("MachineSet " + dig_text(set, "name"));
  for (const auto& cluster : *clusters) {
    bool is_changed =
        std::ranges::any_of(dig_items(cluster, "status.history"), [&](const Json& one) { return is_later(one, "startTime"); });
    for (const auto& key : key_secrets(cluster)) {
      const auto secret = get_json(client, *state_resource(key.kind), key.name_space, key.name);
      if (!secret) return fail(secret.error());
      is_changed = is_changed || is_written_later(*secret);
    }
    if (is_later(cluster, "status.controlPlane.etcd.growthTime")) changed.insert("the etcd of " + reference_to(cluster).str());
    if (is_changed && !(meta.metadata.uid == dig_text(cluster, "metadata.uid"))) changed.insert(reference_to(cluster).str());
  }
  if (changed.empty()) return {};
  return fail(Code::conflict, "these got other versions, keys or members after the backup, and the operator would undo that: " +
                                  join_with({changed.begin(), changed.end()}, ", ") +
                                  ". Choose a later backup, or add --take-back-changes");
}

}  // namespace

int run_restore_members(const Session& s, const RestoreClusterArgs& args, const reconcile::Credentials& meta, std::istream& answers) {
  const auto time = backup::backup_time(args.backup);
  if (!time) return s.fail("--backup: give a name like 20260131-235900, as `kubectl endstate backup list` shows it", exit_code::usage);
  const auto cluster = s.client.get<api::Cluster>(s.name_space, args.cluster);
  if (!cluster) return s.fail(cluster.error());
  if (!args.onto.empty()) return revive_control_plane(s, args, **cluster, meta, answers);
  auto members = members_to_restore(s, **cluster);
  if (!members) return fail_backup_work(s, members.error());
  if (!(*cluster)->spec.control_plane.kubeconfig_secret && !args.takes_back_changes)
    if (const auto unchanged = check_others_unchanged(s.client, **cluster, *time); !unchanged)
      return fail_backup_work(s, unchanged.error());
  s.out << counted(std::ssize(*members), "member") << " to return to " << reconcile::format_rfc3339(*time) << std::endl;
  MemberRestore restore(s, args, **cluster, std::move(*members));
  const auto check = [&] {
    if (const auto prepared = then(restore.fetch(), [&] { return restore.compare(); }); !prepared)
      return s.fail("nothing was changed:\n" + prepared.error().message, exit_code::no);
    return is_restore_confirmed(s, args, *time, answers) ? exit_code::good
                                                         : s.fail("nothing was changed: confirm it, or add --yes", exit_code::no);
  };
  const auto replace = [&] {
    const auto former = restore.run();
    if (!former) return s.fail(former.error().message, exit_code::no);
    s.out << "Cluster " << args.cluster << " is restored. Each member keeps its former data in " << *former << " until you delete that.\n";
    return exit_code::good;
  };
  // A dry run doesn't download the backup.
  return run_phases({{"check", "reads the backup, and compares it with the members", check, s.client.is_dry_run()},
                     {"etcd", "stops the members, and starts them with the backup's data", replace}},
                    s.client.is_dry_run(), s.out, s.err);
}

}  // namespace endstate::kubectl
