// How the simulation of a preview begins. The set isn't paused in it, and analyses are replaced by pauses, because nothing answers queries.
#pragma once
#include <chrono>

#include "controllers/machine_set/facts.hpp"
#include "controllers/machine_set/preview/world.hpp"

namespace endstate::machine_set {

// The world refers to `in`, which must outlive it.
PreviewWorld begin_world(const PreviewInput& in);

// Lets the machine go on with what is under way or waits already, because no plan will ask for it again. It must be one of the world's.
void adopt(PreviewWorld& world, const MachineFact& fact);

// Returns how long an analysis takes when every answer is good: its checks run side by side, and so do its probes.
std::chrono::seconds analysis_time(const api::Analysis& analysis);

}  // namespace endstate::machine_set
