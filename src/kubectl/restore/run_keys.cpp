// `restore keys`: a cluster's backup has the Secrets with its keys. The operator accepts only those that the Cluster's status records.
#include "src/kubectl/archive/meta.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/resources.hpp"
#include "src/kubectl/restore/objects.hpp"
#include "src/kubectl/restore/run.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail;

Result<BackupIndex> backup_with_keys(const BackupBucket& bucket, const std::string& subject, const Json& cluster, const std::string& name) {
  auto index = name.empty() ? newest_backup(bucket, subject, identity_in(cluster))
                            : Result<std::optional<BackupIndex>>(find_backup(bucket, subject, name));
  if (!index) return fail(index.error());
  if (!*index || (*index)->identity != identity_in(cluster))
    return fail(Code::invalid, bucket.url() + " has no such backup of this Cluster");
  return std::move(**index);
}

// Returns what the status says of the keys in that Secret.
Json recorded_keys(const Json& cluster, const std::string& secret) {
  const auto suffix = secret.substr(secret.rfind('-') + 1);
  if (suffix == "encryption") return dig(cluster, "status.controlPlane.encryption.key");
  for (const auto& one : dig_items(cluster, "status.controlPlane.certificates"))
    if (dig_text(one, "name") == suffix) return dig(one, "fingerprints");
  return {};
}

Result<void> restore_keys(const Session& s, const RestoreClusterArgs& args) {
  const auto cluster = existing_object(s.client, {"Cluster", s.name_space, args.cluster});
  const auto opened = cluster ? open_target(s.client, args.target) : fail(cluster.error());
  const auto index =
      opened ? backup_with_keys(opened->bucket, s.name_space + "/" + args.cluster, *cluster, args.backup) : fail(opened.error());
  auto archive = index ? open_archive(opened->bucket, *index, opened->key.path()) : fail(index.error());
  if (!archive) return fail(archive.error());
  const SavedState state(std::move(*archive));
  NewUids owner;
  for (const auto& was : state.all("Cluster")) {
    owner[dig_text(was, "metadata.uid")] = dig_text(*cluster, "metadata.uid");
    for (const auto& secret : key_secrets(was))
      if (const auto now = recorded_keys(*cluster, secret.name); !now.is_null() && now != recorded_keys(was, secret.name)) {
        const auto there = get_json(s.client, core_resource::secret, secret.name_space, secret.name);
        if (!there) return fail(there.error());
        if (there->is_null())
          return fail(Code::invalid, "the keys of the " + secret.str() + " were replaced after the backup " + index->name +
                                         "; see the runbook's page KeyLost");
      }
  }
  for (const auto& saved : state.all("Secret")) {
    const auto made = create_json(s.client, core_resource::secret, state.restored(saved, owner));
    if (!made && made.error().code != Code::exists) return fail(made.error());
    s.out << kubectl_name(saved) << (made ? " created from the backup " + index->name : " unchanged")
          << (s.client.is_dry_run() ? " (dry run)" : "") << "\n";
  }
  return {};
}

}  // namespace

int run_restore_keys(const Session& s, const RestoreClusterArgs& args) {
  const auto done = restore_keys(s, args);
  return done ? exit_code::good : fail_backup_work(s, done.error());
}

}  // namespace endstate::kubectl
