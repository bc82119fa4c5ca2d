// What the agent may delete from its own folder. Pure.
#pragma once
#include <string>
#include <vector>

#include "src/agent/converge/input.hpp"

namespace endstate::agent {

// Returns the generations, artifacts and unfinished files that nothing will need any more, as paths relative to the state folder.
std::vector<std::string> unneeded_paths(const ConvergeInput& in);

}  // namespace endstate::agent
