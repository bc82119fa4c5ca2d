#include "src/kubectl/text/problems.hpp"

#include <format>

namespace endstate::kubectl {

std::string problem_line(const FleetProblem& p, reconcile::WallTime now) {
  return plain(std::format("{}: {}: {} {}{}{}{}: {}{}{}", reconcile::name_of(p.urgency), p.title.view(), p.kind.view(), p.name_space.view(),
                           p.name_space.empty() ? "" : "/", p.name.view(),
                           p.since == reconcile::WallTime{} ? "" : ", for " + age(p.since, now), p.reason.view(),
                           p.message.empty() ? "" : ": ", p.message.view()));
}

std::string problems_text(const FleetProblems& problems, reconcile::WallTime now) {
  std::string out;
  for (const auto& p : problems) {
    out += problem_line(p, now) + "\n";
    if (!p.holds_up.empty()) out += "    holds up: " + plain(p.holds_up) + "\n";
    out += "    next:     " + plain(p.next) + "\n";
  }
  return out;
}

void add_problems(const FleetProblems& problems, reconcile::WallTime now, TextTree& root) {
  constexpr std::size_t most_shown = 10;
  if (problems.empty()) return;
  TextTree node{"problems"};
  for (const auto& p : std::span(problems).first(std::min(problems.size(), most_shown))) node.add(problem_line(p, now));
  if (problems.size() > most_shown) node.add(std::format("... and {} more: kubectl endstate status", problems.size() - most_shown));
  root.below.insert(root.below.begin(), std::move(node));
}

}  // namespace endstate::kubectl
