// What the parts of one simulation share, and its clock.
#pragma once
#include <functional>
#include <string>
#include <vector>

#include "e2e/sim/records.hpp"
#include "e2e/sim/site.hpp"
#include "e2e/sim/truth.hpp"

namespace endstate::sim {

struct Stage {
  Stage(const Story& story, const Blindfold* blindfold, reconcile::Log log) : setup(story.setup), site(story, blindfold, std::move(log)) {}

  const Setup setup;
  Site site;
  Records records;
  Truth truth;
  MonoTime began{};                // the time 0 of the story
  std::vector<std::string> lines;  // what has happened, for a developer

  MonoTime now() const { return site.world.now(); }
  seconds time() const { return std::chrono::floor<seconds>(now() - began); }
  void tell(const std::string& text) { lines.push_back(clock_text(time()) + "  " + text); }
  void after(seconds wait, std::function<void()> task) { site.world.post(now() + wait, std::move(task)); }
};

}  // namespace endstate::sim
