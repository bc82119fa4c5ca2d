// Plays a story under the eyes of the judge. The same story always has the same outcome.
#pragma once
#include "e2e/sim/judge/judge.hpp"

namespace endstate::sim {

struct Outcome {
  std::optional<Violation> violation;
  seconds simulated{};
  std::uint64_t trace = 0;         // a hash over the times of all that happened
  std::vector<std::string> lines;  // the steps; indented, what the operator did
  ExcuseCounts excused{};
};

struct Watching {
  const Blindfold* blindfold = nullptr;
  bool log = false;    // the operators' log becomes a part of the lines
  std::string dump{};  // the lines end with the objects whose text contains this
  int dump_at = 0;     // the second of the story at which they are shown, too; 0: none
};

Outcome play(const Story& story, const Watching& watching = {});

// Returns a story with as few of the steps as break the same invariant.
Story shrink(Story story, const Violation& violation, const Blindfold* blindfold);

}  // namespace endstate::sim
