// Takes the snapshots of etcd that are due (controllers/cluster/etcd/snapshots.hpp), and reports them in the condition EtcdBackedUp.
#include <algorithm>

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/common.hpp"
#include "apis/v1alpha1/reasons/hosted.hpp"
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

}  // namespace

void plan_backups(HostedPass& pass) {
  if (pass.in.facts.restore) return;  // the next snapshot could replace the one that is being restored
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
                 "the release of " + pass.release.wanted + " waits for a snapshot of etcd: " + plan.failure +
                     ". To release without one: kubectl annotate cluster.endstate.dev " + pass.site.name + " " +
                     std::string(api::annotation::skip_snapshot) + "=" + pass.release.wanted,
                 false);
  report_snapshots(pass, there, plan.failure, plan.unchecked);
}

}  // namespace endstate::cluster
