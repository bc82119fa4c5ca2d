#include "controllers/model/problem_parts.hpp"

#include <algorithm>
#include <format>

#include "reconcile/base/strings.hpp"

namespace endstate {

std::string ProblemSubject::command(std::string_view words) const {
  return std::format("kubectl endstate {} {}/{}{}{}", words, reconcile::lower(kind), meta.name.view(),
                     meta.name_space.empty() ? "" : " -n ", meta.name_space.view());
}

FleetProblem ProblemSubject::problem() const {
  return {.urgency = Urgency::warning,
          .layer = ProblemLayer::changes,
          .kind = kind,
          .name_space = meta.name_space,
          .name = meta.name,
          .cluster = cluster,
          .next = command("describe")};
}

void add_condition_problems(const ProblemSubject& subject, const std::vector<reconcile::Condition>& conditions,
                            std::span<const ConditionProblem> rows, reconcile::WallTime now, FleetProblems& out) {
  const auto first = out.size();
  std::vector<std::string_view> judged;
  for (const auto& row : rows) {
    const auto* c = reconcile::find_condition(conditions, row.type);
    if (c == nullptr || c->status != row.status || (!row.reason.empty() && c->reason != row.reason) ||
        std::ranges::contains(judged, row.type))
      continue;
    judged.push_back(row.type);
    const bool is_known = std::ranges::contains(std::span(out).subspan(first), c->reason, &FleetProblem::reason);
    if (row.title.empty() || is_known || (row.after > row.after.zero() && now - c->last_transition_time < row.after)) continue;
    auto& p = out.emplace_back(subject.problem());
    p.urgency = row.urgency, p.layer = row.layer, p.title = row.title, p.holds_up = row.holds_up;
    p.reason = c->reason, p.message = c->message, p.since = c->last_transition_time;
  }
}

}  // namespace endstate
