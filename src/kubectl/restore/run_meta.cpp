// `restore --from`: rebuilds a meta cluster. A ConfigMap records how far it has come, so that a second run continues.
#include "apis/v1alpha1/reasons/backup.hpp"
#include "controllers/backup/report.hpp"
#include "reconcile/json/untrusted.hpp"
#include "src/kubectl/archive/meta.hpp"
#include "src/kubectl/client/phases.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/client/then.hpp"
#include "src/kubectl/enrolment/enrol.hpp"
#include "src/kubectl/objects/installation.hpp"
#include "src/kubectl/restore/exercise.hpp"
#include "src/kubectl/restore/follow.hpp"
#include "src/kubectl/restore/hosts.hpp"
#include "src/kubectl/restore/objects.hpp"
#include "src/kubectl/restore/obstacles.hpp"
#include "src/kubectl/restore/operator.hpp"
#include "src/kubectl/restore/run.hpp"
#include "src/kubectl/restore/values.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

using reconcile::Code, reconcile::fail;

constexpr const char* record_name = "endstate-restore";

class MetaRestore {
 public:
  MetaRestore(const Session& s, const RestoreMetaArgs& args, const BucketAccess& access, const NewHome& home)
      : s_(s), args_(args), access_(access), bucket_(access), home_(home), end_(s.client.mono() + args.timeout) {}

  int run() {
    std::vector<CommandPhase> phases{{"check", "opens the backup, and checks both meta clusters", [this] { return check(); }, false}};
    const auto add = [&](const char* name, const char* what, const char* recorded_as, Result<void> (MetaRestore::*work)()) {
      const auto is_done = [this, recorded_as] { return recorded_as != nullptr && !recorded(recorded_as).empty(); };
      phases.push_back({name, what, [this, work] { return ended((this->*work)()); }, true, is_done});
    };
    if (args_.is_exercise) {
      phases.push_back({"exercise", "tries the restore, and removes it again",
                        [this] { return exercise_restore(s_, home_.credentials, *state_, *source_, access_, end_); }});
    } else {
      add("claim", "makes this meta cluster the owner of the bucket", "objects", &MetaRestore::claim);
      add("values", "gives the chart its former values", "values", &MetaRestore::give_values);
      add("objects", "creates all objects but those of machines", "control-planes", &MetaRestore::create_control_planes);
      add("etcd", "begins the restore of each Hosted control plane", nullptr, &MetaRestore::restore_all_etcd);
      add("machines", "creates the Machines and Hosts", "operator", &MetaRestore::create_machines);
      phases.push_back({"hosts", "waits for the control planes, and enrols their hosts", [this] { return finish_all(); }});
    }
    const int code = run_phases(phases, s_.client.is_dry_run(), s_.out, s_.err);
    return code == exit_code::good && s_.client.is_dry_run() ? tell_dry_run() : code;
  }

 private:
  int ended(const Result<void>& done) const { return done ? exit_code::good : fail_backup_work(s_, done.error()); }

  int check() {
    if (const auto opened = then(open(), [&] { return remove_exercise(s_.client); }); !opened) return ended(opened);
    if (!args_.is_exercise) return ended(check_both());
    const auto empty = check_new_meta(s_.client, *state_);
    return empty ? exit_code::good : fail_backup_work(s_, empty.error());
  }
  int finish_all() {
    await_clusters();
    for (const auto& cluster : state_->all("Cluster"))
      if (!unusable_.contains(reference_to(cluster))) finish(cluster);
    give_settings();
    list_rest();
    for (const auto& line : left_) s_.out << "left to you: " << plain(line) << "\n";
    if (code_ != exit_code::good) return s_.fail("not all is restored: remove the causes", code_);
    s_.out << "restored\n";
    return code_;
  }
  int tell_dry_run() {
    s_.client.unstored().clear();
    for (const char* kind : {"Cluster", "MachineSet"})
      for (const auto& object : state_->all(kind)) {
        s_.out << reference_to(object).str() << " would be restored (dry run)\n";
        s_.client.unstored().push_back(object.dump());
      }
    return exit_code::good;
  }
  std::string recorded(const std::string& key) const { return reconcile::text_at(dig(record_, "data"), key); }
  Result<void> record(const std::string& key, const std::string& value) {
    auto patched = patch_json(s_.client, core_resource::config_map, system_, record_name, {{"data", {{key, value}}}});
    if (!patched) return fail(patched.error());
    record_ = std::move(*patched);
    return {};
  }

  Result<void> open() {
    auto found = get_json(s_.client, core_resource::config_map, system_, record_name);
    if (!found) return fail(found.error());
    record_ = std::move(*found);
    auto name = record_.is_null() ? args_.state : recorded("state");
    if (!record_.is_null() && !args_.state.empty() && args_.state != name)
      return fail(Code::invalid, "this meta cluster was restored from the state " + name + " in " + recorded("from") + ": use a new one");
    if (name.empty()) {
      const auto all = backup_names(bucket_, std::string(v1alpha1::state_subject));
      if (!all) return fail(all.error());
      if (all->empty())
        return fail(Code::invalid, bucket_.url() +
                                       " has no backup of endstate's state: is the prefix right? To find deleted ones, the credentials "
                                       "need s3:ListBucketVersions");
      name = all->front();
      if (all->size() > 1) other_state_ = ". The one before is --state " + (*all)[1];
    }
    const auto index = find_backup(bucket_, std::string(v1alpha1::state_subject), name);
    if (!index) return fail(index.error());
    auto archive = open_archive(bucket_, *index, args_.key_file);
    if (!archive)
      return fail(Code::invalid, archive.error().message + (archive.error().message.starts_with("wrong key") ? "" : other_state_));
    if (const auto problem = check_state(archive->objects, archive->manifest); !problem.empty())
      return fail(Code::invalid, "the state " + name + " isn't whole: " + problem + other_state_);
    state_.emplace(std::move(*archive));
    s_.out << "opened the state " << name << ", which is " << age(backup::backup_time(name).value(), s_.client.now()) << " old"
           << std::endl;
    auto source = source_target(*state_, bucket_, *index);
    if (!source) return fail(source.error());
    source_ = std::move(*source);
    return check_lasting(*source_, access_);
  }

  Result<void> check_both() {
    const auto meta = meta_uid(s_.client);
    if (!meta) return fail(meta.error());
    meta_ = *meta;
    if (!record_.is_null()) return {};
    if (meta_ == dig_text(state_->manifest(), "meta.uid"))
      return fail(Code::conflict, "the old meta cluster is alive: it is this one. For one cluster, use `restore cluster`");
    const auto replicas = check_new_meta(s_.client, *state_);
    if (!replicas) return fail(replicas.error());
    replicas_ = *replicas;
    if (auto off = check_old_meta(*state_, home_.ca); !off || args_.old_meta_is_off) return off;
    return fail(Code::invalid, "the old meta cluster doesn't answer here. Make sure that it can't come back, and add --old-meta-is-off");
  }

  // From here on, an old operator that comes back pauses its Clusters at its next backup.
  Result<void> claim() {
    if (record_.is_null()) {
      auto made = create_json(
          s_.client, core_resource::config_map,
          {{"metadata", {{"name", record_name}, {"namespace", system_}}},
           {"data", {{"from", bucket_.url()}, {"state", dig_text(state_->manifest(), "name")}, {"replicas", std::to_string(replicas_)}}}});
      if (!made) return fail(made.error());
      record_ = std::move(*made);
    }
    const auto owner = bucket_.owner();
    if (!owner) return fail(owner.error());
    return bucket_.claim(meta_, owner->value_or(BucketOwner{}).meta);
  }

  // The clusters come back without the values, too, so a failure is only reported.
  Result<void> give_values() {
    if (const auto given = restore_values(s_.client, home_.credentials, *state_); !given)
      left_.push_back("the chart's values can't be set: " + given.error().message);
    const auto deployment = get_operator(s_.client);
    if (!deployment) return fail(deployment.error());
    const auto& replicas = dig(*deployment, "spec.replicas");
    return then(replicas > 0 ? record("replicas", replicas.dump()) : Result<void>(), [&] { return record("values", "done"); });
  }

  Result<void> point() {
    return std::exchange(has_pointed_, true) ? Result<void>() : point_target(s_, *state_, *source_, access_, home_.credentials.server);
  }

  // The operator must see no object before all are there that it would look for. Control planes need no Machine, so they begin first.
  Result<void> create_control_planes() {
    if (auto stopped = stop_operator(s_.client); !stopped) return stopped;
    s_.out << "the operator manages no machine until all objects are there; if this is interrupted, run it again" << std::endl;
    return then(
        create_saved_objects(s_, home_.credentials, *state_, StatePart::control_planes), [&] { return point(); },
        [&] { return pause_other_targets(s_.client, *state_, *source_, home_.credentials.server); },
        [&] { return record("control-planes", "done"); });
  }
  Result<void> restore_all_etcd() {
    for (const auto& cluster : state_->all("Cluster"))
      if (auto begun = restore_etcd(cluster); !begun) return begun;
    return {};
  }
  Result<void> create_machines() {
    const auto replicas = std::stoll(recorded("replicas"));
    if (recorded("objects").empty()) {
      if (has_objects(*state_, StatePart::machines)) {
        if (auto started = start_operator(s_.client, replicas, true); !started) return started;
        if (auto made = create_saved_objects(s_, home_.credentials, *state_, StatePart::machines); !made) return made;
      }
      if (auto done = then(resume_deletions(s_.client, *state_), [&] { return record("objects", "done"); }); !done) return done;
    }
    return then(start_operator(s_.client, replicas, false), [&] { return record("operator", "done"); });
  }

  // A cluster that has data again is never taken back a second time, also if its ClusterRestore was deleted since.
  Result<void> restore_etcd(const Json& cluster) {
    const auto own = reference_to(cluster);
    const auto live = get_json(s_.client, *state_resource("Cluster"), own.name_space, own.name);
    if (!live) return fail(live.error());
    if (live->is_null() || !dig(*live, "metadata.deletionTimestamp").is_null()) {
      s_.out << own.str() << " was deleted here, and is left out" << std::endl;
      unusable_.insert(own);
      return {};
    }
    if (dig_text(cluster, "spec.controlPlane.type") != "Hosted" || !recorded(own.name_space + "." + own.name).empty()) return {};
    if (dig_text(cluster, "status.controlPlane.packageVersion").empty()) return {};  // it is created as a new one
    if (dig(*live, "spec.paused") == true || dig(*live, "metadata.annotations").contains(v1alpha1::annotation::paused))
      give_up(own, "it is paused, so its restore waits: end the pause, and run this again", exit_code::pending);
    const auto others = s_.client.list<v1alpha1::ClusterRestore>(own.name_space);
    if (!others) return fail(others.error());
    for (const auto& one : *others)
      if (one->spec.cluster_name == own.name && (!is_over(*one) || one->status.phase == v1alpha1::RestorePhase::succeeded)) {
        restores_[one->metadata.key()] = own;
        return {};
      }
    if (!recorded("operator").empty() && dig_text(dig_condition(*live, v1alpha1::condition::connected), "status") == "True") return {};
    const auto newest = newest_backup(bucket_, own.name_space + "/" + own.name, identity_in(cluster));
    if (!newest) return fail(newest.error());
    if (!*newest) {
      give_up(own, "this bucket has no backup of its etcd. Restore it from another one with `restore cluster --target`, or delete it",
              exit_code::no);
      return {};
    }
    if (auto pointed = point(); !pointed) return pointed;
    const auto name = create_restore(s_.client, own.name_space,
                                     {.cluster_name = own.name, .backup = (*newest)->name, .target_name = source_->saved.metadata.name});
    if (!name) return fail(name.error());
    restores_[{own.name_space, *name}] = own;
    s_.out << own.str() << " gets the backup " << (*newest)->name << ". Its hosts call " << endpoint_url(cluster)
           << ": that must lead to its API servers here" << std::endl;
    return {};
  }

  void give_up(const StateReference& cluster, const std::string& why, int code) {
    unusable_.insert(cluster);
    left_.push_back(cluster.str() + ": " + why);
    if (code_ != exit_code::no) code_ = code;
  }
  void await_clusters() {
    std::vector<reconcile::Key> keys;
    keys.reserve(restores_.size());
    for (const auto& [key, cluster] : restores_)
      if (!unusable_.contains(cluster)) keys.push_back(key);
    for (const auto& [key, code] : follow_restores(s_, keys, end_)) {
      const auto& cluster = restores_[key];
      if (code == exit_code::pending) give_up(cluster, "its restore isn't over yet", code);
      if (code == exit_code::no) give_up(cluster, "its restore has failed. `kubectl endstate restore cluster` takes an older backup", code);
      if (code != exit_code::good) continue;
      if (const auto noted = record(cluster.name_space + "." + cluster.name, "restored"); !noted)
        give_up(cluster, noted.error().message, exit_code::no);
    }
  }
  void finish(const Json& cluster) {
    const auto left = take_back_hosts(s_, *state_, cluster, home_);
    if (!left) return give_up(reference_to(cluster), "its hosts can't be looked after: " + left.error().message, exit_code::no);
    left_.insert(left_.end(), left->begin(), left->end());
    if (code_ == exit_code::good && std::ranges::any_of(*left, [](const auto& line) { return line.starts_with(late_hosts); }))
      code_ = exit_code::pending;
  }

  // They come last, because they restart the API servers. What this cluster has already stays.
  void give_settings() {
    if (state_->own_settings().empty() || !recorded("settings").empty()) return;
    const auto& resource = *state_resource("Cluster");
    const std::string name(v1alpha1::meta_cluster_name);
    auto meta = get_json(s_.client, resource, system_, name);
    auto settings = state_->own_settings();
    if (meta && !meta->is_null()) {
      for (const auto& field : dig(*meta, "spec.controlPlane").items()) settings.erase(field.key());
      meta = patch_json(s_.client, resource, system_, name, {{"spec", {{"controlPlane", settings}}}});
    }
    if (meta && !meta->is_null() && record("settings", "done"))
      s_.out << "this meta cluster is getting the settings of the old one"
             << (settings.contains("encryption") ? "; its encryption needs what `kubectl endstate addon rights` prints" : "") << std::endl;
    else
      left_.push_back("give this meta cluster the settings of the old one: " + settings.dump());
  }

  void list_rest() {
    if (auto values = values_left(s_.client, *state_); !values.empty()) left_.push_back(std::move(values));
    for (const auto& what : state_->left_out())
      left_.push_back(what + " isn't restored: it is the old meta cluster itself, or a repair that was running");
    for (const auto& channel : list_json(s_.client, *state_resource("ReleaseChannel"), "").value_or(std::vector<Json>()))
      if (annotation_in(channel, v1alpha1::annotation::paused) == paused_for_person)
        left_.push_back(reference_to(channel).str() + " stays paused: a release was running, and its gates need their approvals again");
    for (const auto& target : list_json(s_.client, *state_resource("BackupTarget"), "").value_or(std::vector<Json>()))
      if (annotation_in(target, v1alpha1::annotation::paused) == paused_for_bucket)
        left_.push_back(reference_to(target).str() + " stays paused: when you end that, it takes its bucket from the old meta cluster");
    for (const auto& saved : state_->all("ClusterClass"))
      if (const auto live = get_json(s_.client, *state_resource("ClusterClass"), "", dig_text(saved, "metadata.name"));
          live && !live->is_null() && dig(*live, "spec") != dig(saved, "spec"))
        left_.push_back(reference_to(saved).str() +
                        " existed here with another spec: its Clusters keep the saved one, but new ones get this");
    for (const auto& installer : state_->all("CronJob"))
      left_.push_back(reference_to(installer).str() + " is restored without its ServiceAccount, rights and Secrets: apply them again");
    const auto hosts = s_.client.list<v1alpha1::Host>("").value_or(std::vector<Ref<v1alpha1::Host>>());
    if (const auto free = std::ranges::count_if(hosts, [](const auto& host) { return waits_for_enrolment(*host); }); free > 0)
      left_.push_back(counted(free, "free host") + " can't be reached from here: kubectl endstate enrol --all --ssh");
  }

  const Session& s_;
  const RestoreMetaArgs& args_;
  const BucketAccess& access_;
  const BackupBucket bucket_;
  const NewHome& home_;
  const reconcile::MonoTime end_;
  const std::string system_{v1alpha1::system_namespace};
  Json record_;                // null: nothing was changed yet
  std::string meta_;           // the uid of this meta cluster
  std::int64_t replicas_ = 1;  // of the operator, before the restore
  std::string other_state_;    // a hint for errors
  std::optional<SavedState> state_;
  std::optional<SourceTarget> source_;
  bool has_pointed_ = false;                           // this run has given its bucket to the target
  std::map<reconcile::Key, StateReference> restores_;  // with their Clusters
  std::set<StateReference> unusable_;
  std::vector<std::string> left_;
  int code_ = exit_code::good;
};

}  // namespace

int run_restore_meta(const Session& s, const RestoreMetaArgs& args, const reconcile::Credentials& credentials) {
  auto access = access_from(args.bucket);
  if (!access) return s.fail(access.error().message, exit_code::usage);
  const auto loaded = reconcile::load_secrets(credentials);
  if (!loaded) return s.fail(loaded.error().message, exit_code::usage);
  const NewHome home{{.server = args.host_server, .tls_server_name = args.host_tls_server_name}, credentials, loaded->ca_pem};
  if (const auto usable = enrolment_text({}, {.text = "-"}, home.address, credentials, home.ca); !usable && !args.is_exercise) {
    auto why = usable.error().message;
    if (const auto flag = why.find("--server"); flag != std::string::npos) why.insert(flag + 2, "host-");
    return s.fail(why, exit_code::usage);
  }
  return MetaRestore(s, args, *access, home).run();
}

}  // namespace endstate::kubectl
