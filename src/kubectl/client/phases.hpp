// Runs the phases of `bootstrap`, `adopt`, `restore` and `reset`. Each phase finds out what an earlier run has done, so the same command
// finishes an interrupted one.
#pragma once
#include <functional>
#include <string>
#include <vector>

#include "src/kubectl/client/session.hpp"

namespace endstate::kubectl {

struct CommandPhase {
  std::string name, what;
  std::function<int()> run;         // returns an exit code, and has printed why if that isn't 0
  bool changes = true;              // a dry run only names it, and all phases after it
  std::function<bool()> is_done{};  // by an earlier run
};

// Prints a line for each phase, and stops at the first that fails. Returns the exit code.
int run_phases(const std::vector<CommandPhase>& phases, bool is_dry_run, std::ostream& out, std::ostream& err);

// Returns the exit code of a phase with this result.
inline int end_phase(const Session& s, const Result<void>& done, int code = exit_code::server) {
  return done ? exit_code::good : s.fail(done.error().message, code);
}

}  // namespace endstate::kubectl
