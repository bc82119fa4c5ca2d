// plan_release decides which version each part of a Hosted control plane should have now. Pure.
//
//   upgrade     etcd -> kube-apiserver -> kube-controller-manager -> kube-scheduler
//   downgrade   kube-scheduler -> kube-controller-manager -> kube-apiserver -> etcd
//
// This order follows Kubernetes' version skew policy: no client of the API server may be newer than it.
//
// A part is changed when the ones before it are done. Kubernetes replaces the pods of a part one at a time, and a pod counts when it has
// been available for the soak time. The deadline of a step starts when its workload has the new version, so a step that the guard, a
// schedule or a pause holds up never fails. If a part fails or exceeds its deadline, the release ends: the version is rejected (the status
// keeps its name until spec.packageVersion is edited) and every part returns to the last completed version. The same happens if a user
// changes the reference back. If it is changed to a third version, that release replaces the running one.
//
// Minor versions are upgraded one at a time, through intermediate versions (model/versions.hpp). A downgrade is possible only to the
// version that the API server emulates now (KEP-4330), because an older one may not be able to read what it has stored. That also limits
// rollbacks: once the API server runs a newer minor version, a later failure takes back only the part that failed, and a user must decide
// how to continue. etcd is never downgraded by a minor version once all its members were upgraded.
#pragma once
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "controllers/cluster/hosted/children/site.hpp"
#include "controllers/cluster/hosted/release/release_input.hpp"
#include "controllers/model/versions.hpp"

namespace endstate::cluster {

// The built-in add-on needs ValidatingAdmissionPolicy v1 in the hosted cluster.
inline constexpr Minor oldest_hosted{1, 30};

enum class ReleasePhase : std::uint8_t { creating, steady, updating, rolling_back, stopped };
struct ReleaseProblem {
  std::string_view reason;
  std::string message;
};
struct ReleaseEnd {
  v1alpha1::ReleaseResult result{};
  std::string package, from, message;
};
struct ReleaseDecision {
  ReleasePhase phase{};
  std::array<std::string, std::size(all_parts)> targets;  // the package of each part; empty: the part isn't changed
  std::string current, rejected;
  std::vector<v1alpha1::UpgradeStep> steps;
  std::optional<ReleaseProblem> problem;
  std::optional<ReleaseEnd> end;     // set if a release ended in this pass
  std::string failure;               // set if a part failed in this pass, and a user must decide how to continue
  bool began = false;                // whether a release starts in this pass
  bool decided = false;              // whether the status must be stored before anything is changed: this pass changes no part
  std::string wanted{}, settings{};  // what is released (settings_release.hpp)
};

ReleaseDecision plan_release(const ReleaseInput& input);

// Returns the steps after a pause that began at `paused`: the deadlines of running steps are extended by its length.
std::vector<v1alpha1::UpgradeStep> after_pause(std::vector<v1alpha1::UpgradeStep> steps, WallTime paused, WallTime now);

}  // namespace endstate::cluster
