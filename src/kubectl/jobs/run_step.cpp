
#include <fstream>
#include <thread>

#include "controllers/backup/pods.hpp"
#include "src/kubectl/archive/etcd_file.hpp"
#include "src/kubectl/archive/meta.hpp"
#include "src/kubectl/client/kubeconfig.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/client/session.hpp"
#include "src/kubectl/client/then.hpp"
#include "src/kubectl/jobs/copy_steps.hpp"
#include "src/kubectl/jobs/run.hpp"
#include "src/kubectl/jobs/steps.hpp"
#include "src/kubectl/jobs/volume.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail;

// A new pod's first connections are refused until its node has applied the NetworkPolicies.
Result<void> download_snapshot(const MemberVolume& volume, const std::string& url) {
  const auto slash = url.rfind('/') + 1;
  const auto rclone = [&](std::vector<std::string> words) {
    words.insert(words.begin(), {"rclone", "--config=", "--log-format=", "--contimeout=10s", "--http-url=" + url.substr(0, slash),
                                 "--ca-cert=" + cluster::key_path("etcd-ca.crt"), "--client-cert=" + cluster::key_path("etcd-client.crt"),
                                 "--client-key=" + cluster::key_path("etcd-client.key")});
    return output_of({std::move(words)});
  };
  auto size = rclone({"size", "--json", ":http:"});
  for (const auto end = std::chrono::steady_clock::now() + std::chrono::minutes(3); !size && std::chrono::steady_clock::now() < end;) {
    std::this_thread::sleep_for(std::chrono::seconds(2));
    size = rclone({"size", "--json", ":http:"});
  }
  if (!size) return fail(Code::unavailable, "the pod that offers the file can't be reached: " + plain(size.error().message));
  const auto counted = parse_object(*size);
  if (!dig(counted, "bytes").is_number_integer() || dig(counted, "count") != 1) return fail(Code::invalid, url + " isn't offered");
  if (auto room = volume.make_room(dig(counted, "bytes").get<std::int64_t>()); !room) return room;
  const auto copied = rclone({"copyto", "--multi-thread-streams=0", ":http:" + url.substr(slash), volume.download().string()});
  if (!copied) return fail(Code::unavailable, plain(copied.error().message));
  return {};
}

Result<void> volume_step(const BackupStepArgs& args) {
  const MemberVolume volume(backup::member_folder, args.id);
  if (args.step == "download") return download_snapshot(volume, args.url);
  if (args.step == "fill") return volume.end_filling();
  if (args.step == "swap") return volume.swap();
  if (args.step == "swap-back") return then(volume.swap_back(), [&] { return volume.drop_restored(); });
  if (args.step == "clean")
    return then(volume.clean(), [&] { return MemberVolume(backup::member_folder, backup::way_back(args.id)).clean(); });
  return fail(Code::invalid, "there is no step '" + args.step + "'");
}

backup::StepReport report_revision() {
  const auto path = backup::in_folder(backup::member_folder, backup::member_database);
  if (std::error_code error; !std::filesystem::exists(path, error) && !error) return {};
  const auto revision = EtcdFile(path).revision();
  return revision ? backup::StepReport{.revision = *revision} : backup::StepReport{.note = revision.error().message};
}

Result<backup::StepReport> reading_step(const BackupStepArgs& args, const Common& flags) {
  const auto credentials = user_credentials(flags, [](const char* name) { return std::getenv(name); });
  if (!credentials) return fail(credentials.error());
  Client client(*credentials, {.timeout = std::chrono::minutes(5)});
  if (args.step == "rehearse") return examine_copy(client, *credentials, args);
  if (args.step == "member-keys") return prepare_member_client(client, args);
  const auto target = client.get<v1alpha1::BackupTarget>("", args.target);
  if (!target) return fail(target.error());
  auto access = access_of(client, **target);
  if (!access) return fail(access.error());
  access->uses_proxy = true;
  const auto key = read_secret_key(client, std::string(v1alpha1::system_namespace), (*target)->spec.drill_key_ref.name.str(), "key");
  if (!key) return fail(key.error());
  const auto key_file = OpenFile::in_memory(*key);
  const BackupBucket bucket(std::move(*access));
  const StepContext step{client, args, **target, bucket, key_file.path()};
  if (args.step == "keys") return prepare_snapshot(step);
  if (args.step == "upload") return upload_backup(step);
  if (args.step == "drill") return prepare_drill(step);
  if (args.step == "copy") return prepare_copy(step);
  if (args.step == "fetch") return fetch_for_restore(step);
  return fail(Code::invalid, "there is no step '" + args.step + "'");
}

Result<backup::StepReport> any_step(const BackupStepArgs& args, const Common& flags) {
  if (args.step == "read-secrets") return read_drill_secrets();
  if (args.step == "empty") return prepare_empty_copy();
  if (args.step == "hold") return hold_copy_open(std::chrono::seconds(args.seconds));
  if (!args.target.empty() || args.step == "rehearse" || args.step == "member-keys") return reading_step(args, flags);
  if (args.id.empty()) return fail(Code::invalid, "only endstate's own Jobs run steps");
  if (const auto done = volume_step(args); !done) return fail(done.error());
  return args.step == "swap-back" ? report_revision() : backup::StepReport{};
}

}  // namespace

int run_backup_step(const BackupStepArgs& args, const Common& flags, std::ostream& err) {
  const auto result = any_step(args, flags);
  const auto text = report_text(result ? *result : backup::StepReport{.error = result.error().message, .reason = result.error().reason});
  err << text << "\n";
  std::ofstream("/dev/termination-log", std::ios::in | std::ios::out) << text;  // only the kubelet creates it
  return result ? exit_code::good : exit_code::no;
}

}  // namespace endstate::kubectl
