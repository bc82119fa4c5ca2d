// The pre-flight of a previewed rollout: how its checks are found now, and how long a budget holds the rollout before its first machine.
//
// Only the budget is checked again during the simulation, because it is the only check that may pass by waiting. Other failures are
// reported once, and the simulation goes on as if they were fixed.
#pragma once
#include <cstdint>
#include <optional>

#include "controllers/machine_set/checks/preflight.hpp"
#include "controllers/machine_set/preview/input.hpp"
#include "controllers/machine_set/preview/result.hpp"
#include "controllers/machine_set/preview/step_list.hpp"
#include "controllers/machine_set/preview/world.hpp"
#include "reconcile/plan/guard.hpp"

namespace endstate::machine_set {

class PreviewChecks {
 public:
  PreviewChecks(const PreviewBounds& bounds, PreviewWorld& world, PreviewSteps& steps, Preview& result);

  // Reports once how the five checks will be for the user's rollout, when the simulation comes to them. A rollout that has passed them
  // already isn't held up by them.
  void look();
  // If a budget holds the rollout before its first machine, lets the time pass until it may go on. Returns whether it may.
  bool pass();

 private:
  void skip(bool budget_too);
  const Unjudged* unjudged(api::PreflightCheck check) const;
  void report(const api::PreflightStatus& check, const Preflight& all);
  void refuse(api::PreflightCheck check);
  bool is_held() const;
  std::optional<reconcile::Refused> refusal(const MachineSetSnapshot& s) const;
  void hold(const reconcile::Refused& why, WallTime at, std::int64_t machines);
  WallTime opens_at(MachineSetSnapshot s, std::int64_t machines);

  const PreviewBounds& bounds_;
  PreviewWorld& world_;
  PreviewSteps& steps_;
  Preview& result_;
  const Text asked_skips_;  // what the user's annotation leaves out
};

}  // namespace endstate::machine_set
