#include "controllers/cluster/hosted/server/plan_encryption.hpp"

#include <algorithm>

#include "apis/v1alpha1/names.hpp"
#include "controllers/cluster/etcd/space.hpp"
#include "controllers/cluster/hosted/plan_hosted.hpp"

namespace endstate::cluster {
namespace {

// A Deployment doesn't count a pod that is shutting down, but that still reads and writes with its own keys. One on a lost node stays
// for ever, so it counts only until a minute after its kubelet had to kill it.
bool has_leaving_server(const HostedInput& in) {
  return std::ranges::any_of(in.facts.pods, [&](const auto& pod) {
    const auto& end = pod->metadata.deletion_timestamp;
    return pod->metadata.labels.get(v1alpha1::label::component) == suffix(ControlPlanePart::api_server) && end &&
           in.now < *end + std::chrono::minutes(1);
  });
}

}  // namespace

bool plan_encryption(HostedPass& pass, bool settled) {
  const auto& in = pass.in;
  const auto since = compacts_since(in.facts.encryption);
  EncryptingServers servers{.have_file = !pass.site.encryption_file.empty(),
                            .settled = settled && !has_leaving_server(in),
                            .is_wiped = since != WallTime{} && is_wiped(access_to(pass.site), in.facts, since)};
  if (const auto& etcd = pass.out.status.etcd)
    for (const auto& snapshot : etcd->snapshots) servers.snapshots.push_back(snapshot.time);
  auto steps = plan_encryption_steps(in, servers);
  auto& out = pass.out;
  std::ranges::move(steps.plan.actions, std::back_inserter(out.actions));
  std::ranges::move(steps.plan.queries, std::back_inserter(out.queries));
  std::ranges::move(steps.plan.events, std::back_inserter(out.events));
  if (steps.plan.again) reconcile::look_again(out.again, *steps.plan.again);
  if (steps.status) out.status.encryption = std::move(steps.status);
  if (!out.problem) out.problem = std::move(steps.problem);
  out.differs = out.differs || steps.differs;
  if (steps.differs) reconcile::look_again(out.again, hosted_poll);
  return steps.is_current;
}

bool is_only_new_key(const std::optional<EncryptionState>& state) {
  if (!state || state->resources.empty() || state->had_plain_text) return false;
  return state->stale.empty() || state->stale == state->resources;
}

}  // namespace endstate::cluster
