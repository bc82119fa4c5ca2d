#include "src/kubectl/restore/exercise.hpp"

#include "apis/v1alpha1/identity.hpp"
#include "reconcile/json/encode.hpp"
#include "src/kubectl/archive/access.hpp"
#include "src/kubectl/archive/meta.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/client/then.hpp"
#include "src/kubectl/jobs/start.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/restore/objects.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail;

constexpr const char* exercise_name = "exercise";  // of its BackupTarget, which is paused, and owns all else that it makes

class RestoreExercise {
 public:
  RestoreExercise(const Session& s, const reconcile::Credentials& credentials, const SavedState& state, const SourceTarget& source,
                  const BucketAccess& given, reconcile::MonoTime end)
      : s_(s), credentials_(credentials), state_(state), source_(source), given_(given), bucket_(given), end_(end) {}

  int run() {
    const auto done = then(try_objects(), [&] { return make_target(); });
    int code = done ? exit_code::good : fail_backup_work(s_, done.error());
    for (const auto& entry : done ? state_.entries("Cluster") : std::vector<SavedState::Entry>()) {
      const auto cluster = s_.client.read<v1alpha1::Cluster>(entry.text);
      const auto said = cluster ? try_cluster(**cluster) : fail(cluster.error());
      s_.out << reference_to(parse_object(entry.text)).str() << ": " << plain(said ? *said : said.error().message) << std::endl;
      if (!said && code != exit_code::no) code = said.error().code == Code::cancelled ? exit_code::pending : exit_code::no;
    }
    const auto cleaned = remove_exercise(s_.client);
    if (!cleaned) (void)s_.fail(cleaned.error());
    if (code != exit_code::good) return s_.fail("a restore wouldn't bring everything back", code);
    s_.out << "a restore would bring everything back. No bucket was written to, and no host was reached\n";
    return cleaned ? code : exit_code::pending;
  }

 private:
  Result<void> try_objects() const {
    return then(create_saved_objects(s_, credentials_, state_, StatePart::control_planes, true),
                [&] { return create_saved_objects(s_, credentials_, state_, StatePart::machines, true); });
  }

  Result<void> make_target() {
    const auto access = access_for_jobs(state_, source_, given_);
    auto spec = source_.saved.spec;
    spec.s3 = access.place;
    spec.drill_key_ref = {"endstate-backup-exercise-drill"};
    auto objects = access_objects_of(exercise_name, access, spec.s3);
    objects.push_back(drill_key_secret(spec.drill_key_ref.name.str(), source_.drill_key));
    auto target = annotating(v1alpha1::annotation::paused, exercise_name);
    target.merge_patch({{"apiVersion", "endstate.dev/v1alpha1"},
                        {"kind", "BackupTarget"},
                        {"metadata", {{"name", exercise_name}}},
                        {"spec", Json::parse(reconcile::encode(spec))}});
    const auto made = create_json(s_.client, reconcile::resource_of<v1alpha1::BackupTarget>, target);
    if (!made) return fail(made.error());
    owners_ = Json::array(
        {{{"apiVersion", target["apiVersion"]}, {"kind", "BackupTarget"}, {"name", exercise_name}, {"uid", dig(*made, "metadata.uid")}}});
    for (auto& object : objects) {
      object["metadata"]["ownerReferences"] = owners_;
      if (auto applied = apply_json(s_.client, object); !applied) return applied;
    }
    return {};
  }

  Ref<v1alpha1::ClusterPackageVersion> package_of(const v1alpha1::Cluster& cluster) const {
    for (const auto& entry : state_.entries("ClusterPackageVersion"))
      if (auto one = s_.client.read<v1alpha1::ClusterPackageVersion>(entry.text);
          one && (*one)->metadata.name == cluster.status.control_plane.package_version)
        return std::move(*one);
    return nullptr;
  }

  // Returns what has worked.
  Result<std::string> try_cluster(const v1alpha1::Cluster& cluster) const {
    const auto type = cluster.spec.control_plane.type;
    const bool is_hosted = type == v1alpha1::ControlPlaneType::hosted;
    if (type == v1alpha1::ControlPlaneType::external || (is_hosted && cluster.status.control_plane.package_version.empty()))
      return "it has no etcd that endstate backs up";
    const auto subject = cluster.metadata.key().str();
    const auto index = newest_backup(bucket_, subject, v1alpha1::identity_of(cluster.metadata).str());
    if (!index) return fail(index.error());
    if (!*index)
      return is_hosted ? Result<std::string>(fail(Code::invalid, "this bucket has no backup of its etcd"))
                       : "it runs on, but this bucket has no backup of its etcd";
    const auto options = job_options(s_.client);
    const auto components = options ? components_for(cluster, package_of(cluster).get(), source_.saved) : fail(options.error());
    if (!components) return fail(components.error());
    const auto first = backup::copy_steps(
        {.options = *options,
         .components = *components,
         .service_range = cluster::site_of(cluster).service_range,
         .opening = backup::reading_step(
             *options, "copy", {std::string("--target=") + exercise_name, "--subject=" + subject, "--backup=" + (*index)->name})});
    const auto name = "exercise-" + reconcile::hash_of(subject + owners_.dump());
    auto job = job_manifest(backup::job_with(backup::system_metadata(name),
                                             backup::system_pod(*options, first, backup::plugin_step(*options, "read-secrets", {}))));
    job["metadata"]["ownerReferences"] = owners_;
    const auto began = s_.client.now();
    const auto made = create_json(s_.client, reconcile::resource_of<reconcile::Job>, job);
    const auto report = made ? await_job(s_.client, name, "read-secrets", end_) : fail(made.error());
    if (!report) return fail(report.error());
    return "its backup " + (*index)->name + " runs after " + age(began, s_.client.now()) + ", and " + report->note;
  }

  const Session& s_;
  const reconcile::Credentials& credentials_;
  const SavedState& state_;
  const SourceTarget& source_;
  const BucketAccess& given_;
  const BackupBucket bucket_;
  const reconcile::MonoTime end_;
  Json owners_;
};

}  // namespace

Result<void> remove_exercise(Client& client) {
  const auto& targets = reconcile::resource_of<v1alpha1::BackupTarget>;
  for (const auto end = client.mono() + std::chrono::minutes(2);; client.sleep(std::chrono::seconds(1))) {
    const auto left = get_json(client, targets, "", exercise_name);
    if (!left) return fail(left.error());
    if (annotation_in(*left, v1alpha1::annotation::paused) != exercise_name || client.is_dry_run()) return {};
    if (client.mono() >= end) return fail(Code::cancelled, kubectl_name(*left) + " is still being deleted");
    if (auto sent = delete_object(client, targets, "", exercise_name); !sent) return sent;
  }
}

int exercise_restore(const Session& session, const reconcile::Credentials& credentials, const SavedState& state, const SourceTarget& source,
                     const BucketAccess& given, reconcile::MonoTime end) {
  return RestoreExercise(session, credentials, state, source, given, end).run();
}

}  // namespace endstate::kubectl
