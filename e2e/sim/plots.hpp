// A plot is a good release and a few steps that must all meet, which neither chance nor one cue brings about. Pure.
#pragma once
#include "e2e/sim/dice.hpp"
#include "e2e/sim/story.hpp"

namespace endstate::sim {

inline bool has_plot(std::uint64_t seed) { return seed % 10 == 2; }
inline constexpr seconds plot_begins_within{600}, steps_beside_plot_end{1'200};

Story with_plot(Story story, Dice& dice);

}  // namespace endstate::sim
