#include "src/kubectl/backup/run.hpp"

#include <map>
#include <set>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/reasons/backup.hpp"
#include "controllers/backup/report.hpp"
#include "controllers/model/backups.hpp"
#include "src/kubectl/archive/archive.hpp"
#include "src/kubectl/archive/meta.hpp"
#include "src/kubectl/backup/setup.hpp"
#include "src/kubectl/client/plain.hpp"
#include "src/kubectl/objects/calls.hpp"
#include "src/kubectl/text/progress_lines.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {
namespace {

using v1alpha1::BackupSubject, v1alpha1::BackupTarget;

std::string size_text(std::int64_t bytes) {
  return bytes < (10 << 20) ? std::to_string((bytes + 1023) >> 10U) + " KiB" : std::to_string(bytes >> 20U) + " MiB";
}

Result<std::string> annotate_with_now(const Session& s, const reconcile::Resource& resource, const reconcile::ObjectMeta& meta,
                                      std::string_view key) {
  auto value = reconcile::format_rfc3339_micro(s.client.now());
  const auto patched = patch_json(s.client, resource, meta.name_space.str(), meta.name.str(), annotating(key, value));
  if (!patched) return reconcile::fail(patched.error());
  return value;
}

// Asks for backups, and for drills of them, and follows the target's status. All times that it compares are the operator's.
class BackupRequest {
 public:
  BackupRequest(const Session& s, const BackupArgs& args, Ref<BackupTarget> target)
      : s_(s),
        args_(args),
        target_(std::move(target)),
        end_(s.client.mono() + args.timeout),
        shown_(s.out, terminal_of(s.out), s.client.mono()) {}

  int run(bool drill) {
    if (target_->metadata.annotations.has(v1alpha1::annotation::paused)) return s_.fail("the BackupTarget is paused", exit_code::no);
    if (const auto asked = ask(); !asked) return fail_backup_work(s_, asked.error());
    if (s_.client.is_dry_run()) {
      for (const auto& entry : backups_) s_.out << entry.first << ": would be backed up (dry run)\n";
      return exit_code::good;
    }
    if (const int code = await(&BackupRequest::look_at_backup); code != exit_code::good || !drill) return code;
    auto request = annotate_with_now(s_, reconcile::resource_of<BackupTarget>, target_->metadata, v1alpha1::annotation::drill_now);
    if (!request) return s_.fail(request.error());
    drill_request_ = std::move(*request);
    return await(&BackupRequest::look_at_drill);
  }

 private:
  enum class Outcome : std::uint8_t { open, done, failed };

  Result<void> ask() {
    const auto clusters = s_.client.list<v1alpha1::Cluster>(args_.cluster.empty() ? "" : s_.name_space);
    if (!clusters) return reconcile::fail(clusters.error());
    std::vector<std::pair<const reconcile::Resource*, const reconcile::ObjectMeta*>> asked;
    for (const auto& c : *clusters)
      if ((args_.cluster.empty() || c->metadata.name == args_.cluster) && backup::takes_etcd(*target_, *c))
        asked.emplace_back(&reconcile::resource_of<v1alpha1::Cluster>, &c->metadata);
    if (!args_.cluster.empty() && asked.empty())
      return reconcile::fail(reconcile::Code::invalid, "namespace " + s_.name_space + " has no running Cluster " + args_.cluster +
                                                           " whose etcd BackupTarget " + target_->metadata.name.str() + " takes");
    if (args_.cluster.empty()) asked.emplace_back(&reconcile::resource_of<BackupTarget>, &target_->metadata);
    for (const auto& [resource, meta] : asked) {
      if (const auto done = annotate_with_now(s_, *resource, *meta, v1alpha1::annotation::backup_now); !done)
        return reconcile::fail(done.error());
      if (resource->namespaced) backups_[meta->key().str()];
    }
    backups_[std::string(v1alpha1::state_subject)];
    return {};
  }

  // The marks that the operator arrives at when it has seen the request.
  Result<void> read() {
    const auto clusters = s_.client.list<v1alpha1::Cluster>("");
    auto target = s_.client.get<BackupTarget>("", target_->metadata.name.view());
    if (!clusters || !target) return reconcile::fail(clusters ? target.error() : clusters.error());
    target_ = std::move(*target);
    marks_[std::string(v1alpha1::state_subject)] = backup::mark_of_state(*target_, *clusters);
    for (const auto& c : *clusters) marks_[c->metadata.key().str()] = backup::mark_of_cluster(*target_, *c);
    return {};
  }

  Outcome tell(const BackupSubject& subject, const std::string& text, Outcome outcome) {
    shown_.erase();
    s_.out << subject.name.view() << ": " << plain(text) << std::endl;
    return outcome;
  }
  Outcome look_at_backup(const BackupSubject& subject) {
    const auto name = subject.name.str();
    if (subject.mark.view() == marks_[name]) seen_.try_emplace(name, subject.change_time);
    const auto seen = seen_.find(name);
    if (seen == seen_.end()) return Outcome::open;
    if (subject.latest && subject.latest->time >= seen->second) {
      backups_[name] = subject.latest->name.str();
      return tell(subject, "backup " + backups_[name] + ", " + size_text(subject.latest->bytes), Outcome::done);
    }
    const auto& failure = subject.backup_failure;
    return failure && failure->time >= seen->second ? tell(subject, failure->message.str(), Outcome::failed) : Outcome::open;
  }
  Outcome look_at_drill(const BackupSubject& subject) {
    if (subject.proven && subject.proven->name.view() >= backups_[subject.name.str()])
      return tell(subject, "proven in a drill", Outcome::done);
    const auto& failure = subject.drill_failure;
    const bool is_new = failure && target_->status.drill_request == drill_request_ && failure->time >= target_->status.drill_request_time;
    return is_new ? tell(subject, failure->message.str(), Outcome::failed) : Outcome::open;
  }

  int await(Outcome (BackupRequest::*look)(const BackupSubject&)) {
    std::set<std::string> open;
    for (const auto& entry : backups_) open.insert(entry.first);
    int code = exit_code::good;
    for (;; s_.client.sleep(std::chrono::seconds(1))) {
      if (const auto done = read(); !done) return s_.fail(done.error());
      std::erase_if(open, [&](const std::string& name) {
        const auto* subject = backup::find_subject(*target_, name);
        const auto outcome = subject ? (this->*look)(*subject) : Outcome::open;
        if (outcome == Outcome::failed) code = exit_code::no;
        return outcome != Outcome::open;
      });
      if (open.empty()) return code;
      shown_.show_meanwhile({{"waiting for", join_with({open.begin(), open.end()}, ", ")}}, s_.client.mono());
      if (s_.client.mono() < end_) continue;
      return s_.fail("not over yet: " + join_with({open.begin(), open.end()}, ", ") +
                         (target_->status.subjects.empty() ? ". Does the operator run, and with --job-image?" : ""),
                     exit_code::pending);
    }
  }

  const Session& s_;
  const BackupArgs& args_;
  Ref<BackupTarget> target_;
  const reconcile::MonoTime end_;
  std::map<std::string, std::string> backups_, marks_;  // by subject
  std::map<std::string, reconcile::WallTime> seen_;     // the same: when the operator saw the request
  std::string drill_request_;
  ProgressLines shown_;
};

bool is_proven(const BackupTarget& target, const BackupIndex& index) {
  const auto* subject = backup::find_subject(target, index.subject);
  return subject && subject->proven && subject->proven->name == index.name;
}

int print_backups(const Session& s, const BackupArgs& args, const BackupTarget& target, const std::vector<BackupIndex>& all) {
  auto items = Json::array();
  std::vector<std::vector<std::string>> rows{{"SUBJECT", "BACKUP", "AGE", "SIZE", "VERSION", "NOTE"}};
  for (const auto& index : all) {
    const auto* subject = backup::find_subject(target, index.subject);
    const bool is_former = subject && subject->identity.view() != index.identity;
    items.push_back(Json::parse(index_text(index)));
    items.back()["lastProven"] = is_proven(target, index);
    rows.push_back({index.subject, index.name, age(backup::backup_time(index.name).value(), s.client.now()), size_text(index.bytes),
                    plain(index.kubernetes_version),
                    is_proven(target, index) ? "last proven"
                    : is_former              ? "of an earlier Cluster"
                                             : ""});
  }
  if (!args.output.empty())
    s.out << Json{{"items", items}}.dump(2) << "\n";
  else if (all.empty())
    s.err << "No backups found.\n";
  else
    s.out << table(rows);
  return exit_code::good;
}

int verify_backups(const Session& s, const BackupArgs& args, const BackupTarget& target, const BackupBucket& bucket,
                   const std::vector<BackupIndex>& all) {
  std::map<std::string, const BackupIndex*> newest;
  for (const auto& index : all)
    if (backup::find_subject(target, index.subject) || !args.cluster.empty()) newest[index.subject] = &index;
  if (newest.empty()) return s.fail(bucket.url() + " has no such backup", exit_code::no);
  int code = exit_code::good;
  for (const auto& subject : target.status.subjects)
    if (args.cluster.empty() && !newest.contains(subject.name.str())) code = s.fail(subject.name.str() + " has no backup", exit_code::no);
  for (const auto& [subject, index] : newest) {
    const auto opened = open_archive(bucket, *index, args.key_file);
    s.out << subject << ": " << (opened ? "backup " + index->name + " is whole, and opens with this key" : opened.error().message)
          << std::endl;
    if (!opened) code = exit_code::no;
  }
  if (code != exit_code::good) return code;
  const auto noted = annotate_with_now(s, reconcile::resource_of<BackupTarget>, target.metadata, v1alpha1::annotation::key_verified);
  if (!noted) s.err << "warning: the BackupTarget doesn't record this: " << noted.error().message << "\n";
  return code;
}

}  // namespace

int run_backup(const Session& s, const BackupArgs& args, const reconcile::Credentials& credentials) {
  if (args.verb == BackupVerb::setup)
    if (const auto done = set_up_target(s, args, credentials.server); !done) return fail_backup_work(s, done.error());
  if (args.verb == BackupVerb::setup && s.client.is_dry_run()) return exit_code::good;
  const auto target = named_target(s.client, args.target);
  if (!target) return target.error().code == reconcile::Code::invalid ? fail_backup_work(s, target.error()) : s.fail(target.error());
  if (args.verb == BackupVerb::setup || args.verb == BackupVerb::now)
    return BackupRequest(s, args, *target).run(args.drill || args.verb == BackupVerb::setup);
  auto access = access_of(s.client, **target);
  if (!access) return fail_backup_work(s, access.error());
  const BackupBucket bucket(std::move(*access));
  const auto all = list_backups(bucket, args.cluster.empty() ? "" : s.name_space + "/" + args.cluster);
  if (!all) return fail_backup_work(s, all.error());
  return args.verb == BackupVerb::list ? print_backups(s, args, **target, *all) : verify_backups(s, args, **target, bucket, *all);
}

}  // namespace endstate::kubectl
