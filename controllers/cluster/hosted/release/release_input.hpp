// The input of plan_release (release.hpp). It has its own header, so that ReleaseState (release_state.hpp) can use it without depending on
// plan_release. Pure data.
#pragma once
#include <array>
#include <chrono>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include "apis/v1alpha1/cluster.hpp"
#include "controllers/cluster/hosted/children/site.hpp"
#include "controllers/model/skew.hpp"
#include "controllers/model/versions.hpp"

namespace endstate::cluster {

struct PartNow {
  bool exists = false;
  std::string package;      // the package version of its workload
  bool settled = false;     // whether all its pods have the newest template and are available
  std::string failure;      // why the workload reports that it makes no progress; empty if it doesn't
  std::string pod_problem;  // why its new pods aren't running, for users
};

struct ReleaseInput {
  std::string wanted, current, rejected;  // current: the last completed version; empty: none yet
  std::vector<v1alpha1::UpgradeStep> steps;
  std::array<PartNow, std::size(all_parts)> parts;
  Versions versions;  // all existing versions
  Kubelets kubelets;
  bool pause_on_failure = false;
  std::chrono::seconds patience{0};                                 // PartNow::failure is ignored for this time after a step began
  std::array<std::chrono::seconds, std::size(all_parts)> limits{};  // the deadline of a step, per part
  std::function<bool(std::string_view hop)> hold;  // called before the first step of a version; true: something else must be done first
  std::string failure;                             // ReleaseDecision::failure of the release that has stopped
  WallTime now{};
  bool aborted = false;  // a user has rejected the wanted version (abort.hpp)
};

}  // namespace endstate::cluster
