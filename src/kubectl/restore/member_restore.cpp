#include "src/kubectl/restore/member_restore.hpp"

#include <cstdlib>
#include <filesystem>

#include "controllers/backup/pods.hpp"
#include "controllers/common/minor.hpp"
#include "reconcile/json/encode.hpp"
#include "src/catalog/web.hpp"
#include "src/common/architecture.hpp"
#include "src/common/encryption_config.hpp"
#include "src/kubectl/archive/etcd_file.hpp"
#include "src/kubectl/archive/meta.hpp"
#include "src/kubectl/jobs/start.hpp"
#include "src/kubectl/jobs/steps.hpp"
#include "src/kubectl/restore/embedded.hpp"
#include "src/kubectl/ssh/bundle.hpp"
#include "src/kubectl/ssh/script.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail;

// The meta cluster's etcd has the packages of its own members, which would go back to those without the present key.
Result<void> check_has_present_key(const v1alpha1::Cluster& cluster, const std::vector<Json>& saved) {
  const auto& present = cluster.status.control_plane.encryption;
  if (cluster.spec.control_plane.kubeconfig_secret || !present || saved.empty()) return {};
  const auto& was = dig(saved.front(), "status.controlPlane.encryption");
  const bool is_new = present->stage == v1alpha1::EncryptionStage::trust;  // no object has it yet
  if (present->key == dig_text(was, "key") ? is_new || dig_text(was, "stage") != "Trust" : is_new && present->resources.empty()) return {};
  return fail(Code::conflict, "the meta cluster's members got the key " + present->key.str() +
                                  " after this backup: choose a later one, or bootstrap a new meta cluster for `restore --from`");
}

}  // namespace

std::string missing_key(const std::set<std::string>& used, const std::string& of_backup, const std::string& of_member) {
  const auto saved = keys_of_config(of_backup), present = keys_of_config(of_member);
  for (const auto& name : used) {
    const auto is_named = [&](const auto& key) { return key.name == name; };
    const auto known = std::ranges::find_if(saved, is_named);
    if (known != saved.end() ? !present.contains(*known) : std::ranges::none_of(present, is_named)) return name;
  }
  return {};
}

MemberRestore::MemberRestore(const Session& s, const RestoreClusterArgs& args, const v1alpha1::Cluster& cluster,
                             std::vector<RemoteJob> members)
    : s_(s), args_(args), cluster_(cluster), ssh_(args.ssh), members_(std::move(members)) {
  ssh_.parallel = static_cast<int>(members_.size());  // each waits for a quorum
  ssh_.skip_checks.emplace_back("modules");
}

std::string MemberRestore::snapshot() const { return backup::in_folder(folder_.path().string(), backup::snapshot_file); }

Result<void> MemberRestore::fetch() {
  if (const auto bundle = load_agent_bundle(ssh_); !bundle) return fail(Code::invalid, bundle.error().message);
  const auto opened = open_target(s_.client, args_.target);
  const auto index = opened ? find_backup(opened->bucket, cluster_.metadata.key().str(), args_.backup) : fail(opened.error());
  if (!index) return fail(index.error());
  const auto& version = cluster_.status.control_plane.version;
  const auto was = cluster::minor_of(index->kubernetes_version), is = cluster::minor_of(version.view());
  if (was && is && (was->minor > is->minor || was->minor + 1 < is->minor))
    return fail(Code::invalid, "the backup is of Kubernetes " + index->kubernetes_version + ", which " + version.str() + " can't read");
  auto folder = TemporaryFolder::make();
  if (!folder) return fail(folder.error());
  folder_ = std::move(*folder);
  const auto archive = open_archive(opened->bucket, *index, opened->key.path(), folder_.path());
  if (!archive) return fail(archive.error());
  std::vector<Json> objects;
  for (const auto& text : archive->objects) objects.push_back(parse_object(text));
  keys_ = MemberKeys::among(objects);
  encryption_ = encryption_config_among(objects);
  return check_has_present_key(cluster_, objects);
}

// The revision is the time in microseconds, as after a Hosted cluster's restore. So it rises, whichever backup came before.
Result<void> MemberRestore::compare() {
  const auto revision = EtcdFile(snapshot()).revision();
  const auto used = revision ? keys_in_use(snapshot()) : fail(revision.error());
  if (!used) return fail(Code::invalid, "the backup's snapshot can't be read: " + used.error().message);
  const auto seen = on_members("look", "is looked at", {});
  if (!seen)
    return fail(Code::conflict,
                seen.error().message +
                    "\nIf a member is lost for good, annotate its Machine with endstate.dev/force-delete. If all are, add --onto");
  std::vector<std::string> peers;
  for (const auto& member : *seen) {
    if (const auto ca = fact_of(member.facts, "ca"); ca.empty() || !keys_.pki("ca.crt").starts_with(ca))
      return fail(Code::invalid, "it is another cluster's backup: " + member.name + " has another CA");
    if (const auto key = missing_key(*used, encryption_, fact_of(member.facts, "encryption")); !key.empty())
      return fail(Code::invalid, "the backup's objects are encrypted with the key " + key + ", which " + member.name +
                                     " lacks: add it to the EncryptionConfiguration of each member first");
    peers.push_back(fact_of(member.facts, "peer"));
  }
  v1alpha1::Components components;
  components.etcd.image = fact_of(seen->front().facts, "image");
  // Without an API, etcd's own image is tried, before any member is stopped.
  request_.image = backup::etcdutl_image(job_options(s_.client).value_or(backup::JobOptions{}), components);
  request_.run = backup::backup_name(s_.client.now());
  request_.peers = join_with(peers, ",");
  request_.bump = std::max<std::int64_t>(s_.client.now().time_since_epoch().count() - *revision, 1);
  return {};
}

Result<std::string> MemberRestore::run() {
  const auto file = snapshot(), sum = sha256_of_file(file);
  auto copies = members_;
  for (auto& job : copies) job = copying(job.name, job.address, file, sum, std::string(v1alpha1::kubeadm::snapshot_file));
  run_remotely(copies, ssh_, "gets the backup", s_.out);
  const auto copied = all_ended(copies);
  if (const auto filled = copied ? on_members("unpack", "unpacks it", request_) : fail(copied.error()); !filled)
    return fail(Code::conflict, "etcd wasn't touched:\n" + filled.error().message);
  s_.out << "All members have the backup, and start again with it." << std::endl;
  const auto switched = on_members("switch", "starts with it", request_);
  if (!switched) return fail(switched.error());
  if (std::ranges::all_of(*switched, [](const RemoteJob& member) { return member.facts.contains("unnamed"); }))
    s_.err << "warning: no member's admin.conf works. Make sure that the ConfigMap kube-system/kubeadm-config has kubernetesVersion: "
           << fact_of(switched->front().facts, "unnamed") << "\n";
  return fact_of(switched->front().facts, "former");
}

Result<std::vector<RemoteJob>> MemberRestore::on_members(const char* step, const std::string& doing,
                                                         const v1alpha1::kubeadm::RestoreRequest& request) {
  const auto work = (sh_assignment("step", step) + sh_assignment("request", reconcile::encode(request)))
                        .append(script_body(restore_step_source()))
                        .append("start_step");
  auto jobs = members_;
  for (auto& job : jobs) {
    auto setup = ssh_;
    if (archs_.contains(job.name)) setup.arch = archs_[job.name];
    const auto bundle = load_agent_bundle(setup);
    if (!bundle) return fail(Code::invalid, bundle.error().message);
    job.script = setup_script({job.name, "none", "", {}, {}, job.address}, setup, *bundle, work);
  }
  run_remotely(jobs, ssh_, doing, s_.out);
  // This happens at the first step, which only looks.
  const auto known = archs_.size();
  for (const auto& job : jobs)
    if (const auto machine = machine_that_refused(job.failure); !machine.empty() && ssh_.arch.empty())
      archs_.emplace(job.name, architecture_of(machine));
  if (archs_.size() > known) return on_members(step, doing, request);
  if (const auto ended = all_ended(jobs); !ended) return fail(ended.error());
  return jobs;
}

}  // namespace endstate::kubectl
