// Takes the snapshots of etcd that are due (controllers/cluster/etcd/snapshots.hpp), and reports them in the condition EtcdBackedUp.
#include <algorithm>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
#include "controllers/cluster/etcd/job_facts.hpp"
#include "controllers/cluster/etcd/members.hpp"
#include "controllers/cluster/etcd/snapshots.hpp"
#include "controllers/cluster/hosted/hosted_pass.hpp"
#include "controllers/cluster/hosted/plan_hosted.hpp"

namespace endstate::cluster {
namespace {

namespace api = v1alpha1;
namespace reason = api::reason;

void report_snapshots(HostedPass& pass, const std::vector<api::EtcdSnapshot>& there, const std::string& failure,
                      const std::string& unchecked) {
  WallTime newest{};
  for (const auto& s : there) newest = std::max(newest, s.time);
  const auto last = there.empty() ? std::string("none has been taken yet") : "the newest is of " + reconcile::format_rfc3339(newest);
  if (!failure.empty())
    pass.out.backed_up = is_false(reason::snapshot_failed, failure + "; " + last);
  else if (there.empty() || pass.in.now - newest > 2 * pass.site.snapshots.interval + snapshot_limit)
    pass.out.backed_up = is_false(reason::snapshot_pending, last);
  else
    pass.out.backed_up = is_true(reason::ready, unchecked.empty() ? last : last + "; " + unchecked);
}

// The Jobs go first, because they are the record of the snapshots, and their pods hold the claim.
void drop_lost_snapshots(HostedPass& pass) {
  constexpr const char* why = "the snapshots were on the disk of a Node that is gone";
  const auto &claim = pass.in.facts.lost_snapshots->metadata, &meta = pass.in.cluster.metadata;
  pass.out.backed_up = is_false(reason::snapshot_pending, why);
  // The Node may come back, and until etcd is whole without it, they may be the only copy.
  for (std::int64_t i = 0; i < pass.site.members; ++i)
    if (const auto* pod = member_pod(pass.site, pass.in.facts, i); !pod || !is_ready(*pod) || !pass.in.facts.lost_volumes.empty()) return;
  bool has_jobs = false;
  for (const auto& job : pass.in.facts.jobs) {
    if (!job->metadata.name.view().starts_with(pass.site.child("etcd-snapshot-"))) continue;
    has_jobs = true;
    if (!job->metadata.deleting()) pass.out.actions.push_back(remove_job(*job, why));
  }
  if (has_jobs || claim.deleting() || pass.out.permit) return;
  pass.out.actions.push_back(reconcile::write::remove(reconcile::kind_of<reconcile::PersistentVolumeClaim>, claim, why));
  pass.out.actions.back().guarded = true;
  pass.out.permit = reconcile::PermitRequest{.cluster = meta.key(),
                                             .operation = api::operation::control_plane_repair,
                                             .subject = meta.key(),
                                             .subject_uid = meta.uid,
                                             .revision = claim.uid};
}

}  // namespace

void plan_backups(HostedPass& pass) {
  if (pass.in.facts.restore) return;  // the next snapshot could replace the one that is being restored
  if (pass.in.facts.lost_snapshots) return drop_lost_snapshots(pass);
  static const std::vector<api::EtcdSnapshot> none;
  const auto& there = pass.out.status.etcd ? pass.out.status.etcd->snapshots : none;
  const auto* package = pass.etcd_package();
  auto plan = plan_snapshots({.site = pass.site,
                              .facts = pass.in.facts,
                              .there = there,
                              .package = package ? package->metadata.name.str() : std::string(),
                              .image = package ? package->spec.components.etcd.image.str() : std::string(),
                              .etcdutl_image = package ? package->spec.components.etcdutl_image.str() : std::string(),
                              .member = ready_member(pass.site, pass.in.facts),
                              .before = pass.snapshot_before,
                              .since = pass.snapshot_since,
                              .now = pass.in.now});
  for (auto& a : plan.actions) pass.out.actions.push_back(std::move(a));
  pass.look_again_after(plan.again);
  if (!pass.snapshot_before.empty() && !plan.failure.empty())
    pass.problem(reason::snapshot_failed, "Job", pass.site.name_space + "/" + plan.job,
                 "the upgrade to " + pass.release.wanted + " waits for a snapshot of etcd: " + plan.failure +
                     ". To upgrade without one: kubectl annotate cluster.endstate.dev " + pass.site.name + " " +
                     std::string(api::annotation::skip_snapshot) + "=" + pass.release.wanted,
                 false);
  report_snapshots(pass, there, plan.failure, plan.unchecked);
}

}  // namespace endstate::cluster
