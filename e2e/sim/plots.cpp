#include "e2e/sim/plots.hpp"

#include <algorithm>
#include <array>

namespace endstate::sim {
namespace {

using namespace std::chrono_literals;
using Plot = std::vector<Step>;

std::uint32_t host_fault(std::string_view name) {
  return static_cast<std::uint32_t>(std::ranges::find(host_faults, name) - std::begin(host_faults));
}

// Machines wait with the new revision while others break, and then endstate loses what it knew of them.
Plot loss_in_full_budget(Dice& dice) {
  using enum Move;
  return {{.move = several_break, .who = dice.below(1'000), .how = dice.from(3, 5), .lasts = 12min, .cue = Cue::waits_for_budget},
          {.move = dice.one_of({delete_assignment, delete_node, lose_machine_status, lose_all_statuses, lose_all_statuses}),
           .cue = Cue::waits_for_others,
           .delay = dice.between(20s, 2min)}};
}

// A host finishes an update that was given up, and its report is lost before endstate has read it.
Plot unread_late_report(Dice& dice) {
  const auto back = dice.between(330s, 8min);
  return {{.move = Move::host_breaks, .how = host_fault(dice.one_of({"AgentSilent", "HostDown"})), .lasts = back, .cue = Cue::is_updated},
          {.move = Move::cluster_out_of_sight, .lasts = 3min, .cue = Cue::is_updated, .delay = back - 10s},
          {.move = Move::delete_assignment, .cue = Cue::is_updated, .delay = back + dice.between(0s, 150s)}};
}

// The budget allows fewer machines to be away than the set would delete.
Plot tight_recreation(Setup& setup, Dice& dice) {
  setup.recreate = true;
  setup.max_unavailable = setup.budget_unavailable + dice.from(1, 3);
  return {};
}

// A release is taken back in the middle of its last wave, where a cluster may be unable to follow.
Plot late_undo(Setup& setup, Dice& dice) {
  using enum Move;
  setup.wave_concurrent = 1;
  Plot plot{{.move = dice.one_of({undo, revert}), .cue = Cue::is_late_canary, .delay = dice.between(5s, 45s)}};
  if (dice.below(3) > 0)
    plot.push_back({.move = dice.one_of({host_breaks, pause_cluster, cordon}), .lasts = 12min, .cue = Cue::is_late_canary});
  return plot;
}

Plot break_in_soak(Setup& setup, Dice& dice) {
  setup.soak = std::max<seconds>(setup.soak, 2min);
  return {{.move = Move::host_breaks, .lasts = dice.between(2min, 15min), .cue = Cue::soaks, .delay = dice.between(0s, 90s)}};
}

Plot plot_for(Setup& setup, Dice& dice) {
  const auto choice = dice.below(4);
  if (setup.clusters > 0) return choice == 0 ? break_in_soak(setup, dice) : late_undo(setup, dice);
  if (choice == 0) return tight_recreation(setup, dice);
  setup.recreate = false;
  if (choice == 1) return unread_late_report(dice);
  setup.budget_concurrent = 2;
  return loss_in_full_budget(dice);
}

bool ends_release(const Step& step) {
  using enum Move;
  return std::ranges::count(std::array{release, revert, undo, abort, reject_release, host_breaks}, step.move) > 0;
}

}  // namespace

Story with_plot(Story story, Dice& dice) {
  auto plot = plot_for(story.setup, dice);
  plot.insert(plot.begin(), {.move = Move::release, .how = dice.below(good_releases)});
  const auto at = dice.between(0s, plot_begins_within);
  for (auto& step : plot) step.at = at;
  std::erase_if(story.steps, ends_release);
  story.steps.insert(std::ranges::upper_bound(story.steps, at, {}, &Step::at), plot.begin(), plot.end());
  return story;
}

}  // namespace endstate::sim
