// The steps that make a backup.
#include <netdb.h>

#include <algorithm>
#include <fstream>
#include <thread>

#include "apis/v1alpha1/reasons/backup.hpp"
#include "controllers/cluster/hosted/children/child_parts.hpp"
#include "controllers/pki/keys/pki.hpp"
#include "reconcile/tls/credentials.hpp"
#include "src/kubectl/archive/meta.hpp"
#include "src/kubectl/client/secret.hpp"
#include "src/kubectl/client/then.hpp"
#include "src/kubectl/jobs/steps.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/objects/member_keys.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail;

Result<void> claim_bucket(const StepContext& step) {
  if (auto alone = check_folder_is_free(step.client, step.target); !alone) return alone;
  const auto meta = meta_uid(step.client);
  if (!meta) return fail(meta.error());
  return step.bucket.claim(*meta, std::string(step.target.metadata.annotations.get(v1alpha1::annotation::restored_from)));
}

// It comes before the upload, which makes room in a full bucket. The index goes first, so that no backup is listed without its archive.
Result<backup::StepReport> apply_retention(const StepContext& step, const BackupIndex& next) {
  auto all = list_backups(step.bucket, next.subject);
  if (!all) return fail(all.error());
  const auto files = step.bucket.names(folder_of(next.subject));
  if (!files) return fail(files.error());
  std::erase_if(
      *all, [&](const BackupIndex& one) { return one.identity != next.identity || (!one.target.empty() && one.target != next.target); });
  const auto expired = expired_backups(*all, step.target.spec.keep.value_or(v1alpha1::BackupRetention{}), step.args.proven);
  backup::StepReport out{.oldest = next.name};
  const auto remove = [&](const std::string& name, std::string_view suffix) {
    const auto gone = out.note.empty() ? step.bucket.remove(path_of({next.subject, name}, suffix)) : Result<void>();
    if (!gone) out.note = "old backups stay: " + gone.error().message;
    return out.note.empty();
  };
  for (const auto& one : *all) {
    if (std::ranges::count(expired, one.name) > 0 && remove(one.name, index_suffix))
      remove(one.name, archive_suffix);
    else
      out.oldest = std::min(out.oldest, one.name);
  }
  for (const auto& file : *files) {  // what failed uploads have left
    const auto name = file.substr(0, file.find('.'));
    const bool is_archive = backup::backup_time(name) && file == name + std::string(archive_suffix);
    if (is_archive && name < step.args.proven && std::ranges::count(*files, name + std::string(index_suffix)) == 0)
      remove(name, archive_suffix);
  }
  return out;
}

// The keys are read after the snapshot, so they open all that is in it.
Result<void> write_objects(const StepContext& step, BackupIndex& index) {
  const std::string folder(backup::work_folder);
  std::ofstream objects(folder + "/" + objects_file);
  const auto cluster =
      step.is_state() ? Result<Json>(std::in_place) : existing_object(step.client, {"Cluster", step.name_space(), step.cluster()});
  if (!cluster) return fail(cluster.error());
  index.identity = identity_in(*cluster);
  index.kubernetes_version = dig_text(*cluster, "status.controlPlane.version");
  auto manifest =
      step.is_state() ? export_state(step.client, step.args.pull_secrets, objects) : export_keys(step.client, *cluster, objects);
  if (!manifest) return fail(manifest.error());
  if (!objects.flush()) return fail(Code::unavailable, "the Job's node has no room for the objects");
  objects.close();
  if (const auto packed = step.is_state() ? output_of({{"gzip", "--force", folder + "/" + objects_file}}) : std::string(); !packed)
    return fail(packed.error());
  manifest->update({{"format", archive_format}, {"subject", index.subject}, {"name", index.name}, {"identity", index.identity}});
  return write_private(folder + "/" + manifest_file, manifest->dump() + "\n");
}

Result<void> write_etcd_pair(const std::string& trusted, const cluster::KeyPair& pair, const std::string& as) {
  for (const auto& [file, text] :
       {std::pair{std::string("etcd-ca.crt"), trusted}, {as + ".crt", pair.certificate}, {as + ".key", pair.key}})
    if (auto written = write_private(cluster::key_path(file), text); !written) return written;
  return {};
}

// The certificate outlives the Job by little.
Result<void> write_member_client(Client& client, const Json& on_machines) {
  const auto secret = member_keys_secret(client, on_machines);
  if (!secret) return fail(secret.error());
  const auto keys = MemberKeys::among({*secret});
  const cluster::KeyPair ca{keys.pki("etcd/ca.crt"), keys.pki("etcd/ca.key")};
  const auto leaf = cluster::make_leaf(
      ca, {.name = {}, .common_name = "endstate-backup", .organization = {}, .dns_names = {}, .addresses = {}, .client = true},
      cluster::KeyType::ecdsa, client.now(), std::chrono::hours(2));
  if (!leaf) return fail(Code::invalid, "etcd's CA in the " + reference_to(*secret).str() + ": " + leaf.error().message);
  return write_etcd_pair(ca.certificate, *leaf, "etcd-client");
}

// Makes what the operator would put into the Cluster's Secret with this suffix, for one day.
Result<cluster::KeyPair> issue_etcd_pair(const StepContext& step, const Json& ca, const std::string& suffix) {
  const auto found = step.client.get<v1alpha1::Cluster>(step.name_space(), step.cluster());
  if (!found) return fail(found.error());
  for (const auto& leaf : cluster::wanted_leaves(cluster::site_of(**found), ""))
    if (leaf.spec.name == suffix)
      return cluster::make_leaf({secret_value(ca, "tls.crt"), secret_value(ca, "tls.key")}, leaf.spec, cluster::KeyType::ecdsa,
                                step.client.now(), std::chrono::hours(24));
  return fail(Code::invalid, "a Cluster has no certificate " + suffix);
}

// etcdctl would wait for a member that doesn't answer until its Job ends. Any answer will do, also a refusal of the handshake. A new pod's
// first connections are refused until its node has applied the NetworkPolicies.
Result<void> await_member(const std::string& url) {
  const auto server = reconcile::parse_server(url);
  if (!server) return {};
  const addrinfo hints{.ai_flags = AI_NUMERICHOST, .ai_socktype = SOCK_STREAM};
  addrinfo* found = nullptr;
  if (::getaddrinfo(server->host.c_str(), "2379", &hints, &found) != 0) return {};
  const std::unique_ptr<addrinfo, decltype(&::freeaddrinfo)> address(found, ::freeaddrinfo);
  for (const auto end = std::chrono::steady_clock::now() + std::chrono::minutes(1);; std::this_thread::sleep_for(std::chrono::seconds(1))) {
    const OpenFile socket(::socket(address->ai_family, SOCK_STREAM | SOCK_CLOEXEC, 0));
    const timeval patience{.tv_sec = 5, .tv_usec = 0};
    ::setsockopt(socket.descriptor(), SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof patience);
    if (::connect(socket.descriptor(), address->ai_addr, address->ai_addrlen) == 0) return {};
    if (std::chrono::steady_clock::now() >= end) return fail(Code::unavailable, "the Job's pod can't reach etcd at " + url);
  }
}

}  // namespace

Result<void> write_etcd_keys(const StepContext& step, const std::string& suffix, const std::string& as) {
  const auto ca = existing_object(step.client, {"Secret", step.name_space(), step.cluster() + "-etcd"});
  const auto own = ca ? get_json(step.client, *state_resource("Secret"), step.name_space(), step.cluster() + "-" + suffix) : ca;
  if (!own) return fail(own.error());
  const auto pair =
      own->is_null() ? issue_etcd_pair(step, *ca, suffix) : cluster::KeyPair{secret_value(*own, "tls.crt"), secret_value(*own, "tls.key")};
  if (!pair) return fail(pair.error());
  if (pair->certificate.empty() || pair->key.empty())
    return fail(Code::invalid, "the " + reference_to(*own).str() + " has no key `tls.crt` or `tls.key`");
  const auto trusted = read_secret_key(step.client, step.name_space(), step.cluster() + "-etcd", "ca.crt");
  return trusted ? write_etcd_pair(*trusted, *pair, as) : fail(trusted.error());
}

Result<backup::StepReport> prepare_member_client(Client& client, const BackupStepArgs& args) {
  const auto slash = args.subject.find('/');
  const auto cluster = existing_object(client, {"Cluster", args.subject.substr(0, slash), args.subject.substr(slash + 1)});
  if (!cluster) return fail(cluster.error());
  const auto ready = then(write_member_client(client, *cluster), [&] { return await_member(args.url); });
  return ready ? Result<backup::StepReport>() : fail(ready.error());
}

// etcd isn't asked for a snapshot that can't be stored.
Result<backup::StepReport> prepare_snapshot(const StepContext& step) {
  if (const auto claimed = claim_bucket(step); !claimed) return fail(claimed.error());
  const auto cluster = existing_object(step.client, {"Cluster", step.name_space(), step.cluster()});
  if (!cluster) return fail(cluster.error());
  const auto written =
      is_on_machines(*cluster) ? write_member_client(step.client, *cluster) : write_etcd_keys(step, "apiserver-etcd-client", "etcd-client");
  if (!written) return fail(written.error());
  if (const auto reached = await_member(step.args.url); !reached) return fail(reached.error());
  return backup::StepReport{};
}

Result<backup::StepReport> upload_backup(const StepContext& step) {
  const auto for_drills = public_key_of(step.drill_key);
  if (!for_drills) return fail(Code::invalid, "drillKeyRef: " + for_drills.error().message);
  if (const auto claimed = claim_bucket(step); !claimed) return fail(claimed.error());
  BackupIndex index{.subject = step.args.subject, .name = step.args.backup, .target = step.target.metadata.name.str()};
  if (const auto written = write_objects(step, index); !written) return fail(written.error());
  auto out = apply_retention(step, index);
  if (!out) return out;
  std::vector<std::string> files{manifest_file, step.is_state() ? compressed_objects_file : objects_file}, recipients{*for_drills};
  if (!step.is_state()) files.emplace_back(backup::snapshot_file);
  for (const auto& recipient : step.target.spec.recipients) recipients.push_back(recipient.str());
  const auto stored = store_archive(step.bucket, index, std::string(backup::work_folder), files, recipients);
  if (!stored) return fail(stored.error());
  out->bytes = stored->bytes;
  return out;
}

}  // namespace endstate::kubectl
