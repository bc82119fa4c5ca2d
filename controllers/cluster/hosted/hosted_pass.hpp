// HostedPass contains what the two halves of plan_hosted share during a pass.
//
//   plan_hosted.cpp   HostedPlanner decides on the version of each part, and reports the state and problems
//   plan_writes.cpp   HostedWriter plans the writes: objects, keys, workloads, repairs, snapshots
#pragma once
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "controllers/cluster/hosted/children/found.hpp"
#include "controllers/cluster/hosted/children/site.hpp"
#include "controllers/cluster/hosted/hosted_facts.hpp"
#include "controllers/cluster/hosted/reach/exposure.hpp"
#include "controllers/cluster/hosted/release/release.hpp"
#include "controllers/cluster/hosted/release/settings_release.hpp"
#include "reconcile/kube/workloads.hpp"

namespace endstate::cluster {

struct HostedPlan;  // plan_hosted.hpp

inline constexpr std::uint8_t last_stage = 200;  // of actions that nothing else waits for

struct HostedPass {
  const HostedInput& in;
  const Site& site;
  const ReleaseInput& release;
  const ReleaseDecision& decision;
  const ExposurePlan& exposure;
  HostedPlan& out;
  std::string snapshot_before{};        // the version whose release waits for a snapshot; empty: none waits
  WallTime snapshot_since{};            // the earliest start of that snapshot
  std::optional<HostedProblem> lost{};  // a requested change that Kubernetes doesn't allow for an existing object

  std::optional<SettingsRelease> settings{};
  std::optional<HostedProblem> settings_problem{};
  bool awaits_settings = false;  // they can't be had yet, so no release begins, and a new control plane gets no API server

  // ---- questions ----
  const reconcile::Workload* found(ControlPlanePart part) const;  // null if it doesn't exist
  const v1alpha1::ClusterPackageVersion* etcd_package() const;    // of etcd's workload; null if there is none
  std::int64_t replicas(ControlPlanePart part) const { return part == ControlPlanePart::etcd ? site.members : site.replicas; }
  bool rolled_out(ControlPlanePart part, Readiness readiness) const;

  // ---- reports, written to `out` ----
  void problem(std::string_view why, std::string kind, std::string name, std::string message, bool serious = true);  // the first one counts
  void event(bool warning, std::string_view why, std::string_view action, const std::string& note);
  void look_again_after(std::optional<std::chrono::seconds> after);  // at least 1 s; the soonest wins
};

inline HostedLine is_true(std::string_view why, std::string message = {}) {
  return {reconcile::ConditionStatus::true_, why, std::move(message)};
}
inline HostedLine is_false(std::string_view why, std::string message = {}) {
  return {reconcile::ConditionStatus::false_, why, std::move(message)};
}

// The second half.
void plan_writes(HostedPass& pass);
// The same while the Cluster is paused: only what makes its pods stand still, or the rollback after an abort.
void plan_paused_writes(HostedPass& pass);

// server/settings.cpp: a Cluster's own settings.
// Returns nullopt while they can't be read or used.
std::optional<OwnSettings> read_own_settings(HostedPass& pass);
// Returns what the workloads have. A part that is missing counts as having what the spec says.
OwnSettings running_settings(const HostedInput& in, const Site& site);
// Returns the workload of a part with this package, and with the settings that the release gives it now.
ChildObject released_workload(const HostedPass& pass, ControlPlanePart part, const v1alpha1::ClusterPackageVersion& package);
bool has_released_settings(const HostedPass& pass, ControlPlanePart part);
v1alpha1::Components with_released_args(const HostedPass& pass, v1alpha1::Components package);

// restoring.cpp, in place of both halves: adds the writes that stop and start the parts. Only stopping needs a permit.
void follow_restore(const HostedInput& input, HostedPlan& out);

// controllers/cluster/etcd/room.cpp, for the first half: what is too small for the quota of etcd, or "".
std::string lack_of_room(const HostedPass& pass);

void record_release(HostedPass& pass);  // release/history.cpp, for the first half
void plan_backups(HostedPass& pass);    // controllers/cluster/etcd/backups.cpp, for the second

}  // namespace endstate::cluster
