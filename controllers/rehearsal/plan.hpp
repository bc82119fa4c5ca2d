// Tries the next version of a control plane on a copy of its data (backup/copy.hpp), before anything is changed. Pure; a part of the
// cluster loop's plan.
//
// An upgrade or a user asks for a rehearsal by storing it as Running. Its Job is created for the stored status, and deleted when the stored
// status has its result.
#pragma once
#include "controllers/cluster/hosted/children/found.hpp"
#include "reconcile/plan/plan.hpp"

namespace endstate::rehearsal {

// Label of the Job and its pod: a hash of the Cluster's uid.
inline constexpr std::string_view rehearsal_label = "endstate.dev/rehearsal";
std::string label_of(const v1alpha1::Cluster& cluster);
inline constexpr std::string_view members_query = "rehearsal";  // Query::id: the pods of a control plane on machines

inline constexpr std::chrono::minutes failure_retry{10};
inline constexpr std::chrono::hours pass_lasts{24};

struct RehearsalGate {
  bool is_open = true;
  std::optional<cluster::HostedProblem> problem{};  // absent if it is closed: the first rehearsal runs
};
// Returns whether the upgrade to a new minor version may begin, and asks for a rehearsal if it needs one.
RehearsalGate pass_rehearsal(const v1alpha1::Cluster& cluster, const std::string& version, reconcile::WallTime now,
                             v1alpha1::ControlPlaneStatus& status);

// Carries out the rehearsal that the Cluster's status or its annotation asks for.
void follow_rehearsal(const v1alpha1::Cluster& cluster, const cluster::HostedFacts& facts, reconcile::WallTime now,
                      v1alpha1::ControlPlaneStatus& status, reconcile::Plan& plan);

}  // namespace endstate::rehearsal
