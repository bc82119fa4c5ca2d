// Before a node is drained for an update, its host downloads the artifacts of the update. Its pods still run meanwhile, and the guard isn't
// asked yet. So a download that takes long or fails uses up no budget, and keeps no node closed.
#include <algorithm>

#include "apis/v1alpha1/identity.hpp"
#include "apis/v1alpha1/prefetch.hpp"
#include "controllers/machine/pass.hpp"
#include "reconcile/json/encode.hpp"

namespace endstate::machine {

namespace {

constexpr std::chrono::seconds prefetch_wait{600};  // after this the update starts anyway, and fails if an artifact can't be downloaded
constexpr std::size_t max_prefetch = 65'536;        // in bytes; all annotations of an object may have 262,144 together

bool brings_patches(const Package& package) {
  const auto& to = package.version->spec;
  return is_from_distribution(to) &&
         std::ranges::none_of(package.replaces, [&](const auto& from) { return from && returns_to_earlier_patches(*from, to); });
}

// Returns the artifacts and patches of the versions that the host doesn't have yet.
api::Prefetch desired_prefetch(const Pass& p) {
  api::Prefetch out;
  const auto& have = p.assignment->spec.packages;
  for (const Package& package : p.in.packages) {
    if (!package.version) continue;
    const auto& uid = api::identity_of(package.version->metadata);
    if (std::any_of(have.begin(), have.end(), [&](const auto& h) { return h.version.uid == uid; })) continue;
    if (brings_patches(package)) out.patches.push_back({uid, *package.version->spec.install});
    const auto artifacts = artifacts_of(package.version->spec);
    out.artifacts.insert(out.artifacts.end(), artifacts.begin(), artifacts.end());
  }
  out.id = Text(reconcile::hash_of(reconcile::encode(out.artifacts) + (out.patches.empty() ? "" : reconcile::encode(out.patches))));
  return out;
}

void request_prefetch(Pass& p, std::string_view text) {
  auto a = reconcile::write::annotate(reconcile::kind_of<api::HostAssignment>, p.assignment->metadata, api::prefetch::annotation, text,
                                      "let host " + p.assignment->spec.node_name.str() + " fetch what revision " + p.revision + " needs");
  a.cluster = p.in.connection;
  p.out.actions.push_back(std::move(a));
}

}  // namespace

api::Disruption disruption_for(const Pass& p, const Package& package) {
  const auto& spec = package.version->spec;
  if (!is_from_distribution(spec)) return disruption(spec);
  const auto& status = p.assignment->status;
  const auto* reported = find_condition(status.conditions, api::prefetch::condition);
  const bool has_them =
      reported && reported->reason == api::prefetch::nothing_to_patch && status.observed_prefetch == desired_prefetch(p).id;
  const bool is_idle = (has_them || !brings_patches(package)) && disruption(spec) != api::Disruption::reboot;
  return is_idle ? std::min(disruption(spec), api::Disruption::restart_service) : disruption(spec);
}

bool prefetched(Pass& p) {
  const auto* reported = find_condition(p.assignment->status.conditions, api::prefetch::condition);
  if (!reported || p.silent()) return true;  // the agent can't prefetch, or can't be reached
  const api::Prefetch desired = desired_prefetch(p);
  const std::string text = reconcile::encode(desired);
  if ((desired.artifacts.empty() && desired.patches.empty()) || text.size() > max_prefetch) return true;
  const bool requested = p.assignment->metadata.annotations.get(api::prefetch::annotation) == text;
  if (!requested) request_prefetch(p, text);
  const bool answered = requested && p.assignment->status.observed_prefetch == desired.id;
  if (answered && reported->status == ConditionStatus::true_) return true;

  const std::string message = answered ? reported->message.str() : "the host hasn't begun to fetch what revision " + p.revision + " needs";
  const auto* shown = find_condition(p.machine.status.conditions, api::prefetch::condition);
  const WallTime since = shown && shown->status == ConditionStatus::false_ ? shown->last_transition_time : p.now;
  p.condition(api::prefetch::condition, ConditionStatus::false_, reason::prefetching, message);
  const auto left = p.left(since, prefetch_wait);
  // A host that can't be patched isn't drained in vain. Its set is Stalled at its progress deadline, and names the cause.
  if (left <= left.zero() && desired.patches.empty()) return true;
  p.block("HostAssignment", p.assignment->metadata.name, reason::prefetching, message);
  if (left > left.zero()) p.again(left);
  return false;
}

}  // namespace endstate::machine
