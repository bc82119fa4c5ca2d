// Shows the problems of a fleet (controllers/model/problems.hpp). Pure.
#pragma once
#include "controllers/model/problems.hpp"
#include "src/kubectl/text/text.hpp"

namespace endstate::kubectl {

std::string problem_line(const FleetProblem& problem, reconcile::WallTime now);
// The first line of each has its cause.
std::string problems_text(const FleetProblems& problems, reconcile::WallTime now);
// Puts them before all else that is below the root.
void add_problems(const FleetProblems& problems, reconcile::WallTime now, TextTree& root);

}  // namespace endstate::kubectl
