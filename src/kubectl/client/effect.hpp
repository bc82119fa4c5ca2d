// Waits until the operator has taken what a command has asked for, and says how it went.
#pragma once
#include <cstdint>
#include <functional>
#include <string>

#include "src/kubectl/client/decision.hpp"
#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

struct RequestEffect {
  enum class Is : std::uint8_t { awaited, reached, missed } is{};
  std::string why{};  // awaited: what delays it, if that is known; reached: a note; missed: the error
};
using LookAtEffect = std::function<Result<RequestEffect>()>;

// Prints a decision after its write was sent, and returns the exit code. The time of `wait` counts from `began`.
int report_decision(const Session& session, const WriteDecision& decision, DryRun dry_run, const WaitArgs& wait, reconcile::MonoTime began,
                    const LookAtEffect& look);

// Returns the exit code of a command that has worked on several objects.
int worse_exit_code(int a, int b);

}  // namespace endstate::kubectl
