// The gates that the upgrade of a control plane passes before anything is changed, whatever its type: skew, copy, rehearsal. Pure.
#pragma once
#include <functional>

#include "controllers/cluster/hosted/children/found.hpp"

namespace endstate::cluster {

enum class UpgradeGate : std::uint8_t { skew, copy, rehearsal };

struct GatedUpgrade {
  std::string version;  // for people, and as the annotation skip-rehearsal names it
  std::string package;  // as the annotation skip-snapshot names it
  std::optional<HostedProblem> skew{};
  std::function<bool()> awaits_snapshot{};  // if it is set, that snapshot is the copy, and not a backup
  bool needs_copy = true;
  bool is_one_way = false;    // without a BackupTarget, only such an upgrade waits for a copy
  bool is_recorded = true;    // in the stored history, which calls for its backup
  bool is_new_minor = false;  // of Kubernetes
};
struct ClosedGate {
  UpgradeGate gate;
  std::optional<HostedProblem> problem{};  // it is serious unless it ends by itself
};
// Returns the first gate that holds the upgrade, or nullopt. A rehearsal is asked for in `status`.
std::optional<ClosedGate> closed_gate(const v1alpha1::Cluster& cluster, const backup::BackupCover& cover, const GatedUpgrade& upgrade,
                                      WallTime now, v1alpha1::ControlPlaneStatus& status);

}  // namespace endstate::cluster
