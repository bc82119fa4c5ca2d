// The steps that open a backup, for a drill or a restore.
#include <algorithm>

#include "controllers/backup/pods.hpp"
#include "controllers/pki/encryption.hpp"
#include "reconcile/tls/base64.hpp"
#include "src/kubectl/archive/etcd_file.hpp"
#include "src/kubectl/archive/meta.hpp"
#include "src/kubectl/jobs/copy_steps.hpp"
#include "src/kubectl/jobs/steps.hpp"
#include "src/kubectl/objects/member_keys.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail;

// Returns null if there is none.
Json secret_among(const std::vector<Json>& objects, const std::string& cluster, std::string_view suffix) {
  for (const auto& object : objects)
    if (dig_text(object, "kind") == "Secret" && dig_text(object, "metadata.name") == (cluster + "-").append(suffix)) return object;
  return {};
}
std::vector<Json> objects_of(const OpenedArchive& archive) {
  std::vector<Json> out;
  out.reserve(archive.objects.size());
  for (const auto& text : archive.objects) out.push_back(parse_object(text));
  return out;
}
cluster::EncryptionState encryption_in(const Json& secret) {
  reconcile::Pool pool;
  return reconcile::decode<cluster::EncryptionState>(annotation_in(secret, cluster::encryption_note), pool)
      .value_or(cluster::EncryptionState{});
}

std::string lacks_key(const std::string& key, const std::string& cluster) {
  return "its objects are encrypted with " + key + ", which the Secret " + cluster +
         "-encryption doesn't have any more. `kubectl endstate backup open` can still read them";
}

struct FetchedBackup {
  BackupIndex index;
  OpenedArchive archive;
  backup::StepReport report() const { return {.bytes = index.bytes, .kubernetes_version = index.kubernetes_version}; }
};
Result<FetchedBackup> fetch_backup(const StepContext& step) {
  auto index = find_backup(step.bucket, step.args.subject, step.args.backup);
  if (!index) return fail(index.error());
  auto archive = open_archive(step.bucket, *index, step.drill_key, step.is_state() ? "" : std::string(backup::work_folder));
  if (!archive) return fail(archive.error());
  return FetchedBackup{std::move(*index), std::move(*archive)};
}

}  // namespace

Result<backup::StepReport> prepare_copy(const StepContext& step) {
  const auto fetched = fetch_backup(step);
  if (!fetched) return fail(fetched.error());
  const auto objects = objects_of(fetched->archive);
  const auto signing = secret_among(objects, step.cluster(), cluster::service_account_suffix);
  const auto members = MemberKeys::among(objects);
  const auto encryption = secret_among(objects, step.cluster(), cluster::encryption_suffix);
  const CopyKeys keys{.encryption = encryption_config_among(objects),
                      .signing_key = signing.is_null() ? members.pki("sa.key") : secret_value(signing, "tls.key"),
                      .public_key = signing.is_null() ? members.pki("sa.pub") : secret_value(signing, "tls.crt"),
                      .reader_ca = reconcile::from_base64(step.args.reader_ca).value_or("")};
  if (keys.signing_key.empty() || keys.public_key.empty() || (keys.encryption.empty() && !encryption.is_null()))
    return fail(Code::invalid, "the backup " + fetched->index.name + " lacks the keys of its API server");
  if (const auto written = write_copy_files(keys); !written) return fail(written.error());
  return fetched->report();
}

Result<backup::StepReport> prepare_drill(const StepContext& step) {
  if (!step.is_state()) {
    auto out = prepare_copy(step);
    if (const auto ready = out ? check_restore_jobs(step, out->bytes) : Result<void>(); !ready) return fail(ready.error());
    return out;
  }
  const auto fetched = fetch_backup(step);
  if (!fetched) return fail(fetched.error());
  const auto problem = check_state(fetched->archive.objects, fetched->archive.manifest);
  if (!problem.empty()) return fail(Code::invalid, "the backup " + fetched->index.name + " isn't whole: " + problem);
  return fetched->report();
}

// A value begins with "k8s:enc:PROVIDER:v1:NAME:". The names of a KMS aren't those of keys.
Result<std::set<std::string>> keys_in_use(const std::string& snapshot) {
  std::set<std::string> out;
  const auto read = EtcdFile(snapshot).each_value([&](std::string_view, std::string_view value) {
    if (!value.starts_with("k8s:enc:") || value.starts_with("k8s:enc:kms:")) return;
    if (const auto parts = split_at(value.substr(0, 300), ':'); parts.size() > 5) out.insert(parts[4]);
  });
  if (!read) return fail(read.error());
  return out;
}

std::string why_foreign(const OpenedArchive& archive, const Json& cluster, const std::vector<Json>& keys) {
  const auto name = dig_text(cluster, "metadata.name");
  const auto archived = objects_of(archive);
  const auto ca_of = [&](const std::vector<Json>& all) { return secret_value(secret_among(all, name, "ca"), "tls.crt"); };
  // A Cluster that was deleted and created again with its keys is the same one.
  if (dig_text(archive.manifest, "identity") != identity_in(cluster) && ca_of(archived) != ca_of(keys))
    return "it is another cluster's backup: that of an earlier Cluster " + name +
           ", with other keys. Delete the present one and its Secrets, and restore again";
  const auto present = encryption_in(secret_among(keys, name, cluster::encryption_suffix)).keys;
  for (const auto& key : encryption_in(secret_among(archived, name, cluster::encryption_suffix)).keys)
    if (key.replaced == reconcile::WallTime{} && std::ranges::count(present, key.name, &cluster::EncryptionKey::name) == 0)
      return lacks_key(key.name.str(), name);
  return {};
}

Result<backup::StepReport> fetch_for_restore(const StepContext& step) {
  const auto fetched = fetch_backup(step);
  if (!fetched) return fail(fetched.error());
  const auto cluster = existing_object(step.client, {"Cluster", step.name_space(), step.cluster()});
  if (!cluster) return fail(cluster.error());
  std::vector<Json> keys;
  for (const auto& reference : key_secrets(*cluster)) {
    auto secret = existing_object(step.client, reference);
    if (!secret) return fail(secret.error());
    keys.push_back(std::move(*secret));
  }
  if (const auto why = why_foreign(fetched->archive, *cluster, keys); !why.empty())
    return fail(Code::invalid, "the backup " + fetched->index.name + " doesn't fit: " + why);
  // After an earlier restore, objects may have a key that counts as replaced.
  const auto present = encryption_in(secret_among(keys, step.cluster(), cluster::encryption_suffix)).keys;
  const auto archived = encryption_in(secret_among(objects_of(fetched->archive), step.cluster(), cluster::encryption_suffix)).keys;
  for (const auto& name : keys_in_use(backup::in_folder(backup::work_folder, backup::snapshot_file)).value_or(std::set<std::string>()))
    if (const auto has_it = [&](const auto& key) { return key.name == name; };
        std::ranges::any_of(archived, has_it) && std::ranges::none_of(present, has_it))
      return fail(Code::invalid, "the backup " + fetched->index.name + " doesn't fit: " + lacks_key(name, step.cluster()));
  if (const auto written = write_etcd_keys(step, "etcd-server", "etcd-server"); !written) return fail(written.error());
  return fetched->report();
}

}  // namespace endstate::kubectl
