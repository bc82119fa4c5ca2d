// What the files of problems.hpp share. Private to them.
#pragma once
#include <span>

#include "controllers/model/problem.hpp"
#include "controllers/model/records.hpp"

namespace endstate {

// What usually ends by itself is no problem before it has lasted for this long.
inline constexpr std::chrono::seconds problem_patience{60};

// A condition that is a problem while it has that status. The first row that fits counts, so a row for one reason comes first.
struct ConditionProblem {
  std::string_view type;
  reconcile::ConditionStatus status{};
  std::string_view reason;  // empty: any
  std::string_view title;   // empty: it is no problem
  Urgency urgency = Urgency::warning;
  ProblemLayer layer = ProblemLayer::changes;
  std::string_view holds_up{};
  std::chrono::seconds after{0};
};

struct ProblemSubject {
  std::string_view kind;
  const reconcile::ObjectMeta& meta;
  reconcile::Text cluster{};

  FleetProblem problem() const;  // about it, with `describe` as the next command
  std::string command(std::string_view words) const;
};

// A reason that is among them already isn't added again.
void add_condition_problems(const ProblemSubject& subject, const std::vector<reconcile::Condition>& conditions,
                            std::span<const ConditionProblem> rows, reconcile::WallTime now, FleetProblems& out);

void add_server_problems(const FleetRecords& records, reconcile::WallTime now, FleetProblems& out);  // server_groups.cpp, with Repairs
void add_object_problems(const FleetRecords& records, reconcile::WallTime now, FleetProblems& out);  // object_problems.cpp: other kinds

}  // namespace endstate
