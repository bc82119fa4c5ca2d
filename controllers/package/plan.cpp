#include "controllers/package/plan.hpp"

#include "apis/v1alpha1/names.hpp"
#include "apis/v1alpha1/reasons/common.hpp"

namespace endstate::package {
namespace {

using reconcile::Action;
using namespace std::chrono_literals;

Action add_finalizer(const PackageSnapshot& s) {
  return reconcile::write::add_finalizer(*s.kind, *s.metadata, api::finalizer::in_use, "it is in use");
}

Action remove_finalizer(const PackageSnapshot& s) {
  return reconcile::write::remove_finalizer(*s.kind, *s.metadata, api::finalizer::in_use, "it is no longer in use");
}

std::string users_text(const PackageSnapshot& s) {
  if (s.users == 0) return s.complete ? "it is not in use" : "not known: " + s.unknown;
  const auto& first = s.first_users.front();
  std::string text =
      "used by " + first.kind.str() + " " + (first.name_space.empty() ? "" : first.name_space.str() + "/") + first.name.str();
  if (s.users > 1) text += " and " + std::to_string(s.users - 1) + " more";
  return text;
}

void set(const PackageSnapshot& s, api::PackageVersionStatus& status, std::string_view type, bool value, std::string_view reason,
         std::string message) {
  const auto& meta = *s.metadata;
  const auto* old = reconcile::find_condition(s.status->conditions, type);
  const auto wanted = value ? api::ConditionStatus::true_ : api::ConditionStatus::false_;
  api::Condition c{.type = type,
                   .status = wanted,
                   .reason = reason,
                   .message = Text(message),
                   .last_transition_time = old && old->status == wanted ? old->last_transition_time : s.now,
                   .observed_generation = meta.generation};
  reconcile::set_condition(status.conditions, std::move(c), s.now);
}

api::PackageVersionStatus package_status(const PackageSnapshot& s) {
  const bool used = s.users > 0 || !s.complete, deleting = s.metadata->deleting();
  const auto in_use = used ? api::reason::in_use : api::reason::not_in_use;
  api::PackageVersionStatus out;
  out.observed_generation = s.metadata->generation;
  out.in_use_count = s.users;
  out.in_use_by = s.first_users;
  set(s, out, api::condition::ready, !deleting, deleting ? api::reason::deleting : in_use, users_text(s));
  set(s, out, api::condition::reconciling, deleting && !used, deleting && !used ? api::reason::deleting : in_use, {});
  const bool stalled = deleting && used;
  set(s, out, api::condition::stalled, stalled, stalled ? in_use : api::reason::not_stalled,
      stalled ? "it will be deleted when it is no longer in use: " + users_text(s) : std::string());
  if (deleting || s.bundle_error.empty()) return out;
  set(s, out, api::condition::ready, false, api::reason::invalid_spec, s.bundle_error);
  set(s, out, api::condition::stalled, true, api::reason::invalid_spec, s.bundle_error);
  return out;
}

}  // namespace

PackagePlan plan_in_full(const PackageSnapshot& s) {
  PackagePlan out;
  const auto& meta = *s.metadata;
  const bool held = meta.has_finalizer(api::finalizer::in_use);
  if (s.users > 0 && !held && !meta.deleting())
    out.plan.actions.push_back(add_finalizer(s));
  else if (s.users == 0 && s.complete && held)
    out.plan.actions.push_back(remove_finalizer(s));
  for (const auto& package : s.missing) {
    auto action = reconcile::write::create(package, "its ClusterPackageVersion brings it");
    std::get<reconcile::write::Create>(action.operation).or_exists = true;
    out.plan.actions.push_back(std::move(action));
  }
  if (!s.complete) out.plan.again = 10s;
  // The actions change the resourceVersion, which the status must match, so the next pass writes the status.
  if (!out.plan.actions.empty()) return out;
  auto status = package_status(s);
  out.plan.status = reconcile::new_status(*s.kind, meta, status, !(status == *s.status));
  // GitOps tools wait for the first status.
  out.plan.status->settle = meta.deleting() || s.status->observed_generation != meta.generation ? 0ms : settle;
  out.status = std::move(status);
  return out;
}

reconcile::Plan plan(const PackageSnapshot& snapshot) { return plan_in_full(snapshot).plan; }

}  // namespace endstate::package
