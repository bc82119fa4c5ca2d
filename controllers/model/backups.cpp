#include "controllers/model/backups.hpp"

#include <algorithm>

#include "apis/v1alpha1/reasons/backup.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::backup {
namespace {

using reconcile::WallTime;
using v1alpha1::BackupSubject, v1alpha1::BackupTarget;

constexpr std::chrono::minutes time_for_a_job{30};

std::string what_calls_for_backup(const v1alpha1::Cluster& cluster) {
  const auto& plane = cluster.status.control_plane;
  std::string out(cluster.metadata.annotations.get(v1alpha1::annotation::backup_now));
  const auto add = [&](std::string_view part) { out.append(" ").append(part); };
  add(cluster.metadata.key().str());
  for (const auto& certificate : plane.certificates)
    for (const auto& fingerprint : certificate.fingerprints) add(fingerprint.view());
  for (const auto& rotation : plane.rotations) add(rotation.name.str().append(reconcile::name_of(rotation.stage)));
  if (plane.encryption) add(plane.encryption->key.view());
  // The meta cluster's own backup must also have the packages with that key.
  if (plane.encryption && cluster.spec.control_plane.machine_set_ref && plane.encryption->stage == v1alpha1::EncryptionStage::trust)
    add("new");
  add(cluster.spec.control_plane.type == v1alpha1::ControlPlaneType::machines ? plane.version.view() : plane.package_version.view());
  if (!cluster.status.history.empty()) add(reconcile::format_rfc3339(cluster.status.history.back().start_time));
  return out;
}

std::string spec_generation(const BackupTarget& target) { return std::to_string(target.metadata.generation.value_or(0)) + " "; }

void add_proof(const BackupTarget& target, const BackupSubject& subject, WallTime now, BackupCover& out) {
  auto line = proof_of(target, subject, now);
  line.message = "BackupTarget " + target.metadata.name.str() + ": " + line.message;
  if (!out.proof || (out.proof->holds && !line.holds)) out.proof = std::move(line);
  if (const auto end = overdue_at(target, subject); end > now) out.ends = std::min(end, out.ends.value_or(end));
}

void add_etcd(const BackupTarget& target, const v1alpha1::Cluster& cluster, WallTime now, BackupCover& out) {
  out.takes_etcd = true;
  const auto *own = find_subject(target, cluster.metadata.key().str()), *state = find_subject(target, v1alpha1::state_subject);
  if (own) add_proof(target, *own, now, out);
  if (own && own->oldest_time != WallTime{}) out.oldest = std::min(own->oldest_time, out.oldest.value_or(own->oldest_time));
  if (own && own->latest && own->latest->name.view() > out.newest) {
    out.newest = own->latest->name.str();
    out.newest_in = target.metadata.name.str();
  }
  const auto has_it = [&](const BackupSubject* s) { return s && s->latest && s->latest->time >= own->change_time; };
  if (own && own->mark.view() == mark_of_cluster(target, cluster) && has_it(own) && has_it(state)) return;
  out.lacking = target.metadata.name.str();
  const auto late = own ? own->change_time + time_for_a_job : now + time_for_a_job;
  const bool is_late = late <= now && own->mark.view() == mark_of_cluster(target, cluster);
  if (late > now) out.ends = std::min(late, out.ends.value_or(late));
  out.is_failing = out.is_failing || (own && own->backup_failure) || (state && state->backup_failure) || is_late ||
                   target.metadata.annotations.has(v1alpha1::annotation::paused);
}

bool runs_etcd(const v1alpha1::Cluster& cluster) {
  const auto type = cluster.spec.control_plane.type;
  return (type == v1alpha1::ControlPlaneType::hosted || type == v1alpha1::ControlPlaneType::machines) && !cluster.metadata.deleting();
}

bool has_run(const v1alpha1::Cluster& cluster) {
  const auto& plane = cluster.status.control_plane;
  return !(cluster.spec.control_plane.type == v1alpha1::ControlPlaneType::hosted ? plane.package_version : plane.version).empty();
}

}  // namespace

bool selects(const BackupTarget& target, const v1alpha1::Cluster& cluster) {
  return runs_etcd(cluster) && (!target.spec.cluster_selector || matches(*target.spec.cluster_selector, cluster.metadata.labels));
}

bool needs_backups(const v1alpha1::Cluster& cluster) {
  return runs_etcd(cluster) && cluster.metadata.annotations.get(v1alpha1::annotation::no_backups) != "true";
}

std::string how_to_get_backups(const v1alpha1::Cluster& cluster) {
  return "run `kubectl endstate backup setup` or, if it needs no backups: kubectl annotate --overwrite -n " +
         cluster.metadata.name_space.str() + " cluster.endstate.dev " + cluster.metadata.name.str() + " " +
         std::string(v1alpha1::annotation::no_backups) + "=true";
}

bool takes_etcd(const BackupTarget& target, const v1alpha1::Cluster& cluster) { return has_run(cluster) && selects(target, cluster); }

const BackupSubject* find_subject(const BackupTarget& target, std::string_view name) {
  const auto found = std::ranges::find_if(target.status.subjects, [&](const BackupSubject& s) { return s.name == name; });
  return found == target.status.subjects.end() ? nullptr : &*found;
}

std::string mark_of_cluster(const BackupTarget& target, const v1alpha1::Cluster& cluster) {
  return reconcile::hash_of(spec_generation(target) + what_calls_for_backup(cluster));
}

std::string mark_of_state(const BackupTarget& target, const std::vector<reconcile::Ref<v1alpha1::Cluster>>& clusters) {
  auto text = spec_generation(target).append(target.metadata.annotations.get(v1alpha1::annotation::backup_now));
  for (const auto& cluster : clusters) text += what_calls_for_backup(*cluster) + (takes_etcd(target, *cluster) ? "+" : "-");
  return reconcile::hash_of(text);
}

WallTime overdue_at(const BackupTarget& target, const BackupSubject& subject) {
  const auto backups = subject.latest ? subject.latest->time + 2 * interval(target.spec, subject.name.view()) : subject.start_time;
  // A drill needs a backup that is newer than the proven one.
  const auto between_drills = std::max(drill_interval(target.spec), interval(target.spec, subject.name.view()));
  const auto drills = subject.proven ? subject.proven_time + 2 * between_drills : subject.start_time + time_for_a_job;
  return std::min(backups, drills) + time_for_a_job;
}

ProofLine proof_of(const BackupTarget& target, const BackupSubject& subject, WallTime now) {
  namespace why = v1alpha1::reason;
  const auto whose = subject.name == v1alpha1::state_subject ? std::string("endstate's state") : "Cluster " + subject.name.str();
  const auto facts = subject.proven ? "the last proven backup of " + whose + " is of " + reconcile::format_rfc3339(subject.proven->time)
                                    : "no backup of " + whose + " is proven yet";
  for (const auto* failure : {&subject.backup_failure, &subject.drill_failure})
    if (*failure) {
      const auto& reason = (*failure)->reason;
      const auto known = reason == why::drill_failed        ? why::drill_failed
                         : reason == why::bucket_taken_over ? why::bucket_taken_over
                                                            : why::backup_failed;
      return {false, known, (*failure)->message.str() + "; " + facts};
    }
  if (now >= overdue_at(target, subject)) return {false, why::backup_overdue, facts};
  return {subject.proven.has_value(), subject.proven ? why::ready : why::backup_pending, facts};
}

BackupCover cover_of(const std::vector<reconcile::Ref<BackupTarget>>& targets, const v1alpha1::Cluster& cluster, WallTime now) {
  BackupCover out;
  for (const auto& target : targets) {
    if (target->metadata.deleting()) continue;
    const bool takes_it = takes_etcd(*target, cluster);
    if (takes_it) add_etcd(*target, cluster, now, out);
    const auto* state = find_subject(*target, v1alpha1::state_subject);
    const bool is_enough = cluster.spec.control_plane.type == v1alpha1::ControlPlaneType::external;
    if (state && (is_enough || (takes_it && out.proof))) add_proof(*target, *state, now, out);
  }
  return out;
}

std::optional<ProofLine> proof_of(const v1alpha1::Cluster& cluster, const BackupCover& cover) {
  if (cover.proof) return cover.proof;
  if (cover.takes_etcd) return ProofLine{false, v1alpha1::reason::backup_pending, "no backup of it has been taken yet"};
  if (!has_run(cluster) || !needs_backups(cluster)) return std::nullopt;
  return ProofLine{false, v1alpha1::reason::no_backup_target,
                   "no BackupTarget selects it, so it would be lost with its disks: " + how_to_get_backups(cluster)};
}

}  // namespace endstate::backup
