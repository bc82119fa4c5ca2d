// What the parts of one simulation share, and its clock.
#pragma once
#include <functional>
#include <string>
#include <vector>

#include "e2e/sim/excuses.hpp"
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
  bool is_verbose = false;         // the lines also tell how each machine's health changes
  std::string cued;                // during a step that has waited for a cue: the Machine that gave it

  ExcuseCounts excused{};

  // A judge calls this only when it would fail otherwise. Returns `applies`.
  bool excuses(Excuse excuse, bool applies = true) {
    excused[static_cast<std::size_t>(excuse)] += applies ? 1 : 0;
    return applies;
  }
  MonoTime now() const { return site.world.now(); }
  seconds time() const { return std::chrono::floor<seconds>(now() - began); }
  const api::Machine* subject() const { return records.machines.find(cued); }
  std::uint32_t index_of(std::string_view name) const { return static_cast<std::uint32_t>(truth.host(name) - truth.hosts.data()); }
  const fleet::HostModel& host(std::string_view name) { return site.hosts().host(index_of(name)); }
  void tell(const std::string& text) { lines.push_back(clock_text(time()) + "  " + text); }
  void after(seconds wait, std::function<void()> task) { site.world.post(now() + wait, std::move(task)); }
};

}  // namespace endstate::sim
