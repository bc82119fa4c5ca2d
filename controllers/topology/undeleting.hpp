// The annotation of a deleted Cluster that `restore cluster` is bringing back. Its pools wait until the Nodes of its former machines are
// gone.
#pragma once
#include <string_view>

namespace endstate {

inline constexpr std::string_view undeleting_note = "endstate.dev/undeleting";

}  // namespace endstate
