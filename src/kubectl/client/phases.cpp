#include "src/kubectl/client/phases.hpp"

namespace endstate::kubectl {

int run_phases(const std::vector<CommandPhase>& phases, bool is_dry_run, std::ostream& out, std::ostream& err) {
  bool is_past_checks = false;
  for (std::size_t i = 0; i < phases.size(); ++i) {
    const auto& phase = phases[i];
    is_past_checks = is_past_checks || phase.changes;
    const bool is_done = phase.is_done && phase.is_done(), is_only_named = is_dry_run && is_past_checks;
    out << "[" << i + 1 << "/" << phases.size() << "] " << phase.name << ": " << phase.what
        << (is_done         ? " (done before)"
            : is_only_named ? " (dry run)"
                            : "")
        << std::endl;
    const int code = is_done || is_only_named ? exit_code::good : phase.run();
    if (code == exit_code::good) continue;
    if (is_past_checks) err << "kubectl-endstate: the phase " << phase.name << " hasn't ended; run the same command again to go on\n";
    return code;
  }
  return exit_code::good;
}

}  // namespace endstate::kubectl
