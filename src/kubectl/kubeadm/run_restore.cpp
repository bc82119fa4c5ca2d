// Restores the etcd of a control plane on machines. There may be no API to work through, so it goes by ssh. All members have the restored
// data beside their own before the first one is stopped.
#include <cstdlib>
#include <filesystem>

#include "controllers/backup/pods.hpp"
#include "controllers/common/minor.hpp"
#include "controllers/model/members.hpp"
#include "src/kubectl/backup/archive.hpp"
#include "src/kubectl/backup/meta.hpp"
#include "src/kubectl/backup/run.hpp"
#include "src/kubectl/catalog/web.hpp"
#include "src/kubectl/hosts/script.hpp"
#include "src/kubectl/kubeadm/embedded.hpp"
#include "src/kubectl/kubeadm/remote.hpp"
#include "src/kubectl/kubeadm/run.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/installation.hpp"
#include "src/kubectl/objects/member_keys.hpp"
#include "src/kubectl/objects/resources.hpp"
#include "src/kubectl/restore/run.hpp"

namespace endstate::kubectl {
namespace {

namespace api = v1alpha1;
using reconcile::Code, reconcile::fail;

constexpr const char* copied_snapshot = "/var/lib/endstate-kubeadm/etcd.db";
// More than etcd can have written, so that a revision never goes down, also after several restores.
constexpr std::int64_t revisions_a_second = 20'000;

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
  if (out.empty()) return fail(Code::invalid, "the Cluster has no member of a control plane on machines");
  return out;
}

// As for the drills. Without an API, etcd's own image is tried, before any member is stopped.
backup::JobOptions options_of_operator(Client& client) {
  backup::JobOptions out;
  if (const auto given = operator_argument(get_operator(client).value_or(Json()), "--etcdutl-repository=")) out.etcdutl = *given;
  return out;
}

class MemberRestore {
 public:
  MemberRestore(const Session& s, const RestoreClusterArgs& args, std::vector<RemoteJob> members)
      : s_(s), args_(args), ssh_(args.ssh), members_(std::move(members)) {
    ssh_.parallel = static_cast<int>(members_.size());  // each waits for a quorum
  }
  MemberRestore(const MemberRestore&) = delete;
  MemberRestore& operator=(const MemberRestore&) = delete;
  ~MemberRestore() {
    if (std::error_code ignored; !folder_.empty()) std::filesystem::remove_all(folder_, ignored);
  }

  // It changes nothing.
  Result<void> prepare(const api::Cluster& cluster) {
    const auto keys = fetch(cluster);
    if (!keys) return fail(keys.error());
    const auto seen = on_members("look", "is looked at");
    if (!seen)
      return fail(Code::conflict,
                  seen.error().message + "\nIf a member is lost for good, annotate its Machine with endstate.dev/force-delete");
    std::vector<std::string> peers;
    for (const auto& member : *seen) {
      if (const auto ca = fact_of(member.facts, "ca"); ca.empty() || !keys->pki("ca.crt").starts_with(ca))
        return fail(Code::invalid, "it is another cluster's backup: " + member.name + " has another CA");
      peers.push_back(fact_of(member.facts, "peer"));
    }
    api::Components components;
    components.etcd.image = fact_of(seen->front().facts, "image");
    const auto since = std::chrono::ceil<std::chrono::seconds>(s_.client.now() - backup::backup_time(args_.backup).value());
    values_ = sh_assignment("snapshot", copied_snapshot) + sh_assignment("peers", join_with(peers, ",")) +
              sh_assignment("image", backup::etcdutl_image(options_of_operator(s_.client), components)) +
              sh_assignment("run", backup::backup_name(s_.client.now())) +
              sh_assignment("bump", std::to_string((std::max<std::int64_t>(since.count(), 0) + 3600) * revisions_a_second));
    return {};
  }

  int run() const {
    const auto file = folder_ + "/" + std::string(backup::snapshot_file), sum = sha256_of_file(file);
    auto copies = members_;
    for (auto& job : copies) job = copying(job.name, job.address, file, sum, copied_snapshot);
    run_remotely(copies, ssh_, "gets the backup", s_.out);
    const auto copied = all_ended(copies);
    if (const auto filled = copied ? on_members("fill", "unpacks it") : fail(copied.error()); !filled)
      return s_.fail("etcd wasn't touched:\n" + filled.error().message, exit_code::no);
    s_.out << "All members have the backup, and start again with it." << std::endl;
    const auto switched = on_members("switch", "starts with it");
    if (!switched) return s_.fail("run the same command again when this is mended:\n" + switched.error().message, exit_code::no);
    s_.out << "Cluster " << args_.cluster << " is restored. Each member keeps its former data in "
           << fact_of(switched->front().facts, "former") << " until you delete that.\n";
    return exit_code::good;
  }

 private:
  Result<MemberKeys> fetch(const api::Cluster& cluster) {
    const auto target = named_target(s_.client, args_.target);
    auto access = target ? access_of(s_.client, **target) : fail(target.error());
    const auto key = access
                         ? read_secret_key(s_.client, std::string(api::system_namespace), (*target)->spec.drill_key_ref.name.str(), "key")
                         : fail(access.error());
    if (!key) return fail(key.error());
    const BackupBucket bucket(std::move(*access));
    const auto index = find_backup(bucket, cluster.metadata.key().str(), args_.backup);
    if (!index) return fail(index.error());
    const auto was = cluster::minor_of(index->kubernetes_version), is = cluster::minor_of(cluster.status.control_plane.version.view());
    if (was && is && (was->minor > is->minor || was->minor + 1 < is->minor))
      return fail(Code::invalid, "the backup is of Kubernetes " + index->kubernetes_version + ", which " +
                                     cluster.status.control_plane.version.str() + " can't read");
    auto folder = (std::filesystem::temp_directory_path() / "endstate-restore.XXXXXX").string();
    if (::mkdtemp(folder.data()) == nullptr) return fail(Code::invalid, "can't make " + folder);
    folder_ = std::move(folder);
    const auto key_file = OpenFile::in_memory(*key);
    const auto archive = open_archive(bucket, *index, key_file.path(), folder_);
    if (!archive) return fail(archive.error());
    return MemberKeys::among({archive->objects.empty() ? Json() : parse_object(archive->objects.back())});
  }

  Result<std::vector<RemoteJob>> on_members(const char* step, const std::string& doing) const {
    const auto work = std::string(values_).append(script_body(inspect_source())).append(script_body(restore_source())).append(step);
    auto jobs = members_;
    for (auto& job : jobs) job.script = setup_script({job.name, "none", "", {}, {}, job.address}, ssh_, {}, work);
    run_remotely(jobs, ssh_, doing, s_.out);
    if (const auto ended = all_ended(jobs); !ended) return fail(ended.error());
    return jobs;
  }

  const Session& s_;
  const RestoreClusterArgs& args_;
  SetupArgs ssh_;
  const std::vector<RemoteJob> members_;
  std::string folder_, values_;
};

}  // namespace

int run_restore_members(const Session& s, const RestoreClusterArgs& args, std::istream& answers) {
  const auto time = backup::backup_time(args.backup);
  if (!time) return s.fail("--backup: give a name like 20260131-235900, as `kubectl endstate backup list` shows it", exit_code::usage);
  const auto cluster = s.client.get<api::Cluster>(s.name_space, args.cluster);
  if (!cluster) return s.fail(cluster.error());
  auto members = members_to_restore(s, **cluster);
  if (!members) return fail_backup_work(s, members.error());
  if (s.client.is_dry_run()) {
    s.out << members->size() << " members would return to " << reconcile::format_rfc3339(*time) << " (dry run: the backup wasn't read)\n";
    return exit_code::good;
  }
  MemberRestore restore(s, args, std::move(*members));
  if (const auto prepared = restore.prepare(**cluster); !prepared)
    return s.fail("nothing was changed:\n" + prepared.error().message, exit_code::no);
  if (!is_restore_confirmed(s, args, *time, answers)) return s.fail("nothing was changed: confirm it, or add --yes", exit_code::no);
  return restore.run();
}

}  // namespace endstate::kubectl
